# 10 % loss on every link.
name: loss-10
protocols: [raft, paxos, ccf, stick, yasp]
nodes: 5
leader: eu-west-1
network: { wan: aws-5, loss: 10% }
load: { keys: 100, reads: 0%, value: 16B, rate: 100/s }
run: { warmup: 4s, measure: 8s }
expect:
  errors: below 1
  raft: { normal.p50: below 400ms, normal.p99: below 1500ms }
  paxos: { normal.p50: below 450ms, normal.p99: below 2000ms }
  ccf: { normal.p50: below 1050ms, normal.p99: below 4900ms }
  stick: { normal.p50: below 1100ms, normal.p99: below 2600ms }
  yasp: { normal.p50: below 850ms, normal.p99: below 2700ms }
