// Whom the member has blocked, as far as a `Blocks` list has found out. It outlives that list, so that a component
// which mounts later never shows their messages for a moment.

import { shared } from "../base/shared.js";
import type { Block } from "../base/types.js";
import type { Starling } from "../connection/starling.js";

export const NOBODY_BLOCKED: ReadonlySet<string> = new Set();

interface State {
  members: ReadonlySet<string>;
  blocks?: ReadonlyMap<string, Block>;
  /** Who has been asked in vain: the device's storage, or also the gateway. */
  tried?: "storage" | "gateway";
}

export const blockStateOf = (client: Starling<object>): State =>
  shared(client, "blocked", () => {
    const state: State = { members: NOBODY_BLOCKED };
    client.on("reset", () => Object.assign(state, { members: NOBODY_BLOCKED, blocks: undefined, tried: undefined }));
    return state;
  });

export const blockedOf = (client: Starling<object>): ReadonlySet<string> => blockStateOf(client).members;

/** Returns when the member has blocked another, in Unix milliseconds, or Infinity. */
export const blockedSince = (client: Starling<object>, member: string): number =>
  blockStateOf(client).blocks?.get(member)?.since ?? Infinity;

/** Keeps the same set if nothing has changed. */
export function setBlocked(client: Starling<object>, blocks: ReadonlyMap<string, Block>): void {
  const [state, members] = [blockStateOf(client), [...blocks.keys()]];
  const isSame = members.length === state.members.size && members.every((member) => state.members.has(member));
  if (!isSame) state.members = new Set(members);
  state.blocks = blocks;
}
