// Tokens in the handshake, and their renewal.

import assert from "node:assert/strict";
import { test } from "node:test";
import { inspect } from "node:util";
import { outboxOf } from "@starling/client/sharing";
import { simulate } from "./lib/simulation.mjs";
import { suite } from "./lib/suite.mjs";
import { until } from "./lib/until.mjs";

const it = suite();
const jwt = (claims) => ["e30", Buffer.from(JSON.stringify(claims)).toString("base64url"), "x"].join(".");
const inSeconds = (s) => Date.now() / 1000 + s;

/** A getToken that returns numbered tokens and records its calls. */
function source(lifetime = 3_600) {
  const reasons = [];
  const getToken = async ({ reason }) => {
    reasons.push(reason);
    return jwt({ exp: inSeconds(lifetime), n: reasons.length });
  };
  return { reasons, getToken };
}

const number = (token) => JSON.parse(Buffer.from(token.split(".")[1], "base64url")).n;

test("the token is sent in the handshake's protocols, not in the URL", async () => {
  const { conn } = await it.joined({ member: undefined, token: "a.b.c" });
  assert.deepEqual(conn.offered, ["starling.v1", "starling.token.a.b.c"]);
  assert.equal(conn.query.get("member"), null);
  assert.ok(!conn.query.has("token"));
});

for (const [claims, id] of [
  [Buffer.from('{"sub":"jürgen 100% 李"}'), "jürgen 100% 李"],
  [Buffer.from('{"sub":"j\\u00fcrgen"}'), "jürgen"],
  [Buffer.from('{"sub": 1234567890123456789, "n": 1}'), "1234567890123456789"],
  [Buffer.from('{"sub":"7","info":{"name":"Jürgen"}}', "latin1"), "7"],
]) {
  test(`before a gateway has answered, the token ${claims} names the member ${id}`, async (t) => {
    const { fake, client, tick } = simulate(t, { member: undefined, getToken: () => `e30.${claims.toString("base64url")}.x` });
    fake.refusal = { code: 1013, error: { code: "unavailable", message: "starting" } };
    client.connect();
    await tick();
    assert.deepEqual([client.status.phase, outboxOf(client).member], ["waiting", id]);
  });
}

test("a valid token is reused for the next connection", async () => {
  const { reasons, getToken } = source();
  const { channel, conn } = await it.joined({ getToken });
  conn.socket.terminate();
  await until(() => it.fake.conns.length === 2 && channel.state === "joined", "join");
  assert.deepEqual(reasons, ["connect"]);
});

test("the client gets a new token when the gateway asks for one", async () => {
  const { reasons, getToken } = source();
  const { client, conn } = await it.joined({ getToken });
  conn.send("starling:renew", { withinMs: 10_000 });
  assert.equal(number((await conn.received("auth")).payload.token), 2);
  assert.deepEqual(reasons, ["connect", "requested"]);
  await client.channel("room").publish("n", 1);
  assert.equal(it.fake.conns.length, 1);
});

test("a refused token is replaced", async () => {
  const { reasons, getToken } = source();
  const { channel, conn } = await it.joined({ getToken });
  conn.socket.close(4001, "the token expired");
  const next = await it.fake.conn(1);
  assert.equal(number(next.token), 2);
  assert.deepEqual(reasons, ["connect", "refused"]);
  await until(() => channel.state === "joined", "join");
});

/** Lets a test answer the joins after the first one, and getToken. */
async function forbidding(options) {
  const calls = [];
  const getToken = ({ reason }) => reason === "connect" ? "a.b.c" : new Promise((resolve, reject) => {
    calls.push({ reason, resolve, reject });
  });
  const { client, channel, conn } = await it.joined({ getToken, ...options });
  it.fake.answers.delete("join");
  const errors = [];
  client.on("error", ({ code }) => errors.push(code));
  const forbid = async (n) => {
    const request = await conn.received("join", n);
    conn.error(request, { code: "forbidden", message: "no right to join", channel: request.payload.channel });
  };
  const asked = async (n) => {
    await until(() => calls.length > n, `call ${n} of getToken`);
    return calls[n];
  };
  return { client, channel, conn, errors, forbid, asked, calls };
}

test("a forbidden join is repeated with a new token", async () => {
  const { client, conn, errors, forbid, asked } = await forbidding();
  const joined = client.channel("new").join();
  await forbid(1);
  const { reason, resolve } = await asked(0);
  assert.equal(reason, "forbidden");
  resolve("d.e.f");
  assert.deepEqual((await conn.received("auth")).payload, { token: "d.e.f" });
  conn.joined(await conn.received("join", 2));
  await joined;
  assert.deepEqual([errors, it.fake.conns.length], [[], 1]);
});

test("a join that is forbidden twice fails, also if the token is the same", async () => {
  const { client, conn, errors, forbid, calls } = await forbidding({ getToken: () => "a.b.c" });
  const channel = client.channel("new");
  const refused = assert.rejects(channel.join(), { code: "forbidden", message: "no right to join" });
  await forbid(1);
  await forbid(2);
  await refused;
  assert.deepEqual([channel.state, errors, calls.length], ["refused", ["forbidden"], 0]);
  assert.deepEqual([conn.all("join").length, conn.all("auth").length], [3, 1]);
});

