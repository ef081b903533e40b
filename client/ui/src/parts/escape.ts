// Escape closes only the innermost thing, also if the chat is in a dialog of the app.

import { type KeyboardEvent, type RefObject, useEffect } from "react";
import { isComposing } from "../writing/keys.js";
import { closest, contains } from "./dom.js";

/** What Escape closes: our elements, and those that the app may render inside of them. */
const LAYERS = "[data-escape], dialog, [role$=dialog], [role=menu], [role=listbox], [popover]";

/** Returns the element with the focus, also inside of a shadow DOM. */
export function focused(): HTMLElement | null {
  let element = globalThis.document?.activeElement ?? null;
  while (element?.shadowRoot?.activeElement) element = element.shadowRoot.activeElement;
  return element as HTMLElement | null;
}

/** Returns the props of an element that Escape closes while it has the focus. */
export function closable(close: (() => void) | undefined) {
  return close && {
    "data-escape": "",
    onKeyDown(event: KeyboardEvent) {
      if (event.key !== "Escape" || closest(event.target, LAYERS) !== event.currentTarget) return;
      event.stopPropagation();
      if (!isComposing(event)) close();
    },
  };
}

/**
 * Prevents the default of an Escape that is meant for a closable element within this one. That keeps
 * the app's dialog open. Radix's listens before React does, so this listens even earlier.
 */
export function useEscapeClaim(ref: RefObject<HTMLElement | null>): void {
  useEffect(() => {
    const controller = new AbortController();
    addEventListener("keydown", (event) => {
      const root = ref.current?.getRootNode() as Document | ShadowRoot | undefined;
      const layer = event.key === "Escape" && closest(root?.activeElement ?? focused(), LAYERS);
      if (layer && layer.hasAttribute("data-escape") && contains(ref.current, layer)) event.preventDefault();
    }, { capture: true, signal: controller.signal });
    return () => controller.abort();
  }, [ref]);
}
