// Shows the markup of a page of happy-dom in Chromium, with the real styles, so that it can be audited.

import { readFileSync } from 'node:fs';
import { LAPTOP, launch, newPage } from '../browser.mjs';

const STYLES = ['../../../../client/ui/dist/styles.css', '../../ui/page.css'];

/** Runs in Chromium. The markup has neither the values of fields, nor the focus, nor modal dialogs. */
function restore({ html, dir, values, focus }) {
  document.documentElement.dir = dir;
  document.body.innerHTML = html;
  for (const [i, field] of document.querySelectorAll('input, textarea').entries()) field.value = values[i];
  for (const dialog of document.querySelectorAll('dialog[open]')) {
    dialog.close();
    dialog.showModal();
  }
  for (const list of document.querySelectorAll('[role=log]')) list.scrollTop = list.scrollHeight;
  document.body.querySelectorAll('*')[focus]?.focus();
}

let browser;
/** One page for laptops and one for phones. They are reused, because loading axe costs more than running it. */
const pages = new Map();

async function openPage(isMobile) {
  browser ??= await launch();
  const page = await newPage(browser, { isMobile, hasTouch: isMobile });
  const styles = STYLES.map((path) => readFileSync(new URL(path, import.meta.url), 'utf8')).join('\n');
  await page.setContent(`<!doctype html><html lang="en"><title>App</title>
    <meta name="viewport" content="width=device-width, initial-scale=1"><style>${styles}</style>`);
  return page;
}

/** Returns a page of Chromium that looks like a `DomPage`, until the next call. */
export async function mirror({ window: { document }, options }) {
  const { viewport = LAPTOP, isMobile = false, colorScheme = 'light', forcedColors = 'none' } = options;
  const page = await pages.getOrInsertComputed(isMobile, openPage);
  await page.setViewportSize(viewport);
  await page.emulateMedia({ colorScheme, forcedColors });
  await page.evaluate(restore, {
    html: document.body.innerHTML,
    dir: document.documentElement.dir,
    values: [...document.querySelectorAll('input, textarea')].map(({ type, value }) => (type === 'file' ? '' : value)),
    focus: [...document.body.querySelectorAll('*')].indexOf(document.activeElement),
  });
  return page;
}

export async function closeMirror() {
  await browser?.close();
  browser = undefined;
  pages.clear();
}
