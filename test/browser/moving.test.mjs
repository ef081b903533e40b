// What the page shows when its connection changes. client/js/test has the rules for moving and reconnecting.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connected, messages, seePeople, until, watchPeople } from './lib/browser.mjs';
import { suite } from './lib/suite.mjs';

const it = suite();

test('a change of the connection', async (t) => {
  it.fake.names = ['gateway-a', 'gateway-b', 'gateway-c'];
  it.fake.members = ['Ben', 'Cleo'];
  it.fake.heartbeatMs = 1_000;
  const { page, conn } = await it.joined();
  const changes = await watchPeople(page);
  const isOn = (gateway) => page.locator('#gateway', { hasText: gateway }).waitFor();

  await t.test('a heartbeat shows the round-trip time', async () => {
    await page.getByText(/^[\d.]+ ms$/).waitFor();
  });

  await t.test('on a drain, the page moves to another gateway, and nothing is shown twice or flickers', async () => {
    conn.send('reconnect', { reason: 'drain', afterMs: 0, overlapMs: 60_000 });
    const second = await it.fake.conn(1);
    await isOn('gateway-b');
    for (const one of [second, conn]) one.event('both', 'Ben', { text: 'on both' });
    conn.send('presence:leave', { channel: 'lobby', memberId: 'Ben' });
    conn.event('old', 'Ben', { text: 'only on the old one' });
    await until(() => messages(page), (list) => `${list.toSorted()}` === 'on both,only on the old one', 'messages');
    conn.socket.close(1012);
    await seePeople(page, ['Ada', 'Ben', 'Cleo']);
    assert.deepEqual(await changes(), []);
    assert.ok(await page.getByText('Moved to gateway-b').isVisible());
  });

  await t.test('the reconnect button connects to another gateway first, too', async () => {
    it.fake.answers.delete('join');
    await page.getByRole('button', { name: 'Reconnect' }).click();
    const [second, third] = [await it.fake.conn(1), await it.fake.conn(2)];
    const join = await third.received('join');
    assert.equal(second.closed, null, 'the old connection must stay open until the new one has joined');
    assert.equal(await page.locator('#gateway').textContent(), 'gateway-b');
    it.fake.answers.add('join');
    third.joined(join);
    await isOn('gateway-c');
    await second.end();
    assert.deepEqual(await changes(), []);
  });

  await t.test('after an outage, the page shows who has joined and left', async () => {
    await it.fake.pause();
    await page.locator('#status[data-phase="waiting"]').waitFor();
    it.fake.members = ['Cleo', 'Dora'];
    await it.fake.resume();
    await connected(page);
    for (const text of ['Dora joined', 'Ben left', 'You were disconnected']) await page.getByText(text).waitFor();
    await seePeople(page, ['Ada', 'Cleo', 'Dora']);
  });
});
