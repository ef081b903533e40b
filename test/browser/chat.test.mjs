// Messages, people, typing and the address, with a gateway that works normally.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { address, connected, field, own, rename, say, seePeople, until, watchPeople } from './lib/browser.mjs';
import { suite } from './lib/suite.mjs';

const it = suite();

test('writing', async (t) => {
  it.fake.answers.delete('publish');
  const { page, conn } = await it.joined();

  await t.test('typing starts with the first key, and stops when the field is emptied', async () => {
    await field(page).press('a');
    assert.deepEqual((await conn.received('typing')).payload, { channel: 'lobby', typing: true });
    await field(page).fill('');
    assert.equal((await conn.received('typing', 1)).payload.typing, false);
  });

  await t.test('a message ends the typing, is shown immediately, and is marked once it is accepted', async () => {
    await say(page, '  hello  ');
    const publish = await conn.received('publish');
    assert.deepEqual(publish.payload.payload, { text: '  hello' });
    assert.equal(publish.payload.type, 'message');
    assert.equal((await conn.received('typing', 3)).payload.typing, false);
    await own(page, 'sending').waitFor();
    conn.reply(publish, { mid: 'm-1' });
    await own(page, 'sent').waitFor();
    assert.equal(await field(page).inputValue(), '');
  });

  await t.test('a message of the same member in another tab is shown as own', async () => {
    conn.event('m-2', 'Ada', { text: 'from my phone' });
    await own(page, 'sent').filter({ hasText: 'from my phone' }).waitFor();
    await seePeople(page, ['Ada']);
  });
});

test('the address can name any person and any room, and text that looks like markup stays text', async () => {
  const channel = '<i>a/b #c</i>';
  const { page, conn } = await it.joined({ name: 'Ada & Co', channel });
  assert.deepEqual([conn.member, conn.channel], ['Ada & Co', channel]);
  assert.equal(await page.locator('nav [aria-current]').textContent(), channel);
  const text = '<script>document.title = "owned"</script>';
  conn.send('presence:join', { channel, memberId: '<img src=x onerror=alert(1)>' });
  for (const type of ['message', 'chat']) conn.event(`m-${type}`, '<b>Eve</b>', { text }, type);
  conn.send('gap', { channel, gateway: '<u>g</u>' });
  await page.getByText('Messages from <u>g</u> may be missing').waitFor();
  await until(() => page.getByText(text).count(), (count) => count === 2, 'both messages');
  assert.equal(await page.locator('body :is(b, i, u, script, img:not([alt]))').count(), 0);
  assert.equal(await page.title(), `Ada & Co in ${channel} · Starling`);
});

test('people', async (t) => {
  it.fake.members = ['Zoe', 'Ben'];
  const { page, conn } = await it.joined();

  await t.test('members are listed, and joins and leaves are shown and announced', async () => {
    await page.getByRole('status').filter({ hasText: 'Connected to gateway-a' }).waitFor();
    await seePeople(page, ['Ada', 'Ben', 'Zoe']);
    const changes = await watchPeople(page);
    conn.send('presence:join', { channel: 'lobby', memberId: 'Cleo' });
    conn.send('presence:leave', { channel: 'lobby', memberId: 'Ben' });
    await seePeople(page, ['Ada', 'Cleo', 'Zoe']);
    assert.deepEqual(await changes(), ['Cleo joined', 'Ben left']);
    await page.getByText('3 here').waitFor();
    await page.getByRole('log', { name: 'Events' }).getByText('Cleo joined').waitFor();
  });

  await t.test('typing members are shown until they stop or leave', async () => {
    const shows = (wanted) => until(() => page.locator('.st-status').textContent(), (text) => text === wanted, 'typing');
    for (const memberId of ['Cleo', 'Zoe', 'Ada']) conn.send('typing', { channel: 'lobby', memberId, typing: true });
    await shows('Cleo and Zoe are typing');
    conn.send('presence:leave', { channel: 'lobby', memberId: 'Zoe' });
    await shows('Cleo is typing');
    conn.send('typing', { channel: 'lobby', memberId: 'Cleo', typing: false });
    await shows('');
  });

  await t.test('the names in the data of members are shown instead of their ids', async () => {
    conn.send('presence:update', { channel: 'lobby', memberId: 'Ada', data: { name: 'Ada L.' } });
    conn.send('presence:join', { channel: 'lobby', memberId: 'u-17', data: { name: 'Ben' } });
    await seePeople(page, ['Ada L.', 'Ben', 'Cleo']);
    conn.send('presence:update', { channel: 'lobby', memberId: 'u-17', data: { name: 'Benjamin' } });
    await seePeople(page, ['Ada L.', 'Benjamin', 'Cleo']);
  });
});

test('a huge channel lists some members and counts all, and a join that is not confirmed everywhere is marked', async () => {
  it.fake.answers.delete('join');
  const page = await it.page();
  await page.goto(address(it.fake.origin, { name: 'Ada', channel: 'lobby' }));
  const conn = await it.fake.conn(0);
  const join = await conn.received('join');
  const members = Array.from({ length: 300 }, (_, i) => `member-${i}`);
  conn.send('presence:snapshot', { channel: 'lobby', members, memberCount: 5_000, typing: [], truncated: true });
  conn.reply(join, { channel: 'lobby', newlyPresent: true, partial: true });
  await connected(page);
  await page.getByText('Some gateways have not responded yet').waitFor();
  await page.getByText('5000 here').waitFor();
  conn.send('presence:leave', { channel: 'lobby', memberId: 'somebody unlisted' });
  await page.getByText('4999 here').waitFor();
});

test('the address', async (t) => {
  const page = await it.page();

  await t.test('a visitor is in the lobby at once, under a name that a reload keeps', async () => {
    await page.goto(it.fake.origin);
    await connected(page);
    const [first] = it.fake.conns;
    assert.deepEqual([first.channel, await page.getByLabel('You are').inputValue()], ['lobby', first.member]);
    await page.reload();
    assert.equal((await it.fake.conn(1)).member, first.member);
    await connected(page);
  });

  await t.test('another name leaves the room, and joins it as a new member', async () => {
    const conn = await it.fake.conn(1);
    await rename(page, '  ');
    assert.equal(await page.getByLabel('You are').inputValue(), conn.member);
    await rename(page, ' Ben ');
    await conn.received('leave');
    await conn.end();
    const next = await it.fake.conn(2);
    assert.deepEqual([next.member, (await next.received('join')).payload.channel], ['Ben', 'lobby']);
    await seePeople(page, ['Ben']);
  });

  await t.test('a link changes the room on the same connection, and Back returns', async () => {
    const conn = await it.fake.conn(2);
    await page.getByRole('link', { name: 'design' }).click();
    assert.equal((await conn.received('join', 1)).payload.channel, 'design');
    assert.equal((await conn.received('leave')).payload.channel, 'lobby');
    await page.getByRole('heading', { name: 'design' }).waitFor();
    await page.goBack();
    await page.getByRole('heading', { name: 'lobby' }).waitFor();
    assert.equal(it.fake.conns.length, 3);
  });
});
