// The embedded database of `starling dev` and `make chat`.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, Pool } from 'pg';
import { Backend } from '../../js/dist/esm/backend.js';
import { Gateways, KEY, withTokens } from '../../js/test/lib/gateways.mjs';
import { lock } from '../dist/lock.js';
import { frame, split } from '../dist/database/wire.js';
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
  await until(() => pool.query("SELECT FROM pg_prepared_statements WHERE name ~ 's0'"), ({ rowCount }) => rowCount === 0, 'statements');
});

/** Returns a function that sends messages, and returns the values, tags and error codes in their answer. */
async function rawConnection(t) {
  const { port, password } = new URL(url);
  const socket = connect(port, '127.0.0.1');
  t.after(() => socket.destroy());
  let input = Buffer.alloc(0);
  socket.on('data', (data) => { input = Buffer.concat([input, data]); });
  const send = async (...messages) => {
    input = Buffer.alloc(0);
    socket.write(Buffer.concat(messages.flat()));
    while (input.toString('latin1').slice(-6, -1) !== 'Z\0\0\0\x05') await once(socket, 'data');
    return split(input).flatMap((message) => {
      const [type, body] = [message.toString('latin1', 0, 1), message.toString('utf8', 5)];
      return { D: body.slice(6), C: body.slice(0, -1), E: /\0C(\w+)/.exec(body)?.[1], N: 'notice', 3: 'closed' }[type] ?? [];
    }).join(', ');
  };
  await send(frame('-', '\0\x03\0\0user\0postgres\0\0').subarray(1), frame('p', `${password}\0`));
  return Object.assign(send, { socket });
}

const SYNC = frame('S');
const query = (sql) => frame('Q', `${Buffer.from(sql).toString('latin1')}\0`);
const parse = (name, sql) => frame('P', `${name}\0${sql}\0\0\0`);
const execute = (portal) => frame('E', `${portal}\0\0\0\0\0`);
const run = (name, portal = '') => [frame('B', `${portal}\0${name}\0\0\0\0\0\0\0`), execute(portal), SYNC];

test("a connection's statements, portals and cursors never answer another's query", async (t) => {
  const people = { ann: await rawConnection(t), ben: await rawConnection(t) };
  const steps = (me) => [
    [[parse('', `SELECT 'old'`), parse('', `SELECT '${me}'`), SYNC], ''],
    [run(''), `${me}, SELECT 1`],
    [[parse('s', `SELECT '${me}'`), SYNC], ''],
    [run('s', 'portal'), `${me}, SELECT 1`],
    [[execute('portal'), SYNC], '34000'],
    [query('EXECUTE s'), `${me}, SELECT 1`],
    [query(`/* a /* b */ ; */ PREPARE Größe (int) AS SELECT '${me}'; -- it's\n prepare"a;""b"AS SELECT '${me}'`), 'PREPARE, PREPARE'],
    [query('execute größe(1); EXECUTE "a;""b"'), `${me}, SELECT 1, ${me}, SELECT 1`],
    [run('a;"b'), `${me}, SELECT 1`],
    [query('BEGIN; CREATE TEMP TABLE t (n) AS EXECUTE s; TABLE t; ROLLBACK'), `BEGIN, SELECT 1, ${me}, SELECT 1, ROLLBACK`],
    [query('EXPLAIN (COSTS false) EXECUTE s'), 'Result, EXPLAIN'],
    [query(`DEALLOCATE PREPARE "a;""b"; EXECUTE "a;""b"`), 'DEALLOCATE, 26000'],
    [query(`DECLARE c NO SCROLL CURSOR WITH HOLD FOR SELECT '${me}' || generate_series(1, 9)`), 'DECLARE CURSOR'],
    [query('FETCH c; MOVE FORWARD 1 IN c; FETCH NEXT FROM "c"'), `${me}1, FETCH 1, MOVE 1, ${me}3, FETCH 1`],
    [[frame('E', 'c\0\0\0\0\x01'), SYNC], `${me}4`],
    [query('CLOSE c; BEGIN; DECLARE c CURSOR FOR SELECT 1; FETCH c; END'), 'CLOSE CURSOR, BEGIN, DECLARE CURSOR, 1, FETCH 1, COMMIT'],
    [query(`SELECT ';EXECUTE s' || E'\\';EXECUTE s' || $a$$$;EXECUTE s$a$ AS execute`), ";EXECUTE s';EXECUTE s$$;EXECUTE s, SELECT 1"],
  ];
  for (const n of steps('').keys()) {
    for (const [me, send] of Object.entries(people)) assert.equal(await send(steps(me)[n][0]), steps(me)[n][1], `step ${n} of ${me}`);
  }
});

test('a connection only frees its own statements and cursors, also when it ends', async (t) => {
  const [ann, ben] = [await rawConnection(t), await rawConnection(t)];
  const create = query("PREPARE mine AS SELECT 'prepared'; DECLARE mine CURSOR WITH HOLD FOR SELECT 'held' FROM generate_series(1, 99)");
  const left = async (send) => `${await send(query('EXECUTE mine'))}, ${await send(query('FETCH mine'))}`.replace(/, [A-Z]+ 1/g, '');
  await ann(create);
  for (const [sql, tag, rest] of [
    ['DEALLOCATE ALL', 'DEALLOCATE ALL', '26000, held'],
    ['deallocate prepare all;', 'DEALLOCATE ALL', '26000, held'],
    ['CLOSE ALL', 'CLOSE CURSOR ALL', 'prepared, 34000'],
    ['DISCARD ALL', 'DISCARD ALL', '26000, 34000'],
  ]) {
    for (const messages of [query(sql), [parse('', sql), ...run('')]]) {
      await ben(query('DISCARD ALL'));
      await ben(create);
      assert.equal(await ben(messages), tag);
      assert.deepEqual([await left(ann), await left(ben)], ['prepared, held', rest], sql);
    }
  }
  await ben(parse('', "SELECT 'mine'"), SYNC);
  await ben(create);
  for (const { socket } of [ann, ben]) socket.destroy();
  const all = "SELECT FROM pg_prepared_statements WHERE statement ~ 'mine' UNION ALL SELECT FROM pg_cursors";
  await until(() => pool.query(all), ({ rowCount }) => rowCount === 0, 'statements and cursors');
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

test('a copy of its folder is not locked', async (t) => {
  const copy = mkdtempSync(join(tmpdir(), 'starling-copy-'));
  t.after(() => rmSync(copy, { recursive: true }));
  cpSync(join(folder, 'lock'), join(copy, 'lock'));
  await assert.doesNotReject(async () => (await lock(copy))());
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
  await pool.query('DROP INDEX starling.messages_edited'); // as before an upgrade
  await pool.end();
  server.process.kill('SIGKILL');
  await server.ended;
  await start();
  const [second] = await backend();
  await until(() => payloads(second), (all) => all.join() === 'HTTP,SQL', 'the messages');
  assert.deepEqual((await second.memberships('chat')).memberships.map(({ member }) => member), ['ann']);
  const index = "SELECT FROM pg_index WHERE indexrelid = to_regclass('starling.messages_edited') AND indisvalid";
  await until(async () => (await pool.query(index)).rowCount, Boolean, 'the index');
});
