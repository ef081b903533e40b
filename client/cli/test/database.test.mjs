// The embedded database of `starling dev` and `make chat`.

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, Pool } from 'pg';
import { Backend } from '../../js/dist/esm/backend.js';
import { Gateways, KEY, withTokens } from '../../js/test/lib/gateways.mjs';
import { Program, SLOW, until } from './lib.mjs';

const folder = mkdtempSync(join(tmpdir(), 'starling-pglite-'));
const SERVE = `import { startDatabase } from '@starling/cli/database';
  console.log((await startDatabase(${JSON.stringify(folder)})).url);`;
const serve = () => new Program('node', ['--input-type=module', '--eval', SERVE], { cwd: import.meta.dirname });
let server;
let url;
let pool;

async function start() {
  server = serve();
  [url] = await server.prints(/^postgres:\S+$/m);
  pool = new Pool({ connectionString: url }).on('error', () => {});
}

before(start);
after(async () => {
  await pool?.end();
  await server?.stop();
  rmSync(folder, { recursive: true, force: true });
});

test("each connection gets its own results, also beside others' errors", async () => {
  const results = await Promise.all(Array.from({ length: 200 }, (_, i) => (
    pool.query('SELECT $1::int / $2::int AS n', [i, i % 2]).then(({ rows }) => rows[0].n, ({ message }) => message))));
  assert.deepEqual(results, results.map((_, i) => i % 2 ? i : 'division by zero'));
});

test('it needs the password', async () => {
  await assert.rejects(new Client(url.replace(/:\w+@/, ':wrong@')).connect(), { code: '28P01' });
});

test('it refuses what PGlite cannot do, and goes on', async () => {
  await assert.rejects(new Client(url.replace('/postgres?', '/shop_test?')).connect(), { code: '3D000' });
  await pool.query('CREATE TABLE copies (n int)');
  await assert.rejects(pool.query('COPY copies (n) FROM STDIN WITH (FORMAT csv)'), /use INSERT/);
  assert.equal((await pool.query('SELECT FROM copies')).rowCount, 0);
});

test('if its session ends, it exits instead of hanging', SLOW, async () => {
  await assert.rejects(pool.query('/* unnoticed */ COPY copies FROM STDIN'));
  assert.equal(await server.ended, 1);
  assert.match(server.output, /Start again/);
  await pool.end();
  await start();
});

test('connections can use the same name for a prepared statement, which ends with them', async () => {
  const clients = [await pool.connect(), await pool.connect()];
  for (const n of [0, 1, 0, 1]) {
    assert.deepEqual((await clients[n].query({ name: 's0', text: `SELECT ${n} AS n` })).rows, [{ n }]);
  }
  await clients[0].query('DEALLOCATE s0');
  for (const client of clients) client.release(true);
  await until(() => pool.query('SELECT FROM pg_prepared_statements'), ({ rowCount }) => rowCount === 0, 'statements');
});

test('settings end with their connection', async () => {
  for (const sql of ["SELECT pg_catalog.set_config('search_path', '', false)", 'SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY']) {
    const client = await pool.connect();
    await client.query(sql);
    client.release(true);
    await until(() => pool.query('DELETE FROM copies').then(() => '', String), (error) => !error, 'the error');
  }
});

test('a transaction that is idle for too long, and then abandoned, harms nobody', async () => {
  await pool.query('CREATE TABLE notes (n int)');
  const client = await pool.connect();
  await client.query("BEGIN; SELECT set_config('idle_in_transaction_session_timeout', '10ms', true)");
  const count = pool.query('SELECT count(*) FROM notes');
  await sleep(200);
  await client.query('INSERT INTO notes VALUES (1)');
  client.release(true);
  assert.equal((await count).rows[0].count, '0');
});

test('it reads the deepest JSON that fits into a message', async () => {
  const json = `${'['.repeat(32_000)}"deep"${']'.repeat(32_000)}`;
  const { rows } = await pool.query("SELECT to_tsvector('simple', $1::json) AS words", [json]);
  assert.deepEqual(rows, [{ words: "'deep':1" }]);
});

test('a second process cannot open the folder', async () => {
  const second = serve();
  await until(() => second.output, (text) => text.includes(`already running as process ${server.process.pid}`), 'the refusal');
});

test('gateways keep messages, memberships and functions in it, also when everything is killed', SLOW, async (t) => {
  const backend = async () => {
    const gateways = await Gateways.start(2, ['--set', 'history.rules=[{channels: ["*"], keep: 1h}]'], (dir) => {
      mkdirSync(join(dir, 'db'));
      writeFileSync(join(dir, 'db/uri'), url);
      return [...withTokens(dir), '--set', 'storage.postgres.urlSecretRef={name: db, key: uri}'];
    });
    t.after(() => gateways.stop());
    return [new Backend({ url: `http://127.0.0.1:${gateways.list[0].client}`, key: KEY, retries: 30 }), gateways];
  };
  // Gateways create all of their functions when they start. If that times out, they go without them for minutes.
  let first;
  let gateways;
  const writers = await until(async () => {
    await gateways?.stop();
    [first, gateways] = await backend();
    await first.history('chat');
    return (await pool.query("SELECT proname FROM pg_proc WHERE proname ~ '^gateway_write_'")).rows;
  }, (rows) => rows.length > 0, 'the functions');
  const payloads = async (api) => (await api.history('chat')).messages.map(({ payload }) => payload);
  await first.publish('chat', { type: 'message', payload: 'HTTP' });
  await pool.query(`SELECT starling.publish('chat', 'message', '"SQL"'::text)`);
  await until(() => payloads(first), (all) => all.length === 2, 'the message from the outbox');
  for (const member of ['ann', 'ben']) assert.deepEqual(await first.addMembership('chat', member), { added: true });
  assert.deepEqual(await first.removeMembership('chat', 'ben'), { removed: true });
  for (const { proname } of writers) await pool.query(`ALTER FUNCTION starling.${proname} SET application_name = 'function'`);
  await pool.query("ALTER TABLE starling.messages ADD writer text DEFAULT current_setting('application_name')");
  const writer = async () => {
    await first.publish('other', { type: 'message', payload: 1 });
    return (await pool.query("SELECT FROM starling.messages WHERE writer = 'function'")).rowCount;
  };
  await until(writer, Boolean, 'a message that the function has stored');
  await pool.query('ALTER TABLE starling.messages DROP writer');

  await gateways.stop();
  await pool.end();
  server.process.kill('SIGKILL');
  await server.ended;
  await start();
  const [second] = await backend();
  await until(() => payloads(second), (all) => all.join() === 'HTTP,SQL', 'the messages');
  assert.deepEqual((await second.memberships('chat')).memberships.map(({ member }) => member), ['ann']);
});
