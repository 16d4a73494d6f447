# yaml-language-server: $schema=../experiment.schema.json
# Proposals of up to thirty datagrams on lossy links, with parity frames and without. A round has no time to resend one.
name: load-and-loss
protocols: [stick]
nodes: 5
network: { wan: aws-5, loss: 3% }
load: { keys: 100, rate: 100/s }
run: { warmup: 4s, measure: 8s, repeat: 5 }
sweep: { load.rate: [100/s, 500/s], network.parity: [3%, 0%] }
