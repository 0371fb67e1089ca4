// SPDX-License-Identifier: Apache-2.0
// The real page with a mock API: 1000 members, and markup in every string that a member controls.
import assert from 'node:assert/strict';
import { colour, url, withPage } from './browser.js';

const MARKUP = '"><img src=x onerror=alert(1)>';
const finding = { code: MARKUP, cause: MARKUP, remedy: `\`${MARKUP}\``, command: MARKUP };
const [node, ...peers] = Array.from({ length: 1000 }, (_, i) => ({
  id: `${i}`, name: `n${i}`, state: 'alive', version: MARKUP, endpoints: [], blocks: [], problems: [],
}));
Object.assign(peers.at(-1), { name: `z${MARKUP}`, state: 'dead' });
const OLD_AGENT = '2';
const kinds = ['direct', 'vxlan', 'websocket', 'relayed'];
const paths = { 0: 'direct', 1: 'vxlan', 2: 'websocket, relayed by n1', 3: `relayed by ${MARKUP}` };
const asked = new Set();
const steps = [
  { node: MARKUP, state: 'good', text: MARKUP },
  { node: 'n2', state: 'bad', text: "this host's firewall drops packets" },
];
const api = {
  node: () => node,
  peers: () => peers,
  status: () => ({ node, diagnoses: [], problems: [] }),
  devices: () => [],
  containers: () => [{ name: `redis${MARKUP}`, node: 'n500', nodeId: '500', network: MARKUP, address: '', state: MARKUP },
    { name: 'web', node: 'n500', nodeId: '500', network: 'warren', address: '', state: 'running', readiness: 'stopping' }],
  why: (query) => ({ good: true, headline: `${query} ${MARKUP} from this node`, steps }),
  matrix(query) {
    query.forEach((id) => asked.add(id));
    const cells = query.getAll('column').map((id) => ({ id, path: paths[id] ?? 'none', pathInfo: { kind: kinds[id] ?? 'none' }, down: id === '999' }));
    return query.getAll('row').filter((id) => id !== OLD_AGENT).map((id) => ({ id, cells, findings: id === '1' ? [finding] : [] }));
  },
};

async function showsOnePageWithProblemsFirst(page) {
  const labels = ['n0 to n1: VXLAN, unencrypted', 'n0 to n4: idle', 'n2 to n0: no data', 'n0 to n3: relayed by', 'n0 to n2: websocket'];
  for (const label of labels) {
    await page.getByLabel(label).waitFor();
  }
  assert.equal(await page.innerText('#matrix tbody th'), `✕ z${MARKUP}`);
  assert.equal(await page.locator('#problems .down').count(), 1);
  assert.equal(asked.size, 12);
}

async function worksByKeyboard(page) {
  for (const key of ['/', 'Tab', 'ArrowDown', 'ArrowRight', 'Enter']) await page.keyboard.press(key);
  assert.match(await page.innerText('.verdict'), /^from=1&to=2 /);
  assert.match(await page.getAttribute(':focus', 'title'), /^n1 to n2/);
}

async function listsFailuresFirstAndNamesTheirNode(page) {
  assert.match(await page.innerText('.verdict'), / from n1$/);
  assert.match(await page.innerText('#why li'), /n2's firewall drops packets/);
}

async function keepsMarkupAsText(page) {
  for (const id of ['problems', 'matrix', 'why', 'nodes', 'containers']) assert.ok((await page.innerText(`#${id}`)).includes(MARKUP), id);
  assert.match(await page.innerText('#containers'), /stopping/);
  assert.equal(await page.locator('main img').count(), 0);
}

async function pagesAndSearches(page) {
  await page.getByLabel('Next rows').press('Enter');
  await page.getByLabel('n20 to n0: direct').waitFor();
  await page.fill('#search', 'REDIS');
  await page.getByLabel('n500 to n0: direct').waitFor();
  assert.deepEqual(await page.locator('#nodes td button').allInnerTexts(), ['n500']);
}

async function followsTheColourScheme(page) {
  assert.ok(Math.max(...await colour(page.locator('h1'))) < 64);
  await page.emulateMedia({ colorScheme: 'dark' });
  assert.ok(Math.min(...await colour(page.locator('h1'))) > 192);
}

async function pausesWhileHiddenAndReportsALostServer(page) {
  // The tab is hidden while a request is in flight. The response must not cause another request.
  const inFlight = await new Promise((resolve) => page.route(/\/api\/containers/, resolve, { times: 1 }));
  await page.evaluate(() => {
    Object.defineProperty(document, 'hidden', { value: true, writable: true });
    window.calls = 0;
    window.fetch = () => Promise.reject(new Error(`call ${++window.calls}`));
  });
  await inFlight.fulfill({ json: [] });
  await page.getByText('0 containers').waitFor();
  await page.clock.fastForward(10_000);
  assert.equal(await page.evaluate(() => window.calls), 0);
  await page.evaluate(() => {
    document.hidden = false;
    document.dispatchEvent(new Event('visibilitychange'));
  });
  await page.getByText('This page is out of date').waitFor();
}

await withPage(async (page) => {
  await page.clock.install();
  await page.route(/\/api\//, (route) => {
    const { pathname, searchParams } = new URL(route.request().url());
    return route.fulfill({ json: api[pathname.split('/').at(-1)](searchParams) });
  });
  const response = await page.goto(url);
  assert.match(response.headers()['content-security-policy'], /^default-src 'none'/);
  await showsOnePageWithProblemsFirst(page);
  await worksByKeyboard(page);
  await listsFailuresFirstAndNamesTheirNode(page);
  await keepsMarkupAsText(page);
  await pagesAndSearches(page);
  await followsTheColourScheme(page);
  await pausesWhileHiddenAndReportsALostServer(page);
});
