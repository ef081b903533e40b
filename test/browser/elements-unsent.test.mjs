// What a person has written is sent once, or they are told: when their session ends, they leave, or copy the tab.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from './lib/browser.mjs';
import { connections, hasValue, signedOut, stored, useApp } from './lib/elements-site.mjs';
import { act, audit, button, field, gone, joined, message, say } from './lib/ui-steps.mjs';

const app = useApp();
const HOUR = 3_600_000;
const element = (kind, channel, tokenUrl = '/token') => (
  `<starling-${kind} token-url="${tokenUrl}" channel="${channel}"></starling-${kind}>`);
const navigate = (page) => page.evaluate('history.pushState(null, "", location.href)');
const wouldAsk = (page) => page.evaluate(() => !dispatchEvent(new Event('beforeunload', { cancelable: true })));

/** Opens a room whose line is down until `up` is called. `sent` returns what the member has published. */
async function offline(tokenUrl) {
  const { member, channel } = await app.member();
  let isDown = true;
  const route = (socket) => (isDown ? socket.close() : socket.connectToServer());
  const prepare = (page) => page.context().routeWebSocket(/ws/, route);
  const page = await app.render(member, element('room', channel, tokenUrl), { prepare });
  const sent = async () => (await app.site.backend.history(channel)).messages
    .filter(({ from }) => from === member).map(({ payload }) => payload.text);
  return { page, member, sent, up: () => (isDown = false) };
}

async function write(page) {
  await say(page, 'Secret message');
  await field(page).fill('Secret draft');
  await until(() => stored(page), (all) => /Secret draft/.test(all) && /Secret message/.test(all), 'the storage');
}

for (const [answer, path] of [['a 401', '/token'], ['a redirect', '/token/json']]) {
  test(`after ${answer}, drafts and waiting messages are hidden, and return with their member`, async () => {
    const { page, member, sent, up } = await offline(path);
    await write(page);
    await page.context().clearCookies();
    await navigate(page);
    await signedOut(page);
    assert.deepEqual([await page.getByText('Secret').count(), await wouldAsk(page)], [0, false]);
    if (answer === 'a 401') await page.reload().then(() => signedOut(page));
    up();
    assert.deepEqual(await sent(), []);
    // Nothing tells the page that the route works again.
    await app.site.signIn(page, member);
    await page.clock.runFor(3_000);
    await hasValue(field(page), 'Secret draft');
    assert.deepEqual(await until(sent, ({ length }) => length > 0, 'the message'), ['Secret message']);
  });
}

for (const [name, end] of Object.entries({
  'an hour': (page) => page.clock.fastForward(HOUR),
  'an hour on other pages': async (page, member) => {
    await page.clock.setSystemTime(Date.now() + HOUR);
    await app.site.signIn(page, member);
    await page.reload();
    await hasValue(field(page), '');
    await message(page, 'Secret message').waitFor();
  },
  'an hour with another member': async (page) => {
    await app.site.signIn(page, (await app.member()).member);
    await hasValue(field(page), '');
    assert.equal(await page.getByText('Secret').count(), 0);
    await page.clock.setSystemTime(Date.now() + HOUR + 60_000);
    await navigate(page);
  },
  'signOut()': (page) => app.call(page, 'signOut'),
})) {
  test(`a hidden draft is erased after ${name}`, async () => {
    const { page, member } = await offline();
    await write(page);
    await page.context().clearCookies();
    await navigate(page);
    await signedOut(page);
    assert.match(await stored(page), /Secret/);
    await end(page, member);
    await until(() => stored(page), (all) => !all.includes('Secret draft'), 'the storage');
    await until(() => stored(page), (all) => all.includes('Secret message') === (name !== 'signOut()'), 'the message');
    await connections(page, 0);
  });
}

test('the browser asks before a tab with a waiting message is closed, but not for a draft or after a sign-out', async () => {
  const { page } = await offline();
  await field(page).fill('A draft');
  assert.equal(await wouldAsk(page), false);
  await page.clock.setFixedTime(Date.now()); // Without a connection, it asks at once.
  await say(page, 'See you at six');
  assert.equal(await wouldAsk(page), true);
  await app.call(page, 'signOut');
  assert.equal(await wouldAsk(page), false);
});

