# Only the link between the leader and a follower is cut. Both hear all others, which is no reason for another leader.
name: partition-link
protocols: [raft, paxos, stick, yasp]
nodes: 5
network: { wan: lan }
load: { workload: register, keys: 50, reads: 50%, rate: 100/s, target: spread, timeout: 4s }
run: { warmup: 2s, measure: 10s, settle: 4s }
faults:
  - { at: 2s, partition: leader | any-follower, for: 3s }
expect: { outage: below 2s, epochs: below 1 or none, behind: below 100 }
