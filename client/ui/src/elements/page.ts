// What all elements of a page share: their configuration, who is signed in, and one connection.

import type { Starling } from "@starling/client";
import { Account } from "./account.js";
import { onNavigation } from "./navigation.js";
import type { TokenSource } from "./token.js";
import type { Configuration, ElementOptions } from "./types.js";

/** The connection outlasts the last element by this time, because a navigation may bring the next. */
const LINGER_MS = 1_000;
/** The events of one navigation cause one request. */
const GATHER_MS = 20;
const TOKEN_MS = 10_000;
const RETRY_MS = 3_000;
const NO_TOKEN = "no token: set token-url, getToken or client";

/** An element, as the page sees it. */
export interface Host {
  readonly own: ElementOptions;
  readonly element: Element;
  render(): void;
  report(error: Error, source: string): void;
}

type Timer = ReturnType<typeof setTimeout>;

/** An element that a navigation has just removed comes after those of the new page. */
const byPresence = (a: Host, b: Host) => Number(b.element.isConnected) - Number(a.element.isConnected);

export class Page {
  configuration: Configuration = {};
  /** Each element waits for a question of its own, so that it never shows the previous page's member. */
  #hosts = new Map<Host, number>();
  /** It stays when its element goes. */
  #source: TokenSource | undefined;
  #account = new Account({
    source: () => this.#source ?? (() => Promise.reject(new Error(NO_TOKEN))),
    changed: () => this.#render(),
    switched: () => this.#tabs?.postMessage("check"),
    failed: (error) => this.#report(error, "connection"),
  });
  /** These exist while there is an element or a connection. */
  #watching: AbortController | undefined;
  #tabs: BroadcastChannel | undefined;
  #checkTimer: Timer | undefined;
  #restTimer: Timer | undefined;
  #isSending: (client: Starling) => boolean;

  constructor(isSending: (client: Starling) => boolean) {
    this.#isSending = isSending;
  }

  configure(configuration: Configuration): void {
    const { url } = this.configuration;
    const isMoved = `${configuration.url ?? url}` !== `${url}`;
    this.configuration = { ...this.configuration, ...configuration };
    if (isMoved && this.#account.client) void this.#account.signOut();
    if (isMoved) this.check();
    this.update();
  }

  add(host: Host): void {
    this.#hosts.set(host, this.#account.asked + 1);
    this.#watch();
    this.check();
  }

  remove(host: Host): void {
    this.#hosts.delete(host);
    this.update();
  }

  /** Applies changed properties. */
  update(): void {
    const own = this.#first("getToken") ?? this.#first("tokenUrl") ?? this.#source;
    const source = this.#first("client") ? undefined : own;
    // Templates create a new function with each rendering.
    const isSame = source === this.#source || (typeof source === "function" && typeof this.#source === "function");
    this.#source = source;
    if (!isSame) this.check();
    if (!source) this.#account.client?.disconnect();
    this.#render();
  }

  /** Returns an element's client, null if nobody is signed in, and undefined while that is unknown. */
  clientOf(host: Host): Starling | null | undefined {
    const given = host.own.client ?? this.#first("client");
    if (given) return given as Starling;
    const { client = null, settled } = this.#account;
    return settled >= (this.#hosts.get(host) ?? Infinity) ? client : undefined;
  }

  /** Whether somebody was signed in when the page last asked. */
  get hasMember(): boolean {
    return Boolean(this.#account.identity);
  }

  /** Asks soon who is signed in. */
  check(): void {
    this.#plan(GATHER_MS, () => void this.#ask());
  }

  signIn(): void {
    this.#first("client")?.connect();
    this.check();
  }

  async signOut(): Promise<void> {
    this.#watch();
    this.#tabs?.postMessage("sign-out");
    await this.#signOutHere();
  }

  #signOutHere(): Promise<unknown> {
    clearTimeout(this.#checkTimer);
    return Promise.all([this.#account.signOut(), this.#first("client")?.close()]);
  }

  #first<Name extends keyof ElementOptions>(name: Name): ElementOptions[Name] {
    return this.configuration[name] ?? [...this.#hosts.keys()].sort(byPresence).find(({ own }) => own[name])?.own[name];
  }

  #plan(ms: number, step: () => void): void {
    clearTimeout(this.#checkTimer);
    if (this.#watching) this.#checkTimer = setTimeout(step, ms);
  }

  async #ask(): Promise<void> {
    const { url } = this.configuration;
    if (!url || !this.#source) {
      // The page's own script may still provide it.
      const missing = url ? NO_TOKEN : "no gateway: call configure({ url })";
      return this.#plan(RETRY_MS, () => this.#first("client") ?? this.#report(new Error(missing), "configure"));
    }
    try {
      await this.#account.ask(url, { reason: "connect", signal: AbortSignal.timeout(TOKEN_MS) });
    } catch (error) {
      this.#report(error instanceof Error ? error : new Error("getToken has failed", { cause: error }), "token");
      // A client that has a token would go on as a member who may have signed out.
      if (this.hasMember) this.#plan(RETRY_MS, () => void this.#ask());
    }
  }

  #render(): void {
    for (const host of this.#hosts.keys()) host.render();
    // This also ends a connection that late work, such as an upload, has made.
    if (this.#hosts.size === 0) this.#restSoon();
  }

  #report(error: Error, source: string): void {
    for (const host of this.#hosts.keys()) host.report(error, source);
  }

  #watch(): void {
    if (this.#watching) return;
    this.#watching = new AbortController();
    onNavigation(() => this.check(), this.#watching.signal);
    this.#tabs = new BroadcastChannel("starling");
    this.#tabs.onmessage = ({ data }) => (data === "sign-out" ? void this.#signOutHere() : this.check());
  }

  #restSoon(): void {
    clearTimeout(this.#restTimer);
    this.#restTimer = setTimeout(() => this.#rest(), LINGER_MS);
  }

  /** Ends the connection once nothing needs it. The drafts stay for the next element. */
  #rest(): void {
    const { client } = this.#account;
    if (this.#hosts.size > 0) return;
    if (client && this.#isSending(client)) return this.#restSoon();
    client?.disconnect();
    clearTimeout(this.#checkTimer);
    this.#watching?.abort();
    this.#tabs?.close();
    this.#watching = this.#tabs = undefined;
  }
}
