# yaml-language-server: $schema=./experiment.schema.json
# What a command costs as more are asked for, until the links are full: five AWS regions, 1 Mbit/s from each node to each other one.
# Clients ask once and wait, so that nothing is asked again while it queues; at the highest loads what waited for the first leader is still being
# answered in the measure window.
name: latency-throughput
protocols: [raft, paxos, stick]
nodes: [us-east-1, eu-west-1, ap-southeast-1, sa-east-1, ap-southeast-2]
network: { wan: aws-5, links: { "* - *": { rate: 1mbit, queue: 100000 } } }
load: { workload: register, keys: 100, timeout: 30s, retry: 29s }
run: { warmup: 7s, measure: 6s, settle: 30s }
sweep: { load.rate: [50/s, 100/s, 200/s, 300/s, 350/s] }
