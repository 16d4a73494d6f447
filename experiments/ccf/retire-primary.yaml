# yaml-language-server: $schema=../experiment.schema.json
# The primary leaves under load. It goes on leading until the others have committed that they know, and then asks the one
# with the longest ledger to campaign. So no command is lost, and no gap between commits exceeds the signature interval.
name: ccf-retire-primary
protocols: [ccf]
nodes: 3
spares: 1
leader: n1
network: { wan: lan }
load: { workload: register, keys: 100, rate: 100/s, timeout: 5s }
run: { warmup: 2s, measure: 20s, settle: 5s }
faults:
  - { at: 6s, replace-node: leader }
predicted:
  - { of: ccf, errors: 0, leaderChanges: 1, outage: 1s, commit.mean: 500ms }
