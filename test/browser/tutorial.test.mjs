// Publishes the npm packages to a local registry, with the scripts of a release. Then it follows "Add a
// chat to your app" and its further pages in an empty folder, with only Node.js and a shell on the path.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { after, before, test } from 'node:test';
import { parseEnv } from 'node:util';
import { startDatabase } from '../../client/cli/dist/database/index.js';
import { freePort } from '../../client/cli/dist/ports.js';
import { Program } from '../../client/cli/test/lib.mjs';
import { Backend } from '../../client/js/dist/esm/backend.js';
import { Starling } from '../../client/js/dist/esm/index.js';
import { blocksOf, read, root } from '../manual/pages.mjs';
import { PATIENCE_MS, launch, newPage, screenshot, until } from './lib/browser.mjs';
import { inView, ODD } from './lib/people.mjs';
import { publishPackages } from './lib/registry.mjs';

/** Why the tests of the further pages are skipped, if so. */
const further = !process.env.GUIDES && 'needs GUIDES=1';
const temp = mkdtempSync(join(tmpdir(), 'starling-tutorial-'));
const [app, deployed, PATH] = [join(temp, 'my-chat'), join(temp, 'deployed'), join(temp, 'bin')];
const env = {
  ...process.env, PATH, STARLING: '', PYTHONPATH: `${root}client/python/src`, PYTHONDONTWRITEBYTECODE: '1',
};
const ports = {};
for (const port of [443, 3001, 5173, 8080, 9090]) ports[port] = await freePort();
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
  for (const name of ['node', 'npm', 'npx', 'sh', 'dirname', 'install', 'tee']) {
    symlinkSync(execFileSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' }).trim(), join(PATH, name));
  }
  registry = await publishPackages(join(temp, 'release'));
  cpSync(registry.npmrc, join(app, '.npmrc'));
  browser = await launch();
});
after(async () => {
  await browser?.close();
  await stopAll();
  registry?.close();
  rmSync(temp, { recursive: true, force: true });
});

/** Moves the manual's ports and folders to those of this test. */
const local = (text) => text.replace(/\b(443|3001|8080|9090)\b/g, (port) => ports[port])
  .replaceAll('/srv/my-chat', deployed).replace(/\/etc\/([\w.]+\/)*/g, `${temp}/`);

/** Saves a page's files, and returns its blocks of commands. */
function open(page) {
  const blocks = blocksOf(page, local(read(page)).replace(/\n<!--.*/g, ''));
  for (const { file, code } of blocks) if (file) writeFileSync(resolve(app, file), code);
  return blocks.filter(({ language }) => language === 'sh').map(({ code }) => code.trim());
}

async function run(commands) {
  const pinned = commands.replace(/(?<=^npm install .*)(?<= )(?!@starling)[@\w]\S+/gm, (name) => `${name}@${versions[name]}`);
  const program = new Program('sh', ['-ec', pinned], { cwd: app, env });
  assert.equal(await program.ended, 0, program.output);
  return program.output;
}

/** Starts commands in a terminal, after stopping what runs there. */
async function start(terminal, commands) {
  await terminals[terminal]?.stop();
  terminals[terminal] = new Program('sh', ['-ec', commands], { cwd: app, env });
  return terminals[terminal];
}

async function stopAll() {
  for (const program of Object.values(terminals)) await program.stop();
}

async function answers(url, request) {
  await until(() => fetch(url, request).then(({ ok }) => ok, () => false), Boolean, url, 4 * PATIENCE_MS)
    .catch((err) => { throw new Error([err.message, ...Object.values(terminals).map(({ output }) => output)].join('\n')); });
}

async function visit(t, user, origin = site) {
  await answers(`${origin}/api/token?user=${user}`);
  const window = await newPage(browser);
  t.after(() => window.context().close());
  await window.goto(`${origin}/?user=${user}`, { timeout: 4 * PATIENCE_MS }); // Vite first bundles the packages
  return window;
}

async function addRoom(name) {
  const { STARLING_URL: url, STARLING_KEY: key } = parseEnv(readFileSync(join(app, '.env'), 'utf8'));
  for (const member of ['ann', 'ben']) await new Backend({ url, key }).addMembership(`chat:${name}`, member);
}

