// A browser with tabs that runs the custom elements in this process, for tests that need no layout, styles or slots.
// It has the parts of Playwright's `BrowserContext` and `Page` that those tests use, and a Back button.

import { EventEmitter } from 'node:events';
import { until } from '../../lib/browser.mjs';
import * as input from '../../lib/dom/input.mjs';
import { Locator } from '../../lib/dom/locator.mjs';
import { Clock } from './clock.mjs';
import { SimulatedDocument } from './document.mjs';

export class SimulatedBrowser {
  clock = new Clock();
  cookie = '';
  localItems = {};
  initScripts = [];
  socketRoute = (route) => route.connectToServer();
  #tabs = [];

  /** With `sessionItems`, the page shares another's sessionStorage, as a frame does. */
  newPage(sessionItems = {}) {
    const tab = new SimulatedTab(this, sessionItems);
    // Tests only check the problems of their first tab.
    tab.problems = this.#tabs[0]?.problems ?? [];
    this.#tabs.push(tab);
    return tab;
  }

  addCookies([{ name, value }]) { this.cookie = `${name}=${value}`; }

  clearCookies() { this.cookie = ''; }

  addInitScript(script) { this.initScripts.push(script); }

  /** The pages only connect to their gateway, so the pattern is ignored. */
  routeWebSocket(_pattern, handler) { this.socketRoute = handler; }

  /** Tells the other tabs that an item of localStorage has changed. */
  announce(writer, key) {
    for (const tab of this.#tabs) if (tab !== writer) setImmediate(() => tab.document?.dispatch('storage', { key }));
  }

  async close() {
    for (const tab of this.#tabs) await tab.close();
    this.clock.stop();
  }
}

class SimulatedTab extends EventEmitter {
  document;
  keyboard = {
    press: (key) => input.press(this.window.document, key),
    type: (text) => input.type(this.window.document, text),
  };

  #browser;
  #cached = [];
  #initScripts = [];
  #routes = [];
  #socketRoute;

  constructor(browser, sessionItems) {
    super();
    this.#browser = browser;
    Object.assign(this, { sessionItems, clock: browser.clock });
    const root = new Locator(this, 'page', () => [this.window.document]);
    for (const name of ['locator', 'getByRole', 'getByText']) this[name] = (...args) => root[name](...args);
  }

  get window() { return this.document.window; }

  context() { return this.#browser; }

  url() { return this.window.location.href; }

  addInitScript(script) { this.#initScripts.push(script); }

  routeWebSocket(_pattern, handler) { this.#socketRoute = handler; }

  routeSocket(route) { (this.#socketRoute ?? this.#browser.socketRoute)(route); }

  /** Intercepts the requests whose address matches a regular expression. The latest route comes first. */
  route(pattern, handler, { times = Infinity } = {}) { this.#routes.unshift({ pattern, handler, times }); }

  unrouteAll() { this.#routes = []; }

  /** Calls a function with the page's globals, or runs statements. */
  run(code, ...args) {
    const { modules } = this.document;
    return typeof code === 'function' ? modules.evaluate(`(${code})`)(...args) : modules.evaluate(`eval(${JSON.stringify(code)})`);
  }

  async evaluate(code, argument) { return this.run(code, argument); }

  async waitForFunction(code) { await until(() => this.run(code), Boolean, `${code}`); }

  async goto(url, type = 'navigate') {
    const html = await (await fetch(url)).text();
    await this.document?.close();
    this.document = new SimulatedDocument(this, url, type);
    this.window.document.write(html.replaceAll(/<script\b.*?<\/script>/gs, ''));
    for (const script of [...this.#browser.initScripts, ...this.#initScripts]) this.run(script);
    const [, script] = /<script type="module" async src="(.+?)"/.exec(html) ?? [];
    if (script) await this.document.modules.import(script);
  }

  reload() { return this.goto(this.url(), 'reload'); }

  /** Like `goto`, but the browser keeps the page for `goBack`. */
  async followLink(url) {
    await this.document.cache();
    this.#cached.push(this.document);
    this.document = undefined;
    await this.goto(url);
  }

  async goBack() {
    await this.document.close();
    this.document = this.#cached.pop();
    this.document.restore();
  }

  async close() {
    for (const document of [this.document, ...this.#cached.splice(0)]) await document?.close();
  }

  fetch(address, { resourceType = 'fetch', ...options } = {}) {
    const { href } = new URL(address, this.url());
    const request = { url: () => href, resourceType: () => resourceType };
    const headers = { cookie: this.#browser.cookie, 'accept-encoding': 'identity' };
    const send = (url = href) => fetch(url, { ...options, headers: { ...options.headers, ...headers } });
    // Each served file requests itself to refresh the browser's cache, which this one lacks.
    if (options.method === 'HEAD') return Promise.resolve({ ok: false });
    this.emit('request', request);
    const route = this.#routes.find(({ pattern, times }) => times > 0 && pattern.test(href));
    if (!route) return send();
    route.times -= 1;
    return new Promise((resolve, reject) => route.handler({
      request: () => request,
      continue: ({ url } = {}) => resolve(send(url)),
      fulfill: ({ body, status }) => resolve(new Response(body, { status })),
      abort: () => reject(new TypeError('Failed to fetch')),
    }));
  }
}
