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

/** A moved element also loses the focus. Returns a function that gives it back. */
export function keepFocus(root: ShadowRoot): () => void {
  let last: HTMLElement | undefined;
  const note = () => {
    if (root.host.isConnected) last = (root.activeElement as HTMLElement | null) ?? undefined;
  };
  root.addEventListener("focusin", note);
  root.addEventListener("focusout", () => setTimeout(note));
  return () => {
    if (document.activeElement === document.body) last?.focus({ preventScroll: true });
  };
}
