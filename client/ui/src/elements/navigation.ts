// Notices when a page is ready, and when somebody else may be signed in, although it was not loaded again.

import { fieldsOf } from "../check.js";

const EVENTS = [
  "popstate",
  "turbo:render",
  "turbo:submit-end",
  "turbolinks:render",
  "livewire:navigated",
  "htmx:pushedIntoHistory",
  "htmx:after:history:push",
];

/** Calls a function after each navigation, until the signal aborts. */
export function onNavigation(navigated: () => void, signal: AbortSignal): void {
  const options = { signal, capture: true };
  for (const type of EVENTS) addEventListener(type, navigated, options);
  for (const type of ["htmx:afterRequest", "htmx:after:request"]) {
    addEventListener(type, (event) => isGet(event) || navigated(), options);
  }

  // This covers all routers, in browsers that have it. Some pages change their query with each keystroke.
  const { navigation } = globalThis as { navigation?: EventTarget };
  let path = location.pathname;
  navigation?.addEventListener(
    "currententrychange",
    (event) => {
      if (path !== location.pathname || fieldsOf(event).navigationType === "push") navigated();
      path = location.pathname;
    },
    options,
  );
}

/**
 * Whether the page's own scripts have yet to run. With `async`, ours can be first. An element that started then would
 * ignore their options, such as `markRead`, and their listeners would miss its events.
 */
export function isPageLoading(): boolean {
  // The state is "interactive" both before and after the page's modules.
  const [timing] = performance.getEntriesByType("navigation") as PerformanceNavigationTiming[];
  return document.readyState !== "complete" && !timing?.domContentLoadedEventStart;
}

/** Reads an event of htmx 2 or 4. A form may sign the user in or out, but pages also poll. */
function isGet(event: Event): boolean {
  const { requestConfig, ctx } = fieldsOf(fieldsOf(event).detail);
  return fieldsOf(requestConfig).verb === "get" || fieldsOf(fieldsOf(ctx).request).method === "GET";
}
