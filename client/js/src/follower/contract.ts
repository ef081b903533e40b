// All that the custom elements may use of a client of another build.
//
// Gateways serve the elements, so they are often newer than the client that an app gives them. They then create a
// client of their own, the follower, which mirrors the app's client, the leader. Everything else in a client can change
// without regard to the elements.
//
// THIS CONTRACT IS FROZEN: released clients implement it, and later elements rely on it. test/follower.test.mjs checks
// it with today's client and with that of the latest release.

import type { Options, Status } from "../base/types.js";

export interface Leader {
  readonly status: Pick<Status, "phase">;
  /** `status` is also emitted when the member changes, and when `connect` begins to ask who is signed in. */
  on(type: "status", listener: () => void): () => void;
  /** It is bound, so it identifies the client even if a framework has wrapped that in a Proxy. */
  readonly connect: () => void;
  /** Whether the client is waiting to learn who is signed in. */
  readonly asking: boolean;
  /** `member` is "" if nobody is signed in, or if that is not known. */
  getIdentity(): { readonly member: string };
  /** A sign-out, and nothing else, calls `erase` on this object and waits for it. A follower replaces the method. */
  getDevice(): { erase(member?: string): Promise<void> };
  /** The clients of 0841959b lack it: see released.ts. */
  getSetup?(): Setup;
  // The state "front" of base/front.ts is also part of the contract, with its key and its shape.
}

/** How a client was created. */
export interface Setup {
  readonly build?: string;
  /** The address of /ws. */
  readonly url: string;
  readonly options: Options;
}
