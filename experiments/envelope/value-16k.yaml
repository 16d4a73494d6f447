# Values of 16 KiB.
name: value-16k
protocols: [raft, paxos, ccf, stick, yasp]
nodes: 5
leader: eu-west-1
network: { wan: aws-5 }
load: { keys: 100, reads: 0%, value: 16KiB, rate: 100/s }
run: { warmup: 4s, measure: 4s }
expect:
  errors: below 1
  raft: { normal.p50: below 400ms, normal.p99: below 600ms }
  paxos: { normal.p50: below 400ms, normal.p99: below 600ms }
  ccf: { normal.p50: below 1000ms, normal.p99: below 1800ms }
  stick: { normal.p50: below 1000ms, normal.p99: below 1700ms }
  yasp: { normal.p50: below 450ms, normal.p99: below 1300ms }
