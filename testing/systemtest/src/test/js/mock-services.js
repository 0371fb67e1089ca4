// SPDX-License-Identifier: Apache-2.0
// The view of services with a mock API. An optional argument names a directory for screenshots.
import assert from 'node:assert/strict';
import { args, url, withPage } from './browser.js';
import { connection, end, large, parse, shop, stack } from './mock-traffic.js';

const MARKUP = '"></title><img src=x onerror=alert(1)>';
const PAUSE_MILLIS = 4000;
const node = { id: '0', name: 'host-a', endpoints: [], blocks: [] };
const address = (name) => end(name).address;
const defaults = {
  node,
  status: { node, diagnoses: [], problems: [] },
  rules: [
    { address: address('db'), allow: 'api:5432, worker:5432, db', networkRules: ['db'] },
    { address: address('payments'), allow: 'orders:8443', networkRules: [] },
    { address: address('cache'), allow: null, networkRules: [] },
  ],
  why: (query) => ({ good: false, headline: `${query.get('from')} does not reach ${query.get('to')}`, steps: [] }),
};
let api;

/** Loads the page. Its clock then moves only when a test moves it. */
async function open(page, connections, more = {}, hash = '#/services') {
  api = { ...defaults, connections: { connections, missing: [] }, ...more };
  await page.goto('about:blank');
  await page.goto(url + hash);
  await page.clock.runFor(1);
  await page.locator(hash ? '#updated:not(:empty), #services-error:not(:empty)' : '#nodes td button').waitFor();
}

async function refresh(page, connections) {
  api.connections = { connections, missing: [] };
  const before = await page.innerText('#updated');
  await page.clock.runFor(PAUSE_MILLIS);
  await page.locator('#updated', { hasNotText: before }).waitFor();
}

async function filter(page, text) {
  await page.fill('#filter', text);
  await page.clock.runFor(500);
}

const screenshot = (page, name) => args[0] && page.screenshot({ path: `${args[0]}/${name}.png` });
const box = (page, name) => page.locator('.service', { has: page.getByText(name, { exact: true }) });
const boxes = (page) => page.locator('#graph foreignObject').evaluateAll((all) => Object.fromEntries(
  all.map((it) => [it.querySelector('strong').textContent, { x: it.x.baseVal.value, y: it.y.baseVal.value }])));

/** Clicks with the mouse on the middle of the line whose tooltip starts with `title`. */
async function clickLine(page, title) {
  const { x, y } = await page.locator('#graph .link', { hasText: title }).locator('.line').evaluate((line) => {
    const { x, y } = line.getPointAtLength(line.getTotalLength() / 2).matrixTransform(line.getScreenCTM());
    return { x, y };
  });
  await page.mouse.click(x, y);
}

async function drawsAStackWithACycleAndALoop(page) {
  await open(page, stack);
  await screenshot(page, 'stack');
  const at = await boxes(page);
  assert.ok(at.proxy.x < at.web.x && at.web.x < at.api.x && at.api.x < at.db.x);
  assert.ok(at['laptop (device)'] && at['host-a (node)']);
  const lines = await page.locator('#graph .link title').allTextContents();
  for (const line of ['db → db: 5432/tcp', 'queue → worker: 7000/tcp', 'worker → queue: 5672/tcp']) assert.ok(lines.includes(line), line);
  assert.match(await page.innerText('#period'), /last 2 minutes/);
}

async function marksRefusalsWithoutColour(page) {
  await open(page, stack);
  const marked = page.locator('#graph .link', { has: page.locator('.cross') });
  assert.deepEqual(await marked.locator('title').allTextContents(), ['laptop (device) → db: 5432/tcp refused', 'worker → db: 22/tcp refused']);
  assert.match(await page.locator('#connections tbody tr').first().innerText(), /✕ refused/);
  await page.check('#refused-only');
  assert.deepEqual(Object.keys(await boxes(page)).sort(), ['db', 'laptop (device)', 'worker']);
}

async function keepsThirtyServicesReadable(page) {
  await open(page, shop);
  await screenshot(page, 'thirty');
  const faults = await page.locator('#graph').evaluate((graph) => {
    const all = [...graph.querySelectorAll('foreignObject')].map((it) => it.getBBox());
    const covers = ({ x, y }) => all.some((it) => x > it.x + 1 && x < it.x + it.width - 1 && y > it.y && y < it.y + it.height);
    const isCovered = (line) => Array.from({ length: line.getTotalLength() / 8 }, (_, i) => line.getPointAtLength(8 * i)).some(covers);
    return {
      cells: new Set(all.map(({ x, y }) => `${x} ${y}`)).size,
      coveredLines: [...graph.querySelectorAll('.line')].filter(isCovered).length,
      cutNames: [...graph.querySelectorAll('strong')].filter((it) => it.scrollHeight > it.clientHeight + 2).length,
      scrolls: graph.scrollWidth > graph.clientWidth,
    };
  });
  assert.deepEqual(faults, { cells: 30, coveredLines: 0, cutNames: 0, scrolls: false });
  await box(page, 'orders').hover();
  assert.equal(await page.locator('#graph .link.lit').count(), 6);
}

