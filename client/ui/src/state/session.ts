// What all components of one client share. The member's unfinished work survives a reload of the
// tab, and vanishes at a sign-out.

import type { Starling } from "@starling/client";
import { type Outbox, type OutboxItem, outboxOf } from "@starling/client/sharing";
import type { ChatMessage, Place, SentMessage } from "../options.js";
import { joinDrafts } from "../writing/drafts.js";
import { mayReturn } from "./connection.js";
import type { Participants } from "./participants.js";
import { createStore, enlist } from "./store.js";
import { type Change, type Draft, earlierWork, interrupted, keepWork, saveWork, type Unlisted } from "./work.js";

/** The payloads by type. Nothing is known about them. */
export type Events = Record<string, unknown>;

type OnSent = (message: SentMessage) => unknown;

/** Identifies a room or a thread. */
export const keyOf = ({ channel, thread }: Place) => JSON.stringify([channel, thread]);

const list = <T>() => createStore<readonly T[]>([]);

export class Session {
  readonly client: Starling<Events>;
  readonly outbox: Outbox;
  /** The outbox's `member` and `items`. */
  readonly me = createStore("");
  readonly unsent = list<OutboxItem>();
  readonly drafts = list<Draft>();
  readonly changes = list<Change>();
  readonly unlisted = list<Unlisted>();
  /** The drafts while the session has ended, or the client has given up. They return if the same member does. */
  readonly aside = list<Draft>();
  /** The `onSent` of the component in which a message was written, by its key. */
  readonly senders = new Map<string, OnSent>();

  /** The `info` of the latest message of each author. */
  readonly infos = createStore<ReadonlyMap<string, unknown>>(new Map());
  /** The times of those messages. */
  readonly infoTimes = new Map<string, number>();
  /** The names that people had in a room's presence. */
  readonly names = new Map<string, string>();
  /** The results of the option `person`, if it returns promises. */
  readonly profiles = new Map<string, unknown>();
  readonly profilesLoaded = createStore(0);
  /** The last messages of the rooms and threads that were open, by key. */
  readonly remembered = new Map<string, readonly ChatMessage[]>();
  /** Where the latest click on a mention or a search result leads. Each is a new object. */
  readonly followed = createStore<Place | undefined>(undefined);

  // Components add themselves to these while they are mounted.
  readonly providers = list<{ onSent: OnSent | undefined }>();
  /** The keys of the rooms and threads on the page. */
  readonly shown = list<string>();
  /** The people of the threads on the page. */
  readonly threads = list<{ key: string; participants: Participants }>();

  isStarted = false;
  /** The `onSent` of the last provider that had one and is gone. */
  #lastOnSent: OnSent | undefined;
  #asideOf: { member: string; changes: readonly Change[]; unlisted: readonly Unlisted[] } | undefined;

  constructor(client: Starling<Events>) {
    this.client = client;
    this.outbox = outboxOf(client);
  }

  /** Follows the client from now on, also without components, so that no sign-out is missed. */
  start(): void {
    this.isStarted = true;
    this.outbox.on("change", () => this.#follow());
    this.outbox.on("sent", (item) => this.#sent(item));
    this.client.on("reset", () => this.#forget());
    this.client.on("status", ({ phase }) => {
      if (phase !== "closed" || !this.#asideOf) return;
      this.#dropAside();
      saveWork();
    });
    for (const store of [this.drafts, this.changes]) store.subscribe(() => this.me.get() && saveWork());
    this.#follow();
  }

  /** Notes a provider, until the returned function is called. */
  provide(onSent: OnSent | undefined): () => void {
    const remove = enlist(this.providers, { onSent });
    if (this.me.get()) keepWork(this, this.me.get());
    return () => {
      remove();
      this.#lastOnSent = onSent ?? this.#lastOnSent;
    };
  }

  participantsOf(place: Place): Participants | undefined {
    return this.threads.get().find(({ key }) => key === keyOf(place))?.participants;
  }

  #sent({ key, type, channel, mid = "", about, payload }: OutboxItem): void {
    // After a reload, nobody knows the component.
    const onSent = this.senders.get(key) ?? this.providers.get().find((one) => one.onSent)?.onSent ?? this.#lastOnSent;
    this.senders.delete(key);
    if (type !== "message") return;
    onSent?.({ channel, mid, ...(about && { thread: about }), payload: payload as SentMessage["payload"] });
  }

  #follow(): void {
    const { member, items } = this.outbox;
    if (member !== this.me.get()) {
      if (this.me.get()) this.#forget();
      if (member) this.#restore(member);
    }
    this.unsent.set(items);
  }

  #restore(member: string): void {
    // After the Back button, a later page may have changed what lies aside.
    const earlier = earlierWork(member);
    const own = !earlier && this.#asideOf?.member === member && { drafts: this.aside.get(), ...this.#asideOf };
    if (own) this.aside.set([]);
    this.#dropAside();
    const { drafts = [], changes = [], unlisted = [] } = own || earlier || {};
    this.drafts.set(joinDrafts(drafts, this.drafts.get()));
    this.changes.set([...changes.map(interrupted), ...this.changes.get()]);
    this.unlisted.set([...unlisted, ...this.unlisted.get()]);
    this.me.set(member);
    keepWork(this, member);
  }

  #forget(): void {
    const member = this.me.get();
    const isAway = member !== "" && mayReturn(this.client);
    const uploads = isAway ? [] : this.drafts.get().flatMap((draft) => draft.uploads);
    if (isAway) {
      this.#asideOf = { member, changes: this.changes.get(), unlisted: this.unlisted.get() };
      this.aside.set(this.drafts.get());
    }
    this.me.set("");
    this.drafts.set([]);
    this.changes.set([]);
    this.unlisted.set([]);
    for (const map of [this.infoTimes, this.names, this.profiles, this.remembered, this.senders]) map.clear();
    for (const upload of uploads) upload.cancel?.();
    this.infos.set(new Map());
    this.#lastOnSent = undefined;
    // The work that lies aside stays stored, because its member may have to sign in on another page.
    if (!mayReturn(this.client)) keepWork(this, member);
  }

  #dropAside(): void {
    const uploads = this.aside.get().flatMap((draft) => draft.uploads);
    this.#asideOf = undefined;
    this.aside.set([]);
    for (const upload of uploads) upload.cancel?.();
  }
}
