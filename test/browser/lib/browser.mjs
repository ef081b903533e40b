// Starts headless Chromium and opens pages that record all errors.

import { mkdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { chromium } from 'playwright-core';

const ARGS = ['--no-sandbox', '--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking',
  '--disable-component-update', '--disable-sync',
  // Pages live for a few seconds, so optimizing their scripts would cost more CPU time than it saves.
  '--js-flags=--no-maglev --no-turbofan --single-threaded-gc --min-semi-space-size=16'];

/** The folder for screenshots, which git ignores. */
export const OUT = fileURLToPath(new URL('../out/', import.meta.url));

/** Maximum time for a condition. It is generous because the machine may be busy. */
export const PATIENCE_MS = 30_000;

export const LAPTOP = { width: 1180, height: 760 };

/** With this flag, the Back button restores pages, as it does for users. */
export const KEEP_PAGES = '--enable-bfcache';

let shared;

/**
 * Starts Chromium. In together.mjs, all callers without flags share one, and get only `newContext`, and a
 * `close` that closes their own contexts.
 */
export async function launch(...flags) {
  const start = () => launchProgram(process.env.CHROMIUM ?? '/usr/bin/chromium', flags);
  if (!process.env.TEST_FILES || flags.length > 0) return start();
  const [browser, contexts] = [await (shared ??= start()), []];
  return {
    async newContext(options) {
      const context = await browser.newContext(options);
      contexts.push(context);
      return context;
    },
    close: () => Promise.all(contexts.splice(0).map((context) => context.close())),
  };
}

export const closeSharedBrowser = async () => (await shared)?.close();

export function launchProgram(executablePath, flags = []) {
  mkdirSync(OUT, { recursive: true });
  const ignoreDefaultArgs = flags.includes(KEEP_PAGES) ? ['--disable-back-forward-cache'] : [];
  return chromium.launch({ executablePath, headless: true, ignoreDefaultArgs, args: [...ARGS, ...flags] });
}

/**
 * Opens an empty page in its own context, like another user's browser. page.problems lists script
 * errors, failed requests and violations of the content security policy.
 */
export async function newPage(browser, options = {}) {
  const context = await browser.newContext({
    // Without a GPU, an animation costs CPU time for as long as a test waits.
    viewport: LAPTOP, colorScheme: 'light', reducedMotion: 'reduce', ...options,
  });
  // Node's servers close an idle connection after 5 s. Browsers repeat a request that this resets.
  const send = context.request.fetch.bind(context.request);
  context.request.fetch = (url, request) => send(url, { maxRetries: 1, ...request });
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

/** Waits until the demo page is connected and has joined its room, and returns its gateway. */
export async function connected(page) {
  await page.locator('#status[data-phase="online"]').waitFor();
  await page.locator('.st-here').waitFor();
  return page.locator('#gateway').textContent();
}

export const field = (page) => page.getByLabel('Message', { exact: true });

export async function say(page, text) {
  await field(page).fill(text);
  await field(page).press('Enter');
}

/** Returns a message with this text. */
export function message(page, text) {
  return page.locator('.st-message').filter({ hasText: text });
}

export function messages(page) {
  return page.locator('.st-message .st-text').allTextContents();
}

/** Returns the own messages that are sending, sent or failed. */
export const own = (page, status) => page.locator(`.st-message[data-own=true][data-status=${status}]`);

/** Presses a button in the toolbar of a message. */
export async function act(page, text, name) {
  await message(page, text).hover();
  await message(page, text).getByLabel(name, { exact: true }).click();
}

/** Waits until the room lists exactly these people, in alphabetical order. */
export async function seePeople(page, names) {
  await page.locator('.st-here').click();
  const listed = () => page.getByRole('dialog').locator('[role=listitem] bdi').allTextContents();
  await until(listed, (list) => `${list}` === `${names}`, 'people');
  await page.keyboard.press('Escape');
}

/** Returns a function that tells who has joined or left from now on, according to the page. */
export async function watchPeople(page) {
  await page.evaluate(() => {
    globalThis.changes = [];
    const record = (list) => globalThis.changes.push(...list.flatMap(({ addedNodes }) => [...addedNodes])
      .map((node) => node.textContent).filter((text) => / (joined|left)$/.test(text)));
    new MutationObserver(record).observe(document.getElementById('events'), { childList: true });
  });
  return () => page.evaluate(() => globalThis.changes);
}

/** Becomes another person. */
export async function rename(page, name) {
  await page.getByLabel('You are').fill(name);
  await page.getByLabel('You are').press('Enter');
}

/** Saves a picture for manual review, if SCREENSHOTS is set. */
export async function screenshot(page, name, options = {}) {
  if (process.env.SCREENSHOTS) await page.screenshot({ path: `${OUT}${name}.png`, ...options });
}

/** Waits until is() accepts the result of get(), and returns it. Fails with the last result. */
export async function until(get, is, what, patienceMs = PATIENCE_MS) {
  const start = Date.now();
  for (;;) {
    const value = await get();
    if (is(value)) return value;
    const elapsedMs = Date.now() - start;
    if (elapsedMs > patienceMs) throw new Error(`${what}: still ${JSON.stringify(value)} after ${patienceMs} ms`);
    // Each attempt costs CPU time, so a long wait tries less often.
    await new Promise((resume) => setTimeout(resume, Math.min(10 + elapsedMs / 4, 200)));
  }
}
