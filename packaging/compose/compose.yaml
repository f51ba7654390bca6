# Three scheduler nodes on PostgreSQL, and any number of executors. See docs/operate/containers.md to get started.
# This file is validated against the Compose schema and dcrond's configuration parser. It has not been run under Docker.
name: dcron

x-node: &node
  image: &image ${DCRON_IMAGE:-localhost/dcron:0.5.0}
  command: [--config, /etc/dcron/cluster.conf]
  configs: [{ source: cluster, target: /etc/dcron/cluster.conf }]
  # A downed node exits and must be restarted to rejoin.
  restart: unless-stopped
  stop_grace_period: 120s
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  healthcheck:
    test: [CMD, curl, -fsS, --noproxy, "*", "http://127.0.0.1:9464/health/ready"]
    interval: 10s
    timeout: 5s
    start_period: 60s

x-scheduler: &scheduler
  <<: *node
  networks: [default, store]
  depends_on:
    postgres: { condition: service_healthy }

x-scheduling: &scheduling
  AKKA__CLUSTER__ROLES: scheduler,api
  DCRON__POSTGRESQL__CONNECTION_STRING: Host=postgres;Database=dcron;Username=dcron;Password=${POSTGRES_PASSWORD:?write one into .env}

services:
  scheduler-1:
    <<: *scheduler
    environment:
      <<: *scheduling
      AKKA__REMOTE__DOT_NETTY__TCP__PUBLIC_HOSTNAME: scheduler-1
    secrets: [ca, { source: scheduler-1, target: node }]
    volumes: ["scheduler-1:/var/lib/dcron"]
    ports: ["127.0.0.1:8080:8080"]

  scheduler-2:
    <<: *scheduler
    environment:
      <<: *scheduling
      AKKA__REMOTE__DOT_NETTY__TCP__PUBLIC_HOSTNAME: scheduler-2
    secrets: [ca, { source: scheduler-2, target: node }]
    volumes: ["scheduler-2:/var/lib/dcron"]
    ports: ["127.0.0.1:8081:8080"]

  scheduler-3:
    <<: *scheduler
    environment:
      <<: *scheduling
      AKKA__REMOTE__DOT_NETTY__TCP__PUBLIC_HOSTNAME: scheduler-3
    secrets: [ca, { source: scheduler-3, target: node }]
    volumes: ["scheduler-3:/var/lib/dcron"]
    ports: ["127.0.0.1:8082:8080"]

  # Jobs run here, isolated from the store and the schedulers' keys. Build an image with their tools on top of the Dcron image.
  executor:
    <<: *node
    deploy: { replicas: 2 }
    environment:
      AKKA__CLUSTER__ROLES: executor
      AKKA__CLUSTER__SEED_NODES: akka.tcp://dcron@scheduler-1:4053,akka.tcp://dcron@scheduler-2:4053,akka.tcp://dcron@scheduler-3:4053
      DCRON__NODE__CONNECTION: link
      # No node connects to it by name, and its certificate has no other address.
      AKKA__REMOTE__DOT_NETTY__TCP__PUBLIC_HOSTNAME: localhost
    secrets: [ca, { source: executor, target: node }]
    # The executors stop first, while the schedulers can still accept their results.
    depends_on: [scheduler-1, scheduler-2, scheduler-3]

  postgres:
    image: postgres:17
    restart: unless-stopped
    environment:
      POSTGRES_USER: dcron
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?write one into .env}
    networks: [store]
    volumes: ["postgres:/var/lib/postgresql/data"]
    healthcheck:
      test: [CMD, pg_isready, --host, 127.0.0.1, --username, dcron]
      interval: 5s
      start_period: 60s

  certify:
    image: *image
    profiles: [setup]
    command: [certify, /here/certificates, scheduler-1, scheduler-2, scheduler-3, executor-*]
    network_mode: none
    volumes: [".:/here"]

configs:
  cluster: { file: cluster.conf }

secrets:
  ca: { file: certificates/ca.pem }
  scheduler-1: { file: certificates/scheduler-1.pem }
  scheduler-2: { file: certificates/scheduler-2.pem }
  scheduler-3: { file: certificates/scheduler-3.pem }
  executor: { file: certificates/executor.pem }

networks:
  store: { internal: true }

volumes:
  postgres:
  scheduler-1:
  scheduler-2:
  scheduler-3:
