# A node joins without a vote and catches up. Then it is promoted, and takes the place of a node that leaves.
name: learner
protocols: [raft]
nodes: 3
spares: 1
network: { wan: lan }
load: { workload: register, keys: 100, rate: 100/s, timeout: 4s }
run: { warmup: 2s, measure: 12s, settle: 4s }
faults:
  - { at: 3s, add-node: spare, learner: true }
  - { at: 6s, promote: learner }
  - { at: 8s, remove-node: leader }
expect: { outage: below 500ms, behind: below 100 }
