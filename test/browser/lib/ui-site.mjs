// Serves ui/App.jsx, with a real gateway and database. Each page is rendered on the server, and has
// a Content-Security-Policy that allows nothing inline. With PREACT=1, only the browser renders it,
// with preact/compat, as in the custom elements.

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { Backend, signToken } from '../../../client/js/dist/esm/backend.js';
import { Starling } from '../../../client/js/dist/esm/index.js';
import { OUT, launch, newPage, until } from './browser.mjs';
import { Cluster } from './cluster.mjs';
import { startPostgres } from './postgres.mjs';

export const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
export const PHONE = { viewport: { width: 375, height: 700 }, isMobile: true, hasTouch: true, deviceScaleFactor: 2 };
export const PREACT = Boolean(process.env.PREACT);
/** Returns the options of a test that is about React itself. */
export const onlyReact = (reason) => (PREACT ? { skip: reason } : {});
const APP = `${ROOT}test/browser/ui/`;
const REACT = { 18: `${APP}node_modules`, 19: `${ROOT}client/ui/node_modules` };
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
  #renderers = {};
  #rooms = 0;
  /** Files of tests run at the same time, and must not load each other's half-written builds. */
  #builds = `${OUT}ui/${randomBytes(6).toString('hex')}`;

  /** `scenes` names a file in ui/scenes. In the mode "development", React has its warnings and StrictMode. */
  static async start({
    scenes = 'basic', mode = 'development', manifest = 'cluster.yaml', policy = POLICY, head = '', hasBrowser = true,
    flags = [],
  } = {}) {
    const site = new Site();
    const [TOKEN_SECRET, STARLING_KEY] = [1, 2].map(() => randomBytes(24).toString('hex'));
    Object.assign(process.env, { TOKEN_SECRET, STARLING_KEY, DATABASE_URL: 'postgres:///postgres' });
    Object.assign(site, { scenes, mode, policy, head });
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
    await this.cluster?.stop();
    await this.stopPostgres();
    this.server.close();
    rmSync(this.#builds, { recursive: true, force: true });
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

  /** Shows a scene to a member. `prepare` gets the page before it loads. */
  async open(member, scene, props, { react, dir, prepare, ...options } = {}) {
    const address = await this.addressOf(scene, props, { react, dir });
    const page = await newPage(this.browser, options);
    this.pages.push(page);
    await this.signIn(page, member);
    await prepare?.(page);
    await page.goto(address);
    return page;
  }

  /** Builds the app if necessary, and returns the address of a scene. */
  async addressOf(scene, props = {}, { react: major = 19, dir = 'ltr', gateway = this.gateway } = {}) {
    const react = PREACT ? 'preact' : major;
    this.#renderers[react] ??= await this.#build(react);
    return `${this.origin}/?${new URLSearchParams({ scene, react, dir, gateway, props: JSON.stringify(props) })}`;
  }

  async #build(react) {
    const outdir = `${this.#builds}/${this.scenes}-${this.mode}-${react}`;
    const common = {
      bundle: true, jsx: 'automatic', nodePaths: [REACT[19]], define: { 'process.env.NODE_ENV': `"${this.mode}"` },
      absWorkingDir: `${ROOT}client/ui`,
      alias: {
        scenes: `${APP}scenes/${this.scenes}.jsx`, '@starling/ui': `${ROOT}client/ui/dist/index.js`,
        ...PREACT ? { react: 'preact/compat', 'react-dom': 'preact/compat' }
          : { react: `${REACT[react]}/react`, 'react-dom': `${REACT[react]}/react-dom` },
      },
    };
    const browser = APP + (PREACT ? 'preact.jsx' : 'browser.jsx');
    await build({ ...common, entryPoints: { browser }, format: 'esm', splitting: true, outdir });
    if (PREACT) return () => '';
    await build({ ...common, entryPoints: [`${APP}server.jsx`], platform: 'node', outfile: `${outdir}/server.cjs` });
    return (await import(`${outdir}/server.cjs`)).default.render;
  }

  async #serve({ url, headers }, response) {
    const { pathname, searchParams: query } = new URL(url, this.origin);
    if (pathname === '/token') return response.end(await this.#tokenOf(headers.cookie.split('=')[1]));
    if (pathname !== '/') {
      const file = FILES[pathname] ?? (pathname.startsWith('/avatars/') ? `${ROOT}examples/chat/public` : this.#builds) + pathname;
      if (!existsSync(file)) return response.writeHead(204).end();
      return response.writeHead(200, { 'content-type': TYPES[file.split('.').at(-1)] }).end(readFileSync(file));
    }
    response.writeHead(200, { 'content-type': 'text/html; charset=utf-8', 'content-security-policy': this.policy });
    return response.end(`<!doctype html><html lang="en" dir="${query.get('dir')}"><title>App</title>${this.head}
      <meta name="viewport" content="width=device-width, initial-scale=1">
      <link rel="stylesheet" href="/styles.css"><link rel="stylesheet" href="/page.css">
      <main><h1>App</h1><div id="root">${this.#renderers[query.get('react')](query)}</div></main>
      <script type="module" src="/${this.scenes}-${this.mode}-${query.get('react')}/browser.js"></script>`);
  }
}
