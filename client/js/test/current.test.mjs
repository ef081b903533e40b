// Components act in their current channel, as their current member, and accept a refusal.

import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { after, test } from "node:test";
import { Window } from "happy-dom";

const window = new Window();
const { document, Element, SVGElement } = window;
Object.assign(globalThis, { window, document, Element, SVGElement });
Object.defineProperty(globalThis, "navigator", { value: window.navigator, configurable: true });
after(() => window.close());

const { Activity, createElement: h, StrictMode, useEffect, useLayoutEffect } = await import("react");
const { flushSync } = await import("react-dom");
const { createRoot } = await import("react-dom/client");
const { createApp, nextTick, onMounted, ref } = await import("vue");
const react = await import("@starling/client/react");
const vue = await import("@starling/client/vue");
const { MessageList } = await import("@starling/client/messages");
const { suite } = await import("./lib/suite.mjs");
const { until } = await import("./lib/until.mjs");

const it = suite();
const frames = (type) => it.fake.conns.flatMap((conn) => conn.all(type)).map(({ payload }) => payload);
const published = () => [...new Set(frames("publish").map(({ channel, payload }) => `${payload} in ${channel}`))].sort();
const untilPublished = (want) => until(() => published().length >= want.length, "the messages")
  .finally(() => assert.deepEqual(published(), want));
/** Resolves after the delay with which hooks leave their channels. */
const afterLeaving = () => new Promise((resume) => setTimeout(resume, 150));

function renderer(t, client) {
  const place = document.createElement("div");
  const root = createRoot(place);
  t.after(() => root.unmount());
  const show = (element) => flushSync(() => (
    root.render(h(StrictMode, null, h(react.StarlingProvider, { client }, element)))));
  return { show, text: (want) => until(() => place.textContent === want, `the text ${want}`) };
}

function mount(t, client, setup) {
  const app = createApp({ setup, render: () => "" }).use(vue.StarlingPlugin, client);
  app.mount(document.createElement("div"));
  t.after(() => app.unmount());
}

for (const useSomeEffect of [useEffect, useLayoutEffect]) {
  const which = useSomeEffect === useEffect ? "effect" : "layout effect";
  test(`in React, a child's first ${which} sends to the current channel`, async (t) => {
    const Greeter = ({ name, send, publish }) => useSomeEffect(() => {
      send("message", `send ${name}`);
      publish("message", `publish ${name}`).catch(() => {});
    }, [name]);
    let first;
    function Room({ name }) {
      const { send, items } = react.useMessages(name);
      const { publish } = react.useChannel(name);
      first ??= publish;
      return [h(Greeter, { key: "greeter", name, send, publish }), items.at(-1)?.payload];
    }
    const { show, text } = renderer(t, it.client());
    for (const name of ["a", "b"]) {
      show(h(Room, { name }));
      await text(`send ${name}`);
    }
    await first("message", "late");
    await untilPublished(["late in b", "publish a in a", "publish b in b", "send a in a", "send b in b"]);
  });
}

test("in React, the cleanup of an effect publishes to the channel that it belongs to", async (t) => {
  function Room({ name }) {
    const { publish, state } = react.useChannel(name);
    useEffect(() => () => void publish("message", `bye ${name}`).catch(() => {}), [publish]);
    return `${name} ${state}`;
  }
  const { show, text } = renderer(t, it.client());
  for (const name of ["a", "b"]) {
    show(h(Room, { name }));
    await text(`${name} joined`);
  }
  await untilPublished(["bye a in a"]);
});

test("in Vue, calls go to the current channel in onMounted, and right after a switch", async (t) => {
  const name = ref("a");
  const publishes = [];
  let list, greet;
  mount(t, it.client(), () => {
    list = vue.useMessages(name);
    const { publish } = vue.useChannel(() => `${name.value}2`);
    const { start } = vue.useTyping(name);
    greet = () => {
      start();
      list.send("message", `send ${name.value}`);
      publishes.push(publish("message", `publish ${name.value}`));
    };
    onMounted(greet);
  });
  await until(() => list.items.value[0]?.status === "sent", "the first message");
  name.value = "b";
  greet();
  await untilPublished(["publish a in a2", "publish b in b2", "send a in a", "send b in b"]);
  await Promise.all(publishes);
  assert.deepEqual(list.items.value.map(({ payload }) => payload), ["send b"]);
});

test("in Vue, a list stays when its getters run again with the same result", async (t) => {
  const { client, conn } = await it.joined();
  const props = ref({ room: "room" });
  let list;
  mount(t, client, () => {
    list = vue.useMessages(() => props.value.room, () => ({ presence: props.value.presence }));
  });
  conn.reply(await conn.received("history"), { messages: [{ type: "message", mid: "m-1", ts: 1 }] });
  await until(() => list.items.value.length === 1, "the message");
  props.value = { room: "room" };
  await nextTick();
  assert.equal(list.items.value.length, 1);
});