test('the browser asks before a link ends an upload, and the closed popup then says that something was not sent', async () => {
  const { member, channel } = await app.member();
  const prepare = (page) => page.route(/v1\/files/, () => {});
  const page = await app.render(member, element('popup', channel), { prepare });
  await button(page, 'Open the chat').click();
  await joined(page);
  await page.locator('input[type=file]').setInputFiles({ name: 'a.txt', mimeType: 'text/plain', buffer: Buffer.from('Hi') });
  await say(page, 'Here is the receipt');
  assert.equal(await wouldAsk(page), true);
  await page.goto(page.url());
  const notice = page.getByRole('alert').filter({ hasText: /^Not sent$/ });
  await notice.waitFor();
  assert.equal(await wouldAsk(page), false);
  await audit(page, 'popup-not-sent');
  await button(page, 'Open the chat').click();
  await button(message(page, 'Here is the receipt'), 'Discard').click();
  await button(page, 'Close the chat').click();
  await button(page, 'Open the chat').waitFor();
  await gone(notice);
});

test("a closed tab's messages are sent in order by one of the next two", async () => {
  const { page, sent, up } = await offline();
  for (const text of ['One', 'Two']) await say(page, text);
  const [context, address] = [page.context(), page.url()];
  await page.close();
  const tabs = [await context.newPage(), await context.newPage()];
  for (const tab of tabs) await tab.goto(address).then(() => message(tab, 'Two').waitFor());
  await say(tabs[1], 'Three');
  up();
  for (const tab of tabs) await tab.evaluate('dispatchEvent(new Event("online"))');
  await until(() => stored(tabs[0]), (all) => !all.includes('unsent'), 'the storage');
  assert.deepEqual(await sent(), ['One', 'Two', 'Three']);
  for (const tab of tabs) await until(() => message(tab, 'Two').count(), (count) => count === 1, 'one row');
});

/** Opens an element whose line is cut from `down` until `up`. */
async function interruptible(kind) {
  const { member, channel, mid } = await app.member();
  let sockets = [];
  const route = (socket) => (sockets ? sockets.push(socket) && socket.connectToServer() : socket.close());
  const prepare = (page) => page.routeWebSocket(/ws/, route);
  const page = await app.render(member, element(kind, channel), { prepare });
  async function down() {
    const open = sockets;
    sockets = undefined;
    for (const socket of open) await socket.close();
  }
  async function up() {
    sockets = [];
    await page.evaluate('dispatchEvent(new Event("online"))');
  }
  return { page, member, channel, mid, down, up };
}

/** Shows a member's own messages, and cuts the line until `up` is called. With `inThread`, they are replies. */
async function regretting(kind, { inThread = false } = {}) {
  const { page, member, channel, mid, down, up } = await interruptible(kind);
  const mids = [];
  for (const text of ['One', 'Oops', 'Three']) mids.push(await app.site.say(channel, member, text, inThread && { about: mid }));
  if (kind === 'popup') await button(page, 'Open the chat').click();
  if (inThread) await button(page, '3 replies').click();
  await message(page, 'Oops').waitFor();
  await down();
  await act(message(page, 'Oops'), 'Delete');
  await button(page.locator('.st-confirm'), 'Delete').click();
  await gone(message(page, 'Oops'));
  const isDeleted = async () => (await app.site.backend.history(channel)).messages.every((one) => one.mid !== mids[1]);
  return { page, member, channel, mids, up, isDeleted };
}

test('the browser asks before a waiting deletion is lost, and it is sent although its element is removed', async () => {
  const { page, up, isDeleted } = await regretting('room');
  await page.locator('starling-room').evaluate((room) => room.remove());
  await page.clock.runFor(5_000);
  assert.equal(await wouldAsk(page), true);
  await up();
  await until(isDeleted, Boolean, 'the deletion');
  await until(() => wouldAsk(page), (asks) => !asks, 'the question');
});

test("the next tab says that a closed one's deletion was not made", async () => {
  const { page, isDeleted } = await regretting('room');
  const [next, address] = [await page.context().newPage(), page.url()];
  await page.close();
  await next.goto(address);
  await message(next, 'Oops').getByText(/^Not deleted/).waitFor();
  await button(message(next, 'Oops'), 'Try again').click();
  await until(isDeleted, Boolean, 'the deletion');
  await until(() => stored(next), (all) => !all.includes('change '), 'the storage');
});

