// The ways to load the elements: from gateways, also during a rollout, and with a bundler.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import vue from '@vitejs/plugin-vue';
import { build } from 'vite';
import { NEEDS_RELEASE, releasedFile } from '../../client/js/test/lib/release.mjs';
import { compile } from './elements/node_modules/svelte/src/compiler/index.js';
import { OUT, until } from './lib/browser.mjs';
import { badge, connections, emitted, useApp } from './lib/elements-site.mjs';
import { ROOT } from './lib/ui-site.mjs';
import { button, entry, field, gone, message, say } from './lib/ui-steps.mjs';

const app = useApp();
const APPS = `${ROOT}test/browser/elements`;
const ASSETS = 'gateway/edge/elements/assets';
const popup = (channel) => `<starling-popup token-url="/token" channel="${channel}"></starling-popup>`;

// The packages as npm would install them, without React.
for (const [name, folder] of Object.entries({ ui: 'ui', client: 'js' })) {
  const to = `${APPS}/node_modules/@starling/${name}`;
  rmSync(to, { recursive: true, force: true });
  for (const file of ['dist', 'package.json']) cpSync(`${ROOT}client/${folder}/${file}`, `${to}/${file}`, { recursive: true });
}

test('a badge or a closed popup loads at most 47 kB, and a chat 176 kB', async (t) => {
  const sizes = {};
  for (const name of ['', '/chat', '/ar', '/emojis', '/photo']) {
    sizes[name || 'first'] = gzipSync(await (await fetch(app.script.replace('.js', `${name}.js`))).text()).length;
  }
  t.diagnostic(JSON.stringify(sizes));
  assert.ok(sizes.first <= 47_000 && sizes.first + sizes['/chat'] + sizes['/ar'] <= 176_000, JSON.stringify(sizes));
});

const serveReleased = (route) => route.fulfill({ body: releasedFile(ASSETS + new URL(route.request().url()).pathname) });

for (const [name, pattern] of [['the first file', /starling-ui\.js/], ['the later files', /starling-ui(\/|\.js\?)/]]) {
  test(`during a rollout, ${name} can come from the previous release`, NEEDS_RELEASE, async () => {
    const { member, channel } = await app.member();
    const prepare = (page) => page.route(pattern, serveReleased);
    const page = await app.render(member, popup(''), { prepare, lang: 'de' });
    await page.getByRole('img', { name: /1 ungelesen/ }).waitFor();
    await page.getByRole('button').click();
    await page.getByRole('searchbox').fill('launch');
    await page.locator('.st-found-room').click();
    await message(page, 'Welcome').waitFor();
    await say(page, 'Hallo :tada:', 'Nachricht');
    await message(page, 'Hallo 🎉').waitFor();
    assert.equal((await emitted(page, 'sent')).channel, channel);
    await gone(page.getByRole('img', { name: /ungelesen/ }));
    await connections(page, 2); // The chat's file has a client of its own build.
    await app.call(page, 'signOut');
    await connections(page, 0);
  });
}

test("a cached chat's file of the previous release is replaced", NEEDS_RELEASE, async () => {
  const { member, channel } = await app.member();
  const page = await app.render(member, popup(channel), { prepare: (one) => one.route(/chat\.js$/, serveReleased) });
  await button(page, 'Open the chat').click();
  await message(page, 'Welcome').waitFor();
  assert.equal(page.files.at(-1), 'starling-ui/chat.js?attempt=1');
  await connections(page, 1);
});

/** Advances the clock through the attempts to load the chat's file. */
const givesUp = (page) => until(
  () => page.clock.runFor(500).then(() => page.getByText("The chat can't be loaded right now.").count()), Boolean, 'the error');

test('a file that fails to load is tried again, at last with a button', async () => {
  const { member, channel } = await app.member();
  const page = await app.render(member, popup(channel));
  await page.route(/chat\.js/, (route) => route.abort());
  await button(page, 'Open the chat').click();
  await givesUp(page);
  assert.match(await emitted(page, 'error'), /^script: /);
  await page.unrouteAll();
  await page.route(/chat\.js/, (route) => route.abort(), { times: 1 });
  await button(page, 'Try again').click();
  await message(page, 'Welcome').waitFor();
});

test('a popup that is first opened while its gateway is away loads when that is back', async () => {
  const { member, channel } = await app.member();
  let isDown = true;
  const prepare = async (page) => {
    await page.routeWebSocket(/ws/, (socket) => (isDown ? socket.close() : socket.connectToServer()));
    await page.route(/chat\.js/, (route) => (isDown ? route.abort() : route.continue()));
  };
  const page = await app.render(member, popup(channel), { prepare });
  await button(page, 'Open the chat').click();
  await givesUp(page);
  isDown = false;
  await message(page, 'Welcome').waitFor();
});

test('pages that load while the gateway is down get their chat when it returns, and later its new script', async (t) => {
  const { member, channel } = await app.member();
  // Playwright's routes would turn the browser's cache off.
  const line = { isDown: false, release: 1, sockets: [], answers: {} };
  const proxy = createServer(async ({ url }, response) => {
    if (line.isDown) return response.writeHead(502, { 'access-control-allow-origin': '*' }).end();
    const answer = await fetch(app.site.cluster.origin + url);
    for (const name of ['access-control-allow-origin', 'cache-control', 'content-type']) {
      response.setHeader(name, answer.headers.get(name) ?? '');
    }
    line.answers[url] = (line.answers[url] ?? 0) + 1;
    return response.end(`${await answer.text()};globalThis.release ??= ${line.release}`);
  }).on('upgrade', ({ url, headers }, socket) => {
    if (line.isDown) return socket.destroy();
    const gateway = connect(new URL(app.site.cluster.origin).port, '127.0.0.1');
    gateway.write(`GET ${url} HTTP/1.1\r\n${Object.entries(headers).map((one) => `${one.join(': ')}\r\n`).join('')}\r\n`);
    for (const end of [socket, gateway]) line.sockets.push(end.on('error', () => {}));
    return socket.pipe(gateway).pipe(socket);
  }).listen(0, '127.0.0.1').unref();
  t.after(() => line.sockets.forEach((socket) => socket.destroy()));
  await once(proxy, 'listening');
  const script = `http://127.0.0.1:${proxy.address().port}/starling-ui.js`;
  const page = await app.open(member, popup(channel), { script, head: ' ' });
  await button(page, 'Open the chat').click();
  await message(page, 'Welcome').waitFor();

  /** A new tab has nothing in its memory. */
  async function load() {
    const tab = await page.context().newPage();
    await Promise.all([tab.waitForResponse((answer) => answer.request().method() === 'HEAD'), tab.goto(page.url())]);
    return tab;
  }
  // Each file is loaded, checked and refreshed. An error between the last two would replace the stored one.
  await until(() => Object.values(line.answers), (counts) => counts.every((n) => n >= 3), 'the refreshed files');
  line.isDown = true;
  await (await load()).close();
  const tab = await load();
  await button(tab, 'Open the chat').click();
  await say(tab, 'Anybody there?');
  await button(tab, 'Close the chat').click();
  await tab.getByRole('status').getByText('Not sent yet').waitFor();
  Object.assign(line, { isDown: false, release: 2 });
  await tab.evaluate('dispatchEvent(new Event("online"))');
  await message(page, 'Anybody there?').waitFor();
  await gone(tab.getByText('Not sent yet'));
  await until(async () => (await load()).evaluate('release'), (release) => release === 2, 'the release');
});

test('the script finds its gateway behind a path prefix', async () => {
  const { member, channel } = await app.member();
  const prepare = (page) => page.route(/realtime/, (route) => route.continue({ url: route.request().url().replace('/realtime', '') }));
  const page = await app.render(member, popup(channel), { prepare, script: app.script.replace('/starling', '/realtime$&') });
  const paths = [];
  page.on('request', (request) => paths.push(new URL(request.url()).pathname));
  await button(page, 'Open the chat').click();
  await field(page).waitFor();
  assert.ok(paths.includes('/realtime/starling-ui/chat.js'), `${paths}`);
  assert.equal(new URL(page.sockets[0].url()).pathname, '/realtime/ws');
});

