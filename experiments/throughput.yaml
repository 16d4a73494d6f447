# How much three nodes commit at most, with real flushes and without delays. Run it with --on local; with the names
# `raft etcd` behind the file, etcd runs beside Raft.
name: throughput
protocols: [raft]
nodes: 3
leader: n1
network: { wan: lan, scale: 0, frame: 9000B }
load: { rate: max, path: udp, target: leader, keys: 10000, reads: 0% }
run: { warmup: 3s, measure: 5s }
sweep: { load.connections: [1, 16, 64, 256] }
