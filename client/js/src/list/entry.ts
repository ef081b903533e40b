// An own message that no gateway has accepted yet, and its way through a reload and between tabs.

import type { StarlingError } from "../base/errors.js";
import type { Progress } from "../base/types.js";
import { type Author, KNOWN_MEMBER } from "../connection/identity.js";
import { isOld } from "./doubt.js";
import { type Item, NONE, type Prepare } from "./item.js";
import { type Failure, RELOADED, type Saved } from "./saved.js";
import { expiredUntil, isFull, type Note, readNote, writeNote } from "./tabs.js";

export const TOO_LATE = { name: "StarlingError", code: "too_late", message: "the message may have been published" };
export const TIMEOUT = { name: "TimeoutError", code: "timeout", message: "no gateway has answered" };
export const CLOSED = { name: "ClosedError", code: "closed", message: "not accepted before the client was closed" };
export const UNPREPARED = {
  name: "StarlingError",
  code: "unprepared",
  message: "prepare has not returned the payload",
};

// Nobody duplicates a tab this quickly after writing.
const PROMPT_MS = 1_000;
/** Stands for the id of a note that may have expired. */
const EXPIRED = "expired";

export interface Entry extends Omit<Saved, "failure"> {
  ordered: boolean;
  /** It has the message's author, and the state of its latest request. */
  progress: Progress;
  /** Whose it is, once its author is known. */
  member?: string;
  /** Who was signed in when it was written or retried in this page. */
  sender?: Author;
  /** What it is waiting for, apart from its turn. */
  step?: "prepare" | "publish" | "search";
  /** It stays until it has returned the payload. */
  prepare?: Prepare;
  /** Whether the outbox's `beforeSend` has seen it for the coming attempt. */
  isReviewed?: boolean;
  reply?: Promise<{ mid: string }>;
  /** The mid of an event that is probably this message, and has arrived before the reply. */
  copy?: string;
  /** Whether it could not be sent at once. */
  hasWaited?: boolean;
  /** The id of the latest note about it that this page has read or written. */
  noteId?: string;
  /** Whether `doubtWithoutNotes` has seen it, or the user has taken the risk of a second copy. */
  isCleared?: boolean;
}

export const errorOf = (failure: Failure, cause?: unknown): StarlingError =>
  Object.assign(new Error(), failure, cause && { cause });

/** Shows a message as on its way, or as failed. One that has failed is only due if its answer was lost. */
export function mark(entry: Entry, error?: StarlingError, isDue = !error): void {
  const status = error ? "failed" : "sending";
  if (entry.item.status !== status || entry.item.error !== error) entry.item = { ...entry.item, status, error };
  entry.isDue = isDue;
}

/** Returns a message as gateways have it. */
export const published = ({ item, about }: Entry): Item => ({ ...item, about: item.about ?? about });

/** Returns what to store. With an obstacle, the message comes back as failed, as it does while it lacks its payload. */
export function toSaved({ item, ordered, isDue, tried, about, prepare }: Entry, obstacle?: Failure): Saved {
  const reason = prepare ? UNPREPARED : obstacle;
  const { error } = item as { error?: Failure };
  const failure = error
    ? { name: error.name, code: error.code, message: error.message, request: error.request }
    : reason;
  return { item: { ...item, error: undefined }, failure, ordered, isDue: isDue && !reason, tried, about };
}

export function fromSaved({ item, failure, ordered = false, isDue, tried, about }: Saved, member: string): Entry {
  // Earlier releases did not note the attempts of a plain message, whose time runs from when it was written.
  if (!ordered) tried = failure?.name === "RefusedError" ? undefined : { ...tried, at: item.ts };
  if (!ordered && isOld(tried)) failure ??= RELOADED;
  const progress = { author: KNOWN_MEMBER, isInDoubt: Boolean(tried) };
  const entry = { item: { ...item, related: NONE }, ordered, tried, about, member, progress, hasWaited: true };
  mark(entry, failure && errorOf(failure), ordered ? Boolean(isDue) : !failure);
  return entry;
}

/** Most messages are accepted at once. They need no note, because any copy of them has `tried`. */
const mayBeCopied = ({ hasWaited, item }: Entry) => hasWaited || Date.now() - item.ts > PROMPT_MS;

/** Tells other tabs about an attempt, or that the message is accepted or taken back. */
export function tellTabs(entry: Entry, deed: Pick<Note, "tried" | "mid">): void {
  if (mayBeCopied(entry)) entry.noteId = writeNote(entry.item.key, deed);
}

/** Takes over the attempts of other tabs. Returns a note if one of them has finished the message. */
export function askTabs(entry: Entry): Note | undefined {
  if (!mayBeCopied(entry)) return undefined;
  const note = readNote(entry.item.key);
  if (note && !note.tried) return note;
  if (note && note.id !== entry.noteId) {
    entry.noteId = note.id;
    entry.tried = note.tried;
    entry.progress.isInDoubt = true;
  } else if (!note && !entry.step && entry.noteId !== EXPIRED && entry.item.ts <= expiredUntil()) {
    // Another tab may have sent it long ago, so only the user repeats it.
    entry.noteId = EXPIRED;
    if (entry.isDue) mark(entry, errorOf(TIMEOUT));
  }
  return undefined;
}

/** If no tab can write notes, another one may have sent an old message. Then it counts as tried, and is searched. */
export function doubtWithoutNotes(entry: Entry): void {
  const tried = { at: entry.item.ts };
  if (entry.tried || entry.isCleared || !isOld(tried)) return;
  entry.isCleared = true;
  if (isFull()) entry.tried = tried;
}
