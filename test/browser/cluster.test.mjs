// The page on a real cluster: actions on one gateway must be visible on another.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { after, afterEach, before, test } from 'node:test';
import {
  act, address, connected, field, launch, message, messages, newPage, own, say, screenshot, seePeople, until,
  watchPeople,
} from './lib/browser.mjs';
import { Cluster } from './lib/cluster.mjs';
import { isSubtest } from './lib/suite.mjs';

let browser;
let cluster;
let pages = [];

before(async () => {
  cluster = await Cluster.start();
  browser = await launch();
});
after(async () => {
  await browser?.close();
  const exit = await cluster?.stop();
  assert.deepEqual(exit, { code: 0, signal: null }, `starling up printed:\n${cluster?.output}`);
});
afterEach(async (t) => {
  if (isSubtest(t)) return;
  const problems = pages.flatMap((page) => page.problems);
  for (const page of pages.splice(0)) await page.context().close();
  assert.deepEqual(problems, [], 'the browser reported problems');
});

let lastChannel = 0;
const newChannel = () => `room-${lastChannel += 1}`;

async function open(name, channel, options, origin = cluster.origin) {
  const page = await newPage(browser, options);
  pages.push(page);
  await page.goto(address(origin, { name, channel }));
  await connected(page);
  return page;
}

/** Presses the button, and returns the new gateway when the old connection is closed. */
async function reconnect(page) {
  const id = () => page.locator('starling-room').evaluate(({ client }) => client.status.connId);
  const before = await id();
  await page.getByRole('button', { name: 'Reconnect' }).click();
  await until(id, (now) => now !== before && now !== '', 'a new connection');
  return connected(page);
}

/** Reconnects until the page is on a gateway that accept allows. */
async function reconnectUntil(page, accept) {
  let gateway = await connected(page);
  for (let i = 0; !accept(gateway); i += 1) {
    assert.ok(i < 30, `the page is still on ${gateway} after ${i} reconnects`);
    gateway = await reconnect(page);
  }
}

/** Two members of one channel on different gateways. */
async function pair(channel) {
  const ada = await open('Ada', channel);
  const ben = await open('Ben', channel);
  const other = await connected(ada);
  await reconnectUntil(ben, (gateway) => gateway !== other);
  for (const page of [ada, ben]) await seePeople(page, ['Ada', 'Ben']);
  return { ada, ben };
}

function seeMessage(page, text) {
  return until(() => messages(page), (list) => list.includes(text), 'messages');
}

test('links open a second person, and a second window of a member, who is listed once', async () => {
  const ada = await open('Ada', newChannel());
  const follow = async (name) => {
    const [window] = await Promise.all([ada.context().waitForEvent('page'), ada.getByRole('link', { name }).click()]);
    await connected(window);
    return window;
  };
  const other = await follow('Be a second person');
  const names = ['Ada', await other.getByLabel('You are').inputValue()];
  await seePeople(other, names);
  const departures = await watchPeople(other);
  const second = await follow('the same name');
  await say(second, 'from my second window');
  await own(ada, 'sent').filter({ hasText: 'from my second window' }).waitFor();
  await seePeople(other, names);
  await second.getByRole('link', { name: 'lunch' }).click();
  await second.getByText('1 here').waitFor();
  await say(ada, 'still here');
  await seeMessage(other, 'still here');
  assert.deepEqual(await departures(), []);
  await ada.getByRole('link', { name: 'lunch' }).click();
  await other.getByText('Ada left').waitFor();
});

/** Returns the names of a room's buttons while the mouse is on a message. */
async function buttons(page, text) {
  await message(page, text).hover();
  return page.locator('starling-room').getByRole('button')
    .evaluateAll((all) => all.map((node) => node.ariaLabel ?? node.textContent));
}

