// What all components of one client share. The member's unfinished work survives a reload of the
// tab, and vanishes at a sign-out.

import type { Starling } from "@starling/client";
import { useStarling } from "@starling/client/react";
import { useEffect } from "react";
import type { ChatMessage, Place } from "../options.js";
import type { Change } from "../writing/changes.js";
import type { Draft } from "../writing/drafts.js";
import type { Problem } from "../writing/Outbox.js";
import { createStore, type Store, useStore } from "./store.js";

const STORAGE = "starling-ui";

/** The payloads by type. Nothing is known about them. */
export type Events = Record<string, unknown>;

/** What the client does not declare for apps. Both packages are released together. */
interface Internals {
  member?: string;
  subject?: string | number;
  fixed?: string;
  answeredAt?: number;
}

/** Identifies a room or a thread. */
export const keyOf = ({ channel, thread }: Place) => JSON.stringify([channel, thread]);

const list = <T>() => createStore<readonly T[]>([]);

export class Session {
  /** The member's id, which a token reveals before there is a connection, or "". */
  readonly me = createStore("");
  readonly drafts = list<Draft>();
  /** The messages that wait for their turn. */
  readonly waiting = list<ChatMessage & { channel: string }>();
  /** The keys of the messages that may have arrived. Only the user repeats these. */
  readonly doubtful = list<string>();
  /** The rooms and threads that have unsent messages. */
  readonly unsent = list<Place>();
  readonly changes = list<Change>();

  /** The `info` of the latest message of each author. */
  readonly infos = createStore<ReadonlyMap<string, unknown>>(new Map());
  /** The names that people had in a room's presence. */
  readonly names = new Map<string, string>();
  /** The results of the option `person`, if it returns promises. */
  readonly profiles = new Map<string, unknown>();
  readonly profilesLoaded = createStore(0);
  /** The last messages of the rooms and threads that were open, by key. */
  readonly remembered = new Map<string, readonly ChatMessage[]>();

  // Components add themselves to these while they are mounted.
  readonly outboxes = list<object>();
  readonly problems = list<Problem>();
  /** The keys of the rooms and threads on the page. */
  readonly shown = list<string>();
  /** The channels whose latest message is in view. */
  readonly watched = list<string>();

  readonly #client: Starling<Events> & Internals;
  readonly #saved: Record<string, Store<readonly unknown[]>> = {
    drafts: this.drafts, waiting: this.waiting, doubtful: this.doubtful, unsent: this.unsent, changes: this.changes,
  };
  #isStarted = false;

  constructor(client: Starling<Events>) {
    this.#client = client;
  }

  /** Follows the client from now on, also without components, so that no sign-out is missed. */
  start(): void {
    if (this.#isStarted) return;
    this.#isStarted = true;
    this.#client.on("status", () => this.#identify());
    this.#client.on("reset", () => this.#forget());
    for (const store of Object.values(this.#saved)) store.subscribe(() => this.#save());
    this.#identify();
  }

  /** Converts a time of this device, whose clock may be ahead. Call it right after an answer. */
  gatewayTime(ts: number): number {
    return ts - Math.max(0, Date.now() - (this.#client.answeredAt ?? Infinity));
  }

  #identify(): void {
    const { member, subject, fixed, status } = this.#client;
    const id = member || `${subject ?? fixed ?? ""}`;
    if (!id || id === this.me.get() || status.phase === "closed") return;
    if (this.me.get()) this.#forget();
    this.#restore(id);
    this.me.set(id);
    this.#save();
  }

  #forget(): void {
    const uploads = this.drafts.get().flatMap((draft) => draft.uploads);
    this.me.set("");
    for (const store of Object.values(this.#saved)) store.set([]);
    for (const map of [this.names, this.profiles, this.remembered]) map.clear();
    for (const upload of uploads) upload.cancel?.();
    this.infos.set(new Map());
    withStorage((storage) => storage.removeItem(STORAGE));
  }

  #save(): void {
    if (!this.me.get()) return;
    const lists = Object.fromEntries(Object.entries(this.#saved).map(([name, store]) => [name, store.get()]));
    withStorage((storage) => {
      storage.removeItem(STORAGE); // If the storage is full, an older state would be wrong.
      storage.setItem(STORAGE, JSON.stringify({ member: this.me.get(), lists }));
    });
  }

  #restore(id: string): void {
    withStorage((storage) => {
      const { member, lists } = JSON.parse(storage.getItem(STORAGE) ?? "{}") as {
        member?: string; lists: Record<string, unknown[]>;
      };
      if (member !== id) return;
      for (const [name, store] of Object.entries(this.#saved)) store.set([...lists[name] ?? [], ...store.get()]);
      this.changes.set(this.changes.get().map((change) => ({ error: { code: "reloaded", message: "" }, ...change })));
    });
  }
}

function withStorage(use: (storage: Storage) => void): void {
  try {
    use(sessionStorage);
  } catch {
    // It is blocked or full, so nothing survives a reload.
  }
}

const sessions = new WeakMap<object, Session>();

export function useSession(): Session {
  const client = useStarling<Events>();
  const session = sessions.get(client) ?? new Session(client);
  sessions.set(client, session);
  useEffect(() => session.start(), [session]);
  return session;
}

export const useMe = () => useStore(useSession().me);
