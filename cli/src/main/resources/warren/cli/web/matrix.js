// SPDX-License-Identifier: Apache-2.0
// The connectivity matrix: one tab stop, with arrow keys inside.
/** @import {Cell, Member, Row} from './api.js' */
import { byId, element, update } from './dom.js';
import { isSelected, pathAttributes } from './why.js';

const LABELS = {
  direct: '● direct', relayed: '↪ relay', websocket: '⇄ WSS', vxlan: '◇ VXLAN', down: '✕ down', idle: '○ idle', missing: 'no data',
};
const MOVES = new Map([['ArrowUp', [-1, 0]], ['ArrowDown', [1, 0]], ['ArrowLeft', [0, -1]], ['ArrowRight', [0, 1]]]);
const root = byId('matrix');

/** @type {DOMStringMap} */
let cursor = {};

/** @param {Cell | undefined} cell */
function kindOf(cell) {
  if (!cell) return 'missing';
  if (cell.down) return 'down';
  const { kind } = cell.pathInfo;
  if (kind === 'none') return 'idle';
  return kind === 'unknown' ? 'missing' : kind;
}

/**
 * @param {Member} from
 * @param {Member} to
 * @param {Row | undefined} row
 */
function cellButton(from, to, row) {
  const cell = row?.cells.find((it) => it.id === to.id);
  const kind = kindOf(cell);
  const micros = kind === 'down' || kind === 'idle' ? null : cell?.micros;
  const latency = micros ? `${(micros / 1000).toFixed(micros < 10000 ? 1 : 0)} ms` : '';
  const description = {
    direct: 'direct', relayed: cell?.path, websocket: cell?.path, vxlan: 'VXLAN, unencrypted',
    down: 'down', idle: 'idle', missing: 'no data',
  }[kind];
  const title = `${from.name} to ${to.name}: ${description} ${latency}`.trim();
  return element('button', {
    ...pathAttributes(from, to), class: kind, title, tabindex: -1, 'aria-label': title, 'aria-current': isSelected(from, to),
  }, LABELS[kind], element('small', {}, latency));
}

/**
 * @param {Member} node
 * @param {string} scope
 */
function heading(node, scope) {
  return node.state === 'dead' ? element('th', { scope, class: 'bad' }, `✕ ${node.name}`) : element('th', { scope }, node.name);
}

function placeTabStop() {
  const buttons = [...root.querySelectorAll('button')].filter((button) => button.dataset.to);
  const stop = buttons.find(({ dataset }) => dataset.from === cursor.from && dataset.to === cursor.to) ?? buttons[0];
  for (const button of buttons) button.tabIndex = button === stop ? 0 : -1;
  return stop;
}

/**
 * @param {Member[]} rows
 * @param {Member[]} columns
 * @param {Map<string, Row>} data
 * @param {(Node | string)[]} pagers
 */
export function renderMatrix(rows, columns, data, pagers) {
  const focused = root.querySelector('td :focus');
  const table = element('table', { role: 'grid', 'aria-label': 'Connectivity' },
    element('thead', {}, element('tr', {}, element('td'), ...columns.map((node) => heading(node, 'col')))),
    element('tbody', {}, ...rows.map((from) => element('tr', {}, heading(from, 'row'),
      ...columns.map((to) => element('td', {}, from.id === to.id ? '·' : cellButton(from, to, data.get(from.id))))))));
  update(root, [table, ...pagers]);
  const stop = placeTabStop();
  if (focused) stop?.focus({ preventScroll: true });
}

root.addEventListener('focusin', ({ target }) => {
  if (!(target instanceof HTMLElement) || !target.dataset.to) return;
  cursor = { ...target.dataset };
  placeTabStop();
});

root.addEventListener('keydown', (event) => {
  const move = MOVES.get(event.key);
  const cell = document.activeElement?.closest('td');
  const row = cell?.closest('tr');
  if (!move || !cell || !row || event.altKey) return;
  event.preventDefault();
  /** @param {number} distance */
  const buttonAt = (distance) => row.closest('table')?.rows[row.rowIndex + distance * move[0]]
    ?.cells[cell.cellIndex + distance * move[1]]?.querySelector('button');
  // Steps over the diagonal. With two nodes, the only other cell shares no row or column.
  const others = [...root.querySelectorAll('button')].filter((button) => !cell.contains(button));
  (others.length === 1 ? others[0] : buttonAt(1) ?? buttonAt(2))?.focus();
});
