// Takes the place of `getSetup` for the clients of 0841959b. Delete this file when the next release is the baseline.
//
// Such a client keeps its options and its token in private fields, and passes them to nothing that we can replace. But
// when it starts, it reads the options below, and then sets `address` in the same step. An option that the app has left
// out is looked up on Object.prototype, where a getter receives the options as `this`. The getters usually exist for
// one microtask. They are not enumerable, and behave like a missing property.

import type { Options } from "../base/types.js";
import type { Leader, Setup } from "./contract.js";

const OPTIONS = ["WebSocket", "fallback", "member"];

interface ReleasedClient extends Leader {
  /** It is "" from a start until the client has read its options. */
  readonly address: string;
  disconnect(): void;
}

/** A page can have several clients, which share the getters. */
const observers = new Set<(owner: Options) => void>();

/** Calls a function with each object on which one of the options is missed. Returns a function that stops it. */
function observeLookups(observer: (owner: Options) => void): () => void {
  observers.add(observer);
  for (const name of OPTIONS) {
    Reflect.defineProperty(Object.prototype, name, {
      configurable: true,
      get(this: Options) {
        for (const each of observers) each(this);
      },
      set(this: object, value: unknown) {
        Reflect.defineProperty(this, name, { value, writable: true, enumerable: true, configurable: true });
      },
    });
  }
  return () => {
    observers.delete(observer);
    if (observers.size === 0) for (const name of OPTIONS) Reflect.deleteProperty(Object.prototype, name);
  };
}

/** Starts or restarts the client, and resolves to its address and options. */
export function recoverSetup(leader: Leader): Promise<Setup> {
  const client = leader as ReleasedClient;
  return new Promise((resolve, reject) => {
    let options: Options | undefined;
    if (client.address) client.disconnect();
    client.connect();
    const stops = [
      client.on("status", finish),
      observeLookups((owner) => {
        // Other code can miss the same names, so the last lookup before the address is set counts.
        if (!client.address) options = owner;
        queueMicrotask(finish);
      }),
    ];
    function finish() {
      if (!client.address && client.status.phase !== "failed") return;
      for (const stop of stops.splice(0)) stop();
      if (options && client.address) resolve({ url: client.address, options });
      else
        reject(new TypeError("client: its url and options can't be read: check the url, or upgrade @starling/client"));
    }
  });
}
