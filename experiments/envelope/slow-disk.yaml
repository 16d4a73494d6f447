# Every flush takes 50 ms.
name: slow-disk
protocols: [raft, paxos, ccf, stick, yasp]
nodes: 5
leader: eu-west-1
network: { wan: aws-5 }
disk: { fsync: 50ms }
load: { keys: 100, reads: 0%, value: 16B, rate: 100/s }
run: { warmup: 4s, measure: 8s }
expect:
  errors: below 1
  raft: { normal.p50: below 500ms, normal.p99: below 700ms }
  paxos: { normal.p50: below 500ms, normal.p99: below 700ms }
  ccf: { normal.p50: below 1000ms, normal.p99: below 1800ms }
  stick: { normal.p50: below 1550ms, normal.p99: below 2400ms }
  yasp: { normal.p50: below 600ms, normal.p99: below 1600ms }
