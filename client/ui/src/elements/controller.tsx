// The state and the life cycle of one element.

import type { Starling } from "@starling/client";
import { createRoot, type Root } from "react-dom/client";
import type { Place } from "../types.js";
import styles from "./first.css";
import { keepFiles, keepFocus, keepScrolling, keepTyping } from "./isolation.js";
import type { Host, Page } from "./page.js";
import { surviveTranslation } from "./preact.js";
import { type Properties, read } from "./properties.js";
import { setStyles } from "./styles.js";
import type { StarlingEventMap } from "./types.js";
import { type Kind, View } from "./View.js";

/** An element that returns within this time has only moved, as Turbo's permanent ones do. */
const MOVE_MS = 200;

surviveTranslation();

export class Controller implements Host {
  readonly own: Properties = { open: false };
  readonly element: HTMLElement;
  readonly kind: Kind;
  shownChannel: string | null = null;
  hasHadMember = false;
  #page: Page;
  #container = Object.assign(document.createElement("div"), { className: "reset" });
  #root: Root | undefined;
  #afterMove: (() => void)[];
  #removal: ReturnType<typeof setTimeout> | undefined;
  /** The client of the last rendering that knew who is signed in. */
  #client: Starling | null = null;
  /** Its member at that time, unless it is the app's own. */
  #member: string | undefined;
  /** It takes precedence over the properties of a place, until one of those is set. */
  #chosen: Place | null | undefined;
  /** What was open when a member went. It returns with them, unless the page has set a place since. */
  #left: { member: string | undefined; place: Place | null | undefined } | undefined;

  constructor(element: HTMLElement, kind: Kind, page: Page) {
    [this.element, this.kind, this.#page] = [element, kind, page];
    const shadow = element.attachShadow({ mode: "open" });
    shadow.append(this.#container);
    keepTyping(shadow);
    keepFiles(shadow);
    this.#afterMove = [keepScrolling(shadow), keepFocus(shadow)];
  }

  get place(): Place | null | undefined {
    const { channel, message, thread, reply } = this.own;
    return this.#chosen === undefined && channel ? { channel, message, thread, reply } : this.#chosen;
  }

  set place(place: Place | null | undefined) {
    this.#chosen = place;
    this.#left = undefined;
    this.#page.updateSoon();
  }

  set(name: keyof Properties, given: unknown): void {
    const value = name === "open" ? Boolean(read(name, given)) : read(name, given);
    // A popup opens at the latest messages again.
    if (name === "open" && this.own.open && !value) this.#chosen &&= { channel: this.#chosen.channel };
    const closesRoom = name === "channel" && this.own.channel && !value;
    if (/^(channel|message|thread|reply)$/.test(name)) this.place = closesRoom ? null : undefined;
    if (value === undefined) delete this.own[name];
    else Reflect.set(this.own, name, value);
    this.#page.updateSoon();
  }

  connected(): void {
    clearTimeout(this.#removal);
    if (this.#root) {
      for (const restore of this.#afterMove) restore();
    } else {
      setStyles(this.element.shadowRoot as ShadowRoot, styles);
      this.#root = createRoot(this.#container);
      this.#page.add(this);
    }
    this.#page.updateSoon();
  }

  disconnected(): void {
    clearTimeout(this.#removal);
    this.#removal = setTimeout(() => {
      this.#root?.unmount();
      this.#root = undefined;
      this.#page.remove(this);
    }, MOVE_MS);
  }

  render(): void {
    const client = this.#page.clientOf(this);
    const owner = this.#page.memberOf(client);
    if (client !== undefined && (client !== this.#client || owner !== this.#member)) {
      if (this.#client) this.#forget();
      if (owner && owner === this.#left?.member) this.place = this.#left.place;
      [this.#client, this.#member] = [client, owner];
      this.hasHadMember = true;
    }
    const { url, tokenUrl, getToken, client: _, member, ...rest } = this.#options;
    const { channel, message, thread, reply, open, ...options } = rest;
    this.#root?.render(<View host={this} page={this.#page} {...{ client, channel, options }} />);
  }

  /** Removes what the previous member has left on the screen. */
  #forget(): void {
    const channel = this.shownChannel;
    const place = this.place === undefined && channel ? { channel } : this.#chosen;
    this.#root?.render(null);
    this.place = undefined;
    this.#left = { member: this.#member, place };
    this.emit("starling-unread", { unread: 0, mentions: 0 });
  }

  /** Returns false if a listener has called preventDefault. */
  emit<Type extends keyof StarlingEventMap>(type: Type, detail: StarlingEventMap[Type]["detail"]): boolean {
    const event = new CustomEvent(type, {
      detail,
      bubbles: true,
      composed: true,
      cancelable: type === "starling-error" || type === "starling-incoming",
    });
    return (this.element.isConnected || type !== "starling-sent" ? this.element : document).dispatchEvent(event);
  }

  readonly onShown = (channel: string | null): void => {
    if (channel === this.shownChannel) return;
    this.shownChannel = channel;
    this.emit("starling-shown", { channel });
  };

  /** Calls a function when the element gets or loses children. Returns one that stops it. */
  readonly onChildChange = (changed: () => void): (() => void) => {
    const observer = new MutationObserver(changed);
    observer.observe(this.element, { childList: true });
    return () => observer.disconnect();
  };

  readonly report = (error: Error, source: string): void => {
    const { onError } = this.#options;
    const isUnhandled = this.emit("starling-error", { error, source });
    // If it throws, that must not stop our caller.
    if (onError) queueMicrotask(() => onError(error, source));
    else if (isUnhandled) console.warn(`<${this.element.localName}>: ${source}:`, error);
  };

  get #options() {
    const [all, own] = [this.#page.configuration, this.own];
    const [labels, components] = [
      { ...all.labels, ...own.labels },
      { ...all.components, ...own.components },
    ];
    return { ...all, ...own, labels, components, renderers: { ...all.renderers, ...own.renderers } };
  }
}
