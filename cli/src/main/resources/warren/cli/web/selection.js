// SPDX-License-Identifier: Apache-2.0
// The panel for the selected service or connection: its access rule, and the result of `warren why`.
/** @import {ContainerRule, End} from './api.js' */
/** @import {Pager} from './pager.js' */
/** @import {Connection, Service, Traffic} from './traffic.js' */
import { get, messageOf } from './api.js';
import { connectionAttributes } from './connections.js';
import { byId, element, update } from './dom.js';
import { portText, touches } from './traffic.js';
import { explain } from './why.js';

/**
 * @typedef {object} Selection outlasts the report that it was made from
 * @property {Service} service the server, if a connection is selected
 * @property {?Connection} connection
 * @property {HTMLElement[]} rule
 * @property {HTMLElement[]} test
 */

/** @param {string} text */
const note = (text) => element('p', { class: 'muted' }, text);

/**
 * {@link update} takes its input apart, but these parts are shown again at each refresh.
 * @param {HTMLElement[]} parts
 */
const copies = (parts) => parts.map((it) => it.cloneNode(true));

/**
 * @param {End} end
 * @param {ContainerRule[]} rules
 */
function ruleParts({ address, kind }, rules) {
  const rule = rules.find((it) => it.address === address);
  if (!rule) return [note(kind === 'node' ? 'Access rules do not apply to a node.' : `No rule protects ${address}.`)];
  if (typeof rule.allow !== 'string') return [note(`${address} has a rule, but its node does not answer.`)];
  return [
    element('code', { class: 'rule' }, rule.allow),
    note(`The rule of ${address}, from ${rule.networkRules.length ? `access set ${rule.networkRules.join(', ')}` : 'the container itself'}.`),
  ];
}

/**
 * Addresses repeat the very flow that was seen, whereas a name can mean other containers too.
 * @param {Connection} connection
 */
function whyRequest({ client, server, port, protocol }) {
  const host = server.address.includes(':') ? `[${server.address}]` : server.address;
  return { from: client.address, to: port ? `${host}:${port}/${protocol}` : server.address };
}

/**
 * Starts to load the rule, and to test the connection if there is one.
 * @param {Service} service
 * @param {?Connection} connection
 * @param {() => void} changed
 */
export function select(service, connection, changed) {
  /** @type {Selection} */
  const selection = { service, connection, rule: [note('Loading…')], test: [] };
  get('rules')
    .then((rules) => ruleParts(connection?.server ?? service.end, rules), (error) => [note(`The rule is unknown: ${messageOf(error)}`)])
    .then((parts) => (selection.rule = parts)).then(changed);
  if (connection) {
    const request = whyRequest(connection);
    const { nodes } = connection.client;
    const heading = () => element('h3', {}, element('code', {}, `warren why ${request.from} ${request.to}`));
    selection.test = [heading(), note('Testing…')];
    explain(request, nodes.length === 1 ? nodes[0] : "the client's node")
      .then((parts) => (selection.test = [heading(), ...parts])).then(changed);
  }
  return selection;
}

/**
 * @param {Connection} connection
 * @param {Selection} selection
 */
function choice(connection, selection) {
  const { from, to, refused, id } = connection;
  const other = to.id === selection.service.id ? `from ${from.title}` : `to ${to.title}`;
  return element('button', { ...connectionAttributes(connection, 'panel'), class: refused ? 'down' : '', 'aria-current': id === selection.connection?.id },
    `${refused ? '✕ ' : ''}${selection.connection ? '' : `${other} · `}${portText(connection)}`);
}

/**
 * @param {?Selection} selection
 * @param {Traffic} traffic
 * @param {Pager} pager
 */
export function renderSelection(selection, traffic, pager) {
  byId('selection').hidden = !selection;
  if (!selection) return;
  const { service, connection } = selection;
  const related = traffic.connections.filter((it) => (connection ? it.from.id === connection.from.id && it.to.id === service.id : touches(it, service.id)));
  const choices = [element('p', { class: 'choices' }, ...pager.slice(related).map((it) => choice(it, selection))), pager.controls()];
  const nodes = [...service.nodes];
  const place = `${service.title} is on ${nodes.slice(0, 5).join(', ') || 'an unknown node'}${nodes.length > 5 ? ` and ${nodes.length - 5} more` : ''}.`;
  update(byId('selection-title'), [
    connection ? `${connection.from.title} → ${service.title}, ${portText(connection)} ` : service.title,
    connection?.refused ? element('span', { class: 'bad' }, '✕ refused') : '',
  ]);
  update(byId('show-only'), [`Show only ${service.title}`]);
  update(byId('rule'), [element('h3', {}, `Access rule of ${service.title}`), ...copies(selection.rule), note(place), ...(connection && related.length > 1 ? choices : [])]);
  update(byId('test'), connection ? copies(selection.test) : [element('h3', {}, 'Select a connection to test it'), ...choices]);
}
