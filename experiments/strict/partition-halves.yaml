# Two halves of two nodes. Neither has a majority: nothing is committed before the cut heals, and then everything is.
name: partition-halves
protocols: [raft, paxos, stick, yasp]
nodes: 4
network: { wan: lan }
load: { workload: register, keys: 50, reads: 50%, rate: 100/s, target: spread, timeout: 4s }
run: { warmup: 2s, measure: 10s, settle: 4s }
faults:
  - { at: 2s, partition: n1 n2 | n3 n4, for: 3s }
expect: { outage: above 2900ms, fault.max: below 4s, behind: below 100 }
