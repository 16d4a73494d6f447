# Two halves, and a node that hears both. It may help only one of them to a majority.
name: partition-bridge
protocols: [raft, paxos, stick, yasp]
nodes: 5
network: { wan: lan }
load: { workload: register, keys: 50, reads: 50%, rate: 100/s, target: spread, timeout: 4s }
run: { warmup: 2s, measure: 10s, settle: 4s }
faults:
  - { at: 2s, bridge: n3, for: 3s }
expect: { fault.max: below 4s, behind: below 100 }
