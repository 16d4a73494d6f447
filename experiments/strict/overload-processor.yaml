# The leader gets a tenth of a processor. Containers only: --on docker.
name: overload-processor
protocols: [raft, paxos, stick, yasp]
nodes: 5
network: { wan: lan }
load: { workload: register, keys: 50, reads: 50%, rate: 100/s, target: spread, timeout: 4s }
run: { warmup: 2s, measure: 10s, settle: 4s }
faults:
  - { at: 2s, throttle: leader, for: 3s }
expect: { fault.max: below 4s, behind: below 100 }
