// The inbox entries of joined rooms, with real gateways and a database.

import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { Starling } from "@starling/client";
import { Backend } from "@starling/client/backend";
import { Inbox } from "@starling/client/inbox";
import { WebSocket } from "ws";
import { Gateways, KEY, sign, withTokens } from "./lib/gateways.mjs";
import { skip, startPostgres } from "./lib/postgres.mjs";
import { until } from "./lib/until.mjs";

describe("an inbox with open rooms", { skip, concurrency: true }, () => {
  let postgres, gateways, backends;
  before(async () => {
    postgres = await startPostgres();
    gateways = await Gateways.start(2, [
      "--set", "storage.postgres.urlSecretRef={name: db, key: url}",
      "--set", 'history.rules=[{channels: ["named-*"], keep: 24h, notify: true}, {channels: ["*"], keep: 24h}]',
      "--set", "rateLimits.perConnection={joinsPerSecond: 1000, messagesPerSecond: 1000}",
    ], (dir) => {
      mkdirSync(join(dir, "db"));
      writeFileSync(join(dir, "db", "url"), postgres.url);
      return withTokens(dir);
    });
    backends = gateways.list.map(({ client }) => new Backend({ url: `http://127.0.0.1:${client}`, key: KEY, retries: 30 }));
    for (const backend of backends) await backend.addMembership("start", "nobody");
  });
  after(async () => {
    await gateways?.stop();
    await postgres?.stop();
  });

  /** A member's page with an inbox, and a second device at the other gateway. */
  async function opened(t, member, names) {
    for (const name of names) await backends[0].addMembership(name, member);
    const it = { requests: 0, events: 0 };
    class Socket extends WebSocket {
      send(text) {
        it.socket = this;
        if (JSON.parse(text).type === "inbox") it.requests += 1;
        super.send(text);
      }
    }
    const [client, device] = [Socket, WebSocket].map((type, i) => new Starling(`ws://127.0.0.1:${gateways.list[i].client}/ws`, {
      token: sign(member, 600, { info: { name: member } }), WebSocket: type, backoff: { maxMs: 20 },
    }));
    const inbox = new Inbox(client);
    t.after(() => Promise.all([client.close(), device.close()]));
    client.on("starling:inbox", () => { it.events += 1; });
    await until(() => !inbox.loading, "the inbox");
    const equalsFresh = async () => {
      let fresh;
      await until(async () => isDeepStrictEqual(inbox.entries, fresh = (await device.inbox()).channels), "equal entries")
        .finally(() => assert.deepEqual(inbox.entries, fresh));
    };
    return Object.assign(it, { client, device, inbox, equalsFresh });
  }

  const post = async (name, payload, more, backend = backends[1]) => (
    await backend.publish(name, { type: "message", from: "ben", payload, ...more })).mid;

  test("needs no request for messages, edits, deletions, reactions and reads", async (t) => {
    const it = await opened(t, "ann", ["a", "b"]);
    const [a, b] = ["a", "b"].map((name) => it.client.channel(name));
    await Promise.all([a.join(), b.join()]);
    const round = async () => {
      const { events } = it;
      const [first, second] = [await post("a", 1), await post("a", 2)];
      await it.device.channel("a").markRead(first);
      const { mid } = await a.publish("message", 3, { except: "none" });
      await a.publish("like", 1, { about: mid, except: "none" });
      await backends[1].editMessage("a", second, "edited");
      await a.delete(mid);
      await b.markRead(await post("b", 4));
      await until(() => it.events > events, "starling:inbox");
      await it.equalsFresh();
    };
    // Changes that cross an answer need a request.
    await until(async () => {
      const { requests } = it;
      for (let i = 0; i < 3; i++) await round();
      return it.requests === requests;
    }, "three rounds without a request");
    assert.deepEqual(it.inbox.entries.map(({ unread, last }) => [unread, last.payload]), [[0, 4], [1, "edited"]]);

    await backends[1].removeMembership("a", "ann");
    await it.equalsFresh();
    assert.deepEqual([it.inbox.entries.length, a.state], [1, "joined"]);
  });

  test("counts up to 100, and back", async (t) => {
    const it = await opened(t, "cy", ["many"]);
    await it.client.channel("many").join();
    const mids = [];
    for (let i = 0; i < 3; i++) {
      const batch = Array.from({ length: 40 }, (_, payload) => ({ channel: "many", type: "message", payload }));
      mids.push(...(await backends[1].publishBatch(batch)).results.map(({ mid }) => mid));
    }
    for (const [read, unread] of [[5, 100], [30, 89], [119, 0]]) {
      await it.equalsFresh();
      await it.device.channel("many").markRead(mids[read]);
      await until(() => it.inbox.entries[0].read === mids[read] && it.inbox.entries[0].unread === unread, `${unread} unread`);
    }
  });

  test("needs no request if every message has a mention, also beside an unread one in a thread", async (t) => {
    const it = await opened(t, "di", ["named-a"]);
    const room = it.client.channel("named-a");
    await room.join();
    const [direct, indirect] = [{ mentions: [{ id: "di" }] }, { notify: ["di"] }];
    const round = async () => {
      const { events } = it;
      const mids = [await post("named-a", direct), await post("named-a", indirect), await post("named-a", direct)];
      await room.publish("message", direct, { except: "none" });
      await it.device.channel("named-a").markRead(mids[0]);
      await backends[1].editMessage("named-a", mids[1], { ...indirect, text: "edited" });
      await backends[1].deleteMessage("named-a", mids[2]);
      await until(() => it.events > events, "starling:inbox");
      await it.equalsFresh();
      return mids[0];
    };
    const withoutRequest = () => until(async () => {
      const { requests } = it;
      for (let i = 0; i < 3; i++) await round();
      return it.requests === requests;
    }, "three rounds without a request");
    await withoutRequest();
    assert.deepEqual([it.inbox.entries[0].mentions, it.inbox.mentions], [1, 1]);

    await it.inbox.mute("named-a");
    const about = await round();
    await post("named-a", direct, { about });
    await withoutRequest();
    assert.deepEqual([it.inbox.entries[0].mentions, it.inbox.entries[0].threads], [1, [about]]);
  });

  test("counts mentions up to 100, and back", async (t) => {
    const it = await opened(t, "ed", ["named-many"]);
    await it.client.channel("named-many").join();
    const message = { channel: "named-many", type: "message", payload: { notify: ["ed"] } };
    const mids = [];
    for (let i = 0; i < 3; i++) {
      mids.push(...(await backends[1].publishBatch(Array(40).fill(message))).results.map(({ mid }) => mid));
    }
    for (const [read, count] of [[5, 100], [30, 89], [119, 0]]) {
      await it.equalsFresh();
      await it.device.channel("named-many").markRead(mids[read]);
      await until(() => it.inbox.entries[0].read === mids[read] && it.inbox.mentions === count, `${count} mentions`);
    }
  });

  const first = Number(process.env.SEED ?? 1);
  for (let seed = first; seed < first + 8; seed++) {
    test(`equals a fresh one after random changes, with the seed ${seed}`, async (t) => {
      let state = seed * 7_919;
      const random = (n) => (state = state * 48_271 % 0x7fff_ffff) % n;
      const member = `member-${seed}`;
      const sent = new Map([0, 1, 2].map((i) => [`${i ? "named" : "room"}-${seed}-${i}`, []]));
      const it = await opened(t, member, sent.keys());
      const ifFound = (err) => assert.equal(err.code, "not_found");
      const others = (count) => Array.from({ length: count }, (_, i) => `other-${i}`);
      const payloads = [
        { mentions: [{ id: member }] }, { notify: [member] }, { mentions: [null, { id: "ben" }], notify: [7, member] },
        { mentions: [{ id: member }], notify: [member] }, { mentions: [member], notify: [[member], { id: member }] },
        { notify: [...others(49), member] }, { notify: [...others(50), member] }, { notify: [...Array(60).fill("ben"), member] },
        { mentions: { id: member }, notify: member }, null, "text", {},
      ];
      const threads = new Map();
      const step = async (name, n) => {
        const payload = payloads[random(payloads.length)];
        const [mids, room, backend] = [sent.get(name), it.client.channel(name), backends[random(2)]];
        const recent = mids.at(-1 - random(Math.min(mids.length, 4) || 1));
        const kind = random(78);
        if (room.state === "left" && kind < 40) await room.join({ history: random(3) || undefined });
        else if (kind < 16 || !recent || room.state === "left") mids.push(await post(name, payload, {}, backend));
        else if (kind < 19) mids.push(...await Promise.all(backends.map((each) => post(name, payload, {}, each))));
        else if (kind < 24) mids.push((await room.publish("message", payload, { except: "none" })).mid);
        else if (kind < 25) mids.push((await room.publish("message", payload)).mid);
        else if (kind < 26) mids.push(await post(name, payload, { exceptMember: member }));
        else if (kind < 30 || kind >= 70) {
          mids.push(await post(name, payload, { about: recent }));
          threads.set(name, [mids.at(-1), { about: recent }]);
        } else if (kind === 69) await it.device.channel(name).clearMentions();
        else if (kind >= 66) await (threads.has(name) && room.markRead(...threads.get(name)).catch(ifFound));
        else if (kind < 37) await backend.editMessage(name, recent, payload).catch(ifFound);
        else if (kind < 44) await backend.deleteMessage(name, recent).catch(ifFound);
        else if (kind < 55) await [room, it.device.channel(name)][random(2)].markRead(recent).catch(ifFound);
        else if (kind < 57) await (await backend.open(name, { type: "answer" })).pipe(ReadableStream.from(["a", "b"]));
        else if (kind < 58) await backend.removeMembership(name, member).then(() => backend.addMembership(name, member));
        else if (kind < 59) await room.leave();
        else if (kind < 61) await it.device.channel(name).updateMembership({ muted: n % 2 === 0 });
        else if (kind < 63) await it.inbox.hide(name, n % 3 > 0);
        else if (kind < 65) await backend.setMembership(name, member, { data: n % 3 || null });
        else if (kind < 69) await backend.setRoom(name, n % 3 || null);
        else it.socket.terminate();
      };
      for (let round = 0; round < 8; round++) {
        for (let n = 0; n < 12; n++) await step([...sent.keys()][random(3)], n);
        await it.equalsFresh();
        // Otherwise, most rounds would begin with a request.
        await sleep(random(2) * 1_100);
      }
    });
  }
});
