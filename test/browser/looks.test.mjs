// Keyboard, screen sizes, themes and contrast.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { field, message, screenshot, until } from './lib/browser.mjs';
import { lowContrast, sticksOut } from './lib/layout.mjs';
import { inView, PEOPLE } from './lib/people.mjs';
import { suite } from './lib/suite.mjs';

const it = suite();

const SMALLEST = { viewport: { width: 320, height: 568 }, isMobile: true, hasTouch: true };
const SCREENS = { laptop: {}, phone: SMALLEST };

for (const [name, options] of Object.entries(SCREENS)) {
  test(`a room fits the page and is readable, also with a problem: ${name}`, async () => {
    it.fake.names = ['a-cluster-with-a-long-name-gateway-7d9c5b6f8-x2kqp'];
    const { page, conn } = await it.joined({ channel: 'a-very-long-channel-name-'.repeat(4), ...options });
    for (const [i, [memberId, text]] of PEOPLE.entries()) {
      conn.send('presence:join', { channel: conn.channel, memberId });
      conn.event(`m-${i}`, memberId, { text });
    }
    await message(page, 'A long name').waitFor();
    assert.ok(await inView(field(page)));
    await screenshot(page, `room-${name}`, { fullPage: true });
    conn.socket.close(1008, 'too many malformed frames');
    await page.locator('#problem').waitFor();
    await screenshot(page, `trouble-${name}`);
    assert.deepEqual(await sticksOut(page, 'nav'), []);
    for (const colorScheme of ['light', 'dark']) {
      await page.emulateMedia({ colorScheme });
      assert.deepEqual(await page.evaluate(lowContrast), [], colorScheme);
    }
    if (options.hasTouch) {
      const small = await page.evaluate(() => [...document.querySelectorAll('button, input, nav a')]
        .filter((node) => node.getBoundingClientRect().height < 44).map((node) => node.outerHTML));
      assert.deepEqual(small, [], 'controls must be large enough for touch');
    }
  });
}

test('the keyboard begins in the field, and reaches every control with a visible focus', async () => {
  const { page, conn } = await it.joined();
  await until(() => field(page).evaluate((node) => node.matches(':focus')), Boolean, 'focus');
  await page.keyboard.type('no mouse');
  await page.keyboard.press('Enter');
  assert.equal((await conn.received('publish')).payload.payload.text, 'no mouse');
  await page.getByRole('button', { name: 'Send' }).focus();
  for (const id of ['name', 'reconnect', 'as-other', 'as-self']) {
    await page.keyboard.press('Tab');
    const focus = await page.evaluate(() => [document.activeElement.id, getComputedStyle(document.activeElement).outlineStyle]);
    assert.deepEqual(focus, [id, 'solid']);
  }
});

test('the theme follows the system until the user chooses one, and the choice is stored', async () => {
  const page = await it.page({ colorScheme: 'dark' });
  const background = () => Promise.all(['body', '.starling-room[data-scheme]'].map((selector) => (
    page.locator(selector).evaluate((node) => getComputedStyle(node).backgroundColor))));
  await page.goto(it.fake.origin);
  const dark = await background();
  const toggle = page.getByRole('button', { name: 'Dark theme' });
  assert.equal(await toggle.getAttribute('aria-pressed'), 'true');
  await toggle.click();
  const light = await until(background, (colors) => colors.every((one, i) => one !== dark[i]), 'the page and the room');
  await page.reload();
  assert.deepEqual(await background(), light);
  assert.equal(await page.getByRole('button', { name: 'Dark theme' }).getAttribute('aria-pressed'), 'false');
});
