# yaml-language-server: $schema=../experiment.schema.json
# Thrifty: phase 2 goes to the quickest q2 acceptors alone: fewer messages for the same latency. When one of them stands still, a
# command waits for one retransmission timeout, and the next ones ask another acceptor until it is back.
name: paxos-thrifty
protocols:
  - { paxos: { thrifty: false }, as: to-all }
  - { paxos: { thrifty: true }, as: thrifty }
nodes: [us-east-1, eu-west-1, ap-southeast-1, sa-east-1, ap-southeast-2]
leader: us-east-1
network: { wan: aws-5 }
load: { workload: register, keys: 100, rate: 20/s, clients: { us-east-1: 1 }, timeout: 8s }
run: { warmup: 6s, measure: 40s, settle: 8s }
faults:
  - { at: 20s, pause: n2, for: 5s }
