// Keeps a queue's messages on the device, where all pages of their member find them.
//
// Each message is an item of its own, so tabs never overwrite each other's. A page that works on a message notes
// that in the item, and the others leave it alone while the note is fresh. Once the item is gone, so is the message,
// unless the whole storage was cleared.

import { attempt, randomId, tabStorage } from "../base/platform.js";
import { sharedInPage } from "../base/shared.js";
import type { Channel } from "../channel/channel.js";
import { type Device, UNSENT } from "../connection/device.js";
import { onReturn } from "../connection/tabs.js";
import { type Entry, fromSaved, type Saved, UNPREPARED } from "./entry.js";

/** A page renews its notes this often. */
export const BEAT_MS = 2_000;
/** After this time, the page of a note is taken for frozen or killed. */
const HELD_MS = 3 * BEAT_MS;
/** No message waits longer for the app's storage. */
const PATIENCE_MS = 1_000;
const TAB = "starling-tab";
/** Begins the keys under which pages of ed88f1f2 have kept a channel's messages in sessionStorage. */
const RELEASED = "starling [";

type Stored = Saved & { held?: { by: string; at: number } };

/** A message's item. */
interface Slot {
  name: string;
  /** What the storage had at the latest look. Without it, this page has the only copy. */
  text?: string;
  /** This page's state of the message at that time. Only a change of it is written. */
  state?: string;
  /** The time of another page's note. */
  heldAt?: number;
  /** That of the storage which has the item. */
  generation?: string;
}

export interface ShelfListener {
  /** The messages, in the order of their writing. */
  readonly entries: Set<Entry>;
  toSaved(entry: Entry): Saved;
  /** Whether no other page may touch the message now. */
  isBusy(entry: Entry): boolean;
  /** Whether to take over a message of another page. */
  wants(saved: Saved): boolean;
  /** Other pages have added, changed or finished messages. */
  merged(): void;
}

/** Returns the id of this tab, and the time of this page's first call. Both outlast `sessionStorage.clear()`. */
function visit(): { tab: string; since: number } {
  const visits = sharedInPage("visits", () => new WeakMap<object, { tab: string; since: number }>());
  const storage = tabStorage() ?? visits;
  if (!visits.has(storage)) {
    visits.set(storage, { tab: attempt(() => tabStorage()?.getItem(TAB)) ?? randomId(), since: Date.now() });
  }
  return visits.get(storage)!;
}

/** Returns the id of this tab, which stays after a reload. Its frames and copies have the same. */
export function tabId(): string {
  const { tab } = visit();
  attempt(() => tabStorage()?.setItem(TAB, tab));
  return tab;
}

/** Reports whether a message is older than this page. */
export const isEarlier = ({ item }: Entry): boolean => item.ts <= visit().since;

const nameOf = (time: number, key: string, channel: string) => `${UNSENT}${time} ${key} ${channel}`;
const timeIn = (name = "") => Number(name.split(" ")[1] ?? Infinity);
const channelIn = (name: string) => (name.startsWith(UNSENT) ? name.split(" ").slice(3).join(" ") : undefined);
/** An app runs only once, so what it finds as held is from before it was ended. */
const isFresh = (at = -Infinity) =>
  Math.abs(Date.now() - at) < HELD_MS && globalThis.navigator?.product !== "ReactNative";

function parse(text: string): Stored | undefined {
  const stored = attempt(() => JSON.parse(text) as Stored | null);
  return typeof stored?.item?.key === "string" ? stored : undefined;
}

/** Resolves to the channels in which a member has unsent messages. */
export async function channelsOf(client: Channel["client"], member: string): Promise<Set<string>> {
  const device = client.getDevice();
  moveReleased(device, member);
  return new Set((await device.names(member)).flatMap((name) => channelIn(name) ?? []));
}

function moveReleased(device: Device, member: string): void {
  const storage = tabStorage();
  if (!storage) return;
  for (const key of attempt(() => Object.keys(storage).filter((one) => one.startsWith(RELEASED))) ?? []) {
    attempt(() => {
      const [owner, channel] = JSON.parse(key.slice(RELEASED.length - 1)) as [string, string];
      if (owner !== member) return;
      const all = JSON.parse(storage.getItem(key)!) as Saved[];
      storage.removeItem(key);
      for (const [index, saved] of all.entries()) {
        // A copy of the tab may have sent it.
        const tried = saved.tried ?? (saved.isDue ? { at: saved.item.ts } : undefined);
        const text = JSON.stringify({ ...saved, ordered: Boolean(saved.ordered), tried, tab: tabId() });
        void device.set(member, nameOf(saved.item.ts + index, saved.item.key, channel), text);
      }
    });
  }
}

/** What the shelves of a page share. */
const page = () =>
  sharedInPage("shelves", () => {
    const state = { isLeft: false };
    globalThis.addEventListener?.("pagehide", () => (state.isLeft = true));
    globalThis.addEventListener?.("pageshow", () => (state.isLeft = false));
    return state;
  });

/** Whether the user has left the page, which then hands its messages to the next one. */
export const isLeft = (): boolean => page().isLeft;

/**
 * Calls a function when other pages may have changed messages, or this one is left. With isOwnTurn, any message that is
 * still there is not simply on its way in another tab.
 */
export function onOtherPages(changed: (isOwnTurn: boolean) => void): void {
  page();
  if (!onReturn(() => changed(true))) return;
  let timer: ReturnType<typeof setTimeout> | undefined;
  addEventListener("pagehide", () => changed(false));
  addEventListener("storage", ({ key }) => {
    if (!key?.includes(`"${UNSENT}`)) return;
    changed(false);
    clearTimeout(timer);
    timer = setTimeout(() => changed(true), HELD_MS);
  });
}

export class Shelf {
  readonly id = randomId();
  /** Whose messages these are, or "". */
  member = "";
  /** Whether another page was working on a message at the latest look. */
  isShared = false;
  #channel: Channel;
  #queue: ShelfListener;
  /** Each member gets a new map, which tells a look that it is out of date. */
  #slots = new Map<Entry, Slot>();
  /** What the storage has not taken of a member who is gone. */
  #aside: { member: string; erasures: number; all: Saved[] } | undefined;
  #latest: Promise<void> = Promise.resolve();
  #next: Promise<void> | undefined;

  constructor(channel: Channel, queue: ShelfListener) {
    this.#channel = channel;
    this.#queue = queue;
    visit();
  }

