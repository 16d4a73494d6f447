system: zookeeper
summary: Apache's coordination service, which orders writes by its own protocol, Zab
options:
  # In ms. A member that is silent for 5 ticks has left.
  tick: "{max(round(failureDetection*0.2), 1) or 2000}"
members: { each: "server.{n}={address}:2888:3888", join: "\n" }
files:
  "{data}/myid": "{n}"
  "{data}/zoo.cfg": |
    tickTime={tick}
    initLimit=10
    syncLimit=5
    maxSessionTimeout={max(tick*20, 40000)}
    dataDir={data}
    clientPort=2181
    clientPortAddress={address}
    maxClientCnxns=0
    admin.enableServer=false
    4lw.commands.whitelist=srvr
    {members}
start: >-
  java -Xmx256m -XX:+UseSerialGC -cp /usr/share/java/zookeeper.jar
  org.apache.zookeeper.server.quorum.QuorumPeerMain {data}/zoo.cfg
client: zookeeper
reads: sync
artifact: /usr/share/java/zookeeper.jar
install: "apt install zookeeper default-jre-headless"
image: zookeeper:3.9
startInImage: zkServer.sh start-foreground {data}/zoo.cfg
env: { ZK_SERVER_HEAP: "256" }            # MB; only zkServer.sh reads it
