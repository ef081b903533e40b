// Keeps the values of `useUnread` and `useChannel` up to date.

import type { Channel } from "../channel/channel.js";
import { hold } from "./hold.js";
import { remember } from "../list/item.js";
import { insert, isBefore } from "../list/order.js";
import { abandon, grow } from "../channel/pieces.js";
import type { Starling } from "../connection/starling.js";
import type { Gap, Published } from "../base/types.js";

const MAX_UNREAD = 100;
// The most messages that a request may ask for.
const MAX_PAGE = 10_000;
const UNREAD_MS = 1_000;

/** The numbers of unread messages, by channel. */
export type Counts = Readonly<Record<string, number>>;

/** Joins channels, and calls show with each change of their unread counts. Returns a function that stops it. */
export function followUnread(
  client: Starling, names: string[], show: (change: (before: Counts) => Counts) => void,
): () => void {
  let stale = false;
  let loading = false;
  let ended = false;
  let pause: ReturnType<typeof setTimeout> | undefined;
  const load = () => {
    stale = true;
    if (loading || names.length === 0) return;
    [loading, stale] = [true, false];
    void client.unread(names).then(({ unread }) => {
      if (!ended) show(() => unread);
    }, () => {}).then(() => { // The gateway does not count them.
      if (!ended) pause = setTimeout(again, UNREAD_MS);
    });
  };
  const again = () => {
    loading = false;
    if (stale) load();
  };
  const latest = new Map<string, Published>();
  const received = (name: string, event: Published) => {
    const { from, signal, about } = event;
    if (signal || about) return;
    const isLate = isBefore(event, latest.get(name) ?? event);
    if (!isLate) latest.set(name, event);
    if (from !== undefined && from === client.status.memberId) return;
    show((before) => ({ ...before, [name]: Math.min((before[name] ?? 0) + 1, MAX_UNREAD) }));
    // The request that is on its way may count this message, or not. A late one may be before the
    // read position.
    if (loading || isLate) load();
  };
  const ends = names.map((name) => client.channel(name)).flatMap((channel) => [
    channel.on("*", (_, event) => received(channel.name, event)),
    channel.on("join", load),
    channel.on("gap", load),
    channel.on("starling:read", load),
    channel.on("starling:deleted", load),
    hold(channel, "none"),
  ]);
  ends.push(client.on("reset", () => {
    latest.clear();
    show(() => ({}));
  }));
  show((before) => (Object.keys(before).every((name) => names.includes(name))
    ? before
    : Object.fromEntries(Object.entries(before).filter(([name]) => names.includes(name)))));
  load();
  return () => {
    ends.forEach((end) => end());
    clearTimeout(pause);
    ended = true;
  };
}

/**
 * Calls shown with a channel's latest events, as edited and without deleted ones. Loads them again after a
 * gap, and after joining anew. Returns a function that stops it.
 */
export function followLatest(
  channel: Channel, limit: number, shown: (events: readonly Published[]) => void,
): () => void {
  let all: readonly Published[] = [];
  // Whether the program shows older events before these.
  let continued = false;
  let hasHistory = false;
  // The latest edits and deletions, by mid. A request for the history may miss them.
  const changes = new Map<string | undefined, Partial<Published>>();
  const change = (mid: string, changed: Partial<Published>) => {
    const last = changes.get(mid);
    if (last?.deleted || (last?.rev ?? 0) > (changed.rev ?? Infinity)) return;
    remember(changes, mid, changed);
    if (all.some((event) => event.mid === mid)) show(all);
  };
  const changed = (event: Published): Published => {
    const { deleted, rev = 0, payload } = changes.get(event.mid) ?? {};
    // Simultaneous edits have the same revision, and the last one wins.
    const isNew = rev >= (event.rev || 1) && (rev !== event.rev || payload !== event.payload);
    return deleted || isNew ? { ...event, deleted, rev, payload } : event;
  };
  const show = (messages: readonly Published[]) => {
    const left = messages.map(changed).filter(({ deleted }) => !deleted);
    all = continued ? left : left.slice(-limit);
    shown(all);
  };
  // The mids from before the last request that no page or event has confirmed since.
  let unconfirmed = new Set<string | undefined>();
  let request: object | undefined;
  // Whether the client may have missed so much that only what it loads again can stay.
  let wasAway = true;
  const load = (gap?: Gap, hadLeft = false) => {
    const own = (request = {});
    wasAway ||= hadLeft || (gap?.reason === "away" && !channel.wasBrieflyAway);
    unconfirmed = new Set([...[...unconfirmed].slice(-limit), ...all.map(({ mid }) => mid)]);
    changes.clear();
    const count = continued ? Math.min(MAX_PAGE, limit + all.length) : limit;
    channel.history({ limit: count, deleted: true }).then(({ messages, more }) => {
      if (own !== request) return;
      // The program shows the events before the first one itself.
      const page: Published[] = messages.filter(({ ts }) => !continued || ts >= (all[0]?.ts ?? -Infinity));
      const known = new Set(page.map(({ mid }) => mid));
      const others = all.filter(({ mid }) => !known.has(mid));
      for (const event of others) if (!unconfirmed.has(event.mid)) insert(page, event);
      // A channel without `keep` forgets its oldest events, or all at a restart. Those stay on the screen.
      const keepUntil = more || wasAway || channel.isKept ? -Infinity : messages[0]?.ts ?? Infinity;
      wasAway = false;
      const older = others.filter(({ mid, ts }) => unconfirmed.has(mid) && ts < keepUntil).map(abandon);
      for (const mid of known) unconfirmed.delete(mid);
      hasHistory = true;
      show([...older, ...page]);
    }, () => {}); // The channel has no history, or this member may not read it.
  };
  // After a gap, the latest events may arrive again.
  const received = (event: Published) => {
    if (event.signal) return;
    unconfirmed.delete(event.mid);
    const others = all.filter(({ mid }) => !mid || mid !== event.mid);
    if (hasHistory) insert(others, event);
    else others.push(event);
    show(others);
  };
  let wasLeft = channel.state === "left" || channel.state === "refused";
  const ends = [
    channel.on("*", (_, event) => received(event)),
    // A gateway that was behind delivers an event that its page has lacked.
    channel.on("starling:repeated", (event: Published) => unconfirmed.has(event.mid) && received(event)),
    channel.on("starling:edited", ({ mid, rev, payload }) => change(mid, { rev, payload })),
    channel.on("starling:appended", (piece) => {
      show(all.map((event) => (event.mid === piece.mid ? grow(event, piece) : event)));
    }),
    channel.on("starling:deleted", ({ mid }) => change(mid, { deleted: true })),
    channel.on("gap", (gap) => load(gap)),
    channel.client.on("reset", () => {
      if (channel.client.member) return; // Nobody else can sign in.
      [request, continued, wasLeft] = [undefined, false, true];
      changes.clear();
      show([]);
    }),
    channel.on("starling:history", (before) => {
      continued ||= all.some(({ mid }) => mid === before);
    }),
    channel.onState((state) => {
      if (state === "joined" && wasLeft) load(undefined, true);
      wasLeft = state === "left" || state === "refused" || (wasLeft && state !== "joined");
    }),
  ];
  load();
  return () => {
    request = undefined;
    ends.forEach((end) => end());
  };
}