  get #device(): Device {
    return this.#channel.client.getDevice();
  }

  /** Turns to a member. A gateway may give the member of the options another id. */
  open(member: string): void {
    if (member === this.member) return;
    this.close(new Map());
    this.member = member;
    moveReleased(this.#device, member);
  }

  /** Stores the last state of these messages, and removes the others. */
  close(kept: Map<Entry, Saved>): void {
    const [{ member }, slots] = [this, this.#slots];
    if (!member) return;
    const all: Saved[] = [];
    for (const [entry, { name }] of slots) if (!kept.has(entry)) void this.#device.set(member, name, null);
    for (const [entry, saved] of kept) {
      const [{ name, text, state }, json] = [this.#slotOf(entry), JSON.stringify(saved)];
      if (json === state || this.isHeld(entry)) continue;
      void this.#device.set(member, name, json).then((isStored) => isStored || text || all.push(saved));
    }
    if (kept.size > 0) this.#aside = { member, erasures: this.#device.erasures, all };
    this.#slots = new Map();
    this.member = "";
  }

  has(entry: Entry): boolean {
    return this.#slots.get(entry)?.text !== undefined;
  }

  /** Reports whether another page is working on a message. */
  isHeld(entry: Entry): boolean {
    return isFresh(this.#slots.get(entry)?.heldAt);
  }

  /** Resolves to whether another page has changed or finished a message since the latest look. */
  async hasChanged(entry: Entry): Promise<boolean> {
    const { name, text } = this.#slots.get(entry) ?? {};
    if (!text) return false;
    return (await this.#patiently(this.#device.get(this.member, name!).then((now) => now !== text))) ?? true;
  }

  /** Takes over what other pages have done, and stores what this one has. */
  async sync(): Promise<void> {
    if (!this.member) return;
    this.#latest = this.#next ??= this.#latest.then(() => {
      this.#next = undefined;
      return this.#sync(this.member, this.#slots);
    });
    await this.#patiently(this.#latest);
  }

  #patiently<T>(work: Promise<T>): Promise<T | undefined> {
    if (!this.#device.storage) return work;
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, PATIENCE_MS);
      void work.then(resolve).then(() => clearTimeout(timer));
    });
  }

  async #sync(member: string, slots: Map<Entry, Slot>): Promise<void> {
    const [device, { entries }] = [this.#device, this.#queue];
    if (!member) return;
    let isShared = false;
    const known = new Set([...slots.values()].map(({ name }) => name));
    for (const name of await device.names(member)) {
      if (channelIn(name) !== this.#channel.name || known.has(name)) continue;
      const generation = await device.generation();
      const text = (await device.get(member, name)) ?? "";
      const stored = parse(text);
      if (slots !== this.#slots) return;
      // It is only stored as failed in case its page ends.
      const isUnready = stored?.failure && isFresh(stored.held?.at);
      isShared ||= Boolean(isUnready);
      if (stored && !isUnready) this.#adopt(stored, { name, text, generation, heldAt: stored.held?.at });
    }
    if (slots !== this.#slots) return;
    const aside = this.#aside?.member === member && this.#aside.erasures === device.erasures ? this.#aside.all : [];
    for (const [index, saved] of [...aside].entries()) {
      const name = nameOf(saved.item.ts + index, saved.item.key, this.#channel.name);
      if (this.#adopt(saved, { name })) aside.splice(aside.indexOf(saved), 1);
    }
    for (const entry of entries) this.#slotOf(entry);
    for (const [entry, slot] of slots) {
      const text = slot.text && (await device.get(member, slot.name));
      const isCleared = text === null && slot.generation !== (await device.generation());
      if (slots !== this.#slots) return;
      if (isCleared) slot.text = slot.state = slot.generation = undefined;
      else if (slot.text) this.#merge(entry, slot, text);
      await this.#write(member, entry, slot);
      if (slot.text) slot.generation ??= await device.generation();
      if (slots !== this.#slots) return;
      isShared ||= this.isHeld(entry);
    }
    this.isShared = isShared;
  }

  #adopt(saved: Saved, slot: Slot): boolean {
    const { entries } = this.#queue;
    if (!this.#queue.wants(saved) || [...entries].some(({ item }) => item.key === saved.item.key)) return false;
    const entry = fromSaved(saved);
    this.#slots.set(entry, { ...slot, state: slot.text && this.#stateOf(entry) });
    const timeOf = (one: Entry) => timeIn(this.#slots.get(one)?.name);
    const all = [...entries, entry].sort((a, b) => timeOf(a) - timeOf(b) || 0);
    entries.clear();
    for (const one of all) entries.add(one);
    this.#queue.merged();
    return true;
  }

  /** A message's name puts it after all others, also if the clock has gone back. */
  #slotOf(entry: Entry): Slot {
    if (!this.#slots.has(entry)) {
      const time = Math.max(Date.now(), ...[...this.#slots.values()].map(({ name }) => timeIn(name) + 1));
      this.#slots.set(entry, { name: nameOf(time, entry.item.key, this.#channel.name) });
    }
    return this.#slots.get(entry)!;
  }

  #stateOf(entry: Entry): string {
    const stored: Stored = this.#queue.toSaved(entry);
    const at = Date.now() - (Date.now() % BEAT_MS);
    if (entry.step === "publish") stored.tried ??= { at, since: this.#channel.client.answeredAt };
    if (this.#queue.isBusy(entry) && !isLeft()) stored.held = { by: this.id, at };
    return JSON.stringify(stored);
  }

  async #write(member: string, entry: Entry, slot: Slot): Promise<void> {
    if (!this.#queue.entries.has(entry)) {
      await this.#device.set(member, slot.name, null);
      return void this.#slots.delete(entry);
    }
    const state = this.#stateOf(entry);
    if (state === slot.state || this.isHeld(entry)) return;
    const slots = this.#slots;
    const isStored = await this.#device.set(member, slot.name, state);
    // Another tab may have written at the same time. A storage that forgets must not seem to finish the message.
    const text = isStored && (await this.#device.get(member, slot.name));
    Object.assign(slot, { state: text ? state : undefined, text: text ? state : undefined });
    if (text && slots === this.#slots) this.#merge(entry, slot, text);
  }

  #merge(entry: Entry, slot: Slot, text: string | null | undefined): void {
    const stored = text ? parse(text) : undefined;
    if (text === slot.text || !this.#queue.entries.has(entry) || (text !== null && !stored)) return;
    if (!stored) {
      entry.progress.cancel?.();
      this.#queue.entries.delete(entry);
    } else if (entry.step) {
      entry.tried ??= stored.tried;
      entry.progress.isInDoubt ||= Boolean(stored.tried);
    } else {
      const prepare = stored.failure?.code === UNPREPARED.code ? entry.prepare : undefined;
      Object.assign(entry, fromSaved(stored), { prepare });
      slot.state = this.#stateOf(entry);
    }
    Object.assign(slot, { text, heldAt: stored?.held?.by === this.id ? undefined : stored?.held?.at });
    this.#queue.merged();
  }
}
