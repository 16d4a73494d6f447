# A follower is cut off. Nobody else notices, neither then nor when it is back: with PreVote it has begun no epoch.
name: partition-follower
protocols: [raft, paxos, stick, yasp]
nodes: 5
network: { wan: lan }
load: { workload: register, keys: 50, reads: 50%, rate: 100/s, target: spread, timeout: 4s }
run: { warmup: 2s, measure: 10s, settle: 4s }
faults:
  - { at: 2s, flaky-link: any-follower - *, loss: 100%, for: 3s }
expect: { outage: below 2s, epochs: below 1 or none, behind: below 100 }
