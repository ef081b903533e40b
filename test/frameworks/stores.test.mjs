// The stores that the manual names.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { runInNewContext } from "node:vm";
import { MessageList } from "@starling/client/messages";
import { hold, roomHandle } from "@starling/client/sharing";
import { createPinia, defineStore } from "pinia";
import { get, readable } from "svelte/store";
import { computed, ref } from "vue";
import { suite } from "../../client/js/test/lib/suite.mjs";
import { until } from "../../client/js/test/lib/until.mjs";

const it = suite();
const guide = readFileSync(new URL("../../docs/javascript/svelte.md", import.meta.url), "utf8");

/** Returns the manual's function for Svelte, as printed there. A page has a document among its globals. */
function svelteStore(globals) {
  const [, code] = /^export const messages = (.*?)^```/ms.exec(guide);
  return runInNewContext(code, { hold, MessageList, readable, ...globals });
}

test("the Svelte store joins, shows old, new and own messages, and leaves with its last subscriber", async () => {
  const client = it.client();
  const room = client.channel("room");
  const chat = svelteStore({ document: {} })(room);
  let shown;
  const unsubscribe = chat.subscribe(({ items }) => {
    shown = items.map(({ payload, status }) => `${payload} ${status}`).join();
  });
  await until(() => room.state === "joined", "the join");
  const conn = it.current(client);
  conn.reply(await conn.received("history"), { messages: [{ type: "message", mid: "old", ts: 1, payload: "old" }] });
  await until(() => shown === "old sent", "the history");
  conn.event("new", "new");
  await until(() => shown === "old sent,new sent", "the event");
  get(chat).send("message", "own");
  assert.equal(shown, "old sent,new sent,own sending");
  await until(() => shown === "old sent,new sent,own sent", "the reply");
  unsubscribe();
  await conn.received("leave");
  assert.equal(room.state, "left");
});

test("a room stays joined while any Svelte store shows it, and a handle still sends afterwards", async () => {
  const client = it.client();
  const [room, marker] = [client.channel("room"), client.channel("marker")];
  const messages = svelteStore({ document: {} });
  const chat = messages(room);
  const [closeChat, closeThread, closeMarker] = [chat, messages(room, { thread: "m-1" }), messages(marker)]
    .map((store) => store.subscribe(() => {}));
  await until(() => room.state === "joined" && marker.state === "joined", "the joins");
  const conn = it.current(client);
  closeThread();
  closeMarker();
  await until(() => marker.state === "left", "a later leave");
  conn.event("new", "new");
  await until(() => get(chat).items.length === 1, "the message");

  const handle = roomHandle(room, get(chat));
  closeChat();
  await until(() => room.state === "left", "the leave");
  handle.send("message", "late");
  assert.equal((await conn.received("publish")).payload.channel, "room");
  await until(() => room.state === "left", "the second leave");
});

test("the Svelte store does not connect on a server", () => {
  const client = it.client();
  const { items } = get(svelteStore()(client.channel("room")));
  assert.deepEqual([items, client.status.phase], [[], "idle"]);
});

for (const [kind, define] of Object.entries({
  options: (client) => ({ state: () => ({ client, room: client.channel("room"), texts: [] }) }),
  "a setup function": (client) => () => ({ client: ref(client), room: ref(client.channel("room")), texts: ref([]) }),
})) {
  test(`a Pinia store with ${kind} holds a client and a channel, and shows what a listener copies`, async () => {
    const store = defineStore("chat", define(it.client()))(createPinia());
    const shown = computed(() => store.texts.join());
    let changes = 0;
    // It walks through the whole state.
    store.$subscribe(() => { changes += 1; }, { flush: "sync" });
    store.room.on("message", (text) => store.texts.push(text));
    await store.room.join();
    assert.equal(shown.value, "");
    const conn = it.current(store.client);
    await store.room.publish("message", "own");
    assert.equal(conn.last("publish").payload.payload, "own");
    const before = changes;
    conn.event("other", "hello");
    await until(() => shown.value === "hello", "the event");
    assert.ok(changes > before);
    await store.client.close();
    assert.deepEqual([store.client.status.phase, store.room.state], ["closed", "left"]);
  });
}
