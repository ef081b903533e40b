// What the messages of examples/chat contain, and whom they reach: Markdown, files, mentions and search.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createHmac } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { OUT, PATIENCE_MS, until } from './lib/browser.mjs';
import { HOST } from './lib/page.mjs';
import {
  act, button, call, connect, createRoom, databaseUrl, download, EXAMPLE, excuse, field, get, link, looksGood, mails,
  meet, message, open, ORIGIN, PHONE, publish, remove, reply, say, secrets, sent, signIn, sql, visit,
} from './lib/team-chat.mjs';

const PNG = readFileSync(new URL('../../docs/images/dashboard-light.png', import.meta.url));
const UPLOADS = '**/v1/files/*';

const choose = (page, name, buffer) => page.locator('.st-main input[type=file]').setInputFiles({ name, buffer, mimeType: '' });
const mute = ({ id }, channel, muted) => sql('SELECT starling.set_member($1, $2, muted => $3)', channel, id, muted);

/** Pastes or drops a file, as a browser reports it. */
const transfer = (page, how, name, bytes) => field(page).evaluate((node, given) => {
  const data = new DataTransfer();
  data.items.add(new File([Uint8Array.from(atob(given.base64), (c) => c.charCodeAt(0))], given.name));
  const init = { bubbles: true, cancelable: true, clipboardData: data, dataTransfer: data };
  if (given.how === 'paste') node.dispatchEvent(new ClipboardEvent('paste', init));
  else document.querySelector('.st-messages').dispatchEvent(new DragEvent('drop', init));
}, { how, name, base64: bytes.toString('base64') });

async function join(t, page, channel) {
  const room = (await connect(t, page)).channel(channel);
  await room.join();
  return room;
}

/** Sends the backend events, as a gateway does when it repeats them. */
async function webhook(events) {
  const [body, now] = [JSON.stringify({ events }), `${Math.floor(Date.now() / 1000)}`];
  const key = Buffer.from(secrets().WEBHOOK_SECRET.slice('whsec_'.length), 'base64');
  const signature = createHmac('sha256', key).update(`again.${now}.${body}`).digest('base64');
  const headers = { 'webhook-id': 'again', 'webhook-timestamp': now, 'webhook-signature': `v1,${signature}` };
  assert.equal((await fetch(`http://${HOST}:3001/starling/events`, { method: 'POST', headers, body })).status, 200);
}

/** Runs TypeScript beside the backend, with its variables, and returns what it prints. */
async function runInBackend(code) {
  const env = { ...process.env, ...secrets(), DATABASE_URL: databaseUrl(), STARLING_URL: `http://${HOST}:8080` };
  const args = ['--input-type=module', '--eval', `${code}; process.exit()`];
  return (await promisify(execFile)('node', args, { cwd: EXAMPLE, env })).stdout;
}

test('messages show Markdown, links, code and emojis, and nothing runs or loads from elsewhere', async () => {
  const [channel, ada] = await meet('Looks', 'Ada');
  const foreign = [];
  ada.on('request', (request) => request.url().startsWith(ORIGIN) || request.url().startsWith('blob:') || foreign.push(request.url()));
  await say(ada, '**Bold** :thumbsup: https://example.com/a, and `x`\n```js\nconst n = 1;\n```\n| a | b |\n|-|-|\n| 1 | 2 |');
  const first = message(ada, 'Bold 👍');
  for (const part of ['strong', 'a[href="https://example.com/a"][target=_blank]', 'pre .st-hl-keyword', 'td:text("2")']) {
    await first.locator(part).waitFor();
  }

  const elsewhere = `http://${HOST}:3001/elsewhere`;
  const literal = [
    '<script>document.title = "ran"</script>', `<img src="${elsewhere}" onerror="document.title = 'ran'">`,
    'std::thread::spawn 2001:db8:a:b::1 2*3*4', '[INFO]: started', '42.', '20~25, 30~35', '| a |\n|-|\n| 1 | surplus |', '>'.repeat(4_000), `${'- '.repeat(1_000)}deep`,
    '![a'.repeat(500) + '](b)'.repeat(500), '*a* '.repeat(999),
  ];
  for (const text of [...literal, `![pixel](${elsewhere}) [click](javascript:alert(1))`]) {
    await publish(channel, { payload: { text }, from: 'bot', info: { name: 'Bot', avatar: elsewhere } });
  }
  await message(ada, 'pixel').waitFor();
  assert.deepEqual((await ada.locator('.st-main .st-text').allTextContents()).slice(1, -1), literal);
  assert.equal(await ada.locator('.st-main .st-text :is(script, img, a:not([href^=http]))').count(), 0);

  await say(ada, '3. yes:+1::tada:\n7. no');
  await message(ada, 'yes👍🎉').getByRole('listitem').filter({ hasText: '7. no' }).waitFor();

  const yaml = 'spec:\n  auth:\n    type: JWT\n\n  replicas: 3';
  await say(ada, yaml.replace('auth', '**auth**'));
  assert.equal(await message(ada, 'replicas').locator('.st-text').innerText(), yaml);

  await say(ada, '```\nmake\nmake test```\n**after** the code');
  await message(ada, 'make test').locator('strong').waitFor();

  await act(first, 'React');
  await button(ada, 'More emojis').click();
  await ada.getByRole('searchbox', { name: 'Search', exact: true }).fill('rocket');
  await button(ada, '🚀').waitFor();
  await looksGood(ada, 'emojis');
  await button(ada, '🚀').click();
  await ada.locator('.st-message[data-status=sent] .st-reaction', { hasText: '🚀 1' }).waitFor();
  await field(ada).fill('Done ');
  await button(ada, 'Add an emoji').click();
  await button(ada, '😀').click();
  await ada.locator('.starling-composer textarea:focus').waitFor();
  await ada.keyboard.type('!\n');
  await sent(ada, 'Done 😀!');
  assert.deepEqual([foreign, await ada.title()], [[], 'Starling chat']);
});

