// The package for backends, with real gateways.

import assert from "node:assert/strict";
import { createHmac, randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Starling } from "@starling/client";
import * as exported from "@starling/client/backend";
import { packer, unpacker } from "../build/base/pack.js";
import { Gateways, KEY, withTokens } from "./lib/gateways.mjs";
import { until } from "./lib/until.mjs";

const { Backend, checkHandler, signToken, verify, webhookHandler } = exported;
const WEBHOOK_SECRET = `whsec_${randomBytes(32).toString("base64")}`;

const routes = new Map();
const server = createServer((request, response) => routes.get(request.url)?.(request, response) ?? response.end());
const clients = [];
let gateways;
let urls;
let tokenSecret;
let backend;

before(async () => {
  await once(server.listen(0, "127.0.0.1"), "listening");
  const endpoint = (name) => `url: "http://127.0.0.1:${server.address().port}/starling/${name}", `
    + "secretRef: {name: hooks, key: secret}, allowPrivateNetworks: true";
  gateways = await Gateways.start(3, [
    "--set", 'history.rules=[{channels: ["*"]}]',
    "--set", `auth.rules=[{channels: ["doc:*"], allow: [join, presence, history], to: {type: Backend}},
      {channels: ["chat:*", "ai:*"], allow: [join, publish, presence, history]}]`,
    "--set", `checks={${endpoint("checks")}, messages: ["chat:*"], data: ["chat:*"]}`,
    "--set", `webhooks=[{${endpoint("events")}, events: [client_event]}]`,
  ], (dir) => {
    const flags = withTokens(dir);
    tokenSecret = readFileSync(join(dir, "jwt/key"), "utf8");
    mkdirSync(join(dir, "hooks"));
    writeFileSync(join(dir, "hooks/secret"), WEBHOOK_SECRET);
    return flags;
  });
  urls = gateways.list.map(({ client }) => `http://127.0.0.1:${client}`);
  backend = new Backend({ url: urls, key: KEY });
});
after(async () => {
  await Promise.all(clients.map((client) => client.close()));
  await gateways?.stop();
  server.close().closeAllConnections();
});

function connect(sub, options) {
  const getToken = () => signToken(`${tokenSecret}\n`, { sub, info: { name: "Änn 🙂" } });
  clients.push(new Starling(gateways.url, { getToken, ...options }));
  return clients.at(-1);
}

const through = (send, options) => new Backend({ url: urls[0], key: KEY, fetch: send, ...options });
const stored = async (channel, from = backend) => (await from.history(channel)).messages.at(-1)?.payload;
const aborted = (signal) => until(() => signal.aborted, "the abort");

