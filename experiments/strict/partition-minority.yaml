# Two nodes against three. The majority serves everybody; whatever the minority commits would fork the log.
name: partition-minority
protocols: [raft, paxos, stick, yasp]
nodes: 5
network: { wan: lan }
load: { workload: register, keys: 50, reads: 50%, rate: 100/s, target: spread, timeout: 4s }
run: { warmup: 2s, measure: 10s, settle: 4s }
faults:
  - { at: 2s, partition: n1 n2 | n3 n4 n5, for: 3s }
expect: { fault.max: below 4s, behind: below 100 }