/** Builds an app of elements/ for production, and returns the address of its script. */
async function bundle(file, channel, alias) {
  const svelte = { name: 'svelte', transform: (source, id) => (id.endsWith('.svelte') ? compile(source, {}).js : undefined) };
  await build({
    root: APPS, base: `/${file}/`, logLevel: 'error', resolve: { alias },
    plugins: [svelte, vue({ template: { compilerOptions: { isCustomElement: (tag) => tag.startsWith('starling-') } } })],
    define: { GATEWAY: JSON.stringify(app.site.gateway), CHANNEL: JSON.stringify(channel) },
    build: {
      outDir: `${OUT}elements/${file}`, emptyOutDir: true,
      rolldownOptions: { input: `${APPS}/${file}`, output: { entryFileNames: 'app.js', assetFileNames: 'app[extname]' } },
    },
  });
  return `/${file}/app.js`;
}

for (const framework of ['Vue', 'Svelte']) {
  test(`${framework} binds the properties and events`, async () => {
    const { member, channel } = await app.member();
    const other = await app.site.room('Other', member);
    await app.site.say(other, 'ben', 'Elsewhere');
    const script = await bundle(`${framework.toLowerCase()}.js`, channel);
    const page = await app.open(member, '<div id="app"></div>', { script, head: ' ' });
    await message(page, 'Welcome').hover();
    await button(page, 'React').waitFor();
    assert.equal(await button(page, 'Reply in a thread').count(), 0);
    await page.getByText(`1 unread beside ${channel}`).waitFor();
    await entry(page, 'Other').click();
    await page.getByText(`0 unread beside ${other}`).waitFor();
    await button(page, 'Home').click();
    await message(page, 'Welcome').waitFor();
    await field(page).fill('Hello');
    await button(page, 'Go').click();
    assert.equal((await emitted(page, 'sent')).channel, channel);
    await button(page, 'Hide').click();
    await connections(page, 0);
  });
}

test("React's popup loads the chat when it is opened, and the page's language if the app asks", async () => {
  const { member, channel } = await app.member();
  const alias = Object.fromEntries(['react', 'react-dom', 'gemoji'].map((name) => [name, `${ROOT}client/ui/node_modules/${name}`]));
  const [script, bodies] = [await bundle('react.jsx', channel, alias), []];
  const prepare = (page) => page.on('response', (response) => response.url().endsWith('.js') && bodies.push(response.text()));
  const head = '<link rel="stylesheet" href="/react.jsx/app.css">';
  const page = await app.open(member, '<div id="app"></div>', { script, prepare, head });
  const hasChat = async () => (await Promise.all(bodies)).some((code) => code.includes('st-messages'));
  await badge(page, 1).waitFor();
  assert.equal(await hasChat(), false);
  await button(page, 'Open the chat').click();
  await message(page, 'Welcome').waitFor();
  assert.equal(await hasChat(), true);
  await gone(badge(page, 1));
  await page.evaluate(() => { document.documentElement.lang = 'de'; });
  await field(page, 'Nachricht').press('Escape');
  await gone(page.getByRole('dialog'));
});

test('a server can import the elements, and TypeScript knows them without the types of React', async () => {
  (await import(`${APPS}/node_modules/@starling/ui/dist/elements/index.js`)).configure({ url: '/ws' });
  const flags = '--ignoreConfig --noEmit --strict --module nodenext --target es2022 types.ts'.split(' ');
  const { status, stdout } = spawnSync(`${ROOT}client/ui/node_modules/.bin/tsc`, flags, { cwd: APPS, encoding: 'utf8' });
  assert.deepEqual([stdout, status], ['', 0]);
});
