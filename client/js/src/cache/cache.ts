// What a member's device keeps for a start without a network. Any of it can be missing or damaged.

import { sizeOf } from "../base/platform.js";
import { shared } from "../base/shared.js";
import type { Starling } from "../connection/starling.js";

/** How many rooms have an item of each kind, and the most bytes of each. docs/javascript/offline.md states the sum. */
export const LIMITS = {
  page: { rooms: 20, bytes: 100_000 },
  drafts: { rooms: 50, bytes: 20_000 },
};
/** A page only learns of deletions while it is open. So it goes after this many days, with what was deleted since. */
const PAGE_DAYS = 30;
/** Of so many rooms, it remembers that they had a membership. */
const MAX_MEMBERSHIPS = 200;

type Kind = keyof typeof LIMITS;

export const fieldsOf = (value: unknown): Record<string, unknown> => Object(value) as Record<string, unknown>;
export const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);

const today = () => Math.floor(Date.now() / 86_400_000);

/** Returns as many of the first values as fit into a size, as JSON. */
export function fitting<T>(values: readonly T[], bytes: number): T[] {
  let size = 1;
  const end = values.findIndex((value) => {
    try {
      return (size += sizeOf(JSON.stringify(value)) + 1) > bytes;
    } catch {
      return true; // Gateways accept JSON that is too deep for stringify.
    }
  });
  return values.slice(0, end < 0 ? undefined : end);
}

export const hasStorage = (client: Starling<object>): boolean => Boolean(client.getDevice().storage);

/**
 * Returns the cache of the member who is signed in, if the app has passed `storage`. It is the same object until they
 * go, and writes nothing afterwards.
 */
export function cacheOf(client: Starling<object>): Cache | undefined {
  if (!hasStorage(client)) return undefined;
  const state = shared(client, "cache", () => {
    const own: { cache?: Cache | undefined } = {};
    client.on("reset", () => (own.cache = undefined));
    return own;
  });
  const { member } = client.getIdentity();
  if (!member || !client.status.signedIn) return undefined;
  if (state.cache?.member !== member) state.cache = new Cache(client, member);
  return state.cache;
}

/** Bundles share it, so no name may be mangled. Nothing rejects. */
export class Cache {
  readonly member: string;
  #client: Starling<object>;
  /** The changes that wait, by name. A slow storage only gets the latest of each, and one at a time. */
  #jobs = new Map<string, () => Promise<unknown>>();
  #working: Promise<void> | undefined;

  constructor(client: Starling<object>, member: string) {
    this.#client = client;
    this.member = member;
  }

  /** Returns an item, after the changes so far. A room's is called `${kind} ${channel}`. */
  async read(name: string): Promise<unknown> {
    if (this.#jobs.has(name)) await this.#working;
    return this.#get(name);
  }

  /** Returns the rooms that have an item of a kind. */
  async rooms(kind: Kind): Promise<string[]> {
    const names = await this.#client.getDevice().names(this.member);
    return names.filter((name) => name.startsWith(`${kind} `)).map((name) => name.slice(kind.length + 1));
  }

  /** Stores a room's item, or removes it. The rooms that were written longest ago make space. */
  write(kind: Kind, channel: string, value: unknown): void {
    this.#plan(`${kind} ${channel}`, async () => {
      await this.#set(`${kind} ${channel}`, value);
      const [recent, own] = [await this.#recent(kind), [channel, today()]];
      if (value === undefined || JSON.stringify(recent[0]) === JSON.stringify(own)) return;
      const stored = await this.rooms(kind);
      const others = recent.filter(([other]) => other !== channel && stored.includes(other as string));
      const kept = [own, ...others].slice(0, LIMITS[kind].rooms);
      await this.#set(`recent-${kind}`, kept);
      for (const other of stored) if (!kept.some(([name]) => name === other)) await this.#set(`${kind} ${other}`);
    });
  }

  writeInbox(entries: readonly { channel: string }[]): void {
    this.#plan("inbox", () => this.#set("inbox", fitting(entries, LIMITS.page.bytes)));
  }

  writeBlocks(blocks: readonly object[]): void {
    this.#plan("blocks", () => this.#set("blocks", fitting(blocks, LIMITS.page.bytes)));
  }

  /** Erases what it has of a room that the member may not enter any more. */
  forget(channel: string): void {
    this.write("page", channel, undefined);
    this.write("drafts", channel, undefined);
    this.#plan(`entry ${channel}`, async () => {
      const others = listOf(await this.#get("inbox")).filter((entry) => fieldsOf(entry).channel !== channel);
      await this.#set("inbox", others);
    });
  }

  /**
   * Forgets old pages, and the rooms that have lost their membership. A room that the inbox does not list may only be
   * hidden or on a later page, or need no membership, so this asks, and remembers which rooms had one.
   */
  async prune(listed: readonly string[]): Promise<void> {
    this.#plan("old pages", async () => {
      const old = (await this.#recent("page")).filter(([, day]) => today() - Number(day) >= PAGE_DAYS);
      for (const [channel] of old) await this.#set(`page ${channel as string}`);
    });
    const stored = new Set([...(await this.rooms("page")), ...(await this.rooms("drafts"))]);
    const before = listOf(await this.read("memberships"));
    const channels = [...stored].filter((channel) => !listed.includes(channel));
    const isCurrent = () => cacheOf(this.#client) === this && this.#client.status.phase === "online";
    const ask = () => this.#client.inbox({ channels, hidden: true }).catch(() => undefined);
    const answer = channels.length === 0 ? { channels: [] } : isCurrent() && (await ask());
    if (!answer) return;
    const found = [...answer.channels.map(({ channel }) => channel), ...listed];
    for (const channel of channels) if (before.includes(channel) && !found.includes(channel)) this.forget(channel);
    const storedFirst = new Set([...found.filter((channel) => stored.has(channel)), ...found]);
    this.#plan("memberships", () => this.#set("memberships", [...storedFirst].slice(0, MAX_MEMBERSHIPS)));
  }

  /** Returns each room with the day of its last write, the latest first. */
  async #recent(kind: Kind): Promise<unknown[][]> {
    return listOf(await this.#get(`recent-${kind}`)).map(listOf);
  }

  #plan(name: string, job: () => Promise<unknown>): void {
    this.#jobs.set(name, job);
    this.#working ??= this.#work();
  }

  async #work(): Promise<void> {
    for (const [name, job] of this.#jobs) {
      this.#jobs.delete(name);
      await job();
    }
    this.#working = undefined;
  }

  async #get(name: string): Promise<unknown> {
    try {
      return JSON.parse((await this.#client.getDevice().get(this.member, name)) ?? "null") as unknown;
    } catch {
      return undefined;
    }
  }

  async #set(name: string, value?: unknown): Promise<void> {
    const text = value === undefined ? null : JSON.stringify(value);
    if (text === null || cacheOf(this.#client) === this) await this.#client.getDevice().set(this.member, name, text);
  }
}
