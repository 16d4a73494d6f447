# Commits take longer than the old client retry, the id of a plan is longer than the tag, and the workload is ycsb.
name: far-apart-regions
protocols: [primary]
nodes: 3
network: { wan: aws-5, scale: 6, links: { "* - *": { jitter: 0ms } } }
load: { workload: ycsb, mix: F, value: 64B, rate: 10/s }
run: { warmup: 3s, measure: 4s }
