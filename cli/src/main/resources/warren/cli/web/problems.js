// SPDX-License-Identifier: Apache-2.0
// The list of problems.
/** @import {Finding, Member} from './api.js' */
/** @import {Cluster} from './cluster.js' */
import { byId, element, naming, prose, update } from './dom.js';

/**
 * Other nodes' findings, and broken paths that the local node cannot see.
 * @param {Cluster} cluster
 * @param {Member[]} members
 * @returns {Finding[]}
 */
function remoteFindings(cluster, members) {
  const alive = new Map(members.filter((node) => node.state === 'alive').map((node) => [node.id, node.name]));
  return members.flatMap(({ id, name }) => {
    const row = cluster.rows.get(id);
    if (!row || id === cluster.local?.id) return [];
    const silent = row.cells.filter((cell) => cell.down).flatMap((cell) => alive.get(cell.id) ?? []);
    const paths = { code: '', cause: `no answer from ${silent.join(', ')}`, remedy: 'select the cell to find the cause' };
    return [...row.findings, ...(silent.length ? [paths] : [])].map((finding) => ({ ...finding, node: name }));
  });
}

/** @param {Finding} finding */
function item({ code, node, cause, remedy, command }) {
  return element('li', { class: 'down' },
    element('code', { class: 'code' }, code),
    element('strong', {}, `✕ On ${node}: `, ...prose(naming(cause, node))),
    element('p', {}, ...prose(naming(remedy, node))),
    command ? element('p', {}, element('code', {}, command)) : '');
}

/**
 * @param {Cluster} cluster
 * @param {Member[]} members
 */
export function renderProblems(cluster, members) {
  const local = (cluster.findings ?? []).map((finding) => ({ ...finding, node: finding.node ?? cluster.local?.name }));
  const distinct = new Map([...local, ...remoteFindings(cluster, members)].map((it) => [`${it.node} ${it.cause}`, it]));
  const checked = new Set([cluster.local?.id, ...cluster.rows.keys()]).size;
  const none = cluster.findings
    ? element('li', { class: checked < members.length ? 'idle' : 'healthy' }, `✓ No problems found (${checked} of ${members.length} nodes checked)`)
    : element('li', { class: 'idle' }, 'Checking…');
  update(byId('problems'), distinct.size ? [...distinct.values()].map(item) : [none]);
  document.title = distinct.size ? `(${distinct.size}) Warren` : 'Warren';
}
