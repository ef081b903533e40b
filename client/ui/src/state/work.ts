// Keeps unfinished work in sessionStorage, but only that of the people whose chats are on the page.

import type { Change } from "../writing/changes.js";
import type { Draft } from "../writing/drafts.js";
import type { Unlisted } from "../writing/renewing.js";
import type { Session } from "./session.js";

const NAME = "starling-ui";

interface Work {
  drafts?: readonly Draft[];
  changes?: readonly Change[];
  unlisted?: readonly Unlisted[];
}

/** The sessions whose work is stored. */
const kept = new Set<Session>();
/** The work that waits for its member. A second client of the page may learn its member later. */
let waiting: Map<string, Work> | undefined;

const workOf = ({ drafts, changes, unlisted }: Session): Work => (
  { drafts: drafts.get().filter(({ isUntouched }) => !isUntouched), changes: changes.get(), unlisted: unlisted.get() });

function load(): Map<string, Work> {
  try {
    // Earlier versions stored the lists of one member.
    const { member, lists, members = [[member, lists]] } = JSON.parse(sessionStorage.getItem(NAME) ?? "{}") as {
      member: string; lists: Work; members?: [string, Work][];
    };
    return new Map(members);
  } catch {
    return new Map();
  }
}

export function saveWork(): void {
  waiting ??= load();
  const members = [...kept].flatMap((session) => (session.me.get() ? [[session.me.get(), workOf(session)]] : []));
  try {
    sessionStorage.removeItem(NAME); // If the storage is full, an older state would be wrong.
    if (members.length > 0) sessionStorage.setItem(NAME, JSON.stringify({ members }));
  } catch {
    // It is blocked or full, so nothing survives a reload.
  }
}

/** Moves the work of the clients that have left the page out of the storage. */
function dismiss(): Map<string, Work> {
  waiting ??= load();
  for (const session of kept) {
    if (session.providers.get().length > 0) continue;
    kept.delete(session);
    waiting.set(session.me.get(), JSON.parse(JSON.stringify(workOf(session))) as Work);
  }
  return waiting;
}

/** Returns a member's work from before a reload, or from the client that a new one replaces. */
export const earlierWork = (member: string): Work => dismiss().get(member) ?? {};

/** Stores a session's work from now on. It replaces the earlier work of a member. */
export function keepWork(session: Session, member: string): void {
  dismiss().delete(member);
  kept.add(session);
  saveWork();
}