test("it makes every request of the OpenAPI document, with every field", async () => {
  const sent = [];
  const api = through((url, init) => {
    const { pathname, searchParams } = new URL(url);
    const fields = [...searchParams.keys(), ...init.headers.keys(), ...Object.keys(JSON.parse(init.body ?? "{}"))];
    sent.push({ request: `${init.method} ${pathname}`, fields });
    return fetch(url, init);
  });
  const [channel, ann] = ["chat:a/b?ü%", "ann/#1"];
  const client = connect(ann);
  const room = client.channel(channel);
  for (const emitter of [client, room]) emitter.on("error", () => {});
  await room.join();

  const { mid } = await api.publish(channel, { type: "message", payload: 1, from: "ben", info: { name: "Ben" } });
  const like = await api.publish(channel, { type: "like", about: mid, exceptMember: "ben", exceptConnection: "c" });
  await api.publish(channel, { type: "cursor", store: false, latest: "ben" });
  const { results: [second] } = await api.publishBatch([{ channel, type: "message", payload: 2, from: "cy" }]);
  const mids = async (query) => (await api.history(channel, query)).messages.map((message) => message.mid);
  assert.deepEqual(await mids({ cursor: like.mid, limit: 1, around: undefined }), [mid]);
  assert.deepEqual(await mids({ about: mid }), [like.mid]);
  assert.deepEqual(await mids({ afterMid: like.mid }), [second.mid]);
  const { messages: [first], offset } = await api.history(channel, { around: mid, related: 0 });
  assert.deepEqual([first.info, first.counts], [{ name: "Ben" }, { like: 1 }]);
  assert.deepEqual((await api.unread(ann, [channel])).unread, { [channel]: 2 });
  assert.equal((await api.markRead("dan", channel, mid)).read, mid);
  assert.equal((await api.markRead("dan", channel)).read, second.mid);
  assert.equal((await api.editMessage(channel, mid, null)).rev, 1);
  await api.deleteMessage(channel, mid);
  assert.deepEqual(await mids({ after: offset, deleted: true }), [mid]);
  assert.deepEqual(await api.deleteMemberMessages("cy"), { deleted: 1 });

  const opening = { type: "turn", from: "ben", info: {}, about: mid, payload: {}, leaseSeconds: 60 };
  const answer = await api.open(channel, opening, { idempotencyKey: "k" });
  assert.equal((await api.append(channel, answer.mid, { at: 0, items: ["a"], end: "failed", final: [] })).state, "failed");
  assert.equal(await answer.end(), "failed");

  assert.ok((await api.deleteChannelMessages(channel)).deleted > 0);
  assert.deepEqual(await mids(), []);

  const page = { limit: 1, cursor: "" };
  assert.equal((await api.channels({ prefix: "chat:a/", ...page })).channels[0].name, channel);
  assert.equal((await api.channel(channel)).memberCount, 1);
  assert.deepEqual((await api.members(channel, page)).data, { [ann]: { name: "Änn 🙂" } });
  assert.deepEqual((await api.member(ann)).connections[0].channels, [channel]);
  assert.equal((await api.send(ann, { type: "notice", payload: 1, from: "ben", channel })).connections, 1);
  // These gateways have no database. Those of roles.test.mjs have one.
  for (const call of [
    () => api.addMembership(channel, ann), () => api.removeMembership(channel, ann), () => api.memberships(channel, page),
    () => api.setMembership(channel, ann, { role: "guest", data: null, muted: true, caughtUp: true, hidePast: false }),
    () => api.inbox(ann, page), () => api.setRoom(channel, null),
    () => api.updateMembership(channel, ann, { role: "guest", data: null, muted: true, hidePast: false }),
    () => api.mentions(ann, page), () => api.membershipsOf(ann),
    () => api.addMemberships([{ channel, member: ann }]), () => api.import([{ kind: "room", channel, data: 1 }]),
    () => api.export({ channel, member: ann }).next(),
    () => api.reports({ state: "closed", channel, ...page }), () => api.closeReport("report-a", "dismissed"),
  ]) {
    await assert.rejects(call, { code: "bad_request", message: /postgres/ });
  }
  for (const call of [() => api.blocks(ann, page), () => api.block(ann, "ben"), () => api.unblock(ann, "ben")]) {
    await assert.rejects(call, { code: "bad_request", message: /blocks in a history rule/ });
  }
  assert.deepEqual(await api.devices(ann), { devices: [] });
  assert.deepEqual(await api.removeDevice(ann, "a".repeat(32)), { removed: false });
  await assert.rejects(api.testPush(ann), { code: "bad_request", message: /spec.push/ });
  assert.deepEqual(await api.deleteMember("cy"), { deleted: 0 });
  for (const call of [() => api.markRead(ann, channel, "m-2", { about: "m-1" }), () => api.clearMentions(ann, channel)]) {
    await assert.rejects(call, { code: "bad_request", message: /notify/ });
  }
  for (const call of [
    () => api.upload(channel, new Uint8Array(1), { name: "a", from: ann }), () => api.file(channel, "a".repeat(26), { mid }),
  ]) {
    await assert.rejects(call, { code: "bad_request", message: /keep and files/ });
  }
  await assert.rejects(api.search(ann, "a", { channel, ...page }), { code: "bad_request", message: /keep and search/ });
  assert.equal((await api.recheck(ann)).connections, 1);
  assert.equal((await api.removeFromChannel(channel, ann)).removed, 1);
  assert.equal((await api.disconnect(ann, { reason: "signed out" })).disconnected, 1);
  assert.equal((await api.renew("nobody")).connections, 0);

  const { paths, components } = await (await fetch(`${urls[0]}/v1/openapi.json`)).json();
  const follow = (node) => node?.$ref?.split("/").slice(2).reduce((at, name) => at[name], components) ?? node;
  const dist = new URL("../dist/esm/", import.meta.url);
  const types = readdirSync(dist, { recursive: true }).filter((name) => /^(backend.*|files.types)\.d\.ts$/.test(name))
    .map((name) => readFileSync(new URL(name, dist), "utf8")).join();
  const propertiesOf = (body) => Object.keys(follow(body?.content["application/json"].schema)?.properties ?? {});
  const forgotten = [];
  for (const [path, methods] of Object.entries(paths)) {
    for (const [method, { operationId, security, parameters = [], requestBody, responses }] of Object.entries(methods)) {
      if (security) continue; // not for API keys
      const pattern = new RegExp(`^${method.toUpperCase()} ${path.replace(/{\w+}/g, "[^/]+")}$`);
      const used = sent.filter(({ request }) => pattern.test(request)).flatMap(({ fields }) => fields);
      const named = parameters.map(follow).filter((each) => each.in !== "path")
        .map(({ name, in: where }) => where === "header" ? name.toLowerCase() : name);
      const fields = ["authorization", ...named, ...propertiesOf(requestBody)];
      const untyped = [...fields.filter((name) => !/^authorization$|-/.test(name)), ...propertiesOf(responses[200])]
        .filter((name) => name !== "more" && !new RegExp(`\\b${name}(\\??:|\\))`).test(types));
      forgotten.push(...[...fields.filter((name) => !used.includes(name)), ...untyped].map((name) => `${operationId}: ${name}`));
    }
  }
  assert.deepEqual(forgotten, []);
});

