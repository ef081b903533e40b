// The one list of blocks that all components of a client share.

import { shared } from "../base/shared.js";
import { Blocks } from "../blocks.js";
import { hasStorage } from "../cache/cache.js";
import type { Starling } from "../connection/starling.js";
import { blockStateOf } from "../rooms/blocked.js";

/** Returns the list that all callers share, and a function to call instead of its `close`. */
export function holdBlocks(client: Starling<object>): [blocks: Blocks, release: () => void] {
  const state = shared(client, "blocks", (): { list?: Blocks; holders: Set<object> } => ({ holders: new Set() }));
  const [list, holder] = [(state.list ??= new Blocks(client)), {}];
  state.holders.add(holder);
  const release = () => {
    if (!state.holders.delete(holder) || state.holders.size > 0) return;
    delete state.list;
    list.close();
  };
  return [list, release];
}

/** Like `holdBlocks`, but it also connects the client, as an inbox does. */
export function openBlocks(client: Starling<object>): [blocks: Blocks, release: () => void] {
  if (client.status.phase === "idle" || client.status.phase === "closed") client.connect();
  return holdBlocks(client);
}

/** Calls a function after each change of the shared list. Returns a function that stops it. */
export function followBlocks(client: Starling<object>, changed: () => void): () => void {
  const [list, release] = holdBlocks(client);
  const stop = list.on("change", changed);
  return () => {
    stop();
    release();
  };
}

/** Reports whether the shared list is about to say for the first time who is blocked. Messages can arrive earlier. */
export function awaitsBlocks(client: Starling<object>): boolean {
  const { blocks, tried } = blockStateOf(client);
  return !blocks && tried !== "gateway" && (client.offers("blocks") || (!tried && hasStorage(client)));
}
