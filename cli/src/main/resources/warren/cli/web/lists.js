// SPDX-License-Identifier: Apache-2.0
// The tables of nodes, containers and devices.
/** @import {Container, Device, Identity, Member} from './api.js' */
/** @import {Pager} from './pager.js' */
import { byId, element, update } from './dom.js';
import { pathAttributes } from './why.js';

/** @param {string} state */
function badge(state) {
  if (['alive', 'running', 'healthy'].includes(state)) return element('span', { class: 'good' }, `✓ ${state}`);
  if (state === 'dead' || state === 'unhealthy') return element('span', { class: 'bad' }, `✕ ${state}`);
  if (['starting', 'paused', 'stopping'].includes(state)) return element('span', { class: 'muted' }, `○ ${state}`);
  return element('span', { class: 'muted' }, `? ${state}`);
}

/**
 * @param {Pager} pager
 * @param {string[]} headings
 * @param {(Node | string)[][]} rows
 */
export function renderTable(pager, headings, rows) {
  const table = element('table', { 'aria-label': pager.name },
    element('thead', {}, element('tr', {}, ...headings.map((text) => element('th', { scope: 'col' }, text)))),
    element('tbody', {}, ...rows.map((row) => element('tr', {}, ...row.map((value) => element('td', {}, value))))));
  update(byId(pager.name), rows.length ? [table, pager.controls()] : [`No ${pager.name} found.`]);
}

/**
 * Over WebSocket, the tunnel's endpoint is on loopback and would mislead.
 * @param {Member} node
 */
function endpointText(node) {
  return (node.state !== 'dead' && node.pathInfo?.kind !== 'websocket' && node.endpoint) || '–';
}

/**
 * @param {Member[]} nodes
 * @param {Pager} pager
 * @param {Identity} local
 */
export function renderNodes(nodes, pager, local) {
  renderTable(pager, ['Name', 'State', 'Endpoint', 'Address blocks', 'Version'], pager.slice(nodes).map((node) => [
    element('button', pathAttributes(local, node), node.name),
    badge(node.state), endpointText(node), node.blocks.join(' ') || '–', node.version ?? 'unknown',
  ]));
}

/**
 * @param {Container[]} containers
 * @param {Pager} pager
 */
export function renderContainers(containers, pager) {
  renderTable(pager, ['Name', 'Node', 'Network', 'Address', 'State'], pager.slice(containers)
    .map((it) => [element('strong', {}, it.name || '–'), it.node, it.network, it.address,
      it.passesHealthCheck ? badge('healthy') : badge(!it.readiness || it.readiness === 'ready' ? it.state : it.readiness)]));
}

/**
 * @param {Device[]} devices
 * @param {Pager} pager
 */
export function renderDevices(devices, pager) {
  renderTable(pager, ['Name', 'Network', 'Address', 'Last handshake', 'Expires'], pager.slice(devices)
    .map((it) => [element('strong', {}, it.name), it.network, it.address, age(it.lastHandshakeSeconds), it.expires ?? 'never']));
}

/** @param {?number} seconds */
function age(seconds) {
  if (seconds === null) return 'never';
  if (seconds < 120) return `${seconds} s ago`;
  return seconds < 7200 ? `${Math.floor(seconds / 60)} min ago` : `${Math.floor(seconds / 3600)} h ago`;
}
