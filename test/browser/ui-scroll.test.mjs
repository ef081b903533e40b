// Long lists: many unread messages, many deleted ones, and swipes. ui.test.mjs tests that nothing jumps.

import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { until } from './lib/browser.mjs';
import { inView } from './lib/people.mjs';
import { erase, fill, frames, midOf, scrollUntil, swipe } from './lib/ui-load.mjs';
import { PHONE, Site } from './lib/ui-site.mjs';
import { act, audit, button, field, gone, message, say } from './lib/ui-steps.mjs';

let site;
before(async () => { site = await Site.start(); });
after(() => site?.stop());
afterEach(async () => assert.deepEqual(await site.clear(), [], 'the browser reported problems'));

const comesIntoView = (row) => until(() => inView(row), Boolean, `${row} in view`);
/** Waits until a list has not scrolled for a while. */
const rests = (list) => list.evaluate((frame) => new Promise((resume) => {
  let timer = setTimeout(resume, 400);
  frame.addEventListener('scroll', () => {
    clearTimeout(timer);
    timer = setTimeout(resume, 400);
  });
}));

test('a room with 500 unread messages offers the way to the first, and back', async () => {
  const channel = await site.room('Monday', 'ann');
  fill(channel, 600);
  await site.backend.markRead('ann', channel, midOf(channel, 100));
  const page = await site.open('ann', 'plain', { place: { channel } });
  await comesIntoView(message(page, 'No. 600:'));
  await until(() => site.backend.unread('ann', [channel]), ({ unread }) => !unread[channel], 'the unread messages');

  await button(page, 'First unread message').press('Enter');
  await message(page, 'No. 101:').and(page.locator(':focus')).waitFor();
  const line = page.getByRole('log').getByText('New', { exact: true });
  await comesIntoView(line);
  assert.match(await line.evaluate((node) => node.nextElementSibling.textContent), /No\. 101:/);
  await audit(page, 'first-unread');
  await page.getByRole('log').evaluate(scrollUntil, { step: 500, text: 'No. 160:' });
  await button(page, 'Latest messages').click();
  await comesIntoView(message(page, 'No. 600:'));
  await gone(button(page, 'First unread message'));
});

test('deleted messages in a row become one line, which keeps the focus, unless they have replies', async () => {
  const channel = await site.room('Regrets', 'ben');
  const mids = [];
  for (const text of ['Asked', 'One', 'Two', 'Three', 'Stays']) mids.push(await site.say(channel, 'ben', text));
  await site.say(channel, 'cai', 'Answered', { about: mids[0] });
  for (const mid of mids.slice(0, 3)) await site.backend.deleteMessage(channel, mid);
  const page = await site.render('ben', 'room', { channel });
  await message(page, 'Three').waitFor();
  assert.equal(await message(page, 'This message was deleted.').count(), 3);

  await act(message(page, 'Three'), 'Delete');
  await button(page.getByRole('alertdialog'), 'Delete').click();
  await message(page, '3 messages were deleted.').waitFor();
  await page.getByRole('article').and(page.locator(':focus')).waitFor();
  await button(message(page, 'This message was deleted.'), '1 reply').waitFor();
  await message(page, /Ben.*Stays/).waitFor();
  await audit(page, 'deleted');
});

test('a room with thousands of deleted messages stops loading, and offers to go on', async () => {
  const channel = await site.room('Emptied', 'dee');
  fill(channel, 2003);
  erase(channel, 4, 2003);
  const page = await site.open('dee', 'room', { channel });
  const more = button(page, 'Load more messages');
  await message(page, /^250 messages were deleted/).waitFor();
  await say(page, 'Still here');
  await message(page, 'Still here').and(page.locator('[data-mid]')).waitFor();
  await frames(page, 20);
  await message(page, /^250 messages were deleted/).waitFor();
  await audit(page, 'emptied');

  await field(page).focus();
  for (const key of ['Shift+Tab', 'ArrowUp', 'Tab', 'Enter']) await page.keyboard.press(key);
  await message(page, /^1000 messages were deleted/).waitFor();
  await more.click();
  await comesIntoView(message(page, 'No. 1:'));
  await message(page, /^2000 messages were deleted\.$/).waitFor();

  const link = await site.open('dee', 'room', { channel, message: midOf(channel, 2) });
  await button(link, 'Load more messages').waitFor();
  assert.ok(await inView(message(link, 'No. 2:')));
});

test('while a finger scrolls, older messages arrive without a script moving the list', async () => {
  const channel = await site.room('Pocket', 'eli');
  fill(channel, 200);
  const page = await site.open('eli', 'room', { channel }, PHONE);
  const list = page.getByRole('log');
  await message(page, 'No. 155:').waitFor();
  await message(page, '🎉').first().waitFor();
  // On iOS, setting scrollTop would end the swipe.
  await list.evaluate((frame) => {
    const { get, set } = Object.getOwnPropertyDescriptor(Element.prototype, 'scrollTop');
    const counts = globalThis.counts = { changes: 0, moves: 0 };
    let isTouched = false;
    for (const type of ['touchmove', 'touchend']) frame.addEventListener(type, () => { isTouched = type !== 'touchend'; });
    new MutationObserver(() => { counts.changes += Number(isTouched); }).observe(frame.firstChild, { childList: true });
    Object.defineProperty(frame, 'scrollTop', {
      get,
      set(value) {
        counts.moves += Number(isTouched);
        set.call(this, value);
      },
    });
  });
  await until(async () => {
    await rests(list);
    await swipe(page, 450, () => frames(page, 2));
    return message(page, 'No. 140:').count();
  }, Boolean, 'the older messages');
  const { changes, moves } = await page.evaluate(() => globalThis.counts);
  assert.ok(changes > 0 && moves === 0, `${moves} moves for ${changes} changes`);

  await rests(list);
  const { jump } = await list.evaluate(scrollUntil, { step: -150, text: 'No. 1:' });
  assert.ok(jump < 2, `a jump of ${jump} px`);
  await list.evaluate((frame) => { frame.scrollTop = 0; });
  await comesIntoView(message(page, 'No. 1:'));
});

test('new messages push away neither an open editor nor the emojis of a message', async () => {
  const channel = await site.room('Busy', 'fay');
  const page = await site.open('fay', 'room', { channel });
  for (const [action, control] of [['Edit', field(page, 'Edit the message')], ['React', page.getByRole('searchbox')]]) {
    await say(page, `To ${action}`);
    const mid = await page.locator('[data-own=true][data-mid]', { hasText: `To ${action}` }).getAttribute('data-mid');
    const row = page.locator(`[data-mid="${mid}"]`);
    await act(row, action);
    if (action === 'React') await button(page, 'More emojis').click();
    await control.and(page.locator(':focus')).waitFor();
    for (let sent = 0; sent < 80; sent += 4) {
      await site.sayMany(channel, 4, (i) => ({ from: `p${i % 2}`, text: `New ${sent + i}.` }));
    }
    await button(page, /\d+ new messages/).waitFor();
    await frames(page, 30);
    assert.ok(await inView(row), action);
    await control.and(page.locator(':focus')).press('Escape');
  }
});
