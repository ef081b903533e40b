// What users do with messages: edit, delete, and write offline. cluster.test.mjs has reactions and threads.

import assert from 'node:assert/strict';
import { beforeEach, test } from 'node:test';
import { act, field, message, messages, own, say, until } from './lib/browser.mjs';
import { confirmLikeSafari, inView, ODD } from './lib/people.mjs';
import { suite } from './lib/suite.mjs';

const it = suite();
beforeEach(() => { it.fake.messages = []; });

async function remove(page, text) {
  await act(page, text, 'Delete');
  await page.locator('dialog').getByRole('button', { name: 'Delete' }).click();
}

test('changing a message', async (t) => {
  const { page, conn } = await it.joined();

  await t.test('an edit is sent and shown, and is no typing', async () => {
    await say(page, 'helo');
    await own(page, 'sent').waitFor();
    await act(page, 'helo', 'Edit');
    await page.getByLabel('Edit the message').fill('hello');
    await page.keyboard.press('Enter');
    assert.deepEqual((await conn.received('edit')).payload.payload, { text: 'hello' });
    await message(page, /hello\s*\(edited\)/).waitFor();
    assert.equal(conn.all('typing').filter(({ payload }) => payload.typing).length, 1);
  });

  await t.test('a deleted message keeps its place', async () => {
    conn.event('m-2', 'Ben', { text: 'what?' });
    await message(page, 'what?').waitFor();
    await remove(page, 'hello');
    await conn.received('delete');
    await until(() => messages(page), (list) => `${list}` === 'This message was deleted.,what?', 'messages');
  });

  await t.test('a change that the gateway refuses is undone, and the reason is shown', async () => {
    it.fake.answers.delete('delete');
    await say(page, 'stays');
    await own(page, 'sent').filter({ hasText: 'stays' }).waitFor();
    await remove(page, 'stays');
    conn.error(await conn.received('delete', 1), { code: 'forbidden', message: 'edit is not allowed' });
    await page.getByText('Not deleted: You may not do this here.').waitFor();
    assert.equal((await messages(page)).at(-1), 'stays');
  });

  await t.test('a key that confirms a word of an input method sends nothing', async () => {
    await field(page).fill('東京');
    await confirmLikeSafari(field(page));
    assert.deepEqual([await field(page).inputValue(), (await messages(page)).at(-1)], ['東京', 'stays']);
  });
});

test('after a gap, the history replaces the messages, also the one under the mouse', async () => {
  it.fake.messages = [{ type: 'message', channel: 'lobby', from: 'Ben', mid: 'm-1', payload: { text: 'old' }, ts: 10 }];
  const { page, conn } = await it.joined();
  await message(page, 'old').hover();
  it.fake.messages = [{ type: 'message', channel: 'lobby', from: 'Ben', mid: 'm-9', payload: { text: 'new' }, ts: 9 }];
  conn.send('gap', { channel: 'lobby', gateway: '*' });
  await until(() => messages(page), (list) => `${list}` === 'new', 'the new message');
  conn.event('m-10', 'Ben', { text: 'newer' });
  await message(page, 'newer').waitFor();
});

test('a draft and an unsent message are still there after a visit to another room, and after leaving the page', async () => {
  const { page } = await it.joined();
  const open = async (name) => {
    await page.getByRole('link', { name }).click();
    await page.getByRole('heading', { name }).waitFor();
  };
  await it.fake.pause();
  await page.locator('#status[data-phase=waiting]').waitFor();
  await say(page, 'see you');
  await field(page).fill('half a thought');
  await open('design');
  assert.deepEqual([await field(page).inputValue(), await messages(page)], ['', []]);
  await open('lobby');
  await own(page, 'sending').waitFor();
  await page.goto('about:blank');
  await it.fake.resume();
  await page.goBack();
  await own(page, 'sent').filter({ hasText: 'see you' }).waitFor();
  assert.deepEqual(await messages(page), ['see you']);
  await until(() => field(page).inputValue(), (text) => text === 'half a thought', 'the draft');
});

test('no payload and no member data breaks the page', async () => {
  const { page, conn } = await it.joined();
  conn.send('presence:join', { channel: 'lobby', memberId: 'Eve' });
  for (const [i, odd] of ODD.entries()) {
    conn.send('presence:update', { channel: 'lobby', memberId: 'Eve', data: odd });
    for (const type of ['reaction', 'other', 'chat', 'message']) conn.event(`${type}-${i}`, 'Eve', odd, type);
  }
  const deep = `${'['.repeat(9_000)}${']'.repeat(9_000)}`;
  conn.socket.send(`{"type":"chat","channel":"lobby","from":"Eve","mid":"m-1","ts":${Date.now()},"payload":${deep}}`);
  conn.event('m-2', 'Ben', { text: 'last' });
  await until(() => inView(message(page, 'last')), Boolean, 'the last message in view');
  const tallest = await page.locator('.st-message').evaluateAll((all) => Math.max(...all.map((node) => node.offsetHeight)));
  assert.ok(tallest < page.viewportSize().height, `a message is ${tallest} px high`);
});