test("all entry points, in both formats, share their joins and unsent messages", async (t) => {
  const client = it.client();
  const room = client.channel("room");
  const commonJS = createRequire(import.meta.url)("@starling/client/vue");
  const app = createApp({ setup: () => void commonJS.useChannel("room", { presence: "none" }), render: () => "" });
  app.use(commonJS.StarlingPlugin, client).mount(document.createElement("div"));
  await until(() => room.state === "joined", "the join");
  it.fake.answers.delete("publish");
  const list = new MessageList(room);
  list.send("message", "unsent");
  list.close();
  const Room = () => `${react.usePresence("room").members} ${react.useMessages("room").items[0]?.payload}`;
  await renderer(t, client).show(h(Room));
  app.unmount();
  await until(() => room.presence.has("ada"), "the presence");
  await afterLeaving();
  assert.deepEqual([room.state, new MessageList(room).items.length], ["joined", 1]);
});

test("a refusal ends, although components unmount because of it", async (t) => {
  let tokens = 0;
  const client = it.client({ getToken: () => `a.b.${++tokens}` });
  client.on("error", () => {});
  const Composer = () => void react.useTyping("room");
  function Room() {
    const { state } = react.useMessages("room");
    return [state, state === "refused" ? null : h(Composer, { key: "composer" })];
  }
  const { show, text } = renderer(t, client);
  show(h(Room));
  await text("joined");
  const joins = frames("join").length;
  it.current(client).error(null, { code: "forbidden", channel: "room", request: "auth" });
  await text("refused");
  await afterLeaving();
  assert.deepEqual([client.channel("room").state, frames("join").length, tokens], ["refused", joins, 1]);
  await client.channel("room").join();
  await text("joined");
});

test("a refused connection ends, although components mount anew because of it", async (t) => {
  it.fake.refusal = { code: 4001, error: { code: "unauthorized" } };
  const client = it.client();
  client.on("error", () => {});
  const Room = () => react.useChannel("room").state;
  const App = () => h(react.useStatus().phase === "failed" ? "aside" : "main", null, h(Room));
  const { show, text } = renderer(t, client);
  show(h(App));
  await until(() => it.fake.conns.length > 1 && client.status.phase === "failed", "the second failure");
  await afterLeaving();
  assert.deepEqual([it.fake.conns.length, client.status.phase], [2, "failed"]);
  it.fake.refusal = null;
  client.connect();
  await text("joined");
});

test("in Vue, nothing of the previous room or member is left, also before the next rendering", async (t) => {
  const client = it.client({ getToken: () => "a.b.c" });
  const name = ref("room");
  let shown;
  mount(t, client, () => {
    const { state, messages } = vue.useChannel(name, { history: 5 });
    const [{ items }, { members }] = [vue.useMessages(name), vue.usePresence(name)];
    shown = () => `${state.value} ${[messages, items, members].map(({ value }) => value.length)}`;
  });
  for (const change of [() => { name.value = "other"; }, () => void client.close()]) {
    await until(() => shown() === "joined 0,0,1", "the join");
    it.current(client).event("m-1", 1, { channel: name.value });
    await until(() => shown() === "joined 1,1,1", "the message");
    change();
    assert.equal(shown(), "left 0,0,0");
  }
});

test("hooks find a client that the other format provides, and count only the rooms that they name", async (t) => {
  const { client, conn } = await it.joined();
  const [otherReact, otherVue] = ["react", "vue"].map((name) => createRequire(import.meta.url)(`@starling/client/${name}`));
  let found;
  mount(t, client, () => { found = otherVue.useStarling(); });
  assert.equal(found, client);
  const Counts = ({ names }) => JSON.stringify(otherReact.useUnread(names));
  const { show, text } = renderer(t, client);
  show(h(Counts, { names: ["room"] }));
  conn.event("m-1", 1);
  await text('{"room":1}');
  show(h(Counts, { names: [] }));
  await text("{}");
});

for (const stopped of ["closed", "failed"]) {
  test(`mounted components can send right after the connect() of a ${stopped} client`, async (t) => {
    const client = it.client({ getToken: () => "a.b.c" });
    client.on("error", () => {});
    let inReact, inVue;
    mount(t, client, () => { inVue = vue.useChannel("vue"); });
    const { show, text } = renderer(t, client);
    show(h(() => (inReact = react.useMessages("react")).state));
    await text("joined");
    if (stopped === "closed") await client.close();
    else it.current(client).socket.close(1008);
    await until(() => client.status.phase === stopped, stopped);
    client.connect();
    inReact.send("message", "sent");
    await inVue.publish("message", "published");
    await untilPublished(["published in vue", "sent in react"]);
  });
}