test('a long text folds, and one that is too long is not cut', async () => {
  const [, ada] = await meet('Logs', 'Ada');
  const log = (lines) => Array.from({ length: lines }, (_, i) => `12:00:00 line ${i + 1} of a log, which has much to say.`).join('\n');
  await say(ada, log(50));
  const height = async () => (await ada.locator('.st-main .st-text').boundingBox()).height;
  await button(ada, 'Show more').waitFor();
  const folded = await height();
  await say(ada, log(100));
  await ada.getByText(/too long: [\d,]+ of 4,000 characters/).waitFor();
  await looksGood(ada, 'long');
  await button(ada, 'Show more').click();
  assert.ok(await height() > 3 * folded);
  await button(ada, 'Attach it as a file').click();
  await field(ada).press('Enter');
  assert.equal(await download(ada, ada.locator('[data-status=sent] a.st-file[href]')), log(100));
});

test('files are pasted, dropped or chosen, and an upload says how it goes', async () => {
  const [, ada, ben] = await meet('Pictures', 'Ada', ['Ben', PHONE]);
  await transfer(ada, 'paste', 'image.png', PNG);
  await transfer(ada, 'drop', '議事録 100%.pdf', Buffer.from('%PDF-1.7'));
  await ada.locator('.st-uploads img').waitFor();
  await ada.getByText('8 bytes').waitFor();
  await until(() => ada.getByRole('progressbar').count(), (count) => count === 0, 'the uploads');
  await ada.reload();
  writeFileSync(`${OUT}film.mp4`, Buffer.alloc(25_000_001));
  await ada.locator('.st-main input[type=file]').setInputFiles(`${OUT}film.mp4`);
  await ada.locator('.st-uploads').getByText('up to 25 MB').waitFor();
  await say(ada, 'Have a look');
  await ada.getByText('Not sent: a file is not uploaded.').waitFor();
  await looksGood(ada, 'uploads');

  await button(ada, 'Remove film.mp4').click();
  const held = new Promise((resolve) => void ada.route(UPLOADS, resolve, { times: 1 }));
  await choose(ada, 'notes.txt', Buffer.from('Notes'));
  await ada.getByRole('progressbar', { name: 'Uploading notes.txt' }).waitFor();
  await field(ada).press('Enter');
  await ada.getByText('It is sent when the upload is done.').waitFor();
  await (await held).continue();
  const shown = message(ben, 'Have a look');
  await until(() => shown.locator('.st-picture img').evaluate((img) => img.naturalWidth), Boolean, 'the preview');
  await looksGood(ben, 'files');
  assert.equal(await download(ben, shown.getByRole('link', { name: /議事録/ })), '%PDF-1.7');
  await shown.getByRole('button', { name: 'image.png' }).click();
  await ben.getByRole('dialog').getByRole('link', { name: /Download/ }).waitFor();
});

