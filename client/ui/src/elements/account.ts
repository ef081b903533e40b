// Keeps one client for whoever the app's tokens name. Each member gets a new one, so nothing can pass between them.

import { Starling, type TokenRequest } from "@starling/client";
import { Identity } from "@starling/client/sharing";
import { eraseWork, hasSignedOut, isPresent, noteAbsence, noteMember } from "./storage.js";
import { identify, type SignedToken, type TokenSource } from "./token.js";

/** A session may only have expired, so its member's work is kept this long. */
const ABSENCE_MS = 60 * 60_000;

export interface AccountListener {
  source(): TokenSource;
  /** The client has changed, or a question is settled. The previous client is closed afterwards. */
  changed(): void;
  /** The app's answer differs from the previous one in this tab. */
  switched(): void;
  failed(error: Error): void;
}

export class Account {
  readonly identity = new Identity();
  /** It exists once a member is known, and rests while nobody is signed in. */
  client: Starling | undefined;
  /** Since when nobody has been signed in, if the tab has had a member who has not signed out. */
  absentSince: number | undefined;
  #absenceTimer: ReturnType<typeof setTimeout> | undefined;
  /** The latest answer. */
  #token: string | undefined;
  /** Whether the client is about to connect, and can use that answer instead of asking again. */
  #isFresh = false;
  #listener: AccountListener;

  constructor(listener: AccountListener) {
    this.#listener = listener;
  }

  /** Asks who is signed in. If that fails, the member stays the same. */
  async ask(url: string | URL, request: TokenRequest): Promise<void> {
    const { identity } = this;
    const author = identity.ask();
    const answer = await identify(this.#listener.source(), request).catch((error: unknown) => {
      if (identity.standingOf(author) !== "pending") return undefined;
      identity.settle(author, { hasFailed: true });
      this.#listener.changed();
      throw error;
    });
    if (answer === undefined) return;
    const verdict = identity.hear(author, answer && answer.member);
    if (verdict === "outdated") return;
    identity.settle(author);
    this.#token = answer?.token;
    if (answer) this.#welcome(answer, verdict === "other", url);
    else this.#suspend();
  }

  /** Forgets the member and their work, and ignores the answers that are on their way. */
  signOut(): Promise<void> | undefined {
    this.identity.forget("nobody");
    this.#setAbsence(undefined);
    this.#token = undefined;
    this.#listener.changed();
    return this.#erase();
  }

  #welcome({ member }: SignedToken, isOther: boolean, url: string | URL): void {
    // The tab's other pages may have seen the member go or return, and timers stand still while a device sleeps.
    const absentSince = noteAbsence() ?? this.absentSince;
    if (absentSince !== undefined && Date.now() - absentSince >= ABSENCE_MS && !isPresent()) void this.#erase();
    this.#setAbsence(undefined);
    const before = this.client;
    const client = (this.client = before && !isOther ? before : this.#create(url));
    this.#isFresh = client.status.phase === "idle";
    this.#listener.changed();
    if (before !== client) void before?.close();
    if (noteMember(member)) this.#listener.switched();
    const hasReturned = before === client && absentSince !== undefined && this.#isFresh;
    if (hasReturned || client.status.phase === "failed") client.connect();
  }

  /** Hides the member's work, and stops sending it. If they have signed out in another tab, it erases it. */
  #suspend(): void {
    const [now, wasAbsent] = [Date.now(), this.absentSince !== undefined];
    const since = hasSignedOut() ? undefined : (this.absentSince ?? noteAbsence(now) ?? (this.client && now));
    this.#setAbsence(since);
    this.#isFresh = false;
    this.#listener.changed();
    this.client?.disconnect();
    if (since === undefined) void this.#erase();
    else if (since === now && !wasAbsent) this.#listener.switched();
  }

  #setAbsence(since: number | undefined): void {
    this.absentSince = since;
    clearTimeout(this.#absenceTimer);
    if (since !== undefined) this.#absenceTimer = setTimeout(() => void this.#erase(), since + ABSENCE_MS - Date.now());
  }

  #erase(): Promise<void> | undefined {
    const { client } = this;
    this.client = undefined;
    const closed = client?.close();
    eraseWork();
    return closed;
  }

  #create(url: string | URL): Starling {
    const getToken = async (request: TokenRequest): Promise<string> => {
      if (client === this.client && !this.#isFresh) await this.ask(url, request);
      if (client === this.client && this.#token) {
        this.#isFresh = false;
        return this.#token;
      }
      if (client === this.client) client.disconnect();
      else void client.close();
      throw new Error("the member is signed out");
    };
    const client = new Starling(url, { getToken });
    client.on("error", (error) => client === this.client && this.#listener.failed(error));
    return client;
  }
}
