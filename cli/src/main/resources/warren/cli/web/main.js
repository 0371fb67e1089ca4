// SPDX-License-Identifier: Apache-2.0
// Connects polling, input and rendering.
import { get, messageOf, poll } from './api.js';
import { Cluster } from './cluster.js';
import { byId, count, prose, update } from './dom.js';
import { renderContainers, renderDevices, renderNodes } from './lists.js';
import { renderMatrix } from './matrix.js';
import { Pager } from './pager.js';
import { renderProblems } from './problems.js';
import { showServices } from './services.js';
import { diagnose } from './why.js';

const cluster = new Cluster();
const overview = byId('overview');
const search = /** @type {HTMLInputElement} */ (byId('search'));
const pagers = {
  rows: new Pager('rows', 12),
  columns: new Pager('columns', 12),
  nodes: new Pager('nodes', 25),
  containers: new Pager('containers', 25),
  devices: new Pager('devices', 25),
};
/** @type {Map<unknown, string>} */
const errors = new Map();
/** @type {string[][]} */
let matrixQuery = [];

function render() {
  const [error] = errors.values();
  update(byId('error'), error ? prose(`✕ This page is out of date: ${error}`) : []);
  if (!cluster.local) return;
  const members = cluster.members();
  const alive = members.filter((node) => node.state === 'alive').length;
  update(byId('summary'), [
    `${alive} of ${count(members.length, 'node')} alive · ${count(cluster.containers.length, 'container')} · seen from ${cluster.local.name}`,
  ]);
  const { nodes, containers, devices } = cluster.search(search.value);
  const rows = pagers.rows.slice(nodes);
  const columns = pagers.columns.slice(nodes.length === 1 ? members : nodes);
  renderProblems(cluster, members);
  renderMatrix(rows, columns, cluster.rows, [pagers.rows.controls(), pagers.columns.controls()]);
  renderNodes(nodes, pagers.nodes, cluster.local);
  renderContainers(containers, pagers.containers);
  byId('gateway').hidden = !cluster.devices.length;
  renderDevices(devices, pagers.devices);

  const previous = matrixQuery;
  matrixQuery = [...rows.map(({ id }) => ['row', id]), ...columns.map(({ id }) => ['column', id])];
  if (String(previous) !== String(matrixQuery)) refreshMatrix();
}

/**
 * Sources are polled separately, so that a slow one delays no other.
 * @param {() => Promise<void>} load
 */
function watch(load) {
  return poll(async () => {
    await load().then(() => errors.delete(load), (error) => errors.set(load, messageOf(error)));
    render();
  });
}

watch(async () => {
  const [local, peers] = await Promise.all([cluster.local ?? get('node'), get('peers')]);
  cluster.local ??= local;
  cluster.peers = peers;
});
watch(async () => {
  const status = await get('status');
  // An agent that has not been restarted since an upgrade may report no codes.
  cluster.findings = status.diagnoses.length ? status.diagnoses : status.problems.map((summary) => ({ code: '', summary, evidence: [], remedies: [] }));
  if (cluster.local && status.node) cluster.local = status.node;
});
watch(async () => {
  // The problems above explain a failure, and an agent from before an upgrade has no devices.
  const [containers, devices] = await Promise.all([get('containers'), get('devices').catch(() => [])]);
  const deviceAddresses = new Set(devices.map((it) => it.address));
  cluster.devices = devices;
  cluster.containers = containers.filter((it) => !deviceAddresses.has(it.address));
});
const refreshMatrix = watch(async () => {
  const rows = matrixQuery.length ? await get('matrix', matrixQuery) : [];
  cluster.rows = new Map(rows.map((row) => [row.id, row]));
});

function showView() {
  const isServices = location.hash === '#/services';
  overview.hidden = search.hidden = isServices;
  byId('overview-tab').setAttribute('aria-current', String(!isServices));
  byId('services-tab').setAttribute('aria-current', String(isServices));
  showServices(isServices);
}

window.addEventListener('hashchange', showView);
showView();

search.addEventListener('input', () => {
  for (const pager of Object.values(pagers)) pager.page = 0;
  render();
});

document.addEventListener('keydown', (event) => {
  const field = overview.hidden ? byId('filter') : search;
  if (event.key !== '/' || event.target === field) return;
  event.preventDefault();
  field.focus();
});

overview.addEventListener('click', ({ target }) => {
  const data = target instanceof Element ? target.closest('button')?.dataset : undefined;
  if (!data) return;
  const pager = Object.values(pagers).find(({ name }) => name === data.pager);
  if (pager) pager.page += Number(data.step);
  else diagnose(data);
  render();
});
