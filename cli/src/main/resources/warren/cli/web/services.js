// SPDX-License-Identifier: Apache-2.0
// Connects polling, input and rendering for the view of services.
/** @import {MissingNode} from './api.js' */
/** @import {Selection} from './selection.js' */
/** @import {Connection, Service} from './traffic.js' */
import { get, messageOf, pollWhile } from './api.js';
import { renderConnections } from './connections.js';
import { byId, count, element, focusByKey, focusedKey, prose, update } from './dom.js';
import { forgetPlaces, renderGraph } from './graph.js';
import { Pager } from './pager.js';
import { renderSelection, select } from './selection.js';
import { groupBy, linkId, linksOf, servicesOf, touches, Traffic } from './traffic.js';

/** A report makes every node read its conntrack tables, which takes up to 2 s of CPU time. */
const PAUSE_MILLIS = 4000;
/** Arranging 30 services takes longer than a keystroke. */
const TYPING_MILLIS = 200;
const MAX_SERVICES = 40;
const MAX_LINKS = 100;
const NODES_SHOWN = 20;

const view = byId('services');
const filter = /** @type {HTMLInputElement} */ (byId('filter'));
const refusedOnly = /** @type {HTMLInputElement} */ (byId('refused-only'));
const pagers = { table: new Pager('connections', 25), panel: new Pager('ports', 24) };

/** @type {?{traffic: Traffic, missing: MissingNode[], time: string}} */
let report = null;
let error = '';
/** @type {?Selection} */
let selection = null;
/** @type {?Service} restricts the view to its own connections */
let only = null;
/** The key of the button that has opened the panel. */
let opener = '';
let typing = 0;

/** @param {MissingNode[]} missing */
function describeMissing(missing) {
  return [...groupBy(missing, (it) => (it.reason === 'unknown' ? 'silent' : it.reason))].map(([reason, all]) => {
    const nodes = all.slice(0, NODES_SHOWN).map((it) => it.name).join(', ') + (all.length > NODES_SHOWN ? ` and ${all.length - NODES_SHOWN} more` : '');
    if (reason === 'outdated') return `version 0.3.0 on ${nodes} cannot list connections`;
    return reason === 'incomplete' ? `only a part of the traffic on ${nodes} could be listed` : `${nodes} did not answer`;
  });
}

/** @param {Traffic} traffic */
function renderTraffic(traffic) {
  const shown = traffic.search(filter.value).filter((it) => (it.refused || !refusedOnly.checked) && (!only || touches(it, only.id)));
  const services = servicesOf(shown).length;
  const links = services <= MAX_SERVICES ? linksOf(shown) : null;
  const drawn = links && links.length <= MAX_LINKS ? links : [];
  const total = traffic.connections.length;
  update(byId('totals'), [
    `${count(services, 'service')} · ${shown.length < total ? `${shown.length} of ` : ''}${count(total, 'connection')} · ${shown.filter((it) => it.refused).length} refused`,
  ]);
  const reason = shown.length
    ? 'There is too much to draw. Use the filter, or select a service in the table and show only its connections.'
    : total ? 'No connections match the filter.' : 'No recent connections.';
  update(byId('undrawn'), drawn.length ? [] : [reason]);
  renderGraph(drawn, selection?.connection ? linkId(selection.connection) : selection?.service.id ?? '');
  byId('connection-list').hidden = !shown.length;
  renderConnections(shown, pagers.table);
  renderSelection(selection, traffic, pagers.panel);
}

function render() {
  if (view.hidden) return;
  const focused = focusedKey();
  update(byId('services-error'), error ? prose(`✕ ${report ? 'This view is out of date' : 'The connections cannot be listed'}: ${error}`) : []);
  update(byId('missing'), describeMissing(report?.missing ?? []).map((it) => element('li', {}, `⚠ Incomplete: ${it}`)));
  update(byId('updated'), report ? [`Updated at ${report.time}.`] : []);
  byId('show-all').hidden = !only;
  update(byId('show-all'), [`Only ${only?.title} ✕`]);
  if (report) renderTraffic(report.traffic);
  else update(byId('undrawn'), error ? [] : ['Asking the nodes…']);
  if (focused !== focusedKey()) focusByKey(focused, { preventScroll: true });
}

const refresh = pollWhile(() => !view.hidden, PAUSE_MILLIS, async () => {
  try {
    const { connections, missing } = await get('connections');
    report = { traffic: new Traffic(connections, await get('containers')), missing, time: new Date().toLocaleTimeString() };
    error = '';
  } catch (failure) {
    error = messageOf(failure);
  }
  render();
});

/** @param {boolean} isOpen */
export function showServices(isOpen) {
  view.hidden = !isOpen;
  render();
  refresh();
}

function refilter() {
  pagers.table.page = 0;
  forgetPlaces();
  render();
}

/**
 * @param {Service} service
 * @param {?Connection} connection
 * @param {Element} clicked
 */
function open(service, connection, clicked) {
  const isOutside = !byId('selection').contains(clicked);
  if (isOutside) opener = clicked.getAttribute('data-key') ?? '';
  selection = select(service, connection, render);
  pagers.panel.page = 0;
  render();
  if (isOutside) clicked.scrollIntoView({ block: 'nearest', inline: 'nearest' });
  byId('selection').focus({ preventScroll: true });
}

function close() {
  selection = null;
  render();
  focusByKey(opener);
}

/** @param {?Service} service */
function restrictTo(service) {
  only = service;
  filter.value = '';
  refusedOnly.checked = false;
  refilter();
  filter.scrollIntoView({ block: 'nearest' });
}

filter.addEventListener('input', () => {
  clearTimeout(typing);
  typing = setTimeout(refilter, TYPING_MILLIS);
});
refusedOnly.addEventListener('change', refilter);
byId('rearrange').addEventListener('click', refilter);
byId('show-only').addEventListener('click', () => restrictTo(selection?.service ?? null));
byId('show-all').addEventListener('click', () => {
  restrictTo(null);
  filter.focus();
});
byId('close').addEventListener('click', close);
window.addEventListener('resize', render);
document.addEventListener('keydown', ({ key, target }) => {
  if (key === 'Escape' && selection && !view.hidden && target !== filter) close();
});

view.addEventListener('click', ({ target }) => {
  const item = target instanceof Element ? target.closest('button, [data-link]') : null;
  if (!report || !(item instanceof HTMLElement || item instanceof SVGElement)) return;
  const data = item.dataset;
  const pager = Object.values(pagers).find(({ name }) => name === data.pager);
  const service = report.traffic.services.get(data.service ?? '');
  const connection = data.link
    ? report.traffic.search(filter.value).find((it) => linkId(it) === data.link)
    : report.traffic.connections.find((it) => it.id === data.connection);
  if (pager) {
    pager.page += Number(data.step);
    render();
  } else if (service) {
    open(service, null, item);
  } else if (connection) {
    open(connection.to, connection, item);
  }
});
