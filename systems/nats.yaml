system: nats
summary: a key-value bucket of NATS JetStream, which keeps it by Raft
# Its Raft timeouts are constants of the program, so failureDetection cannot change them.
members: "nats://{address}:6222"
# A member that dialled all others would take most of a minute to find them.
start: >-
  nats-server --name {id} --addr {address} --port 4222 --http_port 8222 --jetstream --store_dir {data}
  --cluster_name lab --cluster nats://{address}:6222 --routes {members_so_far}
client: nats
reads: leader
version: nats-server --version
install: "go install github.com/nats-io/nats-server/v2@latest, 2.11 or newer, or a release of nats-io/nats-server"
image: nats:2.12-alpine
