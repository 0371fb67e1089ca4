// SPDX-License-Identifier: Apache-2.0
// The diagnosis of the selected path.
/** @import {Attempt, Explanation, Identity} from './api.js' */
import { get, messageOf } from './api.js';
import { diagnosisParts } from './diagnosis.js';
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

/** @param {Attempt} attempt */
function attemptLine({ target, node, address, outcome, predicted, micros, path, mtu }) {
  const facts = [
    `${outcome.replace(/[-_]/g, ' ')}${predicted ? ' (predicted)' : ''}`,
    typeof micros === 'number' && `${(micros / 1000).toFixed(1)} ms`,
    path,
    mtu && `MTU ${mtu}`,
  ];
  return element('p', { class: 'attempt' },
    element('strong', {}, target === node ? target : `${target} on ${node}`),
    ` (${address}): ${facts.filter(Boolean).join(' · ')}`);
}

/**
 * @param {Explanation} explanation
 * @param {string} source the name of the node that ran the test
 */
function report({ good, headline, steps, findings = [], attempts = [], diagnoses = [] }, source) {
  /** @param {string} text of a step, which only refers to a problem that is shown above it */
  const brief = (text) => {
    const shown = findings.find(({ cause }) => text.startsWith(`${cause};`));
    return shown ? `see \`${shown.code}\` above` : text;
  };
  const failuresFirst = [...steps].sort((one, other) => ORDER[one.state] - ORDER[other.state]);
  return [
    element('p', { class: `verdict ${good ? 'healthy' : 'down'}` }, ...prose(naming(headline, source))),
    ...attempts.map(attemptLine),
    ...diagnoses.map((it) => element('div', { class: 'problem down' }, ...diagnosisParts({ ...it, node: it.node ?? source }))),
    element('ul', {}, ...failuresFirst.map(({ state, node, text }) => element('li', {},
      element('span', { class: state, role: 'img', 'aria-label': state }, MARKS[state]),
      element('span', { class: 'muted' }, node),
      element('span', {}, ...prose(naming(brief(text), node)))))),
  ];
}

/**
 * Runs `warren why`, and describes its result or its failure.
 * @param {{from: string, to: string}} request
 * @param {string} source the name of the node that runs the test
 */
export async function explain(request, source) {
  const result = await get('why', Object.entries(request))
    .catch((error) => ({ good: false, headline: `The test did not run: ${messageOf(error)}`, steps: [] }));
  return report(result, source);
}

/** @param {DOMStringMap} path the data of a button with {@link pathAttributes} */
export async function diagnose({ from = '', to = '', source = '', title = '' }) {
  const request = { from, to };
  selected = request;
  const panel = byId('why');
  update(panel, [element('h3', {}, title), element('p', { class: 'muted' }, 'Testing…')]);
  panel.scrollIntoView({ block: 'nearest' });
  const parts = await explain(request, source);
  if (selected !== request) return;
  update(panel, [element('h3', {}, `${title} at ${new Date().toLocaleTimeString()}`), ...parts]);
}
