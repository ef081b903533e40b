// Files: with real gateways, and with a simulated clock for what takes minutes.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { createServer, request as forward } from "node:http";
import { connect } from "node:net";
import { after, before, describe, test } from "node:test";
import { Starling } from "@starling/client";
import { Backend } from "@starling/client/backend";
import { fileAddress, uploadFile } from "@starling/client/files";
import { WebSocket } from "ws";
import { Gateways, KEY, sign, withTokens } from "./lib/gateways.mjs";
import { SECRET, taggedMovie } from "./lib/pictures.mjs";
import { skip, startPostgres } from "./lib/postgres.mjs";
import { outcome, simulateJoined } from "./lib/simulation.mjs";
import { until } from "./lib/until.mjs";

const PNG = Buffer.from("89504e470d0a1a0a0000000d49484452", "hex");
const picture = (size) => Buffer.concat([PNG, randomBytes(size - PNG.length)]);
const load = async (url) => Buffer.from(await (await fetch(url)).arrayBuffer());
const MINUTE = 60_000;

describe("with real gateways", { skip }, () => {
  let postgres, gateways, backend;
  const urls = () => gateways.list.map(({ client }) => `http://127.0.0.1:${client}`);
  before(async () => {
    postgres = await startPostgres();
    gateways = await Gateways.start(2, [
      "--set", "storage.postgres.urlSecretRef={name: db, key: url}", "--set", "drain={deregister: 0s, window: 1s}",
      "--set", "storage.files={maxBytes: 20000000, bytesPerDay: 30000000}",
      "--set", 'history.rules=[{channels: ["plain"], keep: 24h}, {channels: ["*"], keep: 24h, files: true}]',
    ], (dir) => {
      mkdirSync(`${dir}/db`);
      writeFileSync(`${dir}/db/url`, postgres.url);
      return withTokens(dir);
    });
    backend = new Backend({ url: urls(), key: KEY, retries: 30 });
    for (const url of urls()) await new Backend({ url, key: KEY, retries: 30 }).addMembership("start", "nobody");
  });
  after(async () => {
    await gateways?.stop();
    await postgres?.stop();
  });

  /** A member with the channel "room". sent returns the payloads of their requests of a type. */
  function member(t, id, url = gateways.url) {
    const frames = [];
    class Socket extends WebSocket {
      send(text) {
        frames.push(JSON.parse(text));
        super.send(text);
      }
    }
    const who = { id };
    const client = new Starling(url, { getToken: () => sign(who.id, 600), WebSocket: Socket, backoff: { maxMs: 50 } });
    client.on("error", () => {});
    t.after(client.close);
    const sent = (type) => frames.filter((frame) => frame.type === type).map(({ payload }) => payload);
    return Object.assign(who, { client, room: client.channel("room"), sent });
  }

  /**
   * A proxy that serves the first gateway under /chat. Each transfer of a file takes one of `faults`, which returns
   * true to let it pass.
   */
  async function proxy(t, ...faults) {
    const [{ client: port }] = gateways.list;
    const sockets = new Set();
    const server = createServer((request, response) => {
      if (!request.url.startsWith("/chat/")) return response.writeHead(404).end();
      const fault = request.url.startsWith("/chat/v1/files/") && faults.shift();
      if (fault && fault(request, response) !== true) return undefined;
      const { method, headers } = request;
      const upstream = forward({ host: "127.0.0.1", port, path: request.url.slice(5), method, headers }, (answer) => {
        answer.pipe(response.writeHead(answer.statusCode, answer.headers));
      });
      response.on("close", () => upstream.destroy());
      return request.pipe(upstream.on("error", () => response.destroy()));
    });
    server.on("connection", (socket) => sockets.add(socket));
    server.on("upgrade", ({ url, headers }, socket) => {
      const upstream = connect(port, "127.0.0.1");
      const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
      upstream.write(`GET ${url.slice(5)} HTTP/1.1\r\n${lines.join("")}\r\n`);
      socket.on("error", () => {}).pipe(upstream.on("error", () => {})).pipe(socket);
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    t.after(() => {
      server.close();
      for (const socket of sockets) socket.destroy();
    });
    return { url: `http://127.0.0.1:${server.address().port}/chat`, faults };
  }
  const cut = (request) => void request.once("data", () => request.socket.destroy());
  const answer = (status, body) => (request, response) => void request.resume().on("end", () => response.writeHead(status).end(body));
  const expire = (request) => Boolean(request.url = request.url.replace("token=", "token=x"));

  test("a video loses its location, unless the app keeps it", async (t) => {
    const { room } = member(t, "vera");
    for (const keepLocation of [undefined, true]) {
      const { id } = await uploadFile(room, new Blob([taggedMovie()]), { keepLocation });
      assert.equal((await load((await fileAddress(room, { id })).url)).includes(SECRET), Boolean(keepLocation));
    }
  });

  test("a member uploads behind a path prefix, and readers load the file until its message is deleted", async (t) => {
    const { url } = await proxy(t);
    const [ann, ben] = [member(t, "ann", `${url}/ws?a=/b`), member(t, "ben")];
    const [bytes, progress] = [picture(3_000_000), []];
    const file = await uploadFile(ann.room, new File([bytes], "Käfer.txt"), { onProgress: (fraction) => progress.push(fraction) });
    assert.deepEqual(file, { id: file.id, name: "Käfer.txt", size: bytes.length, type: "image/png" });
    assert.deepEqual([progress[0], progress.at(-1), progress], [0, 1, progress.toSorted((a, b) => a - b)]);
    assert.ok(new Set(progress).size > 10);
    assert.ok((await fileAddress(ann.room, file)).url.startsWith(`${url}/v1/files/${file.id}?`));
    await assert.rejects(fileAddress(ben.room, file), { code: "not_found" });

    await Promise.all([ann.room.join(), ben.room.join()]);
    assert.deepEqual([ann.client.offers("files"), ann.room.offers("files")], [true, true]);
    const { mid } = await ann.room.publish("message", { files: [file] });
    const address = await fileAddress(ben.room, { id: file.id, mid });
    assert.deepEqual(address, { ...file, url: address.url, expiresAt: address.expiresAt });
    assert.ok(bytes.equals(await load(address.url)));
    assert.ok(bytes.equals(await backend.download("room", file.id, { mid })));
    await ann.room.delete(mid);
    await until(async () => (await fetch(address.url, { method: "HEAD" })).status === 404, "the deletion");
    await until(() => backend.download("room", file.id, { mid }).then(() => false, ({ code }) => code === "not_found"), "not_found");
  });

  test("refusals name their limit, and are not repeated", async (t) => {
    const { client, room, sent } = member(t, "cy");
    const sized = (size) => new Blob([new Uint8Array(size)]);
    await assert.rejects(uploadFile(room, sized(20_000_001)), { code: "too_large", message: /20 MB/, limitBytes: 20_000_000 });
    await uploadFile(room, sized(11_000_000));
    await assert.rejects(uploadFile(room, sized(20_000_000)), { code: "quota_exceeded", message: /bytesPerDay/ });
    await assert.rejects(uploadFile(client.channel("plain"), sized(1)), { code: "bad_request", message: /history rule/ });
    assert.equal(sent("upload").length, 4);
  });

  test("gateways accept an empty file under any name that a device can have", async (t) => {
    const { room } = member(t, "di");
    const nameOf = async (name) => (await uploadFile(room, new Blob([]), { name })).name;
    const names = [undefined, "", "a\nb\x85.txt", "\ud83d😀", "語".repeat(255)];
    assert.deepEqual(await Promise.all(names.map(nameOf)), ["file", "file", "a b .txt", " 😀", names[4]]);
  });

  test("an upload is repeated after failures, and begins again if its address is refused", async (t) => {
    const { url, faults } = await proxy(t, cut, answer(502, "<html>"), expire);
    const { room, sent } = member(t, "ed", `${url}/ws`);
    const bytes = picture(100_000);
    const file = await uploadFile(room, new Blob([bytes]));
    assert.deepEqual([faults, sent("upload").length], [[], 2]);
    assert.ok(bytes.equals(await backend.download("room", file.id)));
  });

  test("a proxy that does not pass on files is named, and uses up no allowance", async (t) => {
    const { url } = await proxy(t, answer(404, "<html>"), answer(200, "<html>"), answer(413, "<html>"));
    const { room, sent } = member(t, "fay", `${url}/ws`);
    for (const code of ["unreachable", "unreachable", "too_large"]) {
      await assert.rejects(uploadFile(room, new Blob(["a"])), { code, message: /prox/ });
    }
    assert.equal(sent("upload").length, 3);
  });

  for (const how of ["signal", "sign-out"]) {
    test(`a ${how} ends a transfer`, async (t) => {
      const [controller, reason] = [new AbortController(), new Error("cancelled")];
      let closed;
      const { url } = await proxy(t, (request) => {
        closed = new Promise((resolve) => request.resume().socket.on("close", resolve));
        if (how === "signal") controller.abort(reason);
        else void client.close();
      });
      const { client, room, sent } = member(t, `gus-${how}`, `${url}/ws`);
      await assert.rejects(uploadFile(room, new Blob([picture(5_000_000)]), controller), how === "signal" ? reason : { code: "closed" });
      await closed;
      await assert.rejects(uploadFile(room, new Blob([]), { signal: AbortSignal.abort() }), { name: "AbortError" });
      assert.equal(sent("upload").length, 1);
    });
  }

  test("200 pictures get their addresses, each with one request, and a join gets through meanwhile", async (t) => {
    const file = await backend.upload("room", picture(100), { name: "a.png" });
    const mids = [];
    for (let i = 0; i < 2; i++) {
      const message = { channel: "room", type: "message", payload: { files: [file] } };
      mids.push(...(await backend.publishBatch(Array(100).fill(message))).results.map(({ mid }) => mid));
    }
    const { client, room, sent } = member(t, "hal");
    const all = () => Promise.all(mids.map((mid) => fileAddress(room, { id: file.id, mid })));
    const addresses = Promise.all([all(), all()]);
    await until(() => sent("file").length > 120, "many requests");
    await room.join();
    const [first, second] = await addresses;
    assert.deepEqual([second, await all(), client.status.phase], [first, first, "online"]);
    assert.deepEqual([sent("file").length, sent("join").length], [200, 1]);
  });

  test("the next member gets no address of the previous one", async (t) => {
    const ivy = member(t, "ivy");
    const file = await uploadFile(ivy.room, new Blob(["private"]));
    await fileAddress(ivy.room, file);
    ivy.id = "jo";
    ivy.client.connect();
    await assert.rejects(fileAddress(ivy.room, file), { code: "closed" });
    await assert.rejects(fileAddress(ivy.room, file), { code: "not_found" });
  });

  test("a backend uploads in a member's name, despite failures and stalls, also with its own fetch", async (t) => {
    const stall = () => {};
    const half = (_, response) => void response.writeHead(200, { "Content-Length": 9 }).write("half");
    const { url, faults } = await proxy(t, cut, stall, expire);
    const bytes = picture(100_000);
    // A busy machine causes further attempts.
    const api = new Backend({ url, key: KEY, timeoutMs: 300, retries: 30 });
    const file = await api.upload("room", bytes, { name: "a.png", from: "kim" });
    const { mid } = await backend.publish("room", { type: "message", from: "kim", payload: { files: [file] } });
    faults.push(half, answer(503, ""));
    assert.ok(bytes.equals(await api.download("room", file.id, { mid })));
    assert.deepEqual(faults, []);
    const address = await api.file("room", file.id, { mid });
    assert.deepEqual([address.type, address.url.startsWith(`${url}/v1/files/`)], ["image/png", true]);

    const methods = [];
    const own = new Backend({ url, key: KEY, fetch: (to, init) => methods.push(init.method) && fetch(to, init) });
    const { id } = await own.upload("room", new Uint8Array([1, 2]).buffer, { name: "b" });
    assert.deepEqual([await own.download("room", id), methods.length], [new Uint8Array([1, 2]), 4]);
    await assert.rejects(own.upload("room", new Uint8Array(20_000_001), { name: "c" }), { status: 413, code: "too_large" });
  });

  test("an upload survives a restart of the gateways", async (t) => {
    const { room } = member(t, "lee");
    const bytes = picture(20_000_000);
    let [previous, repetitions, ended] = [0, 0];
    const onProgress = (fraction) => {
      if (fraction < previous) repetitions += 1;
      previous = fraction;
      if (fraction < 0.3 || ended) return;
      ended = Promise.all(gateways.list.map((gateway) => gateways.end(gateway, "SIGKILL").then(() => gateways.run(gateway))));
    };
    const file = await uploadFile(room, new Blob([bytes]), { onProgress });
    await ended;
    assert.ok(repetitions > 0 && bytes.equals(await backend.download("room", file.id)));
  });
});

/** A joined client whose gateway's clock is a day ahead. answer replies to the open requests for addresses. */
async function simulated(t) {
  const simulation = await simulateJoined(t);
  const { fake, conn, tick } = simulation;
  fake.aheadMs = 24 * 60 * MINUTE;
  let count = 0;
  const answer = async (type) => {
    await tick();
    for (const request of conn.all(type).slice(count)) {
      conn.reply(request, { id: "a", url: `v1/files/a?token=${++count}`, expiresAt: Date.now() + fake.aheadMs + 20 * MINUTE });
    }
    await tick();
  };
  return { ...simulation, answer };
}

test("an address is renewed five minutes before it expires, also after a sleep, whatever the device's clock says", async (t) => {
  const { room, conn, tick, answer } = await simulated(t);
  const tokens = async () => {
    const addresses = Promise.all([0, 1].map(() => fileAddress(room, { id: "a", mid: "m-1" })));
    await answer("file");
    return (await addresses).map(({ url }) => url.replace("http://gateway/v1/files/a?token=", "")).join();
  };
  assert.equal(await tokens(), "1,1");
  await tick(15 * MINUTE - 1);
  assert.equal(await tokens(), "1,1");
  await tick(1);
  assert.equal(await tokens(), "2,2");
  // While a device sleeps, only its date moves.
  const woken = Date.now() + 60 * MINUTE;
  Date.now.mock.mockImplementation(() => woken);
  assert.deepEqual([await tokens(), conn.all("file").length], ["3,3", 3]);
});

/** Replaces XMLHttpRequest. Returns the requests. */
function mockXhr(t) {
  const requests = [];
  globalThis.XMLHttpRequest = class {
    upload = {};
    open = (_, url) => { this.url = url; };
    send = () => requests.push(this);
    abort = () => this.onabort();
  };
  t.after(() => delete globalThis.XMLHttpRequest);
  return requests;
}

test("a slow upload goes on, a stalled one is repeated, and an expired one begins again", async (t) => {
  const { room, tick, answer } = await simulated(t);
  const requests = mockXhr(t);
  const result = outcome(uploadFile(room, new Blob([new Uint8Array(100)])));
  await answer("upload");
  await tick(59_999);
  assert.equal(requests.length, 1);
  while (requests.length < 2 && !result.is) await tick(100);
  for (let loaded = 1; loaded < 30; loaded++) {
    requests[1].upload.onprogress({ loaded });
    await tick(59_000);
  }
  assert.equal(requests.length, 2);
  requests[1].onerror();
  while (requests.length < 3 && !result.is) await tick(100).then(() => answer("upload"));
  assert.deepEqual([requests.map(({ url }) => url.at(-1)), result.is], [["1", "1", "2"], undefined]);
});

test("an upload that gets nowhere gives up after 100 s", async (t) => {
  const { room, tick, answer } = await simulated(t);
  const requests = mockXhr(t);
  const result = outcome(uploadFile(room, new Blob(["a"])));
  await answer("upload");
  const start = Date.now();
  while (!result.is && Date.now() - start < 2 * MINUTE) {
    requests.at(-1).onerror();
    await tick(100);
  }
  assert.equal(result.is, "unreachable");
  assert.ok(Date.now() - start > 90_000 && requests.length < 30, `${requests.length} attempts`);
});

test("time offline does not count for an upload, also while it waits for its address", async (t) => {
  const { fake, room, conns, tick } = await simulateJoined(t);
  const requests = mockXhr(t);
  const goOffline = async () => {
    fake.answers.delete("welcome");
    conns.at(-1).socket.terminate();
    requests.at(-1)?.onerror();
    await tick(5 * MINUTE);
    fake.answers.add("welcome");
    await tick(MINUTE);
  };
  const result = outcome(uploadFile(room, new Blob(["a"])));
  await goOffline();
  conns.at(-1).reply(conns.at(-1).last("upload"), { url: "v1/files/a", expiresAt: Date.now() + 20 * MINUTE });
  await tick();
  await goOffline();
  while (requests.length < 2 && !result.is) await tick(100);
  Object.assign(requests.at(-1), { status: 200, responseText: '{"id":"a"}', getResponseHeader: () => null }).onload();
  await tick();
  assert.equal(result.is, "resolved");
});

test("three files are uploaded at a time, and the others wait without a time limit", async (t) => {
  const { room, tick, answer } = await simulated(t);
  const [requests, controller] = [mockXhr(t), new AbortController()];
  const results = [0, 1, 2, 3, 4, 5].map((i) => (
    outcome(uploadFile(room, new Blob([new Uint8Array(100)]), { signal: i === 3 ? controller.signal : undefined }))));
  await answer("upload");
  for (let loaded = 1; loaded < 10; loaded++) {
    for (const request of requests) request.upload.onprogress({ loaded });
    await tick(59_000);
  }
  assert.deepEqual([requests.length, results.filter(({ is }) => is)], [3, []]);
  controller.abort();
  Object.assign(requests[0], { status: 200, responseText: '{"id":"a"}', getResponseHeader: () => null }).onload();
  await answer("upload");
  assert.equal(requests.length, 4);
});
