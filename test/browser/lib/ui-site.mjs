// Serves ui/App.jsx, with a real gateway and database. Each page is rendered on the server, and has
// a Content-Security-Policy that allows nothing inline. With PREACT=1, only the browser renders it,
// with preact/compat, as in the custom elements.

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { gzipSync } from 'node:zlib';
import { Backend, signToken } from '../../../client/js/dist/esm/backend.js';
import { Starling } from '../../../client/js/dist/esm/index.js';
import { launch, newPage, until } from './browser.mjs';
import { Cluster } from './cluster.mjs';
import { closeMirror } from './dom/mirror.mjs';
import { startPostgres } from './postgres.mjs';
import { APP, BUNDLES, ROOT, browserBundle, domBundle, serverBundle } from './ui-bundles.mjs';

export { ROOT };
export const PHONE = { viewport: { width: 375, height: 700 }, isMobile: true, hasTouch: true, deviceScaleFactor: 2 };
export const PREACT = Boolean(process.env.PREACT);
/** Returns the options of a test that is about React itself. */
export const onlyReact = (reason) => (PREACT ? { skip: reason } : {});
const POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self' ws://127.0.0.1:*; "
  + "require-trusted-types-for 'script'";
/** Also lets the page load and upload the gateway's files. */
export const FILES_POLICY = `${POLICY.replace(/(img|connect)-src/g, '$& http://127.0.0.1:*')}; media-src http://127.0.0.1:*`;
const FILES = {
  '/styles.css': `${ROOT}client/ui/dist/styles.css`,
  '/probe.js': `${ROOT}test/browser/engines/probe.js`,
  '/page.css': `${APP}page.css`,
  '/tailwind.css': `${APP}node_modules/tailwindcss/preflight.css`,
  '/files/chart.png': `${ROOT}docs/images/dashboard-light.png`,
};
const BATCH = 100;
const TYPES = { css: 'text/css', js: 'text/javascript', png: 'image/png', svg: 'image/svg+xml' };

/** Returns the gzipped bytes of JavaScript that an import loads at once, and those of each later file. */
export async function sizeOf(component) {
  const input = `${ROOT}client/ui/app.js`;
  const code = `export { ${component} } from "./dist/index.js"; export { Starling } from "@starling/client";
    export { StarlingProvider } from "@starling/client/react";`;
  const app = { name: 'app', resolveId: (id) => (id === input ? id : null), load: (id) => (id === input ? code : null) };
  const { output } = await (await import('vite')).build({
    root: `${ROOT}client/ui`, logLevel: 'error', plugins: [app],
    build: { write: false, rolldownOptions: { input, external: /^react/, preserveEntrySignatures: 'allow-extension' } },
  });
  const first = new Set([output.find(({ isEntry }) => isEntry).fileName]);
  for (const name of first) for (const path of output.find(({ fileName }) => fileName === name)?.imports ?? []) first.add(path);
  const sizes = output.map((chunk) => [chunk.fileName, gzipSync(chunk.code).length]);
  const bytes = sizes.filter(([name]) => first.has(name)).reduce((sum, [, size]) => sum + size, 0);
  return { bytes, later: Object.fromEntries(sizes.filter(([name]) => !first.has(name))) };
}

export class Site {
  pages = [];
  #clients = [];
  #rooms = 0;

