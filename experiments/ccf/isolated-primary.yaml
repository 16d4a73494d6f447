# yaml-language-server: $schema=../experiment.schema.json
# The primary is cut off from the others, but not from its clients. Without CheckQuorum it goes on taking commands that it can never commit, for as
# long as it is alone; with CheckQuorum it steps down after an election timeout, and its clients ask the others.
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
