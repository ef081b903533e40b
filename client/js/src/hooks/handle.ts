// Functions that stay with one channel and one member, for work that outlasts a component's stay in a room.

import type { Channel } from "../channel/channel.js";
import { ClosedError } from "../base/errors.js";
import { hasHolder, hold } from "./hold.js";
import type { Author } from "../connection/identity.js";
import { type ListOptions, MessageList } from "../messages.js";
import { shared } from "../base/shared.js";
import type { Starling } from "../connection/starling.js";
import type { PresenceMode } from "../base/types.js";

/**
 * Publishes in one channel, also after its component has opened another one or is gone: the channel is
 * joined until the event is sent. After a sign-out, it fails with a ClosedError. Its functions need no `this`.
 */
export interface ChannelHandle<E extends object> extends Pick<Channel<E>, "publish"> {
  /** The channel's name. If it is null, all functions fail. */
  readonly name: string | null;
}

/** Like ChannelHandle, with the functions of a `MessageList` that write. In a thread, `send` stays there. */
export interface RoomHandle<E extends object>
  extends ChannelHandle<E>, Pick<MessageList<E>, "send" | "retry" | "discard" | "edit" | "delete"> {
  /** See `MessageList.watchRelated`. It applies to the list that the component has now, so call it in an effect. */
  watchRelated: MessageList<E>["watchRelated"];
}

/** Calls a function with a message list, and returns its result. */
type WithList<E extends object> = <R>(use: (list: MessageList<E>) => R) => R;

/** Returns how often the client has forgotten its member, counted from the first call. */
export function resetsOf(client: Pick<Starling, "on">): number {
  return shared(client, "resets", () => {
    const resets = { count: 0 };
    client.on("reset", () => (resets.count += 1));
    return resets;
  }).count;
}

/** Returns a function that holds the channel like `hold`, and throws once the current member is gone. */
function entrance<E extends object>(channel: Channel<E> | null, presence: PresenceMode): () => () => void {
  const resets = channel && resetsOf(channel.client);
  return () => {
    if (!channel) throw new Error("no channel: its name is null");
    const { client } = channel;
    if (resets !== resetsOf(client)) throw new ClosedError("the member who began this has signed out");
    // Joining would connect a client that has given up, or was closed while its components stay mounted.
    return client.status.phase === "failed" || hasHolder(channel) ? () => {} : hold(channel, presence);
  };
}

/**
 * Returns the author of a new handle's messages. After a later `connect`, they wait for the token, and fail if
 * that is of another member.
 */
const authorOf = <E extends object>(channel: Channel<E> | null): Author | undefined => (
  channel ? channel.client.getIdentity().author : undefined);

/** Holds a channel until a request has ended. */
async function during<R>(enter: () => () => void, request: () => Promise<R>): Promise<R> {
  const release = enter();
  try {
    return await request();
  } finally {
    release();
  }
}

export function channelHandle<E extends object>(channel: Channel<E> | null, presence: PresenceMode): ChannelHandle<E> {
  const enter = entrance(channel, presence);
  const author = authorOf(channel);
  return {
    name: channel?.name ?? null,
    publish(type, payload, options) {
      const published = during(enter, () => channel!.publish(type, payload, { ...options, progress: { author } }));
      // Programs send cursor positions without waiting for the outcome.
      if (options?.store === false) published.catch(() => {});
      return published;
    },
  };
}

/** Returns a handle that writes with the list that withList provides for each call. */
export function listHandle<E extends object>(
  channel: Channel<E> | null, presence: PresenceMode, withList: WithList<E>,
): RoomHandle<E> {
  const enter = entrance(channel, presence);
  const author = authorOf(channel);
  const now = (use: (list: MessageList<E>) => void) => {
    const release = enter();
    try {
      withList(use);
    } finally {
      release(); // The channel stays joined until its publishes are sent.
    }
  };
  return {
    ...channelHandle(channel, presence),
    send: (type, payload, options) => now((list) => list.send(type, payload, { ...options, author })),
    retry: (item) => now((list) => list.retry(item)),
    discard: (item) => now((list) => list.discard(item)),
    edit: (item, payload) => during(enter, () => withList((list) => list.edit(item, payload))),
    delete: (item) => during(enter, () => withList((list) => list.delete(item))),
    watchRelated: (item, type) => (channel ? withList((list) => list.watchRelated(item, type)) : () => {}),
  };
}

/** Returns, as JSON, the options that decide where and how a message is sent. Lists that agree can swap handles. */
export const placeOf = <E extends object>({ thread, about, types, ordered }: ListOptions<E>): string =>
  JSON.stringify({ thread, about, types, ordered });

/** The lists that components show, each with its place. */
const shownIn = <E extends object>(channel: Channel<E>) =>
  shared(channel, "lists", () => new Map<MessageList<E>, string>());

/** Opens a component's list, in which handles show their messages. Also returns a function that closes it. */
export function showList<E extends object>(channel: Channel<E>, options: ListOptions<E>): [MessageList<E>, () => void] {
  const list = new MessageList(channel, options);
  shownIn(channel).set(list, placeOf(options));
  return [list, () => {
    shownIn(channel).delete(list);
    list.close();
  }];
}

/**
 * Returns a component's handle. It writes with the component's own list, or with another one that shows the
 * place, as after the user has come back. Otherwise it uses a spare list, and the next list shows what is unsent.
 */
export function componentHandle<E extends object>(
  channel: Channel<E> | null, presence: PresenceMode, place: string, own: () => MessageList<E> | undefined,
): RoomHandle<E> {
  return listHandle(channel, presence, (use) => {
    const lists = [...shownIn(channel!)].filter(([, shown]) => shown === place).map(([list]) => list);
    const list = lists.find((each) => each === own()) ?? lists[0];
    if (list) return use(list);
    const spare = new MessageList<E>(channel!, JSON.parse(place));
    try {
      return use(spare);
    } finally {
      spare.close();
    }
  });
}
