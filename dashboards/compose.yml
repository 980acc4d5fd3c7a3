# Three nodes, Prometheus and Grafana. From the top of the repository:
#   RUMORMQ_COOKIE=$(head -c 32 /dev/urandom | base64) docker compose -f dashboards/compose.yml up --build
# MQTT on 127.0.0.1:1883, 1884 and 1885, Grafana on http://127.0.0.1:3000, Prometheus on http://127.0.0.1:9090.
# The console is on http://127.0.0.1:18083. This makes a login:
#   docker exec -it rumormq-node1-1 rumormq operators add NAME --role admin --password
name: rumormq

x-node: &node
  image: rumormq
  pull_policy: never
  stop_grace_period: 30s
  restart: unless-stopped

x-settings: &settings
  RUMORMQ_COOKIE: ${RUMORMQ_COOKIE:?is the secret of the cluster, of at least 16 bytes}
  RUMORMQ_MQTT: 0.0.0.0:1883
  RUMORMQ_CLUSTER: 0.0.0.0:7883
  RUMORMQ_HTTP: 0.0.0.0:18083
  # This is for trying it out. For real use, see docs/reference/authentication.md for users.
  RUMORMQ_ALLOW_ANONYMOUS: "true"

services:
  node1:
    <<: *node
    # It builds the image for all three.
    build:
      context: ..
      dockerfile: examples/deploy/container/Dockerfile
    hostname: node1
    environment:
      <<: *settings
      RUMORMQ_NODE: rumormq@node1
      RUMORMQ_JOIN: node2:7883
    ports: ["127.0.0.1:1883:1883", "127.0.0.1:18083:18083"]
    volumes: ["node1:/var/lib/rumormq"]

  node2:
    <<: *node
    depends_on: [node1]
    hostname: node2
    environment:
      <<: *settings
      RUMORMQ_NODE: rumormq@node2
      RUMORMQ_JOIN: node1:7883
    ports: ["127.0.0.1:1884:1883", "127.0.0.1:18084:18083"]
    volumes: ["node2:/var/lib/rumormq"]

  node3:
    <<: *node
    depends_on: [node1]
    hostname: node3
    environment:
      <<: *settings
      RUMORMQ_NODE: rumormq@node3
      RUMORMQ_JOIN: node2:7883
    ports: ["127.0.0.1:1885:1883", "127.0.0.1:18085:18083"]
    volumes: ["node3:/var/lib/rumormq"]

  prometheus:
    image: prom/prometheus:v2.55.1
    restart: unless-stopped
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./compose/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./prometheus/rumormq.rules.yml:/etc/prometheus/rumormq.rules.yml:ro
      - prometheus:/prometheus

  grafana:
    image: grafana/grafana:11.3.0
    restart: unless-stopped
    depends_on: [prometheus]
    environment:
      # Anyone on this machine may look at the dashboards. Others cannot reach them.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/convergence.json
      GF_ANALYTICS_REPORTING_ENABLED: "false"
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./compose/datasource.yml:/etc/grafana/provisioning/datasources/rumormq.yml:ro
      - ./grafana/provisioning/dashboards:/etc/grafana/provisioning/dashboards:ro
      - ./grafana/dashboards:/etc/grafana/dashboards:ro

volumes:
  node1:
  node2:
  node3:
  prometheus:
