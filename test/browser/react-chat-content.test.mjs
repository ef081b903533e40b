// What the messages of examples/chat contain, and whom they reach: Markdown, files, mentions and search.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createHmac, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { PATIENCE_MS, until } from './lib/browser.mjs';
import { HOST } from './lib/page.mjs';
import {
  act, button, call, connect, createRoom, databaseUrl, edit, EXAMPLE, excuse, field, get, link, looksGood, mails, meet,
  message, open, ORIGIN, PHONE, publish, remove, reply, say, secrets, sent, signIn, sql, visit,
} from './lib/team-chat.mjs';

const PNG = readFileSync(new URL('../../docs/images/dashboard-light.png', import.meta.url));
const MB = 1024 * 1024;

const upload = (page, channel, name, data, type = 'image/png') => page.request.post(`${ORIGIN}/api/files`, {
  params: { channel, name }, data, headers: { 'content-type': type },
});
const choose = (page, name, buffer) => page.locator('.st-main input[type=file]').setInputFiles({ name, buffer, mimeType: '' });
const status = async (page, { id }) => (await call(page, `files/${id}`)).status();
const mute = ({ id }, channel, muted) => sql('SELECT starling.set_member($1, $2, muted => $3)', channel, id, muted);
const activity = async (page) => (await get(page, 'activity')).map(({ reason, payload }) => `${reason}: ${payload.text}`);
const hasActivity = (page, expected) => until(() => activity(page), (list) => `${list}` === `${expected}`, `the activity ${expected}`);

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
async function webhook(events, expected = 200) {
  const [body, now] = [JSON.stringify({ events }), `${Math.floor(Date.now() / 1000)}`];
  const key = Buffer.from(secrets().WEBHOOK_SECRET.slice('whsec_'.length), 'base64');
  const signature = createHmac('sha256', key).update(`again.${now}.${body}`).digest('base64');
  const headers = { 'webhook-id': 'again', 'webhook-timestamp': now, 'webhook-signature': `v1,${signature}` };
  assert.equal((await fetch(`http://${HOST}:3001/starling/events`, { method: 'POST', headers, body })).status, expected);
}

/** Runs TypeScript beside the backend, with its variables, and returns what it prints. */
async function runInBackend(code) {
  const env = { ...process.env, ...secrets(), DATABASE_URL: databaseUrl(), STARLING_URL: `http://${HOST}:8080` };
  const args = ['--import', 'tsx', '--input-type=module', '--eval', `${code}; process.exit()`];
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
  await message(ada, 'yes👍🎉').locator('li[value="7"]').waitFor();

  const yaml = 'spec:\n  auth:\n    type: JWT\n\n  replicas: 3';
  await say(ada, yaml.replace('auth', '**auth**'));
  assert.equal(await message(ada, 'replicas').locator('.st-text').innerText(), yaml);

  await say(ada, '```\nmake\nmake test```\n**after** the code');
  await message(ada, 'make test').locator('strong').waitFor();

  await act(first, 'React');
  await button(ada, 'More emojis').click();
  await ada.getByRole('searchbox', { name: 'Search' }).fill('rocket');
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
  const href = await ada.locator('[data-status=sent] a.st-file').getAttribute('href');
  assert.equal(await (await ada.request.get(ORIGIN + href)).text(), log(100));
});

test('files are pasted, dropped or chosen, and an upload says how it goes', async () => {
  const [, ada, ben] = await meet('Pictures', 'Ada', ['Ben', PHONE]);
  await transfer(ada, 'paste', 'image.png', PNG);
  await transfer(ada, 'drop', '議事録 100%.pdf', Buffer.from('%PDF-1.7'));
  await ada.locator('.st-uploads img').waitFor();
  await ada.getByText('8 bytes').waitFor();
  await ada.reload();
  await choose(ada, 'film.mp4', Buffer.alloc(10 * MB + 1));
  await ada.getByText('Too large: a file can have up to 10 MB.').waitFor();
  await ada.route('**/api/files?*', (route) => route.abort(), { times: 1 });
  await choose(ada, 'notes.txt', Buffer.from('Notes'));
  await ada.getByText('The upload has failed.').waitFor();
  await say(ada, 'Have a look');
  await ada.getByText('Not sent: a file is not uploaded.').waitFor();
  await looksGood(ada, 'uploads');

  await button(ada, 'Remove film.mp4').click();
  const held = new Promise((resolve) => void ada.route('**/api/files?*', resolve, { times: 1 }));
  await button(ada, 'Try again').click();
  await ada.getByRole('progressbar', { name: 'Uploading notes.txt' }).waitFor();
  await field(ada).press('Enter');
  await ada.getByText('It is sent when the upload is done.').waitFor();
  await (await held).continue();
  const shown = message(ben, 'Have a look');
  await until(() => shown.locator('.st-picture img').evaluate((img) => img.naturalWidth), Boolean, 'the preview');
  await looksGood(ben, 'files');
  const [download] = await Promise.all([ben.waitForEvent('download'), shown.getByRole('link', { name: /議事録/ }).click()]);
  assert.equal(readFileSync(await download.path(), 'utf8'), '%PDF-1.7');
  await shown.getByRole('button', { name: 'image.png' }).click();
  await ben.getByRole('dialog').getByRole('link', { name: /Download/ }).waitFor();
  excuse(ada, /ERR_FAILED/);
});

test('only the members of a room get its files, never as a page, and only while a message has them', async (t) => {
  const [ada, ben, eve] = [await signIn('Ada'), await signIn('Ben'), await signIn('Eve')];
  const [channel, other] = [await createRoom('Vault', ada, ben), await createRoom('Lobby', ada, eve)];
  const bytes = Buffer.concat([PNG, randomBytes(MB)]);
  const files = [];
  for (const [name, data, type] of [
    ['a.png', bytes, 'application/json'], ['b.svg', '<svg xmlns="http://www.w3.org/2000/svg" onload="alert(1)"/>', 'image/svg+xml'],
    ['../..\\c"\r\n\u202egnp.html', '<script>alert(1)</script>', 'text/html'], ['d.png', '<html>'], ['empty', Buffer.alloc(0)],
  ]) files.push(await (await upload(ada, channel, name, data, type)).json());
  assert.deepEqual(files.map(({ name }) => name), ['a.png', 'b.svg', 'c" gnp.html', 'd.png', 'empty']);
  const [picture, svg] = files;

  const [room, lobby] = [await join(t, ada, channel), await join(t, ada, other)];
  for (const [by, file] of [[await join(t, ben, channel), picture], [lobby, picture], [room, { ...svg, type: 'image/png' }]]) {
    await assert.rejects(by.publish('message', { text: '', files: [file] }), { code: 'rejected' });
  }
  const { mid } = await room.publish('message', { text: '', files });
  for (const file of files) {
    const headers = (await call(ben, `files/${file.id}`)).headers();
    assert.equal(headers['content-type'], file === picture ? 'image/png' : 'application/octet-stream');
    assert.match(`${headers['content-disposition']} ${headers['x-content-type-options']}`, /^attachment.* nosniff$/);
  }
  assert.ok(bytes.equals(await (await call(ben, `files/${picture.id}`)).body()));
  assert.deepEqual([await status(eve, picture), (await upload(eve, channel, 'a', 'a')).status()], [404, 403]);

  await call(ada, 'members', { channel, person: ben.id, remove: true });
  const cached = await ben.request.get(`${ORIGIN}/api/files/${picture.id}`, { headers: { 'if-none-match': `"${picture.id}"` } });
  assert.equal(cached.status(), 404);
  await room.edit(mid, { text: 'Only one', files: [picture] });
  assert.deepEqual([await status(ada, picture), await status(ada, svg)], [200, 404]);
  await room.delete(mid);
  assert.equal(await status(ada, picture), 404);

  // Without a length, the backend has to count.
  const cookie = (await ada.context().cookies()).map(({ name, value }) => `${name}=${value}`).join('; ');
  const body = ReadableStream.from(Array.from({ length: 11 }, () => Buffer.alloc(MB)));
  const url = `http://${HOST}:3001/api/files?${new URLSearchParams({ channel, name: 'large' })}`;
  assert.equal((await fetch(url, { method: 'POST', headers: { cookie }, body, duplex: 'half' })).status, 413);
  await until(() => sql('SELECT name FROM chat_files WHERE channel = $1', channel), (rows) => rows.length === 0, 'the stored files');
});

