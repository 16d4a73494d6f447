# The leader is killed, and comes back with its disk. What it acknowledged alone would be lost.
name: unresponsive-killed
protocols: [raft, paxos, stick, yasp]
nodes: 5
network: { wan: lan }
load: { workload: register, keys: 50, reads: 50%, rate: 100/s, target: spread, timeout: 4s }
run: { warmup: 2s, measure: 10s, settle: 4s }
faults:
  - { at: 2s, crash: leader, for: 3s }
expect: { outage: below 2s, fault.max: below 4s, behind: below 100 }
