# A third of the datagrams overtakes those before it.
name: corruption-reordering
protocols: [raft, paxos, stick, yasp]
nodes: 5
network: { wan: lan, links: { "* - *": { delay: 10ms } } }
load: { workload: register, keys: 50, reads: 50%, rate: 100/s, target: spread, timeout: 4s }
run: { warmup: 2s, measure: 10s, settle: 4s }
faults:
  - { at: 2s, reorder: 30%, for: 3s }
expect: { outage: below 1s, fault.max: below 4s, behind: below 100 }
