# One follower hangs on a link that carries less than is sent to it. The others are a majority, and do not wait for it.
name: overload-link
protocols: [raft, paxos, stick, yasp]
nodes: 5
network: { wan: lan }
load: { workload: register, keys: 50, reads: 50%, rate: 100/s, target: spread, timeout: 4s }
run: { warmup: 2s, measure: 10s, settle: 4s }
faults:
  - { at: 2s, flaky-link: any-follower - *, loss: 0%, rate: 50kbit, for: 3s }
expect: { outage: below 2s, fault.max: below 2s, behind: below 100 }
