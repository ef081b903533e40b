// Open messages on real gateways, with all kinds of readers and under pressure.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, afterEach, before, describe, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Starling } from "@starling/client";
import { Backend, webhookHandler } from "@starling/client/backend";
import { MessageList } from "@starling/client/messages";
import { sse } from "@starling/client/sse";
import { WebSocket } from "ws";
import { freePorts, Gateways, KEY, withKey } from "./lib/gateways.mjs";
import { until } from "./lib/until.mjs";

const SECRET = `whsec_${Buffer.alloc(32).toString("base64")}`;
const PATIENCE_MS = 60_000;

describe("an open message", () => {
  const hooks = [];
  const server = createServer(webhookHandler(SECRET, (event) => { hooks.push(event); }).node);
  const ends = [];
  let gateways, hosts, backend;

  before(async () => {
    await once(server.listen(0, "127.0.0.1"), "listening");
    const secret = "secretRef: {name: api, key: secret}";
    gateways = await Gateways.start(3, [
      "--set", 'history.rules=[{channels: ["busy:*"], messages: 3}, {channels: ["*"]}]',
      "--set", "capacity.historyBytes=8388608",
      "--set", `pusher.apps=[{id: "1", key: app, ${secret}}]`,
      "--set", `webhooks=[{url: "http://127.0.0.1:${server.address().port}", ${secret}, allowPrivateNetworks: true,
        channels: [readers], events: [client_event, message_edited]}]`,
    ], (dir) => {
      const flags = withKey(dir);
      writeFileSync(join(dir, "api/secret"), SECRET);
      return flags;
    });
    hosts = gateways.list.map(({ client }) => `127.0.0.1:${client}`);
    backend = new Backend({ url: hosts.map((host) => `http://${host}`), key: KEY });
  });
  afterEach(() => Promise.all(ends.splice(0).map((end) => end())));
  after(async () => {
    await gateways?.stop();
    server.close().closeAllConnections();
  });

  function connect(host, options) {
    const client = new Starling(`ws://${host}/ws`, { member: "ada", WebSocket, ...options });
    ends.push(() => client.close());
    return client;
  }

  /** Follows a channel with a list, and waits for the state and text of its first message. */
  function reader(name, host) {
    const channel = connect(host).channel(name);
    const list = new MessageList(channel);
    void channel.join({ presence: "none" });
    const shown = () => `${list.items[0]?.payload?.state} ${list.items[0]?.payload?.items.join("")}`;
    const shows = (want) => until(() => shown() === want, want, PATIENCE_MS).catch(() => assert.equal(shown(), want));
    return { channel, list, shows };
  }

  /** Opens a message without a writer. */
  async function open(name, more) {
    const response = await fetch(`http://${hosts[0]}/v1/channels/${name}/open`, {
      method: "POST", headers: { authorization: `Bearer ${KEY}`, "content-type": "application/json" },
      body: JSON.stringify({ type: "turn", leaseSeconds: 600, ...more }),
    });
    assert.equal(response.status, 200);
    return (await response.json()).mid;
  }

  test("reaches event streams piece by piece, webhooks at its end, and Pusher's clients as its opening", async () => {
    const blocked = class extends WebSocket { constructor() { super(`ws://${hosts[1]}/blocked`); } };
    const stream = connect(hosts[1], { WebSocket: blocked, fallback: sse() }).channel("readers");
    const got = [];
    stream.on("starling:appended", ({ items }) => got.push(...items));
    stream.on("starling:edited", ({ payload }) => got.push(payload.state));
    const pusher = new WebSocket(`ws://${hosts[2]}/app/app?protocol=7`);
    ends.push(() => pusher.close());
    const events = [];
    pusher.on("message", (data) => events.push(JSON.parse(data).event));
    await once(pusher, "message");
    pusher.send(JSON.stringify({ event: "pusher:subscribe", data: { channel: "readers" } }));
    await Promise.all([once(pusher, "message"), stream.join({ presence: "none" })]);

    const answer = await backend.open("readers", { type: "turn" });
    for (const text of ["a", "b"]) {
      answer.add(text);
      await until(() => got.includes(text), text);
    }
    assert.equal((await backend.unread("bob", ["readers"])).unread.readers, 1);
    await answer.end();
    await backend.publish("readers", { type: "last" });
    await until(() => got.length > 2 && hooks.length > 0 && events.includes("last"), "the end");
    assert.deepEqual(got, ["a", "b", "done"]);
    assert.deepEqual(events.slice(2), ["turn", "last"]);
    assert.deepEqual(hooks.map(({ type, mid }) => [type, mid]), [["message_edited", answer.mid]]);
  });

  test("is stopped through nginx with its default settings", { skip: !process.env.NGINX_PROGRAM && "needs nginx" }, async () => {
    const [dir, [port]] = [mkdtempSync(join(tmpdir(), "starling-nginx-")), await freePorts(1)];
    const folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path ${dir};`);
    // Only WebSocket needs settings.
    writeFileSync(join(dir, "nginx.conf"), `daemon off; master_process off; pid ${dir}/pid; ${process.getuid() === 0 ? "user root;" : ""} events {}
      http { access_log off; ${folders.join(" ")}
        upstream gateways { ${hosts.map((host) => `server ${host};`).join(" ")} }
        server { listen 127.0.0.1:${port};
          location / { proxy_pass http://gateways; }
          location /ws { proxy_pass http://gateways; proxy_http_version 1.1;
            proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade; } } }`);
    const nginx = spawn(process.env.NGINX_PROGRAM, ["-e", "stderr", "-c", join(dir, "nginx.conf")], { stdio: "inherit" });
    ends.push(async () => {
      if (nginx.kill()) await once(nginx, "exit");
      rmSync(dir, { recursive: true });
    });
    const url = `http://127.0.0.1:${port}`;
    await until(() => fetch(url).catch(() => false), "nginx");
    for (const isSilent of [false, true]) {
      const { channel, list } = reader(`nginx:${isSilent}`, `127.0.0.1:${port}`);
      const answer = await new Backend({ url, key: KEY }).open(channel.name, { type: "turn" });
      const piped = answer.pipe((async function* () {
        do yield await sleep(10, "x"); while (!isSilent);
        await once(answer.signal, "abort");
      })());
      await until(() => list.items[0]?.payload.items.length > 0, "text before the end");
      assert.equal((await channel.stop(answer.mid)).state, "stopped");
      assert.deepEqual([await piped, answer.signal.aborted], ["stopped", true]);
    }
  });

  test("is whole for the readers of a gateway that was paused, and is stopped without that one", async () => {
    // Three gateways would give up one that is paused for long, as on a busy machine. Two never do.
    const pair = await Gateways.start(2, ["--set", 'history.rules=[{channels: ["*"]}]'], withKey);
    ends.push(() => pair.stop());
    const [first, second] = pair.list.map(({ client }) => `127.0.0.1:${client}`);
    const [behind, other] = [reader("paused", second), reader("paused", first)];
    const answer = await new Backend({ url: `http://${first}`, key: KEY }).open("paused", { type: "turn", leaseSeconds: 600 });
    answer.add("a");
    await behind.shows("open a");
    const { process: paused } = pair.list[1];
    paused.kill("SIGSTOP");
    answer.add("🐦");
    await other.shows("open a🐦");
    await other.channel.stop(answer.mid);
    await until(() => answer.signal.aborted, "the writer to learn of it");
    paused.kill("SIGCONT");
    for (const page of [behind, other]) await page.shows("stopped a🐦");
  });

  test("ends as done, whatever fields and items it has", async () => {
    const payload = { State: 1, ITEMS: "x", nested: { state: "open", items: [] } };
    const items = ["\0\u2028\\", null, ["a"], '"]', 1e21, { state: "lost" }];
    const { list } = reader("odd", hosts[1]);
    const answer = await backend.open("odd", { type: "turn", payload });
    assert.equal(await answer.pipe(items), "done");
    await until(() => list.items[0]?.payload.state === "done", "the end");
    assert.deepEqual(list.items[0].payload, { ...payload, state: "done", items });
  });

  test("ends for its writer and its readers although later messages exceed the rule", async () => {
    for (const state of ["done", "stopped"]) {
      const { channel, shows } = reader(`busy:${state}`, hosts[1]);
      const answer = await backend.open(channel.name, { type: "turn", leaseSeconds: 5 });
      answer.add("a");
      await shows("open a");
      for (let i = 0; i < 5; i++) await backend.publish(channel.name, { type: "later" });
      if (state === "stopped") assert.equal((await channel.stop(answer.mid)).state, state);
      assert.equal(await answer.end(), state);
      await shows(`${state} a`);
    }
  });

  test("can be joined and resumed although its pieces exceed the send queue", async () => {
    const name = `long:${"x".repeat(150)}`;
    const { offset } = await backend.history(name, { limit: 0 });
    const mid = await open(name);
    let length = 0;
    while (length < 1_200) ({ length } = await backend.append(name, mid, { at: length, items: ["x"] }));
    for (const options of [{ history: 1 }, { after: offset }]) {
      const channel = connect(hosts[1]).channel(name);
      const got = [];
      channel.on("turn", ({ items }) => got.push(...items));
      channel.on("starling:appended", ({ items }) => got.push(...items));
      channel.on("gap", () => got.push("gap"));
      await channel.join({ presence: "none", ...options });
      await until(() => got.length >= length, "all items").catch(() => {});
      assert.ok(got.join("") === "x".repeat(length), `${JSON.stringify(options)}: ${got.length} ${got[0]}`);
    }
  });

  test("is shown by the code without the SDK in docs/answers.md", async (t) => {
    const page = readFileSync(new URL("../../../docs/answers.md", import.meta.url), "utf8");
    const [, code] = page.match(/^import { MessageList } .*?\n(.*?)^```/ms);
    let shown;
    const scope = { MessageList, starling: connect(hosts[1]), show: (texts) => { shown = texts.join(); }, stopButton: {} };
    new Function(...Object.keys(scope), code)(...Object.values(scope));
    const answer = await backend.open("ai:ann:7", { type: "answer" });
    for (const text of ["Be", "cause"]) answer.add(text);
    await until(() => shown === "Because", "the text");
    const stop = t.mock.method(scope.starling.channel("ai:ann:7"), "stop");
    scope.stopButton.onclick();
    await stop.mock.calls[0].result; // the writer can hear of it first
    await until(() => answer.signal.aborted, "the stop");
  });

  // It comes last, because it fills the memory.
  test("ends for its writer and its readers when other answers fill the memory", async () => {
    const pages = hosts.map((host) => reader("victim", host));
    const answer = await backend.open("victim", { type: "turn" });
    answer.add("so far");
    for (const page of pages) await page.shows("open so far");
    // About 70 fill the memory, and 70 more would remove the message's end, too.
    for (let i = 0; i < 100; i++) {
      await backend.append(`greedy:${i}`, await open(`greedy:${i}`), { at: 0, items: ["x".repeat(60_000)], end: "done" });
      await backend.append("victim", answer.mid, { at: 1, items: [] }); // a writer can renew its lease at any moment
    }
    for (const page of pages) await page.shows("lost so far");
    assert.equal(await answer.end(), "lost");
    assert.equal(await (await backend.open("next", { type: "turn" })).pipe(["a", "b"]), "done");
  });
});
