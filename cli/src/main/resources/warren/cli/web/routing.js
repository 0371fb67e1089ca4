// SPDX-License-Identifier: Apache-2.0
// Leads the line of each link from box to box, and between the boxes that are in its way.
/** @import {Place} from './placement.js' */
import { groupBy } from './traffic.js';

/**
 * @typedef {{x: number, y: number}} Point
 * @typedef {{path: string, tip: Point, heading: number, middle: Point}} Route `heading` is 1 if the arrow points right, or else -1
 * @typedef {Place & {side: number, course: number[], offset: number}} Stop
 *   where a line meets the left (-1) or right (1) side of a box, or passes a column (0); `row` is fractional between two boxes,
 *   and `course` has the other rows of the line, by which the lines at a stop are sorted
 */

export const BOX = { width: 108, height: 44 };
export const MARGIN = { left: 4, right: 40, y: 26 };
const ROW_PITCH = 70;
const LANE = 8;
const ARC = 38;
/** Relative to climbing one row. */
const COSTS = { bend: 0.8, steepness: 0.4, crossing: 2, crowding: 0.7 };

/**
 * The top left corner of a box.
 * @type {(place: Place, columnPitch: number) => Point}
 */
export const cornerOf = ({ column, row }, columnPitch) => ({ x: MARGIN.left + column * columnPitch, y: MARGIN.y + row * ROW_PITCH });

/** @param {Place} place */
const keyOf = ({ column, row }) => `${column} ${row}`;

/** Finds each line a way that has few bends and crosses few of the earlier lines. */
class Router {
  /** @type {Map<number, number[][]>} the left and right row of each line between a column and the next */
  #segments = new Map();

  /** @param {Place[]} boxes */
  constructor(boxes) {
    /** The number of lines in each passage, which is infinite for a box. */
    this.load = new Map(boxes.map((it) => [keyOf(it), Infinity]));
    this.passages = Array.from({ length: 2 * Math.max(...boxes.map((it) => it.row)) + 3 }, (_, i) => (i - 1) / 2);
  }

  /**
   * The row of a line in each column from its left end to its right end.
   * @param {Place} left
   * @param {Place} right
   */
  rowsBetween(left, right) {
    const near = this.passages.filter((row) => row >= Math.min(left.row, right.row) - 1.5 && row <= Math.max(left.row, right.row) + 1.5);
    let ways = [{ rows: [left.row], cost: 0 }];
    for (let column = left.column + 1; column <= right.column; column++) {
      const isEnd = column === right.column;
      ways = (isEnd ? [right.row] : near).map((row) => {
        const costs = ways.map((it) => it.cost + this.#stepCost(column - 1, it.rows[it.rows.length - 1], row));
        const cost = Math.min(...costs);
        const crowding = isEnd ? 0 : COSTS.crowding * (this.load.get(keyOf({ column, row })) ?? 0);
        return { rows: [...ways[costs.indexOf(cost)].rows, row], cost: cost + crowding };
      });
    }
    const [{ rows }] = ways;
    rows.slice(1).forEach((row, i) => {
      const column = left.column + i;
      const key = keyOf({ column: column + 1, row });
      this.load.set(key, (this.load.get(key) ?? 0) + 1);
      this.#segments.set(column, [...this.#segments.get(column) ?? [], [rows[i], row]]);
    });
    return rows;
  }

  /** @type {(column: number, left: number, right: number) => number} */
  #stepCost(column, left, right) {
    let cost = left === right ? 0 : COSTS.bend + Math.abs(left - right) + COSTS.steepness * (left - right) ** 2;
    for (const other of this.#segments.get(column) ?? []) if ((other[0] - left) * (other[1] - right) < 0) cost += COSTS.crossing;
    return cost;
  }
}

/**
 * @param {Place} from
 * @param {Place} to
 * @param {Router} router
 * @returns {Stop[]}
 */
function stopsBetween(from, to, router) {
  const step = Math.sign(to.column - from.column);
  const rows = step < 0 ? router.rowsBetween(to, from).reverse() : step ? router.rowsBetween(from, to) : [from.row, to.row];
  return rows.map((row, i) => {
    const [before, after] = [rows.slice(0, i).reverse(), rows.slice(i + 1)];
    const side = !before.length ? step || 1 : !after.length ? -step || 1 : 0;
    return { column: from.column + i * step, row, side, course: [...before, ...after], offset: 0 };
  });
}

/**
 * Fans out the lines that share a stop, in an order that avoids crossings.
 * @param {Stop[]} stops
 */
function spread(stops) {
  for (const shared of groupBy(stops, (it) => `${keyOf(it)} ${it.side}`).values()) {
    const room = Number.isInteger(shared[0].row) ? BOX.height - LANE : ROW_PITCH - BOX.height - LANE;
    const lane = Math.min(shared[0].side ? 1.5 * LANE : LANE, room / Math.max(1, shared.length - 1));
    shared.sort((a, b) => a.course.map((row, i) => row - b.course[i]).find(Boolean) ?? 0).forEach((stop, i) => (stop.offset = (i - (shared.length - 1) / 2) * lane));
  }
}

/**
 * @param {Stop[]} stops
 * @param {number} columnPitch
 * @returns {Route}
 */
function trace(stops, columnPitch) {
  /** @type {(stop: Stop, side: number) => Point} */
  const pointAt = (stop, side) => {
    const { x, y } = cornerOf(stop, columnPitch);
    return { x: x + (side > 0 ? BOX.width : 0), y: y + BOX.height / 2 + stop.offset };
  };
  const heading = -stops[stops.length - 1].side;
  const start = pointAt(stops[0], stops[0].side);
  const tip = pointAt(stops[stops.length - 1], -heading);
  // The line ends level, at the base of the arrowhead.
  const end = { x: tip.x - heading * LANE, y: tip.y };
  if (stops[0].column === stops[1].column) {
    const x = start.x + ARC;
    const flare = stops[0].row === stops[1].row ? LANE : 0;
    const path = `M${start.x},${start.y} C${x},${start.y - flare} ${x},${end.y + flare} ${end.x},${end.y}`;
    return { path, tip, heading, middle: { x: x - LANE, y: (start.y + end.y) / 2 } };
  }
  let path = `M${start.x},${start.y}`;
  let middle = start;
  let last = start;
  for (const stop of stops.slice(1)) {
    const next = stop.side ? end : pointAt(stop, -heading);
    const pull = (next.x - last.x) / 3;
    path += ` C${last.x + pull},${last.y} ${next.x - pull},${next.y} ${next.x},${next.y}`;
    middle = { x: (last.x + next.x) / 2, y: (last.y + next.y) / 2 };
    last = stop.side ? end : pointAt(stop, heading);
    path += ` H${last.x}`;
  }
  return { path, tip, heading, middle };
}

/**
 * @param {Place[][]} ends the client and the server of each link
 * @param {number} columnPitch
 */
export function route(ends, columnPitch) {
  const router = new Router(ends.flat());
  /** @param {number} i */
  const span = (i) => Math.abs(ends[i][0].column - ends[i][1].column);
  /** @type {Stop[][]} */
  const lines = [];
  // Short lines have the least choice.
  for (const i of [...ends.keys()].sort((a, b) => span(a) - span(b))) lines[i] = stopsBetween(ends[i][0], ends[i][1], router);
  spread(lines.flat());
  return lines.map((stops) => trace(stops, columnPitch));
}
