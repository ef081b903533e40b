// Shows the DOM nodes of the app's functions. They are children of the element, so the page's styles and listeners
// reach them, and a slot puts each in its place.

import { type FunctionComponent, createContext, type ReactNode, useContext, useRef, useState } from "react";
import { createPortal } from "react-dom";
import { fieldsOf } from "../check.js";
import { useLayout } from "../state/context.js";
import type { Render } from "./types.js";

const PREFIX = "starling-";
const wrappers = new WeakSet<Element>();
let count = 0;

/** The children of an element. */
export class Slots {
  #host: Element;
  #shown = new Set<Element>();

  constructor(host: Element) {
    this.#host = host;
    this.#repair();
  }

  /** Returns the names of the slots that the page has filled, with spaces between them. */
  filled = () => [...this.#host.children].flatMap(({ slot }) => (slot.startsWith(PREFIX) ? [] : slot)).join(" ");

  subscribe = (changed: () => void) => {
    const observer = new MutationObserver(() => {
      this.#repair();
      changed();
    });
    observer.observe(this.#host, { childList: true });
    return () => observer.disconnect();
  };

  /** Shows content in a slot, until the signal aborts. */
  show(slot: HTMLSlotElement, content: Node | string, signal: AbortSignal): void {
    const wrapper = document.createElement("starling-slot");
    wrapper.slot = slot.name = `${PREFIX}${++count}`;
    wrapper.style.display = "contents";
    wrapper.setAttribute("hx-history", "false"); // htmx would keep the messages in its storage after a sign-out.
    wrapper.append(content);
    for (const set of [wrappers, this.#shown]) set.add(wrapper);
    this.#host.append(wrapper);
    signal.addEventListener("abort", () => {
      this.#shown.delete(wrapper);
      wrapper.remove();
    });
  }

  /** Turbo and htmx restore copies of our children from their caches, and remove them when they morph a page. */
  #repair(): void {
    for (const child of this.#host.querySelectorAll(":scope > starling-slot")) if (!wrappers.has(child)) child.remove();
    for (const wrapper of this.#shown) if (wrapper.parentNode !== this.#host) this.#host.append(wrapper);
  }
}

export const SlotsContext = createContext<Slots | undefined>(undefined);

type Props = Readonly<Record<string, unknown>>;

/** The same function must remain the same component, or its nodes would be replaced with each rendering. */
const components = new WeakMap<object, FunctionComponent<Props>>();

export function componentsOf(functions: object | undefined): Record<string, FunctionComponent<object>> {
  const entries = Object.entries(fieldsOf(functions)).map(([name, render]) => {
    if (render == null) return [name, undefined];
    const key = Object(render) as object;
    if (!components.has(key)) components.set(key, (props) => <Nodes render={render as Render<Props>} props={props} />);
    return [name, components.get(key)];
  });
  return Object.fromEntries(entries) as Record<string, FunctionComponent<object>>;
}

/** Returns what a node depends on. A reaction must not replace a form that the user is filling in. */
function inputOf({ children, message, ...props }: Props): string {
  const { mid, rev, status, deleted } = fieldsOf(message);
  return JSON.stringify([props, mid, rev, status, deleted]);
}

function Nodes({ render, props }: { render: Render<Props>; props: Props }) {
  const [slots, ref] = [useContext(SlotsContext), useRef<HTMLSlotElement>(null)];
  const [usual] = useState(() =>
    props.children ? Object.assign(document.createElement("div"), { className: "contents" }) : undefined,
  );
  useLayout(() => {
    const [slot, controller] = [ref.current as HTMLSlotElement, new AbortController()];
    const content: unknown =
      render({ ...props, ...(usual && { children: usual }) }, { signal: controller.signal }) ?? "";
    if (typeof content !== "string" && !(content instanceof Node))
      throw new TypeError("must return a DOM node or a string");
    // Our own content needs our styles, so what surrounds it stays in the shadow root.
    if (usual) slot.replaceChildren(content);
    else slots?.show(slot, content, controller.signal);
    return () => controller.abort();
  }, [inputOf(props)]);
  return (
    <>
      <slot ref={ref} name={PREFIX} />
      {usual && createPortal(<div className="contents">{props.children as ReactNode}</div>, usual)}
    </>
  );
}
