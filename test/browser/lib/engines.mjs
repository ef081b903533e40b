// Runs the same tests in each engine that ENGINES names, with a real gateway and database:
//
//   inEngines((test) => test('a room has a composer', async (tab) => {
//     await tab.openScene('bare', { channel: await tab.site.room('Team', tab.member) });
//     await tab.sees('textarea');
//   }));

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { constants } from 'node:os';
import { after, before, describe, test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { OUT, until } from './browser.mjs';
import { startDriver } from './drivers.mjs';
import { FILES_POLICY, Site } from './ui-site.mjs';

export const ENGINES = (process.env.ENGINES ?? 'webkit').split(/[ ,]+/);
/** The kind of app that shows the chat: "elements" or "React". */
export const APP = process.env.ENGINES_APP ?? 'elements';
/** Windows of Firefox don't get narrower than this phone. The popup's limit is 520 px. */
export const SIZES = { laptop: [1180, 760], phone: [500, 700] };
export const ROW = '[role=log] [role=article]';
export const ENTRY = '[part~=room-entry]';
export const named = (label) => `[aria-label="${label}"]`;
const PICTURE_MS = 10_000;
const PROBE = '<script src="/probe.js"></script>';

// Browsers have process groups of their own, which only the handlers of "exit" end.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => process.exit(128 + constants.signals[signal]));

/**
 * Calls `define` for each engine. It gets a function like `test`, whose callback gets a `Tab`. The tests of a
 * file share one site, and those of an engine one browser, which is replaced after a failure.
 */
export function inEngines(define) {
  const world = new World();
  before(() => world.start());
  after(() => world.stop());
  for (const engine of ENGINES) {
    describe(engine, () => {
      let driver;
      after(() => driver?.stop());
      define((name, body) => test(name, async () => {
        driver ??= await startDriver(engine);
        const tab = new Tab(engine, driver, world);
        try {
          await body(tab);
          await tab.leave();
        } catch (error) {
          const picture = tab.screenshot(`failed-${name.replace(/\W+/g, '-')}`).catch(() => {});
          await Promise.race([picture, setTimeout(PICTURE_MS, null, { ref: false })]);
          await driver.stop();
          driver = undefined;
          throw error;
        } finally {
          world.setOnline(true);
          await world.site.clear();
        }
      }), engine);
    });
  }
}

export async function write(tab, text, label = 'Message') {
  await tab.click(`textarea${named(label)}`);
  await tab.type(text);
  await tab.press('Enter');
}

/** The site, and a relay before its gateway that can cut the browser off. */
class World {
  pages = [];
  members = 0;
  #sockets = new Set();
  #isOnline = true;

  async start() {
    this.site = await Site.start({ manifest: 'features.yaml', policy: FILES_POLICY, head: PROBE, hasBrowser: false });
    const [serve] = this.site.server.listeners('request');
    this.site.server.removeAllListeners('request').on('request', (request, response) => {
      const { pathname, searchParams: query } = new URL(request.url, this.site.origin);
      if (pathname === '/sign-in') {
        return response.writeHead(302, { 'set-cookie': `member=${query.get('member')}`, location: query.get('to') }).end();
      }
      if (pathname !== '/page') return serve(request, response);
      return response.writeHead(200, { 'content-type': 'text/html; charset=utf-8' }).end(this.pages[query.get('n')] ?? '');
    });
    this.relay = createServer((socket) => this.#pass(socket)).listen(0, '127.0.0.1');
    await once(this.relay, 'listening');
    this.gateway = `http://127.0.0.1:${this.relay.address().port}`;
  }

  async stop() {
    this.setOnline(false);
    this.relay?.close();
    await this.site?.stop();
  }

  setOnline(isOnline) {
    this.#isOnline = isOnline;
    if (!isOnline) for (const socket of this.#sockets) socket.destroy();
  }

  #pass(near) {
    if (!this.#isOnline) return void near.destroy();
    const far = connect(new URL(this.site.cluster.origin).port, '127.0.0.1');
    for (const [from, to] of [[near, far], [far, near]]) {
      this.#sockets.add(from);
      from.setNoDelay().on('error', () => to.destroy()).on('close', () => this.#sockets.delete(from) && to.end()).pipe(to);
    }
  }
}

/** What a test does in a browser. An element is a selector, and optionally a part of its text. */
class Tab {
  #driver;
  #world;

  constructor(engine, driver, world) {
    this.#driver = driver;
    this.#world = world;
    /** `member` is signed in, and is new in each test. `site` is a `Site`. */
    Object.assign(this, { engine, site: world.site, member: `ann${++world.members}` });
  }

  /** Shows a scene of ui/scenes/basic.jsx, in React. */
  async openScene(scene, props, size) {
    await this.#open(await this.site.addressOf(scene, props, { gateway: `${this.#world.gateway}/ws` }), size);
  }

  /** Shows HTML in a page that loads the elements. Their `token-url` is "/token". */
  async openPage(body, size) {
    await this.#open(this.#add(body), size);
  }

  /** Shows such a page in `frames[0]`. Drivers would wait until a page itself has loaded. */
  async openFrame(body) {
    await this.openPage('');
    await this.run((src) => document.body.append(Object.assign(document.createElement('iframe'), { src, width: 900, height: 700 })),
      this.#add(body));
  }

  #add(body) {
    const count = this.#world.pages.push(`<!doctype html><html lang="en"><title>App</title>${PROBE}
      <meta name="viewport" content="width=device-width"><body style="margin: 0">${body}
      <script type="module" async src="${this.#world.gateway}/starling-ui.js"></script>`);
    return `/page?n=${count - 1}`;
  }

  async #open(to, [width, height] = SIZES.laptop) {
    await this.leave();
    await this.#driver.resize(width, height);
    await this.until((wanted) => innerWidth === wanted, width);
    await this.#driver.go(`${this.site.origin}/sign-in?${new URLSearchParams({ member: this.member, to })}`);
  }

  /** Leaves the page, which must not have had an error. */
  async leave() {
    assert.deepEqual(await this.run(() => globalThis.problems ?? []), [], 'the browser reported problems');
    await this.#driver.go(`${this.site.origin}/page`);
  }

  /** Runs a function in the page, with the globals of engines/probe.js. Its arguments and result are JSON. */
  run(fn, ...args) {
    return this.#driver.evaluate(`(${fn})(...${JSON.stringify(args)})`);
  }

  /** Waits until a function in the page returns something, and returns that. */
  until(fn, ...args) {
    return until(() => this.run(fn, ...args), Boolean, `${fn} with ${JSON.stringify(args)}`);
  }

  sees(...element) {
    return this.until((...what) => Boolean($(...what)), ...element);
  }

  misses(...element) {
    return this.until((...what) => !$(...what), ...element);
  }

  /** Waits until an element is in view, uncovered and at rest, and returns its middle. */
  reaches(...element) {
    return this.until(async (...what) => {
      const earlier = middleOf($(...what));
      for (let i = 0; i < 2; i += 1) await new Promise(requestAnimationFrame);
      return String(earlier) === String(middleOf($(...what))) && earlier;
    }, ...element);
  }

  async hover(...element) {
    await this.#driver.point(...await this.reaches(...element));
  }

  async click(...element) {
    await this.#driver.click(...await this.reaches(...element));
  }

  type(text) {
    return this.#driver.type(text);
  }

  /** Presses keys one after the other, such as "Shift+Tab" and "Enter". */
  async press(...keys) {
    for (const key of keys) await this.#driver.press(key);
  }

  /** Chooses a file in the last composer. */
  async attach(path) {
    await this.until(() => $$('input[type=file]').length);
    await this.#driver.choose('$$("input[type=file]").at(-1)', path);
  }

  /** Cuts the connections to the gateway, or allows them again. A client does not wait after "online". */
  async setOnline(isOnline) {
    this.#world.setOnline(isOnline);
    if (isOnline) await this.run(() => dispatchEvent(new Event('online')));
  }

  async screenshot(name) {
    mkdirSync(`${OUT}engines`, { recursive: true });
    writeFileSync(`${OUT}engines/${this.engine}-${name}.png`, await this.#driver.screenshot());
  }
}
