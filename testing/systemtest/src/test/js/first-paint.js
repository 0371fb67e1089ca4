// SPDX-License-Identifier: Apache-2.0
// Prints the milliseconds from navigation until the first contentful paint, and until the matrix is painted.
import { url, withPage } from './browser.js';

await withPage(async (page) => {
  await page.addInitScript(() => {
    window.painted = new Promise((resolve) => {
      const check = () => (document.querySelector('#matrix td button')
        ? setTimeout(() => resolve(performance.now()))
        : requestAnimationFrame(check));
      check();
    });
  });
  await page.goto(url);
  const matrix = await page.evaluate(() => window.painted);
  const first = await page.waitForFunction(() => performance.getEntriesByName('first-contentful-paint')[0]?.startTime);
  console.log(`${Math.round(await first.jsonValue())} ${Math.round(matrix)}`);
});
