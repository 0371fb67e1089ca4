// SPDX-License-Identifier: Apache-2.0
// The drawing of services and links: one tab stop, with arrow keys inside.
/** @import {Place, Places} from './placement.js' */
/** @import {Route} from './routing.js' */
/** @import {Link, Service} from './traffic.js' */
import { byId, element, svgElement, update } from './dom.js';
import { place } from './placement.js';
import { BOX, cornerOf, MARGIN, route } from './routing.js';
import { portText, servicesOf, touches } from './traffic.js';

const COLUMN_PITCH = { min: 172, max: 300 };
/** A drawing that would have to shrink further scrolls instead. */
const MIN_SCALE = 0.85;
const MOVES = new Map([['ArrowUp', [-1, 0]], ['ArrowDown', [1, 0]], ['ArrowLeft', [0, -1]], ['ArrowRight', [0, 1]]]);
const root = byId('graph');

/** @type {Places} */
let places = new Map();
/** @type {Link[]} */
let links = [];
/** @type {Route[]} one for each link */
let routes = [];
let columnPitch = 0;
/** The IDs of the services or links that are selected and under the pointer, and of the service with the tab stop. */
const marked = { selected: '', hovered: '', cursor: '' };

/** @param {string} id */
const placeOf = (id) => /** @type {Place} */ (places.get(id));

function lastPlace() {
  const all = [...places.values()];
  return { column: Math.max(...all.map((it) => it.column)), row: Math.max(...all.map((it) => it.row)) };
}

/** @param {Link[]} some */
const portsOf = (some) => [...new Set(some.flatMap((it) => it.connections.map(portText)))].slice(0, 8).join(', ');

/**
 * @param {Link} link
 * @param {Route} route
 * @param {string} emphasis
 */
function line(link, { path, tip, heading, middle }, emphasis) {
  const group = svgElement('g', { class: `link ${link.refused ? 'refused' : ''} ${emphasis}`, 'data-link': link.id },
    svgElement('title', {}, `${link.from.title} → ${link.to.title}: ${portsOf([link])}${link.refused ? ' refused' : ''}`),
    svgElement('path', { class: 'target', d: path }),
    svgElement('path', { class: 'line', d: path }),
    svgElement('path', { class: 'arrow', d: `M${tip.x},${tip.y} l${-9 * heading},-4 v8 z` }));
  if (link.refused) {
    group.append(svgElement('circle', { cx: middle.x, cy: middle.y, r: 8 }),
      svgElement('path', { class: 'cross', d: `M${middle.x - 3},${middle.y - 3} l6,6 m0,-6 l-6,6` }));
  }
  return group;
}

/**
 * @param {Service} service
 * @param {string} emphasis
 */
function box(service, emphasis) {
  const incoming = links.filter((it) => it.to === service);
  const admitted = portsOf(incoming.filter((it) => !it.refused));
  const refused = portsOf(incoming.filter((it) => it.refused));
  const network = service.hasNamesake ? service.networks.join(', ') : '';
  const label = [service.title, network && `network ${network}`, admitted && `serves ${admitted}`, refused && `refused ${refused}`].filter(Boolean).join('; ');
  const summary = [network, admitted || (refused && `✕ ${refused}`)].filter(Boolean).join(' · ').replaceAll('/tcp', '');
  return svgElement('foreignObject', { ...cornerOf(placeOf(service.id), columnPitch), ...BOX },
    element('button', {
      class: `service ${service.networks.length ? '' : 'machine'} ${emphasis}`,
      'data-service': service.id,
      'data-key': `box ${service.id}`,
      title: label,
      'aria-label': label,
      'aria-current': service.id === marked.selected,
      tabindex: service.id === marked.cursor ? 0 : -1,
    }, element('strong', {}, service.title), element('small', {}, summary)));
}

function draw() {
  /** @type {(a: Service, b: Service) => number} */
  const byPlace = (a, b) => placeOf(a.id).column - placeOf(b.id).column || placeOf(a.id).row - placeOf(b.id).row;
  const services = servicesOf(links).sort(byPlace);
  if (!services.some((it) => it.id === marked.cursor)) marked.cursor = services[0].id;
  const lit = links.filter((link) => [marked.hovered, marked.selected].some((id) => link.id === id || touches(link, id)));
  /** @param {boolean} isLit */
  const emphasis = (isLit) => (isLit ? 'lit' : lit.length ? 'dim' : '');
  const { x, y } = cornerOf(lastPlace(), columnPitch);
  const [width, height] = [x + BOX.width + MARGIN.right, y + BOX.height + MARGIN.y];
  const scale = Math.max(MIN_SCALE, Math.min(1, root.clientWidth / width));
  update(root, [svgElement('svg', { viewBox: `0 0 ${width} ${height}`, width: Math.floor(scale * width), role: 'group', 'aria-label': 'Services' },
    svgElement('g', { 'aria-hidden': true }, ...links.map((it, i) => line(it, routes[i], emphasis(lit.includes(it))))),
    svgElement('g', {}, ...services.map((it) => box(it, emphasis(lit.some((link) => touches(link, it.id)))))))]);
}

/** Makes the next drawing start afresh. */
export function forgetPlaces() {
  places = new Map();
}

/**
 * @param {Link[]} shown none hides the drawing
 * @param {string} selected the ID of a service or link
 */
export function renderGraph(shown, selected) {
  // Refused links are drawn last, on top.
  links = [...shown].sort((a, b) => Number(a.refused) - Number(b.refused));
  marked.selected = selected;
  byId('drawing').hidden = !links.length;
  if (!links.length) {
    update(root, []);
    return;
  }
  places = place(links, places);
  const room = root.clientWidth - MARGIN.left - BOX.width - MARGIN.right;
  columnPitch = Math.max(COLUMN_PITCH.min, Math.min(COLUMN_PITCH.max, Math.floor(room / Math.max(1, lastPlace().column))));
  routes = route(links.map((it) => [placeOf(it.from.id), placeOf(it.to.id)]), columnPitch);
  draw();
}

/** @param {?EventTarget} target */
function hover(target) {
  const item = target instanceof Element ? target.closest('[data-service], [data-link]') : null;
  const id = item?.getAttribute('data-service') ?? item?.getAttribute('data-link') ?? '';
  if (id === marked.hovered) return;
  marked.hovered = id;
  if (links.length) draw();
}

root.addEventListener('pointerover', ({ target }) => hover(target));
root.addEventListener('pointerleave', () => hover(null));

root.addEventListener('focusin', ({ target }) => {
  if (!(target instanceof HTMLElement) || !target.dataset.service) return;
  marked.cursor = target.dataset.service;
  for (const button of root.querySelectorAll('button')) button.tabIndex = button === target ? 0 : -1;
});

root.addEventListener('keydown', (event) => {
  const move = MOVES.get(event.key);
  if (!move || event.altKey) return;
  event.preventDefault();
  const here = placeOf(marked.cursor);
  const [next] = [...root.querySelectorAll('button')].map((button) => {
    const { row, column } = placeOf(button.dataset.service ?? '');
    return { button, down: row - here.row, right: column - here.column };
  }).filter(({ down, right }) => (move[0] ? right === 0 && down * move[0] > 0 : right * move[1] > 0))
    .sort((a, b) => Math.abs(a.right) - Math.abs(b.right) || Math.abs(a.down) - Math.abs(b.down));
  next?.button.focus();
});
