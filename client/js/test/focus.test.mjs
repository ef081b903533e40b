// Programs that call connect() often, with a simulated clock.

import assert from "node:assert/strict";
import { test } from "node:test";
import { MessageList } from "@starling/client/messages";
import { outcome, simulate, simulateJoined } from "./lib/simulation.mjs";
import { storageIn } from "./lib/tab.mjs";

const token = (claims) => `e30.${Buffer.from(JSON.stringify({ sub: "ada", ...claims })).toString("base64url")}.x`;

test("a client connects and publishes although connect() comes more often than tokens do", async (t) => {
  const getToken = t.mock.fn(() => new Promise((resolve) => setTimeout(() => resolve(token()), 2_000)));
  const { client, room, tick } = simulate(t, { getToken });
  void room.join();
  const results = [];
  for (let n = 0; n < 60; n++) {
    client.connect();
    results.push(outcome(room.publish("n", n)));
    await tick(500);
  }
  assert.deepEqual(results.slice(0, 45).filter(({ is }) => is !== "resolved"), []);
  assert.ok(getToken.mock.callCount() <= 16, `${getToken.mock.callCount()} calls in 30 s`);
});

test("a publish after connect() is sent when getToken has not answered for 30 seconds", async (t) => {
  const tokens = [token()];
  const { client, room, takes } = await simulateJoined(t, { getToken: () => tokens.pop() ?? new Promise(() => {}) });
  client.connect();
  const result = outcome(room.publish("n", 1));
  await takes(30_001, () => result.is === "resolved");
});

test("connect() does not postpone the renewal of the token that is in use", async (t) => {
  const getToken = () => token({ exp: Date.now() / 1_000 + 600 });
  const { client, conns, tick, takes } = await simulateJoined(t, { getToken });
  for (let n = 0; n < 2; n++) {
    await tick(100_000);
    client.connect();
  }
  await takes(340_000, () => conns.at(-1).last("auth"));
});

test("signals wait for the token for two seconds, and leave room for messages", async (t) => {
  const tokens = [token()];
  const { client, room, tick } = await simulateJoined(t, { getToken: () => tokens.pop() ?? new Promise(() => {}) });
  client.connect();
  const signals = [];
  for (let n = 0; n < 300; n++) {
    signals.push(outcome(room.publish("cursor", n, { store: false })));
    await tick(20);
  }
  const message = outcome(room.publish("n", 1));
  await tick(25_000);
  assert.deepEqual([message.is, new Set(signals.map(({ is }) => is))], ["resolved", new Set(["dropped"])]);
});

test("getToken learns of a forbidden join although connect() shares the call", async (t) => {
  const reasons = [];
  const getToken = ({ reason }) => {
    reasons.push(reason);
    return token();
  };
  const { client, fake, conn, tick } = await simulateJoined(t, { getToken });
  fake.answers.delete("join");
  void client.channel("new").join();
  client.connect();
  conn.error(conn.last("join"), { code: "forbidden" });
  await tick(10);
  assert.deepEqual(reasons, ["connect", "forbidden"]);
});

/** Returns a client whose getToken takes it.ms, and fails with it.fails. sent lists who has published what. */
function signingIn(t) {
  const it = { sub: "ann", ms: 100 };
  const getToken = async () => {
    const { sub, ms, fails, text } = it;
    await new Promise((resolve) => setTimeout(resolve, ms));
    if (fails) throw new Error("offline");
    return text ?? token({ sub });
  };
  const simulation = simulate(t, { getToken, member: undefined });
  const sent = [];
  const accept = simulation.fake.accept.bind(simulation.fake);
  simulation.fake.accept = (socket, request) => {
    const sub = ["ann", "ben"].find((sub) => request.headers["sec-websocket-protocol"].includes(token({ sub })));
    simulation.fake.answers[sub ? "add" : "delete"]("welcome");
    if (!sub) setTimeout(() => socket.close(4001));
    socket.on("message", (text) => {
      const { type, payload } = JSON.parse(text);
      if (type === "publish") sent.push(`${sub}: ${payload.payload}`);
    });
    accept(socket, request);
  };
  void simulation.room.join();
  /** Calls connect() after the changes, and writes the text, if there is one. */
  const step = async (changes, text) => {
    Object.assign(it, changes);
    simulation.client.connect();
    if (text) outcome(simulation.room.publish("message", text));
    await simulation.tick(200);
  };
  return { ...simulation, sent, step };
}

