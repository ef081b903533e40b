// A page's WebSocket, which a test can watch and intercept as with Playwright's `routeWebSocket`.

import { EventEmitter } from 'node:events';

const [CONNECTING, OPEN, CLOSED] = [0, 1, 3];

/**
 * Returns the class for one page. `onCreate` gets each socket's route, and the emitter of its frames.
 * `signal` aborts when the page is closed, which ends its sockets without an event.
 */
export function socketClass(signal, onCreate) {
  return class PageSocket extends EventTarget {
    readyState = CONNECTING;
    #frames = new EventEmitter();
    #server;
    #fromPage = (text) => this.#sendToServer(text);
    #fromServer = (text) => this.#sendToPage(text);

    constructor(url, protocols) {
      super();
      const route = {
        close: async () => this.close(1005),
        send: (text) => this.#sendToPage(text),
        onMessage: (handler) => { this.#fromPage = handler; },
        connectToServer: () => this.#connect(url, protocols),
      };
      signal.addEventListener('abort', route.close);
      // The client adds its listeners first.
      queueMicrotask(() => this.readyState === CLOSED || signal.aborted || onCreate(route, this.#frames));
    }

    send(text) {
      this.#frames.emit('framesent', { payload: text });
      this.#fromPage(text);
    }

    close(code, reason = '') {
      if (this.readyState === CLOSED) return;
      this.readyState = CLOSED;
      this.#server?.close(code === 1000 ? code : undefined);
      setImmediate(() => signal.aborted || this.dispatchEvent(new CloseEvent('close', { code, reason })));
    }

    #connect(url, protocols) {
      this.#server = Object.assign(new WebSocket(url, protocols), {
        onopen: () => { this.readyState = OPEN; },
        onmessage: ({ data }) => this.#fromServer(data),
        onclose: ({ code, reason }) => this.close(code, reason),
      });
      return { send: (text) => this.#sendToServer(text), onMessage: (handler) => { this.#fromServer = handler; } };
    }

    #sendToServer(text) {
      if (this.#server?.readyState === OPEN) this.#server.send(text);
    }

    #sendToPage(data) {
      if (this.readyState !== OPEN) return;
      this.#frames.emit('framereceived', { payload: data });
      this.dispatchEvent(new MessageEvent('message', { data }));
    }
  };
}
