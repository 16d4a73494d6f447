# 3 % loss in bursts of ten datagrams on average.
name: loss-3-bursts
protocols: [raft, paxos, ccf, stick, yasp]
nodes: 5
leader: eu-west-1
network: { wan: aws-5, links: { "* - *": { loss: 3%, burst: 10 } } }
load: { keys: 100, reads: 0%, value: 16B, rate: 100/s }
run: { warmup: 4s, measure: 8s }
expect:
  errors: below 1
  raft: { normal.p50: below 400ms, normal.p99: below 1500ms }
  paxos: { normal.p50: below 400ms, normal.p99: below 1300ms }
  ccf: { normal.p50: below 1000ms, normal.p99: below 3300ms }
  stick: { normal.p50: below 1050ms, normal.p99: below 2700ms }
  yasp: { normal.p50: below 650ms, normal.p99: below 3600ms }
