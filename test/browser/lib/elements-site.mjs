// An app that renders its pages on a server, and loads the elements from a real gateway.

import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { after, afterEach, before } from 'node:test';
import { signToken } from '../../../client/js/dist/esm/backend.js';
import { SimulatedBrowser } from '../elements/simulated/browser.mjs';
import { KEEP_PAGES, OUT, launch, newPage, until } from './browser.mjs';
import { mirror } from './dom/mirror.mjs';
import { ROOT, Site } from './ui-site.mjs';

const MODULES = `${ROOT}test/browser/elements/node_modules`;
const FILES = {
  '/turbo.js': `${MODULES}/@hotwired/turbo/dist/turbo.es2017-esm.js`,
  '/htmx.js': `${MODULES}/htmx.org/dist/htmx.esm.js`,
  '/htmx4.js': `${MODULES}/htmx4/dist/htmx.esm.js`,
  '/bootstrap.css': `${MODULES}/bootstrap/dist/css/bootstrap.min.css`,
  '/bootstrap.js': `${MODULES}/bootstrap/dist/js/bootstrap.bundle.min.js`,
  '/tabbable.js': `${MODULES}/tabbable/dist/index.umd.js`,
  '/focus-trap.js': `${MODULES}/focus-trap/dist/focus-trap.umd.js`,
  '/tailwind.css': `${ROOT}test/browser/ui/node_modules/tailwindcss/preflight.css`,
};
const TYPES = { css: 'text/css', js: 'text/javascript' };

/** The site outlasts a file of tests by this time, so that the next file of the same process can use it. */
const LINGER_MS = 500;

/** Returns the app. Its `site` exists once the tests run. */
export function useApp() {
  before(() => app.start());
  after(() => app.stopSoon());
  afterEach(async () => {
    const problems = (await app.site.clear()).filter((text) => !text.startsWith('Failed to load resource'));
    assert.deepEqual(problems, [], 'the browser reported problems');
  });
  return app;
}

class App {
  #pages = [];
  #members = 0;
  #stopTimer;

  async start() {
    clearTimeout(this.#stopTimer);
    if (this.site) return;
    this.site = await Site.start({ manifest: 'features.yaml', hasBrowser: false });
    this.site.server.removeAllListeners('request').on('request', (...args) => void this.serve(...args));
  }

  stopSoon() {
    this.#stopTimer = setTimeout(() => {
      void this.site?.stop();
      this.site = undefined;
    }, LINGER_MS);
  }

  get script() {
    return `${this.site.cluster.origin}/starling-ui.js`;
  }

  /** Returns a new member, and a room with a message from Ben. */
  async member(title = 'Launch') {
    const member = `ann${++this.#members}`;
    const channel = await this.site.room(title, member, 'ben');
    return { member, channel, mid: await this.site.say(channel, 'ben', `Welcome to ${title}`) };
  }

  /** Returns the path of a new page. Without a `head`, it has the strictest policy that the manual allows. */
  add(body, { head = '', lang = 'en', script = this.script } = {}) {
    const gateway = this.site.cluster.origin;
    const policy = `default-src 'none'; script-src 'self' ${gateway}; img-src ${gateway}; `
      + `connect-src 'self' ${gateway} ${gateway.replace('http', 'ws')}; require-trusted-types-for 'script'`;
    const html = `<!doctype html><html lang="${lang}"><head><meta charset="utf-8"><title>App</title>
      <meta name="viewport" content="width=device-width">${head}<script type="module" async src="${script}"></script>
      </head><body><main><h1>App</h1>${body}</main></body></html>`;
    return `/pages/${this.#pages.push({ html, policy: head ? '' : policy }) - 1}`;
  }

  /** Shows a new page in Chromium. It records its `sockets`, the `files` that it loads from the gateway, and our events. */
  async open(member, body, { browser, ...options } = {}) {
    this.site.browser ??= await launch(KEEP_PAGES);
    return this.#load(await newPage(this.site.browser, browser), member, body, options);
  }

  /**
   * Like `open`, but the page runs in this process, and costs far less. Use it unless a test is about layout, the
   * focus, styles, slots, other libraries or the browser's cache.
   */
  render(member, body, options = {}) {
    const page = new SimulatedBrowser().newPage();
    page.showInBrowser = () => mirror({ window: page.window, options: {} });
    return this.#load(page, member, body, options);
  }

  async #load(page, member, body, { prepare, ...options }) {
    this.site.pages.push(Object.assign(page, { sockets: [], files: [] }));
    page.on('websocket', (socket) => page.sockets.push(socket));
    page.on('request', (request) => {
      if (request.resourceType() === 'script') page.files.push(...request.url().match(/starling-ui.*/) ?? []);
    });
    await page.addInitScript(() => {
      globalThis.events = [];
      for (const type of ['navigate', 'shown', 'sent', 'unread', 'toggle', 'error']) {
        document.addEventListener(`starling-${type}`, ({ detail }) => {
          globalThis.events.push([type, type === 'error' ? `${detail.source}: ${detail.error.message}` : detail]);
        });
      }
    });
    if (member) await this.site.signIn(page, member);
    await prepare?.(page);
    await page.goto(this.site.origin + this.add(body, options));
    return page;
  }

  /** Calls an export of the gateway's script. */
  call(page, name) {
    return page.evaluate(async ([script, exported]) => (await import(script))[exported](), [this.script, name]);
  }

  async serve({ url, headers }, response) {
    const [, first, rest] = url.split('/');
    if (first === 'pages') {
      const { html, policy } = this.#pages[rest];
      return response.writeHead(200, { 'content-type': 'text/html', 'content-security-policy': policy }).end(html);
    }
    if (first === 'token') {
      const sub = headers.cookie?.split('=')[1];
      if (!sub) return response.writeHead(rest === 'json' ? 302 : 401, { location: '/pages/0' }).end();
      const token = await signToken(process.env.TOKEN_SECRET, { sub, info: this.site.infoOf(sub) });
      return response.end(rest === 'json' ? JSON.stringify({ token }) : token);
    }
    const file = FILES[url] ?? `${OUT}elements${url}`;
    const type = TYPES[file.split('.').at(-1)];
    if (!type || !existsSync(file)) return response.writeHead(204).end();
    return response.writeHead(200, { 'content-type': type }).end(readFileSync(file));
  }
}

const app = new App();

/** Waits for an event, and returns its detail. */
export async function emitted(page, type, is = () => true) {
  const matches = ([name, detail]) => name === type && is(detail);
  return (await until(() => page.evaluate('events'), (all) => all.some(matches), `starling-${type}`)).findLast(matches)[1];
}

export const connections = (page, count) => (
  until(() => page.sockets.filter((socket) => !socket.isClosed()).length, (open) => open === count, 'connections'));

export const stored = (page) => page.evaluate(() => JSON.stringify([sessionStorage, localStorage]));
export const signedOut = (page) => page.getByText('Sign in to chat.').waitFor();
export const hasValue = (field, value) => until(() => field.inputValue(), (now) => now === value, 'the draft');
export const badge = (within, count) => within.getByRole('img', { name: `${count} unread`, exact: true });
export const set = (element, properties) => element.evaluate((node, all) => void Object.assign(node, all), properties);
