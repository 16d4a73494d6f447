# yaml-language-server: $schema=../experiment.schema.json
# Loss alone: what a quorum has acknowledged is forgotten by literal, whose logs then differ (the original document's rule 3). safe is slower, and whole.
# Without parity frames, which would repair most losses in the long histories that literal sends.
name: yasp-lost-messages
protocols:
  - { yasp: { variant: literal, interval: 10, timeoutMs: 500 }, as: literal }
  - { yasp: { variant: safe, interval: 10, timeoutMs: 500 }, as: safe }
nodes: 5
network: { wan: lan, parity: 0%, links: { "* - *": { delay: 2ms, loss: 2% } } }
load: { workload: register, keys: 4, reads: 0%, rate: 20/s, timeout: 4s, retry: 1s }
run: { warmup: 2s, measure: 60s, settle: 5s, seed: g }
