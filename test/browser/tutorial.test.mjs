// Publishes the npm packages to a local registry, with the scripts of a release. Then it follows "Add a
// chat to your app" and its further pages in an empty folder, with only Node.js and a shell on the path.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { WebSocket } from 'ws';
import { startDatabase } from '../../client/cli/dist/database/index.js';
import { freePort } from '../../client/cli/dist/ports.js';
import { Program } from '../../client/cli/test/lib.mjs';
import { Starling } from '../../client/js/dist/esm/index.js';
import { blocksOf, read, root } from '../manual/pages.mjs';
import { PATIENCE_MS, launch, newPage, screenshot, until } from './lib/browser.mjs';
import { inView, ODD } from './lib/people.mjs';
import { publishPackages } from './lib/registry.mjs';

const temp = mkdtempSync(join(tmpdir(), 'starling-tutorial-'));
const [app, PATH] = [join(temp, 'my-chat'), join(temp, 'bin')];
const env = {
  ...process.env, PATH, STARLING: '', PYTHONPATH: `${root}client/python/src`, PYTHONDONTWRITEBYTECODE: '1',
};
const ports = { 3001: await freePort(), 5173: await freePort(), 8080: await freePort(), 9090: await freePort() };
const site = `http://127.0.0.1:${ports[5173]}`;
/** A new release of another package must not fail this test. */
const versions = {
  ...JSON.parse(read('examples/chat/package.json')).dependencies, ...JSON.parse(read('test/browser/package.json')).dependencies,
};
const terminals = {};
let browser;
let registry;

