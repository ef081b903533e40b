// The parts of React's API that the elements' first file uses. All of preact/compat would add 2 kB.

import { render } from "preact";

export { Component, createContext, createElement } from "preact";
export * from "preact/hooks";
export * from "preact/jsx-runtime";
export { useInsertionEffect, useSyncExternalStore } from "../node_modules/preact/compat/src/hooks.js";
export const Suspense = undefined; // Only code that the bundler drops imports it.

export const createRoot = (container) => ({
  render: (content) => render(content, container),
  unmount: () => render(null, container),
});