async function keepsServicesInPlace(page) {
  await open(page, shop);
  const before = await boxes(page);
  await box(page, 'reports').focus();
  await refresh(page, [...shop.filter((it) => it.client.name !== 'backup'), ...parse('cron reports:8080\nsmtp proxy:80\ncart orders:8080')]);
  const { cron, ...kept } = await boxes(page);
  assert.deepEqual({ ...kept, backup: before.backup }, before);
  assert.ok(cron && !kept.backup);
  assert.equal(await page.innerText(':focus strong'), 'reports');
  await screenshot(page, 'changed');
  await open(page, shop);
  assert.deepEqual(await boxes(page), before);
}

async function showsTheRuleAndRunsWhy(page) {
  const overIpv6 = connection(end('web'), { ...end('host-b', 'node'), address: 'fd00::2' }, 22);
  await open(page, [...stack, overIpv6]);
  await clickLine(page, 'worker → db: 22');
  await page.getByText(`${address('worker')} does not reach ${address('db')}:22/tcp`).waitFor();
  await page.locator('#rule').getByText('api:5432, worker:5432, db').waitFor();
  assert.match(await page.innerText('#rule'), /access set db/);
  for (const [label, to, rule] of [
    ['api to statsd', `${address('statsd')}:8125/udp`, 'No rule protects'],
    ['host-a (node) to proxy', address('proxy'), 'No rule protects'],
    ['web to cache', `${address('cache')}:6379/tcp`, 'its node does not answer'],
    ['web to host-b', '[fd00::2]:22/tcp', 'do not apply to a node'],
  ]) {
    await page.locator('#connections').getByLabel(`Test ${label}`).click();
    assert.equal((await page.innerText('#test .verdict')).split(' ').at(-1), to);
    await page.locator('#rule').getByText(rule).waitFor();
  }
}

async function worksByKeyboard(page) {
  await open(page, parse('web api:9000\napi db:5432'));
  for (const key of ['/', 'Tab', 'Tab', 'ArrowRight', 'ArrowRight', 'Enter', 'Tab', 'Tab', 'Tab', 'Enter']) await page.keyboard.press(key);
  assert.equal(await page.innerText('#selection-title'), 'api → db, 5432/tcp');
  await page.keyboard.press('Escape');
  assert.ok(await page.isHidden('#selection'));
  assert.equal(await page.innerText(':focus strong'), 'db');
}

async function filtersALargeCluster(page) {
  await open(page, large);
  await screenshot(page, 'large');
  assert.equal(await page.innerText('#totals'), '300 services · 20000 connections · 20 refused');
  assert.match(await page.innerText('#undrawn'), /too much to draw/);
  assert.equal(await page.locator('#connections tbody tr').count(), 25);
  await page.getByLabel('Next connections').click();
  await page.getByText('connections 26–50 of 20000').waitFor();
  await filter(page, 'APP-150');
  assert.equal(await page.locator('.service').count(), 9);
  await filter(page, '');
  await page.locator('#connections').getByText('app-1', { exact: true }).first().click();
  await page.click('#show-only');
  assert.equal(await page.locator('.service').count(), 9);
  await screenshot(page, 'large-only');
  assert.ok(await page.locator('#services *').count() < 1000);
}

async function tellsNamesakesApart(page) {
  const at = (name, address) => ({ ...end(name), address });
  const containers = [['web', 'shop', '1'], ['web', 'blog', '2'], ['shop-db', 'shop', '3'], ['blog-db', 'blog', '4']]
    .map(([name, network, address]) => ({ name, network, address, node: 'host-a', nodeId: '0', state: 'running' }));
  await open(page, [
    connection(at('web', '1'), at('db', '3'), 5432, { network: 'shop' }),
    connection(at('web', '2'), at('db', '4'), 5432, { network: 'blog' }),
  ], { containers });
  assert.deepEqual((await page.locator('.service').allTextContents()).sort(), ['dbblog · 5432', 'dbshop · 5432', 'web']);
}

