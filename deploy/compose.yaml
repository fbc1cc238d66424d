# A cluster of Engram on one machine, with a Prometheus that writes to it and a Grafana that reads from it.
#
#   docker compose -f deploy/compose.yaml up --build
#
#   Grafana     http://127.0.0.1:3000
#   Prometheus  http://127.0.0.1:9090
#   write       http://127.0.0.1:9010/api/v1/push      the header X-Scope-OrgID names the tenant
#   query       http://127.0.0.1:9030/prometheus       the same header; Prometheus writes as the tenant demo
#
# The header is trusted, so the ports are only on loopback. Before you open them to a network, put a proxy in front
# that checks clients and sets the header.

x-engram: &engram
  image: engram:local
  # The service "migrate" builds it.
  pull_policy: never
  read_only: true
  cap_drop: [ALL]
  restart: unless-stopped
  depends_on: &needs-schema
    migrate:
      condition: service_completed_successfully

x-environment: &environment
  ENGRAM_STORE_URL: postgres://engram:${ENGRAM_POSTGRES_PASSWORD:-engram}@postgres:5432/engram
  # The service "migrate" does this once for all processes.
  ENGRAM_STORE_MIGRATE_AT_START: "false"
  ENGRAM_RING_REPLICATION_FACTOR: "3"
  # This network does not leave the machine. Between machines, use TLS: docs/operation/tls.md.
  ENGRAM_RPC_PLAINTEXT: "true"
  # There is one distributor and one querier, so clients have no other process to go to.
  ENGRAM_HTTP_DRAIN_DELAY: "0"

x-check: &check
  interval: 5s
  timeout: 3s
  retries: 12

x-ingester: &ingester
  <<: *engram
  command: [engram-ingester]
  # An ingester flushes everything before it stops.
  stop_grace_period: 20m
  healthcheck:
    <<: *check
    # After a crash, it replays its log first. Checks that fail in this time do not count.
    start_period: 20m
    test:
      - CMD
      - bash
      - -c
      - >-
        exec 3<>/dev/tcp/127.0.0.1/9020
        && printf 'GET /ready HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3
        && grep -q '^HTTP/1.1 200' <&3

services:
  postgres:
    image: postgres:16-bookworm
    restart: unless-stopped
    environment:
      POSTGRES_PASSWORD: ${ENGRAM_POSTGRES_PASSWORD:-engram}
      ENGRAM_POSTGRES_PASSWORD: ${ENGRAM_POSTGRES_PASSWORD:-engram}
    volumes:
      - ./postgres/create-engram.sh:/docker-entrypoint-initdb.d/create-engram.sh:ro
      - postgres:/var/lib/postgresql/data
    healthcheck:
      <<: *check
      # By TCP, because the server answers only on its socket while it creates the database.
      test: [CMD, pg_isready, -h, 127.0.0.1, -U, engram, -d, engram]

  migrate:
    <<: *engram
    # Only here: several services would build the same image side by side, and fail.
    build:
      context: ..
      dockerfile: deploy/Dockerfile
    pull_policy: build
    command: [engram, migrate]
    restart: "no"
    environment:
      ENGRAM_STORE_URL: postgres://engram:${ENGRAM_POSTGRES_PASSWORD:-engram}@postgres:5432/engram
    depends_on:
      postgres:
        condition: service_healthy

  distributor:
    <<: *engram
    command: [engram-distributor]
    environment:
      <<: *environment
    ports:
      - 127.0.0.1:9010:9010
    depends_on:
      <<: *needs-schema
      ingester-a: &ready
        condition: service_healthy
      ingester-b: *ready
      ingester-c: *ready
    healthcheck:
      <<: *check
      test:
        - CMD
        - bash
        - -c
        - >-
          exec 3<>/dev/tcp/127.0.0.1/9010
          && printf 'GET /ready HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3
          && grep -q '^HTTP/1.1 200' <&3

  ingester-a:
    <<: *ingester
    environment:
      <<: *environment
      ENGRAM_RING_INSTANCE_ID: ingester-a
      ENGRAM_RING_ZONE: a
      ENGRAM_RING_ADVERTISE: ingester-a:9021
    volumes:
      - ingester-a:/var/lib/engram

  ingester-b:
    <<: *ingester
    environment:
      <<: *environment
      ENGRAM_RING_INSTANCE_ID: ingester-b
      ENGRAM_RING_ZONE: b
      ENGRAM_RING_ADVERTISE: ingester-b:9021
    volumes:
      - ingester-b:/var/lib/engram

  ingester-c:
    <<: *ingester
    environment:
      <<: *environment
      ENGRAM_RING_INSTANCE_ID: ingester-c
      ENGRAM_RING_ZONE: c
      ENGRAM_RING_ADVERTISE: ingester-c:9021
    volumes:
      - ingester-c:/var/lib/engram

  querier:
    <<: *engram
    command: [engram-querier]
    environment:
      <<: *environment
    ports:
      - 127.0.0.1:9030:9030
    depends_on:
      <<: *needs-schema
      ingester-a: *ready
      ingester-b: *ready
      ingester-c: *ready
    healthcheck:
      <<: *check
      test:
        - CMD
        - bash
        - -c
        - >-
          exec 3<>/dev/tcp/127.0.0.1/9030
          && printf 'GET /ready HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3
          && grep -q '^HTTP/1.1 200' <&3

  postgres-exporter:
    image: prometheuscommunity/postgres-exporter:v0.17.1
    restart: unless-stopped
    environment:
      DATA_SOURCE_NAME: postgres://engram:${ENGRAM_POSTGRES_PASSWORD:-engram}@postgres:5432/engram?sslmode=disable
    depends_on:
      postgres:
        condition: service_healthy

  prometheus:
    image: prom/prometheus:v3.5.0
    restart: unless-stopped
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./alerts:/etc/prometheus/alerts:ro
      - prometheus:/prometheus
    ports:
      - 127.0.0.1:9090:9090
    depends_on:
      distributor: *ready

  grafana:
    image: grafana/grafana:12.1.0
    restart: unless-stopped
    environment:
      # Without a login, because the port is only on loopback.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Editor
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/engram.json
    volumes:
      - ./grafana/provisioning:/etc/grafana/provisioning:ro
      - ./grafana/dashboards:/var/lib/grafana/dashboards:ro
      - grafana:/var/lib/grafana
    ports:
      - 127.0.0.1:3000:3000
    depends_on:
      querier: *ready

volumes:
  postgres:
  ingester-a:
  ingester-b:
  ingester-c:
  prometheus:
  grafana:
