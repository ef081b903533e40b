// Keeps the page and a shadow root from disturbing each other.

/** The page can't see that the target of these events is a field, and would take the keys for its shortcuts. */
export function keepTyping(root: ShadowRoot): void {
  function stop(event: Event) {
    const { key, ctrlKey, metaKey, altKey } = event as KeyboardEvent;
    const target = event.target as Element;
    // The page's dialogs need Escape and Tab. On Windows, AltGr counts as Ctrl and Alt.
    const isForPage = key === "Escape" || key === "Tab" || metaKey || (ctrlKey && !altKey);
    if (!isForPage && root.contains(target) && target.matches("input, textarea")) event.stopPropagation();
  }
  for (const type of ["keydown", "keypress", "keyup", "input", "paste"]) root.addEventListener(type, stop);
}

/** Browsers scroll everything in a moved element to its top. Returns a function that undoes that. */
export function keepScrolling(root: ShadowRoot): () => void {
  const positions = new Map<Element, number>();
  root.addEventListener(
    "scroll",
    ({ target }) => {
      for (const element of positions.keys()) if (!root.contains(element)) positions.delete(element);
      if (target instanceof Element && target.isConnected) positions.set(target, target.scrollTop);
    },
    true,
  );
  return () => {
    for (const [element, top] of positions) element.scrollTop = top;
  };
}
