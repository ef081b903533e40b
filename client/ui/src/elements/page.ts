// What all elements of a page share: their configuration, who is signed in, and one connection.

import type { Starling } from "@starling/client";
import { type Author, BUILD, onReturn } from "@starling/client/sharing";
import type { Place } from "../types.js";
import { Account } from "./account.js";
import { Followers } from "./followers.js";
import { isPageLoading, onNavigation } from "./navigation.js";
import type { TokenSource } from "./token.js";
import type { Configuration, ElementOptions } from "./types.js";

/** The connection outlasts the last element by this time, because a navigation may bring the next. */
const LINGER_MS = 1_000;
/** The events of one navigation cause one request. */
const GATHER_MS = 20;
const RETRY_MS = 3_000;
const MAX_RETRY_MS = 30_000;
const NEW_FUNCTION_MS = 1_000;
const NO_TOKEN = "no token: set token-url, getToken or client";

function missing(): never {
  throw new Error(NO_TOKEN);
}

function conflicting(): never {
  throw new Error("token-url must be the same in all elements of a page");
}

/** An element, as the page sees it. */
export interface Host {
  readonly own: ElementOptions;
  readonly element: Element;
  readonly place: Place | null | undefined;
  render(): void;
  report(error: Error, source: string): void;
}

type Timer = ReturnType<typeof setTimeout>;

/** An element that a navigation has just removed comes after those of the new page. */
const byPresence = (a: Host, b: Host) => Number(b.element.isConnected) - Number(a.element.isConnected);

