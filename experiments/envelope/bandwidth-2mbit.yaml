# Values of 1 KiB on links of 2 Mbit/s. One copy of each write takes nearly half of a link.
name: bandwidth-2mbit
protocols: [raft, paxos, ccf, stick, yasp]
nodes: 5
leader: eu-west-1
network: { wan: aws-5, bandwidth: 2mbit }
load: { keys: 100, reads: 0%, value: 1KiB, rate: 100/s }
run: { warmup: 4s, measure: 8s }
expect:
  errors: below 1
  raft: { normal.p50: below 450ms, normal.p99: below 600ms }
  paxos: { normal.p50: below 450ms, normal.p99: below 600ms }
  ccf: { normal.p50: below 1050ms, normal.p99: below 1800ms }
  stick: { normal.p50: below 1900ms, normal.p99: below 3000ms }
  yasp: { normal.p50: below 850ms, normal.p99: below 1900ms }
