# Leadership is handed over on demand, then because the leader is stopped in order, as before maintenance. Nobody waits
# for a timeout either time.
name: transfer-leader
protocols: [raft]
nodes: 5
network: { wan: lan }
load: { workload: register, keys: 100, rate: 100/s, timeout: 4s }
run: { warmup: 2s, measure: 12s, settle: 4s }
faults:
  - { at: 3s, transfer-leader: any-follower }
  - { at: 6s, stop: leader, for: 2s }
expect: { outage: below 150ms, fault.errors: below 1 }
