// The Back button restores a page as it was, although the tab's later pages have changed its work and its member.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from './lib/browser.mjs';
import { badge, hasValue, useApp } from './lib/elements-site.mjs';
import { act, button, field, gone, message, say } from './lib/ui-steps.mjs';

const app = useApp();
const room = (channel) => `<starling-room token-url="/token" channel="${channel}"></starling-room>`;
const texts = async (channel) => (await app.site.backend.history(channel)).messages.map(({ payload }) => payload.text);
const leave = (page, body) => page.followLink(app.site.origin + app.add(body));

test('Chromium keeps the page, asks before a waiting message is left, and the restored page catches up', async () => {
  const { member, channel } = await app.member();
  const [next, asked] = [app.site.origin + app.add(room(channel)), []];
  const page = await app.open(member, room(channel));
  page.on('dialog', (dialog) => asked.push(dialog.type()) && dialog.accept());
  await field(page).click();
  await field(page).fill('First');
  await page.evaluate(`globalThis.isKept = true; location.href = "${next}"`);
  await page.waitForURL(next);
  await hasValue(field(page), 'First');
  await page.evaluate(() => {
    WebSocket.prototype.send = () => {};
    const { now } = Date;
    // With a connection, the page only asks about a message that has waited for a while.
    addEventListener('beforeunload', () => { Date.now = () => now() + 2_000; }, { capture: true });
  });
  await field(page).press('Enter');
  await field(page).fill('Second');
  await page.evaluate('history.back()');
  await until(() => page.evaluate('globalThis.isKept').catch(() => false), Boolean, 'the restored page');
  await hasValue(field(page), 'Second');
  await until(() => texts(channel), (all) => all.includes('First'), 'the message');
  assert.deepEqual(asked, ['beforeunload']);
});

test("a restored page has the tab's latest draft, and not one that was sent", async () => {
  const { member, channel } = await app.member();
  const page = await app.render(member, room(channel));
  await field(page).fill('First');
  await leave(page, room(channel));
  await hasValue(field(page), 'First');
  await field(page).press('Enter');
  await until(() => texts(channel), (all) => all.includes('First'), 'the message');
  await field(page).fill('Second');
  await page.goBack();
  await hasValue(field(page), 'Second');
  await page.reload();
  await hasValue(field(page), 'Second');
});

test('a restored page with only a badge sends the message that a later one has left', async () => {
  const { member, channel } = await app.member();
  const page = await app.render(member, '<starling-badge token-url="/token"></starling-badge>');
  await badge(page, 1).waitFor();
  await page.addInitScript(() => { WebSocket.prototype.send = () => {}; });
  await leave(page, room(channel));
  await say(page, 'From the tunnel');
  await page.goBack();
  await until(() => texts(channel), (all) => all.includes('From the tunnel'), 'the message');
});

test('a restored page does not connect as a member who has signed out since', async () => {
  const { member, channel } = await app.member();
  const page = await app.render(member, room(channel));
  await message(page, 'Welcome').waitFor();
  const dialed = page.sockets.length;
  await leave(page, 'Goodbye');
  await page.context().clearCookies();
  await page.goBack();
  await page.getByText('Sign in to chat.').waitFor();
  assert.equal(page.sockets.length, dialed);
});