async function keepsMarkupAsText(page) {
  const hostile = { ...end(MARKUP), nodes: [MARKUP] };
  const connections = [connection(end('__proto__'), hostile, 80, { network: MARKUP, protocol: MARKUP, refused: true })];
  await open(page, [], {
    connections: { connections, missing: [{ name: MARKUP, reason: 'silent' }] },
    rules: [{ address: hostile.address, allow: MARKUP, networkRules: [MARKUP] }],
    why: { good: false, headline: MARKUP, steps: [] },
  });
  await clickLine(page, '__proto__');
  for (const selector of ['.service strong', '#graph title', '#connections', '#missing', '#selection-title', '.rule', '#test .verdict']) {
    assert.ok((await page.locator(selector).last().textContent()).includes(MARKUP), selector);
  }
  await screenshot(page, 'markup');
  assert.equal(await page.locator('main img').count(), 0);
}

async function namesMissingNodesAndReportsARefusal(page) {
  const missing = [['a', 'silent'], ['b', 'unknown'], ['c', 'outdated'], ['d', 'incomplete']].map(([name, reason]) => ({ name, reason }));
  await open(page, [], { connections: { connections: [], missing } });
  assert.match(await page.innerText('#missing'), /a, b did not answer\n.*0\.3\.0 on c .*\n.*part of the traffic on d /);
  assert.equal(await page.innerText('#undrawn'), 'No recent connections.');
  await open(page, [], { connections: new Error('this node is a worker; run this command on an admin') });
  assert.match(await page.innerText('#services-error'), /cannot be listed: this node is a worker/);
}

async function asksSparingly(page) {
  await open(page, stack, {}, '');
  await page.evaluate(() => {
    const { fetch } = window;
    window.calls = 0;
    window.fetch = (resource, options) => {
      if (resource.includes('connections')) window.calls++;
      return fetch(resource, options);
    };
    Object.defineProperty(document, 'hidden', { value: false, writable: true });
  });
  const callsAfter = (millis) => page.clock.runFor(millis).then(() => page.evaluate(() => window.calls));
  const show = (name) => page.getByRole('link', { name }).click().then(() => page.locator('nav [aria-current=true]', { hasText: name }).waitFor());
  const hide = (hidden) => page.evaluate((it) => {
    document.hidden = it;
    document.dispatchEvent(new Event('visibilitychange'));
  }, hidden);
  assert.equal(await callsAfter(10_000), 0, 'before the view is open');

  let answer;
  api.connections = new Promise((resolve) => (answer = resolve));
  await show('Services');
  await hide(false);
  assert.equal(await callsAfter(10_000), 1, 'during a request');
  answer({ connections: stack, missing: [] });
  await box(page, 'db').waitFor();
  await show('Nodes');
  await show('Services');
  assert.equal(await callsAfter(PAUSE_MILLIS - 1), 1, 'during the pause');
  await hide(true);
  assert.equal(await callsAfter(10_000), 1, 'while the tab is hidden');
  await show('Nodes');
  await hide(false);
  assert.equal(await callsAfter(10_000), 1, 'after the view is closed');
  await show('Services');
  assert.equal(await callsAfter(0), 2);
}

async function fitsANarrowDarkScreen(page) {
  await page.emulateMedia({ colorScheme: 'dark' });
  await open(page, shop);
  await page.locator('#graph .link', { hasText: 'storefront → payments' }).locator('.cross').click();
  await page.locator('#test .verdict').waitFor();
  await screenshot(page, 'selected');
  await page.setViewportSize({ width: 390, height: 800 });
  await open(page, shop);
  await box(page, 'storefront').click();
  await screenshot(page, 'narrow');
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
  assert.ok((await box(page, 'proxy').boundingBox()).width > 90);
}

await withPage(async (page) => {
  await page.clock.install({ time: 0 });
  await page.clock.pauseAt(3_600_000);
  await page.route(/\/api\//, async (route) => {
    const { pathname, searchParams } = new URL(route.request().url());
    const answer = await api[pathname.split('/').at(-1)] ?? [];
    if (answer instanceof Error) return route.fulfill({ status: 502, body: answer.message });
    return route.fulfill({ json: answer instanceof Function ? answer(searchParams) : answer });
  });
  await drawsAStackWithACycleAndALoop(page);
  await marksRefusalsWithoutColour(page);
  await keepsThirtyServicesReadable(page);
  await keepsServicesInPlace(page);
  await showsTheRuleAndRunsWhy(page);
  await worksByKeyboard(page);
  await filtersALargeCluster(page);
  await tellsNamesakesApart(page);
  await keepsMarkupAsText(page);
  await namesMissingNodesAndReportsARefusal(page);
  await asksSparingly(page);
  await fitsANarrowDarkScreen(page);
}, { viewport: { width: 1280, height: 1000 } });
