// The components inside of other libraries' dialogs, in a shadow DOM, and while they are hidden.

import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { until } from './lib/browser.mjs';
import { inView } from './lib/people.mjs';
import { fill, frames, midOf, swipe } from './lib/ui-load.mjs';
import { PHONE, PREACT, Site } from './lib/ui-site.mjs';
import { act, button, field, gone, joined, message, say } from './lib/ui-steps.mjs';

const HOSTS = {
  radix: "Radix's dialog", native: 'a native dialog', mui: "MUI's drawer", shadow: "a shadow DOM in an app's popup",
};
// The hosts need inline styles.
const POLICY = "default-src 'self'; style-src 'self' 'unsafe-inline'; connect-src 'self' ws://127.0.0.1:*";

let site;
before(async () => { site = await Site.start({ scenes: 'hosts', policy: POLICY }); });
after(() => site?.stop());
afterEach(async () => assert.deepEqual(await site.clear(), [], 'the browser reported problems'));

const comesIntoView = (row) => until(() => inView(row), Boolean, `${row} in view`);
const hasFocus = (locator) => locator.and(locator.page().locator(':focus')).waitFor();
const unread = async (channel) => (await site.backend.unread('ann', [channel])).unread[channel] ?? 0;

/** Returns a page with a closed host, and the channel of its room with `count` messages. */
async function prepare(scene, host, count, { at, ...options } = {}) {
  const channel = await site.room('Launch', 'ann');
  fill(channel, count);
  const page = await site.open('ann', scene, { host, channel, message: at && midOf(channel, at) }, options);
  await page.waitForFunction(() => globalThis.starling);
  return [page, channel];
}

/** Opens a host, and repeats a gesture until the oldest message is in view, which is not on the first page. */
async function scrollsUp(host, gesture, options) {
  const [page] = await prepare('inside', host, 56, options);
  await button(page, 'Open').click();
  await comesIntoView(message(page, 'No. 56:'));
  await page.getByRole('log').hover();
  await until(async () => {
    await gesture(page);
    return await message(page, 'No. 1:').count() && inView(message(page, 'No. 1:'));
  }, Boolean, 'the oldest message in view');
  return page;
}

for (const [host, name] of Object.entries(HOSTS)) {
  test(`in ${name}, swipes lead to older messages`, async () => {
    await scrollsUp(host, (page) => swipe(page, 380), PHONE);
  });

  test(`in ${name}, the wheel, writing and menus work, and Escape closes only the innermost thing`, async () => {
    const page = await scrollsUp(host, (shown) => shown.mouse.wheel(0, -900));
    await say(page, 'Hello');
    const row = page.locator('.st-main [data-own=true][data-mid]');
    await comesIntoView(row);

    /** Presses Escape, which must close one thing, and leave the focus on another. */
    async function escape(closed, focus) {
      await closed.waitFor();
      await page.keyboard.press('Escape');
      await gone(closed);
      await hasFocus(focus);
    }

    await field(page).pressSequentially('@G');
    await escape(page.getByRole('option'), field(page));
    await field(page).fill('');
    await field(page).press('ArrowUp');
    await escape(field(page, 'Edit the message'), field(page));

    const settings = button(page, 'Settings');
    await settings.click();
    await escape(button(page, 'Mute'), settings);
    await settings.click();
    await button(page, 'Mute').click();
    await hasFocus(settings);
    await settings.click();
    await button(page, 'Members').click();
    await escape(page.getByRole('dialog', { name: 'Members' }), settings);

    await act(row, 'React');
    await button(page, 'More emojis').click();
    await button(page, '😀').click();
    await button(row, '😀 1').waitFor();
    await hasFocus(row);

    await act(row, 'Reply in a thread');
    await say(page, 'Inside', 'Reply');
    const reply = page.locator('.st-thread [role=log] [data-mid]');
    await act(reply, 'React');
    await escape(button(page, 'More emojis'), reply);
    await act(reply, 'React');
    await button(page, 'More emojis').click();
    await escape(page.getByRole('searchbox'), reply);
    await act(reply, 'Delete');
    await escape(page.getByRole('alertdialog'), reply);
    await escape(field(page, 'Reply'), row);

    await page.keyboard.press('Escape');
    await gone(page.locator('.starling-room'));
  });
}

const SLOTS = { skip: !PREACT && 'only the elements have slots, which the events of React do not follow' };
test("the keyboard treats an app's nodes in a slot as part of their message", SLOTS, async () => {
  const channel = await site.room('Offers', 'sue');
  const about = await site.say(channel, 'ben', 'Any offers?');
  await site.backend.publish(channel, { type: 'offer', payload: {}, about });
  await site.say(channel, 'ben', 'Later', { about });
  const page = await site.open('sue', 'slotted');
  await button(page, 'Open').click();
  await button(page, '1 reply').click();
  await hasFocus(field(page, 'Reply'));
  const row = page.getByRole('article').filter({ has: page.locator('slot') });
  await row.focus();
  for (const next of [button(page, 'Accept'), button(page, 'Decline'), button(row, 'React')]) {
    await page.keyboard.press('Tab');
    await hasFocus(next);
  }
  await button(page, 'Accept').press('Escape');
  await gone(field(page, 'Reply'));
  await hasFocus(message(page, 'Any offers?'));
});

