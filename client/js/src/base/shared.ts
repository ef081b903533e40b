// State that all entry points share. Each is a bundle of its own, in two formats, so a variable in a
// module would exist several times. Bundles of two releases can meet, so a state whose shape changes gets a new name.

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