test("a publish arrives once, although a gateway is away and responses are lost", async () => {
  let attempts = 0;
  const api = through(async (url, init) => {
    if (url.startsWith("https://away")) throw new TypeError("fetch failed");
    const response = await fetch(url, init);
    return ++attempts === 1 ? new Response("<h1>Bad gateway</h1>", { status: 502 }) : response;
  }, { url: [urls[0], "https://away.invalid", urls[0]] });
  assert.equal((await api.publish("once", { type: "paid" })).duplicate, true);
  assert.equal((await api.history("once")).messages.length, 1);
});

test("errors say what is wrong, and only temporary ones are repeated", async () => {
  let attempts = 0;
  const counted = (answer, options) => through((...args) => { attempts++; return answer(...args); }, options);
  await assert.rejects(counted(fetch).publish("a", { type: "typing" }), {
    name: "BackendError", status: 400, code: "reserved_type", pointer: "/type", temporary: false,
  });
  assert.equal(attempts, 1);
  const hang = (_, { signal }) => aborted(signal).then(() => { throw signal.reason; });
  await assert.rejects(counted(hang, { timeoutMs: 1, retries: 1 }).channels(), { code: "unreachable", message: /timed out/ });
  assert.equal(attempts, 3);
  const later = async () => new Response("", { status: 429, headers: { "Retry-After": "3600" } });
  await assert.rejects(counted(later).channels(), { status: 429, retryAfterMs: 3_600_000 });
  const partly = async () => Response.json({ connections: 0, missing: [{ gateway: "gw-2", reason: "timeout" }] });
  await assert.rejects(counted(partly, { retries: 1 }).renew("ann"), { code: "unavailable", message: /gw-2/ });
  assert.equal(attempts, 6);
  await assert.rejects(through(async () => new Response("<html>")).channels(), /is url a gateway/);
  for (const name of ["..", "", undefined]) await assert.rejects(backend.removeMembership("a", name), /must not be/);
  assert.throws(() => new Backend({ url: "ws://example.com/ws", key: KEY }), /must be an http/);
  assert.throws(() => new Backend({ url: urls, key: `name ${KEY}` }), ({ message }) => !message.includes(KEY));
  await assert.rejects(signToken("short", { sub: "ann" }), /at least 32 bytes/);
});

test("a removal or a new role is repeated until it is confirmed", async () => {
  const answers = [{ removed: true, partial: true }, { removed: false }];
  assert.deepEqual(await through(async () => Response.json(answers.shift())).removeMembership("a", "ben"), { removed: true });
  assert.deepEqual(answers, []);
  const unsure = through(async () => Response.json({ partial: true }), { retries: 0 });
  const refusal = { code: "unavailable", message: /not all gateways/ };
  await assert.rejects(unsure.removeMembership("a", "ben"), refusal);
  await assert.rejects(unsure.setMembership("a", "ben", { role: "guest" }), refusal);
  await assert.rejects(unsure.updateMembership("a", "ben", { role: "guest" }), refusal);
  assert.deepEqual(await unsure.updateMembership("a", "ben", { muted: true }), { partial: true });
  assert.deepEqual(await unsure.addMembership("a", "ben"), { partial: true });
  const added = { added: true, partial: true };
  assert.deepEqual(await through(async () => Response.json(added)).setMembership("a", "ann", { role: "owner" }), added);
});

