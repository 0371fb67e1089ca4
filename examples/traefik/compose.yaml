# SPDX-License-Identifier: Apache-2.0
name: shop # the same on every host

services:
  proxy:
    image: traefik:3
    command:
      - --entrypoints.web.address=:80
      - --serversTransport.forwardingTimeouts.dialTimeout=500ms
      - --providers.docker.endpoint=unix:///discovery/docker.sock
    ports: ["8080:80"]
    # Mount the directory: a mount of the socket itself would break when the agent restarts.
    volumes: ["/run/warren/discovery:/discovery:ro"]
    security_opt: ["label=disable"] # SELinux would forbid the connection to the socket
    networks: [front]

  prometheus:
    image: prom/prometheus
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - /run/warren/discovery:/discovery:ro
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
    security_opt: ["label=disable"]
    networks: [front]

  app:
    image: busybox
    command: sh /app/serve
    environment:
      VERSION: ${VERSION:-1}
    volumes: ["./app:/app:ro,z"]
    expose: ["80"]
    healthcheck:
      test: wget -q -O /dev/null http://127.0.0.1/metrics.txt
      interval: 2s
      start_period: 30s
    stop_grace_period: 20s # longer than the app drains
    labels:
      warren.share: traefik, prometheus
      traefik.http.routers.shop.rule: Host(`shop.test`)
      traefik.http.routers.shop.middlewares: shop-retry
      traefik.http.middlewares.shop-retry.retry.attempts: "4"
      traefik.http.services.shop.loadbalancer.server.port: "80"
      prometheus.path: /metrics.txt
    networks: [front, back]

  db:
    image: redis
    networks:
      back:
        driver_opts:
          warren.allow: "app:6379"

networks:
  front:
    external: true
  back:
    external: true
