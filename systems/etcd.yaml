system: etcd
summary: the key-value store of Kubernetes, which runs on Raft
# Its documentation asks for a heartbeat of about one round trip, and for an election timeout of ten.
options:
  heartbeat: "{max(round(failureDetection*0.1), 1) or max(rtt, 100)}"
  election: "{round(failureDetection) or max(rtt*10, 1000)}"
members: "{id}=http://{address}:2380"
start: >-
  etcd --name {id} --data-dir {data}/etcd --initial-cluster {members}
  --listen-peer-urls http://{address}:2380 --initial-advertise-peer-urls http://{address}:2380
  --listen-client-urls http://{address}:2379 --advertise-client-urls http://{address}:2379
  --heartbeat-interval {heartbeat} --election-timeout {election} --logger zap
client: etcd
version: etcd --version
install: "apt install etcd-server, or a release of etcd-io/etcd"
image: quay.io/coreos/etcd:v3.6.6