function signed(body, { secret = WEBHOOK_SECRET, age = 0, sent = body } = {}) {
  const time = Math.floor(Date.now() / 1_000) - age;
  const signature = createHmac("sha256", Buffer.from(secret.slice(6), "base64")).update(`1.${time}.${body}`).digest("base64");
  const headers = { "webhook-id": "1", "webhook-timestamp": time, "webhook-signature": `v1,${"A".repeat(43)}= v1,${signature}` };
  return new Request("https://example.com", { method: "POST", headers, body: sent });
}

test("handlers accept only recent requests with one of their keys", async () => {
  const other = `whsec_${randomBytes(24).toString("base64")}`;
  const [events, errors] = [[], []];
  const handle = webhookHandler(`${other}\n${WEBHOOK_SECRET}\n`, ({ id }) => events.push(id.toString()), {
    onError: (err) => errors.push(err),
  });
  const body = '{"events":[{"id":"ü"}]}';
  for (const [request, status] of [
    [signed(body), 200], [signed(body, { secret: other }), 200],
    [signed(body, { secret: `whsec_${"A".repeat(32)}` }), 401], [signed(body, { sent: `${body} ` }), 401],
    [signed(body, { age: 400 }), 401], [signed(body, { age: -400 }), 401], [new Request("https://example.com"), 401],
    [signed(body, { sent: new Uint8Array(33 << 20) }), 413], [signed('{"events":[{}]}'), 500],
  ]) {
    assert.equal((await handle(request)).status, status);
  }
  assert.deepEqual([events, errors.length], [["ü", "ü"], 1]);
  await handle.node({ headers: {}, readableEnded: true, body: {} }, { writeHead: () => ({ end() {} }) });
  assert.match(errors[1].message, /before express\.json/);
  assert.throws(() => webhookHandler("secret", () => {}), /must be whsec_/);
});

test("without its secrets, a backend loads, and each use says what is missing", async () => {
  for (const unset of [undefined, ""]) {
    const errors = [];
    const options = { onError: ({ message }) => errors.push(message) };
    for (const handle of [webhookHandler(unset, assert.fail, options), checkHandler(unset, {}, options)]) {
      assert.equal((await handle(signed('{"events":[{}]}'))).status, 500);
      assert.match(errors.pop(), /^the secret for webhooks and checks is missing/);
    }
    await assert.rejects(signToken(unset, { sub: "ann" }), /the secret for tokens is missing/);
    await assert.rejects(new Backend({ url: unset, key: KEY, fetch: assert.fail }).channels(), /url is missing/);
    await assert.rejects(new Backend({ url: urls, key: unset, fetch: assert.fail }).channels(), /key is missing/);
  }
});

test("signToken signs tokens up to the gateways' limit, and no longer ones", async () => {
  const lengths = [];
  await assert.rejects(async () => {
    for (let n = 6_000; n < 7_000; n++) lengths.push((await signToken(KEY, { sub: "ann", pad: "x".repeat(n) })).length);
  }, /the token has 819\d bytes, over the limit of 8192/);
  assert.equal(lengths.at(-1), 8_192);
});

test("no payload that a gateway accepts breaks a handler or a page of the history", async () => {
  const deep = `${"[".repeat(9_000)}"]\\"spam"${"]".repeat(9_000)}`;
  const body = Buffer.from(`{"type":"m","payload":[${deep},"\xff"]}`, "latin1");
  const headers = { Authorization: `Bearer ${KEY}`, "Content-Type": "application/json" };
  await fetch(`${urls[0]}/v1/channels/odd/publish`, { method: "POST", headers, body: `${body}` });
  assert.match(JSON.stringify(await backend.history("odd")), /spam/);

  const time = `${Math.floor(Date.now() / 1_000)}`;
  const hmac = createHmac("sha256", Buffer.from(WEBHOOK_SECRET.slice(6), "base64")).update(`1.${time}.`).update(body);
  const signature = { "Webhook-Id": "1", "WEBHOOK-TIMESTAMP": time, "Webhook-Signature": `v1,${hmac.digest("base64")}` };
  assert.match(JSON.stringify(await verify(WEBHOOK_SECRET, signature, body)), /spam.*\ufffd/);
});

