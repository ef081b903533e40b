// Whose chat the elements show, across navigations, tabs and failures.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from './lib/browser.mjs';
import { badge, connections, emitted, hasValue, signedOut, stored, useApp } from './lib/elements-site.mjs';
import { button, entry, field, gone, message, say } from './lib/ui-steps.mjs';

const app = useApp();
const CHAT = '<starling-chat token-url="/token"></starling-chat>';
const BADGE = '<starling-badge token-url="/token"></starling-badge>';
const forgets = (page) => until(() => stored(page), (all) => !all.includes('Secret'), 'the storage');

async function draft(page) {
  await field(page).fill('Secret draft');
  await until(() => stored(page), (all) => all.includes('Secret'), 'the storage');
}

/** Turbo and htmx replace an element, or keep it and send an event. elements-sites.test.mjs has the real ones. */
const NAVIGATIONS = {
  'that replaces the element': (chat) => chat.replaceWith(chat.cloneNode()),
  'that keeps the element': (chat) => chat.dispatchEvent(new Event('turbo:render', { bubbles: true })),
};
for (const [name, navigation] of Object.entries(NAVIGATIONS)) {
  test(`a draft survives a navigation ${name}, but not its member`, async () => {
    const [ann, cy] = [await app.member('Private'), await app.member('Public')];
    const page = await app.render(ann.member, CHAT);
    const navigate = () => page.locator('starling-chat').evaluate(navigation);
    await message(page, 'Private').waitFor();
    const dialed = page.sockets.length;
    await draft(page);
    await navigate();
    await page.clock.runFor(2_000);
    await hasValue(field(page), 'Secret draft');
    assert.equal(page.sockets.length, dialed);

    await app.site.signIn(page, cy.member);
    await navigate();
    await message(page, 'Public').waitFor();
    assert.deepEqual([await page.getByText('Private').count(), await field(page).inputValue()], [0, '']);
    await forgets(page);
    await connections(page, 1);

    await draft(page);
    await page.context().clearCookies();
    await navigate();
    await signedOut(page);
    assert.equal(await field(page).count(), 0);
    await connections(page, 0);
  });
}

test('a new element shows nothing until the token route has said who is signed in', async () => {
  const { member } = await app.member('Private');
  const page = await app.render(member, CHAT);
  await message(page, 'Private').waitFor();
  const held = [];
  await page.route(/token/, (route) => held.push(route));
  await page.locator('starling-chat').evaluate((chat) => chat.replaceWith(chat.cloneNode()));
  await until(() => held.length, Boolean, 'a request');
  await page.getByRole('status', { name: 'Loading…' }).waitFor();
  assert.equal(await page.getByText('Private').count(), 0);
  await held[0].fulfill({ status: 401 });
  await signedOut(page);
});

test('a failing token route signs nobody out, and is asked again', async () => {
  const { member } = await app.member();
  const fail = (page) => page.route(/token/, (route) => route.fulfill({ status: 503 }));
  const page = await app.render(member, CHAT, { prepare: fail });
  assert.match(await emitted(page, 'error'), /token-url has answered 503/);
  await page.getByText("The chat can't be loaded right now.").waitFor();
  await page.unrouteAll();
  await draft(page);
  await fail(page);
  await page.evaluate('events = []; history.pushState(null, "", "/next")');
  await emitted(page, 'error');
  await hasValue(field(page), 'Secret draft');
  await page.context().clearCookies();
  await page.unrouteAll();
  await signedOut(page);
});

test('the chat works where storage is denied, as in Firefox with cookies blocked', async () => {
  const prepare = (page) => page.addInitScript(() => {
    const get = () => { throw new DOMException('The operation is insecure.', 'SecurityError'); };
    for (const name of ['localStorage', 'sessionStorage', 'BroadcastChannel']) Object.defineProperty(globalThis, name, { get });
  });
  const page = await app.render((await app.member()).member, CHAT, { prepare });
  await say(page, 'Hello');
  await emitted(page, 'sent');
});

test('a window that stays visible notices a sign-out when it gets the focus', async () => {
  const page = await app.render((await app.member()).member, CHAT);
  await message(page, 'Welcome').waitFor();
  await page.context().clearCookies();
  await page.evaluate('dispatchEvent(new Event("focus"))');
  await signedOut(page);
});

test('another tab\'s sign-in hides the chat while the token route fails, and a page that names its member stays theirs', async () => {
  const [ann, cy] = [await app.member('Private'), await app.member('Public')];
  const page = await app.render(ann.member, CHAT);
  const [named, other] = [await page.context().newPage(), await page.context().newPage()];
  await named.goto(app.site.origin + app.add(CHAT.replace('>', ` member="${ann.member}">`)));
  for (const tab of [page, named]) await message(tab, 'Private').waitFor();
  await page.route(/token/, (route) => route.fulfill({ status: 500 }));
  await app.site.signIn(page, cy.member);
  await other.goto(page.url());
  await Promise.all([signedOut(named), gone(field(page)), gone(message(page, 'Private')), connections(page, 0)]);
  await page.unrouteAll();
  await page.evaluate('dispatchEvent(new Event("focus"))');
  await message(page, 'Public').waitFor();
  assert.equal(await named.getByText('Public').count(), 0);
});

