// Who is signed in. The client can't see the app's session, so it asks, and the answer takes a while.

import type { Options } from "../base/types.js";

/**
 * Stands for whoever is signed in from one question until the next. Each message, request and join carries one.
 * Only an `Identity` can read it.
 */
export type Author = number;

/** The author of work that belongs to the known member, and never passes to the next one. */
export const KNOWN_MEMBER: Author = 0;

/**
 * - `pending`: its question is open, so its work waits. When the member changes, only such work goes on.
 * - `known`: it is the member, or is taken for the member because its question has failed.
 * - `doubtful`: it was there before a sign-in, and no token has ever named it. Its work fails.
 */
export type Standing = "pending" | "known" | "doubtful";

/** How an answer compares with the earlier ones. It is `outdated` if a later question has an answer already. */
export type Verdict = "first" | "same" | "other" | "nobody" | "outdated";

export class Identity {
  /**
   * - `unknown`: no question is settled yet.
   * - `member`: a token has named somebody.
   * - `unsure`: the latest question has failed. That may be the network, so the member stays, if there is one.
   * - `nobody`: the app has said that nobody is signed in.
   */
  state: "unknown" | "member" | "unsure" | "nobody" = "unknown";
  /** Whom the latest token has named. It is undefined before the first one, and "" if tokens name nobody. */
  subject: string | undefined;
  /** Whom a gateway has welcomed, or "". It stays while there is no connection. */
  welcomed = "";
  /** The member that the options name, if nobody else can sign in. */
  readonly fixed: string | undefined;
  /** The member that the options name, if tokens may name another one. */
  expected: string | undefined;

  // Questions are numbered. These are the latest that was asked, that is no longer open, that has an answer,
  // and that has announced a sign-in.
  #asked = 1;
  #settled = 1;
  #answered = 0;
  #announced = 0;
  /** The earliest author that is not doubtful. */
  #proven = 0;
  /** The question that only an answer can settle, and no failure, or 0. */
  #doubted = 0;

  constructor({ member, getToken }: Pick<Options, "member" | "getToken"> = {}) {
    if (getToken) this.expected = member ? `${member}` : undefined;
    else this.fixed = member;
  }

  /** Whose work the client has, also if no gateway can be reached, or "". */
  get member(): string {
    return this.welcomed || this.subject || this.fixed || (this.state !== "nobody" && this.expected) || "";
  }

  get isInDoubt(): boolean {
    return this.#doubted > this.#answered;
  }

  /** The author of what begins now. */
  get author(): Author {
    return this.#asked;
  }

  get isAsking(): boolean {
    return this.#asked > this.#settled;
  }

  standingOf(author: Author): Standing {
    if (author > this.#settled) return "pending";
    return author < this.#proven ? "doubtful" : "known";
  }

  /** Opens a question, and returns its author. isSignIn: the app has said that somebody may have signed in. */
  ask(isSignIn = false): Author {
    this.#asked += 1;
    if (isSignIn) this.#announced = this.#asked;
    return this.#asked;
  }

  /** Notes that the member may be gone. */
  doubt(): void {
    this.#doubted = this.ask();
  }

  /** Reports once that an answer has ended the doubt. */
  endDoubt(): boolean {
    const isOver = this.#doubted > 0 && !this.isInDoubt;
    if (isOver) this.#doubted = 0;
    return isOver;
  }

  /** Notes an answer that was requested in an author's time: a token's subject, or null for nobody. */
  hear(author: Author, subject: string | null): Verdict {
    if (author < this.#answered) return "outdated";
    const before = this.subject;
    if (subject === "" && before) return "same";
    this.#answered = author;
    if (subject === null) {
      [this.state, this.subject, this.welcomed, this.#proven] = ["nobody", undefined, "", author + 1];
      this.settle(author);
      return "nobody";
    }
    if (subject === "" && before === "") return "same";
    if (this.state !== "unsure" || author >= this.#settled) this.state = "member";
    this.subject = subject;
    if (before) return before === subject ? "same" : "other";
    this.#proven = this.expected ? 0 : Math.min(author, this.#announced);
    this.settle(this.#proven - 1);
    return "first";
  }

  /** Closes an author's question, and all earlier ones. */
  settle(author: Author, { hasFailed = false } = {}): void {
    if (author <= this.#settled) return;
    this.#settled = author;
    if (hasFailed && this.state !== "nobody") this.state = "unsure";
  }

  /** Notes that somebody else has been signed in since an author's question. Earlier authors were not that member. */
  replace(author = this.#asked): void {
    this.welcomed = "";
    this.settle(author - 1);
  }

  /** Forgets the member, and ignores the answers that are on their way. */
  forget(state: "unknown" | "nobody"): void {
    this.state = state;
    this.subject = undefined;
    if (!this.fixed) this.welcomed = "";
    this.#answered = this.#settled = this.ask();
  }
}