test('the files of an earlier version reach the members of their room, and only while their message has them', async (t) => {
  const [channel, ada, ben] = await meet('Vault', 'Ada', 'Ben');
  const status = async (page, { id }) => (await call(page, `files/${id}`)).status();
  const [picture, notes, drafted] = [['a.png', 'image/png'], ['b.html'], ['c.txt']].map(([name, type = 'application/octet-stream']) => (
    { id: crypto.randomUUID(), name, size: PNG.length, type }));
  assert.equal(await status(ada, picture), 404, 'a new database has no such tables');
  await sql(`CREATE TABLE chat_files (id text PRIMARY KEY, channel text COLLATE "C" REFERENCES chat_rooms ON DELETE CASCADE,
      owner text COLLATE "C", name text, type text, size int, mid text COLLATE "C", at timestamptz DEFAULT now());
    CREATE TABLE chat_file_parts (file text REFERENCES chat_files ON DELETE CASCADE, start int, bytes bytea)`);
  for (const { id, name, type, size } of [picture, notes, drafted]) {
    await sql('INSERT INTO chat_files VALUES ($1, $2, $3, $4, $5, $6)', id, channel, ada.id, name, type, size);
    await sql('INSERT INTO chat_file_parts VALUES ($1, 0, $2), ($1, 100, $3)', id, PNG.subarray(0, 100), PNG.subarray(100));
  }
  const room = await join(t, ada, channel);
  const { mid } = await room.publish('message', { text: 'Old', files: [picture, notes] });
  await sql('UPDATE chat_files SET mid = $1 WHERE id <> $2', mid, drafted.id);
  await until(() => status(ben, notes), (code) => code === 200, 'the stored message');
  await ben.reload();
  await until(() => message(ben, 'Old').locator('.st-picture img').evaluate((img) => img.naturalWidth), Boolean, 'the picture');
  const response = await call(ben, `files/${notes.id}`);
  assert.ok(PNG.equals(await response.body()));
  assert.match(response.headers()['content-disposition'], /^attachment/);
  assert.deepEqual([await status(await signIn('Eve'), picture), await status(ben, drafted)], [404, 404]);
  await room.publish('message', { text: 'From a draft', files: [drafted] });
  await until(() => status(ben, drafted), (code) => code === 200, 'the file of a draft');

  // Another message that lists them does not keep them alive.
  await (await join(t, ben, channel)).publish('message', { text: 'Mine', files: [picture, notes] });
  await room.edit(mid, { text: 'Only one', files: [picture] });
  await until(() => status(ben, notes), (code) => code === 404, 'the dropped file');
  const [cleanUp] = readFileSync(new URL('backend/old-data/README.md', EXAMPLE), 'utf8').match(/DELETE FROM chat_files[^`]+/);
  assert.deepEqual(await sql(`${cleanUp} RETURNING name`), [{ name: 'b.html' }]);
  await call(ada, 'members', { channel, person: ben.id, remove: true });
  assert.deepEqual([await status(ada, picture), await status(ben, picture)], [200, 404]);
  await room.delete(mid);
  await until(() => status(ada, picture), (code) => code === 404, 'the deleted file');
  for (const page of [ada, ben]) excuse(page, /404/);
});

test('mentions and replies reach people in the page and by e-mail, but notices and old messages do not', async () => {
  const [channel, ann, ben] = await meet('Release', 'Ann Meyer', 'Bert');
  await say(ann, 'Any objections?');
  await sent(ann, 'Any objections?');
  await open(ann, 'General');
  await publish('chat:general', { payload: { text: 'Before her time' } });
  await message(ann, 'Before her time').waitFor();

  // Cora joins late, mutes one room, and only gets notices in the other.
  const cora = await signIn('Cora');
  const muted = await createRoom('Noise', ben, cora);
  await mute(cora, muted, true);
  await call(ben, 'members', { channel, person: cora.id });
  await publish(muted, { payload: { text: 'Chatter' } });
  await cora.goto(`${ORIGIN}/#rooms`);
  await link(cora, 'Noise').getByLabel('1 unread').waitFor();
  await link(cora, 'Release').waitFor();
  assert.deepEqual([await cora.locator('nav .starling-badge').count(), await cora.title()], [1, 'Starling chat']);
  await ben.locator('.st-notice', { hasText: /invited .Cora/ }).waitFor();
  await ben.getByText('Seen by Cora').waitFor({ state: 'detached' });

  await act(message(ben, 'Any objections?'), 'Reply in a thread');
  await reply(ben, 'Friday does not work');
  const badge = link(ann, 'Release').getByLabel('1 unread mention');
  await badge.waitFor();
  await until(() => ann.title(), (title) => title === '(1) Starling chat', 'the title');
  const mail = await until(() => mails('Ann Meyer').find((text) => text.includes('Friday')), Boolean, 'the e-mail', 2 * PATIENCE_MS);
  assert.match(mail, /"Friday does not work" \S+ \(Bert replied in a thread\)/);
  assert.deepEqual([mails('Cora'), mails('Ann Meyer').filter((text) => text.includes(channel))], [[], [mail]]);
  await ann.goto(ORIGIN + mail.match(/\/#\S+/)[0]);
  await ann.locator('.st-thread [data-target=true]', { hasText: 'Friday' }).waitFor();
  await badge.waitFor({ state: 'detached' });

  await open(ann, 'General');
  await field(ben).pressSequentially('Over to you, @mey');
  await ben.getByRole('option', { name: 'Ann Meyer' }).waitFor();
  await looksGood(ben, 'suggestions');
  await ben.keyboard.type('\nplease\n');
  await badge.waitFor();
  await ann.getByRole('button', { name: /^Mentions/ }).click();
  const found = ann.getByRole('navigation', { name: 'Mentions' }).getByRole('link', { name: /Over to you, @Ann Meyer please/ });
  await found.waitFor();
  await looksGood(ann, 'mentions');
  await found.click();
  await ann.locator('[data-target=true] .st-mention[data-me=true]', { hasText: '@Ann Meyer' }).waitFor();
  await until(() => ann.title(), (title) => title === 'Starling chat', 'the title');
  await remove(ben, 'Over to you');
  await found.waitFor({ state: 'detached' });

  // A name that is typed without a suggestion counts, too.
  await say(ben, 'Thanks, @Cora');
  await link(cora, 'Release').getByLabel('1 unread mention').waitFor();
});

test('an e-mail says why it comes, once, and in a muted room only for a mention', async () => {
  const [yan, zoe] = [await signIn('Yan'), await signIn('Zoe')];
  const channel = await createRoom('Quiet', yan, zoe);
  await mute(zoe, channel, true);
  const mentions = [{ id: zoe.id, name: 'Zoe' }];
  const about = await publish(channel, { from: yan.id, payload: { text: 'Chatter' } });
  const mid = await publish(channel, { from: yan.id, about, payload: { text: '@Zoe look', mentions } });
  await until(() => mails('Zoe'), (all) => all.length > 0, 'the e-mail', 2 * PATIENCE_MS);

  const notice = { type: 'messages_unread', id: 'again', channel, member: zoe.id, ts: Date.now(), mention: true, unread: 2, first: { mid: about } };
  await Promise.all([1, 2].map(() => webhook([{ ...notice, mid, about, muted: true }, { ...notice, mid: 'deleted', muted: true }])));
  await webhook([{ ...notice, mid: 'deleted', about }]);
  await until(() => mails('Zoe'), (all) => all.length > 1, 'the e-mail about the message that is left');
  assert.deepEqual(mails('Zoe'), [
    `you have missed "@Zoe look" /#${channel}?message=${about}&thread=${about}&reply=${mid} (Yan mentioned you)`,
    `you have missed "Chatter" /#${channel}?message=${about} and 1 more`,
  ]);
});

test('the database does not wait for an e-mail, which is sent once, also after a failure', async () => {
  const max = await signIn('Max');
  const channel = await createRoom('Post', max);
  const mid = await publish(channel, { payload: { text: 'Hello' } });
  // With this time and mid, the gateways' own notice makes no difference.
  const event = { member: max.id, channel, mid: 'deleted', first: { mid }, ts: Date.now() + 60_000 };
  const printed = await runInBackend(`
    const [{ mailUnread }, { sql }] = [await import("./backend/mail.ts"), await import("./backend/services.ts")];
    const event = ${JSON.stringify(event)};
    let attempts = 0;
    async function send() {
      const rows = await sql("SELECT FROM chat_mails WHERE person = $1 AND mid = 'deleted'", event.member);
      console.log(rows.length === 1 ? "attempt" : "in a transaction");
      if (++attempts === 1) throw new Error("failed");
    }
    await Promise.all([1, 2, 3].map(() => mailUnread(event, send).catch(({ message }) => console.log(message))))`);
  assert.deepEqual(printed.trim().split('\n').sort(), ['attempt', 'attempt', 'failed']);
});

test('a message waits for its upload while its author is in another room, who learns of a refusal', async () => {
  const [, ada] = await meet('Slow', 'Ada');
  async function sendAndLeave(text) {
    const held = new Promise((resolve) => void ada.route(UPLOADS, resolve, { times: 1 }));
    await choose(ada, 'notes.txt', Buffer.from('Notes'));
    await say(ada, text);
    await open(ada, 'General');
    await (await held).continue();
  }
  await sendAndLeave('The report');
  await link(ada, /Slow.*The report/).click();
  await sent(ada, 'The report');
  await sendAndLeave('Darn');
  await ada.getByText('Not sent in Slow').waitFor();
  await looksGood(ada, 'unsent');
  await ada.getByText('Not sent in Slow').click();
  await button(ada, 'Discard').click();
});

test('search finds a room, and marks the words of messages and files', async (t) => {
  const [channel, ada] = await meet('Babel', 'Seeker');
  for (const text of ['A **café** in [the plan](https://example.com)', '明日の会議は十時です']) await publish(channel, { payload: { text } });
  await publish(channel, { payload: { text: '', files: [{ id: '0'.repeat(36), name: 'Budget.xlsx', size: 1, type: '' }] } });
  const client = await connect(t, ada);
  await until(() => client.search('budget'), ({ messages }) => messages.length === 1, 'the index');
  for (const [query, marked] of [['cafe plan', 'café,plan'], ['会議', '会議'], ['budget', 'Budget'], ['bab', 'Bab']]) {
    await ada.getByRole('searchbox').fill(query);
    await until(() => ada.locator('mark').allTextContents(), (marks) => `${marks}` === marked, `the marks ${marked}`);
  }
});

test('the recipes for guests and bots work as they are', async (t) => {
  const [channel, ada] = await meet('Help', 'Helper');
  const guest = JSON.parse(await runInBackend(`
    const [{ default: express }, { default: session }] = await Promise.all([import("express"), import("cookie-session")]);
    const { guests } = await import("./recipes/guests.ts");
    const server = express().use(session({ secret: "test" }), guests(${JSON.stringify([ada.id])})).listen(0, "127.0.0.1");
    await new Promise((listening) => server.on("listening", listening));
    const ask = (method, headers) => fetch("http://127.0.0.1:" + server.address().port + "/guest", { method, headers });
    const [visitor, first] = [await ask("GET"), await ask("POST")];
    const headers = { cookie: first.headers.getSetCookie().map((line) => line.split(";")[0]).join("; ") };
    const [again, { token }] = [await ask("POST", headers), await (await ask("GET", headers)).json()];
    console.log(JSON.stringify({ status: visitor.status, first: await first.json(), again: await again.json(), token }))`));
  assert.deepEqual([guest.status, guest.again.channel], [401, guest.first.channel]);
  const client = await connect(t, undefined, guest.token);
  await assert.rejects(client.channel(channel).join(), { code: 'forbidden' });
  await client.channel(guest.again.channel).join();
  const { mid } = await client.channel(guest.again.channel).publish('message', { text: '!time' });
  await link(ada, /Guest.*!time/).click();

  const event = { type: 'client_event', id: mid, ts: Date.now(), channel: guest.again.channel, message: { type: 'message', payload: { text: '!time' } } };
  await runInBackend(`const { answerCommand } = await import("./recipes/bot.ts");
    for (const _ of [1, 2]) await answerCommand(${JSON.stringify(event)})`);
  await publish(guest.again.channel, { payload: { text: 'The end' } });
  await message(ada, 'The end').waitFor();
  assert.equal(await message(ada, /Clock.*It is/).count(), 1);
});

test('a database of an earlier version gets what it lacks, and loses its rooms for mentions', async () => {
  const [old, gone] = [await signIn('Veteran'), await signIn('Founder')];
  const channel = await createRoom('Orphan', gone, old);
  await publish(channel, { type: 'notice', payload: { text: 'Founder left' } });
  await sql('SELECT starling.remove_member($1, $2)', channel, gone.id);
  await sql("SELECT starling.set_room($1, 'null')", channel); // that version set no data
  await sql(`ALTER TABLE chat_rooms ADD owner text; UPDATE chat_rooms SET owner = '${gone.id}' WHERE channel = '${channel}'`);
  await sql(`SELECT starling.remove_member('chat:present', $1), starling.add_member('chat:online', $1),
    starling.add_member('chat:activity:' || $1, $1)`, old.id);
  await runInBackend('await (await import("./backend/schema.ts")).createTables()');
  const rooms = await sql('SELECT channel FROM starling.memberships WHERE member = $1', old.id);
  assert.deepEqual(rooms.map((room) => room.channel).sort(), [channel, 'chat:general', 'chat:present'].sort());

  assert.equal((await get(old, 'directory')).rooms.find((room) => room.channel === channel).owner, old.id);
  await visit(old, channel);
  await old.locator('.st-notice', { hasText: 'Founder left' }).waitFor();
  await old.locator('footer [data-online=true]').waitFor();
});