async function say(window, text) {
  const input = window.getByLabel('Message', { exact: true }).or(window.getByPlaceholder('Message'));
  await input.fill(text);
  await input.press('Enter');
}

/** Ann sends a text with a picture in the finished chat, and Ben sees both. */
async function sendPicture(ann, ben, text) {
  for (const window of [ann, ben]) await window.getByRole('navigation', { name: 'Rooms' }).getByText('Party').click();
  await ann.locator('input[type=file]').setInputFiles(`${root}docs/images/ui-badge.png`);
  await say(ann, text);
  const picture = ben.locator('.st-message', { hasText: text }).locator('.st-picture img');
  await until(() => picture.evaluate((img) => img.naturalWidth), Boolean, 'the picture');
  assert.deepEqual([...ann.problems, ...ben.problems], []);
}

test('from npm to a message between two browsers', async (t) => {
  const [install, dev, backend, vite] = open('docs/build-a-chat.md');
  await run(install);
  assert.deepEqual(readdirSync(join(app, 'node_modules/@starling')), ['cli', `cli-${process.platform}-${process.arch}`, 'client', 'ui']);
  const { packages } = JSON.parse(readFileSync(join(app, 'package-lock.json')));
  assert.deepEqual(Object.keys(packages).filter((name) => packages[name].hasInstallScript && !name.endsWith('fsevents')), []);

  await (await start('starling', `${dev} --port ${ports[8080]}`)).prints(/Ctrl-C/);
  cpSync(app, deployed, { recursive: true, filter: (path) => !['.env', '.starling', 'node_modules'].includes(basename(path)) });
  await start('backend', backend);
  await start('page', `${vite} --port ${ports[5173]}`);
  const [ann, ben] = [await visit(t, 'ann'), await visit(t, 'ben')];
  await sendPicture(ann, ben, 'The invitation');
  await ben.locator('.st-message', { hasText: /Ann.*The invitation/ }).waitFor();
  await say(ann, 'Darn it');
  await ann.getByText('Please mind your language').first().waitFor();
  await say(ann, 'Welcome');
  await ben.locator('.st-message', { hasText: 'Welcome' }).waitFor();
  assert.equal(await ben.getByText('Darn').count(), 0);
  await ann.getByLabel('Message', { exact: true }).pressSequentially('@B');
  await ann.getByRole('option', { name: 'Ben' }).click();
  await ann.keyboard.type('look\n');
  await ben.locator('.st-mention[data-me=true]').waitFor();
  await screenshot(ann, 'tutorial');
  for (const file of ['.env', '.starling/database/.env']) assert.equal((await fetch(`${site}/${file}?raw`)).status, 403);
  assert.deepEqual([...ann.problems, ...ben.problems], []);
});

