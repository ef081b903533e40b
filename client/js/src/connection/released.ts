// A page can mix bundles of two releases: the elements' files during a rollout, or the app's client and a gateway's
// elements. Those of 86969ebb have no `Identity`, but read counters from the client. Only this file knows them.

import type { Identity } from "./identity.js";

/** What other bundles than the client's need to know. */
export type IdentityView = Pick<Identity, "member" | "author" | "standingOf">;

/** A client of 86969ebb. `asking` is 0 unless a question is open, and `kept` is the earliest author after a reset. */
interface ReleasedClient extends Record<"asked" | "known" | "doubted" | "kept" | "asking", number> {
  member: string;
  subject?: string | number;
  fixed?: string;
}

/** Lets the bundles of 86969ebb use a client. */
export function addCounters(client: object, identity: Identity): void {
  for (const name of ["asked", "known", "doubted", "kept"] as const) {
    Object.defineProperty(client, name, { get: () => identity.counters[name] });
  }
  for (const name of ["subject", "fixed"] as const) Object.defineProperty(client, name, { get: () => identity[name] });
}

/** Returns who is signed in at a client, which may be of 86969ebb. */
export function identityOf(client: { getIdentity?(): IdentityView }): IdentityView {
  if (client.getIdentity) return client.getIdentity();
  const { member, subject, fixed, asked, known, doubted, kept, asking } = client as ReleasedClient;
  return {
    member: member || `${subject ?? fixed ?? ""}`,
    author: asked,
    standingOf(author) {
      const isReplaced = author < kept && kept < Infinity;
      if (asking && author > known && !isReplaced) return "pending";
      return author < doubted ? "doubtful" : "known";
    },
  };
}