test("joins share a renewal that began after they were sent", async () => {
  const { client, channel, conn, forbid, asked, calls } = await forbidding();
  const joins = ["a", "b"].map((name) => client.channel(name).join());
  await conn.received("join", 2);
  await forbid(1);
  const first = await asked(0);
  joins.push(client.channel("late").join());
  await forbid(2);
  await forbid(3);
  await channel.publish("n", 1); // The client has all answers.
  assert.equal(calls.length, 1, "renewals don't overlap");
  first.resolve("1.1.1");
  (await asked(1)).resolve("2.2.2");
  for (const n of [4, 5, 6]) conn.joined(await conn.received("join", n));
  await Promise.all(joins);
  assert.equal(calls.length, 2);
  assert.deepEqual(conn.all("auth").map(({ payload }) => payload.token), ["1.1.1", "2.2.2"]);
});

test("a forbidden join fails if the gateway does not support renewal", async () => {
  it.fake.answers.delete("auth");
  const { client, conn, forbid, asked } = await forbidding();
  const refused = assert.rejects(client.channel("new").join(), { code: "forbidden" });
  await forbid(1);
  (await asked(0)).resolve("d.e.f");
  conn.error(await conn.received("auth"), { code: "unknown_type", message: "no such request" });
  await refused;
  assert.deepEqual([it.fake.conns.length, conn.all("join").length], [1, 2]);
});

test("the next renewal follows the expiry of the token for a forbidden join", async () => {
  const { client, conn, forbid, asked } = await forbidding();
  const joined = client.channel("new").join();
  await forbid(1);
  (await asked(0)).resolve(jwt({ exp: inSeconds(1) }));
  conn.joined(await conn.received("join", 2));
  await joined;
  assert.equal((await asked(1)).reason, "expiring");
});

test("a channel that is left during the renewal stays left", async () => {
  const { client, channel: other, conn, forbid, asked } = await forbidding();
  const channel = client.channel("new");
  const left = assert.rejects(channel.join(), { code: "not_joined" });
  await forbid(1);
  const { resolve } = await asked(0);
  await channel.leave();
  await left;
  resolve("d.e.f");
  await conn.received("auth");
  await other.publish("n", 1); // The client has the answer to the renewal, too.
  await other.publish("n", 2);
  assert.equal(conn.all("join").length, 2);
});

test("a renewal that fails after a reconnect does not end the channel", async () => {
  const { client, conn, errors, forbid, asked } = await forbidding();
  const channel = client.channel("new");
  const joined = channel.join();
  await forbid(1);
  const { reject } = await asked(0);
  it.fake.answers.add("join");
  conn.socket.terminate();
  await joined;
  reject(new Error("offline"));
  await channel.publish("n", 1);
  assert.deepEqual([channel.state, errors], ["joined", []]);
});

test("a refused fixed token stops the client", async () => {
  it.fake.refusal = { code: 4001, error: { code: "forbidden", message: "the token is not valid" } };
  const client = it.client({ token: "a.b.c" });
  await assert.rejects(client.channel("room").join(), { name: "RefusedError", code: "forbidden", closeCode: 4001 });
  assert.equal(client.status.phase, "failed");
});

test("invalid tokens are errors that do not contain the token", async () => {
  // Like Chromium.
  const WebSocket = class {
    constructor(_, protocols) { throw new SyntaxError(`The subprotocol '${protocols[1]}' is invalid.`); }
  };
  const client = it.client({ token: "not a token", WebSocket });
  await assert.rejects(client.channel("room").join(), (err) => {
    assert.equal(err.name, "TokenError");
    assert.match(err.message, /cannot connect: The subprotocol '.*' is invalid/);
    assert.doesNotMatch(inspect(err), /not a token/);
    return true;
  });
  assert.equal(client.status.phase, "failed");
});

test("a token that is too large fails with its cause", async () => {
  const client = it.client({ token: `a.${"b".repeat(20_000)}.c` });
  await assert.rejects(client.channel("room").join(), { name: "TokenError", message: /token over 8 KiB/ });
});

test("an error page is not a token, and getToken is called again", async () => {
  const answers = ["<h1>502 Bad Gateway</h1>", "", "a.b.c"];
  const client = it.client({ getToken: () => answers.shift() });
  const errors = [];
  client.on("error", ({ message }) => errors.push(message));
  await client.channel("room").join();
  assert.deepEqual(errors, Array(2).fill("getToken failed: it must return the token as text, not JSON, HTML or nothing"));
  assert.equal(it.fake.conns[0].token, "a.b.c");
});

test("a token may end with a newline", async () => {
  const client = it.client({ getToken: () => "a.b.c\n" });
  await client.channel("room").join();
  assert.equal(it.fake.conns[0].token, "a.b.c");
});

test("close() while waiting for a token prevents the connection", async () => {
  let give;
  const client = it.client({ getToken: () => new Promise((resolve) => { give = resolve; }) });
  const refused = assert.rejects(client.channel("room").join(), { name: "ClosedError" });
  await until(() => give, "question");
  await client.close();
  give("a.b.c");
  await refused;
  assert.equal(it.fake.conns.length, 0);
});