test('a block or a report fails at once without a connection, so none is made after Cancel', async () => {
  const { page, down } = await interruptible('room');
  await message(page, 'Welcome to Launch').waitFor();
  await joined(page);
  await down();
  await page.getByText(/^You are offline/).waitFor();
  for (const [action, confirm] of [['Block Ben', 'Block'], ['Report', 'Report']]) {
    await act(message(page, 'Welcome to Launch'), action);
    const dialog = page.locator('.st-confirm, .st-reporting');
    await button(dialog, confirm).click();
    await dialog.getByText('The server has not answered').waitFor();
    await button(dialog, 'Cancel').click();
  }
});

test('a closed popup says that a deletion has failed, and its room leads to the thread', async () => {
  const { page, up, isDeleted } = await regretting('popup', { inThread: true });
  await button(page, 'Close the chat').click();
  await page.clock.fastForward(120_000);
  await page.getByRole('alert').filter({ hasText: /^Not sent$/ }).waitFor();
  await up();
  await button(page, 'Open the chat').click();
  await button(page, 'Not deleted').waitFor();
  await audit(page, 'popup-not-deleted');
  await button(page, 'Not deleted').click();
  await button(message(page, 'Oops'), 'Try again').click();
  await until(isDeleted, Boolean, 'the deletion');
});

test('a failed deletion is forgotten once another device has made it, also among other deleted messages', async () => {
  const { page, member, channel, mids, up } = await regretting('chat');
  const phone = await app.site.join(member, channel);
  for (const mid of mids) await phone.delete(mid);
  await page.reload();
  await until(() => stored(page), (all) => all.includes('reloaded'), 'the failure');
  await up();
  await page.locator('.st-run').waitFor();
  await gone(page.getByText('Not deleted'));
});

test('a member who was removed meanwhile learns that their deletion has failed', async () => {
  const { page, member, channel, up } = await regretting('room');
  await app.site.backend.removeMembership(channel, member);
  await up();
  await page.getByText('This room is private').waitFor();
  await page.getByText('Not deleted: You may not do this here.').waitFor();
  await button(page, 'Close').click();
  await gone(page.getByText('Not deleted'));
});

for (const [name, interrupt] of Object.entries({
  'a reload': (page) => page.reload(),
  'minutes offline': (page) => page.clock.fastForward(300_000),
})) {
  test(`a reaction that is taken back offline goes after ${name}`, async () => {
    const { page, member, channel, mid, down, up } = await interruptible('room');
    await app.site.backend.publish(channel, { type: 'reaction', from: member, about: mid, payload: { text: '🎉' } });
    await button(page, '🎉 1').waitFor();
    await down();
    await button(page, '🎉 1').click();
    await gone(button(page, '🎉 1'));
    assert.equal(await wouldAsk(page), false);
    await interrupt(page);
    await field(page).waitFor();
    await up();
    const history = async () => (await app.site.backend.history(channel)).messages;
    await until(history, (all) => all.every(({ type }) => type !== 'reaction'), 'the reaction');
    await message(page, 'Welcome').waitFor();
    await gone(button(page, '🎉 1'));
    await until(() => stored(page), (all) => all.includes('"changes\\":[]'), 'the storage');
  });
}

test("frames of one origin keep each other's drafts, and bring back none that was sent", async () => {
  const { member, channel } = await app.member();
  const page = await app.render(member, element('room', channel));
  const inner = page.context().newPage(page.sessionItems);
  const reload = () => Promise.all([page.reload(), inner.reload()]);
  await inner.goto(app.site.origin + app.add(element('room', await app.site.room('Framed', member))));
  await field(inner).waitFor();
  await field(page).fill('Outer');
  await field(inner).fill('Inner');
  await reload();
  await hasValue(field(page), 'Outer');
  await hasValue(field(inner), 'Inner');
  await field(page).press('Enter');
  await page.locator('.st-message[data-own=true][data-status=sent]').waitFor();
  await field(inner).fill('Inner, later');
  await reload();
  await hasValue(field(inner), 'Inner, later');
  await hasValue(field(page), '');
});