test('two people on different gateways', async (t) => {
  const channel = newChannel();
  const { ada, ben } = await pair(channel);

  await t.test('messages and typing cross between gateways', async () => {
    await field(ada).pressSequentially('Hello from');
    await ben.getByText('Ada is typing').waitFor();
    await screenshot(ben, 'cluster-typing');
    await field(ada).fill('');
    await until(() => ben.locator('.st-status').textContent(), (text) => text === '', 'typing');

    for (let i = 0; i < 3; i += 1) await say(ada, `Ada ${i}`);
    await say(ben, 'Ben answers');
    await seeMessage(ada, 'Ben answers');
    await seeMessage(ben, 'Ada 2');
    const fromAda = (await messages(ben)).filter((text) => text.startsWith('Ada'));
    assert.deepEqual(fromAda, Array.from({ length: 3 }, (_, i) => `Ada ${i}`), 'each message once, in order');
    const pending = () => own(ada, 'sending').count();
    await until(pending, (count) => count === 0, 'pending messages');
    await screenshot(ada, 'cluster-ada');
    await screenshot(ben, 'cluster-ben');
  });

  await t.test('every button of the room works without a database', async () => {
    await say(ada, 'Lunch?');
    const all = ['2 here', 'React', 'Reply in a thread', 'Edit', 'Delete', 'Add an emoji', 'Send'];
    await until(() => buttons(ada, 'Lunch?'), (names) => `${names}` === `${all}`, 'the buttons');

    await act(ben, 'Lunch?', 'React');
    await ben.getByRole('button', { name: '👍' }).click();
    await ada.getByRole('button', { name: '👍 1' }).click();
    await ben.getByRole('button', { name: '👍 2' }).click();
    await ada.getByRole('button', { name: '👍 1', pressed: true }).waitFor();

    await act(ben, 'Lunch?', 'Reply in a thread');
    await ben.getByLabel('Reply', { exact: true }).fill('Yes');
    await ben.keyboard.press('Enter');
    await ada.getByRole('button', { name: '1 reply' }).click();
    await seeMessage(ada, 'Yes');
    for (const page of [ada, ben]) await page.getByLabel('Close the thread').click();

    await act(ada, 'Lunch?', 'Edit');
    await ada.getByLabel('Edit the message').fill('Dinner?');
    await ada.keyboard.press('Enter');
    await message(ben, 'Dinner?').waitFor();
    await act(ada, 'Dinner?', 'Delete');
    await ada.locator('dialog').getByRole('button', { name: 'Delete' }).click();
    await message(ben, 'This message was deleted').waitFor();

    await ada.getByLabel('Add an emoji').click();
    await ada.locator('dialog').getByText('😃').click();
    await ada.getByLabel('Send').click();
    await seeMessage(ben, '😃');
  });

  await t.test('the two bundles at /demo/ are a client and a message list', async () => {
    await say(ada, 'before');
    await own(ada, 'sent').filter({ hasText: 'before' }).waitFor();
    await ada.evaluate(async (name) => {
      const [{ Starling }, { MessageList }] = [await import('/demo/starling.js'), await import('/demo/starling-messages.js')];
      const room = new Starling('/ws', { member: 'Cleo' }).channel(name);
      globalThis.list = new MessageList(room);
      await room.join();
      globalThis.list.send('message', { text: 'after' });
    }, channel);
    await seeMessage(ada, 'after');
    const items = () => ada.evaluate(() => globalThis.list.items.slice(-2)
      .map(({ payload, status }) => `${payload.text} ${status}`));
    await until(items, (list) => `${list}` === 'before sent,after sent', 'the list');
  });

  await t.test('a gateway that shuts down moves its clients without an interruption', async () => {
    const departures = await watchPeople(ada);
    const gateway = await connected(ben);
    process.kill(cluster.pidOf(gateway), 'SIGTERM');
    await until(() => ben.locator('#gateway').textContent(), (now) => now && now !== gateway, 'another gateway');
    await say(ada, 'did you notice?');
    await seeMessage(ben, 'did you notice?');
    await say(ben, 'no');
    await seeMessage(ada, 'no');
    assert.ok(await ben.getByText('You were disconnected').isHidden());
    assert.deepEqual(await departures(), []);
  });
});

