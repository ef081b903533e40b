// The pages of examples/, each in two browsers.

import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { launch, newPage, screenshot, until } from './lib/browser.mjs';
import { lowContrast, sticksOut } from './lib/layout.mjs';
import { ODD } from './lib/people.mjs';
import { Program } from './lib/program.mjs';

const PHONE = { viewport: { width: 390, height: 760 }, isMobile: true, hasTouch: true, deviceScaleFactor: 2 };
const SCREENS = { laptop: {}, phone: PHONE };

let browser;
let program;
const pages = [];

before(async () => { browser = await launch(); });
after(() => browser?.close());
afterEach(async () => {
  const problems = pages.flatMap((page) => page.problems);
  for (const page of pages.splice(0)) await page.context().close();
  const exited = await program?.stop();
  program = undefined;
  assert.deepEqual(problems, [], 'the browser reported problems');
  assert.deepEqual(exited, { code: 0, signal: null }, 'the example must exit cleanly');
});

async function open(options) {
  const page = await newPage(browser, options);
  pages.push(page);
  await page.goto(program.origin);
  return page;
}

/** Takes a screenshot, and checks that the page fits and is readable. */
async function checkLayout(page, name) {
  await screenshot(page, name);
  assert.deepEqual(await sticksOut(page), [], name);
  for (const colorScheme of ['light', 'dark']) {
    await page.emulateMedia({ colorScheme });
    assert.deepEqual(await page.evaluate(lowContrast), [], `${name}, ${colorScheme}`);
  }
}

for (const [name, options] of Object.entries(SCREENS)) {
  test(`cursors: each page shows the other's cursor until it closes: ${name}`, async () => {
    program = await Program.start('cursors');
    const [ada, grace] = [await open(options), await open(options)];
    const people = (page) => page.locator('#people').textContent();
    await until(() => people(ada), (text) => text.split(', ').length === 2, 'both members');
    await until(() => people(grace), (text) => text.split(', ').length === 2, 'both members');

    const { width, height } = ada.viewportSize();
    await ada.mouse.move(width * 0.25, height * 0.5);
    await grace.mouse.move(width * 0.5, height * 0.75);
    const cursor = (page) => page.locator('.cursor');
    const at = (page) => cursor(page).evaluateAll((all) => all.map((node) => node.getBoundingClientRect())
      .map(({ left, top }) => [left / innerWidth, top / innerHeight])
      .map((shares) => shares.map((share) => Math.round(share * 20) / 20).join()));
    await until(() => at(grace), (all) => all.join(';') === '0.25,0.5', 'the first cursor on the second page');
    await until(() => at(ada), (all) => all.join(';') === '0.5,0.75', 'the second cursor on the first page');
    await ada.mouse.move(width * 0.75, height * 0.25);
    await until(() => at(grace), (all) => all.join(';') === '0.75,0.25', 'the moved cursor');
    await checkLayout(grace, `cursors-${name}`);

    await pages.shift().context().close();
    await until(() => cursor(grace).count(), (n) => n === 0, 'no cursor after the page was closed');
    await until(() => people(grace), (text) => !text.includes(','), 'one member');
  });
}

test('cursors: no payload breaks the page', async () => {
  program = await Program.start('cursors');
  const page = await open();
  await page.locator('#people', { hasText: 'guest' }).waitFor();
  await page.evaluate(async (odd) => {
    const { Starling } = await import('/demo/starling.js');
    const room = new Starling('/ws', { member: 'eve' }).channel('cursors');
    await room.join();
    for (const payload of [...odd, odd, [0.5, 0.5]]) await room.publish('cursor', payload);
  }, ODD);
  await page.locator('.cursor[style*="50vw"]', { hasText: 'eve' }).waitFor({ state: 'attached' });
});
