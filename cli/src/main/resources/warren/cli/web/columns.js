// SPDX-License-Identifier: Apache-2.0
// Gives each service the first column that is to the right of its clients.
/** @import {Link} from './traffic.js' */
import { groupBy, servicesOf } from './traffic.js';

/**
 * Orders the services so that only a link that closes a cycle leads backwards.
 * @param {Link[]} links
 */
function clientsFirst(links) {
  const outgoing = groupBy([...links].sort((a, b) => Number(a.refused) - Number(b.refused)), (it) => it.from.id);
  /** @param {string} id */
  const demand = (id) => links.reduce((sum, it) => sum + (it.to.id !== id ? 0 : it.refused ? 0.1 : 1), 0);
  const seen = new Set();
  /** @type {string[]} */
  const order = [];
  /** @param {string} id */
  function visit(id) {
    if (seen.has(id)) return;
    seen.add(id);
    for (const link of outgoing.get(id) ?? []) visit(link.to.id);
    order.unshift(id);
  }
  servicesOf(links).map((it) => it.id).sort().sort((a, b) => demand(a) - demand(b)).forEach(visit);
  return order;
}

/**
 * @param {Link[]} links
 * @returns {Map<string, number>} by the ID of the service
 */
export function assignColumns(links) {
  const order = clientsFirst(links);
  const forward = links.filter((it) => order.indexOf(it.from.id) < order.indexOf(it.to.id));
  /** @type {Map<string, number>} */
  const columns = new Map();
  /** @param {string} id */
  const clients = (id) => forward.filter((it) => it.to.id === id).map((it) => columns.get(it.from.id) ?? 0);
  for (const id of order) columns.set(id, Math.max(-1, ...clients(id)) + 1);
  return columns;
}
