// A browser that translates a page replaces its text nodes. Preact would go on updating the old ones, so counts and
// previews would freeze.

import { options } from "preact";

/** Makes Preact set an element's only text with `textContent`, as React does. Call it once in each bundle. */
export function surviveTranslation(): void {
  const next = options.vnode?.bind(options);
  options.vnode = (vnode) => {
    next?.(vnode); // preact/compat would take `textContent` for an attribute of SVG.
    const children = typeof vnode.type === "string" && vnode.props.children;
    if (typeof children === "string" || typeof children === "number") {
      Object.assign(vnode.props, { children: undefined, textContent: children });
    }
  };
}
