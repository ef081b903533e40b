// The message history in the chat: after a reload, when scrolling up and after a gap.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { address, connected, message, messages, say, until } from './lib/browser.mjs';
import { suite } from './lib/suite.mjs';

const it = suite();
const range = (first, last) => Array.from({ length: last - first + 1 }, (_, i) => first + i);
const texts = (first, last) => range(first, last).map((n) => `line ${n}`);
const event = (n) => ({
  type: 'chat', channel: 'lobby', from: n % 2 ? 'Ada' : 'Ben', mid: `m-${n}`, payload: { text: `line ${n}` }, ts: n * 1_000,
});
const pageOf = (first, last) => ({ channel: 'lobby', messages: range(first, last).map(event), more: first > 1 });
const shows = (page, want) => until(() => messages(page), (list) => `${list}` === `${want}`, `the line ${want.at(-1)}`);
const scrollToTop = (page) => page.locator('#log').evaluate((log) => { log.scrollTop = 0; });

test('the page shows the latest messages, older ones when scrolling up, and all that have followed after a gap', async () => {
  it.fake.answers.delete('history');
  const { page, conn } = await it.joined();
  const latest = await conn.received('history');
  assert.equal(latest.payload.limit, 50);
  conn.reply(latest, pageOf(101, 150));
  await shows(page, texts(101, 150));

  const top = () => message(page, 'line 105').evaluate((node) => node.getBoundingClientRect().top);
  await scrollToTop(page);
  const request = await conn.received('history', 1);
  assert.equal(request.payload.before, 'm-101');
  const before = await top();
  conn.reply(request, pageOf(51, 100));
  await shows(page, texts(51, 150));
  assert.ok(Math.abs(await top() - before) < 2, 'the visible messages must stay in place');

  it.fake.answers.delete('publish');
  await say(page, 'accepted');
  await say(page, 'waiting');
  await conn.received('publish', 1);
  conn.socket.terminate();
  const second = await it.fake.conn(1);
  second.event('m-a', 'Ada', { text: 'accepted' });
  second.reply(await second.received('publish'), { mid: 'm-a' });
  // The reply may name a copy of a retried message, so the list begins to load again.
  const newest = pageOf(201, 250);
  newest.messages.push({ ...event(251), mid: 'm-a', payload: { text: 'accepted' } });
  for (const index of [0, 1]) second.reply(await second.received('history', index), newest);
  second.reply(await second.received('history', 2), pageOf(41, 200));
  await shows(page, [...texts(51, 250), 'accepted', 'waiting']);
  second.reply(await second.received('publish', 1), { mid: 'm-b' });
  await until(() => page.locator('.message[data-state="sending"]').count(), (count) => count === 0, 'messages on their way');
  assert.ok(await page.getByText('You were disconnected').isHidden(), 'nothing is missing');
});

test('without history, the messages stay after a gap, which is shown', async () => {
  const { page, conn } = await it.joined();
  for (const n of range(1, 40)) conn.event(`m-${n}`, 'Ben', { text: `line ${n}` });
  await shows(page, texts(1, 40));
  await scrollToTop(page);
  conn.socket.terminate();
  await page.getByText('You were disconnected').waitFor();
  assert.deepEqual(await messages(page), texts(1, 40));
  assert.equal((await it.fake.conn(1)).all('history').length, 1);
  assert.ok(await page.locator('#notice').isHidden());
});

test('the page opens at the first unread message, and marks messages as read when they are seen', async () => {
  it.fake.messages = range(1, 50).map(event);
  it.fake.read = 'm-19';
  const { page, conn } = await it.joined();
  await page.locator('.new').waitFor();
  const next = await page.locator('.new + .message .text').textContent();
  assert.equal(next, 'line 20');
  assert.ok(await page.locator('.new').evaluate((node) => node.getBoundingClientRect().top < 300), 'it must be at the top');
  assert.equal(conn.all('read').length, 0);
  await page.getByRole('button', { name: 'Latest messages' }).click();
  assert.equal((await conn.received('read')).payload.mid, 'm-50');
  assert.ok(await page.locator('.new').count(), 'the line stays until the user writes');
  await say(page, 'hello');
  await until(() => page.locator('.new').count(), (count) => count === 0, 'the line');
});

test('a click on a quote shows the quoted message, and loads it if necessary', async () => {
  it.fake.answers.delete('history');
  const page = await it.page();
  await page.goto(address(it.fake.origin, { name: 'Ada', channel: 'lobby' }));
  const conn = await it.fake.conn(0);
  const reply = { ...event(150), payload: { text: 'yes', replyTo: 'm-3' } };
  conn.reply(await conn.received('history'), { channel: 'lobby', messages: [...range(101, 149).map(event), reply], more: true });
  await connected(page);
  await page.getByRole('button', { name: 'Show the earlier message' }).click();
  conn.reply(await conn.received('history', 1), pageOf(51, 100));
  conn.reply(await conn.received('history', 2), pageOf(1, 50));
  await until(() => page.evaluate(() => document.activeElement.querySelector('.text')?.textContent),
    (text) => text === 'line 3', 'the focus on the message');
  assert.ok(await message(page, /^.*line 3$/).evaluate((node) => node.getBoundingClientRect().top > 100));
});