/** Starts a single gateway with the page, until the test ends, and returns its origin. */
async function startGateway(t, ...flags) {
  const ports = ['listen', 'admin-listen', 'mesh-listen'].map((name) => `--${name}=127.0.0.1:0`);
  const env = { ...process.env, TOKEN_SECRET: 'k'.repeat(32) };
  const gateway = spawn(process.env.STARLING, ['gateway', '--demo', ...ports, ...flags], { env });
  t.after(() => gateway.kill('SIGKILL'));
  let log = '';
  gateway.stderr.on('data', (data) => { log += data; });
  await until(() => log, (text) => / clients=\S+ /.test(text), 'the address in the log');
  return `http://${log.match(/ clients=(\S+)/)[1]}`;
}

for (const [lacking, flags, offered] of [
  ['history', [], []],
  ['the right to edit', ['--set', 'history.rules=[{channels: ["*"], seconds: 60}]'], ['Reply in a thread']],
]) {
  test(`without ${lacking}, the room has no button that needs it`, async (t) => {
    const page = await open('Ada', 'lobby', {}, await startGateway(t, '--anonymous', ...flags));
    await say(page, 'hello');
    await own(page, 'sent').waitFor();
    const all = ['1 here', ...offered, 'Add an emoji', 'Send'];
    await until(() => buttons(page, 'hello'), (names) => `${names}` === `${all}`, 'the buttons');
  });
}

test('below a path prefix, the page requests nothing outside of it', async (t) => {
  const origin = await startGateway(t, '--anonymous', '--path-prefix', '/realtime');
  const page = await newPage(browser);
  pages.push(page);
  const paths = [];
  for (const type of ['request', 'websocket']) page.on(type, (request) => paths.push(new URL(request.url()).pathname));
  await page.goto(`${origin}/realtime`);
  await say(page, 'hello');
  await own(page, 'sent').waitFor();
  assert.ok(paths.includes('/realtime/ws'));
  assert.deepEqual(paths.filter((path) => !path.startsWith('/realtime')), []);
});

test('a gateway that requires tokens refuses the page, which explains that', async (t) => {
  const auth = 'auth={type: JWT, jwt: {keys: [{name: a, secretRef: {name: chat, key: TOKEN_SECRET}}]}}';
  const page = await newPage(browser);
  pages.push(page);
  await page.goto(await startGateway(t, '--secrets-from-env', '--set', auth));
  await page.locator('#problem', { hasText: 'requires a token' }).waitFor();
  assert.equal(await page.getByRole('button', { name: 'Try again' }).count(), 0);
  await screenshot(page, 'cluster-token');
});

test('the EventSource in docs/history.md gets what it missed while it was disconnected', async () => {
  const docs = readFileSync(new URL('../../docs/history.md', import.meta.url), 'utf8');
  const [, code] = docs.match(/^```js\n(const events = .*?)^```$/ms);
  const channel = newChannel();
  const page = await newPage(browser); // which reports the failed connections as problems
  await page.goto(cluster.origin);
  await page.evaluate(`
    const [received, shown] = [[], []];
    const show = ({ payload }) => shown.push(payload.text);
    const clearMessages = () => shown.push('cleared');
    ${code.replace('chat:1', channel)}
    events.addEventListener('message', ({ data }) => received.push(JSON.parse(data)));
    Object.assign(globalThis, { received, shown });
  `);
  const [{ payload: { gateway } }] = await until(() => page.evaluate('received'), ({ length }) => length, 'welcome');
  const ben = await open('Ben', channel);
  await reconnectUntil(ben, (now) => now !== gateway);
  const sees = (texts) => until(() => page.evaluate('shown'), (all) => all.join() === texts.join(), `${texts}`);

  await say(ben, 'before');
  await sees(['before']);
  await page.context().setOffline(true);
  process.kill(cluster.pidOf(gateway), 'SIGKILL');
  await say(ben, 'during 1');
  await say(ben, 'during 2');
  await until(() => own(ben, 'sending').count(), (count) => count === 0, 'pending messages');
  await sees(['before']);
  await page.context().setOffline(false);
  await sees(['before', 'during 1', 'during 2']);
  await say(ben, 'after');
  await sees(['before', 'during 1', 'during 2', 'after']);
  await page.context().close();
});
