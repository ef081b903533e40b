import { createContext, type ReactNode, type RefObject, useContext, useEffect, useRef } from "react";
import type { ChatOptions } from "./options.js";
import { OptionsContext, useOptions, useShallow } from "./state/context.js";
import { Outbox } from "./writing/Outbox.js";

/** Gives options to all components below it, and keeps sending while none of them is shown. */
export function ChatProvider({ children, ...own }: ChatOptions & { children?: ReactNode }) {
  const outer = useOptions();
  const options = useShallow({
    ...outer,
    ...own,
    locale: own.locale?.replaceAll("_", "-") ?? outer.locale,
    labels: useShallow({ ...outer.labels, ...own.labels }),
    renderers: useShallow({ ...outer.renderers, ...own.renderers }),
    components: useShallow({ ...outer.components, ...own.components }),
  });
  return <OptionsContext.Provider value={options}>{children}<Outbox /></OptionsContext.Provider>;
}

const InsideContext = createContext(false);

/** The outermost element of a component. The styles only apply inside of it. */
export function Root({ name, options, children }: { name: string; options: ChatOptions; children: ReactNode }) {
  const ref = useRef<HTMLDivElement>(null);
  const { theme } = useOptions();
  useKeyboardInset(ref, !useContext(InsideContext));
  return (
    <div ref={ref} className={`starling starling-${name}`} data-starling-theme={options.theme ?? theme}>
      <InsideContext.Provider value><ChatProvider {...options}>{children}</ChatProvider></InsideContext.Provider>
    </div>
  );
}

/** A phone's keyboard covers the page without resizing it. This keeps the content above it. */
function useKeyboardInset(ref: RefObject<HTMLElement | null>, isEnabled: boolean): void {
  useEffect(() => {
    const [root, viewport] = [ref.current, window.visualViewport];
    if (!root || !viewport || !isEnabled) return undefined;
    function update() {
      if (!root || !viewport) return;
      const hasKeyboard = viewport.height * viewport.scale < document.documentElement.clientHeight - 1;
      const { bottom, height } = root.getBoundingClientRect();
      const covered = hasKeyboard && root.matches(":focus-within") ? bottom - viewport.offsetTop - viewport.height : 0;
      // If little would be left, the browser scrolls the page instead.
      root.style.setProperty("--st-keyboard", `${covered > 0 && covered < height * 0.7 ? covered : 0}px`);
    }
    const controller = new AbortController();
    for (const type of ["resize", "scroll"]) viewport.addEventListener(type, update, { signal: controller.signal });
    return () => controller.abort();
  }, [ref, isEnabled]);
}
