// State that all entry points share. Each is a bundle of its own, in two formats, so a variable in a
// module would exist several times.

import { BUILD } from "./build.js";

/** Returns the state with this name that belongs to an object, and creates it the first time. */
export function shared<T>(owner: object, name: string, create: () => T): T {
  const key = Symbol.for(`starling.${name}`);
  if (!(key in owner)) {
    const state = create();
    // A function, because stores would wrap an object in a Proxy.
    Object.defineProperty(owner, key, { value: () => state });
  }
  return (Reflect.get(owner, key) as () => T)();
}

/** Like `shared`, for a state of the whole page. A page can have several builds, and each has its own state. */
export const sharedInPage = <T>(name: string, create: () => T): T => shared(globalThis, `${name} ${BUILD}`, create);
