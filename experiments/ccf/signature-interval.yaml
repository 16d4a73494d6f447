# yaml-language-server: $schema=../experiment.schema.json
# Commands are committed with the next signature, so their latency follows from its interval S. Clients that ask at any time wait S/2 on average, and
# the round trip Q to the majority (here 0.2 ms). Clients that ask again as soon as they are answered all ask right after a signature: they wait S,
# and 128 of them get 128 answers per interval.
name: ccf-signature-interval
protocols:
  - { ccf: { ledger_signatures.delay: 50 }, as: s-50 }
  - { ccf: { ledger_signatures.delay: 100 }, as: s-100 }
  - { ccf: { ledger_signatures.delay: 500 }, as: s-500 }
nodes: 3
leader: n1
network: { wan: lan }
load: { workload: register, keys: 1000, rate: 200/s, clients: { lan: 128 }, target: leader }
run: { warmup: 2s, measure: 30s }
sweep: { load.rate: [200/s, max] }
predicted:
  - { of: s-50, when: { load.rate: 200/s }, commit.mean: 25.4ms }
  - { of: s-100, when: { load.rate: 200/s }, commit.mean: 50.4ms }
  - { of: s-500, when: { load.rate: 200/s }, commit.mean: 250.4ms }
  - { of: s-50, when: { load.rate: max }, commit.p50: 50ms, throughput: 2560/s }
  - { of: s-100, when: { load.rate: max }, commit.p50: 100ms, throughput: 1280/s }
  - { of: s-500, when: { load.rate: max }, commit.p50: 500ms, throughput: 256/s }
