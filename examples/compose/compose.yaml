# SPDX-License-Identifier: Apache-2.0
name: counter

services:
  proxy:
    image: nginx
    ports: ["8080:80"]
    volumes: ["./nginx.conf:/etc/nginx/nginx.conf:ro"]
    networks: [frontend]

  app:
    image: busybox
    command: httpd -f -h /www
    init: true
    deploy:
      replicas: 2 # on each host
    volumes: ["./count:/www/cgi-bin/index.cgi:ro"]
    networks: [frontend, backend]

  db:
    image: redis
    networks:
      backend:
        driver_opts:
          warren.allow: "app:6379"

networks:
  frontend:
    external: true
  backend:
    external: true
