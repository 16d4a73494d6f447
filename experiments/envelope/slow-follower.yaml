# One follower, which the nearest quorum does not need, gets half the bandwidth that the load takes.
# Clients ask the leader.
name: slow-follower
protocols: [raft, paxos, ccf, stick, yasp]
nodes: 5
leader: eu-west-1
network: { wan: aws-5, links: { "* -> ap-southeast-1": { rate: 400kbit } } }
load: { keys: 100, reads: 0%, value: 1KiB, rate: 100/s, target: leader }
run: { warmup: 4s, measure: 8s }
expect:
  errors: below 1
  raft: { normal.p50: below 400ms, normal.p99: below 600ms }
  paxos: { normal.p50: below 400ms, normal.p99: below 600ms }
  ccf: { normal.p50: below 1000ms, normal.p99: below 1800ms }
  stick: { normal.p50: below 2250ms, normal.p99: below 8500ms }
  yasp: { normal.p50: below 2250ms, normal.p99: below 7000ms }
