// Unit tests of small parts.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Backoff } from "../build/connection/connector.js";
import { Emitter, Receiver } from "../build/base/emitter.js";
import { RefusedError } from "../build/base/errors.js";
import { Queue } from "../build/connection/queue.js";
import { Tokens } from "../build/connection/token.js";
import { Typing } from "../build/channel/typing.js";

test("the backoff doubles up to 30 s, on top of the minimum", () => {
  const longest = new Backoff(() => 1);
  assert.deepEqual(
    Array.from({ length: 7 }, () => longest._next()), [1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000],
  );
  assert.equal(longest._attempt, 7);
  longest._reset();
  assert.equal(longest._next(500), 1_500);
  assert.equal(new Backoff(() => 0)._next(700), 700);
});

test("the latest message ids are remembered", () => {
  const receiver = new Receiver();
  const areNew = (...mids) => mids.map((mid) => receiver._isNew(mid));
  assert.deepEqual(areNew("a", "a", "b"), [true, false, true]);
  for (let n = 0; n < 9_999; n += 1) receiver._isNew(n);
  assert.deepEqual(areNew("b", "a", "b"), [false, true, true]);
});

test("typing ends with its channel", (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const sent = [];
  const typing = new Typing((active) => sent.push(active));
  typing.start(10_000);
  typing._reset();
  t.mock.timers.tick(20_000);
  assert.deepEqual([sent, typing.active], [[true], false]);
});

test("a listener can remove itself, and one that throws does not stop the others", (t) => {
  const emitter = new Emitter();
  const said = [];
  const tasks = [];
  const { queueMicrotask } = globalThis;
  globalThis.queueMicrotask = (task) => tasks.push(task);
  t.after(() => { globalThis.queueMicrotask = queueMicrotask; });
  const end = emitter.on("x", () => {
    said.push("first");
    end();
    throw new Error("on purpose");
  });
  emitter.on("x", () => said.push("second"));
  emitter._emit("x");
  emitter._emit("x");
  assert.equal(tasks.length, 1);
  assert.throws(tasks[0], /on purpose/, "the error becomes an uncaught exception");
  assert.deepEqual(said, ["first", "second", "second"]);
});

const jwt = (claims) => ["e30", Buffer.from(JSON.stringify(claims)).toString("base64url"), "x"].join(".");

test("renewal is due a minute before expiry, or after 80% of a short lifetime", async () => {
  const due = async (exp, now) => {
    const tokens = new Tokens({ getToken: () => jwt({ exp }) });
    await tokens._renew("connect");
    return tokens._dueIn(now);
  };
  assert.equal(await due(10_000, 0), 9_940_000);
  assert.equal(await due(100, 0), 80_000);
  assert.equal(await due(100, 200_000), 0);
  assert.equal(await due(undefined, 0), undefined);
});

test("an invalid token is an error with a cause", async () => {
  const fail = () => { throw new Error("logged out"); };
  for (const getToken of [() => "", fail, async () => fail()]) {
    await assert.rejects(
      new Tokens({ getToken })._current(), { name: "TokenError", code: "token", message: /getToken failed: / },
    );
  }
});

test("a timeout has the last refusal as its cause", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const refusal = new RefusedError({ code: "unavailable", retryAfterMs: 60_000 });
  const connection = { _open: true, _welcome: { maxMessageBytes: 1_000 }, _request: () => Promise.reject(refusal) };
  const answer = new Queue()._add({ _type: "unread", _via: () => connection }, {});
  const timedOut = assert.rejects(answer, { code: "timeout", cause: refusal });
  await new Promise((resume) => setImmediate(resume));
  t.mock.timers.tick(100_000);
  await timedOut;
});
