# 0.1 % loss on every link.
name: loss-0-1
protocols: [raft, paxos, ccf, stick, yasp]
nodes: 5
leader: eu-west-1
network: { wan: aws-5, loss: 0.1% }
load: { keys: 100, reads: 0%, value: 16B, rate: 100/s }
run: { warmup: 4s, measure: 8s }
expect:
  errors: below 1
  raft: { normal.p50: below 400ms, normal.p99: below 600ms }
  paxos: { normal.p50: below 400ms, normal.p99: below 600ms }
  ccf: { normal.p50: below 1000ms, normal.p99: below 1800ms }
  stick: { normal.p50: below 1050ms, normal.p99: below 1700ms }
  yasp: { normal.p50: below 500ms, normal.p99: below 1200ms }
