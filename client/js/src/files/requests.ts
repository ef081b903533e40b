// The requests for addresses. They count as joins for the gateway's rate limit, so they take turns, and leave room
// for the joins and pages that the user is waiting for.

import type { Channel } from "../channel/channel.js";
import { ClosedError } from "../base/errors.js";
import { now } from "../base/platform.js";
import { shared } from "../base/shared.js";
import { sleep } from "../base/wait.js";
import type { Starling } from "../connection/starling.js";
import type { FileAddress } from "./types.js";

// By default, gateways allow 100 at once, and then 20 a second.
const BURST = 60;
const GAP_MS = 1_000 / 15;
const MAX_IN_FLIGHT = 8;
// With HTTP/1.1, browsers hold back a host's seventh request, which would look like a stall. Downloads need some, too.
const MAX_UPLOADS = 3;
// Gateways promise this much.
const MIN_LIFETIME_MS = 15 * 60_000;

export const signedOut = (): ClosedError => new ClosedError("the member who began this has signed out");

/** A reply with an absolute address. */
export interface Lease<R> {
  reply: R;
  /** Returns how long the address still works. */
  leftMs: () => number;
}

/** Runs a task when it is its turn. */
type InTurn = <T>(task: () => Promise<T>) => Promise<T>;

function turns(free: number): InTurn {
  const waiting: (() => void)[] = [];
  return async (task) => {
    if (free > 0) free -= 1;
    else await new Promise<void>((resume) => waiting.push(resume));
    try {
      return await task();
    } finally {
      const next = waiting.shift();
      if (next) next();
      else free += 1;
    }
  };
}

/** What a client has for the files of one member. */
export interface Session {
  /** Whether the client has forgotten the member, and the functions that it calls then. */
  hasEnded: boolean;
  readonly onEnd: Set<() => void>;
  /** Addresses, and the requests for them. */
  readonly addresses: Map<string | undefined, Promise<Lease<FileAddress>>>;
  readonly request: InTurn;
  readonly upload: InTurn;
  /** When the latest request was due, as of now(). It is in the past while a burst is allowed. */
  dueAt: number;
}

export function sessionOf(client: Pick<Starling, "on">): Session {
  const holder = shared(client, "files", () => {
    const created: { session?: Session } = {};
    client.on("reset", () => {
      const { session } = created;
      created.session = undefined;
      if (!session) return;
      session.hasEnded = true;
      for (const end of session.onEnd) end();
    });
    return created;
  });
  return (holder.session ??= {
    hasEnded: false, onEnd: new Set(), addresses: new Map(), dueAt: -Infinity,
    request: turns(MAX_IN_FLIGHT), upload: turns(MAX_UPLOADS),
  });
}

/**
 * Runs a task for whoever is signed in now. After `connect`, that waits until the member is known, or signal aborts.
 * It rejects if the member has gone by then.
 */
export async function forMember<T>(
  client: Channel["client"], signal: AbortSignal | undefined, task: (session: Session) => Promise<T>,
): Promise<T> {
  const { author } = client.getIdentity();
  const isPending = () => client.asking && client.getIdentity().standingOf(author) === "pending";
  if (!isPending() || signal?.aborted) return task(sessionOf(client));
  return new Promise((resolve, reject) => {
    const ends = [
      client.on("reset", () => isPending() || end(() => reject(signedOut()))),
      client.on("status", () => isPending() || begin()),
      () => signal?.removeEventListener("abort", begin),
    ];
    const end = (settle: () => void) => {
      // An event that is being emitted still reaches the listeners that were removed.
      if (ends.length === 0) return;
      for (const stop of ends.splice(0)) stop();
      settle();
    };
    const begin = () => end(() => resolve(task(sessionOf(client))));
    signal?.addEventListener("abort", begin);
  });
}

/** Sends the request `upload` or `file` when it is its turn, unless signal has aborted by then. */
export function requestAddress<R extends Pick<FileAddress, "url" | "expiresAt">, E extends object>(
  channel: Channel<E>, type: "upload" | "file", payload: object, signal?: AbortSignal,
): Promise<Lease<R>> {
  const { client } = channel;
  const session = sessionOf(client);
  return session.request(async () => {
    const isWanted = () => !session.hasEnded && !signal?.aborted;
    session.dueAt = Math.max(session.dueAt, now() - BURST * GAP_MS) + GAP_MS;
    if (session.dueAt > now() && isWanted()) await sleep(session.dueAt - now());
    if (!isWanted()) throw signedOut();
    const reply = await channel.request<R>(type, payload);
    if (!isWanted()) throw signedOut();
    const url = absolute(client.address, reply.url);
    return { reply: { ...reply, url }, leftMs: countdown(client, reply.expiresAt) };
  });
}

/** Resolves an address against that of /ws, without URL, which React Native has only in part. */
function absolute(ws: string, relative: string): string {
  const [, origin, folder = ""] = /^(\w+:\/\/[^/?]*)([^?]*(?=\/))?/.exec(ws)!;
  return `${origin}${folder}/${relative}`;
}

/** Counts down to a time of the gateway. The device's clock may be wrong, and its timer may stop while it sleeps. */
function countdown({ answeredAt }: Pick<Starling, "answeredAt">, expiresAt: number): () => number {
  const lifetime = answeredAt ? expiresAt - answeredAt : MIN_LIFETIME_MS;
  const [timer, clock] = [now(), Date.now()];
  return () => lifetime - Math.max(now() - timer, Math.abs(Date.now() - clock));
}
