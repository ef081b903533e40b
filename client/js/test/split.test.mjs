// A key gets one writer, also while gateways cannot reach each other.

import assert from "node:assert/strict";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { Backend } from "@starling/client/backend";
import { ai, device } from "./lib/ai.mjs";
import { freePorts, Gateways, KEY, withKey } from "./lib/gateways.mjs";
import { skip, startPostgres } from "./lib/postgres.mjs";
import { until } from "./lib/until.mjs";

const HOST = "127.0.0.1";

/** Starts two gateways with a database. Between `cut` and `heal`, their TCP data waits, and their UDP is lost. */
async function startPair() {
  let held;
  const pass = (step) => (held ? held.push(step) : step());

  /** Returns the flags with which the other gateway reaches this one through a proxy. */
  async function behindProxy({ mesh }) {
    const [port] = await freePorts(1);
    const tcp = createServer((from) => {
      const to = connect(mesh, HOST);
      for (const [a, b] of [[from, to], [to, from]]) {
        a.unref().on("error", () => {}).on("data", (data) => pass(() => b.write(data)));
        a.on("close", () => pass(() => b.destroy()));
      }
    });
    const udp = createSocket("udp4").on("message", (data) => held || udp.send(data, mesh, HOST));
    await Promise.all([tcp.listen(port, HOST), udp.bind(port, HOST)].map((server) => once(server.unref(), "listening")));
    return ["--mesh-advertise", `${HOST}:${port}`];
  }

  const postgres = await startPostgres();
  const gateways = await Gateways.start(2, [
    "--set", "storage.postgres.urlSecretRef={name: db, key: url}",
    "--set", 'history.rules=[{channels: ["kept:*"], keep: 24h}, {channels: ["*"]}]',
  ], (dir) => {
    mkdirSync(join(dir, "db"));
    writeFileSync(join(dir, "db", "url"), postgres.url);
    return withKey(dir);
  }, behindProxy);
  const hosts = gateways.list.map(({ client }) => `${HOST}:${client}`);
  const backend = (at, options) =>
    new Backend({ url: `http://${hosts[at]}`, key: KEY, retries: 30, timeoutMs: 60_000, ...options });

  async function open(at, channel, idempotencyKey, { retries = 30, ...opening } = {}) {
    try {
      const turn = { type: "turn", leaseSeconds: 600, ...opening };
      await (await backend(at, { retries }).open(channel, turn, { idempotencyKey })).end();
      return "writer";
    } catch (error) {
      return error.code;
    }
  }

  for (const at of [0, 1]) assert.equal(await open(at, `kept:ready-${at}`, "k"), "writer");
  return {
    hosts, backend, open,
    cut: () => { held = []; },
    heal: () => {
      for (const step of held.splice(0)) step();
      held = undefined;
    },
    stop: () => gateways.stop().then(() => postgres.stop()),
  };
}

describe("two gateways that are cut apart", { skip, concurrency: true }, () => {
  let pair;
  const open = (...args) => pair.open(...args);
  before(async () => {
    pair = await startPair();
    pair.cut();
  });
  after(() => pair?.stop());

  for (const type of ["turn", "other"]) {
    test(`let the table choose the writer of the type ${type}`, async () => {
      const results = await Promise.all([0, 1].map((at) => open(at, `kept:${type}`, "after-1", { type })));
      assert.deepEqual(results.toSorted(), ["idempotency_key_reused", "writer"]);
    });
  }

  test("never give two members a writer for one turn", async () => {
    const results = await Promise.all(["ann", "ben"].map((from, at) => open(at, "kept:members", "after-1", { from })));
    assert.ok(results.includes("idempotency_key_reused"), results.join());
  });

  test("only open messages without a key in a channel that is not kept", async () => {
    const openings = [["turn", "after-1", 0], ["other", "k", 0], ["turn", "question", 0], ["other"]];
    const results = await Promise.all(openings.map(([type, key, retries]) => open(0, "memory", key, { type, retries })));
    assert.deepEqual(results, ["unavailable", "unavailable", "unavailable", "writer"]);
  });
});

