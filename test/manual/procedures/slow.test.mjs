// The manual's procedures that replace gateways or wait for minutes, as printed, under traffic.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { createHash, createHmac } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { createServer, request } from "node:http";
import { describe, test } from "node:test";
import { signToken } from "@starling/client/backend";
import { parse } from "yaml";
import { freePorts } from "../../../client/js/test/lib/gateways.mjs";
import { move } from "./move.mjs";
import { eventually, quoted, Site, skip, steps } from "./site.mjs";
import { ROOM, Traffic } from "./traffic.mjs";

const { PREVIOUS_STARLING, NEWER_POSTGRES_BIN } = process.env;
// A second instance of the module, which chooses its programs when it is loaded.
process.env.POSTGRES_BIN = NEWER_POSTGRES_BIN;
const { startPostgres: startNewer } = await import("../../../client/js/test/lib/postgres.mjs?newer");
const S3_KEYS = { S3_KEY_ID: "starling", S3_SECRET_KEY: "secret-of-the-bucket" };
const NEXT_S3_KEYS = { S3_KEY_ID: "next", S3_SECRET_KEY: "next-secret-of-the-bucket" };
// A removal is partial whenever a gateway or the database takes a second, and then needs its retry.
const ALL_BUT_REMOVALS = ["add", "upload", "download"];
const patch = (values) => `kubectl patch secret chat --patch '${JSON.stringify({ stringData: values })}'`;

/** Resolves to whether a gateway accepts a token that is signed with a key. */
async function accepts(site, gateway, key) {
  const client = site.connect("ann", gateway, () => signToken(key, { sub: "ann" }));
  const refused = new Promise((resolve) => client.on("error", () => resolve(false)));
  return Promise.race([refused, client.channel(ROOM).join().then(() => true, () => false)]).finally(() => client.close());
}

/** Stops the traffic and all gateways, does something, and starts them again. Open pages stay. */
async function whileStopped(site, act, { causesGap = false } = {}) {
  await site.traffic.stop();
  await Promise.all(site.gateways.list.map((gateway) => site.stop(gateway)));
  await act();
  await Promise.all(site.gateways.list.map((gateway) => site.launch(gateway)));
  if (causesGap) await site.traffic.awaitGaps();
  site.traffic.resume();
}

/** Starts SeaweedFS, and resolves to the manual's spec for its bucket, and functions that manage it. */
async function startS3(site) {
  const cwd = site.path("s3");
  mkdirSync(cwd);
  const credentials = [S3_KEYS, NEXT_S3_KEYS].map((keys) => ({ accessKey: keys.S3_KEY_ID, secretKey: keys.S3_SECRET_KEY }));
  const identities = [{ name: "chat", credentials, actions: ["Admin", "Read", "Write", "List"] }];
  writeFileSync(site.path("s3/s3.json"), JSON.stringify({ identities }));
  const ports = await freePorts(8);
  const flags = ["s3", "master", "volume", "filer"].flatMap((part, i) => (
    [`-${part}.port=${ports[2 * i]}`, `-${part}.port.grpc=${ports[2 * i + 1]}`]));
  const server = spawn("weed", [
    "server", "-dir=.", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false", "-master.peers=none",
    "-master.volumeSizeLimitMB=64", "-volume.max=100", "-volume.minFreeSpace=10MiB", "-s3", "-s3.config=s3.json",
    "-s3.port.iceberg=0", ...flags,
  ], { cwd, stdio: "ignore" });
  site.defer(() => server.kill("SIGKILL") && once(server, "exit"));
  await once(server, "spawn");
  const folder = (name) => `http://127.0.0.1:${ports[6]}/buckets/${name}/`;
  const create = (name) => eventually(async () => (await fetch(folder(name), { method: "POST" })).ok, "the bucket");
  const { spec } = parse(steps("files.md", "Move to a bucket")[0]);
  const { s3 } = spec.storage.files;
  await create(s3.bucket);
  await eventually(() => fetch(`http://127.0.0.1:${ports[0]}`), "the S3 server");
  // SeaweedFS keeps the keys with which it has started, so a proxy revokes them.
  let revoked;
  const proxy = createServer((req, res) => {
    const { method, url: path, headers } = req;
    if (headers.authorization?.includes(`Credential=${revoked}/`)) return void res.writeHead(403).end();
    req.pipe(request({ host: "127.0.0.1", port: ports[0], method, path, headers }, (answer) => {
      answer.pipe(res.writeHead(answer.statusCode, answer.headers));
    }).on("error", () => res.destroy()));
  }).listen(0, "127.0.0.1");
  site.defer(() => proxy.close().closeAllConnections());
  await once(proxy, "listening");
  s3.endpoint = `http://127.0.0.1:${proxy.address().port}`;
  await site.sh(patch(S3_KEYS));
  const list = async () => (await fetch(folder(s3.bucket), { headers: { Accept: "application/json" } })).json();
  return {
    spec,
    create,
    count: async () => (await list()).Entries?.length ?? 0,
    revoke(keys) {
      revoked = keys.S3_KEY_ID;
    },
    /** Returns the variables with which rclone knows the server as a remote. */
    remote: (name) => Object.fromEntries(Object.entries({
      TYPE: "s3", PROVIDER: "SeaweedFS", ENDPOINT: s3.endpoint,
      ACCESS_KEY_ID: S3_KEYS.S3_KEY_ID, SECRET_ACCESS_KEY: S3_KEYS.S3_SECRET_KEY,
    }).map(([option, value]) => [`RCLONE_CONFIG_${name}_${option}`, value])),
  };
}

