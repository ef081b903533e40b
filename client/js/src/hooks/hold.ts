// Joins the channels that components use, and leaves them afterwards.

import type { Channel } from "../channel/channel.js";
import { now } from "../base/platform.js";
import { shared } from "../base/shared.js";
import type { PresenceMode } from "../base/types.js";

// Components may unmount and mount again at once, in StrictMode or between two pages, which must
// not leave the channel.
const LEAVE_DELAY_MS = 100;
// Components connect a client that has failed at most once in this time.
const RETRY_MS = 10_000;

/** The components that use a channel. */
interface Users {
  counts: Record<PresenceMode, number>;
  timer?: ReturnType<typeof setTimeout>;
  /** Whether the hooks joined the channel, and must leave it. Otherwise the program did. */
  ours: boolean;
  /** The number of publishes on their way, which leaving would drop. */
  sending: number;
  /** Whether a queue has needed the channel: see `borrow`. */
  isBorrowed?: boolean;
  /** Stops watching the client and the channel. Undefined while nothing uses the channel. */
  end?: () => void;
}

const usersOf = (channel: object) => shared(channel, "users", (): Users => (
  { counts: { full: 0, count: 0, none: 0 }, ours: false, sending: 0 }));

/** Reports whether anything holds a channel. Then it stays joined until the publishes from now are sent, too. */
export const hasHolder = <E extends object>(channel: Channel<E>): boolean => modeOf(usersOf(channel)) !== undefined;

/**
 * Keeps a channel joined until the returned function is called, and its publishes have been sent. After a
 * refusal, only the program or another member joins again: components come and go with the channel's state.
 */
export function hold<E extends object>(held: Channel<E>, presence: PresenceMode = "full"): () => void {
  const channel = held as unknown as Channel;
  const users = usersOf(channel);
  users.end ??= watch(channel, users);
  users.counts[presence] += 1;
  update(channel, users, users.ours && mayConnect(channel));
  let isHeld = true;
  return () => {
    if (!isHeld) return;
    isHeld = false;
    users.counts[presence] -= 1;
    updateSoon(channel, users);
  };
}

export const isStopped = ({ status }: Channel["client"]): boolean => /failed|closed/.test(status.phase);

/**
 * Keeps a channel joined for messages that wait, until the returned function is called. It never connects a
 * client that has stopped. If the program joins the channel meanwhile, it stays joined.
 */
export function borrow(channel: Channel): () => void {
  const users = usersOf(channel);
  users.end ??= watch(channel, users);
  users.isBorrowed = true;
  users.sending += 1;
  let isNeeded = true;
  const join = () => {
    if (!isNeeded || channel.state !== "left" || isStopped(channel.client)) return;
    void channel.join({ presence: modeOf(users) ?? "none" });
    users.ours = true;
  };
  const joinSoon = () => void Promise.resolve().then(join);
  const ends = [channel.onState(joinSoon), channel.client.on("status", joinSoon)];
  join();
  return () => {
    isNeeded = false;
    for (const end of ends) end();
    users.sending -= 1;
    updateSoon(channel, users);
  };
}

/** A page that mounts its components anew after a failure would otherwise connect and fail without end. */
function mayConnect({ client }: Channel): boolean {
  if (client.status.phase !== "failed") return true;
  const retry = shared(client, "retry", () => ({ at: -Infinity }));
  if (now() - retry.at < RETRY_MS) return false;
  retry.at = now();
  return true;
}

function updateSoon(channel: Channel, users: Users): void {
  clearTimeout(users.timer);
  users.timer = setTimeout(() => update(channel, users, false), LEAVE_DELAY_MS);
}

/** Returns the most detailed mode that a component wants, if there is a component. */
const modeOf = ({ counts }: Users) => (["full", "count", "none"] as const).find((mode) => counts[mode] > 0);

function watch(channel: Channel, users: Users): () => void {
  const { client } = channel;
  let hasRestarted = false;
  const join = () => {
    hasRestarted = false;
    if (!users.end || isStopped(client)) return;
    users.ours ||= channel.state === "left";
    if (users.ours && channel.state === "refused") void channel.leave();
    update(channel, users, true);
  };
  // The program may join the channel itself, right after connect().
  const joinSoon = () => void Promise.resolve().then(join);
  let wasStopped = isStopped(client);
  users.ours = channel.state === "left";
  const ends = [
    client.on("status", () => {
      if (wasStopped && !isStopped(client)) {
        hasRestarted = true;
        joinSoon();
      }
      wasStopped = isStopped(client);
    }),
    client.on("reset", joinSoon),
    channel.on("starling:join", () => {
      if (users.isBorrowed && !modeOf(users)) users.ours = false;
    }),
    channel.on("starling:request", () => hasRestarted && join()),
    channel.on("starling:publish", (published: Promise<unknown>) => {
      users.sending += 1;
      const ended = () => {
        if (--users.sending === 0 && !modeOf(users)) updateSoon(channel, users);
      };
      published.then(ended, ended);
    }),
  ];
  return () => ends.forEach((end) => end());
}

/**
 * Joins with the most detailed mode that a component wants, or leaves if there is no component. Without
 * mayEnter, a channel that was left stays so: joining it would connect a client that was closed.
 */
function update(channel: Channel, users: Users, mayEnter: boolean): void {
  clearTimeout(users.timer);
  const presence = modeOf(users);
  if (presence) {
    const { state } = channel;
    if (users.ours && state !== "refused" && (mayEnter || state !== "left")) void channel.join({ presence });
  } else if (users.sending === 0) {
    users.end?.();
    users.end = users.isBorrowed = undefined;
    if (users.ours) void channel.leave();
  }
}
