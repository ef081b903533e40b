// One loaded page of a simulated tab: a window of happy-dom with the tab's storage, network and clock.

import { EventEmitter } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { format } from 'node:util';
import { CustomElementRegistry, Element, GlobalWindow, Node, PropertySymbol } from 'happy-dom';
import { insertText } from '../../lib/dom/input.mjs';
import { addLayout } from '../../lib/dom/layout.mjs';
import { socketClass } from '../../lib/dom/socket.mjs';
import { Modules } from './modules.mjs';

const SETTINGS = { disableCSSFileLoading: true, disableJavaScriptFileLoading: true };

// A shadow root is an ordinary child here, so that locators find its content. Tests of slots and styles need Chromium.
Element.prototype.attachShadow = function attachShadow() {
  const root = Object.assign(this.ownerDocument.createElement('shadow-root'), { host: this, adoptedStyleSheets: [] });
  Object.defineProperty(this, 'shadowRoot', { value: root });
  return root;
};
const { getRootNode } = Node.prototype;
Element.prototype.getRootNode = function getShadowRoot() {
  return this.closest('shadow-root') ?? getRootNode.call(this);
};

// An element gets that child when it is first connected. It also gets its attributes, which happy-dom does not report
// when it upgrades an element.
const { define } = CustomElementRegistry.prototype;
CustomElementRegistry.prototype.define = function defineWithAttributes(name, Base) {
  define.call(this, name, class extends Base {
    connectedCallback() {
      if (!this.shadowRoot.parentNode) {
        this.append(this.shadowRoot);
        for (const { name: attribute, value } of this.attributes) this.attributeChangedCallback(attribute, null, value);
      }
      super.connectedCallback();
    }
  });
};

export class SimulatedDocument {
  /** "shown", "cached" for the Back button, or "gone". */
  #state = 'shown';
  /** The timers that became due while it was cached. */
  #delayed = [];
  #closing = new AbortController();
  #tab;

  /** `type` is that of the navigation: "navigate" or "reload". */
  constructor(tab, url, type) {
    const report = (...args) => this.#state === 'gone' || tab.problems.push(format(...args));
    const console = { ...globalThis.console, error: report, info() {}, warn() {} };
    const window = new GlobalWindow({ url, width: 1180, height: 760, console, settings: SETTINGS });
    const { clock, localItems } = tab.context();
    Object.assign(this, { window, modules: new Modules(window) });
    this.#tab = tab;
    const globals = {
      ...clock.globals((callback) => this.#schedule(callback)),
      AbortController, AbortSignal, Blob, File, URL, console,
      origin: window.location.origin,
      performance: { now: () => clock.now(), getEntriesByType: () => [{ type }] },
      localStorage: this.#storage(localItems, (key) => tab.context().announce(tab, key)),
      sessionStorage: this.#storage(tab.sessionItems),
      navigation: this.#navigation(),
      fetch: (...args) => (this.#state === 'gone' ? new Promise(() => {}) : tab.fetch(...args)),
      WebSocket: this.#socketClass(),
      // Without it, uploads use `fetch`.
      XMLHttpRequest: undefined,
    };
    for (const [name, value] of Object.entries(globals)) {
      Object.defineProperty(window, name, { value, configurable: true, writable: true });
    }
    window.document.hasFocus = () => true;
    window.document.execCommand = (_command, _showUI, text) => insertText(window.document.activeElement, text) ?? true;
    Object.defineProperties(window.document, {
      readyState: { value: 'complete', writable: true },
      activeElement: { get() { return this[PropertySymbol.activeElement] ?? this.body; } },
    });
    addLayout(window);
    // The layout takes each open dialog for a modal one, but the panel of a popup is only that on a phone.
    const { querySelectorAll } = window.document;
    window.document.querySelectorAll = (selector) => querySelectorAll(selector.replace(/^dialog\b/, 'dialog:not(.st-panel)'));
  }

  dispatch(type, fields) {
    if (this.#state === 'shown') this.window.dispatchEvent(Object.assign(new this.window.Event(type), fields));
  }

  /** Leaves the page, and keeps it for `restore`. */
  async cache() {
    this.dispatch('pagehide', { persisted: true });
    await setImmediate();
    this.#state = 'cached';
  }

  restore() {
    this.#state = 'shown';
    this.dispatch('pageshow', { persisted: true });
    for (const callback of this.#delayed.splice(0)) this.window.setTimeout(callback);
  }

  async close() {
    if (this.#state === 'gone') return;
    this.dispatch('pagehide', { persisted: false });
    await setImmediate();
    this.#state = 'gone';
    this.#closing.abort();
    await this.window.happyDOM.close();
  }

  #schedule(callback) {
    if (this.#state === 'shown') callback();
    if (this.#state === 'cached') this.#delayed.push(callback);
  }

  /** Returns a Storage that keeps its items in an object. A page that is gone can't change them. */
  #storage(items, changed) {
    const change = (key, value) => {
      if (this.#state === 'gone' || items[key] === value) return;
      if (value === undefined) delete items[key];
      else items[key] = value;
      changed?.(key);
    };
    const methods = {
      getItem: (key) => items[key] ?? null, setItem: (key, value) => change(key, `${value}`), removeItem: (key) => change(key),
    };
    return new Proxy(items, { get: (_, name) => methods[name] ?? items[name] });
  }

  /** Returns the part of the Navigation API that reports `pushState`. */
  #navigation() {
    const [navigation, { history }] = [new EventTarget(), this.window];
    const pushState = history.pushState.bind(history);
    history.pushState = (...args) => {
      pushState(...args);
      navigation.dispatchEvent(Object.assign(new Event('currententrychange'), { navigationType: 'push' }));
    };
    return navigation;
  }

  #socketClass() {
    const Socket = socketClass(this.#closing.signal, (route) => this.#tab.routeSocket(route));
    const opened = (socket, url) => {
      const watched = Object.assign(new EventEmitter(), { url: () => url, isClosed: () => socket.readyState > 1 });
      this.#tab.emit('websocket', watched);
      return watched;
    };
    return class extends Socket {
      #watched;

      constructor(url, protocols) {
        super(url, protocols);
        this.#watched = opened(this, url);
      }

      send(payload) {
        this.#watched.emit('framesent', { payload });
        super.send(payload);
      }
    };
  }
}