test('a page styles the parts in a shadow DOM with ::part', async () => {
  const channel = await site.room('Parts', 'pam');
  const about = await site.say(channel, 'pam', 'Mine');
  await site.say(channel, 'ben', '👍', { type: 'reaction', about });
  const page = await site.open('pam', 'slotted');
  await button(page, 'Open').click();
  await act(message(page, 'Mine'), 'Reply in a thread');
  await act(page.locator('.st-first').getByRole('article'), 'Delete');
  const parts = {
    sidebar: '.st-side', header: '.st-main > .st-header', 'room-entry selected': '[aria-current]', messages: '[role=log]',
    'message own': '[role=article]', 'message-body': ':has(> .st-text)', avatar: '.st-avatar', reaction: '[aria-pressed]',
    thread: 'section', composer: ':has(> textarea)', input: 'textarea', send: '[aria-label=Send]', dialog: 'dialog',
  };
  await page.addStyleTag({ content: Object.keys(parts).map((name, i) => `::part(${name}) { order: ${i + 1} }`).join('') });
  for (const [i, [name, selector]] of Object.entries(parts).entries()) {
    assert.equal(await page.locator(selector).first().evaluate((node) => getComputedStyle(node).order), `${i + 1}`, name);
  }
});

test('a hidden room reads nothing, and is shown at its latest message or where the reader was', async () => {
  const [page, channel] = await prepare('inside', 'hidden', 45);
  const toggle = () => button(page, 'Open').click();
  async function arrivesUnread(text, count) {
    for (let i = 1; i <= count; i += 1) await site.say(channel, `p${i % 2}`, `${text} ${i}.`);
    await page.waitForFunction(({ name }) => globalThis.starling.channel(name).state === 'joined', { name: channel });
    await frames(page, 40);
    assert.ok(await unread(channel) >= count);
  }

  for (const text of ['Before', 'Between']) {
    await arrivesUnread(text, 6);
    await toggle();
    await comesIntoView(message(page, `${text} 6.`));
    await until(() => unread(channel), (count) => count === 0, 'the unread messages');
    await toggle();
  }

  await toggle();
  await frames(page); // the list returns to its place when it is shown
  const row = message(page, 'No. 30:');
  await row.evaluate((node) => node.scrollIntoView({ block: 'center' }));
  await button(page, 'Latest messages').waitFor();
  const { y } = await row.boundingBox();
  await toggle();
  await site.backend.deleteMessage(channel, midOf(channel, 17));
  await arrivesUnread('Later', 3);
  await toggle();
  await button(page, '3 new messages').waitFor();
  await frames(page);
  assert.ok(Math.abs((await row.boundingBox()).y - y) < 2);
});

test("a link's message is in the middle, and stays there, in a host that was hidden or is scaled", async () => {
  for (const scale of ['1', '0.5']) {
    const [page, channel] = await prepare('inside', 'hidden', 200, { at: 100 });
    await page.locator('[data-target=true]').waitFor({ state: 'attached' });
    await page.locator('#popup').evaluate(({ style }, value) => { style.scale = value; }, scale);
    await button(page, 'Open').click();
    await site.backend.deleteMessage(channel, midOf(channel, 87));
    await message(page, 'was deleted').waitFor();
    await message(page, 'No. 70:').or(message(page, 'No. 124:')).first().waitFor();
    const middleOf = (locator) => locator.boundingBox().then(({ y, height }) => y + height / 2);
    const distance = await middleOf(message(page, 'No. 100:')) - await middleOf(page.getByRole('log'));
    assert.ok(Math.abs(distance) < 3, `${distance} px from the middle, at the scale ${scale}`);
  }
});

for (const host of ['radix', 'native', 'mui']) {
  test(`a room behind ${HOSTS[host]} reads nothing`, async () => {
    const [page, channel] = await prepare('behind', host, 1);
    await joined(page);
    await button(page, 'Open').click();
    await button(page, 'In front').focus();
    const mid = await site.say(channel, 'ben', 'Behind');
    await page.locator(`[data-mid="${mid}"]`).waitFor();
    // The client reports what was read every two seconds.
    await page.waitForTimeout(2500);
    assert.ok(await unread(channel) > 0);
    await page.keyboard.press('Escape');
    await until(() => unread(channel), (count) => count === 0, 'the unread messages');
  });
}
