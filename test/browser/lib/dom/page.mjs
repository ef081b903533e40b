// A page that runs in this process, on happy-dom. It has the part of Playwright's `Page` that tests of
// the components' logic need, so a test looks the same for both. See `Site.render`.

import { EventEmitter } from 'node:events';
import { matchesGlob } from 'node:path';
import { GlobalWindow, Storage } from 'happy-dom';
import { LAPTOP, until } from '../browser.mjs';
import * as input from './input.mjs';
import { addLayout } from './layout.mjs';
import { Locator } from './locator.mjs';
import { mirror } from './mirror.mjs';
import { compile, consoleFor, openPages } from './scripts.mjs';
import { socketClass } from './socket.mjs';

const SETTINGS = { disableCSSFileLoading: true, disableJavaScriptFileLoading: true };
/** The memory of a closed page is released after this time. */
const RELEASE_MS = 20_000;

const newStorages = () => ({ localStorage: new Storage(), sessionStorage: new Storage() });

function define(window, globals) {
  for (const [name, value] of Object.entries(globals)) {
    Object.defineProperty(window, name, { value, configurable: true, writable: true });
  }
}

export class DomPage extends EventEmitter {
  /** The errors that the page has thrown or logged. */
  problems = [];
  window;
  keyboard = {
    press: (key) => input.press(this.window.document, key),
    type: (text) => input.type(this.window.document, text),
  };

  #script;
  #url;
  #cookie = '';
  #storages = newStorages();
  #initScripts = [];
  #routeSocket = (route) => route.connectToServer();
  #routes = new Map();
  #lifetime;
  #body = new Locator(this, 'page', () => [this.window.document.body]);

  /** `script` is the compiled app. `options` are those of a browser's context, which only an audit uses. */
  constructor(script, options) {
    super();
    this.#script = script;
    this.options = options;
    for (const name of ['locator', 'getByRole', 'getByText', 'getByLabel', 'getByPlaceholder']) {
      this[name] = (...args) => this.#body[name](...args);
    }
  }

  /** A page is its own context. */
  context() { return this; }

  showInBrowser() { return mirror(this); }

  url() { return this.#url; }

  async content() { return this.window.document.documentElement.outerHTML; }

  async addCookies([{ name, value }]) { this.#cookie = `${name}=${value}`; }

  async addInitScript(fn, argument) { this.#initScripts.push(() => this.run(fn, argument)); }

  async exposeFunction(name, fn) { this.#initScripts.push(() => { this.window[name] = fn; }); }

  /** A page only connects to its gateway, so the pattern is ignored. */
  async routeWebSocket(_pattern, handler) { this.#routeSocket = handler; }

  /** Intercepts the page's calls of `fetch` whose address matches a glob or a regular expression. */
  async route(pattern, handler, { times = Infinity } = {}) {
    let calls = 0;
    this.#routes.set(pattern, (route) => (++calls > times ? route.continue() : handler(route)));
  }

  async unroute(pattern) { this.#routes.delete(pattern); }

  /** Calls a function with the page's globals, or evaluates an expression. */
  run(fn, ...args) {
    const value = compile(`return (${fn})`)(this.window);
    return typeof fn === 'function' ? value(...args) : value;
  }

  async evaluate(fn, argument) { return this.run(fn, argument); }

  async waitForFunction(fn, argument) { await until(() => Boolean(this.run(fn, argument)), Boolean, `${fn}`); }

  reload() { return this.#load(this.#url, 'reload'); }

  goto(url) { return url === 'about:blank' ? this.close() : this.#load(url, 'navigate'); }

  /** Waits for the effects of the last rendering, which Preact runs in a timer after the next frame. */
  async #runEffects() {
    await new Promise((resume) => this.window.requestAnimationFrame(resume));
    await new Promise((resume) => this.window.setTimeout(resume, 1));
  }

  async #load(url, navigationType) {
    if (openPages.has(this)) await this.#runEffects();
    await this.close();
    const html = await (await fetch(url)).text();
    this.#url = url;
    this.window = this.#createWindow(navigationType);
    this.window.document.write(html.replace(/<(script|link)\b.*/g, ''));
    for (const run of this.#initScripts) run();
    openPages.add(this);
    this.#script(this.window);
  }

  /** The page's pending promises still settle, so it keeps its document, but loses all ways to have an effect. */
  async close() {
    if (!openPages.delete(this)) return;
    const { window } = this;
    window.dispatchEvent(new window.Event('pagehide'));
    const [nothing, never] = [() => {}, () => new Promise(() => {})];
    define(window, {
      setTimeout: nothing, setInterval: nothing, requestAnimationFrame: nothing, fetch: never, ...newStorages(),
    });
    this.#lifetime.abort();
    await window.happyDOM.abort();
    setTimeout(() => window.happyDOM.close(), RELEASE_MS).unref();
  }

  #createWindow(navigationType) {
    this.#lifetime = new AbortController();
    const { signal } = this.#lifetime;
    const console = consoleFor((problem) => signal.aborted || this.problems.push(problem));
    const window = new GlobalWindow({ url: this.#url, ...LAPTOP, console, settings: SETTINGS });
    define(window, {
      ...this.#storages, AbortController, Blob, File, URL, console,
      fetch: (...args) => this.#fetch(...args),
      performance: { now: () => performance.now(), getEntriesByType: () => [{ type: navigationType }] },
      WebSocket: socketClass(signal, (route, frames) => {
        this.emit('websocket', frames);
        this.#routeSocket(route);
      }),
      XMLHttpRequest: undefined, // Uploads then use `fetch`.
    });
    window.document.hasFocus = () => true;
    window.document.execCommand = (_command, _showUI, text) => {
      input.insertText(window.document.activeElement, text);
      return true;
    };
    addLayout(window);
    return window;
  }

  #fetch(address, options) {
    const url = new URL(address, this.#url);
    const send = () => fetch(url, { ...options, headers: { ...options?.headers, cookie: this.#cookie } });
    const matches = ([pattern]) => (pattern instanceof RegExp ? pattern.test(url.href) : matchesGlob(url.pathname, pattern));
    const [, handler] = this.#routes.entries().find(matches) ?? [];
    if (!handler) return send();
    return new Promise((resolve, reject) => handler({
      request: () => ({ url: () => url.href }),
      continue: async () => resolve(send()),
      fulfill: async ({ body, status }) => resolve(new Response(body, { status })),
      abort: async () => reject(new TypeError('Failed to fetch')),
    }));
  }
}
