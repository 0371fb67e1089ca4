// SPDX-License-Identifier: Apache-2.0
// Gives each service a cell of a grid. The same links always lead to the same cells.
/** @import {Link} from './traffic.js' */
import { assignColumns } from './columns.js';
import { groupBy, servicesOf } from './traffic.js';

/**
 * @typedef {{column: number, row: number}} Place
 * @typedef {Map<string, Place>} Places by the ID of the service
 * @typedef {{left: Place, right: Place}} Line
 */

/** The costs of a crossing and of each column that a line spans. Climbing one row costs about 1. */
const CROSSING_COST = 4;
const COLUMN_COST = 1;
const MOVES_PER_SERVICE = 1000;
/** How much worse the first moves may make the drawing, so that the search escapes a poor start. */
const TOLERANCE = 25;

/** @type {(a: Place, b: Place, point: Place) => number} */
const side = (a, b, point) => (b.column - a.column) * (point.row - a.row) - (b.row - a.row) * (point.column - a.column);

/**
 * How hard some of the lines are to follow.
 * @param {Line[]} some
 * @param {Line[]} all
 */
function cost(some, all) {
  let sum = 0;
  for (const { left, right } of some) {
    if (left.column >= right.column) return Infinity;
    const climb = Math.abs(left.row - right.row);
    const span = right.column - left.column;
    sum += climb / 2 + climb * climb / span / 3 + COLUMN_COST * span;
    for (const other of all) {
      if (other.left.column >= right.column || other.right.column <= left.column) continue;
      if (other.left === left || other.right === right) continue;
      if (side(left, right, other.left) * side(left, right, other.right) <= 0
        && side(other.left, other.right, left) * side(other.left, other.right, right) <= 0) sum += CROSSING_COST;
    }
  }
  return sum;
}

/** @type {(one: Place, other: Place) => void} */
function swap(one, other) {
  [one.column, one.row, other.column, other.row] = [other.column, other.row, one.column, one.row];
}

/**
 * Tries a fixed sequence of moves to nearby columns, and keeps those that untangle the lines (threshold accepting).
 * @param {Place[]} places
 * @param {Line[]} lines
 */
function untangle(places, lines) {
  const columns = Math.max(...places.map((it) => it.column)) + 1;
  const rows = Math.max(Math.ceil(places.length / 3), ...places.map((it) => it.row + 1));
  const moves = MOVES_PER_SERVICE * places.length;
  let state = 1;
  /** @param {number} bound */
  const pick = (bound) => (state = state * 48271 % 2147483647) % bound;
  for (let remaining = moves; remaining > 0; remaining--) {
    const one = places[pick(places.length)];
    const cell = { column: one.column + [-1, 0, 0, 1][pick(4)], row: pick(rows) };
    if (cell.column < 0 || cell.column >= columns) continue;
    const other = places.find((it) => it.column === cell.column && it.row === cell.row) ?? cell;
    const affected = lines.filter(({ left, right }) => left === one || right === one || left === other || right === other);
    const before = cost(affected, lines);
    swap(one, other);
    if (cost(affected, lines) >= before + TOLERANCE * Math.max(0, remaining / moves - 0.05) ** 2) swap(one, other);
  }
}

/** @param {Link[]} links */
function arrange(links) {
  const stacks = groupBy(assignColumns(links), ([, column]) => String(column));
  /** @type {Places} */
  const places = new Map([...stacks.values()].flatMap((stack) => stack.map(([id, column], row) => [id, { column, row }])));
  const lines = links.filter((it) => it.from !== it.to).map((it) => {
    const [left, right] = [it.from, it.to].flatMap(({ id }) => places.get(id) ?? []).sort((a, b) => a.column - b.column);
    return { left, right };
  });
  untangle([...places.values()], lines);
  for (const axis of /** @type {const} */ (['row', 'column'])) {
    const used = [...new Set([...places.values()].map((it) => it[axis]))].sort((a, b) => a - b);
    for (const it of places.values()) it[axis] = used.indexOf(it[axis]);
  }
  return places;
}

/**
 * The free cell that is nearest to a new service's neighbours.
 * @param {string} id
 * @param {Link[]} links
 * @param {Places} taken
 */
function freePlace(id, links, taken) {
  const clients = links.flatMap((it) => (it.to.id === id && taken.get(it.from.id)) || []);
  const servers = links.flatMap((it) => (it.from.id === id && taken.get(it.to.id)) || []);
  const column = clients.length || !servers.length
    ? Math.max(-1, ...clients.map((it) => it.column)) + 1
    : Math.max(0, Math.min(...servers.map((it) => it.column)) - 1);
  const neighbours = [...clients, ...servers];
  const wanted = neighbours.reduce((sum, it) => sum + it.row / neighbours.length, 0);
  const used = new Set([...taken.values()].filter((it) => it.column === column).map((it) => it.row));
  const [row] = Array.from({ length: Math.max(Math.ceil(wanted), ...used) + 2 }, (_, i) => i)
    .filter((it) => !used.has(it)).sort((a, b) => Math.abs(a - wanted) - Math.abs(b - wanted));
  return { column, row };
}

/**
 * Leaves known services where they are, unless over a third of the services are new.
 * @param {Link[]} links at least one
 * @param {Places} known the previous result
 * @returns {Places} includes absent services whose cells are still free, because they may return
 */
export function place(links, known) {
  const ids = servicesOf(links).map((it) => it.id);
  const added = ids.filter((id) => !known.has(id));
  if (3 * added.length > ids.length) return arrange(links);
  const places = new Map([...known].filter(([id]) => ids.includes(id)));
  for (const id of added) places.set(id, freePlace(id, links, places));
  const present = [...places.values()];
  const absent = [...known].filter(([, { column, row }]) => !present.some((it) => it.column === column && it.row === row));
  return new Map([...places, ...absent]);
}
