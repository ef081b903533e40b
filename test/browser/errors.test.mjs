// How errors are shown to the user.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { address, connected, own, rename, say } from './lib/browser.mjs';
import { suite } from './lib/suite.mjs';

const it = suite();

test('an invalid name is explained, another one connects, and a refused room is explained', async () => {
  it.fake.refusal = { code: 1008, error: { code: 'bad_request', message: 'member has 240 bytes, over the limit of 200' } };
  const page = await it.page();
  await page.goto(address(it.fake.origin, { name: 'Ada', channel: 'lobby' }));
  await page.locator('#problem', { hasText: 'member has 240 bytes, over the limit of 200.' }).waitFor();
  it.fake.refusal = null;
  await rename(page, 'Ben');
  await connected(page);
  assert.ok(await page.locator('#problem').isHidden());

  it.fake.answers.delete('join');
  await page.getByRole('link', { name: 'design' }).click();
  const conn = it.fake.conns.at(-1);
  conn.error(await conn.received('join', 1), { code: 'forbidden', message: 'no right to join design' });
  await page.getByText('This room is private').waitFor();
  await page.getByText('no right to join design').waitFor();
});

test('errors in a room', async (t) => {
  it.fake.answers.delete('publish');
  it.fake.maxMessageBytes = 2_000;
  const { page, conn } = await it.joined();

  await t.test('a rejected message is kept, with the reason and a retry button', async () => {
    await say(page, 'hello');
    conn.error(await conn.received('publish'), { code: 'forbidden', message: 'read only' });
    await own(page, 'failed').filter({ hasText: 'You may not do this here' }).waitFor();
    await page.getByRole('button', { name: 'Try again' }).click();
    conn.reply(await conn.received('publish', 1), { mid: 'm-1' });
    await own(page, 'sent').waitFor();
    assert.equal(await page.locator('.st-message').count(), 1);
  });

  await t.test("a message over the gateway's limit fails without being sent", async () => {
    await say(page, 'ä'.repeat(1_000));
    await own(page, 'failed').filter({ hasText: 'ä'.repeat(1_000) }).waitFor();
    assert.equal(conn.all('publish').length, 2);
  });

  await t.test('an error without a request is shown', async () => {
    conn.error(null, { code: 'rate_limited', message: 'too many frames' });
    await page.getByText('too many frames').waitFor();
  });

  await t.test('a page that was too slow is told that messages may be missing', async () => {
    conn.socket.close(4008, 'too slow');
    await page.getByText('too slow').waitFor();
    await page.getByText('may have missed messages').waitFor();
    await connected(page);
  });

  await t.test('a policy violation stops the client and shows the reason', async () => {
    (await it.fake.conn(1)).socket.close(1008, 'too many malformed frames');
    await page.locator('#problem').filter({ hasText: 'too many malformed frames' }).waitFor();
  });
});
