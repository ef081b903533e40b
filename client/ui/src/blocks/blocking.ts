// Who is blocked, and how a member changes that.

import { useBlocked, useBlocks, useStarling } from "@starling/client/react";
import { awaitsBlocks, blockedSince, followBlocks } from "@starling/client/sharing";
import { useCallback, useMemo, useState, useSyncExternalStore } from "react";
import type { Person } from "../options.js";
import { unlessOffline } from "../state/connection.js";
import { useLabels, useOptions } from "../state/context.js";
import { useOffers } from "../state/offers.js";
import { isolate, useAuthors } from "../state/people.js";
import type { Failure } from "../state/work.js";

const NOBODY: ReadonlySet<string> = new Set();
/** A gateway takes 200 bytes. */
const MAX_NAME = 50;

/** Reports whether others' messages must wait, because they may be those of blocked people. */
export function useAwaitsBlocks(): boolean {
  const client = useStarling();
  const subscribe = useCallback((changed: () => void) => followBlocks(client, changed), [client]);
  return useSyncExternalStore(
    subscribe,
    () => awaitsBlocks(client),
    () => false,
  );
}

export interface Folded {
  /** Reports whether the room folds what a member has sent at a time. */
  has(from: string, ts?: number): boolean;
}

/**
 * Returns whose messages a room folds. A room of two that a block has closed keeps its history up to the block: what
 * came later was written while it had other members. Until a room is joined, its rule is unknown, and it folds.
 */
export function useFolded(channel: string): Folded {
  const [client, blocked] = [useStarling(), useBlocked()];
  const room = client.channel(channel);
  const subscribe = useCallback((changed: () => void) => room.on("starling:allowed", changed), [room]);
  const allowed = useSyncExternalStore(
    subscribe,
    () => room.allowed,
    () => room.allowed,
  );
  const isOffered = useOffers("blocks", channel);
  const later = useMemo<Folded>(
    () => ({ has: (from, ts = 0) => blocked.has(from) && ts > blockedSince(client, from) }),
    [client, blocked],
  );
  if (allowed.length > 0 && !isOffered) return NOBODY;
  return allowed.includes("deleteOwn") ? later : blocked;
}

export interface Blocking {
  isBlocked: boolean;
  /** Such as "Block Ben". */
  label: string;
  /** Blocks the person, or unblocks them. */
  run: () => Promise<unknown>;
}

/** Returns what a room offers to do about another person, if anything. */
export function useBlocking(channel: string, person: Person | undefined): Blocking | undefined {
  const [client, { labels, blocking = true }, blocked] = [useStarling(), useOptions(), useBlocked()];
  if (!useOffers("blocks", channel) || !blocking || !person?.id) return undefined;
  const { id, name } = person;
  if (blocked.has(id))
    return { isBlocked: true, label: labels.unblockPerson(isolate(name)), run: () => client.unblock(id) };
  // After a reload, the page may know nothing else about them.
  const known = name === labels.someone ? [] : Array.from(name.replace(/\p{Cc}/gu, " ")).slice(0, MAX_NAME);
  const run = () => unlessOffline(client, () => client.block(id, { name: known.join("") || undefined }));
  return { isBlocked: false, label: labels.blockPerson(isolate(name)), run };
}

/** Reports whether to offer the list of blocked people. */
export function useHasBlocks(): boolean {
  const [{ blocking = true }, blocked] = [useOptions(), useBlocked()];
  return blocking && blocked.size > 0;
}

/** Returns the list for unblocking. `note` has the words for an empty one, and `error` why an unblocking has failed. */
export function useBlockList() {
  const [client, labels, authorOf, list] = [useStarling(), useLabels(), useAuthors(), useBlocks()];
  const [error, setError] = useState<Failure>();
  const people = list.entries.map(({ member, name }) => authorOf(member, name ? { name } : undefined));
  const empty = list.loading ? labels.loading : labels.nobodyBlocked;
  const note = list.error ? labels.wentWrong : people.length === 0 ? empty : undefined;
  const unblock = ({ id }: Person) => void client.unblock(id).then(() => setError(undefined), setError);
  return { people, note, error, unblock };
}
