// Joins the channels that components use, and leaves them afterwards.

import type { Channel } from "./channel.js";
import type { PresenceMode } from "./types.js";

// Components may unmount and mount again at once, in StrictMode or between two pages, which must
// not leave the channel.
const LEAVE_DELAY_MS = 100;

/** The components that use a channel. */
interface Users {
  counts: Record<PresenceMode, number>;
  timer: ReturnType<typeof setTimeout> | undefined;
  /** Whether the hooks joined the channel, and must leave it. Otherwise the program did. */
  ours: boolean;
  /** The number of publishes on their way, which leaving would drop. */
  sending: number;
  /** Stops watching the client and the channel. */
  end: () => void;
}

const channelUsers = new WeakMap<object, Users>();

/** Keeps a channel joined until the returned function is called, and its publishes have been sent. */
export function hold(channel: Channel, presence: PresenceMode): () => void {
  const users = channelUsers.get(channel) ?? newUsers(channel);
  const { counts } = users;
  counts[presence] += 1;
  update(channel, users);
  return () => {
    counts[presence] -= 1;
    updateSoon(channel, users);
  };
}

function updateSoon(channel: Channel, users: Users): void {
  clearTimeout(users.timer);
  users.timer = setTimeout(() => update(channel, users), LEAVE_DELAY_MS);
}

/** Returns the most detailed mode that a component wants, if there is a component. */
const modeOf = ({ counts }: Users) => (["full", "count", "none"] as const).find((mode) => counts[mode] > 0);

function newUsers(channel: Channel): Users {
  let stopped = false;
  const endStatus = channel.client.on("status", ({ phase }) => {
    const wasStopped = stopped;
    stopped = phase === "failed" || phase === "closed";
    if (!wasStopped || stopped) return;
    // The client has left all channels. The program may join this one again after connect().
    void Promise.resolve().then(() => {
      if (channelUsers.get(channel) !== users) return;
      users.ours ||= channel.state === "left";
      update(channel, users);
    });
  });
  const endPublish = channel.on("starling:publish", (published: Promise<unknown>) => {
    users.sending += 1;
    const ended = () => {
      if (--users.sending === 0 && !modeOf(users)) updateSoon(channel, users);
    };
    published.then(ended, ended);
  });
  const end = () => {
    endStatus();
    endPublish();
  };
  const users: Users = {
    counts: { full: 0, count: 0, none: 0 }, timer: undefined, ours: channel.state === "left", sending: 0, end,
  };
  channelUsers.set(channel, users);
  return users;
}

/** Joins with the most detailed mode that a component wants, or leaves if there is no component. */
function update(channel: Channel, users: Users): void {
  const { timer, ours, sending, end } = users;
  clearTimeout(timer);
  const presence = modeOf(users);
  if (!presence) {
    if (sending > 0) return;
    channelUsers.delete(channel);
    end();
  }
  if (!ours) return;
  if (!presence) void channel.leave();
  else void channel.join({ presence });
}
