// SPDX-License-Identifier: Apache-2.0
// Watches from alpha while the processes of beta, given as arguments, are killed.
import assert from 'node:assert/strict';
import { args, colour, url, withPage } from './browser.js';

await withPage(async (page) => {
  await page.goto(url);
  await page.getByLabel(/beta to alpha: direct [\d.]+ ms/).click();
  await page.locator('#why').getByText('beta reaches alpha').waitFor();
  await page.getByText('No problems found (2 of 2').waitFor();
  await page.locator('#containers').getByText('10.100.0.3').waitFor();
  await page.locator('#devices tr', { hasText: 'phone' }).waitFor();

  for (const pid of args) process.kill(Number(pid), 'SIGKILL');
  const cell = page.getByLabel('alpha to beta: down');
  const [red, green, blue] = await colour(cell);
  assert.ok(red > 2 * green && red > 2 * blue);
  await cell.click();
  assert.equal(await page.innerText('.verdict.down'), 'alpha does not reach beta');
  assert.match(await page.innerText('#why .problem'), /(answer|running|listen).*Fix: /s);
  await page.locator('#problems .down', { hasText: 'beta' }).waitFor();
  await page.locator('#nodes tr', { hasText: 'beta' }).getByText('✕ dead').waitFor();
});
