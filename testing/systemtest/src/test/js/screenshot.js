// SPDX-License-Identifier: Apache-2.0
// Captures the cluster of WebScreenshot.java into the file given as the argument.
import { args, url, withPage } from './browser.js';

await withPage(async (page) => {
  await page.goto(url);
  await page.getByLabel('office to store-12: relayed').waitFor();
  await page.getByLabel('app-1 to db-1: VXLAN').waitFor();
  await page.locator('#nodes').getByText('dead').waitFor();
  await page.waitForTimeout(25_000); // starting the nodes and the browser on one machine inflates the latencies
  await page.getByLabel('db-1 to backup: down').click();
  await page.locator('.verdict').waitFor();
  await page.locator('#problems .down:only-child').waitFor();
  await page.screenshot({ path: args[0], fullPage: true });
}, { colorScheme: 'dark', deviceScaleFactor: 1.5 });