test('a restored page does not bring back a failed message that a later one has discarded', async () => {
  const { member, channel } = await app.member();
  const page = await app.render(member, room(channel));
  await message(page, 'Welcome').waitFor();
  await page.evaluate(() => {
    const { send } = WebSocket.prototype;
    WebSocket.prototype.send = function refused(text) { send.call(this, text.replace(/("publish".*"chat:)/, '$1other')); };
  });
  await say(page, 'Oops');
  await button(page, 'Discard').waitFor();
  await leave(page, room(channel));
  await button(page, 'Discard').click();
  await page.goBack();
  await gone(message(page, 'Oops'));
  assert.doesNotMatch(await page.evaluate('JSON.stringify([sessionStorage, localStorage])'), /Oops/);
});

test('a restored page makes no waiting edit or deletion that a later one has replaced or given up', async () => {
  const { member, channel } = await app.member();
  for (const text of ['At ten', 'Keep me']) await app.site.say(channel, member, text);
  const page = await app.render(member, room(channel));
  async function edit(text) {
    await field(page, 'Edit the message').fill(text);
    await field(page, 'Edit the message').press('Enter');
  }
  await message(page, 'Keep me').waitFor();
  await page.evaluate(() => {
    const { send } = WebSocket.prototype;
    WebSocket.prototype.send = () => {};
    addEventListener('pageshow', () => { WebSocket.prototype.send = send; });
  });
  await act(message(page, 'At ten'), 'Edit');
  await edit('At eleven');
  await act(message(page, 'Keep me'), 'Delete');
  await button(page.locator('.st-confirm'), 'Delete').click();
  await leave(page, room(channel));
  await message(page, 'Keep me').getByRole('alert').getByRole('button').last().click();
  await button(message(page, 'At ten'), 'Try again').click();
  await edit('At noon');
  await until(() => texts(channel), (all) => all.includes('At noon'), 'the edit');
  await page.goBack();
  await say(page, 'Last');
  const all = await until(() => texts(channel), (now) => now.includes('Last'), 'the message');
  assert.deepEqual(all.slice(1), ['At noon', 'Keep me', 'Last']);
  await message(page, 'At noon').waitFor();
  assert.equal(await page.getByRole('alert').count(), 0);
});

test("a restored page sends its waiting messages before a later page's", async () => {
  const { member, channel } = await app.member();
  const prepare = (page) => page.addInitScript(() => {
    const { send } = WebSocket.prototype;
    WebSocket.prototype.send = () => {};
    addEventListener('pageshow', ({ persisted }) => { if (persisted) WebSocket.prototype.send = send; });
  });
  const page = await app.render(member, room(channel), { prepare });
  await say(page, 'First');
  await leave(page, room(channel));
  await say(page, 'Second');
  await page.goBack();
  const all = await until(() => texts(channel), ({ length }) => length === 3, 'the messages');
  assert.deepEqual(all.slice(1), ['First', 'Second']);
});

test("a restored page of the previous member shows nothing, and erases neither the next one's draft nor their waiting message", async () => {
  const { member, channel } = await app.member();
  await app.site.backend.setMembership(channel, 'zed', {});
  const prepare = (page) => page.addInitScript(() => {
    if (performance.getEntriesByType('navigation')[0].type !== 'reload') WebSocket.prototype.send = () => {};
    addEventListener('pagehide', () => { globalThis.fetch = () => new Promise(() => {}); });
  });
  const page = await app.render(member, room(channel), { prepare });
  await field(page).fill('Previous');
  await app.site.signIn(page, 'zed');
  await leave(page, room(channel));
  await say(page, 'Waiting');
  await field(page).fill('Next');
  await page.goBack();
  assert.deepEqual([await field(page).count(), await page.getByText('Welcome').count()], [0, 0]);
  await page.reload();
  await message(page, 'Welcome').waitFor();
  await hasValue(field(page), 'Next');
  assert.doesNotMatch(await page.evaluate('JSON.stringify([sessionStorage, localStorage])'), /Previous/);
  await until(() => texts(channel), (all) => all.includes('Waiting'), 'the message');
});

test('a restored page that had been disconnected does not bring back a draft that a later one has sent', async () => {
  const { member, channel } = await app.member();
  const page = await app.render(member, room(channel));
  await message(page, 'Welcome').waitFor();
  await field(page).fill('Unfinished');
  await page.context().clearCookies();
  await app.site.backend.disconnect(member);
  await button(page.locator('.starling-composer'), 'Try again').click();
  await page.getByText('Sign in to chat.').waitFor();
  await app.site.signIn(page, member);
  await leave(page, room(channel));
  await hasValue(field(page), 'Unfinished');
  await field(page).press('Enter');
  await until(() => texts(channel), (all) => all.includes('Unfinished'), 'the message');
  await field(page).fill('Later');
  await page.goBack();
  await hasValue(field(page), 'Later');
});
