# yaml-language-server: $schema=./experiment.schema.json
# What Raft, Paxos and STICK cost on a WAN of five regions, and what the loss of the leader costs: npm start runs this on the
# simulator, five times because failover varies by chance, and once on real processes, which takes about 20 s a protocol.
# STICK decides once a round, so its outage is counted in rounds.
name: quickstart
protocols: [raft, paxos, stick]
nodes: [us-east-1, eu-west-1, ap-southeast-1, sa-east-1, ap-southeast-2]
network: { wan: aws-5 }
load: { workload: register, keys: 100, rate: 30/s, timeout: 5s }
run: { warmup: 6s, measure: 12s, settle: 5s, repeat: { sim: 5 } }
faults:
  - { at: 5s, crash: leader, for: 3s }
