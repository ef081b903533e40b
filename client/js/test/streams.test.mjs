// How the SSE transport replaces its streams, with scripted responses and a simulated clock.

import assert from "node:assert/strict";
import { test } from "node:test";
import { sse } from "@starling/client/sse";
import { mockClock } from "./lib/clock.mjs";

const WELCOME = { connId: "c", memberId: "ada", gateway: "a", heartbeatMs: 25_000 };

/** A request of the transport, which the test answers. */
class Stream {
  #controller;
  #respond;
  #body = new ReadableStream({ start: (controller) => { this.#controller = controller; } });

  constructor(url, { headers, signal }) {
    Object.assign(this, { url, headers, signal });
    this.response = new Promise((resolve, reject) => {
      this.#respond = resolve;
      signal.onabort = () => {
        reject(signal.reason);
        this.#controller.error(signal.reason);
      };
    });
  }

  query(name) { return this.url.searchParams.getAll(name); }

  refuse(status, code) { this.#respond(new Response(JSON.stringify({ code, detail: "no" }), { status })); }

  write(bytes) {
    if (!this.#body.locked) this.#respond({ ok: true, body: this.#body });
    this.#controller.enqueue(Buffer.from(bytes));
  }

  send(type, payload, more) { this.write(`data: ${JSON.stringify({ type, payload, ...more })}\n\n`); }

  /** Sends the welcome, and confirms channels. */
  accept(channels = this.query("channel")) {
    this.send("welcome", WELCOME);
    for (const channel of channels) this.send("starling:joined", { channel });
  }

  end() { this.#controller.close(); }
}

/** Dials, and waits for the first request. */
async function dialed(t, target) {
  const clock = mockClock(t);
  t.mock.method(Math, "random", () => 0.5);
  const [streams, frames, closed] = [[], [], []];
  const fetch = (...request) => streams[streams.push(new Stream(...request)) - 1].response;
  const transport = sse({ fetch })(
    { url: new URL("http://gateway/ws"), session: "s", ...target },
    (text) => frames.push(JSON.parse(text)), (code) => closed.push(code),
  );
  const send = (type, id, payload) => transport.send(JSON.stringify({ type, id, payload }));
  await clock.tick(1);
  return {
    ...clock, transport, streams, frames, closed, send,
    /** Sends a request, and returns the stream that it causes. */
    async change(...request) {
      const { length } = streams;
      send(...request);
      await clock.takes(5, () => streams.length === length + 1);
      return streams.at(-1);
    },
    /** Returns the frames since the last call, as "type id code" or "type mid". */
    async got() {
      await clock.tick();
      return frames.splice(0).map(({ type, id, mid, payload }) => [type, id ?? mid, payload?.code].join(" ").trim());
    },
  };
}

/** Returns a transport that has joined the channel "room" with the stream `current`. */
async function joined(t) {
  const it = await dialed(t);
  it.streams[0].accept();
  const current = await it.change("join", 1, { channel: "room" });
  current.accept();
  assert.deepEqual(await it.got(), ["welcome", "reply 1"]);
  await it.tick(1_000);
  return { ...it, current };
}

test("the request has the token, and keeps the path and query of the URL", async (t) => {
  const [{ url, headers }] = (await dialed(t, { url: new URL("https://gateway/app/ws?v=1"), token: "a.b.c" })).streams;
  assert.equal(url.href, "https://gateway/app/v1/events?v=1&session=s");
  assert.deepEqual(headers, { Authorization: "Bearer a.b.c" });
});

test("an anonymous request has the member and no token", async (t) => {
  const [{ url, headers }] = (await dialed(t, { member: "ada" })).streams;
  assert.deepEqual([url.href, headers], ["http://gateway/v1/events?member=ada&session=s", {}]);
});

test("each stream has the presence modes and data of all channels", async (t) => {
  const { current, send, change, frames, got } = await joined(t);
  const fields = (stream) => ["channel", "presence", "data"].map((name) => stream.query(name).join("|"));
  assert.deepEqual(fields(current), ["room", "full", ""]);
  send("join", 2, { channel: "other", data: 1 });
  const both = ["room|other", "full|count"];
  assert.deepEqual(fields(await change("join", 3, { channel: "other", presence: "count" })), [...both, "|1"]);
  assert.deepEqual(fields(await change("update", 4, { channel: "room", data: 2 })), [...both, "2|1"]);
  assert.deepEqual(frames[0].payload, { data: 2 });
  assert.deepEqual(fields(await change("leave", 5, { channel: "room" })), ["other", "count", "1"]);
  assert.deepEqual(await got(), ["reply 4", "reply 5"]);
});

test("other requests are refused, and frames without an id are dropped", async (t) => {
  const { send, got } = await joined(t);
  send("publish", 2, { channel: "room" });
  send("auth", 3, {});
  send("update", 4, { channel: "unknown" });
  send("typing", undefined, { channel: "room" });
  assert.deepEqual(await got(), ["error 2 forbidden", "error 3 unknown_type", "error 4 forbidden"]);
});

test("pings are answered until the stream is silent for two heartbeats", async (t) => {
  const { current, send, tick, got } = await joined(t);
  current.write(": heartbeat\n\n");
  for (const [ms, want] of [[49_999, ["pong"]], [1, []]]) {
    await tick(ms);
    send("ping", undefined, {});
    assert.deepEqual(await got(), want);
  }
});

test("events may be split anywhere", async (t) => {
  const { current, frames, tick } = await joined(t);
  const event = 'id: 1\ndata: {"type":"n","mid":"m-1",\ndata: "payload":"é😀"}\n\n';
  for (const byte of Buffer.from(event)) current.write([byte]);
  await tick();
  assert.deepEqual(frames, [{ type: "n", mid: "m-1", payload: "é😀" }]);
});

for (const [status, code] of [[401, 4001], [404, 1008], [429, 1013], [500, 1013]]) {
  test(`status ${status} for the first stream closes with ${code}`, async (t) => {
    const { streams, closed, got } = await dialed(t);
    streams[0].refuse(status, "why");
    assert.deepEqual([await got(), closed], [["error  why"], [code]]);
  });
}

test("the transport closes if its first stream ends before the welcome", async (t) => {
  const { streams: [first], closed, tick } = await dialed(t);
  first.write(": hello\n\n");
  first.end();
  await tick();
  assert.deepEqual(closed, [1006]);
});

for (const [code, end] of [
  [1006, (stream) => stream.end()], [4001, (stream) => stream.send("starling:close", { code: 4001 })],
]) {
  test(`the transport closes with ${code} if the current stream does, but not if the next one does`, async (t) => {
    const { current, change, closed, tick } = await joined(t);
    const next = await change("join", 2, { channel: "other" });
    next.accept([]);
    end(next);
    await tick();
    assert.deepEqual(closed, []);
    end(current);
    await tick();
    assert.deepEqual(closed, [code]);
  });
}

test("a new stream that breaks is tried again after a second", async (t) => {
  const { streams, change, takes } = await joined(t);
  const next = await change("join", 2, { channel: "other" });
  next.accept([]);
  next.end();
  await takes(1_000, () => streams.at(-1) !== next);
});

for (const [status, attempts] of [[403, 1], [500, 1], [429, 5], [503, 5]]) {
  test(`status ${status} fails only the new join, after ${attempts} of 5 attempts`, async (t) => {
    const { current, streams, change, closed, tick, takes, got } = await joined(t);
    for (const id of [2, 3]) {
      await change("join", id, { channel: `new-${id}` });
      assert.deepEqual(streams.at(-1).query("channel"), ["room", `new-${id}`]);
      for (let n = 1; n < attempts; n += 1) {
        const { length } = streams;
        streams.at(-1).refuse(status, "why");
        await takes(150, () => streams.length > length);
      }
      streams.at(-1).refuse(status, "why");
      assert.deepEqual(await got(), [`error ${id} why`]);
    }
    await tick(5_000);
    assert.deepEqual([streams.length, closed, current.signal.aborted], [2 + 2 * attempts, [], false]);
  });
}

test("a stream does not answer a join that was repeated after its request", async (t) => {
  const { streams, send, change, tick, got } = await joined(t);
  for (const [id, answer] of [[2, (stream) => stream.refuse(403)], [4, (stream) => stream.accept()]]) {
    const outdated = await change("join", id, { channel: "other" });
    send("join", id + 1, { channel: "other", presence: "none" });
    answer(outdated);
    assert.deepEqual(await got(), []);
    await tick(5);
    streams.at(-1).accept();
    assert.deepEqual(await got(), [`reply ${id + 1}`]);
  }
});

test("a stream replaces the current one when it has all channels, after an overlap", async (t) => {
  const { current, streams, change, closed, tick, takes } = await joined(t);
  const outdated = await change("join", 2, { channel: "a" });
  const next = await change("join", 3, { channel: "b" });
  assert.ok(outdated.signal.aborted);
  next.accept(["room", "a"]);
  await tick(5_000);
  next.send("starling:joined", { channel: "b" });
  await takes(1_000, () => current.signal.aborted);
  await tick(5_000);
  assert.deepEqual([streams.map(({ signal }) => signal.aborted), closed], [[true, true, true, false], []]);
});

test("a stream without channels stays open, and replaces the current one at its welcome", async (t) => {
  const { streams, change, tick, takes } = await dialed(t);
  streams[0].accept();
  await tick(5_000);
  assert.ok(!streams[0].signal.aborted);
  (await change("leave", 1, { channel: "room" })).accept();
  await takes(1_000, () => streams[0].signal.aborted);
});

test("events come from all streams, and presence from the newest one with a snapshot", async (t) => {
  const { current, change, got } = await joined(t);
  const passed = (stream) => {
    stream.send("presence:join", { channel: "room" });
    stream.send("n", null, { channel: "room", mid: "m-1" });
    stream.send("starling:deleted", { channel: "room", mid: "m-1" });
    stream.send("gap", { channel: "room" });
    return got();
  };
  const events = ["n m-1", "starling:deleted", "gap"];
  const next = await change("leave", 2, { channel: "other" });
  next.accept([]);
  next.send("presence:count", { channel: "room" });
  await got();
  assert.deepEqual(await passed(current), ["presence:join", ...events]);
  next.send("presence:snapshot", { channel: "room" });
  assert.deepEqual(await got(), ["presence:snapshot"]);
  assert.deepEqual(await passed(current), events);
  next.send("starling:joined", { channel: "room" });
  assert.deepEqual(await passed(next), ["presence:join", ...events]);
  assert.deepEqual(await passed(current), events);
});

test("a change of the presence mode continues after the channel's last offset", async (t) => {
  const { current, change, tick } = await joined(t);
  const first = await change("join", 2, { channel: "room", limit: 5 });
  first.send("starling:joined", { channel: "room", offset: "o-1" });
  first.send("typing", { channel: "room" });
  current.send("n", 1, { channel: "unknown", mid: "m-1", offset: "o-9" });
  await tick();
  const second = await change("join", 3, { channel: "room", presence: "none" });
  assert.deepEqual(second.query("lastEventId"), ["o-1"]);
  second.send("starling:position", { channel: "room", offset: "o-2" });
  await tick();
  assert.deepEqual((await change("join", 4, { channel: "room" })).query("lastEventId"), ["o-2"]);
});

test("the offsets of many channels fit through proxies", async (t) => {
  const { send, change } = await joined(t);
  const offsets = Array.from({ length: 200 }, (_, i) => `${i}`.padEnd(95, "x"));
  const resume = async (from, to) => {
    for (let i = from; i < to - 1; i += 1) send("join", 2 + i, { channel: `chat:${i}`, after: offsets[i] });
    const stream = await change("join", 1 + to, { channel: `chat:${to - 1}`, after: offsets[to - 1] });
    const header = stream.headers["Last-Event-ID"];
    assert.ok(stream.url.href.length < 8_100 && header.length < 8_100);
    return `${header},${stream.query("moreOffsets")}`.split(",");
  };
  assert.deepEqual(await resume(0, 99), ["", ...offsets.slice(0, 99)]);
  const some = await resume(99, 150);
  assert.deepEqual([some.length, some[99], some.at(-1)], [151, offsets[98], "-"]);
});

test("close() aborts all streams, and nothing follows", async (t) => {
  const { transport, streams, send, change, closed, timers, tick, got } = await joined(t);
  (await change("join", 2, { channel: "a" })).accept();
  await change("join", 3, { channel: "b" });
  await got();
  send("leave", 4, { channel: "a" });
  streams[2].send("n", 1, { mid: "m-1" });
  transport.close();
  transport.close();
  assert.deepEqual([await got(), closed, timers.size], [[], [1000], 0]);
  send("join", 5, { channel: "c" });
  await tick(5_000);
  assert.deepEqual(streams.map(({ signal }) => signal.aborted), [true, true, true, true]);
});

test("a new stream reports permissions that differ from those of the previous one", async (t) => {
  const { change, got } = await joined(t);
  for (const [allow, frames] of [[["join"], ["starling:allowed"]], [["join"], []], [undefined, ["starling:allowed"]]]) {
    const next = await change("leave", 2, { channel: "other" });
    next.accept([]);
    await got();
    next.send("starling:joined", { channel: "room", allow });
    assert.deepEqual(await got(), frames);
  }
});