test("with whileHidden, the inboxes of React and Vue load in a hidden page", async (t) => {
  const { client } = await it.joined();
  Object.defineProperty(document, "hidden", { value: true, configurable: true });
  t.after(() => delete document.hidden);
  mount(t, client, () => void [vue.useInbox({ limit: 1 }), vue.useInbox({ limit: 2, whileHidden: true })]);
  renderer(t, client).show(h(() => void react.useInbox({ limit: 3, whileHidden: true })));
  const limits = () => [...new Set(frames("inbox").map(({ limit }) => limit))].sort().join();
  await until(() => limits() === "2,3", "the requests");
});

test("React and Vue show the mentions and their sum", async (t) => {
  it.fake.features = ["mentions"];
  const { client, conn } = await it.joined();
  let inVue;
  mount(t, client, () => { inVue = [vue.useInbox().mentions, vue.useMentions().entries]; });
  const { show, text } = renderer(t, client);
  show(h(() => `${react.useInbox().mentions} ${react.useMentions().entries.map(({ mid }) => mid)}`));
  const answered = new Set();
  const replies = { inbox: { channels: [{ channel: "a", unread: 0, mentions: 2, ts: 1 }] }, mentions: { messages: [{ mid: "m-1" }] } };
  await until(() => {
    for (const frame of conn.frames) if (replies[frame.type] && !answered.has(frame)) conn.reply(frame, replies[frame.type]);
    conn.frames.forEach((frame) => answered.add(frame));
    return inVue[0].value === 2 && inVue[1].value.length === 1;
  }, "the answers");
  await text("2 m-1");
});

test("after close(), hooks show nothing of the member, and unmounting one does not connect again", async (t) => {
  const client = it.client({ getToken: () => "a.b.c" });
  const Composer = () => void react.useTyping("room");
  function Room({ composer }) {
    const { items } = react.useMessages("room");
    const { messages } = react.useChannel("room", { history: 5 });
    const { room: unread = 0 } = react.useUnread(["room"]);
    const lengths = [items, messages, react.useInbox().entries, react.useMemberships("room").entries]
      .map(({ length }) => length);
    return [`${lengths} ${unread}`, composer && h(Composer, { key: "composer" })];
  }
  const { show, text } = renderer(t, client);
  show(h(Room, { composer: true }));
  await until(() => frames("inbox").length > 0 && frames("memberships").length > 0, "the requests");
  const conn = it.current(client);
  conn.reply(conn.last("inbox"), { channels: [{ channel: "room", unread: 0, ts: 1 }] });
  conn.reply(conn.last("memberships"), { memberships: [{ member: "ada" }] });
  conn.event("m-1", 1);
  await text("1,1,1,1 1");
  await client.close();
  await text("0,0,0,0 0");
  show(h(Room));
  await afterLeaving();
  assert.equal(client.status.phase, "closed");
});

for (const how of ["has no channel", "is hidden"]) {
  test(`a component that ${how} during a sign-out shows nothing of the member afterwards`, async (t) => {
    const client = it.client({ getToken: () => "a.b.c" });
    const shown = new Set();
    function Room({ name }) {
      const { messages } = react.useChannel(name, { history: 5 });
      const { room: unread = 0 } = react.useUnread(name ? [name] : []);
      const counts = `${messages.length} ${react.useMessages(name).items.length} ${unread}`;
      useLayoutEffect(() => void shown.add(counts));
      return counts;
    }
    const app = (isOn) => (how === "is hidden"
      ? h(Activity, { mode: isOn ? "visible" : "hidden" }, h(Room, { name: "room" }))
      : h(Room, { name: isOn ? "room" : null }));
    const { show, text } = renderer(t, client);
    show(app(true));
    await until(() => client.channel("room").state === "joined", "the join");
    it.current(client).event("m-1", 1);
    await text("1 1 1");
    show(app(false));
    await until(() => client.channel("room").state === "left", "the leave");
    await client.close();
    shown.clear();
    show(app(true));
    await until(() => client.channel("room").state === "joined", "the next join");
    assert.deepEqual([...shown], ["0 0 0"]);
  });
}

test("a component that is mounted in a refused channel loads its messages after a join", async (t) => {
  const { client, channel, conn } = await it.joined();
  client.on("error", () => {});
  conn.error(null, { code: "forbidden", channel: "room", request: "auth" });
  await until(() => channel.state === "refused", "the refusal");
  const Room = () => `${react.useChannel("room", { history: 5 }).messages.length}`;
  const { show, text } = renderer(t, client);
  show(h(Room));
  await channel.join();
  conn.reply(await conn.received("history"), { messages: [{ type: "message", mid: "m-1", ts: 1 }] });
  await text("1");
});