test("a notice fails alone", async () => {
  const sent = [];
  const handle = webhookHandler(WEBHOOK_SECRET, ({ member }) => sent.push(member.toString()), { onError() {} });
  const respond = (type) => handle(signed(JSON.stringify({ events: [{ id: "1", type }, { id: "2", type, member: "zoe" }] })));
  const response = await respond("messages_unread");
  assert.deepEqual([response.status, await response.json()], [500, { failed: ["1"] }]);
  assert.equal((await respond("member_added")).status, 500);
  assert.deepEqual(sent, ["zoe"]);
});

test("an exception fails only its own check", async () => {
  const errors = [];
  const handle = checkHandler(WEBHOOK_SECRET, { data: ({ data }) => data.ok }, { onError: (err) => errors.push(err) });
  const checks = [{ ok: true }, null, { ok: "yes" }, { ok: false }].map((data) => ({ data }));
  const response = await handle(signed(JSON.stringify({ kind: "data", checks })));
  assert.deepEqual(await response.json(), { results: [{ accept: true }, null, null, { accept: false }] });
  assert.equal(errors.length, 2);
});

test("the code in docs/backends.md works", async () => {
  const page = readFileSync(new URL("../../../docs/backends.md", import.meta.url), "utf8");
  const code = [...page.matchAll(/^```js\n(.*?)^```/gms)].map(([, block]) => block).join("")
    .replace(/^import (.*) from "@starling\/client\/backend";$/gm, "const $1 = exported;");
  const lines = [];
  const scope = {
    exported,
    process: { env: { STARLING_URL: urls[0], STARLING_KEY: KEY, TOKEN_SECRET: tokenSecret, WEBHOOK_SECRET } },
    console: { log: (...words) => lines.push(words.join(" ")) },
    app: { post: (path, handler) => routes.set(path, handler) },
    mayRead: async (member, channel) => channel === `doc:${member}`,
    generate: () => ReadableStream.from(["Be", "cause"]),
  };
  const run = new (async () => {}).constructor(...Object.keys(scope), `${code}; return { token, messages, state };`);
  const { token, messages, state } = await run(...Object.values(scope));
  assert.deepEqual([messages[0].payload, state], [{ text: "Hello" }, "done"]);
  assert.deepEqual(await stored("ai:7"), { question: "Why?", state: "done", items: ["Because"] });

  const ann = connect("ann", { getToken: () => token });
  await ann.channel("doc:ann").join();
  const others = ann.channel("doc:ben");
  for (const emitter of [ann, others]) emitter.on("error", () => {});
  await assert.rejects(others.join({ presence: "none" }), { code: "forbidden" });
  const room = ann.channel("chat:9");
  await room.join();
  await assert.rejects(room.publish("message", { text: "SPAM" }), { code: "rejected", message: "No spam" });
  await assert.rejects(room.publish("offer.accepted", { text: "Hi" }), { code: "rejected" });
  await room.publish("message", { text: "Hi" });
  await until(() => lines.includes("client_event chat:9"), "the webhook");
});

test("chunks are packed, and unpack to the same", () => {
  const chunks = [
    "plain", { type: "start" }, { id: "1", delta: "a" }, { id: "1", delta: "" }, { id: "1", delta: "b" },
    { id: "2", inputTextDelta: "{" }, { id: "1", delta: "c" }, { delta: 1 }, "plain", null,
  ];
  const items = chunks.flatMap(packer());
  assert.deepEqual(items.slice(2, 8), [{ id: "1", delta: "" }, "a", "", "b", { id: "2", inputTextDelta: "" }, "{"]);
  assert.deepEqual(items.flatMap(unpacker()), chunks);
});

test("a stop aborts a silent model", async () => {
  const answer = await backend.open("ai:stop", { type: "turn" });
  const piped = answer.pipe((async function* () {
    yield "So";
    await aborted(answer.signal);
    throw answer.signal.reason;
  })());
  await until(async () => (await stored("ai:stop")).items.length > 0, "the first item");
  await backend.append("ai:stop", answer.mid, { end: "stopped" });
  assert.equal(await piped, "stopped");
  assert.equal(answer.add("more"), false);
  assert.deepEqual(await stored("ai:stop"), { state: "stopped", items: ["So"] });
});