for (const [when, steps, expected] of [
  ["a focus comes before and after the sign-in", [[], [], [], [{ sub: "ben" }, "by ben"], []], ["ben: by ben"]],
  ["the token of a focus overtakes that of the sign-in",
    [[], [{ sub: "ben", ms: 2_000 }, "by ben"], [{ ms: 100 }]], ["ben: by ben"]],
  ["the token of a focus fails before that of the sign-in comes",
    [[], [{ sub: "ben", ms: 2_000 }, "by ben"], [{ ms: 100, fails: true }]], ["ben: by ben"]],
  ["the next member's token overtakes the very first one",
    [[{ ms: 2_000 }, "by ann"], [{ sub: "ben", ms: 100 }, "by ben"]], ["ben: by ben"]],
  ["the previous member's token overtakes that of the sign-in",
    [[], [{ sub: "ben", ms: 2_000 }, "by ben"], [{ sub: "ann", ms: 100 }, "by ann"]], ["ann: by ann"]],
  ["the token of the sign-in fails after that of a focus has come",
    [[], [{ sub: "ben", ms: 2_000, fails: true }, "unknown"], [{ ms: 100, fails: false }, "by ben"]], ["ben: by ben"]],
  ["the previous member has never got a token",
    [[{ fails: true }, "by ann"], [{ sub: "ben", fails: false }, "by ben"]], ["ben: by ben"]],
  ["the previous member has only got an error's text",
    [[{ text: "Unavailable" }, "by ann"], [{ sub: "ben", text: undefined }, "by ben"]], ["ben: by ben"]],
  ["the very first token fails after the sign-in",
    [[{ ms: 2_000, fails: true }, "by ann"], [{ sub: "ben", ms: 100, fails: false }, "by ben"]], ["ben: by ben"]],
  ["a focus comes before the very first token", [[{ ms: 2_000 }, "by ann"], [{ ms: 100 }]], ["ann: by ann"]],
]) {
  test(`messages stay those of their authors if ${when}`, async (t) => {
    const { step, tick, sent } = signingIn(t);
    for (const [changes, text] of steps) await step(changes, text);
    await tick(10_000);
    assert.deepEqual(sent, expected);
  });
}

const ROUTES = { answers: () => token(), fails: () => Promise.reject(new Error("offline")), hangs: () => new Promise(() => {}) };

for (const [how, act, expected] of [
  ["is sent", () => {}, ["sent"]],
  ["fails after connect()", (client) => client.connect(), ["failed"]],
  ["is dropped by close()", (client) => void client.close(), []],
]) {
  test(`a message that was written while getToken had never answered ${how}`, async (t) => {
    let route = ROUTES.fails;
    const { client, room, conns, tick } = simulate(t, { getToken: () => route(), member: undefined });
    outcome(room.join());
    const list = new MessageList(room);
    list.send("message", "hello");
    await tick(5_000);
    route = ROUTES.answers;
    act(client);
    void room.join();
    await tick(20_000);
    assert.deepEqual(list.items.map(({ status }) => status), expected);
    assert.equal(conns.some((conn) => conn.last("publish")), expected[0] === "sent");
  });
}

/** Gives the tab a localStorage. Returns a function that loads the page anew, and joins "room". */
function tab(t) {
  const stored = {};
  globalThis.window = { localStorage: storageIn(() => stored) };
  t.after(() => delete globalThis.window);
  return (options) => {
    t.mock.restoreAll();
    return simulateJoined(t, options);
  };
}

async function shownAfter(reload) {
  const { room, tick } = await reload();
  const list = new MessageList(room);
  await tick(15_000); // The previous page was killed.
  return list.items.map(({ payload, status }) => `${payload} ${status}`);
}

for (const [how, status] of [["answers", "sent"], ["fails", "sent"], ["hangs", "failed"]]) {
  test(`a message that follows connect() survives a reload if getToken ${how}`, async (t) => {
    const reload = tab(t);
    let route = ROUTES.answers;
    const { client, room, fake, tick } = await reload({ getToken: () => route() });
    fake.answers.delete("publish");
    route = ROUTES[how];
    client.connect();
    new MessageList(room).send("message", "hello");
    await tick(5_000);
    assert.deepEqual(await shownAfter(reload), [`hello ${status}`]);
  });
}

for (const [who, options] of [["token", { getToken: ROUTES.answers }], ["member", {}]]) {
  test(`a message survives a reload although no gateway has ever answered a client with a ${who}`, async (t) => {
    const reload = tab(t);
    const { room, fake, tick } = simulate(t, options);
    fake.answers.delete("welcome");
    void room.join();
    new MessageList(room).send("message", "hello");
    await tick(5_000);
    assert.deepEqual(await shownAfter(reload), ["hello sent"]);
  });
}

test("a member who may no longer join still gets the unsent texts after a reload", async (t) => {
  const before = await tab(t)();
  before.fake.answers.delete("publish");
  new MessageList(before.room).send("message", "hello");
  await before.tick();
  t.mock.restoreAll();
  const { room, fake, conns, tick } = simulate(t);
  fake.answers.delete("join");
  const list = new MessageList(room);
  outcome(room.join());
  await tick();
  conns[0].error(conns[0].last("join"), { code: "forbidden", message: "not a member" });
  await tick(10_000);
  assert.deepEqual(list.items.map(({ payload, status }) => `${payload} ${status}`), ["hello failed"]);
});

for (const [how, end] of [["another member's token", () => {}], ["close()", (client) => void client.close()]]) {
  test(`after ${how}, a reload does not give the previous member what followed connect()`, async (t) => {
    const reload = tab(t);
    let sub = "ada";
    const { client, room, fake, tick } = await reload({ getToken: () => token({ sub }), member: undefined });
    fake.answers.delete("welcome");
    sub = "ben";
    client.connect();
    new MessageList(room).send("message", "by ben");
    end(client);
    await tick(5_000);
    assert.deepEqual(await shownAfter(reload), []);
  });
}