for (const who of ['the chat', 'the member']) {
  test(`after a brief 401, the room that ${who} had opened returns, but not for another member`, async () => {
    const [{ member, channel }, cy] = [await app.member('First'), await app.member('Public')];
    const second = await app.site.room('Second', member);
    await app.site.say(second, 'ben', 'In the second');
    const page = await app.render(member, CHAT);
    await message(page, 'In the second').waitFor();
    if (who === 'the member') await entry(page, /First/).click();
    await draft(page);
    async function interrupt(next) {
      await page.context().clearCookies();
      await app.call(page, 'signIn');
      await signedOut(page);
      assert.equal(await page.locator('starling-chat').evaluate(({ place }) => place), undefined);
      await app.site.say(who === 'the member' ? second : channel, 'ben', 'Meanwhile');
      await app.site.signIn(page, next);
      await app.call(page, 'signIn');
    }
    await interrupt(member);
    await hasValue(field(page), 'Secret draft');
    await interrupt(cy.member);
    await message(page, 'Public').waitFor();
  });
}

test('a page that signs out while it loads shows that', async () => {
  const { member } = await app.member();
  const prepare = (page) => page.addInitScript('document.readyState = "interactive"');
  const page = await app.render(member, CHAT, { prepare });
  await app.call(page, 'signOut');
  await page.evaluate('document.readyState = "complete"');
  await signedOut(page);
});

test('code signs out and in, in all tabs', async () => {
  const { member } = await app.member();
  const page = await app.render(member, `${CHAT}<starling-popup></starling-popup>`);
  const other = await page.context().newPage();
  await other.goto(page.url());
  for (const tab of [page, other]) await draft(tab);
  await app.call(page, 'signOut');
  for (const tab of [page, other]) await Promise.all([signedOut(tab), forgets(tab), gone(button(tab, 'Open the chat'))]);
  await connections(page, 0);
  await app.call(page, 'signIn');
  for (const tab of [page, other]) await hasValue(field(tab), '');
});

test("a page with only a badge deletes the previous member's drafts", async () => {
  const [ann, cy] = [await app.member(), await app.member()];
  const page = await app.render(ann.member, CHAT);
  await draft(page);
  await page.reload();
  await hasValue(field(page), 'Secret draft');
  await app.site.signIn(page, cy.member);
  await page.goto(app.site.origin + app.add(BADGE));
  await badge(page, 1).waitFor();
  await forgets(page);
});

const LEAVING = {
  'its element is removed': (page) => page.locator('starling-room').evaluate((room) => room.remove()).then(() => page.clock.runFor(1_500)),
  'the next page only has a badge': (page) => page.goto(app.site.origin + app.add(BADGE)),
};
for (const [name, leave] of Object.entries(LEAVING)) {
  test(`a waiting message is sent although ${name}`, async () => {
    const { member, channel } = await app.member();
    let isDown = true;
    const prepare = (page) => page.routeWebSocket(/ws/, (socket) => (isDown ? socket.close() : socket.connectToServer()));
    const page = await app.render(member, `<starling-room token-url="/token" channel="${channel}"></starling-room>`, { prepare });
    await say(page, 'From the tunnel');
    await leave(page);
    isDown = false;
    await emitted(page, 'sent');
    const { messages } = await app.site.backend.history(channel);
    assert.deepEqual(messages.filter(({ from }) => from === member).map(({ payload }) => payload.text), ['From the tunnel']);
  });
}

test('a route may answer JSON, and redirect to a sign-in page', async () => {
  const page = await app.render('', '<starling-chat token-url="/token/json"></starling-chat>');
  await signedOut(page);
  await app.site.signIn(page, (await app.member()).member);
  await app.call(page, 'signIn');
  await message(page, 'Welcome').waitFor();
});

test('a property takes getToken, or a client that stays open', async () => {
  const { member } = await app.member();
  const page = await app.render(member, '<starling-chat></starling-chat>');
  assert.equal(await emitted(page, 'error'), 'configure: no token: set token-url, getToken or client');
  const chat = page.locator('starling-chat');
  await chat.evaluate((node) => { node.getToken = () => null; });
  await signedOut(page);
  await chat.evaluate((node) => { node.getToken = async () => (await fetch('/token')).text(); });
  await message(page, 'Welcome').waitFor();
  await chat.evaluate(async (node, script) => {
    const { Starling } = await import(script);
    node.client = globalThis.own = new Starling(new URL('ws', script), { getToken: node.getToken });
  }, app.script);
  await page.waitForFunction(() => globalThis.own.status.phase === 'online');
  await say(page, 'With my client');
  await emitted(page, 'sent');
  await connections(page, 1);
  await chat.evaluate((node) => node.remove());
  await page.clock.runFor(1_500);
  assert.equal(await page.evaluate('own.status.phase'), 'online');
});

test('markup can neither choose the gateway, nor take tokens from elsewhere', async () => {
  const { member } = await app.member();
  const other = app.site.origin.replace('127.0.0.1', 'localhost');
  const page = await app.render(member, `<starling-chat url="${other}" token-url="${other}/token"></starling-chat>`);
  assert.match(await emitted(page, 'error'), /token-url must have the page's origin/);
  await page.locator('starling-chat').evaluate((chat) => chat.setAttribute('token-url', '/token'));
  await message(page, 'Welcome').waitFor();
  assert.deepEqual(new Set(page.sockets.map((socket) => new URL(socket.url()).host)), new Set([new URL(app.script).host]));
  await page.evaluate(() => document.body.appendChild(document.createElement('starling-badge')).setAttribute('token-url', '/upload'));
  await emitted(page, 'error', (text) => text.includes('token-url must be the same'));
});
