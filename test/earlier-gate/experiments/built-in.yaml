name: built-in
protocols: [raft]
nodes: 3
network: { wan: aws-5 }
load: { rate: 50/s, keys: 20 }
run: { warmup: 2s, measure: 2s }
