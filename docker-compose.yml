# Starts InfluxDB and Grafana for the results of the lab: ./lab up, or docker compose up --wait.
# Five nodes to try by hand with curl start when they are named: docker compose up --wait n1 n2 n3 n4 n5. The profile
# `cluster` starts them too.
#
# `./lab up` also makes the secrets and the image of the nodes; `./lab up --prepare` makes only these. Without them,
# Docker reports a missing path below .made-by-lab-up, or the missing image made-by-lab-up.
#
# Ports are published only on 127.0.0.1. These variables change the defaults:
#   LAB_INFLUX_PORT, LAB_GRAFANA_PORT
#   LAB_NODE_PORT     the digits before the number of a node: 700 gives 7001 to 7005
#   LAB_CLUSTER_NET   the first three numbers of the nodes' /24 network
#   LAB_RESULTS       the folder of results, whose reports Grafana links to
#   LAB_FILES         where a daemon on another machine has the secrets and the boards; lab up sets it
name: consensus-lab

x-confined: &confined
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging: { driver: json-file, options: { max-size: 1m, max-file: "2" } }

x-node: &node
  <<: *confined
  profiles: [cluster]
  image: consensus-lab-node:made-by-lab-up
  pull_policy: never
  user: "65532:65532"
  init: true
  mem_limit: 512m
  pids_limit: 128
  environment:
    NODES: n1=${LAB_CLUSTER_NET:-198.19.248}.11 n2=${LAB_CLUSTER_NET:-198.19.248}.12 n3=${LAB_CLUSTER_NET:-198.19.248}.13 n4=${LAB_CLUSTER_NET:-198.19.248}.14 n5=${LAB_CLUSTER_NET:-198.19.248}.15
  secrets: [cluster.json, cluster-token, cluster-key]
  tmpfs: ["/tmp:size=16m,mode=1777"]
  # A node is healthy when it answers and knows a leader, because commands can then be committed.
  healthcheck:
    test: [CMD, bash, -c, "exec 3<>/dev/tcp/127.0.0.1/7000 && printf 'GET /status HTTP/1.0\\r\\nHost: localhost\\r\\n\\r\\n' >&3 && grep -q '\"leader\":\"' <&3"]
    interval: 2s
    timeout: 10s
    retries: 15
    start_period: 30s

