# 3 % loss with values of 1 KiB, so that batches take several datagrams.
name: loss-3-value-1k
protocols: [raft, paxos, ccf, stick, yasp]
nodes: 5
leader: eu-west-1
network: { wan: aws-5, loss: 3% }
load: { keys: 100, reads: 0%, value: 1KiB, rate: 100/s }
run: { warmup: 4s, measure: 8s }
expect:
  errors: below 1
  raft: { normal.p50: below 400ms, normal.p99: below 1200ms }
  paxos: { normal.p50: below 400ms, normal.p99: below 1200ms }
  ccf: { normal.p50: below 1000ms, normal.p99: below 3700ms }
  stick: { normal.p50: below 1050ms, normal.p99: below 1800ms }
  yasp: { normal.p50: below 600ms, normal.p99: below 1600ms }
