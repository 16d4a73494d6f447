# Performance under adversity: one steady load, and one trouble after the other. A fault lasts as long as its phase.
name: adversity
protocols: [raft, paxos]
nodes: 5
leader: n1
network: { wan: zones }
load: { workload: ycsb, mix: A, value: 128B, rate: 100/s }
run: { repeat: 3 }
phases:
  - { name: baseline, for: 8s, rest: 2s }
  - { name: slow node, for: 8s, rest: 2s, faults: [{ flaky-link: n2 - *, delay: 50ms, loss: 0% }] }
  - { name: disk stalls, for: 8s, rest: 2s, faults: [{ slow-disk: leader, fsync: 1s }] }
  - { name: partition, for: 8s, rest: 2s, faults: [{ isolate-leader: true }] }
  - { name: node lost, for: 8s, rest: 2s, faults: [{ crash: leader }] }
  - { name: zone lost, for: 8s, faults: [{ crash: eu-de-fra04-a }] }
plots:
  - { kind: timeline, figure: commit.p99, width: page }
  - { kind: phases, figure: commit.p99 }
