// Runs the commands of the getting started guide, and the code of the README and of "Build a chat".

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, afterEach, before, test } from 'node:test';
import { WebSocket } from 'ws';
import { Starling } from '../../client/js/dist/esm/index.js';
import { PATIENCE_MS, launch, newPage, screenshot, until } from './lib/browser.mjs';
import { Cluster } from './lib/cluster.mjs';
import { FakeGateway } from './lib/fake.mjs';
import { HOST, Page } from './lib/page.mjs';
import { inView, ODD } from './lib/people.mjs';
import { startPostgres } from './lib/postgres.mjs';
import { Program } from './lib/program.mjs';

let browser;
let page;
let stopPostgres;

before(async () => {
  browser = await launch();
  stopPostgres = await startPostgres();
});
afterEach(async () => {
  await page?.end();
  page = undefined;
});
after(async () => {
  await browser?.close();
  await stopPostgres?.();
});

test('getting started: a chat gets a message from a backend, keeps it, and also runs on PostgreSQL', async () => {
  page = new Page('getting-started.md');
  const window = await newPage(browser);
  const open = async () => {
    await window.goto('about:blank'); // Vite's page would reload itself once the server is back
    await page.answers('http://127.0.0.1:5173/');
    await page.answers('http://127.0.0.1:8080/v1/channels', 401);
    await window.goto(`http://${page.host}:5173/`);
  };

  const signUp = async () => {
    await window.getByLabel('Your name').fill('Ada');
    await window.getByLabel('Password').fill('any password');
    await window.getByRole('button', { name: 'Join' }).click();
    await window.getByRole('button', { name: 'Create account' }).click();
    await window.getByText('1 here').waitFor();
  };
  const lunch = window.locator('.message', { hasText: /Kitchen.*Lunch is ready/ });

  page.start();
  await open();
  await signUp();
  const published = await page.run();
  assert.match(published(), /"mid":"[^"]+"/);
  await lunch.waitFor();
  await page.stop();

  page.start({ block: 0 });
  await open();
  await lunch.waitFor();
  await page.stop();

  page.start();
  await open();
  await signUp();
  await window.getByText('Say hello').waitFor();
  await window.getByLabel('Message', { exact: true }).fill('Kept');
  await window.getByLabel('Message', { exact: true }).press('Enter');
  await window.locator('.message[data-status=sent]', { hasText: 'Kept' }).waitFor();
  await page.stop();
  assert.match(execFileSync('psql', ['chat', '-c', 'SELECT payload FROM starling.messages'], { encoding: 'utf8' }), /Kept/);
  assert.equal(page.left, 0);
  const { output } = page;
  assert.deepEqual(await page.end().finally(() => { page = undefined; }), [], output);
});

