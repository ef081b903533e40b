// Getting and renewing tokens.

import { TokenError } from "../base/errors.js";
import { type Author, Identity, type Verdict } from "./identity.js";
import { fromBase64, now } from "../base/platform.js";
import type { Options, TokenRequest } from "../base/types.js";

const MARGIN_MS = 60_000;
const SOON_MS = 5_000;
// getToken may be slow, but must not block the client forever.
const TIMEOUT_MS = 30_000;
// The average time between two calls of getToken, whatever it returns. Two may follow each other at
// once, because the first token may be old.
const INTERVAL_MS = 3_000;
// `connect` may be this far ahead of that. If two of its calls share an answer, nobody knows which
// one was the sign-in.
const ADVANCE_MS = 4 * INTERVAL_MS;

/** Stands for the answer that nobody is signed in. */
const NOBODY = "";

/** Learns how a token compares with the earlier ones, and in which author's time getToken was called. */
type Heard = (verdict: Verdict, author: Author) => void;

export class Tokens {
  #get: Options["getToken"];
  /** The token to connect with. */
  _token: string | undefined;
  #reason: TokenRequest["reason"] = "connect";
  /** The gateway's clock minus ours, which may be wrong. */
  #aheadMs = 0;
  /** When getToken may be called next, as of now(). */
  #nextAt = -Infinity;
  #timers = new Set<ReturnType<typeof setTimeout>>();
  /** The call of getToken that has not begun yet. */
  #due: Promise<string> | undefined;
  /** The reason for the next call. A renewal's reason counts, because the program may cache tokens. */
  #dueReason: TokenRequest["reason"] = "connect";
  /** The answer to the latest `_identify`. */
  #identified: Promise<string> | undefined;
  /** The latest answer that tells who has written a message. Later ones must not overtake it. */
  #decisive: Promise<string> | undefined;
  /** The answer to the call of `_begin`, and the same until a connection has taken it. */
  #first: Promise<string> | undefined;
  #unused: Promise<string> | undefined;
  #calls = 0;
  /** The answer to the latest call that has one. A slow answer may be of the previous member. */
  #newest = { _call: 0, _token: "" };
  #identity: Identity;
  /** The first call speaks for everything since the start, because a message makes it at once. */
  #firstAuthor: Author;
  /** Undefined after `_stop`. */
  #heard: Heard | undefined;

  constructor({ token, getToken }: Options, identity = new Identity(), heard?: Heard) {
    this._token = getToken ? undefined : token;
    this.#get = getToken;
    this.#identity = identity;
    this.#firstAuthor = identity.author;
    this.#heard = heard;
  }

