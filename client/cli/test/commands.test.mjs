// The program's commands, through the package.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { freePort, isFree } from '../dist/ports.js';
import { CLI, Project, until } from './lib.mjs';

test('commands get their arguments and input, and keep their output and exit code', async (t) => {
  const app = new Project(t);
  for (const [args, code, output] of [
    [['init', 'my chat.yaml'], 0, /Wrote my chat.yaml/],
    [['init', '--check', 'missing.yaml'], 1, /missing.yaml/],
    [['gatway'], 2, /did you mean "gateway"/],
    [['--help'], 0, /admin-token.*starling dev/s],
    [['help', 'dev'], 0, /--database URL/],
    [['dev', '--prot', '1'], 2, /--prot.*starling dev --help/],
    [['dev', '--port', 'http'], 2, /must be 0 to 65535, not "http"/],
    [['dev', '--database', ''], 2, /must be like postgres:/],
    [['dev', 'postgres://ann:secret@localhost/shop'], 2, /^(?!.*secret).*only takes flags/],
  ]) {
    const program = app.starling(args);
    assert.equal(await program.ended, code, program.output);
    assert.match(program.output, output);
  }
  const piped = app.starling(['init', '-']);
  piped.process.stdin.end(app.read('my chat.yaml'));
  await piped.prints(/^TOKEN_SECRET=/m);
});

async function gateway(start) {
  const port = await freePort();
  const program = start(['gateway', '--anonymous', `--listen=127.0.0.1:${port}`, '--admin-listen=127.0.0.1:0']);
  await until(() => fetch(`http://127.0.0.1:${port}/readyz`).then(({ ok }) => ok, () => false), Boolean, 'the gateway');
  return { program, port };
}

for (const [signal, end] of [['Ctrl-C', 0], ['SIGTERM', 0], ['SIGHUP', 0], ['SIGKILL', 'SIGKILL']]) {
  test(`after ${signal}, a gateway ends with ${end}`, async (t) => {
    const { program, port } = await gateway((args) => new Project(t).starling(args));
    if (signal === 'Ctrl-C') await program.stop();
    else program.process.kill(signal);
    assert.equal(await program.ended, end, program.output);
    await until(() => isFree(port), Boolean, 'the port');
  });
}

for (const signal of ['SIGTERM', 'SIGKILL']) {
  test(`a gateway ends when only npm gets ${signal}`, async (t) => {
    const app = new Project(t, { 'package.json': JSON.stringify({ scripts: { starling: `'${CLI}'` } }) });
    const { program, port } = await gateway((args) => app.run('npm', ['run', 'starling', '--', ...args]));
    program.process.kill(signal);
    await until(() => isFree(port), Boolean, 'the port');
  });
}

test('under nohup, a gateway outlives the terminal, and still stops in order', async (t) => {
  const app = new Project(t, { 'package.json': JSON.stringify({ scripts: { starling: `'${CLI}'` } }) });
  const { program, port } = await gateway((args) => app.run('sh', ['-c', 'exec nohup npm run starling -- "$@" >log 2>&1', 'sh', ...args]));
  const signal = (name) => process.kill(-program.process.pid, name);
  signal('SIGHUP');
  await program.ended;
  await sleep(1000); // for it to notice that npm is gone
  const isReady = await fetch(`http://127.0.0.1:${port}/readyz`).then(({ ok }) => ok, () => false);
  assert.ok(isReady, app.read('log'));
  signal('SIGTERM');
  await until(() => app.read('log'), (log) => /drained/.test(log), 'the log');
});

/** Starts a gateway that does not finish its drain until its client resumes. */
async function busyGateway(t, env) {
  const { program, port } = await gateway((args) => new Project(t).starling([...args, '--set=drain.close=30s'], env));
  const client = new WebSocket(`ws://127.0.0.1:${port}/ws?member=ann`).on('error', () => {});
  t.after(() => client.terminate());
  await once(client, 'open');
  client.pause();
  const isReady = () => fetch(`http://127.0.0.1:${port}/readyz`).then(({ ok }) => ok, () => false);
  return { program, client, drains: () => until(isReady, (ok) => !ok, 'the drain') };
}

function childrenOf(pid) {
  const rows = execFileSync('ps', ['-A', '-o', 'pid=', '-o', 'ppid='], { encoding: 'utf8' }).matchAll(/(\d+) +(\d+)/g);
  return [...rows].filter(([, , parent]) => Number(parent) === pid).map(([, child]) => Number(child));
}

// That is what systemd does. The command gets the signal twice, because npm passes on its own.
for (const order of [['command', 'children', 'command'], ['children', 'command', 'command']]) {
  test(`a gateway stops in order after SIGTERM to ${order.join(', ')}`, async (t) => {
    const { program, client, drains } = await busyGateway(t, { npm_lifecycle_event: 'start' });
    const pids = { command: [program.process.pid], children: childrenOf(program.process.pid) };
    for (const target of order) {
      for (const pid of pids[target]) process.kill(pid, 'SIGTERM');
      await drains();
      await sleep(300); // signals that follow each other closely would count as one anyway
    }
    client.resume();
    assert.equal(await program.ended, 0, program.output);
  });
}

test('a second Ctrl-C ends a gateway at once', async (t) => {
  const { program, drains } = await busyGateway(t);
  program.stop();
  await drains();
  const again = setInterval(() => program.stop(), 300);
  assert.equal(await program.ended.finally(() => clearInterval(again)), 'SIGINT');
});

test('a signal that ends the program also ends the command', async (t) => {
  assert.equal(await new Project(t).starling(['-c', 'kill -TERM $$'], { STARLING: '/bin/sh' }).ended, 'SIGTERM');
});

test('without a program for the platform, it says what to do', async (t) => {
  for (const [platform, advice] of [['win32', /use WSL/], ['freebsd', /must be one of/], ['darwin', /package-lock.json.*--include=optional/]]) {
    const pretend = `data:text/javascript,Object.defineProperty(process, 'platform', { value: '${platform}' })`;
    const program = new Project(t).run('node', ['--import', pretend, CLI, 'dev'], { STARLING: '' });
    assert.equal(await program.ended, 1);
    assert.match(program.output, advice);
  }
});
