// A new manifest's mentions, files and search, on a database with only one session.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { WebSocket } from 'ws';
import { Backend, signToken } from '../../js/dist/esm/backend.js';
import { fileAddress, uploadFile } from '../../js/dist/esm/files.js';
import { Starling } from '../../js/dist/esm/index.js';
import { Project, SLOW, until } from './lib.mjs';

test('starling dev has mentions, files and search without any setting', SLOW, async (t) => {
  const app = new Project(t);
  const dev = await app.dev();
  const { STARLING_URL, STARLING_KEY, TOKEN_SECRET } = app.env;
  const backend = new Backend({ url: STARLING_URL, key: STARLING_KEY });
  const clients = [];
  async function join(sub) {
    await backend.addMembership('chat:1', sub);
    const token = await signToken(TOKEN_SECRET, { sub });
    clients.push(new Starling(`${STARLING_URL.replace('http', 'ws')}/ws`, { WebSocket, token }));
    const room = clients.at(-1).channel('chat:1');
    await room.join();
    return room;
  }
  t.after(() => Promise.all(clients.map((client) => client.close())));
  const [ann, ben] = [await join('ann'), await join('ben')];
  assert.match(app.read('cluster.yaml'), /keep: .*notify: true.*files: true/s);

  await t.test('a reply reaches the member whom it mentions, until they read it', async () => {
    const { mid: about } = await ann.publish('message', { text: 'Lunch?' });
    const { mid } = await ben.publish('message', { text: '@Ann yes', mentions: [{ id: 'ann', name: 'Ann' }] }, { about });
    const unread = async () => (await backend.mentions('ann')).messages.filter((one) => one.unread).map((one) => one.mid).join();
    await until(unread, (mids) => mids === mid, 'the mention');
    await ann.markRead(mid, { about });
    await until(unread, (mids) => mids === '', 'no unread mention');
  });

  await t.test('members find a message, except for one whose past is hidden', async () => {
    await ann.publish('message', { text: 'Two invoices' });
    await backend.setMembership('chat:1', 'sue', { hidePast: true });
    const count = async (member) => (await backend.search(member, 'invoice')).messages.length;
    await until(() => count('ben'), (found) => found === 1, 'the index');
    assert.equal(await count('sue'), 0);
  });

  await t.test('a file of 25 MB goes up and down, and messages are stored while it is on its way', async () => {
    const bytes = randomBytes(25_000_000);
    const isStored = async (mid) => (await backend.mentions('ann')).messages.some((one) => one.mid === mid);
    async function chat() {
      const { mid } = await ben.publish('message', { text: 'Meanwhile', notify: ['ann'] });
      await until(() => isStored(mid), Boolean, 'the message');
    }

    const request = await fetch(`${STARLING_URL}/v1/channels/chat:1/files`, {
      method: 'POST', headers: { Authorization: `Bearer ${STARLING_KEY}`, 'Content-Type': 'application/json' },
      body: JSON.stringify({ name: 'large', size: bytes.length, from: 'ann' }),
    });
    async function* halves() {
      yield bytes.subarray(0, bytes.length / 2);
      await chat();
      yield bytes.subarray(bytes.length / 2);
    }
    const upload = await fetch(new URL((await request.json()).url, STARLING_URL), {
      method: 'PUT', headers: { 'Content-Length': bytes.length }, body: halves(), duplex: 'half',
    });
    assert.equal(upload.status, 200);
    const files = [await upload.json(), await uploadFile(ann, new Blob(['Notes']), { name: 'small' })];
    const { mid } = await ann.publish('message', { text: '', files });

    const load = async ({ id }) => fetch((await fileAddress(ben, { id, mid })).url);
    const download = await load(files[0]);
    await chat();
    assert.ok(bytes.equals(Buffer.from(await download.arrayBuffer())));
    assert.equal(await (await load(files[1])).text(), 'Notes');
  });

  assert.doesNotMatch(dev.output, /WARN|ERROR|database:/);
});
