# The example chat on one server. Run ./setup.sh first: see docs/one-server.md.
name: starling-server

x-service: &service
  restart: unless-stopped
  logging: {driver: local} # limits the size of logs

x-build: &build
  context: ../..
  dockerfile: examples/compose/Dockerfile
  args:
    DOMAIN: ${DOMAIN:?run ./setup.sh with your domain first}

x-healthcheck: &healthcheck
  interval: 5s
  timeout: 10s
  start_period: 1m

# Each secret that cluster.yaml names.
x-secrets: &secrets
  DATABASE_URL: postgres://chat:${POSTGRES_PASSWORD:?}@postgres/chat
  STARLING_KEY: ${STARLING_KEY:?}
  TOKEN_SECRET: ${TOKEN_SECRET:?}
  WEBHOOK_SECRET: ${WEBHOOK_SECRET:?}

services:
  caddy:
    <<: *service
    build: {<<: *build, target: caddy}
    environment:
      DOMAIN: ${DOMAIN}
    ports: ["80:80", "443:443", "443:443/udp"]
    volumes: ["certificates:/data"]
    healthcheck:
      <<: *healthcheck
      test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:2020"]

  gateway:
    <<: *service
    build: {<<: *build, target: gateway}
    command:
      - gateway
      - --file=/cluster.yaml
      - --secrets-from-env
      - --admin-listen=127.0.0.1:9090
      # Caddy, in one of Docker's networks.
      - --set=trustedProxies=[10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16]
      # There is no load balancer to wait for.
      - --set=drain.deregister=0s
    environment:
      <<: *secrets
      STARLING_API_KEY: ${STARLING_KEY} # for `starling status`
    depends_on:
      postgres: {condition: service_healthy}
    stop_grace_period: 30s
    healthcheck:
      <<: *healthcheck
      test: [CMD, starling, health]

  chat:
    <<: *service
    build: {<<: *build, target: chat}
    environment:
      <<: *secrets
      STARLING_URL: http://gateway:8080
    # The gateway creates tables that the backend uses.
    depends_on:
      gateway: {condition: service_healthy}
    healthcheck:
      <<: *healthcheck
      test: [CMD, node, -e, "fetch('http://127.0.0.1:3001/api/directory').then(({ ok }) => process.exit(ok ? 0 : 1))"]

  postgres:
    <<: *service
    # Another major version can't read the volume. To change it, back up, and restore into a new volume.
    image: &postgres postgres:18-trixie
    environment:
      POSTGRES_USER: chat
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD}
    volumes: ["postgres:/var/lib/postgresql"]
    shm_size: 256m
    stop_grace_period: 1m
    healthcheck:
      <<: *healthcheck
      test: [CMD, pg_isready, --host=127.0.0.1, --username=chat]

  backup:
    <<: *service
    image: *postgres
    entrypoint: [bash, /backup.sh]
    command: [daily]
    environment:
      PGHOST: postgres
      PGUSER: chat
      PGPASSWORD: ${POSTGRES_PASSWORD}
    volumes: ["./backup.sh:/backup.sh:ro,z", "./backups:/backups:z"]
    depends_on:
      postgres: {condition: service_healthy}
    healthcheck:
      <<: *healthcheck
      test: [CMD, bash, /backup.sh, check]
      start_period: 1h # for a large database

volumes:
  certificates:
  postgres:
