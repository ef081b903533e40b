// Messages, people, typing and the address, with a gateway that works normally.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { address, connected, field, own, rename, say, seePeople, until, watchPeople } from './lib/browser.mjs';
import { suite } from './lib/suite.mjs';

const it = suite();

test('a message is shown immediately, and marked when the gateway has accepted it', async () => {
  it.fake.answers.delete('publish');
  const { page, conn } = await it.joined();
  await say(page, '  hello  ');
  const publish = await conn.received('publish');
  assert.deepEqual(publish.payload.payload, { text: '  hello' });
  assert.equal(publish.payload.type, 'message');
  await own(page, 'sending').waitFor();
  conn.reply(publish, { mid: 'm-1' });
  await own(page, 'sent').waitFor();
  assert.equal(await field(page).inputValue(), '');
});

test('text that looks like markup stays text', async () => {
  const { page, conn } = await it.joined({ channel: '<i>room</i>' });
  const text = '<script>document.title = "owned"</script>';
  conn.send('presence:join', { channel: conn.channel, memberId: '<img src=x onerror=alert(1)>' });
  for (const type of ['message', 'chat']) conn.event(`m-${type}`, '<b>Eve</b>', { text }, type);
  conn.send('gap', { channel: conn.channel, gateway: '<u>g</u>' });
  await page.getByText('<u>g</u>').waitFor();
  await until(() => page.getByText(text).count(), (count) => count === 2, 'both messages');
  assert.equal(await page.locator('body :is(b, i, u, script, img:not([alt]))').count(), 0);
  assert.equal(await page.title(), 'Ada in <i>room</i> · Starling');
});

test('members are listed, and joins and leaves are shown', async () => {
  it.fake.members = ['Zoe', 'Ben'];
  const { page, conn } = await it.joined();
  await seePeople(page, ['Ada', 'Ben', 'Zoe']);
  const changes = await watchPeople(page);
  conn.send('presence:join', { channel: 'lobby', memberId: 'Cleo' });
  conn.send('presence:leave', { channel: 'lobby', memberId: 'Ben' });
  await seePeople(page, ['Ada', 'Cleo', 'Zoe']);
  assert.deepEqual(await changes(), ['Cleo joined', 'Ben left']);
  await page.getByText('3 here').waitFor();
});

test('a huge channel lists some members and counts all', async () => {
  it.fake.answers.delete('join');
  const page = await it.page();
  await page.goto(address(it.fake.origin, { name: 'Ada', channel: 'lobby' }));
  const conn = await it.fake.conn(0);
  const join = await conn.received('join');
  const members = Array.from({ length: 300 }, (_, i) => `member-${i}`);
  conn.send('presence:snapshot', { channel: 'lobby', members, memberCount: 5_000, typing: [], truncated: true });
  conn.reply(join, { channel: 'lobby', newlyPresent: true });
  await connected(page);
  await page.getByText('5000 here').waitFor();
  conn.send('presence:leave', { channel: 'lobby', memberId: 'somebody unlisted' });
  await page.getByText('4999 here').waitFor();
});

test('typing starts with the first key and stops automatically', async () => {
  const { page, conn } = await it.joined({ clock: true });
  await field(page).pressSequentially('hel');
  assert.deepEqual((await conn.received('typing')).payload, { channel: 'lobby', typing: true });
  await page.clock.runFor(2_500);
  await field(page).press('l');
  assert.equal((await conn.received('typing', 1)).payload.typing, true);
  await page.clock.runFor(4_100);
  assert.equal((await conn.received('typing', 2)).payload.typing, false);
  assert.equal(conn.all('typing').length, 3, 'typing must not send a frame for each key');
});

test('typing stops when the message is sent or the field is emptied', async () => {
  const { page, conn } = await it.joined();
  await field(page).fill('a');
  await conn.received('typing'); // once the page has joined
  await field(page).press('Enter');
  assert.equal((await conn.received('typing', 1)).payload.typing, false);
  await field(page).fill('b');
  await field(page).fill('');
  assert.equal((await conn.received('typing', 3)).payload.typing, false);
});

test('typing continues during a move: the new gateway is told before the old connection closes', async () => {
  const { page, conn } = await it.joined();
  await field(page).pressSequentially('hello');
  await conn.received('typing');
  conn.send('reconnect', { reason: 'drain', afterMs: 0, overlapMs: 200 });
  const second = await it.fake.conn(1);
  assert.equal((await second.received('typing')).payload.typing, true);
});

test('typing members are shown until they stop or leave', async () => {
  const { page, conn } = await it.joined();
  const typing = page.locator('.st-status');
  for (const memberId of ['Ben', 'Cleo', 'Ada']) conn.send('typing', { channel: 'lobby', memberId, typing: true });
  await until(() => typing.textContent(), (text) => text === 'Ben and Cleo are typing', 'typing');
  conn.send('presence:join', { channel: 'lobby', memberId: 'Ben' });
  conn.send('presence:leave', { channel: 'lobby', memberId: 'Ben' });
  await until(() => typing.textContent(), (text) => text === 'Cleo is typing', 'typing');
  conn.send('typing', { channel: 'lobby', memberId: 'Cleo', typing: false });
  await until(() => typing.textContent(), (text) => text === '', 'typing');
});

test('the names in the data of members are shown instead of their ids', async () => {
  const { page, conn } = await it.joined();
  conn.send('presence:update', { channel: 'lobby', memberId: 'Ada', data: { name: 'Ada L.' } });
  conn.send('presence:join', { channel: 'lobby', memberId: 'u-17', data: { name: 'Ben' } });
  await seePeople(page, ['Ada L.', 'Ben']);
  conn.send('presence:update', { channel: 'lobby', memberId: 'u-17', data: { name: 'Benjamin' } });
  await seePeople(page, ['Ada L.', 'Benjamin']);
});

test('the same member in another tab is listed once, and its messages are shown as own', async () => {
  const { page, conn } = await it.joined();
  conn.event('m-1', 'Ada', { text: 'from my phone' });
  await own(page, 'sent').filter({ hasText: 'from my phone' }).waitFor();
  await seePeople(page, ['Ada']);
});

test('a visitor is in the lobby at once, under a name that a reload keeps', async () => {
  const page = await it.page();
  await page.goto(it.fake.origin);
  await connected(page);
  const [first] = it.fake.conns;
  assert.deepEqual([first.channel, await page.getByLabel('You are').inputValue()], ['lobby', first.member]);
  await page.reload();
  assert.equal((await it.fake.conn(1)).member, first.member);
});

test('the address can name any person and any room', async () => {
  const { page, conn } = await it.joined({ name: 'Ada & Co', channel: 'a/b #c' });
  assert.deepEqual([conn.member, conn.channel], ['Ada & Co', 'a/b #c']);
  assert.equal(await page.locator('nav [aria-current]').textContent(), 'a/b #c');
});

test('another name leaves the room, and joins it as a new member', async () => {
  const { page, conn } = await it.joined();
  await rename(page, '  ');
  assert.equal(await page.getByLabel('You are').inputValue(), 'Ada');
  await rename(page, ' Ben ');
  await conn.received('leave');
  await conn.end();
  const second = await it.fake.conn(1);
  assert.deepEqual([second.member, (await second.received('join')).payload.channel], ['Ben', 'lobby']);
  await seePeople(page, ['Ben']);
});

test('a link changes the room on the same connection, and Back returns', async () => {
  const { page, conn } = await it.joined();
  await page.getByRole('link', { name: 'design' }).click();
  assert.equal((await conn.received('join', 1)).payload.channel, 'design');
  assert.equal((await conn.received('leave')).payload.channel, 'lobby');
  await page.getByRole('heading', { name: 'design' }).waitFor();
  await page.goBack();
  await page.getByRole('heading', { name: 'lobby' }).waitFor();
  assert.equal(it.fake.conns.length, 1);
});