/** Starts a site whose files are in a bucket. */
async function startWithBucket(t) {
  let server;
  const site = await Site.start(t, {
    async prepare(fresh) {
      server = await startS3(fresh);
      fresh.edit({ spec: server.spec });
    },
  });
  return { site, server };
}

describe("the steps to", { skip, concurrency: 3 }, () => {
  test("rotate the mesh key break no connection", async (t) => {
    const site = await Site.start(t);
    const [add, remove] = steps("operations.md", "Mesh keys");
    const keysOf = async (gateway) => (await site.status(gateway)).meshKeys;
    const [old] = await keysOf(site.gateways.list[0]);
    await site.sh(add);
    await site.spread(async (gateway) => (await keysOf(gateway)).length === 2);
    for (const gateway of site.gateways.list) await eventually(async () => (await keysOf(gateway))[0] !== old, "the new key", 600_000);
    await site.sh(remove);
    assert.equal(site.read("mesh.keys").trim().split("\n").length, 1);
    await site.rollOut(); // a gateway that has never had the old key joins one that has
    await site.traffic.verify();
  });

  test("rotate the key for tokens refuse no page", async (t) => {
    const site = await Site.start(t);
    const [add, both, remove] = steps("keys.md", "The key for tokens");
    const old = site.secret.TOKEN_SECRET;
    await site.sh(add);
    site.edit(both);
    await site.rollOut();
    site.restartBackend({ TOKEN_SECRET: site.secret.TOKEN_SECRET_2 });
    await site.traffic.rounds();
    site.edit({ spec: { auth: { jwt: { keys: parse(both).spec.auth.jwt.keys.slice(1) } } } });
    await site.rollOut();
    await site.sh(remove);
    assert.equal(site.secret.TOKEN_SECRET, undefined);
    await site.rollOut();
    for (const gateway of site.gateways.list) assert.equal(await accepts(site, gateway, old), false);
    await site.traffic.verify();
  });

  test("replace a leaked key for tokens lock it out, and open pages stay", async (t) => {
    const site = await Site.start(t);
    const leaked = site.secret.TOKEN_SECRET;
    const thief = site.connect("ann", site.gateways.list[0], () => signToken(leaked, { sub: "ann" }));
    const room = thief.channel(ROOM);
    await room.join();
    await site.sh(steps("keys.md", "The key for tokens")[3]);
    site.restartBackend();
    await site.spread(async (gateway) => !await accepts(site, gateway, leaked));
    await eventually(() => room.state !== "joined", "the end of the thief's connection");
    await site.traffic.rounds(0);
    assert.deepEqual(new Set(site.traffic.failures.splice(0).map(({ action }) => action)), new Set(["visit"]));
    await site.traffic.verify();
  });

  test("rotate a key in a JWK Set refuse no page", async (t) => {
    const site = await Site.start(t);
    const [old, fresh] = [site.secret.TOKEN_SECRET, "n".repeat(32)];
    const useSet = (...keys) => site.sh(patch({
      TOKEN_SECRET: JSON.stringify({ keys: keys.map((key) => ({ kty: "oct", alg: "HS256", k: Buffer.from(key).toString("base64url") })) }),
    }));
    await useSet(old, fresh);
    await site.spread((gateway) => accepts(site, gateway, fresh));
    site.restartBackend({ TOKEN_SECRET: fresh });
    await site.traffic.rounds();
    await useSet(fresh);
    await site.spread(async (gateway) => !await accepts(site, gateway, old));
    await site.traffic.verify();
  });

  test("rotate Pusher's secret refuse no request", async (t) => {
    const { pusher } = parse(steps("pusher.md", "How do I")[0]).spec;
    const [{ id, key }] = pusher.apps;
    const old = "o".repeat(32);
    const site = await Site.start(t, {
      async prepare(fresh) {
        fresh.edit({ spec: { pusher } });
        await fresh.sh(patch({ PUSHER_SECRET: old }));
      },
    });
    async function status({ url }, secret) {
      const [path, body] = [`/apps/${id}/events`, JSON.stringify({ name: "a", channel: "orders", data: "1" })];
      const query = `auth_key=${key}&auth_timestamp=${Math.floor(Date.now() / 1000)}&auth_version=1.0`
        + `&body_md5=${createHash("md5").update(body).digest("hex")}`;
      const signature = createHmac("sha256", secret).update(`POST\n${path}\n${query}`).digest("hex");
      const headers = { "Content-Type": "application/json" };
      return (await fetch(`${url}${path}?${query}&auth_signature=${signature}`, { method: "POST", headers, body })).status;
    }
    const allAccept = async (secret) => {
      for (const gateway of site.gateways.list) assert.equal(await status(gateway, secret), 200);
    };
    const [, , add, , remove] = steps("keys.md", "Other keys");
    await site.sh(steps("pusher.md", "Rotate the secret")[0] + add);
    await site.spread(async (gateway) => await status(gateway, site.env.NEW) === 200);
    await allAccept(old);
    await site.sh(remove);
    await site.spread(async (gateway) => await status(gateway, old) === 401);
    await allAccept(site.env.NEW);
    await site.traffic.verify();
  });

  test("back up and restore bring back messages, members and files", async (t) => {
    const site = await Site.start(t);
    const { traffic } = site;
    const [backUp, restore] = steps("database.md", "Back up and restore");
    const [messages, files, members] = [traffic.messages, traffic.files, traffic.members].map((map) => new Map(map));
    await site.sh(backUp);
    await traffic.rounds(0);
    const unchanged = [...members].filter(([member, isIn]) => traffic.members.get(member) === isIn);
    const { mid } = await site.backend().publish(ROOM, { type: "late", payload: 1 });
    await site.backend().deleteMessage(ROOM, [...messages.keys()][0]);
    await traffic.rounds();
    await whileStopped(site, async () => {
      await site.sh(restore);
      Object.assign(traffic, { messages, files, members: new Map(unchanged) });
    }, { causesGap: true });
    await traffic.verify();
    assert.equal(await site.database.sql(`SELECT count(*) FROM starling.messages WHERE mid = '${mid}'`), "0");
  });

  test("upgrade and go back lose nothing", async (t) => {
    const site = await Site.start(t, { program: PREVIOUS_STARLING });
    await site.rollOut();
    await site.rollOut(PREVIOUS_STARLING);
    await site.traffic.verify();
  });

  test("upgrade tables that another role owns lose nothing", async (t) => {
    const site = await Site.start(t, {
      program: PREVIOUS_STARLING,
      async prepare(fresh) {
        const [create, grants] = steps("database.md", "Create the tables yourself");
        await fresh.database.sql("DROP SCHEMA starling");
        await fresh.sh(`URL='${fresh.database.admin}'\n${create.replace("starling", `"${PREVIOUS_STARLING}"`)}`);
        await fresh.database.sql(grants);
      },
    });
    await site.sh(steps("upgrades.md", "If another role owns the tables")[0]);
    await site.traffic.rounds();
    await site.rollOut();
    await site.traffic.verify();
  });

  test("add a bucket keep the earlier files", async (t) => {
    const site = await Site.start(t);
    const bucket = await startS3(site);
    site.edit({ spec: bucket.spec });
    site.traffic.unrepeated = ALL_BUT_REMOVALS;
    await site.rollOut();
    site.traffic.unrepeated = [];
    await site.traffic.rounds(0);
    // Old gateways can't read the bucket.
    assert.deepEqual(site.traffic.takeRefusals().filter((action) => action !== "download"), []);
    await site.traffic.verify();
    assert.ok(await bucket.count() > 0);
  });

  test("move to another bucket keep all files", async (t) => {
    const { site, server } = await startWithBucket(t);
    const [copy] = steps("database-move.md", "Move files to another bucket");
    const bucket = /new:(\S+)/.exec(copy)[1];
    await server.create(bucket);
    Object.assign(site.env, server.remote("OLD"), server.remote("NEW"));
    await site.sh(copy);
    await site.traffic.rounds();
    site.edit({ spec: { storage: { files: { s3: { bucket } } } } });
    site.traffic.unrepeated = ALL_BUT_REMOVALS;
    await site.rollOut();
    await site.sh(copy);
    await site.traffic.rounds(0);
    site.traffic.unrepeated = [];
    await site.sh(`rclone delete old:${server.spec.storage.files.s3.bucket}`);
    assert.deepEqual(site.traffic.failures.splice(0).filter(({ action }) => action !== "download"), []);
    await site.traffic.verify();
  });

  test("change the bucket's key fail no request, also after a typo", async (t) => {
    const { site, server } = await startWithBucket(t);
    const complains = async (gateway) => JSON.stringify(await site.status(gateway)).includes("SecretInvalid");
    await site.sh(patch({ ...NEXT_S3_KEYS, S3_SECRET_KEY: "typo" }));
    await site.spread(complains);
    await site.sh(patch(NEXT_S3_KEYS));
    await site.spread(async (gateway) => !await complains(gateway));
    server.revoke(S3_KEYS);
    await site.traffic.verify();
  });

  test("move to a newer major version of PostgreSQL lose nothing", async (t) => {
    const site = await Site.start(t);
    await move(site, startNewer);
    assert.match(await site.database.sql("SHOW server_version"), /^18\./);
  });

  test("restore a backup on a new server with a newer PostgreSQL lose nothing", async (t) => {
    const site = await Site.start(t);
    const [backUp, restore] = steps("database.md", "Back up and restore");
    const fresh = await site.startDatabase(startNewer);
    await whileStopped(site, async () => {
      await site.sh(`PATH="${NEWER_POSTGRES_BIN}:$PATH"\n${backUp}URL='${fresh.url}'\n${restore}`);
      await site.sh(patch({ DATABASE_URL: fresh.url }));
      site.database = fresh;
    });
    await site.traffic.verify();
  });

  test("rename a cluster keep its data", async (t) => {
    const site = await Site.start(t);
    await whileStopped(site, async () => {
      site.edit({ metadata: { name: "renamed", namespace: "staging" } });
      await site.database.sql(steps("database.md", "Grant rights")[1].replace("'chat'", "'renamed'"));
    });
    await site.traffic.verify();
  });

  test("shorten keep delete old messages only when told to", async (t) => {
    const site = await Site.start(t);
    const { mid } = await site.backend().publish("chat:old", { type: "old", payload: 1 });
    const isStored = async () => await site.database.sql(`SELECT count(*) FROM starling.messages WHERE mid = '${mid}'`) === "1";
    await eventually(isStored, "the message");
    await whileStopped(site, () => site.database.sql(`UPDATE starling.messages SET at = at - interval '9 days' WHERE mid = '${mid}'`));
    site.edit({ spec: { history: { rules: site.manifest.spec.history.rules.map((rule) => ({ ...rule, keep: "2d" })) } } });
    await site.rollOut();
    await eventually(() => site.gateways.list.some(({ output }) => output.includes("shorter keep will delete")), "the warning", 180_000);
    assert.ok(await isStored());
    await site.database.sql(quoted("database.md", "A shorter `keep` waits a day", "UPDATE"));
    await eventually(async () => !await isStored(), "the deletion", 180_000);
    await site.traffic.verify();
  });

  test("start with an empty database use it once the last old gateway has stopped", async (t) => {
    const site = await Site.start(t);
    const [first, last] = site.gateways.list;
    const empty = await site.startDatabase();
    await site.sh(patch({ DATABASE_URL: empty.url }));
    const [, guard] = quoted("database.md", "Start with an empty database", "spec.rollout.guard").split(": ");
    site.edit({ spec: { rollout: { guard } } });
    await site.stop(first);
    const launched = site.launch(first);
    await eventually(async () => JSON.stringify(await site.status(first)).includes("is empty"), "the error");
    await site.traffic.stop();
    assert.deepEqual(site.traffic.failures, []);
    await site.stop(last);
    await Promise.all([launched, site.launch(last)]);
    assert.deepEqual((await site.backend().memberships(ROOM)).memberships, []);
    Object.assign(site, { database: empty, traffic: new Traffic(site) });
    await site.traffic.start();
    await site.traffic.verify();
  });

  test("drain a gateway without stopping it move its clients", async (t) => {
    const site = await Site.start(t);
    const [gateway] = site.gateways.list;
    const drain = steps("operations.md", "Drain")[0].replace("localhost:9090", `127.0.0.1:${gateway.admin}`);
    const isOnIt = async (member) => (await site.backend(site.gateways.list[1]).member(member)).connections
      .some((connection) => connection.gateway === gateway.name);
    assert.ok(await isOnIt("ann") || await isOnIt("ben"));
    gateway.deregistered = true;
    await site.traffic.rounds(1);
    await site.sh(`TOKEN=$(${quoted("operations.md", "Drain", "starling admin-token")})\n${drain}`);
    await eventually(async () => !await isOnIt("ann") && !await isOnIt("ben"), "the pages to move");
    await site.sh(drain.replace("POST", "DELETE").replace(/ -d .*/, ""));
    await eventually(async () => (await fetch(`${gateway.url}/readyz`)).ok, "the gateway to return");
    gateway.deregistered = false;
    await site.traffic.verify();
  });
});
