// The elements only mark as read what the member has chosen to look at, and say when a session has ended.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from './lib/browser.mjs';
import { badge, emitted, useApp } from './lib/elements-site.mjs';
import { PHONE } from './lib/ui-site.mjs';
import { audit, button, entry, field, gone, message, say } from './lib/ui-steps.mjs';

const app = useApp();
const CHAT = '<starling-chat token-url="/token"></starling-chat>';
const ENDED = 'You are signed out. Sign in again to continue.';

/** Records the channels that a page marks as read. */
function reads() {
  const channels = [];
  const record = ({ payload }) => /"type":"read"/.test(payload) && channels.push(JSON.parse(payload).payload.channel);
  return [channels, (page) => page.on('websocket', (socket) => socket.on('framesent', record))];
}

test('a reload returns to the open room, and a room that the chat opens stays unread until it is used', async () => {
  const { member, channel } = await app.member('First');
  const latest = await app.site.room('Latest', member);
  await app.site.say(latest, 'ben', 'Another customer');
  const [marked, prepare] = reads();
  const page = await app.render(member, CHAT, { prepare });
  await message(page, 'Another customer').waitFor();
  await app.site.say(latest, 'ben', 'Hello?');
  await badge(entry(page, /Latest/), 2).waitFor();
  await entry(page, /First/).click();
  await until(() => marked.length, Boolean, 'a read');

  await page.reload();
  await message(page, 'Welcome to First').waitFor();
  await app.site.say(channel, 'ben', 'Still there?');
  await message(page, 'Still there?').waitFor();
  await badge(entry(page, /First/), 1).waitFor();
  assert.deepEqual(marked, [channel]);
  await field(page).click();
  await until(() => marked.length, (count) => count > 1, 'a read');
  assert.deepEqual(new Set(marked), new Set([channel]));
});

test('on a phone, a reload returns to the room, but a link to the page leads to the list', async () => {
  const page = await app.open((await app.member()).member, CHAT, { browser: PHONE });
  await entry(page, /Launch/).click();
  await message(page, 'Welcome').waitFor();
  await page.reload();
  await message(page, 'Welcome').waitFor();
  const address = page.url();
  await page.goto(app.site.origin + app.add(''));
  await page.goto(address);
  await entry(page, /Launch/).waitFor();
});

test('a window without the focus marks nothing as read until it has it again', async () => {
  const { member, channel } = await app.member();
  const [marked, record] = reads();
  // Playwright gives each page the focus.
  const prepare = (page) => record(page).addInitScript(() => { document.hasFocus = () => Boolean(globalThis.isFocused); });
  const page = await app.render(member, CHAT.replace('>', ` channel="${channel}">`), { prepare });
  await message(page, 'Welcome').waitFor();
  await app.site.say(channel, 'ben', 'Second');
  await badge(entry(page, /Launch/), 2).waitFor();
  assert.deepEqual(marked, []);
  await page.evaluate('globalThis.isFocused = true; dispatchEvent(new Event("focus"))');
  await until(() => marked.length, Boolean, 'a read');
});

for (const isOpen of [true, false]) {
  test(`when the session ends, ${isOpen ? 'an open popup says so' : 'a closed popup shows its waiting message'}`, async () => {
    const { member, channel } = await app.member();
    const prepare = (page) => page.routeWebSocket(/ws/, (socket) => socket.close());
    const page = await app.render(member, `<starling-popup token-url="/token" channel="${channel}"></starling-popup>`, { prepare });
    await button(page, 'Open the chat').click();
    await (isOpen ? field(page).fill('Secret') : say(page, 'Secret').then(() => button(page, 'Close the chat').click()));
    await page.context().clearCookies();
    await app.call(page, 'signIn');
    await emitted(page, 'unread', ({ unread }) => unread === 0);
    if (!isOpen) {
      await page.getByRole('status').filter({ hasText: 'Not sent yet' }).waitFor();
      await audit(page, 'popup-waiting');
      await button(page, 'Open the chat').click();
    }
    await page.getByRole('alert').getByText(ENDED).waitFor();
    assert.equal(await page.getByText('Secret').count(), 0);
    await audit(page, 'popup-session-ended');
    if (!isOpen) await app.call(page, 'signOut');
    await button(page, 'Close the chat').click();
    await gone(button(page, 'Open the chat'));
  });
}