test("an exception, or too much text, ends the message as failed", async () => {
  const broken = await backend.open("ai:broken", { type: "turn" });
  await assert.rejects(broken.pipe((function* () {
    yield "So";
    throw new Error("overloaded");
  })()), /overloaded/);
  assert.deepEqual(await stored("ai:broken"), { state: "failed", items: ["So"] });

  const endless = await backend.open("ai:endless", { type: "turn" });
  await assert.rejects(endless.pipe((function* () {
    for (;;) yield "x".repeat(10_000);
  })()), { code: "too_large" });
  assert.ok(endless.signal.aborted);
  assert.equal((await stored("ai:endless")).state, "failed");
});

test("a writer stores what the AI SDK keeps, also after a stop", async () => {
  const version = (i) => ({ type: "data-document", id: "1", data: `${"x".repeat(5_000)}${i}` });
  const output = { type: "tool-output-available", toolCallId: "c", output: 2 };
  for (const state of ["done", "stopped"]) {
    const answer = await backend.open(`ai:${state}`, { type: "turn" });
    for (const chunk of [version(0), { ...output, output: 1, preliminary: true }, output]) answer.add(chunk);
    for (let i = 1; i <= 250; i++) {
      for (const chunk of [{ delta: "a" }, version(i), { type: "data-secret", data: 4711, transient: true }]) answer.add(chunk);
    }
    await until(async () => (await stored(`ai:${state}`)).items.filter((item) => item === "a").length === 250, "the text");
    if (state === "stopped") await backend.append(`ai:${state}`, answer.mid, { end: "stopped" });
    assert.equal(await answer.end(), state);
    assert.deepEqual(await stored(`ai:${state}`), { state, items: [version(250), output, { delta: "" }, "a".repeat(250)] });
  }
});

test("a writer ends with the latest versions if the gateway refuses its final items", async () => {
  const refusal = () => Response.json({ code: "too_large", detail: "the items are too large" }, { status: 413 });
  const api = through(async (url, init) => (init.body.includes('"final"') ? refusal() : fetch(url, init)));
  const versions = Array.from({ length: 30 }, (_, i) => ({ type: "data-document", id: "1", data: `${i}`.repeat(3_000) }));
  assert.equal(await (await api.open("ai:earlier", { type: "turn" })).pipe(versions), "done");
  assert.deepEqual((await stored("ai:earlier")).items.at(-1), versions.at(-1));
});

test("an answer that was cut off is not done", async () => {
  for (const [state, ...chunks] of [
    ["done", { type: "text-end" }, { type: "finish" }], ["stopped"], ["stopped", { type: "text-end" }, { type: "abort" }],
    ["stopped", { type: "finish", finishReason: "interrupted" }], ["stopped", { type: "text-end" }, { type: "tool-input-start" }],
    ["done", { type: "text-end" }, { type: "tool-input-start" }, { type: "tool-input-available" }],
    ["stopped", { type: "text-end" }, { type: "start-step" }], ["stopped", { type: "finish" }, { type: "start" }],
    ["stopped", { type: "finish" }, { type: "start-step" }, { type: "finish-step" }],
    ["done", { type: "start-step" }, { type: "text-end" }, { type: "finish", finishReason: "other" }, { type: "data-late" }],
    ["stopped", { type: "finish", finishReason: "other" }], ["stopped", { type: "text-end" }, { type: "finish", finishReason: "length" }],
  ]) {
    const answer = await backend.open("ai:cut", { type: "turn" });
    assert.equal(await answer.pipe([{ type: "start" }, { type: "text-start" }, ...chunks]), state);
    if (state === "stopped") assert.match((await stored("ai:cut")).items.at(-1).type, /^(abort|finish)$/);
  }
});

test("a writer drops metadata that changes nothing", async () => {
  const [a, b] = [1, 2].map((messageMetadata) => ({ type: "message-metadata", messageMetadata }));
  await (await backend.open("ai:metadata", { type: "turn" })).pipe([a, "x", a, "y", b, a]);
  assert.deepEqual((await stored("ai:metadata")).items, [a, "xy", b, a]);
});

test("only one call gets a writer, even if its response is lost", async () => {
  let attempts = 0;
  const lossy = through(async (url, init) => {
    const response = await fetch(url, init);
    return ++attempts === 1 ? new Response("", { status: 502 }) : response;
  });
  const open = (api) => api.open("ai:once", { type: "turn" }, { idempotencyKey: "k" });
  const answer = await open(lossy);
  await assert.rejects(open(backend), { code: "idempotency_key_reused" });
  assert.equal(await answer.pipe(["Mine."]), "done");
});

