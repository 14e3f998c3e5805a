# A cluster on one machine, with Prometheus and Grafana, for evaluation and development. It does not use TLS, and it
# publishes its ports only on the loopback interface. See docs/operations/containers.md.
name: arrowraft

x-server: &server
  image: arrowraft:local
  pull_policy: never
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # The limit also ends the restarts of a store that has been removed or has lost data.
  restart: on-failure:10
  stop_grace_period: 60s
  ulimits:
    nofile: 524288

x-store: &store
  <<: *server
  command: [store, --insecure, "--pd=pd:2379"]
  mem_limit: 1536m
  depends_on:
    pd: {condition: service_healthy}

services:
  pd:
    <<: *server
    build:
      context: ../..
      dockerfile: deploy/container/Dockerfile
    hostname: pd
    command: [pd, --insecure]
    mem_limit: 1g
    ports: ["127.0.0.1:2379:2379"]
    volumes: ["pd:/var/lib/arrowraft"]

  store-1:
    <<: *store
    hostname: store-1
    ports: ["127.0.0.1:20161:20160", "127.0.0.1:20181:20180"]
    volumes: ["store-1:/var/lib/arrowraft"]

  store-2:
    <<: *store
    hostname: store-2
    ports: ["127.0.0.1:20162:20160", "127.0.0.1:20182:20180"]
    volumes: ["store-2:/var/lib/arrowraft"]

  store-3:
    <<: *store
    hostname: store-3
    ports: ["127.0.0.1:20163:20160", "127.0.0.1:20183:20180"]
    volumes: ["store-3:/var/lib/arrowraft"]

  sql:
    <<: *server
    hostname: sql
    # No load balancer needs time to notice that this server stops.
    command: [sql-server, --insecure, "--pd=pd:2379", --root-password-file=/run/secrets/password, --set=shutdown.grace-period=0s]
    mem_limit: 2560m
    ports: ["127.0.0.1:4000:4000", "127.0.0.1:4001:4001"]
    volumes: ["sql:/var/lib/arrowraft"]
    secrets: [password]
    depends_on:
      store-1: {condition: service_healthy}
      store-2: {condition: service_healthy}
      store-3: {condition: service_healthy}

  prometheus:
    image: prom/prometheus:v3.5.0
    restart: on-failure
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../../dashboards/arrowraft-alerts.yml:/etc/prometheus/arrowraft-alerts.yml:ro
      - prometheus:/prometheus

  grafana:
    image: grafana/grafana:12.1.0
    restart: on-failure
    environment:
      GF_SECURITY_ADMIN_PASSWORD__FILE: /run/secrets/password
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./grafana-datasource.yml:/etc/grafana/provisioning/datasources/arrowraft.yml:ro
      - ./grafana-dashboards.yml:/etc/grafana/provisioning/dashboards/arrowraft.yml:ro
      - ../../dashboards/arrowraft-dashboard.json:/etc/grafana/dashboards/arrowraft.json:ro
      - grafana:/var/lib/grafana
    secrets: [password]

secrets:
  # The password of the SQL user root and of the Grafana user admin.
  password:
    file: ${ARROWRAFT_PASSWORD_FILE:?Set ARROWRAFT_PASSWORD_FILE to the absolute path of a file that contains a password.}

volumes:
  pd:
  store-1:
  store-2:
  store-3:
  sql:
  prometheus:
  grafana:
