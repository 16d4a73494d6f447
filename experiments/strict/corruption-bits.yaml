# A tenth of the datagrams arrives with a flipped bit. Each is counted and dropped, and nothing of it is ever applied.
name: corruption-bits
protocols: [raft, paxos, stick, yasp]
nodes: 5
network: { wan: lan }
load: { workload: register, keys: 50, reads: 50%, rate: 100/s, target: spread, timeout: 4s }
run: { warmup: 2s, measure: 10s, settle: 4s }
faults:
  - { at: 2s, corrupt: 10%, for: 3s }
expect: { corruptDatagrams: above 50, outage: below 2s, fault.max: below 4s, behind: below 100 }