describe("a turn that two gateways have opened", { skip }, () => {
  let pair, writer, pages, whileCut;
  const mids = {};
  const errors = [];

  /** Opens a question at both gateways, as a backend does whose first response was lost. */
  const openTwice = (channel) => Promise.all(pair.hosts.map(async (host) => {
    const headers = { "Authorization": `Bearer ${KEY}`, "Content-Type": "application/json", "Idempotency-Key": "q" };
    if (channel.startsWith("kept:")) headers["Starling-Writer"] = "w"; // elsewhere, both would refuse it
    const body = JSON.stringify({ type: "turn", leaseSeconds: 600 });
    const open = async () => {
      const response = await fetch(`http://${host}/v1/channels/${channel}/open`, { method: "POST", headers, body });
      return (await response.json()).mid;
    };
    return until(open, "the opening");
  }));

  /** A proxy repeats the request to a backend at each gateway. */
  async function route(_, request) {
    const { turn } = JSON.parse(request.body);
    const opening = { type: "turn", payload: turn, leaseSeconds: 600 };
    const writers = [0, 1].map((at) =>
      pair.backend(at).open("kept:ai", opening, { idempotencyKey: turn.key }).catch(() => {}));
    writer = (await Promise.all(writers)).find(Boolean);
    return new Response(null, { status: 204 });
  }

  const continueBoth = async (channel) =>
    (await Promise.all(mids[channel].map((mid, at) => pair.open(at, channel, `after-${mid}`)))).toSorted();

  before(async () => {
    pair = await startPair();
    const transport = new ai.DefaultChatTransport({ fetch: route });
    pages = pair.hosts.map((host) => device(`ws://${host}/ws`, "kept:ai", { transport }));
    for (const { chat } of pages) chat.on("change", () => chat.error && errors.push(chat.error.message));
    await until(() => pages.every(({ chat }) => !chat.loading), "the chats");
    pair.cut();
    void pages[1].chat.sendMessage({ text: "Q" });
    await Promise.all(["memory", "kept:healed", "kept:cut"].map(async (channel) => {
      mids[channel] = await openTwice(channel);
    }));
    whileCut = await continueBoth("kept:cut");
    await until(() => writer, "the writer");
    pair.heal();
  });
  after(async () => {
    await writer?.end();
    await Promise.all(pages?.map((page) => page.close()) ?? []);
    await pair?.stop();
  });

  test("is shown with the answer of its writer, and never as lost", async () => {
    const answerOf = ({ chat }) => `${chat.messages[1]?.parts[0]?.text} ${chat.status}`;
    const show = (want) => until(() => pages.every((page) => answerOf(page) === want), want);
    writer.add("A");
    await show("A streaming");
    await writer.end();
    await show("A ready");
    assert.deepEqual([errors, pages.map(({ chat }) => chat.messages.length)], [[], [2, 2]]);
  });

  test("is continued once under both of its mids", async () => {
    assert.deepEqual(whileCut, ["idempotency_key_reused", "writer"]);
    for (const channel of ["memory", "kept:healed"]) {
      // Each gateway has both openings once it can end that of the other one.
      const end = (at) => pair.backend(at).append(channel, mids[channel][1 - at], { at: 0, end: "done" });
      for (const at of [0, 1]) await until(() => end(at).catch(() => {}), "the end");
      assert.deepEqual(await continueBoth(channel), ["idempotency_key_reused", "writer"], channel);
      assert.deepEqual(await continueBoth(channel), ["idempotency_key_reused", "idempotency_key_reused"], channel);
    }
  });
});

test("a gateway that lacks most others opens no turn, because they may", async (t) => {
  const gateways = await Gateways.start(3, ["--set", 'history.rules=[{channels: ["*"]}]'], withKey);
  t.after(() => gateways.stop());
  const [alone, ...others] = gateways.list;
  for (const other of others) other.process.kill("SIGSTOP");
  const backend = new Backend({ url: `http://${HOST}:${alone.client}`, key: KEY, retries: 0, timeoutMs: 60_000 });
  await assert.rejects(backend.open("ai", { type: "turn" }, { idempotencyKey: "question" }), { code: "unavailable" });
});
