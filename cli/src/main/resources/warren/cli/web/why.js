// SPDX-License-Identifier: Apache-2.0
// The diagnosis of the selected path.
/** @import {Explanation, Identity} from './api.js' */
import { get, messageOf } from './api.js';
import { byId, element, naming, prose, update } from './dom.js';

const MARKS = { good: '✓', bad: '✕', unknown: '?' };
const ORDER = { bad: 0, unknown: 1, good: 2 };

/** @type {?{from: string, to: string}} */
let selected = null;

/** @type {(from: Identity, to: Identity) => boolean} */
export const isSelected = (from, to) => selected?.from === from.id && selected.to === to.id;

/**
 * The attributes of a button that diagnoses a path.
 * @type {(from: Identity, to: Identity) => Record<string, string>}
 */
export const pathAttributes = (from, to) => ({ 'data-from': from.id, 'data-to': to.id, 'data-source': from.name, 'data-title': `${from.name} → ${to.name}` });

/**
 * @param {Explanation} explanation
 * @param {string} source the name of the node that ran the test
 */
function report({ good, verdict, steps, findings = [] }, source) {
  const author = findings.find(({ cause }) => verdict.includes(cause))?.node ?? source;
  const failuresFirst = [...steps].sort((one, other) => ORDER[one.state] - ORDER[other.state]);
  return [
    element('p', { class: `verdict ${good ? 'healthy' : 'down'}` }, ...prose(naming(verdict, author))),
    element('ul', {}, ...failuresFirst.map(({ state, node, text }) => element('li', {},
      element('span', { class: state, role: 'img', 'aria-label': state }, MARKS[state]),
      element('span', { class: 'muted' }, node),
      element('span', {}, ...prose(naming(text, node)))))),
  ];
}

/** @param {DOMStringMap} path the data of a button with {@link pathAttributes} */
export async function diagnose({ from = '', to = '', source = '', title = '' }) {
  const request = { from, to };
  selected = request;
  const panel = byId('why');
  update(panel, [element('h3', {}, title), element('p', { class: 'muted' }, 'Testing…')]);
  panel.scrollIntoView({ block: 'nearest' });
  const result = await get('why', Object.entries(request))
    .catch((error) => ({ good: false, verdict: `The test did not run: ${messageOf(error)}`, steps: [] }));
  if (selected !== request) return;
  update(panel, [element('h3', {}, `${title} at ${new Date().toLocaleTimeString()}`), ...report(result, source)]);
}
