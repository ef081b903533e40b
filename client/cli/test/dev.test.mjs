import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, statSync, symlinkSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { WebSocket } from 'ws';
import { Backend, signToken } from '../../js/dist/esm/backend.js';
import { startDatabase } from '../dist/database/index.js';
import { addSecrets, resolveSecrets, setAddress } from '../dist/dev/env.js';
import { exposures, ignore } from '../dist/dev/git.js';
import { freePort, occupy } from '../dist/ports.js';
import { Project, SLOW, until } from './lib.mjs';

const backendOf = ({ env }) => new Backend({ url: env.STARLING_URL, key: env.STARLING_KEY });
const payloads = async (app) => (await backendOf(app).history('chat:1')).messages.map(({ payload }) => payload).join();
const git = (app, ...args) => execFileSync('git', args, { cwd: app.folder, encoding: 'utf8', stdio: 'pipe' });

async function query(url, sql) {
  const client = new pg.Client(url);
  await client.connect();
  return client.query(sql).finally(() => client.end());
}

async function fails(program, pattern) {
  assert.equal(await program.ended, 1, program.output);
  assert.match(program.output, pattern);
}

test('starling dev in an app that has its own database', async (t) => {
  const production = await occupy(0);
  t.after(() => production.close());
  production.on('connection', () => assert.fail("it has used the app's database"));
  const address = `127.0.0.1:${production.address().port}`;
  const DATABASE_URL = `postgres://shop@${address}/shop`;
  const app = new Project(t, { '.env': `DATABASE_URL=${DATABASE_URL}`, '.gitignore': 'node_modules' });
  let dev = await app.dev([], { DATABASE_URL, STARLING_DATABASE_URL: DATABASE_URL, STARLING_JOIN: address });
  const { env } = app;
  const { port } = new URL(env.STARLING_URL);
  const manifest = app.read('cluster.yaml');
  const demo = async () => (await fetch(`${env.STARLING_URL}/demo/starling.js`, { method: 'HEAD' })).ok;

  await t.test('prints addresses that only listen on 127.0.0.1, and no secrets', async () => {
    assert.ok(dev.output.includes(env.STARLING_DATABASE_URL));
    for (const secret of [env.TOKEN_SECRET, env.STARLING_KEY]) assert.ok(!dev.output.includes(secret));
    assert.equal((await fetch(/http:\S+\/ui\//.exec(dev.output)[0])).status, 200);
    if (process.platform !== 'linux') return; // others have only one loopback address
    for (const [, used] of dev.output.matchAll(/127\.0\.0\.1:(\d+)/g)) {
      await assert.rejects(once(connect(used, '127.0.0.2'), 'connect'), { code: 'ECONNREFUSED' });
    }
  });

  await t.test('leaves only a valid manifest for Git', async () => {
    git(app, 'init');
    assert.equal(git(app, 'status', '--porcelain'), '?? .gitignore\n?? cluster.yaml\n');
    assert.equal(env.DATABASE_URL, DATABASE_URL);
    assert.equal(await app.starling(['init', '--check']).ended, 0);
  });

  await t.test("publishes from the app's transactions", async () => {
    for (const end of ['ROLLBACK', 'COMMIT']) {
      await query(env.STARLING_DATABASE_URL, `BEGIN; SELECT starling.publish('chat:1', 'message', '"${end}"'::text); ${end}`);
    }
    assert.equal(await until(() => payloads(app), Boolean, 'the message'), 'COMMIT');
  });

  await t.test('refuses a second start, and a port that is in use', async () => {
    await fails(app.starling(['dev', '--port', port]), new RegExp(`already running as process ${dev.process.pid}`));
    await fails(new Project(t).starling(['dev', '--port', port]), /already in use.*--port/);
  });

  await t.test('applies a changed manifest, except for its origins and database', async () => {
    assert.equal(await demo(), false);
    app.write('cluster.yaml', `${manifest.replace('Origins: []', 'Origins: ["*"]').replace('STARLING_DATA', 'DATA')}  demo: true\n`);
    await dev.prints(/Applied cluster.yaml/);
    assert.equal(await demo(), true);
    const headers = { Authorization: `Bearer ${await signToken(env.TOKEN_SECRET, { sub: 'ann' })}` };
    const open = (origin) => {
      const socket = new WebSocket(`ws://127.0.0.1:${port}/ws`, { origin, headers });
      return once(socket, 'open').then(() => socket.close());
    };
    for (const origin of ['http://localhost:3000', 'http://127.0.0.1:5174']) await open(origin);
    await assert.rejects(open('https://example.com'), /403/);
  });

  await t.test('keeps the previous manifest while the new one is wrong', async () => {
    app.write('cluster.yaml', `${manifest}  dmeo: false\n`);
    await dev.prints(/error: cluster.yaml: .*dmeo.*Still running/s);
    assert.equal(await demo(), true);

    const before = app.read('.env');
    app.write('.env', `${before}OTHER_SECRET=short\n`);
    app.write('cluster.yaml', manifest.replace('TOKEN_SECRET', 'OTHER_SECRET'));
    await dev.prints(/error: .*OTHER_SECRET.*choose another key.*remove it from .env.*Still running/s);
    assert.equal(await demo(), true);
    app.write('.env', before);
    await dev.prints(/Added OTHER_SECRET.*Applied/s);
    assert.equal(await demo(), false);
  });

  await t.test('keeps serving while the manifest names another cluster than the database', async () => {
    const good = app.read('cluster.yaml');
    app.write('cluster.yaml', good.replace(/^ {2}name: chat$/m, '  name: desk'));
    await dev.prints(/error: .*belongs to cluster "chat".*restore the manifest's metadata.*Still running/s);
    assert.equal(await payloads(app), 'COMMIT');
    app.write('cluster.yaml', `${good}  demo: true\n`);
    await dev.prints(/Applied/);
  });

  await t.test('leaves no process after kill -9, and opens its data again at the same URL', SLOW, async () => {
    await backendOf(app).publish('chat:1', { type: 'message', payload: 'last' });
    const before = app.read('.env');
    dev.process.kill('SIGKILL');
    await dev.ended;
    // Another process may have its ID by now.
    app.write('.starling/lock', app.read('.starling/lock').replace(/ \d+/, ` ${process.pid}`));
    dev = await app.dev(['--port', port]);
    await until(() => payloads(app), (all) => all === 'COMMIT,last', 'the messages');
    assert.equal(app.read('.env'), before);
    assert.equal(await dev.stop(), 0, dev.output);
  });

  await t.test("says what to do if the database's port is in use", SLOW, async () => {
    const other = await occupy(Number(new URL(env.STARLING_DATABASE_URL).port));
    t.after(() => other.close());
    await fails(app.starling(['dev', '--port', port]), /already in use.*change PORT in .starling\/database\/.env/);
    app.write('.starling/database/.env', app.read('.starling/database/.env').replace(/PORT=\d+/, `PORT=${await freePort()}`));
    dev = await app.dev();
    await query(app.env.STARLING_DATABASE_URL, 'SELECT FROM starling.messages');
  });

  await t.test('stops although a statement never ends', SLOW, async () => {
    const client = new pg.Client(app.env.STARLING_DATABASE_URL).on('error', () => {});
    await client.connect();
    await client.query('BEGIN');
    const endless = assert.rejects(client.query('DO $$ BEGIN LOOP END LOOP; END $$'));
    assert.equal(await dev.stop(), 0, dev.output);
    await endless;
  });
});

test('--database selects another database, and a committed .env gets no secrets', SLOW, async (t) => {
  const app = new Project(t, { '.env': 'TITLE=Shop\n', '.env.development.local': 'TOKEN_SECRET=other' });
  git(app, 'init');
  git(app, 'add', '.env');
  const database = await startDatabase(join(app.folder, 'other'));
  try {
    const dev = await app.dev(['--database', database.url]);
    assert.equal(await dev.stop(), 0);
    assert.ok(!dev.output.includes(new URL(database.url).password));
    assert.match(dev.output, /warning: .env.development.local has another TOKEN_SECRET/);
    await query(database.url, 'SELECT FROM starling.messages');
  } finally {
    await database.close();
  }
  assert.ok(!existsSync(join(app.folder, '.starling/database')));
  assert.equal(app.read('.env'), 'TITLE=Shop\n');
  assert.ok(app.read('.env.local').includes(database.url));
  assert.equal(git(app, 'check-ignore', '.env.local'), '.env.local\n');
  assert.equal(statSync(join(app.folder, '.env.local')).mode & 0o777, 0o600);
});

test('it waits for a database that is starting or slow, but not for one that refuses it', SLOW, async (t) => {
  const app = new Project(t);
  const database = await startDatabase(join(app.folder, 'other'));
  const slow = createServer(async (client) => {
    const server = connect(new URL(database.url).port, '127.0.0.1').on('error', () => {});
    server.pipe(client);
    try {
      for await (const data of client) {
        if (data.includes('CREATE SCHEMA')) await sleep(6000); // more than a gateway allows
        server.write(data);
      }
    } catch {} // the gateway has given up
    server.end();
  });
  try {
    await fails(app.starling(['dev', '--port', '0', '--database', database.url.replace(/:\w+@/, ':wrong@')]), /password authentication failed/);
    const url = Object.assign(new URL(database.url), { port: await freePort() });
    app.write('.env', '');
    const dev = app.starling(['dev', '--port', '0', '--database', url.href]);
    await dev.prints(/Trying again.*connection refused/);
    slow.listen(url.port, '127.0.0.1');
    await dev.prints(/is ready/);
    assert.equal(await dev.stop(), 0);
  } finally {
    slow.close();
    await database.close();
  }
});

test('Git ignores the database whatever .gitignore looks like, and the secrets unless there is a warning', (t) => {
  const cwd = process.cwd();
  for (const [text, isExposed] of [
    ['dist\r\n\r\nlogs\r\n'], ['dist\rlogs\r'], ['\xef\xbb\xbf.starling'], ['*\n!*/\n!*.conf\n'], ['.env\n.starling/\n!.*\n'],
    ['\xff\xfed\0\r\0\n\0', true], ['link', true],
  ]) {
    for (const isRepository of text === 'link' ? [true] : [true, false]) {
      const app = new Project(t, { [text === 'link' ? 'shared' : '.gitignore']: text, '.env': '' });
      if (text === 'link') symlinkSync('shared', join(app.folder, '.gitignore'));
      mkdirSync(join(app.folder, '.starling'));
      app.write('.starling/postgresql.conf', '');
      if (isRepository) git(app, 'init');
      process.chdir(app.folder);
      ignore('.env', '.starling');
      const [again, warnings] = [ignore('.env', '.starling'), exposures('.env', '.starling')];
      process.chdir(cwd);
      git(app, 'init');
      const status = git(app, 'status', '--porcelain');
      assert.deepEqual([again, status.includes('.starling'), status.includes('.env'), warnings.length > 0], [[], false, !!isExposed, !!isExposed], text);
    }
  }
});

test('if Git tracks the database, its advice ends that', (t) => {
  const app = new Project(t);
  mkdirSync(join(app.folder, '.starling'));
  app.write('.starling/lock', 'committed');
  git(app, 'init');
  git(app, 'add', '.');
  app.write('.starling/lock', 'changed');
  const cwd = process.cwd();
  process.chdir(app.folder);
  ignore('.env', '.starling');
  git(app, .../"git (.*)"/.exec(exposures('.env', '.starling'))[1].split(' '));
  const warnings = exposures('.env', '.starling');
  process.chdir(cwd);
  assert.deepEqual([warnings, app.read('.starling/lock')], [[], 'changed']);
});

test('it refuses a secret that programs read differently', (t) => {
  const app = new Project(t);
  const resolve = (line, env = {}) => {
    app.write('.env', `${line}\r\nOF_THE_APP=$HOME#1\r\n`);
    return resolveSecrets(join(app.folder, '.env'), ['A'], env).A;
  };
  for (const line of ["A='ab$cd'", 'A=ab# mine', 'export A = a b#c', 'A=`ab`', '\xef\xbb\xbfA=a#b']) {
    assert.throws(() => resolve(line), /A in .* must .*delete it to get a new secret/, line);
  }
  assert.deepEqual(['A=ab # mine#1', 'A="a#b"', "\xef\xbb\xbfA='a`b'"].map((line) => resolve(line)), ['ab', 'a#b', 'a`b']);
  assert.deepEqual([resolve('A=file', { A: 'set' }), resolve('A=file', { A: '' })], ['set', 'file']);
});

test("the gateway has the app's secrets, also after .env has changed", SLOW, async (t) => {
  const app = new Project(t, { '.env': `STARLING_KEY: ${'k'.repeat(32)}\n` }); // only Node.js reads this form
  let dev = await app.dev(['--', 'sh', '-c', 'echo "key $STARLING_KEY."; sleep 1000'], { STARLING_KEY: '' });
  await until(() => dev.output, (output) => output.includes(`key ${'k'.repeat(32)}.`), 'the command');
  const backend = backendOf(app);
  app.write('.env', app.read('.env').replace(/k{32}/, 'n'.repeat(32)));
  await dev.prints(/STARLING_KEY has changed/);
  await backend.history('chat:1');
  await dev.stop();

  dev = await app.dev();
  app.write('.env', app.read('.env').replace(/n{32}/, 'm'.repeat(32)));
  await dev.prints(/Applied/);
  await backendOf(app).history('chat:1');
  await dev.stop();
});

test('a command starts when .env is complete, and they end together', SLOW, async (t) => {
  const app = new Project(t);
  const script = 'fetch(`${process.env.STARLING_URL}/readyz`).then(({ status }) => process.exit(status))';
  const first = await app.dev(['--', 'sh', '-c', `node --env-file=.env -e '${script}'`]);
  assert.equal(await first.ended, 200, first.output);
  for (const [signal, end] of [['SIGINT', 0], ['SIGKILL', 'SIGKILL']]) {
    const dev = await app.dev(['--', 'sh', '-c', '(trap "" TERM; echo started; sleep 100; echo left behind) & wait']);
    await until(() => dev.output, (output) => /^started/m.test(output), 'the command');
    dev.process.kill(signal);
    assert.equal(await dev.ended, end);
    assert.doesNotMatch(dev.output, /left behind/);
  }
});

test("a command gets Starling's variables, and neither loses its own nor gets the app's", SLOW, async (t) => {
  const app = new Project(t);
  app.write('.env', 'OWN=from-file\n');
  const dev = await app.dev(['--', 'sh', '-c', 'env > seen'], { TOKEN_SECRET: 's'.repeat(32) });
  assert.equal(await dev.ended, 0, dev.output);
  const seen = (name) => new RegExp(`^${name}=(.*)`, 'm').exec(app.read('seen'))?.[1];
  for (const name of ['STARLING_URL', 'STARLING_DATABASE_URL', 'STARLING_KEY']) assert.equal(seen(name) ?? 'missing', app.env[name]);
  assert.deepEqual([seen('TOKEN_SECRET'), seen('OWN')], ['s'.repeat(32), undefined]);
});

test('files that it cannot use get an error that names them, and stay as they are', async (t) => {
  for (const [name, content, error] of [
    ['cluster.yaml', 'kind: Cluster\n', /cluster.yaml: .*must be a RealtimeCluster/],
    ['.env', '\xff\xfeA\0=\0', /.env: must be saved as UTF-8/],
  ]) {
    const app = new Project(t, { [name]: content });
    await fails(app.starling(['dev', '--port', '0']), error);
    assert.equal(app.read(name), content);
  }
});

test('its addresses stay current after an editor has changed the line breaks', (t) => {
  for (const newline of ['\r\n', '\r', ' \n']) {
    const app = new Project(t);
    setAddress(join(app.folder, '.env'), 'URL', 'http://old');
    app.write('.env', app.read('.env').replaceAll('\n', newline));
    setAddress(join(app.folder, '.env'), 'URL', 'http://new');
    assert.equal(app.env.URL, 'http://new');
  }
});

test("the app's lines in .env stay, however it is saved", (t) => {
  for (const before of [
    'KEPT=own', '\xef\xbb\xbfKEPT=own\r\nNAME=caf\xe9\r\n', 'export KEPT = "own" # note\nNEW=\n# URL=old\n',
    'KEPT=own\nTEXT="one\nNEW=two\nURL=three"\n',
  ]) {
    const app = new Project(t, { '.env': before });
    const file = join(app.folder, '.env');
    assert.deepEqual(addSecrets(file, { KEPT: 'random', NEW: 'random' }), ['NEW']);
    assert.equal(setAddress(file, 'KEPT', 'http://localhost'), false);
    for (const url of ['http://localhost', "postgres://a:$&'@localhost/b"]) assert.ok(setAddress(file, 'URL', url));
    assert.ok(app.read('.env').startsWith(before));
    assert.equal(/[^\r]\n/.test(app.read('.env')), !before.includes('\r'));
    assert.deepEqual([app.env.NEW, app.env.URL], ['random', 'postgres://a:%24&%27@localhost/b']);
  }
});