services:
  influxdb:
    <<: *confined
    image: influxdb:2.7.12
    user: "1000:1000"
    mem_limit: 2g
    pids_limit: 512
    environment:
      DOCKER_INFLUXDB_INIT_MODE: setup
      DOCKER_INFLUXDB_INIT_USERNAME: lab
      DOCKER_INFLUXDB_INIT_PASSWORD_FILE: /run/secrets/influxdb-password
      DOCKER_INFLUXDB_INIT_ADMIN_TOKEN_FILE: /run/secrets/influxdb-token
      DOCKER_INFLUXDB_INIT_ORG: lab
      DOCKER_INFLUXDB_INIT_BUCKET: lab
      INFLUXD_REPORTING_DISABLED: "true"
    secrets: [influxdb-password, influxdb-token]
    volumes: ["influxdb:/var/lib/influxdb2"]
    tmpfs: ["/etc/influxdb2:uid=1000,gid=1000,mode=0700,size=1m", "/tmp:size=64m,mode=1777"]
    ports: ["127.0.0.1:${LAB_INFLUX_PORT:-8086}:8086"]
    healthcheck:
      test: [CMD, bash, -c, "exec 3<>/dev/tcp/127.0.0.1/8086 && printf 'GET /health HTTP/1.0\\r\\n\\r\\n' >&3 && grep -q '\"pass\"' <&3"]
      interval: 2s
      timeout: 10s
      retries: 15
      start_period: 60s

  # Runs before Grafana and ends: makes the token with which Grafana can read the bucket `lab`, and do nothing else.
  # Everybody who reaches Grafana can send requests to InfluxDB with it. A script of the image of InfluxDB would run only
  # on a new volume.
  grafana-token:
    <<: *confined
    image: influxdb:2.7.12
    # The group lets Grafana read the file.
    user: "1000:0"
    entrypoint: [bash, /grafana-token.sh, influxdb, "8086", /run/secrets/influxdb-token, /var/lib/influxdb2/token]
    mem_limit: 64m
    pids_limit: 16
    secrets: [influxdb-token]
    volumes:
      - ${LAB_FILES:-.}/dashboards/grafana-token.sh:/grafana-token.sh:ro
      # A new volume gets its owner from this folder of the image.
      - grafana-token:/var/lib/influxdb2
    tmpfs: ["/etc/influxdb2:size=1m"]
    depends_on: { influxdb: { condition: service_healthy } }

  grafana:
    <<: *confined
    image: grafana/grafana:10.2.9
    user: "472:0"
    # The data source reads the token from a variable.
    entrypoint: [bash, -c, 'LAB_INFLUX_TOKEN="$$(</run/grafana-token/token)" && export LAB_INFLUX_TOKEN && exec /run.sh']
    mem_limit: 1g
    pids_limit: 256
    environment:
      GF_SECURITY_ADMIN_PASSWORD__FILE: /run/secrets/grafana-password
      GF_SECURITY_DISABLE_GRAVATAR: "true"
      GF_SECURITY_ANGULAR_SUPPORT_ENABLED: "false"
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/lab-dashboards/lab-start.json
      GF_USERS_ALLOW_SIGN_UP: "false"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_ANALYTICS_CHECK_FOR_PLUGIN_UPDATES: "false"
      GF_NEWS_NEWS_FEED_ENABLED: "false"
      LAB_INFLUX_URL: http://influxdb:8086
      LAB_INFLUX_DB: lab
      LAB_DASHBOARDS: /etc/grafana/lab-dashboards
    secrets: [grafana-password]
    volumes:
      - grafana-token:/run/grafana-token:ro
      - ${LAB_FILES:-.}/dashboards/provisioning:/etc/grafana/provisioning:ro
      - ${LAB_FILES:-.}/dashboards/generated:/etc/grafana/lab-dashboards:ro
      # For the links of the boards to report.html.
      - ${LAB_RESULTS:-./results}:/usr/share/grafana/public/lab-results:ro
    # Grafana sometimes ends at its first start ("failed to create default organization").
    restart: on-failure:3
    # The boards are files of the project, so nothing here has to be kept.
    tmpfs: ["/var/lib/grafana:uid=472,gid=0,mode=0700,size=256m", "/var/log/grafana:uid=472,gid=0,mode=0700,size=16m", "/tmp:size=16m,mode=1777"]
    ports: ["127.0.0.1:${LAB_GRAFANA_PORT:-3000}:3000"]
    depends_on:
      influxdb: { condition: service_healthy }
      grafana-token: { condition: service_completed_successfully }
    healthcheck:
      test: [CMD, bash, -c, "exec 3<>/dev/tcp/127.0.0.1/3000 && printf 'GET /api/health HTTP/1.0\\r\\n\\r\\n' >&3 && grep -q '\"ok\"' <&3"]
      interval: 2s
      timeout: 10s
      retries: 15
      start_period: 60s

  n1:
    <<: *node
    command: [node, compose.mjs, n1]
    networks: { cluster: { ipv4_address: "${LAB_CLUSTER_NET:-198.19.248}.11" } }
    ports: ["127.0.0.1:${LAB_NODE_PORT:-700}1:7000"]
    volumes: ["n1:/var/lib/consensus-lab"]
  n2:
    <<: *node
    command: [node, compose.mjs, n2]
    networks: { cluster: { ipv4_address: "${LAB_CLUSTER_NET:-198.19.248}.12" } }
    ports: ["127.0.0.1:${LAB_NODE_PORT:-700}2:7000"]
    volumes: ["n2:/var/lib/consensus-lab"]
  n3:
    <<: *node
    command: [node, compose.mjs, n3]
    networks: { cluster: { ipv4_address: "${LAB_CLUSTER_NET:-198.19.248}.13" } }
    ports: ["127.0.0.1:${LAB_NODE_PORT:-700}3:7000"]
    volumes: ["n3:/var/lib/consensus-lab"]
  n4:
    <<: *node
    command: [node, compose.mjs, n4]
    networks: { cluster: { ipv4_address: "${LAB_CLUSTER_NET:-198.19.248}.14" } }
    ports: ["127.0.0.1:${LAB_NODE_PORT:-700}4:7000"]
    volumes: ["n4:/var/lib/consensus-lab"]
  n5:
    <<: *node
    command: [node, compose.mjs, n5]
    networks: { cluster: { ipv4_address: "${LAB_CLUSTER_NET:-198.19.248}.15" } }
    ports: ["127.0.0.1:${LAB_NODE_PORT:-700}5:7000"]
    volumes: ["n5:/var/lib/consensus-lab"]

networks:
  # An internal network would refuse published ports.
  # The largest datagram of a node has to fit into one packet, whatever the daemon's default is.
  cluster:
    driver_opts: { com.docker.network.driver.mtu: "1500" }
    ipam: { config: [{ subnet: "${LAB_CLUSTER_NET:-198.19.248}.0/24" }] }

volumes: { influxdb: {}, grafana-token: {}, n1: {}, n2: {}, n3: {}, n4: {}, n5: {} }

# These files lie in a folder that only its owner can enter. When `lab up` ran as root, each belongs to the user of its
# container; otherwise everybody can read the files, but not enter the folder (docs/adr/0011).
secrets:
  influxdb-password: { file: "${LAB_FILES:-.}/.made-by-lab-up/influxdb-password" }
  influxdb-token: { file: "${LAB_FILES:-.}/.made-by-lab-up/influxdb-token" }
  grafana-password: { file: "${LAB_FILES:-.}/.made-by-lab-up/grafana-password" }
  cluster.json: { file: "${LAB_FILES:-.}/.made-by-lab-up/cluster.json" }
  cluster-token: { file: "${LAB_FILES:-.}/.made-by-lab-up/cluster-token" }
  cluster-key: { file: "${LAB_FILES:-.}/.made-by-lab-up/cluster-key" }
