# Each flush of the leader takes a second. The others are a majority, and their disks are quick.
name: overload-disk
protocols: [raft, paxos, stick, yasp]
nodes: 5
network: { wan: lan }
load: { workload: register, keys: 50, reads: 50%, rate: 100/s, target: spread, timeout: 4s }
run: { warmup: 2s, measure: 10s, settle: 4s }
faults:
  - { at: 2s, slow-disk: leader, fsync: 1s, for: 3s }
expect: { outage: below 1s, fault.max: below 1500ms, behind: below 100 }
