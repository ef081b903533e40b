/**
 * A `storage` for browsers, with which an app works offline.
 *
 * @packageDocumentation
 */

import type { KeyValueStorage } from "./base/types.js";

const STORE = "items";

/**
 * Returns a storage in the IndexedDB database with this name. It opens that when it is first used, so a server can
 * create one, too. Its functions reject if the browser's storage is blocked or full.
 */
export function indexedDBStorage(name = "starling"): KeyValueStorage {
  let opened: Promise<IDBDatabase> | undefined;

  function open(): Promise<IDBDatabase> {
    return new Promise((resolve, reject) => {
      const request = indexedDB.open(name);
      request.onupgradeneeded = () => request.result.createObjectStore(STORE);
      request.onerror = () => reject(request.error ?? new Error("IndexedDB has failed"));
      request.onsuccess = () => {
        // Otherwise, the app could not delete the database.
        request.result.onversionchange = () => request.result.close();
        resolve(request.result);
      };
    });
  }

  async function attempt(mode: IDBTransactionMode, use: (store: IDBObjectStore) => IDBRequest): Promise<unknown> {
    const transaction = (await (opened ??= open())).transaction(STORE, mode);
    const request = use(transaction.objectStore(STORE));
    // Otherwise, WebKit leaves the transaction open in a page that it keeps for the Back button, and
    // the next page waits for it forever.
    transaction.commit();
    return new Promise((resolve, reject) => {
      transaction.oncomplete = () => resolve(request.result);
      transaction.onabort = () => reject(transaction.error ?? new Error("IndexedDB has failed"));
    });
  }

  /** Browsers close connections, as Safari does in the background, so a failure gets a second attempt on a new one. */
  function run(mode: IDBTransactionMode, use: (store: IDBObjectStore) => IDBRequest): Promise<unknown> {
    return attempt(mode, use).catch(() => {
      opened?.then(
        (database) => database.close(),
        () => {},
      );
      opened = undefined;
      return attempt(mode, use);
    });
  }

  return {
    getItem: async (key) => ((await run("readonly", (store) => store.get(key))) as string | undefined) ?? null,
    async setItem(key, value) {
      await run("readwrite", (store) => store.put(value, key));
    },
    async removeItem(key) {
      await run("readwrite", (store) => store.delete(key));
    },
  };
}
