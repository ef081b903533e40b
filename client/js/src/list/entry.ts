// An own message that is not confirmed yet: its state, one attempt to publish it, and what is stored of it.

import type { StarlingError } from "../base/errors.js";
import type { Progress } from "../base/types.js";
import type { Channel } from "../channel/channel.js";
import { type Author, KNOWN_MEMBER } from "../connection/identity.js";
import { type Item, NONE, type Prepare } from "./item.js";

export type Failure = Pick<StarlingError, "name" | "code" | "message"> & { request?: string };

export const TOO_LATE = { name: "StarlingError", code: "too_late", message: "the message may have been published" };
export const TIMEOUT = { name: "TimeoutError", code: "timeout", message: "no gateway has answered" };
export const RELOADED = { name: "TimeoutError", code: "timeout", message: "not accepted before its page ended" };
export const CLOSED = { name: "ClosedError", code: "closed", message: "not accepted before the client was closed" };
export const UNPREPARED = {
  name: "StarlingError",
  code: "unprepared",
  message: "prepare has not returned the payload",
};

/** Gateways remember keys for two minutes. After that, only the database of a kept channel has them. */
const RESEND_MS = 100_000;

/** An attempt to publish that a gateway may have accepted. */
export interface Tried {
  /** The time of this device. */
  at: number;
  /** The latest time of the gateway before it, if that is known. */
  since?: number;
  /** Whether a reply had `partial`: see `Progress`. */
  wasPartial?: boolean;
  /** Whether nobody can tell any more if it was accepted. */
  isTooLate?: boolean;
}

export interface Saved {
  /** It has a mid if a gateway has accepted it, but the database may not have it. */
  item: Item;
  failure?: Failure;
  /** See `ListOptions`. */
  ordered: boolean;
  /** Whether the queue will send it without a `retry`. */
  isDue?: boolean;
  /** When its author has last asked to send it, if that was a `retry`. */
  retriedAt?: number;
  tried?: Tried;
  /** The mid in its payload, which is sent as a field if gateways accept that. */
  about?: string;
  /** The id of the tab in which it was written. */
  tab?: string;
  /** The id of the shelf of the client with which it was written. */
  by?: string;
}

export interface Entry extends Omit<Saved, "failure"> {
  /** It has the message's author, and the state of its latest request. */
  progress: Progress;
  /** Whether its author is known to be the member. */
  isProven?: boolean;
  /** Who was signed in when it was written or retried in this page. */
  sender?: Author;
  /** What it is waiting for, apart from its turn. */
  step?: "prepare" | "publish";
  /** It stays until it has returned the payload. */
  prepare?: Prepare;
  /** Whether the outbox's `beforeSend` has seen it for the coming attempt. */
  isReviewed?: boolean;
  reply?: Promise<{ mid: string; partial?: boolean }>;
  /** The mid of the event with its key, if that has arrived before the reply. */
  copy?: string;
  /** Whether the user takes the risk of a second copy, if the channel is not kept. */
  isForced?: boolean;
}

export const isOld = (tried: Tried | undefined): boolean =>
  tried !== undefined && !(Math.abs(Date.now() - tried.at) < RESEND_MS);

export const errorOf = (failure: Failure, cause?: unknown): StarlingError =>
  Object.assign(new Error(), failure, cause && { cause });

/** Shows a message as on its way, or as failed. One that has failed is only due if its answer was lost. */
export function mark(entry: Entry, error?: StarlingError, isDue = !error): void {
  const status = error ? "failed" : "sending";
  if (entry.item.status !== status || entry.item.error !== error) {
    const { unconfirmed: _, ...item } = entry.item;
    entry.item = { ...item, status, error, ...(error && entry.tried && { unconfirmed: true }) } as Item;
  }
  entry.isDue = isDue;
}

/** After a failure, nobody knows whether the message was accepted, so each attempt has the same key. */
export function publish(channel: Channel, entry: Entry, isOnce?: boolean): NonNullable<Entry["reply"]> {
  const { item, about, progress, tried } = entry;
  const { at: triedAt, wasPartial } = tried ?? {};
  Object.assign(progress, { isInDoubt: Boolean(tried), mayBeLate: true, triedAt, wasPartial, isOnce });
  entry.reply = channel.publish(item.type, item.payload, {
    except: "none",
    key: item.key,
    about: item.about ?? about,
    aboutIsOptional: !item.about && about !== undefined,
    progress,
  });
  return entry.reply;
}

/** Returns what to store. With an obstacle, the message comes back as failed, as it does while it lacks its payload. */
export function toSaved(entry: Entry, obstacle?: Failure): Saved {
  const { item, ordered, isDue, retriedAt, tried, about, tab, by, prepare } = entry;
  const reason = prepare ? UNPREPARED : obstacle;
  const { error } = item as { error?: Failure };
  const failure = error
    ? { name: error.name, code: error.code, message: error.message, request: error.request }
    : reason;
  const state = { failure, ordered, isDue: isDue && !reason, retriedAt, tried, about, tab, by };
  return { item: { ...item, error: undefined }, ...state };
}

export function fromSaved({ item, failure, ordered, isDue, retriedAt, tried, about, tab, by }: Saved): Entry {
  const entry: Entry = {
    item,
    ordered,
    retriedAt,
    tried,
    about,
    tab,
    by,
    isProven: true,
    progress: { author: KNOWN_MEMBER },
  };
  if (item.mid) return { ...entry, isDue: true };
  // The time of a plain message runs from when it was written.
  if (!ordered) entry.tried = failure?.name === "RefusedError" ? undefined : { ...tried, at: item.ts };
  if (!ordered && isOld(entry.tried)) failure ??= RELOADED;
  entry.item = { ...item, related: NONE };
  entry.progress.isInDoubt = Boolean(entry.tried);
  mark(entry, failure && errorOf(failure), ordered ? Boolean(isDue) : !failure);
  return entry;
}
