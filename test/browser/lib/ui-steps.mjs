// What a user does and sees in the components.

import assert from 'node:assert/strict';
import axe from 'axe-core';
import { screenshot } from './browser.mjs';
import { sticksOut } from './layout.mjs';

export const button = (within, name) => within.getByRole('button', { name, exact: true });
export const field = (page, name = 'Message') => page.getByRole('textbox', { name, exact: true });
export const message = (page, text) => page.getByRole('log').getByRole('article').filter({ hasText: text });
export const entry = (page, name) => page.getByRole('navigation').getByRole('button', { name });
export const gone = (locator) => locator.waitFor({ state: 'hidden' });
export const joined = (page) => page.getByText(/\d here/).waitFor();

export async function say(page, text, name) {
  await field(page, name).fill(text);
  await field(page, name).press('Enter');
}

export async function act(row, name) {
  await row.hover();
  await button(row, name).click();
}

/** Drags files or folders from the disk onto an element. */
export async function drop(target, ...files) {
  const [page, { x, y, width, height }] = [target.page(), await target.boundingBox()];
  const session = await page.context().newCDPSession(page);
  const data = { items: [], files, dragOperationsMask: 1 };
  for (const type of ['dragEnter', 'dragOver', 'drop']) {
    await session.send('Input.dispatchDragEvent', { type, x: x + width / 2, y: y + height / 2, data });
  }
}

/** Returns a page in Chromium that shows what this one shows now. For a page of `Site.render`, it is a static copy. */
export const withStyles = async (page) => await page.showInBrowser?.() ?? page;

/** Checks a page with all rules that axe enables, and that nothing is wider than the window. */
export async function audit(shown, name) {
  const page = await withStyles(shown);
  await screenshot(page, `ui-${name}`, { caret: 'initial' });
  if (!await page.evaluate(() => 'axe' in globalThis)) await page.evaluate(axe.source);
  const { violations } = await page.evaluate(() => globalThis.axe.run({ resultTypes: ['violations'] }));
  const findings = violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html.slice(0, 150)}`));
  assert.deepEqual([findings, await sticksOut(page, '.st-pre, .st-table, .st-cut')], [[], []], name);
}