async function tryOwnDesign(t, variant) {
  // With its cache, Vite only finds the new imports while a page loads, which then has two copies of React until it reloads.
  await start('page', `npx vite --force --port ${ports[5173]}`);
  const [ann, ben] = [await visit(t, 'ann'), await visit(t, 'ben')];
  const room = (window, name) => window.locator('nav button', { hasText: `chat:${name}` });
  for (const name of ['other', variant]) {
    await addRoom(name);
    await room(ann, name).click();
  }
  await say(ann, 'Welcome');
  await room(ben, `${variant} 1 Welcome`).click();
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
    const client = new Starling(`ws://127.0.0.1:${ports[8080]}/ws`, { token });
    client.on('error', () => {});
    t.after(() => client.close());
    return client.channel(`chat:${variant}`);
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

test('the chat with hooks', { skip: further }, async (t) => {
  open('docs/tutorial/hooks.md');
  await tryOwnDesign(t, 'hooks');
});

test('the chat in Vue', { skip: further }, async (t) => {
  await terminals.page.stop();
  const [install, vite] = open('docs/tutorial/vue.md')[0].split('\n');
  await run(`npm uninstall react react-dom\n${install}`);
  await start('page', `${vite} --port ${ports[5173]}`);
  await sendPicture(await visit(t, 'ann'), await visit(t, 'ben'), 'From Vue');
});

test('the chat with composables', { skip: further }, async (t) => {
  open('docs/tutorial/composables.md');
  await tryOwnDesign(t, 'vue');
});

test('the chat in Python, without a bundler', { skip: further || (!process.env.PYTHON && 'needs micromamba') }, async (t) => {
  await stopAll();
  for (const name of ['cluster.yaml', '.env', '.starling']) rmSync(join(app, name), { recursive: true });
  const [dev, backend] = open('docs/tutorial/python.md');
  await (await start('starling', `${dev} --port ${ports[8080]}`)).prints(/Ctrl-C/);
  await start('backend', backend.replace(/^.*pip install.*?\n/s, '').replace('python3', process.env.PYTHON));
  const flask = `http://127.0.0.1:${ports[3001]}`;
  await sendPicture(await visit(t, 'ann', flask), await visit(t, 'ben', flask), 'From Flask');
});

/** Runs a unit's command in its folder and with its variables, as systemd would. */
function startUnit(name) {
  const unit = readFileSync(join(temp, `${name}.service`), 'utf8').replaceAll('\\\n', '');
  const { WorkingDirectory, EnvironmentFile, ExecStart } = parseEnv(unit.replace(/^\[.*/gm, ''));
  return start(name, `cd ${WorkingDirectory}; set -a; . ${EnvironmentFile ?? '/dev/null'}; exec ${ExecStart}`);
}

function startNginx() {
  execFileSync('openssl', ['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes',
    '-subj', '/CN=test', '-keyout', 'privkey.pem', '-out', 'fullchain.pem'], { cwd: temp, stdio: 'ignore' });
  const servers = readFileSync(join(temp, 'my-chat.conf'), 'utf8') + local(blocksOf('docs/nginx.md')[0].code);
  const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${temp}/nginx;`);
  writeFileSync(join(temp, 'nginx.conf'), `daemon off; master_process off; pid ${temp}/pid; events {}
    ${process.getuid() === 0 ? 'user root;' : ''} http { access_log off; ${folders.join(' ')}
    types { text/html html; text/css css; text/javascript js; } ${servers.replaceAll('listen ', 'listen 127.0.0.1:')} }`);
  return start('nginx', `exec ${process.env.NGINX_PROGRAM} -e stderr -c ${temp}/nginx.conf`);
}

test('the first chat goes to production', { skip: further || (!process.env.NGINX_PROGRAM && 'needs nginx') }, async (t) => {
  await stopAll();
  const database = await startDatabase(join(temp, 'database'));
  const visitors = await launch(`--host-resolver-rules=MAP * 127.0.0.1:${ports[443]}`, '--no-proxy-server');
  t.after(async () => {
    await visitors.close();
    await stopAll();
    await database.close();
  });
  const edit = (name, change) => writeFileSync(join(deployed, name), change(readFileSync(join(deployed, name), 'utf8')));
  const [, proxies, , origins] = blocksOf('docs/production.md')[0].code.split('\n');
  edit('cluster.yaml', (manifest) => `${manifest.replace(/ +allowedOrigins.*/, origins)}${proxies}\n`);
  edit('server.mjs', (code) => code.replace('req.query.user', 'req.headers.cookie?.replace("session=", "")'));

  const [build, secrets] = open('docs/production.md');
  assert.doesNotMatch(await run(`cd ${deployed}\n${build}`), /use client/);
  const asUser = secrets.replace(/^sudo groupadd.*\n/, '').replace('chat-secrets', process.getgid()).replaceAll('sudo ', '');
  await run(`cd ${deployed}\n${asUser.replace(/postgres:[^']+/, database.url)}`);
  await startNginx();
  await startUnit('starling');
  await answers(`http://127.0.0.1:${ports[8080]}/readyz`);
  await startUnit('my-chat');
  await answers(`http://127.0.0.1:${ports[3001]}/api/token`, { headers: { Cookie: 'session=ann' } });

  async function signIn(user) {
    const window = await newPage(visitors, { ignoreHTTPSErrors: true });
    await window.context().addCookies([{ name: 'session', value: user, url: 'https://app.example.com' }]);
    await window.goto('https://app.example.com');
    return window;
  }
  const ann = await signIn('ann');
  await sendPicture(ann, await signIn('ben'), 'We are live');
  const unsigned = await ann.evaluate(async () => (await fetch('/starling/checks', { method: 'POST', body: '{}' })).status);
  assert.equal(unsigned, 401, 'nginx passes checks on to the backend');
});
