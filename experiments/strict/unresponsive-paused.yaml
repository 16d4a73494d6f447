# The leader stands still, and goes on as if no time had passed. What it believes is old by then.
name: unresponsive-paused
protocols: [raft, paxos, stick, yasp]
nodes: 5
network: { wan: lan }
load: { workload: register, keys: 50, reads: 50%, rate: 100/s, target: spread, timeout: 4s }
run: { warmup: 2s, measure: 10s, settle: 4s }
faults:
  - { at: 2s, pause: leader, for: 3s }
expect: { outage: below 2s, fault.max: below 4s, behind: below 100 }
