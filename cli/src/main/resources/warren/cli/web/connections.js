// SPDX-License-Identifier: Apache-2.0
// The table of connections.
/** @import {Pager} from './pager.js' */
/** @import {Connection, Service} from './traffic.js' */
import { element } from './dom.js';
import { renderTable } from './lists.js';
import { portText } from './traffic.js';

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

/** @param {number} bytes */
function size(bytes) {
  const power = Math.min(UNITS.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${(bytes / 1024 ** power).toFixed(power ? 1 : 0)} ${UNITS[power]}`;
}

/**
 * The attributes of a button that shows the rule for a connection and tests it.
 * @type {(connection: Connection, list: string) => Record<string, string>}
 */
export const connectionAttributes = (it, list) => ({
  'data-connection': it.id,
  'data-key': `${list} ${it.id}`,
  'aria-label': `Test ${it.from.title} to ${it.to.title} on ${portText(it)}${it.refused ? ', refused' : ''}`,
});

/** @type {(service: Service, key: string) => HTMLElement} */
const serviceButton = (service, key) => element('button', { 'data-service': service.id, 'data-key': key }, service.title);

/**
 * @param {Connection[]} connections
 * @param {Pager} pager
 */
export function renderConnections(connections, pager) {
  renderTable(pager, ['Client', 'Server', 'Port', 'Connections', 'Bytes', 'Network'], pager.slice(connections).map((it) => [
    serviceButton(it.from, `client ${it.id}`),
    serviceButton(it.to, `server ${it.id}`),
    element('button', connectionAttributes(it, 'table'), portText(it)),
    it.refused ? element('strong', { class: 'bad' }, '✕ refused') : String(it.connections),
    typeof it.bytes === 'number' ? size(it.bytes) : '–',
    it.network,
  ]));
}
