// The parts of React's API that the elements' first file uses. All of preact/compat would add 2 kB.

import { render } from "preact";
import { useEffect, useLayoutEffect, useState } from "preact/hooks";

export { Component, createContext, createElement } from "preact";
export * from "preact/hooks";
export * from "preact/jsx-runtime";
export { useLayoutEffect as useInsertionEffect };
export const Suspense = undefined; // Only code that the bundler drops imports it.

/** Works like that of preact/compat, which can't be imported without the rest. */
export function useSyncExternalStore(subscribe, getSnapshot) {
  const value = getSnapshot();
  const [{ shown }, setState] = useState({ shown: { value, getSnapshot } });
  const check = () => {
    try {
      if (Object.is(shown.value, shown.getSnapshot())) return;
    } catch {
      // Rendering throws it again, for an error boundary.
    }
    setState({ shown });
  };
  useLayoutEffect(() => {
    Object.assign(shown, { value, getSnapshot });
    check();
  }, [subscribe, value, getSnapshot]);
  useEffect(() => {
    check();
    return subscribe(check);
  }, [subscribe]);
  return value;
}

export const createRoot = (container) => ({
  render: (content) => render(content, container),
  unmount: () => render(null, container),
});