test('mentions and replies reach people in their activity and by e-mail, but notices and old messages do not', async () => {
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
  await cora.goto(`${ORIGIN}/#activity`);
  await link(cora, 'Noise').getByLabel('1 unread').waitFor();
  await link(cora, 'Release').waitFor();
  assert.deepEqual([await cora.locator('nav .starling-badge').count(), await cora.title()], [1, 'Starling chat']);
  await ben.locator('.st-notice', { hasText: /invited .Cora/ }).waitFor();
  await ben.getByText('Seen by Cora').waitFor({ state: 'detached' });

  await act(message(ben, 'Any objections?'), 'Reply in a thread');
  await reply(ben, 'Friday does not work');
  await link(ann, 'Activity').getByLabel('1 unread').waitFor();
  assert.deepEqual([await ann.title(), await link(ann, 'Release').locator('.starling-badge').count()], ['(1) Starling chat', 0]);
  const mail = await until(() => mails('Ann Meyer').find((text) => text.includes('Friday')), Boolean, 'the e-mail', 2 * PATIENCE_MS);
  assert.match(mail, /"Friday does not work" \S+ \(Bert replied in a thread\)/);
  assert.deepEqual([mails('Cora'), mails('Ann Meyer').filter((text) => text.includes(channel))], [[], [mail]]);
  await ann.goto(ORIGIN + mail.match(/\/#\S+/)[0]);
  await ann.locator('.st-thread [data-target=true]', { hasText: 'Friday' }).waitFor();
  await link(ann, 'Activity').locator('.starling-badge').waitFor({ state: 'detached' });

  await open(ann, 'General');
  await field(ben).pressSequentially('Over to you, @mey');
  await ben.getByRole('option', { name: 'Ann Meyer' }).waitFor();
  await looksGood(ben, 'suggestions');
  await ben.keyboard.type('\nplease\n');
  await link(ann, 'Activity').getByLabel('1 unread').waitFor();
  await open(ann, 'Activity');
  await ann.locator('[data-new=true]', { hasText: /mentioned you.*Over to you, @Ann Meyer please/ }).waitFor();
  await link(ann, 'Activity').locator('.starling-badge').waitFor({ state: 'detached' });
  await looksGood(ann, 'activity');
  await ann.getByRole('link', { name: /mentioned you/ }).click();
  await ann.locator('[data-target=true] .st-mention[data-me=true]', { hasText: '@Ann Meyer' }).waitFor();

  await open(ann, 'Activity');
  await ann.locator('.results').getByText('Over to you').waitFor();
  await remove(ben, 'Over to you');
  await ann.locator('.results').getByText('Over to you').waitFor({ state: 'detached' });
  await say(ben, 'Thanks, all');
  await edit(ben, 'Thanks, all', 'Thanks, @Cora');
  await cora.locator('.results').getByText('Thanks, @Cora').waitFor();
});

test('the activity follows edits, deletions and removals, and repeated webhooks change nothing', async (t) => {
  const [kim, lee, leeAnn, out] = [await signIn('Kim'), await signIn('Lee'), await signIn('Lee Ann'), await signIn('山田')];
  const channel = await createRoom('Team', kim, lee, leeAnn);
  const [room, direct] = [await join(t, kim, channel), await join(t, kim, await get(kim, 'direct', { person: out.id }))];
  const entries = async ({ id }) => (
    await sql('SELECT mid, at, payload::text FROM starling.messages WHERE channel = $1 AND payload IS NOT NULL', `chat:activity:${id}`));
  const hasEntries = (page, count) => until(() => entries(page), (rows) => rows.length === count, `${count} entries`);

  const text = '@lee ann and @山田, not me@Lee, `@Lee`, @Leeds or @Kim';
  const { mid } = await room.publish('message', { text });
  await direct.publish('message', { text: 'お願い@山田さん, and @Lee' });
  await hasActivity(leeAnn, [`mention: ${text}`]);
  await hasActivity(out, ['mention: お願い@山田さん, and @Lee']);
  assert.deepEqual([await activity(lee), await activity(kim)], [[], []]);
  assert.equal((await hasEntries(leeAnn, 1))[0].payload, JSON.stringify({ mid }), 'an entry has no text');

  await room.edit(mid, { text: '@Lee instead' });
  await hasActivity(lee, ['mention: @Lee instead']);
  await hasEntries(leeAnn, 0);
  const [entry] = await hasEntries(lee, 1);
  const original = { type: 'client_event', id: mid, channel, member: kim.id, ts: Date.now(), message: { type: 'message', payload: { text } } };
  const unread = {
    type: 'messages_unread', id: 'one', channel: `chat:activity:${lee.id}`, member: lee.id, mid: entry.mid, ts: entry.at.getTime(),
    message: { type: 'activity', payload: { mid } },
  };
  await Promise.all([1, 2, 3].map(() => webhook([original, unread])));
  await until(() => mails('Lee'), (all) => all.some((mail) => mail.includes('(Kim mentioned you)')), 'the e-mail');
  assert.equal(mails('Lee').filter((mail) => mail.includes('(Kim mentioned you)')).length, 1);
  assert.deepEqual([await activity(leeAnn), (await get(lee, 'activity')).map((item) => item.entry)], [[], [entry.mid]]);

  await call(kim, 'members', { channel, person: lee.id, remove: true });
  assert.deepEqual(await activity(lee), []);
  await hasEntries(lee, 0);

  // These are deleted while their entries are still on their way.
  for (let i = 0; i < 5; i += 1) await room.delete((await room.publish('message', { text: '@Lee Ann oops' })).mid);
  await room.publish('message', { text: '@Lee Ann last' });
  const [last] = await until(() => get(leeAnn, 'activity'), (items) => items[0]?.payload.text.endsWith('last'), 'the last one');
  await until(() => entries(leeAnn), (rows) => `${rows.map((row) => row.mid)}` === last.entry, 'only its entry');

  // The trigger acts like a deletion whose webhook is handled just before the entry is made.
  await sql(`CREATE FUNCTION overtake() RETURNS trigger LANGUAGE plpgsql
    AS 'BEGIN UPDATE starling.messages SET payload = NULL WHERE mid = NEW.mid; RETURN NEW; END';
    CREATE TRIGGER overtake BEFORE INSERT ON chat_activity FOR EACH ROW WHEN (NEW.channel = '${channel}')
    EXECUTE FUNCTION overtake()`);
  const overtaken = await room.publish('message', { text: '@Lee Ann too late' });
  const deleted = 'SELECT FROM starling.messages WHERE mid = $1 AND payload IS NULL';
  await until(() => sql(deleted, overtaken.mid), (rows) => rows.length === 1, 'the deletion');
  await until(() => sql('SELECT FROM chat_activity WHERE mid = $1', overtaken.mid), (rows) => rows.length === 0, 'no entry');

  const since = Date.now();
  const untold = await publish(channel, { from: kim.id, payload: { text: '@Lee Ann without a webhook' } });
  await runInBackend(`await (await import("./backend/webhooks.ts")).catchUp(new Date(${since}), new Date())`);
  assert.equal((await sql(deleted, untold)).length, 1);
  await until(() => sql('SELECT FROM chat_activity WHERE mid = $1', untold), (rows) => rows.length === 0, 'no entry either');

  // Gateways must send a deletion again if the database still has the text.
  await webhook([{ type: 'message_deleted', id: 'early', channel, mid, ts: Date.now() }], 500);
});

test('a reply reaches all whom its thread concerns, and only code and links hide a mention', async (t) => {
  const [uma, vic] = [await signIn('Uma'), await signIn('Vic')];
  const [room, direct] = [await join(t, uma, await createRoom('Reach', uma, vic)), await join(t, uma, await get(uma, 'direct', { person: vic.id }))];
  const send = async (to, text, about) => (await to.publish('message', { text }, { about })).mid;
  await send(direct, 'To the other one', await send(direct, 'A plan'));
  await hasActivity(vic, ['reply: To the other one']);
  await send(room, 'To nobody', await send(room, 'A note'));
  await send(room, 'To the mentioned', await send(room, '@Vic?'));
  for (const text of ['www.example.com/@Vic', '``a`b @Vic``', '````\n```\n@Vic', '> ~~~\n> @Vic']) await send(room, text);
  const mentions = [
    'Use ``` for code, @Vic', 'Wow ~~~ @Vic', '```\ncode\n```\n@Vic', '1. ```\n   make\n   ```\n2. Ask @Vic', '> ```\n> quoted\n\n@Vic',
    '`two\nlines` @Vic `more`', '\\` @Vic \\`', '[Plan](https://example.com),@Vic', '|a|b|\n|-|-|\n|https://example.com|@Vic|',
  ];
  for (const text of mentions) await send(room, text);
  await hasActivity(vic, [
    'reply: To the other one', 'mention: @Vic?', 'reply: To the mentioned', ...mentions.map((text) => `mention: ${text}`),
  ].reverse());

  // After an outage of the database, an old event can arrive before its message is stored.
  const message = { type: 'message', payload: { text: '@Vic' } };
  await webhook([{ type: 'client_event', id: 'late', channel: room.name, member: uma.id, ts: Date.now() - 120_000, message }], 500);
});

test('a mention without a webhook arrives once, and mentions cause no second e-mail about their room', async () => {
  const [yan, zoe] = [await signIn('Yan'), await signIn('Zoe')];
  const channel = await createRoom('Crashed', yan, zoe);
  // Until the mentions are known, a gateway's own notice would cause an e-mail.
  await mute(zoe, channel, true);
  const since = new Date();
  const mids = [];
  for (const text of ['@Zoe one', '@Zoe two', 'Three', 'Gone']) mids.push(await publish(channel, { from: yan.id, payload: { text } }));
  await publish(channel, { about: mids[2], from: yan.id, payload: { text: '@Latecomer' } });
  const late = await signIn('Latecomer');
  await call(yan, 'members', { channel, person: late.id });
  await runInBackend(`const { catchUp } = await import("./backend/webhooks.ts");
    for (const _ of [1, 2]) await catchUp(new Date(${since.getTime()}), new Date())`);
  assert.deepEqual(await activity(zoe), ['mention: @Zoe two', 'mention: @Zoe one']);
  assert.deepEqual(await activity(late), [], 'a new member gets no earlier mentions');
  const entries = () => sql('SELECT FROM starling.messages WHERE channel = $1', `chat:activity:${zoe.id}`);
  await until(entries, (rows) => rows.length === 2, 'two entries');

  await mute(zoe, channel, false);
  // These times are ahead of the gateways' own notices, which then cause no further e-mail.
  const notice = (first, last, mid = mids[last]) => ({
    type: 'messages_unread', id: `n${last}`, channel, member: zoe.id, mid, ts: Date.now() + 60_000 + last,
    unread: last - first + 1, first: { mid: mids[first] },
  });
  await webhook([notice(0, 1), notice(2, 3, 'deleted')]);
  await until(() => mails('Zoe').join(), (all) => all.includes('"Three"'), 'the e-mail');
  assert.deepEqual(mails('Zoe').filter((mail) => mail.includes('@Zoe') && !mail.includes('mentioned you')), []);
});

test('a mention that was seen is not unread, although an older one is', async (t) => {
  const [channel, wes] = await meet('Now', 'Wes');
  const xia = await signIn('Xia');
  await call(wes, 'members', { channel, person: xia.id });
  await (await join(t, xia, await createRoom('Before', xia, wes))).publish('message', { text: '@Wes old' });
  await link(wes, 'Activity').getByLabel('1 unread').waitFor();
  const seen = wes.waitForResponse('**/api/activity/seen');
  await (await join(t, xia, channel)).publish('message', { text: '@Wes new' });
  await seen;
  const name = `chat:activity:${wes.id}`;
  assert.equal((await (await connect(t, wes)).unread([name])).unread[name], 1);
  await link(wes, 'Activity').getByLabel('1 unread').waitFor();
  await hasActivity(wes, ['mention: @Wes new', 'mention: @Wes old']);
});

test('an open activity follows the edit and the deletion of a mention that was seen', async () => {
  const [, ivy, jon] = await meet('Oops', 'Ivy', 'Jon');
  const seen = ivy.waitForResponse('**/api/activity/seen');
  await say(jon, '@Ivy the password');
  await seen;
  await open(ivy, 'Activity');
  await ivy.locator('.results').getByText('the password').waitFor();
  await edit(jon, 'the password', '@Ivy never mind');
  await ivy.locator('.results').getByText('never mind').waitFor();
  await remove(jon, 'never mind');
  await ivy.getByText('Nothing yet').waitFor();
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

test('an upload says that a proxy has refused it, or that a reload has ended it', async () => {
  const [, ada] = await meet('Uploads', 'Ada');
  await ada.route('**/api/files?*', (route) => route.fulfill({ status: 429, body: '<html>nginx</html>' }));
  await choose(ada, 'notes.txt', Buffer.from('Notes'));
  await ada.getByText('The server has refused this.').waitFor();
  excuse(ada, /429/);
  await ada.route('**/api/files?*', () => {});
  await button(ada, 'Try again').click();
  await ada.getByLabel('Uploading notes.txt').waitFor();
  await ada.reload();
  await ada.locator('.st-uploads li', { hasText: /notes.txt.*Not uploaded. Attach it again./ }).waitFor();
});

test('a message waits for its upload while its author is in another room, who learns of a refusal', async () => {
  const [channel, ada] = await meet('Slow', 'Ada');
  async function sendAndLeave(text) {
    const held = new Promise((resolve) => void ada.route('**/api/files?*', resolve, { times: 1 }));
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
  await until(() => sql('SELECT FROM chat_files WHERE channel = $1', channel), (rows) => rows.length === 1, 'the files');
});

test('search finds parts of words in every script, also among many messages, and marks them', async (t) => {
  const [channel, ada] = await meet('Babel', 'Seeker');
  const found = {
    'The Deployment has no objections': ['deploy', 'OBJECTION', 'ployment obj'], 'See https://shop.example/checkout?a=1': ['checkout', '?a=1'],
    '明日の会議は十時です': ['会議', '十'], '我们明天开会': ['明天'], 'พรุ่งนี้มีประชุมทำงาน': ['ประชุม', 'ทำ'], '내일 회의가 있어요': ['회의'],
    'أَهْلاً، الاجتماع غداً': ['اهلا', 'اجتماع'], 'Café in der Straße': ['cafe', 'CAFÉ', 'strasse', 'straß'], 'Re\u0301sume\u0301 か\u3099': ['résumé', 'が'],
    'ПРИВЕТ, ΟΔΟΣ, İstanbul': ['привет', 'οδός', 'istanbul'], '100% sure': ['0%', '%'], 'snake_case': ['_', 'e_c'],
    'C:\\users [a-z]^ (.*)': ['\\u', '[a-z]^', '(.*)'], 'null\0 \ud800 party 🎉': ['party', '🎉'],
  };
  for (const text of Object.keys(found)) await publish(channel, { payload: { text } });
  await publish(channel, { payload: { text: '', files: [{ id: '0'.repeat(36), name: 'Budget.xlsx', size: 1, type: '' }] } });
  const search = async (q) => (await get(ada, `search?${new URLSearchParams({ q })}`)).map(({ payload }) => payload.text);
  await until(() => search('budget'), (texts) => texts.length === 1, 'the name of a file');
  async function findsAll() {
    for (const [text, queries] of Object.entries(found)) {
      for (const query of queries) assert.deepEqual(await search(query), [text.toWellFormed()], query);
    }
    for (const query of ['text', 'd%t', 's_re', 'deploy 会議', 'ปรีชุม', '\u0301']) assert.deepEqual(await search(query), [], query);
  }
  const addOld = (from, to) => sql(`INSERT INTO starling.messages (mid, channel, at, boot, number, type, payload, rev)
    SELECT 'old-' || n, $1, now() - n * interval '2 hours', 1, n, 'message',
      json_build_object('text', CASE n WHEN $3 THEN 'A haystack needle ' || n ELSE 'Filler ' || n END), 0
    FROM generate_series($2::int, $3) n`, channel, from, to);
  const fillers = Array.from({ length: 50 }, (_, i) => `Filler ${i + 1}`);
  await addOld(1, 1_200);
  await findsAll();
  assert.deepEqual([await search('stack need'), await search('filler')], [['A haystack needle 1200'], fillers]);

  await runInBackend('await (await import("./backend/search-index.ts")).updateIndex()');
  await addOld(1_201, 1_300);
  await findsAll();
  assert.deepEqual(await search('stack need'), ['A haystack needle 1200', 'A haystack needle 1300']);
  assert.deepEqual([await search('filler'), await search('hay ne')], [fillers, await search('ys')]);
  // From here on, results can only come from the index.
  await sql(`UPDATE chat_search_spans SET since = '-infinity', until = 'infinity' WHERE channel = $1`, channel);
  assert.deepEqual(await search('stack need'), ['A haystack needle 1200']);
  await findsAll();
  const room = await join(t, ada, channel);
  const { mid } = await room.publish('message', { text: 'A walrus' });
  await room.edit(mid, { text: 'A zebra' });
  await until(() => search('zebr'), (texts) => `${texts}` === 'A zebra', 'the edit');
  await room.delete(mid);
  assert.deepEqual(await search('zebr'), []);
  await until(() => sql('SELECT FROM chat_search WHERE mid = $1', mid), (rows) => rows.length === 0, 'its pieces');
  assert.deepEqual(await get(await signIn('Stranger'), 'search?q=haystack'), []);

  await button(ada, 'Search').click();
  for (const [query, marked] of [['deploy objection', 'Deploy,objection'], ['会議', '会議'], ['cafe strasse', 'Café,Straße'], ['اهلا', 'أَهْلاً'], ['🎉', '🎉']]) {
    await ada.getByLabel('Words to search for').fill(query);
    await until(() => ada.locator('.results mark').allTextContents(), (marks) => `${marks}` === marked, `the marks ${marked}`);
  }
});

test('search results show no Markdown, unless the match is in it', async () => {
  const [channel, ada] = await meet('Marks', 'Marker');
  const text = 'A **quokka** in [the plan](https://example.com/wombat)\n```js\nhop()\n```';
  await publish(channel, { payload: { text } });
  await until(() => get(ada, 'search?q=quokka'), (found) => found.length === 1, 'the message');
  await button(ada, 'Search').click();
  for (const [query, shown] of [['quokka', 'A quokka in the plan hop()'], ['example.com/wombat', text]]) {
    await ada.getByLabel('Words to search for').fill(query);
    await ada.locator('.results mark', { hasText: query }).waitFor();
    assert.equal(await ada.locator('.results .text').textContent(), shown);
  }
});

test('the recipes for guests and bots work as they are', async (t) => {
  const [channel, ada] = await meet('Help', 'Helper');
  const guest = JSON.parse(await runInBackend(`
    const [{ default: express }, { default: session }] = await Promise.all([import("express"), import("cookie-session")]);
    const { guests } = await import("./recipes/guests.ts");
    const server = express().use(session({ secret: "test" }), guests(${JSON.stringify([ada.id])})).listen(0, "127.0.0.1");
    await new Promise((listening) => server.on("listening", listening));
    const ask = (headers) => fetch("http://127.0.0.1:" + server.address().port + "/guest", { method: "POST", headers });
    const first = await ask();
    const again = await ask({ cookie: first.headers.getSetCookie().map((line) => line.split(";")[0]).join("; ") });
    console.log(JSON.stringify({ first: await first.json(), again: await again.json() }))`));
  assert.equal(guest.again.channel, guest.first.channel);
  const client = await connect(t, undefined, guest.again.token);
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

test('a database from before files and mentions gets what it lacks', async () => {
  const [old, gone] = [await signIn('Veteran'), await signIn('Founder')];
  const channel = await createRoom('Orphan', gone, old);
  await publish(channel, { type: 'notice', payload: { text: 'Founder left' } });
  await sql('SELECT starling.remove_member($1, $2)', channel, gone.id);
  await sql("SELECT starling.update_member($1, $2, data => 'null'::jsonb)", channel, old.id); // that version set none
  await sql(`ALTER TABLE chat_rooms ADD owner text; UPDATE chat_rooms SET owner = '${gone.id}' WHERE channel = '${channel}'`);
  for (const name of ['chat:online', `chat:activity:${old.id}`]) await sql('SELECT starling.remove_member($1, $2)', name, old.id);
  await runInBackend('await (await import("./backend/schema.ts")).createTables()');

  assert.equal((await get(old, 'directory')).rooms.find((room) => room.channel === channel).owner, old.id);
  await visit(old, channel);
  await old.locator('.st-notice', { hasText: 'Founder left' }).waitFor();
  await old.locator('footer [data-online=true]').waitFor();
  await visit(gone, 'chat:general');
  await say(gone, 'Hello @Veteran');
  await link(old, 'Activity').getByLabel('1 unread').waitFor();
});
