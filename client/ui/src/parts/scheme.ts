// The theme "page". The style can't use light-dark() for it: Safari 16 lacks that, and bundlers
// rewrite it into variables that only exist if the page declares a color-scheme in its own style.

import type { RefObject } from "react";
import type { ChatOptions } from "../options.js";
import { useLayout } from "../state/context.js";

/** Keeps an element's `data-scheme` equal to the colour scheme that it inherits. */
export function usePageScheme(ref: RefObject<HTMLElement | null>, theme: ChatOptions["theme"]): void {
  useLayout(() => {
    const element = ref.current;
    // Inside of another component, the style inherits that one's colours.
    if (theme !== "page" || !element || element.parentElement?.closest(".starling")) return undefined;
    const update = () => {
      // The style sets this to CanvasText, which is bright in a dark scheme.
      const red = Number(/\d+/.exec(getComputedStyle(element).columnRuleColor)?.[0]);
      element.dataset.scheme = red > 127 ? "dark" : "light";
    };
    update();

    // No event tells of a change, so this watches what usually causes one.
    const [observer, controller] = [new MutationObserver(update), new AbortController()];
    for (let node = parentOf(element); node; node = parentOf(node)) observer.observe(node, { attributes: true });
    observer.observe(document.head, { attributes: true, childList: true, subtree: true });
    document.head.addEventListener("load", update, { capture: true, signal: controller.signal });
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", update, { signal: controller.signal });
    return () => {
      observer.disconnect();
      controller.abort();
      delete element.dataset.scheme;
    };
  }, [ref, theme]);
}

const parentOf = (node: Node): Node | null => (node instanceof ShadowRoot ? node.host : node.parentNode);
