// Starts headless Chromium and opens pages that record all errors.

import { mkdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { chromium } from 'playwright-core';

const ARGS = ['--no-sandbox', '--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking',
  '--disable-component-update', '--disable-sync'];

/** The folder for screenshots, which git ignores. */
export const OUT = fileURLToPath(new URL('../out/', import.meta.url));

/** Maximum time for a condition. It is generous because the machine may be busy. */
export const PATIENCE_MS = 30_000;

export function launch(...flags) {
  mkdirSync(OUT, { recursive: true });
  const executablePath = process.env.CHROMIUM ?? '/usr/bin/chromium';
  return chromium.launch({ executablePath, headless: true, args: [...ARGS, ...flags] });
}

/**
 * Opens an empty page in its own context, like another user's browser. page.problems lists script
 * errors, failed requests and violations of the content security policy.
 */
export async function newPage(browser, options = {}) {
  const context = await browser.newContext({
    viewport: { width: 1180, height: 760 }, colorScheme: 'light', ...options,
  });
  const page = await context.newPage();
  page.setDefaultTimeout(PATIENCE_MS);
  page.problems = [];
  page.on('pageerror', (err) => page.problems.push(`script error: ${err.message}`));
  page.on('console', (message) => {
    // The browser reports failed connections, which several tests cause on purpose.
    if (message.type() === 'error' && !/WebSocket connection to/.test(message.text())) {
      page.problems.push(message.text());
    }
  });
  return page;
}

/** Returns the address that directly opens a channel. */
export function address(origin, { name, channel }) {
  return `${origin}/#${new URLSearchParams({ channel, name })}`;
}

/** Waits until the page is connected and returns its gateway. */
export async function connected(page) {
  await page.locator('#status[data-phase="online"]').waitFor();
  return page.locator('#conn-gateway').textContent();
}

export async function say(page, text) {
  await page.locator('#text').fill(text);
  await page.locator('#text').press('Enter');
}

/** Returns a message with this text. */
export function message(page, text) {
  return page.locator('.message').filter({ hasText: text });
}

export function messages(page) {
  return page.locator('.message .text').allTextContents();
}

export function people(page) {
  return page.locator('#people .person').allTextContents();
}

export function screenshot(page, name, options = {}) {
  return page.screenshot({ path: `${OUT}${name}.png`, ...options });
}

/** Waits until is() accepts the result of get(), and returns it. Fails with the last result. */
export async function until(get, is, what, patienceMs = PATIENCE_MS) {
  const deadline = Date.now() + patienceMs;
  for (;;) {
    const value = await get();
    if (is(value)) return value;
    if (Date.now() > deadline) throw new Error(`${what}: still ${JSON.stringify(value)} after ${patienceMs} ms`);
    await new Promise((resume) => setTimeout(resume, 25));
  }
}
