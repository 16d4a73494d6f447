# Every link goes over a geostationary satellite.
name: satellite
protocols: [raft, paxos, ccf, stick, yasp]
nodes: 5
leader: n1
network: { wan: geo-satellite }
load: { keys: 100, reads: 0%, value: 16B, rate: 100/s }
run: { warmup: 12s, measure: 10s }
expect:
  errors: below 1
  raft: { normal.p50: below 1350ms, normal.p99: below 1600ms }
  paxos: { normal.p50: below 1350ms, normal.p99: below 1600ms }
  ccf: { normal.p50: below 1900ms, normal.p99: below 2800ms }
  stick: { normal.p50: below 2600ms, normal.p99: below 3800ms }
  yasp: { normal.p50: below 2000ms, normal.p99: below 4100ms }
