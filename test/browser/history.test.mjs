// The message history in the chat: after a reload, when scrolling up and after a gap.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { message, messages, own, say, until } from './lib/browser.mjs';
import { suite } from './lib/suite.mjs';

const it = suite();
const range = (first, last) => Array.from({ length: last - first + 1 }, (_, i) => first + i);
const texts = (first, last) => range(first, last).map((n) => `line ${n}`);
const event = (n) => ({
  type: 'message', channel: 'lobby', from: n % 2 ? 'Ada' : 'Ben', mid: `m-${n}`, payload: { text: `line ${n}` }, ts: n * 1_000,
});
const pageOf = (first, last) => ({ channel: 'lobby', messages: range(first, last).map(event), more: first > 1 });
/** The room only draws some of a long list, so this waits for at least 40 messages from its end. */
const shows = (page, want) => until(() => messages(page),
  (list) => list.length >= 40 && `${list}` === `${want.slice(-list.length)}`, `the line ${want.at(-1)}`);
const scrollToTop = (page) => page.getByRole('log', { name: 'Messages' }).evaluate((log) => { log.scrollTop = 0; });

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
  await until(() => messages(page), (list) => `${list}`.includes(`${texts(90, 120)}`), 'the lines around the reader');
  assert.ok(Math.abs(await top() - before) < 2, 'the visible messages must stay in place');

  it.fake.answers.delete('publish');
  await say(page, 'accepted');
  await say(page, 'waiting');
  await conn.received('publish');
  conn.socket.terminate();
  const second = await it.fake.conn(1);
  second.event('m-a', 'Ada', { text: 'accepted' });
  second.reply(await second.received('publish'), { mid: 'm-a' });
  const newest = pageOf(201, 250);
  newest.messages.push({ ...event(251), mid: 'm-a', payload: { text: 'accepted' } });
  // The reply may name a copy of a retried message, so the list may ask for the latest ones again.
  for (let n = 0, older; !older; n += 1) {
    const next = await second.received('history', n);
    older = next.payload.before;
    second.reply(next, older ? pageOf(41, 200) : newest);
  }
  await shows(page, [...texts(51, 250), 'accepted', 'waiting']);
  second.reply(await second.received('publish', 1), { mid: 'm-b' });
  await until(() => own(page, 'sending').count(), (count) => count === 0, 'messages on their way');

  const seen = new Set();
  await until(async () => {
    for (const text of await messages(page)) seen.add(text);
    await scrollToTop(page);
    return texts(51, 250).filter((text) => !seen.has(text));
  }, (missing) => missing.length === 0, 'the missing messages');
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
});

test('the room marks the first unread message, and marks messages as read when they are seen', async () => {
  it.fake.messages = range(1, 50).map(event);
  it.fake.read = 'm-19';
  const { page, conn } = await it.joined();
  assert.equal(await page.locator('.st-unread + .st-message .st-text').textContent(), 'line 20');
  assert.equal((await conn.received('read')).payload.mid, 'm-50');
  await scrollToTop(page);
  await page.getByRole('button', { name: 'Latest messages' }).waitFor();
  conn.event('m-51', 'Ben', { text: 'the newest' });
  const jump = page.getByRole('button', { name: '1 new message' });
  await jump.waitFor();
  assert.equal(conn.all('read').length, 1);
  await jump.click();
  assert.equal((await conn.received('read', 1)).payload.mid, 'm-51');
});
