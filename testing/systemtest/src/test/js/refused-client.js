// SPDX-License-Identifier: Apache-2.0
// Follows the connections of WebServicesTest.java from the drawing to the rule and the diagnosis.
import assert from 'node:assert/strict';
import { url, withPage } from './browser.js';

await withPage(async (page) => {
  await page.goto(url);
  await page.getByRole('link', { name: 'Services' }).click();
  await page.locator('#graph .refused', { hasText: 'stranger → db: 80/tcp' }).locator('.cross').click();
  assert.equal(await page.innerText('#rule .rule'), 'web:80');
  assert.match(await page.innerText('#test .problem'), /access-denied.*refuses stranger/s);

  await page.locator('#connections').getByLabel('Test web to db on 80/tcp').click();
  await page.locator('#test .verdict.healthy').waitFor();
  await page.locator('#connections').getByLabel('Test beta (node) to web on other').click();
  await page.locator('#test .verdict.healthy').waitFor();
  await page.locator('#rule').getByText('No rule protects').waitFor();
});
