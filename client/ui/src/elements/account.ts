// Keeps one client for whoever the app's tokens name. Each member gets a new one, so nothing can pass between them.

import { Starling, type TokenRequest } from "@starling/client";
import { noteMember } from "./storage.js";
import { type Identity, identify, type TokenSource } from "./token.js";

export interface AccountListener {
  source(): TokenSource;
  /** The client has changed, or a question is settled. The previous client is closed afterwards. */
  changed(): void;
  /** The app's answer differs from the previous one in this tab. */
  switched(): void;
  failed(error: Error): void;
}

export class Account {
  /** It exists while a member is known. Without one, drafts and messages would not survive a reload. */
  client: Starling | undefined;
  /** The numbers of the latest question, and of the latest one that has an answer or has failed. */
  asked = 0;
  settled = 0;
  /** The latest answer, and the number of its question. */
  identity: Identity | null | undefined;
  #answered = 0;
  /** Whether the client is about to connect, and can use that answer instead of asking again. */
  #isFresh = false;
  #listener: AccountListener;

  constructor(listener: AccountListener) {
    this.#listener = listener;
  }

  /** Asks who is signed in. If that fails, the member stays the same. */
  async ask(url: string | URL, request: TokenRequest): Promise<void> {
    const question = ++this.asked;
    try {
      const identity = await identify(this.#listener.source(), request);
      if (question > this.#answered) this.#accept(question, identity, url);
    } catch (error) {
      if (question < this.#answered) return;
      this.#settle(question);
      throw error;
    }
  }

  /** Forgets the member, and ignores the answers that are on their way. */
  signOut(): Promise<void> | undefined {
    this.#answered = ++this.asked;
    const closed = this.#replace(this.asked, null, undefined);
    noteMember("");
    return closed;
  }

  #accept(question: number, identity: Identity | null, url: string | URL): void {
    this.#answered = question;
    const isOther = this.identity && this.identity.member !== identity?.member;
    const client = identity ? (!isOther && this.client) || this.#create(url) : undefined;
    this.#isFresh = client?.status.phase === "idle";
    void this.#replace(question, identity, client);
    if (noteMember(identity?.member ?? "")) this.#listener.switched();
    if (client?.status.phase === "failed") client.connect();
  }

  #replace(question: number, identity: Identity | null, client: Starling | undefined): Promise<void> | undefined {
    const before = this.client;
    [this.identity, this.client] = [identity, client];
    this.#settle(question);
    return before === client ? undefined : before?.close();
  }

  #settle(question: number): void {
    this.settled = Math.max(this.settled, question);
    this.#listener.changed();
  }

  #create(url: string | URL): Starling {
    const getToken = async (request: TokenRequest): Promise<string> => {
      if (client === this.client && !this.#isFresh) await this.ask(url, request);
      if (client === this.client && this.identity) {
        this.#isFresh = false;
        return this.identity.token;
      }
      void client.close();
      throw new Error("the member is signed out");
    };
    const client = new Starling(url, { getToken });
    client.on("error", (error) => client === this.client && this.#listener.failed(error));
    return client;
  }
}
