# The usual evaluation of a paper: five protocols on five continents, under rising load until their processors are full.
# These are slow ones, so that it takes minutes; `lab calibrate` measures those of your machine.
name: wan-five-sites
protocols: [raft, paxos, { paxos: { q1: 4, q2: 2 }, as: flexible }, stick, ccf]
nodes: 5
network: { wan: aws-5 }
cpu: { message: 700us, kilobyte: 700us }
load: { keys: { count: 1000000, distribution: zipf(0.99) }, value: 128B, reads: 50%, timeout: 10s, retry: 10s }
run: { warmup: 3s, measure: 6s, repeat: 5 }
sweep: { load.rate: [25/s, 100/s, 200/s, 300/s, 400/s, 500/s] }
plots:
  - { kind: cdf, where: { load.rate: 100/s }, width: page }
  - { kind: regions, where: { load.rate: 100/s } }
  - { kind: throughput-latency }
  - { kind: sweep, figure: messagesPerCommit, name: messages }
