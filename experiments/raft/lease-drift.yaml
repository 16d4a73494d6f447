# yaml-language-server: $schema=../experiment.schema.json
# How wrong may clocks be before a read under a lease is stale? The lease allows for clocks that are 50 ms off. Here they drift apart for 40 s, while
# the leader is cut off from the others again and again, and some clients go on asking it. Up to 1,250 ppm nothing may go wrong. A stale read needs
# more: the next leader has to commit before the old one, after 1.5 s of silence, steps down. For that, two clocks must differ by half a second,
# which they do from about 10,000 ppm on. There the check of linearizability notices.
name: lease-drift
protocols:
  - raft: { reads: lease, leaseMs: 2000, clockErrorMs: 50, electionTimeoutMs: [150, 1500] }
nodes: 5
network: { wan: lan }
clocks: { drift: ±0ppm }
disk: { fsync: 1ms }
load: { workload: register, keys: 20, reads: 80%, rate: 200/s, target: spread, timeout: 2s }
run: { warmup: 1s, measure: 40s, settle: 4s }
faults:
  - { at: 4s, isolate-leader: true, for: 2500ms }
  - { at: 9s, isolate-leader: true, for: 2500ms }
  - { at: 14s, isolate-leader: true, for: 2500ms }
  - { at: 19s, isolate-leader: true, for: 2500ms }
  - { at: 24s, isolate-leader: true, for: 2500ms }
  - { at: 29s, isolate-leader: true, for: 2500ms }
  - { at: 34s, isolate-leader: true, for: 2500ms }
search:
  vary: clocks.drift
  between: [±0ppm, ±20000ppm]
  hold: errors < 1000000
  resolution: 500ppm
