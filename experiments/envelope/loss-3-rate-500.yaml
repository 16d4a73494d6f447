# 3 % loss at 500 requests/s, where every round trip has a gap.
name: loss-3-rate-500
protocols: [raft, paxos, ccf, stick, yasp]
nodes: 5
leader: eu-west-1
network: { wan: aws-5, loss: 3% }
load: { keys: 100, reads: 0%, value: 16B, rate: 500/s }
run: { warmup: 4s, measure: 6s }
expect:
  errors: below 1
  raft: { normal.p50: below 400ms, normal.p99: below 1100ms }
  paxos: { normal.p50: below 400ms, normal.p99: below 1200ms }
  ccf: { normal.p50: below 1000ms, normal.p99: below 3000ms }
  stick: { normal.p50: below 1050ms, normal.p99: below 2100ms }
  yasp: { normal.p50: below 700ms, normal.p99: below 1800ms }
