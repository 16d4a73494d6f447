# Ten times the load, which is more than the links carry. Commands may be refused, but the service goes on, and is as
# before soon after the load is.
name: overload-clients
protocols: [raft, paxos, stick, yasp]
nodes: 5
network: { wan: lan, message: 5000B, links: { "* - *": { rate: 1mbit, queue: 50 } } }
load: { workload: register, keys: 50, reads: 50%, rate: 100/s, target: spread, timeout: 4s }
run: { warmup: 2s, measure: 14s, settle: 4s }
faults:
  - { at: 2s, overload: 10, for: 3s }
expect:
  outage: below 2s
  recovered: below 8s
  leaderChanges: below 5 or none
  nodeMemory.max: below 500MiB or none
  behind: below 100
