# Three nodes behind HAProxy. Build the image (see Dockerfile), then:
#   printf 'CLUSTER_SECRET=%s\nAPI_TOKEN=%s\n' "$(openssl rand -hex 24)" "$(openssl rand -hex 24)" > .env
#   docker compose up -d
#   docker compose exec node1 rmqttd user add pump-1     # when the cluster is up: prints the password of the first device
# The dashboard is published on loopback only; sign in with API_TOKEN. To add a node, add a service and a volume.
# If you set http.cert and http.key on the nodes, add NODES_USE_HTTPS=true to .env.
name: rmqtt

x-node: &node
  image: rmqtt
  pull_policy: never
  read_only: true
  restart: unless-stopped
  stop_grace_period: 40s
  networks:
    default:
      aliases: [rmqtt]
  environment:
    RMQTT_NODE_ID: auto
    RMQTT_PLUGINS_DEFAULT_STARTUPS: rmqtt-cluster-raft rmqtt-http-api
    RMQTT_PLUGIN_RMQTT_CLUSTER_RAFT_DISCOVERY_SEEDS: rmqtt
    RMQTT_PLUGIN_RMQTT_CLUSTER_RAFT_DISCOVERY_EXPECT: 3
    RMQTT_PLUGIN_RMQTT_CLUSTER_RAFT_SECRET: ${CLUSTER_SECRET:?see the top of compose.yaml}
    RMQTT_PLUGIN_RMQTT_CLUSTER_RAFT_SECONDARY_SECRET: ${CLUSTER_SECONDARY_SECRET:-}
    RMQTT_PLUGIN_RMQTT_HTTP_API_HTTP_BEARER_TOKEN: ${API_TOKEN:?see the top of compose.yaml}
    RMQTT_HTTP_LADDR: 0.0.0.0:6060
    RMQTT_LISTENER_TCP_EXTERNAL_PROXY_PROTOCOL: "true"
    # Behind HAProxy, no client is local.
    RMQTT_LISTENER_TCP_EXTERNAL_ALLOW_ANONYMOUS: "false"
    RMQTT_LISTENER_WS_EXTERNAL_ALLOW_ANONYMOUS: "false"

services:
  node1: {<<: *node, hostname: node1, volumes: ["node1:/var/lib/rmqtt"]}
  node2: {<<: *node, hostname: node2, volumes: ["node2:/var/lib/rmqtt"]}
  node3: {<<: *node, hostname: node3, volumes: ["node3:/var/lib/rmqtt"]}
  haproxy:
    image: haproxy:lts
    restart: unless-stopped
    environment:
      NODES_USE_HTTPS: ${NODES_USE_HTTPS:-false}
    volumes: ["./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro"]
    ports: ["1883:1883", "127.0.0.1:6060:6060"]

volumes:
  node1:
  node2:
  node3:
