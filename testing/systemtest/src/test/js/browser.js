// SPDX-License-Identifier: Apache-2.0
// The browser for the scripts that WebPage.java runs.
import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { chromium } from 'playwright-core';

export const [url, ...args] = process.argv.slice(2);

/** Runs a scenario. Script errors, CSP violations and requests to other places fail it. */
export async function withPage(scenario, options = {}) {
  const executablePath = process.env.WARREN_CHROMIUM || execSync('command -v chromium || command -v chromium-browser', { encoding: 'utf8' }).trim();
  const browser = await chromium.launch({ executablePath, args: ['--disable-gpu', '--disable-lcd-text'] });
  const page = await browser.newPage({ viewport: { width: 1280, height: 900 }, locale: 'en-GB', ...options });
  const errors = [];
  page.setDefaultTimeout(90_000);
  page.on('pageerror', (error) => errors.push(error));
  page.on('console', (message) => /Content.Security.Policy/.test(message.text()) && errors.push(message.text()));
  page.on('request', (request) => request.url().startsWith(url) || errors.push(request.url()));
  try {
    await scenario(page);
    assert.deepEqual(errors, []);
  } catch (error) {
    console.error(errors, await page.innerText('body'));
    throw error;
  } finally {
    await browser.close();
  }
}

export const colour = (locator) => locator.evaluate((it) => getComputedStyle(it).color.match(/\d+/g).map(Number));
