// Runs the commands of the getting started guide, and the code of the README.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { after, afterEach, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { connected, launch, message, newPage, say, until } from './lib/browser.mjs';
import { Cluster } from './lib/cluster.mjs';
import { FakeGateway } from './lib/fake.mjs';
import { Page } from './lib/page.mjs';
import { ODD } from './lib/people.mjs';
import { startPostgres } from './lib/postgres.mjs';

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
  const lunch = window.locator('.st-message', { hasText: /Kitchen.*Lunch is ready/ });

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
  await window.locator('.st-message').first().waitFor(); // a sample
  assert.equal(await lunch.count(), 0);
  await window.getByLabel('Message', { exact: true }).fill('Kept');
  await window.getByLabel('Message', { exact: true }).press('Enter');
  await window.locator('.st-message[data-status=sent]', { hasText: 'Kept' }).waitFor();
  await page.stop();
  assert.match(execFileSync('psql', ['chat', '-c', 'SELECT payload FROM starling.messages'], { encoding: 'utf8' }), /Kept/);
  assert.equal(page.left, 0);
  const { output } = page;
  assert.deepEqual(await page.end().finally(() => { page = undefined; }), [], output);
});

test("the chat of the guide for React loads older messages in place, with any line height and payload", async (t) => {
  const folder = fileURLToPath(new URL('../../client/js/', import.meta.url));
  const [, code, css] = readFileSync(`${folder}../../docs/javascript/react.md`, 'utf8').match(/```jsx\n(import .*?)```.*?```css\n(.*?)```/s);
  const fake = await FakeGateway.start();
  t.after(() => fake.close());
  fake.answers.delete('history');
  const contents = `import { createRoot } from "react-dom/client"; import { Starling } from "@starling/client";
    const starling = new Starling("${fake.origin}/ws", { member: "ann" }); ${code} createRoot(root).render(<App />);`;
  const { outputFiles: [script] } = await createRequire(folder)('esbuild').build({
    stdin: { contents, loader: 'jsx', resolveDir: folder }, bundle: true, write: false, jsx: 'automatic',
    define: { 'process.env.NODE_ENV': '"production"' },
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

test("the README's code, in a page of the reader's own, talks with the demo page", async (t) => {
  const cluster = await Cluster.start();
  t.after(() => cluster.stop());
  const [, code] = readFileSync(new URL('../../README.md', import.meta.url), 'utf8').match(/^```js\n(.*?)^```$/ms);
  const script = code.replace('localhost:8080', new URL(cluster.origin).host)
    .replace('"@starling/client"', '"/starling.js"');
  const bundle = readFileSync(new URL('../../gateway/ops/demo/assets/starling.js', import.meta.url));
  const site = createServer(({ url }, response) => (url === '/starling.js'
    ? response.setHeader('Content-Type', 'text/javascript').end(bundle)
    : response.setHeader('Content-Type', 'text/html').end(`<!doctype html><script type="module">${script}</script>`)));
  await new Promise((ready) => site.listen(0, '127.0.0.1', ready));
  t.after(() => site.close().closeAllConnections());
  const [window, own] = [await newPage(browser), await newPage(browser)];
  const lines = [];
  own.on('console', (line) => lines.push(line.text()));
  await window.goto(`${cluster.origin}/#name=ben`);
  await connected(window);
  await own.goto(`http://localhost:${site.address().port}/`);
  await until(() => lines, (all) => all.some((line) => /^here now: (ada ben|ben ada)$/.test(line)), 'both people');
  await message(window, /ada.*hello/).waitFor();
  await say(window, 'hi');
  await until(() => lines, (all) => all.includes('ben: hi'), "the page's message");
  assert.deepEqual(window.problems, []);
});
