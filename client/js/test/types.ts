// What TypeScript must accept and reject. It is compiled with the package, but never run.

import { type Channel, RefusedError, Starling, type Status } from "@starling/client";
import { fileAddress, uploadFile } from "@starling/client/files";
import { Inbox } from "@starling/client/inbox";
import { Memberships } from "@starling/client/memberships";
import { type Item, MessageList } from "@starling/client/messages";
import { StarlingProvider, useChannel, useDirect, useMessages, usePresence, useSeen } from "@starling/client/react";
import { Mentions } from "@starling/client/mentions";
import { Search } from "@starling/client/search";
import { hold, holdInbox, roomHandle } from "@starling/client/sharing";
import * as vue from "@starling/client/vue";
import { createApp } from "vue";

interface Chat {
  message: { text: string };
  cursor: [x: number, y: number];
}

const client = new Starling<Chat>(
  "wss://example.com/ws", { getToken: async ({ signal }) => (await fetch("/token", { signal })).text() },
);
const room: Channel<Chat> = client.channel("room");
const other: Channel<{ n: number }> = client.channel<{ n: number }>("other");

room.on("message", ({ text }, { from, mid }) => void [text.length, from?.length, mid?.length]);
room.on("*", (payload, { type }) => void [payload, type.length]);
room.on("gap", ({ reason, refill }) => reason === "away" && refill);
room.on("starling:edited", ({ mid, rev, payload, by }) => void [mid.length, rev.toFixed(), payload, by?.length]);
room.on("starling:deleted", ({ mid, at }) => void [mid.length, at.toFixed()]);
void room.edit("m-1", { text: "hello" }).then(({ rev }) => rev.toFixed());
const results = [room.publish("cursor", [1, 2]), room.edit("m-1", [1, 2]), room.markRead("m-1")];
void Promise.all(results).then((list) => list.some(({ partial }) => partial));
void room.publish("cursor", [1, 2], { store: false, latest: "cursor" });
void client.unread(["room"]).then(({ unread, read }) => (unread["room"] ?? 0) > 0 && read["room"]);
void room.join({ history: 50 });
void room.join({ data: { name: "Ada" } }).then(() => room.update({ name: "Ada", status: "away" }));
const name: string = room.presence.data.get("ada")?.name;
void name.length;
void room.history({ before: "m-1", limit: 10 }).then(({ messages, more }) => more && messages[0]?.mid);
room.presence.on("change", ({ joined }) => joined.length);
client.on("status", (status: Status) => status.phase === "online");
client.on("error", (err) => (err instanceof RefusedError ? err.retryAfterMs : err.code));
void room.publish("message", { text: "hello" });
void room.publish("cursor", [1, 2], { except: "none" });
void other.publish("n", 1);

const told = new Starling<Chat, { notice: { text: string } }>("/ws");
told.direct.on("notice", ({ text }, { mid, from }) => void [text.length, mid?.length, from?.length]);
told.direct.on("*", (payload, { type }) => void [payload, type.length]);
told.channel("room").on("message", ({ text }) => text);
client.direct.on("anything", (payload) => payload.anything);
// @ts-expect-error: a direct event has no channel
told.direct.on("notice", (payload, { channel }) => channel);
// @ts-expect-error: unknown direct event
told.direct.on("message", () => {});

// @ts-expect-error: unknown event
void room.publish("massage", { text: "hello" });
// @ts-expect-error: wrong payload
void room.publish("message", { txt: "hello" });
// @ts-expect-error: wrong payload
void room.edit("m-1", { txt: "hello" });
// @ts-expect-error: wrong payload
room.on("message", (payload: number) => payload);
// @ts-expect-error: unknown mode
void room.join({ presence: "some" });
// @ts-expect-error: internal fields have no types
room._subscribe;

export function Component(): string {
  const { messages, publish, state } = useChannel<Chat>(
    "room", { history: 50, on: { message: ({ text }) => text, gap: ({ awayMs }) => awayMs } },
  );
  void publish("message", { text: `${state} ${messages[0]?.from}` }).then(({ partial }) => partial);
  useDirect<{ notice: { text: string } }>({ notice: ({ text }) => text.length });
  StarlingProvider({ client: told });
  const { members, data } = usePresence("room");
  return members.map((id) => data.get(id)?.name ?? id).join();
}

const untyped = new Starling("/ws");
untyped.channel("any").on("thing", (payload) => payload.anything);

interface Forum extends Chat {
  reaction: { mid: string; emoji: string };
}
const forum: Channel<Forum> = client.channel<Forum>("forum");
const list = new MessageList(forum, { limit: 20, types: ["message"], about: { reaction: "mid" } });
list.on("change", () => list.items.length);
list.send("message", { text: "hello" });
for (const item of list.items) {
  if (item.type === "message" && !item.deleted) void list.edit(item, { text: item.payload.text.trim() });
  if (item.status === "failed") list.retry(item);
  const reactions: readonly Item[] = item.related;
  void reactions.length;
}
// @ts-expect-error: wrong payload
list.send("message", "hello");
// @ts-expect-error: a deleted message has no payload
if (list.items[0]?.type === "message") list.items[0].payload.text;
// @ts-expect-error: unknown field
new MessageList(forum, { about: { reaction: "message" } });

export function Messages(): string {
  const { items, send, loadOlder, more } = useMessages<Forum>("forum", { about: { reaction: "mid" } });
  if (more) void loadOlder();
  const start: { current: HTMLLIElement | null } = useSeen(loadOlder);
  void start;
  send("message", { text: "hello" });
  const { room: handle } = useMessages<Forum>("forum");
  handle.send("message", { text: `${handle.name}` });
  // @ts-expect-error: wrong payload
  handle.send("message", "hello");
  // @ts-expect-error: wrong payload
  void useChannel<Forum>("forum").room.publish("message", "hello");
  return items.map(({ from, status }) => `${from} ${status}`).join();
}

const thread = new MessageList(forum, { thread: "m-1", related: 20, around: "m-2" });
thread.send("reaction", { mid: "m-2", emoji: "+" }, { about: "m-2" });
if (thread.newer) void thread.loadNewer();
void new Memberships(forum).seenBy(thread.items[0]!).join();
for (const { last } of new Inbox(client).entries) void (last?.type === "message" && last.payload.text);
for (const { type, payload, channel, mid, about, unread } of new Mentions(client).entries) {
  if (unread && type === "message" && payload.text) void client.channel(channel).markRead(mid, { about });
}
for (const { type, payload, mid } of new Search(client, "a").entries) void (type === "message" && payload.text + mid);
void uploadFile(forum, new Blob([]), { onProgress: (fraction) => fraction.toFixed() })
  .then((file) => fileAddress(forum, file)).then(({ url }) => url.length);
// @ts-expect-error: not a feature
void forum.offers("about");

hold(forum)();
roomHandle(forum, thread).send("message", { text: "hello" });
void holdInbox(client)[0].entries[0]?.last?.type;

createApp({}).use(vue.StarlingPlugin, told);
export function setup(): void {
  const { items, send } = vue.useMessages<Forum>(() => "forum", () => ({ related: 20 }));
  send("message", { text: `${items.value[0]?.counts?.["reaction"]}` });
  // @ts-expect-error: wrong payload
  send("message", "hello");
  // @ts-expect-error: wrong payload
  vue.useMessages<Forum>("forum").room.value.send("message", "hello");
  vue.useChannel("room").publish("anything", vue.useInbox().entries.value[0]?.last?.payload.anything);
  // @ts-expect-error: it may have no error
  vue.useInbox().error.value.code;
}