export class Page {
  /** The chat's file reads it. */
  readonly build = BUILD;
  configuration: Configuration = {};
  /** Each element waits for a question of its own, so that it never shows the previous page's member. */
  #hosts = new Map<Host, Author | undefined>();
  /** It stays when its element goes. */
  #source: TokenSource | undefined;
  #member: string | undefined;
  #account = new Account({
    source: () => this.#source ?? missing,
    changed: () => this.#render(),
    failed: (error, source) => this.#report(error, source),
  });
  #followers = new Followers({
    changed: () => this.#render(),
    failed: (error) => this.#report(error, "configure"),
  });
  /** It exists while there is an element or a connection. */
  #watching: AbortController | undefined;
  #planned: { at: number; timer: Timer } | undefined;
  #restTimer: Timer | undefined;
  #removalTimer: Timer | undefined;
  #isDue = false;
  #failures = 0;
  #isSending: (client: Starling) => boolean;

  constructor(isSending: (client: Starling) => boolean) {
    this.#isSending = isSending;
  }

  configure(configuration: Configuration): void {
    const { url } = this.configuration;
    const isMoved = `${configuration.url ?? url}` !== `${url}`;
    this.configuration = { ...this.configuration, ...configuration };
    if (isMoved) this.#account.close();
    if (isMoved) for (const host of this.#hosts.keys()) this.#hosts.set(host, undefined);
    if (isMoved || configuration.getToken) this.check();
    this.#update();
  }

  add(host: Host): void {
    this.#hosts.set(host, undefined);
    this.#watch();
    this.check();
  }

  remove(host: Host): void {
    this.#hosts.delete(host);
    // Each element of the previous page leaves in a task of its own.
    clearTimeout(this.#removalTimer);
    this.#removalTimer = setTimeout(() => this.#update());
  }

  /** Applies the changed properties of all elements together, because an update renders each of them. */
  updateSoon(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    queueMicrotask(() => {
      this.#isDue = false;
      this.#update();
    });
  }

  #update(): void {
    const before = this.#source;
    this.#source = this.#first("client") ? undefined : (this.#first("getToken") ?? this.#tokenUrl() ?? before);
    // Templates create a new function with each rendering.
    if (this.#source !== before) this.check(typeof before === "function" ? NEW_FUNCTION_MS : GATHER_MS);
    const member = this.#hosts.size > 0 ? this.#first("member") : this.#member;
    if (member !== this.#member) this.check();
    this.#member = member;
    this.#account.client?.expect(member);
    if (!this.#source) this.#account.client?.disconnect();
    this.#render();
  }

  /** Returns an element's client, null if nobody is signed in, and undefined while that is unknown. */
  clientOf(host: Host): Starling | null | undefined {
    const given = host.own.client ?? this.#first("client");
    if (given) return this.#followers.clientFor(given as Starling);
    const [{ client }, author] = [this.#account, this.#hosts.get(host)];
    if (!client || author === undefined) return undefined;
    const identity = client.getIdentity();
    // A page that names its member can't be somebody else's.
    const isNamed = identity.expected && client.status.signedIn;
    if (identity.standingOf(author) === "pending" && !isNamed) return undefined;
    return client.status.signedIn === false ? null : client.status.signedIn && client;
  }

  /** Returns the member of the elements' own client. */
  memberOf(client: Starling | null | undefined): string | undefined {
    const own = this.#account.client;
    return client === own ? own?.getIdentity().member : undefined;
  }

  /** Whether somebody was signed in when the page last asked. */
  get hasMember(): boolean {
    return Boolean(this.#account.client?.getIdentity().member);
  }

  /** Whether the latest attempt to learn who is signed in has failed. */
  get hasFailed(): boolean {
    return this.#account.hasFailed;
  }

  /** Asks who is signed in, within a time. */
  check(ms = GATHER_MS): void {
    const at = performance.now() + ms;
    if (!this.#watching || (this.#planned && this.#planned.at <= at)) return;
    this.#cancelCheck();
    this.#planned = { at, timer: setTimeout(() => this.#ask(), ms) };
  }

  signIn(): void {
    this.#first("client")?.connect();
    this.check();
  }

  async signOut(): Promise<void> {
    this.#watch();
    this.#cancelCheck();
    const closed = this.#first("client")?.signOut();
    const erased = this.#account.signOut(this.configuration.url);
    this.#stopWaiting();
    await erased;
    await closed;
  }

  #first<Name extends keyof ElementOptions>(name: Name): ElementOptions[Name] {
    return this.configuration[name] ?? [...this.#hosts.keys()].sort(byPresence).find(({ own }) => own[name])?.own[name];
  }

  /** If one of several addresses won, injected markup could choose the member. */
  #tokenUrl(): TokenSource | undefined {
    const url = this.#first("tokenUrl");
    const differs = ({ element, own }: Host) => element.isConnected && (own.tokenUrl ?? url) !== url;
    return !this.configuration.tokenUrl && [...this.#hosts.keys()].some(differs) ? conflicting : url;
  }

  #cancelCheck(): void {
    clearTimeout(this.#planned?.timer);
    this.#planned = undefined;
  }

  #ask(): void {
    const { url } = this.configuration;
    if (isPageLoading()) return; // It stays planned.
    this.#cancelCheck();
    if (this.#first("client")) return;
    if (url && this.#source) {
      const client = this.#account.open(url);
      client.expect(this.#member);
      client.recheck();
      this.#failures = 0;
      return this.#stopWaiting();
    }
    // At first, the page's script may be late.
    if (this.#failures > 0)
      this.#report(new Error(url ? NO_TOKEN : "no gateway: call configure({ url })"), "configure");
    this.check(Math.min(++this.#failures * RETRY_MS, MAX_RETRY_MS));
  }

  /** Lets the new elements wait for the question that was just asked, and no longer. */
  #stopWaiting(): void {
    const current = this.#account.client?.getIdentity().author;
    for (const [host, author] of this.#hosts) this.#hosts.set(host, author ?? current);
    this.#render();
  }

  #render(): void {
    if (isPageLoading()) return;
    for (const host of this.#hosts.keys()) host.render();
    // This also ends a connection that late work, such as an upload, has made.
    if (this.#hosts.size === 0) this.#restSoon();
  }

  #report(error: Error, source: string): void {
    const [all, { channel }] = [[...this.#hosts.keys()], error as { channel?: string }];
    const concerned = all.filter(({ place }) => channel && place?.channel === channel);
    for (const host of concerned.length > 0 ? concerned : all) host.report(error, source);
  }

  #watch(): void {
    if (this.#watching) return;
    this.#watching = new AbortController();
    onNavigation(() => this.check(), this.#watching.signal);
    // Any other client asks by itself.
    const stop = onReturn(
      () => /^(idle|failed|closed)$/.test(this.#account.client?.status.phase ?? "idle") && this.check(),
    );
    this.#watching.signal.addEventListener("abort", () => stop?.());
    if (isPageLoading()) void this.#startAfterLoading();
  }

  /** Does what has waited for the page's own scripts. */
  async #startAfterLoading(): Promise<void> {
    while (isPageLoading()) await new Promise((resume) => setTimeout(resume, GATHER_MS));
    this.#render();
    if (this.#planned) this.#ask();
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
    this.#cancelCheck();
    this.#watching?.abort();
    this.#watching = undefined;
  }
}