  /** Returns the token to connect with, and renews it if it was refused or is about to expire. */
  async _current(): Promise<string | undefined> {
    if (!this.#get || this.#isValid()) return this._token;
    return this._renew(this.#reason);
  }

  /** Gets a new token for a connection. Rejects with a TokenError, or never settles after _stop. */
  async _renew(reason: TokenRequest["reason"]): Promise<string> {
    const answer = this.#unused ?? this.#ask(reason);
    this.#unused = undefined;
    // Messages may be waiting for the first member.
    if (!this.#newest._call) this.#decisive = answer;
    await answer;
    this.#reason = "connect";
    if (this.#newest._token === NOBODY) throw signedOut();
    return (this._token = this.#newest._token);
  }

  /** Makes the first call of getToken at once. Later in this task, somebody else may be signed in. */
  _begin(): void {
    if (!this.#get || this.#calls) return;
    this.#nextAt = Math.max(this.#nextAt + INTERVAL_MS, now());
    this.#first = this.#unused = this.#call();
    this.#first.catch(() => {}); // the connection reports it
  }

  /** Asks who is signed in. Resolves to false if getToken has failed, or has returned an error's text. */
  _identify(): Promise<boolean> {
    this.#identified = this.#ask(this.#reason, true);
    return this.#identified.then((token) => subjectOf(token) === (this.#identity.subject ?? ""), () => false);
  }

  /** Notes that the answer to the latest `_identify` tells who has written a message. */
  _rely(): void {
    this.#decisive = this.#identified;
  }

  /**
   * Calls getToken as soon as that is allowed, and with isLazy not in this task. Whoever asks until then
   * shares the call. It keeps the token only if it is of another member, or if there is no valid one.
   */
  #ask(reason: TokenRequest["reason"], isLazy?: boolean): Promise<string> {
    if (!this.#due || !isLazy) this.#dueReason = reason;
    if (this.#due) return this.#due;
    const earlier = this.#decisive;
    const waitMs = Math.min(INTERVAL_MS, this.#nextAt - now() - (isLazy ? ADVANCE_MS : 0));
    this.#nextAt = Math.max(this.#nextAt, now() - INTERVAL_MS) + INTERVAL_MS;
    if (waitMs <= 0 && !isLazy) return this.#call(earlier);
    return (this.#due = new Promise((resolve) => this.#later(Math.max(0, waitMs), () => {
      this.#due = undefined;
      resolve(this.#call(earlier));
    })));
  }

  /** Calls getToken. Its answer or failure counts only after the earlier one. */
  async #call(earlier = this.#first): Promise<string> {
    const call = ++this.#calls;
    const author = call === 1 ? this.#firstAuthor : this.#identity.author;
    const controller = new AbortController();
    let cancel: (() => void) | undefined;
    let answer: string | null;
    try {
      answer = await new Promise<string | null>((resolve, reject) => {
        cancel = this.#later(TIMEOUT_MS, () => {
          reject(new Error(`no answer within ${TIMEOUT_MS} ms`));
          controller.abort();
        });
        Promise.resolve(this.#get!({ reason: this.#dueReason, signal: controller.signal })).then(resolve, reject);
      });
      // Responses often end with a newline. Other text, such as an error page, is no token.
      if (answer !== null && (typeof answer !== "string" || !/^[\w!#$%&'*+.^`|~-]+\s*$/.test(answer))) {
        throw new TypeError("it must return the token as text, not JSON, HTML or nothing");
      }
    } catch (err) {
      throw new TokenError("token", `getToken failed: ${(err as Error)?.message ?? err}`, { cause: err });
    } finally {
      cancel?.();
      try {
        // Without a further step, so that another member is known before that failure releases messages.
        if (earlier) await earlier;
      } catch {
        // Its caller reports it.
      }
    }
    const [{ expected }, named] = [this.#identity, subjectOf(answer ?? "")];
    if (answer === null || (expected && named && named !== expected)) answer = NOBODY;
    if (call > this.#newest._call) this.#newest = { _call: call, _token: answer.trim() };
    const { _token: token } = this.#newest;
    if (this.#heard) {
      const verdict = this.#identity.hear(author, token === NOBODY ? null : subjectOf(token));
      if (verdict === "other" || (verdict !== "outdated" && subjectOf(token) && !this.#isValid())) this._token = token;
      this.#heard(verdict, author);
    }
    return token;
  }

  /** Drops a token that a gateway refused. Returns whether there can be another one. */
  _refused(): boolean {
    if (!this.#get) return false;
    this._token = undefined;
    this.#reason = "refused";
    return true;
  }

  /** Makes the next connection get a new token, if there can be one. */
  _drop(): void {
    if (this.#get) this._token = undefined;
  }

  /** Compares our clock with the time of a gateway, if it is known. */
  _sync(gatewayNow: number): void {
    if (gatewayNow) this.#aheadMs = gatewayNow - Date.now();
  }

  /**
   * Returns the time until the token should be renewed, in milliseconds, or undefined if its expiry
   * is unknown.
   */
  _dueIn(gatewayNow?: number): number | undefined {
    const left = this.#get && this.#left(gatewayNow);
    return left === undefined ? undefined : Math.max(0, left - Math.min(MARGIN_MS, left / 5));
  }

  /** Cancels all waits, and ignores the answers that are on their way. */
  _stop(): void {
    this.#heard = undefined;
    for (const timer of this.#timers) clearTimeout(timer);
    this.#timers.clear();
  }

  #isValid(): boolean {
    return Boolean(this._token) && (this.#left() ?? Infinity) > SOON_MS;
  }

  /** Returns how long the token is valid, in milliseconds, or undefined if that is unknown. */
  #left(gatewayNow = Date.now() + this.#aheadMs): number | undefined {
    const end = Number(claim(this._token, "exp")) * 1000;
    return end ? end - gatewayNow : undefined;
  }

  /** Calls fn after ms. Returns a function that cancels it. */
  #later(ms: number, fn: () => void): () => void {
    const cancel = () => {
      clearTimeout(timer);
      this.#timers.delete(timer);
    };
    const timer = setTimeout(() => {
      cancel();
      fn();
    }, ms);
    this.#timers.add(timer);
    return cancel;
  }
}

export const signedOut = (): TokenError => new TokenError("token", "the member is not signed in");

/** Returns the member's id as gateways read it, or "" if the token is no JWT. */
export const subjectOf = (token: string): string => `${claim(token, "sub") ?? ""}`;

function fromUtf8(bytes: string): string {
  try {
    return decodeURIComponent(bytes.replace(/[%\x80-\xff]/g, (byte) => `%${byte.charCodeAt(0).toString(16)}`));
  } catch {
    return bytes; // Gateways also accept a token whose `info` is in Latin-1.
  }
}

/** Returns a claim of a JWT, or undefined for other tokens. */
function claim(token: string | undefined, name: string): unknown {
  try {
    const json = fromUtf8(fromBase64(token!.split(".")[1]!));
    // As a number, an id of 64 bits would be rounded.
    return JSON.parse(json.replace(/("sub"\s*:\s*)(-?\d+)(?=\s*[,}])/g, '$1"$2"'))[name];
  } catch {
    return undefined;
  }
}
