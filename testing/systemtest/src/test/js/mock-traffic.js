// SPDX-License-Identifier: Apache-2.0
// Reports of connections for mock-services.js.

const addresses = new Map();

export function end(name, kind = 'container') {
  if (!addresses.has(name)) addresses.set(name, `10.100.${addresses.size >> 7}.${2 + (addresses.size & 127)}`);
  return { name, kind, address: addresses.get(name), nodes: ['host-a'] };
}

export const connection = (client, server, port, more = {}) => ({
  client, server, network: 'warren', protocol: port ? 'tcp' : 'other', port, refused: false, connections: 3, bytes: 48_000, ...more,
});

/** Reads lines such as `web db:5432 !cache:6379`, in which `!` marks a refusal. */
export function parse(text) {
  const named = (name) => end(name, { laptop: 'device', 'host-a': 'node' }[name]);
  return text.trim().split('\n').flatMap((line) => {
    const [client, ...servers] = line.trim().split(' ');
    return servers.map((it) => {
      const [, refused, server, port, udp] = it.match(/^(!?)([^:]+):(\d+)(\/udp)?$/);
      return connection(named(client), named(server), Number(port), {
        ...(udp && { protocol: 'udp' }), ...(refused && { refused: true, connections: 0, bytes: null }),
      });
    });
  });
}

export const stack = parse(`
  proxy web:8080
  laptop web:8080 !db:5432
  web api:9000 cache:6379
  api db:5432 cache:6379 queue:5672 statsd:8125/udp
  worker db:5432 queue:5672 !db:22
  queue worker:7000
  db db:5432
  host-a proxy:0`);

export const shop = parse(`
  proxy storefront:3000 admin:3000 gateway:8080 grafana:3000
  laptop admin:3000 grafana:3000 !orders-db:5432
  storefront gateway:8080 sessions:6379 images:8080 !payments:8443
  admin gateway:8080 sessions:6379 reports:8080
  gateway auth:8080 catalog:8080 cart:8080 orders:8080 search:8080
  auth users-db:5432 sessions:6379
  catalog catalog-db:5432 cache:6379 minio:9000
  cart cache:6379 catalog:8080
  orders orders-db:5432 payments:8443 inventory-reservations:8080 kafka:9092
  search elasticsearch:9200
  payments payments-db:5432 kafka:9092 orders:8080
  inventory-reservations catalog-db:5432 kafka:9092
  shipping kafka:9092 orders-db:5432
  mailer kafka:9092 smtp:25 !users-db:5432
  indexer kafka:9092 elasticsearch:9200
  images minio:9000
  reports orders-db:5432
  kafka kafka:9093
  backup orders-db:5432 payments-db:5432 minio:9000
  grafana prometheus:9090
  prometheus gateway:9100 kafka:9404`);

/** 300 services with 20,000 connections, of which 20 are refused. */
export const large = Array.from({ length: 20_000 }, (_, i) => {
  const client = i % 300;
  const server = (client + 1 + Math.floor(i / 300) % 4) % 300;
  return connection(end(`app-${client}`), end(`app-${server}`), 8000 + Math.floor(i / 1200), { refused: i % 1000 === 0 });
});
