// The one client of a page's elements. It follows who is signed in, and this file keeps the tab's drafts in step.

import { Starling, type TokenRequest } from "@starling/client";
import { type Internals, internalsOf } from "@starling/client/sharing";
import { eraseWork, isOverdue, noteAbsence, noteMember, noteSignOut } from "./storage.js";
import { identify, type TokenSource } from "./token.js";

const TOKEN_MS = 10_000;

type Client = Starling & Internals;

export interface AccountListener {
  source(): TokenSource;
  /** The client's member may have changed, or a question is settled. */
  changed(): void;
  failed(error: Error, source: "token" | "connection"): void;
}

export class Account {
  client: Client | undefined;
  /** Whether the latest attempt to learn who is signed in has failed. */
  hasFailed = false;
  #listener: AccountListener;
  /** The latest call, and the latest that has an answer. A slow answer may be of the previous member. */
  #calls = { made: 0, answered: 0 };

  constructor(listener: AccountListener) {
    this.#listener = listener;
  }

  /** Returns the client, which has not connected if it is new. */
  open(url: string | URL): Client {
    if (this.client) return this.client;
    const client: Client = internalsOf(new Starling(url, { getToken: (request) => this.#getToken(client, request) }));
    let shown = "";
    client.on("error", (error) => error.code === "token" || this.#listener.failed(error, "connection"));
    client.on("status", ({ phase, signedIn }) => {
      const { member, isAsking } = client.getIdentity();
      const before = shown;
      shown = `${signedIn} ${isAsking} ${phase === "idle"} ${member}`;
      if (phase === "closed") eraseWork();
      if (shown !== before) this.#listener.changed();
    });
    return (this.client = client);
  }

  /** Ends the client, such as for another cluster. */
  close(): void {
    void this.client?.close();
    this.client = undefined;
  }

  async signOut(url: string | URL | undefined): Promise<void> {
    noteSignOut();
    eraseWork();
    if (url) await this.open(url).signOut();
  }

  async #getToken(client: Client, { reason }: TokenRequest): Promise<string | null> {
    const call = ++this.#calls.made;
    const request = { reason, signal: AbortSignal.timeout(TOKEN_MS) };
    const answer = await identify(this.#listener.source(), request).catch((cause: unknown) => {
      const error = cause instanceof Error ? cause : new Error("getToken has failed", { cause });
      this.hasFailed = true;
      this.#listener.failed(error, "token");
      this.#listener.changed();
      throw error;
    });
    this.hasFailed = false;
    if (client.status.phase === "closed" || call < this.#calls.answered) return answer && answer.token;
    this.#calls.answered = call;
    if (!answer || answer.member !== (client.getIdentity().expected ?? answer.member)) {
      // The client hears the answer first, and erases what the device keeps.
      if (noteAbsence()) setTimeout(() => void client.close(), 0);
      return null;
    }
    if (isOverdue()) {
      void client.close();
      client.connect();
    }
    noteMember(answer.member);
    return answer.token;
  }
}
