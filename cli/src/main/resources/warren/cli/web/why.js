// SPDX-License-Identifier: Apache-2.0
// The diagnosis of the selected path.
/** @import {Explanation, Identity} from './api.js' */
import { get, messageOf } from './api.js';
import { byId, element, prose, update } from './dom.js';

const MARKS = { good: '✓', bad: '✕', unknown: '?' };

/** @type {?{from: string, to: string}} */
let selected = null;

/** @type {(from: Identity, to: Identity) => boolean} */
export const isSelected = (from, to) => selected?.from === from.id && selected.to === to.id;

/**
 * The attributes of a button that diagnoses a path.
 * @type {(from: Identity, to: Identity) => Record<string, string>}
 */
export const pathAttributes = (from, to) => ({ 'data-from': from.id, 'data-to': to.id, 'data-title': `${from.name} → ${to.name}` });

/** @param {Explanation} explanation */
function report({ good, verdict, steps }) {
  return [
    element('p', { class: `verdict ${good ? 'healthy' : 'down'}` }, ...prose(verdict)),
    element('ul', {}, ...steps.map(({ state, node, text }) => element('li', {},
      element('span', { class: state, role: 'img', 'aria-label': state }, MARKS[state]),
      element('span', { class: 'muted' }, node),
      element('span', {}, ...prose(text))))),
  ];
}

/** @param {DOMStringMap} path the data of a button with {@link pathAttributes} */
export async function diagnose({ from = '', to = '', title = '' }) {
  const request = { from, to };
  selected = request;
  const panel = byId('why');
  update(panel, [element('h3', {}, title), element('p', { class: 'muted' }, 'Testing…')]);
  panel.scrollIntoView({ block: 'nearest' });
  const result = await get('why', Object.entries(request))
    .catch((error) => ({ good: false, verdict: `The test did not run: ${messageOf(error)}`, steps: [] }));
  if (selected !== request) return;
  update(panel, [element('h3', {}, `${title} at ${new Date().toLocaleTimeString()}`), ...report(result)]);
}