/** Saves the files of "Build a chat" in a folder, without those of other variants, and runs its commands. */
async function buildAChat(t, variants) {
  const root = new URL('../../', import.meta.url).pathname;
  const dir = mkdtempSync(join(tmpdir(), 'starling-my-chat-'));
  const programs = [];
  t.after(async () => {
    for (const program of programs.reverse()) await program.stop();
    rmSync(dir, { recursive: true, force: true });
  });
  const text = readFileSync(`${root}docs/build-a-chat.md`, 'utf8').replaceAll('127.0.0.1', HOST)
    .replaceAll('my_chat', `chat_${variants[1].toLowerCase()}`).split(/^(?=##+ )/m)
    .filter((section) => !section.startsWith('### With') || variants.includes(section.split(/\s/)[2])).join('');
  for (const [, name, code] of text.matchAll(/^Save this as `(.*?)`.*?^```\w+\n(.*?)^```$/gms)) {
    writeFileSync(join(dir, name), code);
  }
  // The packages that are installed already, instead of the newest ones.
  const folders = { express: 'examples/chat', react: 'examples/chat', 'react-dom': 'examples/chat', vue: 'test/browser', '@vitejs': 'test/browser' };
  for (const name of ['package.json', 'dist']) {
    cpSync(`${root}client/js/${name}`, join(dir, 'node_modules/@starling/client', name), { recursive: true });
  }
  for (const [name, folder] of Object.entries(folders)) symlinkSync(`${root}${folder}/node_modules/${name}`, join(dir, 'node_modules', name));
  symlinkSync(process.env.STARLING, join(dir, 'starling'));
  const env = { ...process.env, PYTHONPATH: `${root}client/python/src`, PYTHONDONTWRITEBYTECODE: '1' };

  const [, gateways, ...others] = [...text.matchAll(/^```sh\n(.*?)^```$/gms)].map(([, block]) => block.trim());
  for (const commands of [`${gateways} --listen ${HOST}:8080`, ...others]) {
    const lines = commands.split('\n').filter((line) => !/(npm|pip) install/.test(line));
    const last = lines.pop().replace('npx ', `${root}test/browser/node_modules/.bin/`).replace('python3', process.env.PYTHON);
    programs.push(new Program('bash', ['-ec', [...lines, `exec ${last}`].join('\n')], { cwd: dir, env }));
    await until(() => programs[0].output, (output) => output.includes('3 of 3 gateways are ready'), 'gateways', 4 * PATIENCE_MS);
  }
  const isReady = () => fetch(`http://${HOST}:5173/api/token?user=ann`).then(({ ok }) => ok, () => false);
  await until(isReady, Boolean, 'ready', 4 * PATIENCE_MS)
    .catch((err) => { throw new Error([err.message, ...programs.map(({ output }) => output)].join('\n')); });
}

for (const variants of [['Node', 'React'], [process.env.PYTHON ? 'Python' : 'Node', 'Vue']]) {
  test(`build a chat with ${variants.join(' and ')}: private rooms, a sidebar and a word filter`, async (t) => {
    await buildAChat(t, variants);
    const [ann, ben] = [await newPage(browser), await newPage(browser)];
    t.after(() => Promise.all([ann, ben].map((window) => window.context().close())));
    const room = (window, name) => window.locator('nav button', { hasText: name });
    const say = async (window, text) => {
      await window.getByPlaceholder('Message').fill(text);
      await window.getByPlaceholder('Message').press('Enter');
    };
    await ann.goto(`http://${HOST}:5173/?user=ann`);
    await ben.goto(`http://${HOST}:5173/?user=ben`);
    for (const name of ['other', 'party']) {
      await ann.getByPlaceholder('Room').fill(name);
      await ann.getByPlaceholder('Guest').fill('ben');
      await ann.getByRole('button', { name: 'Invite' }).click();
      await room(ann, name).click();
    }
    await say(ann, 'Welcome');
    await room(ben, 'chat:ann:party 1 Welcome').click();
    await room(ben, /party\s+Welcome/).waitFor();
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
    await screenshot(ben, `build-a-chat-${variants[1].toLowerCase()}`);

    const connect = async (user) => {
      const token = await (await fetch(`http://${HOST}:5173/api/token?user=${user}`)).text();
      const client = new Starling(`ws://${HOST}:8080/ws`, { WebSocket, token });
      client.on('error', () => {});
      t.after(() => client.close());
      return client.channel('chat:ann:party');
    };
    assert.equal((await fetch(`http://${HOST}:5173/.env?raw`)).status, 403);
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
    for (const name of ['other', 'party']) await room(ann, name).click();
    await ann.getByText('hello (edited)').evaluate((node) => node.scrollIntoView());
    await ann.getByPlaceholder('Message').press('Enter');
    await until(() => inView(ann.locator('.messages p', { hasText: 'Half a thought' })), Boolean, 'the own message in view');
    assert.deepEqual([...ann.problems, ...ben.problems], []);
  });
}

test("the chat of the guide for React loads older messages in place, with any line height and payload", async (t) => {
  const folder = new URL('../../client/js/', import.meta.url).pathname;
  const [, code, css] = readFileSync(`${folder}../../docs/javascript/react.md`, 'utf8').match(/```jsx\n(import .*?)```.*?```css\n(.*?)```/s);
  const fake = await FakeGateway.start();
  t.after(() => fake.close());
  fake.answers.delete('history');
  const contents = `import { createRoot } from "react-dom/client"; import { Starling } from "@starling/client";
    const starling = new Starling("${fake.origin}/ws", { member: "ann" }); ${code} createRoot(root).render(<App />);`;
  const { outputFiles: [script] } = await createRequire(folder)('esbuild').build({
    stdin: { contents, loader: 'jsx', resolveDir: folder }, bundle: true, write: false, jsx: 'automatic',
  });
  const fifty = (first) => Array.from({ length: 50 }, (_, i) => (
    { type: 'message', channel: 'general', from: 'ben', mid: `m-${first + i}`, payload: { text: `${first + i}.` }, ts: first + i }));
  const site = createServer(({ url }, response) => response.setHeader('Content-Type', 'text/html')
    .end(`<!doctype html><style>${css} body { line-height: ${Number(url.slice(1))} }</style><div id="root"></div>`));
  await new Promise((ready) => site.listen(0, '127.0.0.1', ready));
  t.after(() => site.close().closeAllConnections());

  for (const lineHeight of [1.3, 1.4, 1.45, 1.6]) {
    const window = await newPage(browser);
    await window.goto(`http://127.0.0.1:${site.address().port}/${lineHeight}`);
    await window.addScriptTag({ content: script.text });
    const conn = await until(() => fake.conns.find(({ closed, channel }) => channel && !closed), Boolean, 'the join');
    conn.reply(await conn.received('history'), { messages: fifty(150), more: true });
    const top = () => window.getByText('151.').evaluate((node) => node.getBoundingClientRect().top);
    await window.getByText('151.').evaluate((node) => node.closest('.messages').scrollBy(0, -1e6));
    const request = await conn.received('history', 1);
    const before = await top();
    conn.reply(request, { messages: fifty(100), more: false });
    for (const [i, payload] of [...ODD, { text: 'Still here' }].entries()) conn.event(`odd-${i}`, 'eve', payload, 'message');
    await window.getByText('Still here').waitFor();
    assert.ok(Math.abs(await top() - before) < 2, `the message moved from ${before} to ${await top()}`);
    assert.deepEqual(window.problems, []);
    await window.context().close();
    await conn.end();
  }
});

test("the README's code for browsers works", async () => {
  const cluster = await Cluster.start();
  const [, code] = readFileSync(new URL('../../README.md', import.meta.url), 'utf8').match(/^```js\n(.*?)^```$/ms);
  const script = code.replace('localhost:8080', new URL(cluster.origin).host)
    .replace(/^import (.*) from "@starling\/client";$/m, 'const $1 = await import("/demo/starling.js");');
  const window = await newPage(browser);
  const lines = [];
  window.on('console', (message) => lines.push(message.text()));
  await window.goto(cluster.origin);
  await window.evaluate(`(async () => { ${script} })()`);
  await until(() => lines, (all) => all.includes('here now: ada'), 'the output of the code');
  assert.deepEqual(window.problems, []);
  await cluster.stop();
});