  /** `scenes` names a file in ui/scenes. */
  static async start({
    scenes = 'basic', manifest = 'cluster.yaml', policy = POLICY, head = '', hasBrowser = true, flags = [],
  } = {}) {
    const site = new Site();
    const [TOKEN_SECRET, STARLING_KEY] = [1, 2].map(() => randomBytes(24).toString('hex'));
    Object.assign(process.env, { TOKEN_SECRET, STARLING_KEY, DATABASE_URL: 'postgres:///postgres' });
    Object.assign(site, { scenes, policy, head });
    site.server = createServer((request, response) => void site.#serve(request, response)).listen(0, '127.0.0.1').unref();
    await once(site.server, 'listening');
    site.origin = `http://127.0.0.1:${site.server.address().port}`;
    site.stopPostgres = await startPostgres();
    try {
      await site.startGateway(manifest);
      if (hasBrowser) site.browser = await launch(...flags);
    } catch (error) {
      await site.stop();
      throw error;
    }
    return site;
  }

  /** Starts the gateway, or replaces it. The database stays. */
  async startGateway(manifest) {
    await this.cluster?.stop();
    this.cluster = await Cluster.start(['-f', APP + manifest, '--secrets-from-env', '--allowed-origins', this.origin]);
    this.gateway = `${this.cluster.origin}/ws`;
    this.backend = new Backend({ url: this.cluster.origin, key: process.env.STARLING_KEY });
    await until(() => this.backend.history('chat:0').then(() => true, () => false), Boolean, 'the tables');
  }

  /** Closes all pages and clients, and returns the problems that the browser has reported. */
  async clear() {
    const problems = this.pages.flatMap((page) => page.problems);
    for (const page of this.pages.splice(0)) await page.context().close();
    for (const client of this.#clients.splice(0)) await client.close();
    return problems;
  }

  async stop() {
    await this.clear();
    await this.browser?.close();
    if (!process.env.TEST_FILES) await closeMirror(); // together.mjs keeps it for the next file.
    await this.cluster?.stop();
    await this.stopPostgres();
    this.server.close();
  }

  /** Returns what a member's token says about them: "ann" is called "Ann". */
  infoOf = (id) => ({ name: id[0].toUpperCase() + id.slice(1) });

  #tokenOf = (id) => signToken(process.env.TOKEN_SECRET, { sub: id, info: this.infoOf(id) });

  /** Creates a room, and returns its channel. */
  async room(title, ...members) {
    const channel = `chat:${++this.#rooms}`;
    for (const member of members) await this.backend.setMembership(channel, member, { data: { title } });
    return channel;
  }

  /** Creates a room of one member for each title, with one request, and returns their channels. */
  async rooms(titles, member) {
    const memberships = titles.map((title) => ({ channel: `chat:${++this.#rooms}`, member, data: { title } }));
    await this.backend.addMemberships(memberships);
    return memberships.map(({ channel }) => channel);
  }

  /** Publishes `count` messages in batches. `fieldsOf` gets an index, and returns `from`, `text` and other fields. */
  async sayMany(channel, count, fieldsOf) {
    const messages = Array.from({ length: count }, (_, i) => {
      const { from = 'ben', text, ...rest } = fieldsOf(i);
      return { channel, type: 'message', from, info: this.infoOf(from), payload: { text }, ...rest };
    });
    for (let i = 0; i < count; i += BATCH) await this.backend.publishBatch(messages.slice(i, i + BATCH));
  }

  /** Publishes a text in a member's name, and returns its mid. */
  async say(channel, from, text, rest) {
    return (await this.backend.publish(channel, { type: 'message', from, info: this.infoOf(from), payload: { text }, ...rest })).mid;
  }

  /** Returns a member's client, without a page. */
  async connect(member) {
    const client = new Starling(this.gateway, { token: await this.#tokenOf(member) });
    this.#clients.push(client);
    return client;
  }

  /** Joins a room without a page. */
  async join(member, channel, options) {
    const client = await this.connect(member);
    await client.channel(channel).join(options);
    return client.channel(channel);
  }

  signIn(page, member) {
    return page.context().addCookies([{ name: 'member', value: member, url: this.origin }]);
  }

  /**
   * Shows a scene to a member in Chromium. `prepare` gets the page before it loads. With the `mode`
   * "development", React has its warnings and StrictMode, and needs more CPU time.
   */
  async open(member, scene, props, { react, mode, dir, prepare, ...options } = {}) {
    const address = await this.addressOf(scene, props, { react, mode, dir });
    return this.#load(await newPage(this.browser, options), member, address, prepare);
  }

  /**
   * Like `open`, but the page runs in this process, always in the mode "development", and costs far less. Use
   * it unless a test is about layout, scrolling, Tab, touch, pictures or IndexedDB. NO_DOM=1 uses Chromium after all.
   */
  async render(member, scene, props, settings = {}) {
    if (process.env.NO_DOM) return this.open(member, scene, props, { ...settings, mode: 'development' });
    const { react, mode: _mode, dir, prepare, ...options } = settings;
    const { DomPage } = await import('./dom/page.mjs');
    const page = new DomPage(await domBundle(this.#variant(react)), options);
    return this.#load(page, member, await this.#pageAddress(scene, props, { react, dir }), prepare);
  }

  async #load(page, member, address, prepare) {
    this.pages.push(page);
    await this.signIn(page, member);
    await prepare?.(page);
    await page.goto(address);
    return page;
  }

  /** Builds the app if necessary, and returns the address of a scene. */
  async addressOf(scene, props, options = {}) {
    const script = await browserBundle(this.#variant(options.react, options.mode ?? 'production'));
    return `${await this.#pageAddress(scene, props, options)}&${new URLSearchParams({ script })}`;
  }

  async #pageAddress(scene, props = {}, { react = 19, dir = 'ltr', gateway = this.gateway }) {
    await serverBundle(this.#variant(react));
    return `${this.origin}/?${new URLSearchParams({ scene, react, dir, gateway, props: JSON.stringify(props) })}`;
  }

  #variant(react = 19, mode = 'development') {
    return { scenes: this.scenes, mode, react: PREACT ? 'preact' : react };
  }

  async #serve({ url, headers }, response) {
    const { pathname, searchParams: query } = new URL(url, this.origin);
    if (pathname === '/token') return response.end(await this.#tokenOf(headers.cookie.split('=')[1]));
    if (pathname !== '/') {
      const file = FILES[pathname] ?? (pathname.startsWith('/avatars/') ? `${ROOT}examples/chat/public` : BUNDLES) + pathname;
      if (!existsSync(file)) return response.writeHead(204).end();
      return response.writeHead(200, { 'content-type': TYPES[file.split('.').at(-1)] }).end(readFileSync(file));
    }
    const renderHtml = await serverBundle(this.#variant(query.get('react')));
    response.writeHead(200, { 'content-type': 'text/html; charset=utf-8', 'content-security-policy': this.policy });
    return response.end(`<!doctype html><html lang="en" dir="${query.get('dir')}"><title>App</title>${this.head}
      <meta name="viewport" content="width=device-width, initial-scale=1">
      <link rel="stylesheet" href="/styles.css"><link rel="stylesheet" href="/page.css">
      <main><h1>App</h1><div id="root">${renderHtml(query)}</div></main>
      <script type="module" src="${query.get('script')}"></script>`);
  }
}
