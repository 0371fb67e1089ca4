// SPDX-License-Identifier: Apache-2.0
// Turns the agent's list of connections into services and the links between them.
/** @import {ConnectionSummary, Container, End} from './api.js' */

/**
 * @typedef {object} Service the containers that share a name and their networks, or a node or device
 * @property {string} id
 * @property {string} title
 * @property {End} end with the address of one of the containers
 * @property {string[]} networks
 * @property {Set<string>} nodes
 * @property {boolean} hasNamesake whether another service has the same title
 *
 * @typedef {ConnectionSummary & {id: string, from: Service, to: Service}} Connection
 * @typedef {{id: string, from: Service, to: Service, refused: boolean, connections: Connection[]}} Link
 */

/** @param {ConnectionSummary} connection */
export const portText = ({ port, protocol }) => (port ? `${port}/${protocol}` : protocol);

/** @param {End} end */
function titleOf({ name, kind, address, nodes }) {
  if (kind === 'node' || kind === 'device') return `${name} (${kind})`;
  return name === address && nodes.length ? `${name} on ${nodes[0]}` : name;
}

/**
 * @template T
 * @param {Iterable<T>} items
 * @param {(item: T) => string} keyOf
 */
export function groupBy(items, keyOf) {
  /** @type {Map<string, T[]>} */
  const groups = new Map();
  for (const item of items) {
    const key = keyOf(item);
    if (!groups.get(key)?.push(item)) groups.set(key, [item]);
  }
  return groups;
}

/**
 * The networks of the container at each address.
 * @param {Container[]} containers one for each attachment
 */
function networksByAddress(containers) {
  return new Map([...groupBy(containers, (it) => `${it.nodeId} ${it.name || it.address}`).values()].flatMap((attachments) => {
    const networks = [...new Set(attachments.map((it) => it.network))].sort();
    return attachments.map((it) => [it.address, networks]);
  }));
}

/** One report of the recent connections. */
export class Traffic {
  /** @type {Map<string, Service>} */
  services = new Map();

  /**
   * @param {ConnectionSummary[]} summaries are extended in place, because copying 20,000 of them is slow
   * @param {Container[]} containers tell one `db` on two networks from two that only share the name
   */
  constructor(summaries, containers) {
    const networks = networksByAddress(containers);
    /** @type {(end: End, network: string) => Service} */
    const serviceAt = (end, network) => this.#service(end, end.kind === 'node' || end.kind === 'device' ? [] : networks.get(end.address) ?? [network]);
    /** @type {Connection[]} the refused ones first */
    this.connections = [...summaries].sort((a, b) => Number(b.refused) - Number(a.refused)).map((it) => {
      const from = serviceAt(it.client, it.network);
      const to = serviceAt(it.server, it.network);
      return Object.assign(it, { from, to, id: `${from.id}${to.id}${it.network} ${portText(it)} ${it.refused}` });
    });
    for (const same of groupBy(this.services.values(), (it) => it.title).values()) {
      for (const service of same) service.hasNamesake = same.length > 1;
    }
  }

  /**
   * @param {End} end
   * @param {string[]} networks
   */
  #service(end, networks) {
    const id = JSON.stringify([end.name, end.kind, ...networks]);
    const service = this.services.get(id) ?? { id, title: titleOf(end), end, networks, nodes: new Set(), hasNamesake: false };
    this.services.set(id, service);
    for (const node of end.nodes) service.nodes.add(node);
    return service;
  }

  /**
   * The connections in which a name, node, network or port matches any word.
   * @param {string} query
   */
  search(query) {
    if (!query.trim()) return this.connections;
    const words = query.toLowerCase().trim().split(/\s+/);
    return this.connections.filter((it) => {
      const text = [it.from.title, it.to.title, it.network, portText(it), ...it.client.nodes, ...it.server.nodes].join(' ').toLowerCase();
      return words.some((word) => text.includes(word));
    });
  }
}

/** @type {(connection: Connection | Link, serviceId: string) => boolean} */
export const touches = ({ from, to }, serviceId) => from.id === serviceId || to.id === serviceId;

/** @param {(Connection | Link)[]} connections */
export const servicesOf = (connections) => [...new Set(connections.flatMap((it) => [it.from, it.to]))];

/** @param {Connection} connection */
export const linkId = ({ from, to, refused }) => `${from.id}${to.id}${refused}`;

/**
 * Joins the ports between two services. Refused attempts get a link of their own.
 * @param {Connection[]} all
 * @returns {Link[]}
 */
export const linksOf = (all) => [...groupBy(all, linkId)].map(([id, connections]) => {
  const { from, to, refused } = connections[0];
  return { id, from, to, refused, connections };
});