test("intervalMs limits the requests of a writer, but does not delay its end", async () => {
  let requests = 0;
  const api = through((url, init) => {
    requests += 1;
    return fetch(url, init);
  });
  await assert.rejects(api.open("ai:slow", { type: "turn" }, { intervalMs: 6_000 }), /50 to 5000, not 6000/);
  const answer = await api.open("ai:slow", { type: "turn", leaseSeconds: 600 }, { intervalMs: 200_000 });
  for (let i = 0; i < 30; i++) answer.add(await sleep(10, "a"));
  assert.equal(await answer.end(), "done");
  assert.deepEqual([requests, (await stored("ai:slow")).items], [3, ["a".repeat(30)]]);
});

test("transient parts, and updates beyond 16 KiB, add one request to each interval", async () => {
  const cases = {
    text: [() => "a", 1],
    "small updates": [(i) => ({ type: "data-document", id: "1", data: i }), 1],
    "large updates": [(i) => ({ type: "data-document", id: "1", data: `${"x".repeat(16_384)}${i}` }), 2],
    "transient parts": [(i) => ({ type: "data-progress", data: i, transient: true }), 2],
  };
  await Promise.all(Object.entries(cases).map(async ([name, [chunk, perInterval]], index) => {
    const actions = [];
    const api = through((url, init) => {
      actions.push(url.split("/").at(-1));
      return fetch(url, init);
    });
    const answer = await api.open(`ai:interval-${index}`, { type: "turn" }, { intervalMs: 200 });
    const appends = () => actions.flatMap((action, at) => (action === "append" ? [at] : []));
    const started = performance.now();
    for (let i = 0; appends().length < 4; i++) answer.add(await sleep(10, chunk(i)));
    const [, second, , fourth] = appends();
    assert.ok(performance.now() - started > 2.5 * 200, name);
    assert.equal(fourth - second, 2 * perInterval, name);
    assert.equal(await answer.end(), "done");
  }));
});

test("a writer gives up after one lease", async () => {
  const away = through((url, init) => url.endsWith("/append") ? Promise.reject(new Error("away")) : fetch(url, init));
  const answer = await away.open("ai:away", { type: "turn", leaseSeconds: 5 });
  await aborted(answer.signal);
  await assert.rejects(answer.end(), { code: "unreachable" });
});

test("a writer with the shortest lease waits for a gateway that takes 2 s to answer", async () => {
  const slow = through((url, init) => url.endsWith("/append")
    ? sleep(2_000, Response.json({ state: "done", length: 0 }), { signal: init.signal }) : fetch(url, init));
  const answer = await slow.open("ai:patient", { type: "turn", leaseSeconds: 5 });
  assert.equal(await answer.end(), "done");
});

// It comes last, because it kills a gateway.
test("the text is exact with rotating gateways and lost responses, and while gateways fail", async () => {
  let turn = 0;
  const api = through(async (url, init) => {
    const response = await fetch(url.replace(urls[0], urls[turn++ % 3]), init);
    if (url.endsWith("/append") && turn % 10 < 3) throw new TypeError("the response is lost");
    return response;
  });
  const text = "Grüße 👩‍👩‍👧 <\"你好\"> 🙂\n".repeat(40);
  const [, paused, killed] = gateways.list;
  const answer = await api.open("ai:exact", { type: "turn" });
  // Splits each emoji in half.
  for (const [i, delta] of text.split("").entries()) {
    answer.add({ type: "text-delta", delta });
    await sleep(5);
    if (i === 200) {
      // A busy machine would stretch a number of steps, and a gateway exits after a long pause.
      paused.process.kill("SIGSTOP");
      setTimeout(() => paused.process?.kill("SIGCONT"), 1_500);
    }
    if (i === 700) await gateways.end(killed, "SIGKILL");
  }
  assert.equal(await answer.end(), "done");
  for (const url of urls.slice(0, 2)) {
    const gateway = new Backend({ url, key: KEY });
    await until(async () => (await stored("ai:exact", gateway)).state !== "open", "the end");
    assert.deepEqual(await stored("ai:exact", gateway), { state: "done", items: [{ type: "text-delta", delta: "" }, text] });
  }
});
