# yaml-language-server: $schema=../experiment.schema.json
# The primary is cut off from the others for 8 s, but not from its clients, which send it 20 commands/s. Without
# CheckQuorum it takes them all and can never commit them: 160 are lost. With CheckQuorum it steps down after an election
# timeout, and holds later ones for the next primary. Those of the last 3.5 s are committed before their clients give up.
name: ccf-isolated-primary
protocols:
  - { ccf: { checkQuorum: true }, as: check-quorum }
  - { ccf: { checkQuorum: false }, as: no-check }
nodes: 5
leader: n1
network: { wan: lan }
load: { workload: register, keys: 100, rate: 100/s, target: spread, timeout: 4s, retry: 4s }
run: { warmup: 2s, measure: 20s, settle: 5s }
faults:
  - { at: 6s, isolate-leader: true, for: 8s }
predicted:
  - { of: no-check, errors: 160 }
  - { of: check-quorum, errors: 90 }
