// The backend of examples/chat, with the samples of `make chat`: titles, roles and guests.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { screenshot, until } from './lib/browser.mjs';
import { HOST } from './lib/page.mjs';

process.env.SAMPLES = 'on';
const { EXAMPLE, call, connect, createRoom, databaseUrl, download, get, secrets, signIn, sql, visit } = await import('./lib/team-chat.mjs');

async function runInBackend(code) {
  const env = { ...process.env, ...secrets(), DATABASE_URL: databaseUrl(), STARLING_URL: `http://${HOST}:8080` };
  const args = ['--input-type=module', '--eval', `${code}; process.exit()`];
  return (await promisify(execFile)('node', args, { cwd: EXAMPLE, env })).stdout;
}

const roomsOf = async ({ id }) => (await sql(
  `SELECT concat_ws(' ', coalesce(mine.data, room.data)->>'title', role, CASE WHEN muted THEN 'muted' END) AS room
   FROM starling.memberships mine JOIN chat_rooms USING (channel) LEFT JOIN starling.room_data room USING (channel)
   WHERE member = $1 AND concat(channel, mine.data) NOT LIKE '%sample-%' ORDER BY 1`, id,
)).map(({ room }) => room);

test('a new account finds rooms and messages, and nobody can sign in as their authors', async () => {
  const ada = await signIn('Ada');
  await visit(ada, 'chat:general');
  for (const text of ['Is the rollout done?', '3 replies', 'Agenda.txt', 'Launch', 'Design', 'Welcome!']) await ada.getByText(text).first().waitFor();
  await screenshot(ada, 'react-chat-samples');
  assert.match(await download(ada, ada.getByRole('link', { name: /Agenda.txt/ })), /Lunch/);
  assert.equal((await call(ada, 'session', { name: 'Grace (demo)', password: 'any password' })).status(), 403);
});

test('only the owner deletes the messages of others and silences them, and titles follow a new name', async (t) => {
  const [olga, ben, cy] = [await signIn('Olga'), await signIn('Ben'), await signIn('Cy')];
  const channel = await createRoom('Plans', olga, ben, cy);
  const [hers, his] = [(await connect(t, olga)).channel(channel), (await connect(t, ben)).channel(channel)];
  for (const room of [hers, his]) await room.join();
  const say = async (room) => (await room.publish('message', { text: 'Hi' })).mid;
  await hers.delete(await say(his));
  await assert.rejects(his.delete(await say(hers)), { code: 'forbidden' });

  for (const [by, person] of [[ben, cy.id], [olga, olga.id], [olga, 'sample-ada']]) {
    assert.equal((await call(by, 'members', { channel, person, silenced: true })).status(), 403);
  }
  await call(olga, 'members', { channel, person: ben.id, silenced: true });
  await until(() => his.may('publish'), (may) => !may, 'the new role');
  await assert.rejects(say(his), { code: 'forbidden' });
  // An earlier version has given this membership a title.
  await sql(`SELECT starling.update_member($1, $2, data => '{"title": "Plans"}')`, channel, ben.id);
  await call(olga, 'rooms/rename', { channel, name: 'Results' });
  await call(olga, 'members', { channel, person: olga.id, remove: true });
  await call(ben, 'direct', { person: cy.id });
  assert.deepEqual(await roomsOf(ben), ['Cy member', 'General member', 'Results silenced']);
  assert.deepEqual(await roomsOf(cy), ['Ben member', 'General member', 'Results moderator']);
});

test('the silenced invite nobody, and only the owner lets those return who were removed or silenced', async () => {
  const [pia, quin, rob, sam] = [await signIn('Pia'), await signIn('Quin'), await signIn('Rob'), await signIn('Sam')];
  const channel = await createRoom('Club', pia, quin, rob, sam);
  const change = async (by, { id }, how) => (await call(by, 'members', { channel, person: id, ...how })).status();
  await change(pia, sam, { remove: true });
  await change(pia, quin, { silenced: true });
  assert.deepEqual([await change(quin, { id: 'sample-ada' }), await change(quin, sam), await change(rob, sam)], [403, 403, 403]);
  await change(quin, quin, { remove: true });
  assert.deepEqual([await change(rob, quin), await change(pia, quin), await change(rob, { id: 'sample-ada' })], [403, 200, 200]);
});

test('a database from before roles keeps its titles, owners and muted rooms', async () => {
  const [dan, eve] = [await signIn('Dan'), await signIn('Eve')];
  const channel = await createRoom('Old', dan, eve);
  await get(dan, 'direct', { person: eve.id });
  await sql(`SELECT starling.set_member(channel, member, role => 'member', data => 'null') FROM starling.memberships;
    SELECT starling.set_room(channel, 'null') FROM chat_rooms;
    ALTER TABLE chat_rooms ADD owner text;
    UPDATE chat_rooms SET owner = '${eve.id}' WHERE channel = '${channel}';
    CREATE TABLE chat_mutes AS SELECT '${channel}' AS channel, '${dan.id}' AS person`);
  await runInBackend('for (const _ of [1, 2]) await (await import("./backend/schema.ts")).createTables()');
  assert.deepEqual(await roomsOf(dan), ['Eve member', 'General member', 'Old member muted']);
  assert.deepEqual(await roomsOf(eve), ['Dan member', 'General member', 'Old moderator']);

  // Later starts undo nothing that has changed since.
  await sql(`SELECT starling.update_member(channel, member, muted => false, role => CASE member WHEN '${dan.id}' THEN 'moderator' ELSE 'member' END)
    FROM starling.memberships WHERE channel = '${channel}'`);
  await runInBackend('await (await import("./backend/schema.ts")).createTables()');
  assert.deepEqual(await roomsOf(dan), ['Eve member', 'General member', 'Old moderator']);
  assert.deepEqual(await roomsOf(eve), ['Dan member', 'General member', 'Old member']);
});

test('new and returning guests reach the team after 5,000 visitors, and a banned one stays out', async () => {
  await sql(`INSERT INTO chat_rooms VALUES ('chat:guest-banned', 'Guest')`); // a room whose guest was removed
  await sql(`SELECT starling.add_member('chat:team', 'agent'), starling.add_member('chat:guest-first', 'agent')`);
  await sql(`SELECT count(starling.add_member('chat:guest-' || n, 'agent')) FROM generate_series(3, 5000) n`);
  const channels = JSON.parse(await runInBackend(`const { default: express } = await import("express");
    const { guests } = await import("./recipes/guests.ts");
    const session = (req, _, next) => { req.session = req.query; next(); };
    const server = express().use(session, guests(["agent"])).listen(0, "127.0.0.1");
    await new Promise((listening) => server.on("listening", listening));
    const channels = [];
    for (const query of ["", "guest=guest-first", "guest=guest-banned", ""]) {
      const response = await fetch("http://127.0.0.1:" + server.address().port + "/guest?" + query, { method: "POST" });
      channels.push((await response.json()).channel);
    }
    console.log(JSON.stringify(channels))`));
  const open = (await sql(`SELECT channel FROM starling.memberships WHERE member = 'agent'`)).map(({ channel }) => channel);
  for (const channel of ['chat:team', 'chat:guest-first', ...channels]) assert.ok(open.includes(channel), channel);
  assert.ok(open.length < 2100, `${open.length} rooms`);
  const inside = await sql(`SELECT channel FROM starling.memberships WHERE channel = 'chat:' || member AND data->>'title' = 'Support'`);
  assert.deepEqual(inside.map(({ channel }) => channel).sort(), channels.filter((name) => name !== 'chat:guest-banned').sort());
});