before(async () => {
  for (const folder of [app, PATH]) mkdirSync(folder);
  for (const name of ['node', 'npm', 'npx', 'sh', 'chmod']) {
    symlinkSync(execFileSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' }).trim(), join(PATH, name));
  }
  registry = await publishPackages(join(temp, 'release'));
  cpSync(registry.npmrc, join(app, '.npmrc'));
  browser = await launch();
});
after(async () => {
  await browser?.close();
  for (const program of Object.values(terminals)) await program.stop();
  registry?.close();
  rmSync(temp, { recursive: true, force: true });
});

/** Saves a page's files, and returns its blocks of commands. */
function open(page) {
  const blocks = blocksOf(page, read(page).replace(/\b(3001|8080|9090)\b/g, (port) => ports[port]).replace(/\n<!--.*/g, ''));
  for (const { file, code } of blocks) if (file) writeFileSync(join(app, file), code);
  return blocks.filter(({ language }) => language === 'sh').map(({ code }) => code.trim());
}

async function run(commands) {
  const pinned = commands.replace(/(?<=^npm install .*)(?<= )(?!@starling)[@\w]\S+/gm, (name) => `${name}@${versions[name]}`);
  const program = new Program('sh', ['-ec', pinned], { cwd: app, env });
  assert.equal(await program.ended, 0, program.output);
}

/** Starts commands in a terminal, after stopping what runs there. */
async function start(terminal, commands) {
  await terminals[terminal]?.stop();
  terminals[terminal] = new Program('sh', ['-ec', commands], { cwd: app, env });
  return terminals[terminal];
}

async function answers(url) {
  await until(() => fetch(url).then(({ ok }) => ok, () => false), Boolean, url, 4 * PATIENCE_MS)
    .catch((err) => { throw new Error([err.message, ...Object.values(terminals).map(({ output }) => output)].join('\n')); });
}

async function visit(t, user) {
  await answers(`${site}/api/token?user=${user}`);
  const window = await newPage(browser);
  t.after(() => window.context().close());
  await window.goto(`${site}/?user=${user}`, { timeout: 4 * PATIENCE_MS }); // Vite first bundles the packages
  return window;
}

async function invite(window, room) {
  await window.getByPlaceholder('Room', { exact: true }).fill(room);
  await window.getByPlaceholder('Guest').fill('ben');
  await window.getByRole('button', { name: 'Invite' }).click();
}

async function say(window, text) {
  const input = window.getByLabel('Message', { exact: true }).or(window.getByPlaceholder('Message'));
  await input.fill(text);
  await input.press('Enter');
}

test('from npm to a message between two browsers', async (t) => {
  const [install, dev, backend, vite] = open('docs/build-a-chat.md');
  await run(install);
  assert.deepEqual(readdirSync(join(app, 'node_modules/@starling')), ['cli', `cli-${process.platform}-${process.arch}`, 'client', 'ui']);
  const { packages } = JSON.parse(readFileSync(join(app, 'package-lock.json')));
  assert.deepEqual(Object.keys(packages).filter((name) => packages[name].hasInstallScript && !name.endsWith('fsevents')), []);

  await (await start('starling', `${dev} --port ${ports[8080]}`)).prints(/Ctrl-C/);
  await start('backend', backend);
  await start('page', `${vite} --port ${ports[5173]}`);
  const [ann, ben] = [await visit(t, 'ann'), await visit(t, 'ben')];
  await invite(ann, 'party');
  for (const window of [ann, ben]) await window.getByRole('navigation', { name: 'Rooms' }).getByText('party').click();
  await say(ann, 'Darn it');
  await ann.getByText('Please mind your language').first().waitFor();
  await say(ann, 'Welcome');
  await ben.locator('.st-message', { hasText: /Ann.*Welcome/ }).waitFor();
  assert.equal(await ben.getByText('Darn').count(), 0);
  await ann.locator('input[type=file]').setInputFiles(new URL('../../docs/images/ui-badge.png', import.meta.url).pathname);
  await say(ann, 'The invitation');
  await until(() => ben.locator('.st-picture img').evaluate((img) => img.naturalWidth), Boolean, 'the picture');
  await ann.getByLabel('Message', { exact: true }).pressSequentially('@B');
  await ann.getByRole('option', { name: 'Ben' }).click();
  await ann.keyboard.type('look\n');
  await ben.locator('.st-mention[data-me=true]').waitFor();
  await screenshot(ann, 'tutorial');
  for (const file of ['.env', '.starling/database/.env']) assert.equal((await fetch(`${site}/${file}?raw`)).status, 403);
  assert.deepEqual([...ann.problems, ...ben.problems], []);
});

async function tryOwnDesign(t, variant) {
  await start('page', `npx vite --port ${ports[5173]}`);
  const [ann, ben] = [await visit(t, 'ann'), await visit(t, 'ben')];
  const room = (window, name) => window.locator('nav button', { hasText: name });
  for (const name of ['other', variant]) {
    await invite(ann, name);
    await room(ann, name).click();
  }
  await say(ann, 'Welcome');
  await room(ben, `chat:ann:${variant} 1 Welcome`).click();
  await room(ben, `${variant} Welcome`).waitFor();
  await ben.getByPlaceholder('Message').pressSequentially('helo');
  await ann.getByText('Ben typing').waitFor();
  await ben.getByPlaceholder('Message').press('Enter');
  await ann.locator('.messages p', { hasText: 'Ben helo' }).waitFor();
  await ann.getByText('typing').waitFor({ state: 'detached' });
  ben.on('dialog', (dialog) => dialog.accept('hello'));
  await ben.getByRole('button', { name: 'Edit' }).click();
  await ann.getByText('hello (edited)').waitFor();
  await say(ben, 'Darn it');
  await ben.getByText('Not sent: Please mind your language').waitFor();
  await screenshot(ben, `tutorial-${variant}`);

  const connect = async (user) => {
    const token = await (await fetch(`${site}/api/token?user=${user}`)).text();
    const client = new Starling(`ws://127.0.0.1:${ports[8080]}/ws`, { WebSocket, token });
    client.on('error', () => {});
    t.after(() => client.close());
    return client.channel(`chat:ann:${variant}`);
  };
  await assert.rejects((await connect('cleo')).join(), { code: 'forbidden' });
  const modified = await connect('ben');
  await modified.join({ data: ODD.find((data) => data?.name) });
  modified.typing.start();
  for (const payload of ODD) await modified.publish('message', payload).catch(({ code }) => assert.equal(code, 'rejected'));
  await assert.rejects(modified.publish('offer.accepted', { text: 'Offer accepted' }), { code: 'rejected' });
  for (let n = 1; n <= 10; n += 1) await modified.publish('message', { text: `Still here ${n}` });
  await ann.locator('.messages').getByText('Still here 10').waitFor();
  assert.equal(await ann.getByText('Darn').count(), 0);
  await ann.getByPlaceholder('Message').fill('Half a thought');
  for (const name of ['other', variant]) await room(ann, name).click();
  await ann.getByText('hello (edited)').evaluate((node) => node.scrollIntoView());
  await ann.getByPlaceholder('Message').press('Enter');
  await until(() => inView(ann.locator('.messages p', { hasText: 'Half a thought' })), Boolean, 'the own message in view');
  assert.deepEqual([...ann.problems, ...ben.problems], []);
}

test('the chat with hooks', async (t) => {
  open('docs/tutorial/hooks.md');
  await tryOwnDesign(t, 'hooks');
});

test(`the chat in Vue, with the backend in ${process.env.PYTHON ? 'Python' : 'Node'}`, async (t) => {
  await terminals.page.stop();
  const [commands] = open('docs/tutorial/vue.md');
  await run(commands.replace('npx vite', ''));
  if (process.env.PYTHON) {
    const [backend] = open('docs/tutorial/python.md');
    await start('backend', backend.replace(/^.*pip install.*?\n/s, '').replace('python3', process.env.PYTHON));
  }
  await tryOwnDesign(t, 'vue');
});

test('the same manifest runs on a server, with new secrets', async () => {
  for (const program of Object.values(terminals)) await program.stop();
  const [secrets, gateway] = open('docs/build-a-chat.md').slice(-3).map((commands) => commands.replaceAll('~', temp));
  const database = await startDatabase(join(temp, 'production'));
  try {
    cpSync(join(app, 'cluster.yaml'), join(app, 'production.yaml'));
    await run(secrets.replace(/postgres:\S+/, `'${database.url}'`));
    await start('starling', gateway);
    await answers(`http://127.0.0.1:${ports[8080]}/readyz`);
  } finally {
    await terminals.starling.stop();
    await database.close();
  }
});
