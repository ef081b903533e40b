// The custom elements follow an app's client of another build with a client of their own. These tests guard the frozen
// contract in src/follower/contract.ts. If a change to the client breaks one, released pages would break, too.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { Starling } from "@starling/client";
import { createFollower, isInFront, outboxOf } from "@starling/client/sharing";
import { NEEDS_RELEASE, releasedBundle, releasedMinified } from "./lib/release.mjs";
import { socketsTo } from "./lib/simulation.mjs";
import { openTab, tokenOf } from "./lib/tab.mjs";

const load = (code) => import(`data:text/javascript,${encodeURIComponent(code)}`);
const today = () => Promise.resolve({ Starling });
const minified = () => load(releasedMinified());
let bundle;
const bundled = () => (bundle ??= releasedBundle("index", "sharing").then(load));

/** Returns an app's storage that takes a while for each write. */
function slowStorage() {
  const items = new Map();
  const later = (change) => new Promise((resolve) => setTimeout(() => resolve(change()), 50));
  return {
    getItem: (key) => items.get(key) ?? null,
    setItem: (key, value) => later(() => items.set(key, value)),
    removeItem: (key) => later(() => items.delete(key)),
    toJSON: () => [...items],
  };
}

/** Returns a tab with an app's client, `leader`, and its `follower`, which has joined a room. */
async function openPage(t, loadLeader, { before, loadFollower = today, ...options } = {}) {
  const [app, elements] = [await loadLeader(), await loadFollower()];
  const tab = Object.assign(openTab(t), { answerMs: 0 });
  async function getToken() {
    const { session, answerMs } = tab;
    if (answerMs) await new Promise((resolve) => setTimeout(resolve, answerMs));
    if (session instanceof Error) throw session;
    return session && tokenOf(session);
  }
  const WebSocket = socketsTo(tab.gateway);
  const leader = new app.Starling(tab.gateway.url, { getToken, WebSocket, random: () => 1, ...options });
  leader.on("error", () => {});
  await before?.(leader, tab);
  const follower = await createFollower(leader, elements.Starling);
  follower.channel("room").join().catch(() => {});
  await tab.tick(20_000);
  const say = (text) => (elements.outboxOf ?? outboxOf)(follower).send("room", "message", text);
  const connected = () => tab.gateway.conns.filter(({ closed }) => !closed).map(({ query }) => query.get("member"));
  return Object.assign(tab, { leader, follower, say, connected });
}

const phases = ({ leader, follower }) => [leader.status.phase, follower.status.phase];

for (const [name, loadLeader, loadFollower] of [
  ["today's client", today],
  ["the release's client", bundled],
  ["the release's minified client", minified],
  ["today's client, for the release's chat", today, bundled],
]) {
  const open = (t, options) => openPage(t, loadLeader, { loadFollower, ...options });

  describe(`a follower of ${name}`, loadLeader === today && !loadFollower ? {} : NEEDS_RELEASE, () => {
    for (const [state, before] of Object.entries({
      new: () => {},
      connecting: (leader) => leader.connect(),
      online: (leader) => leader.channel("own").join(),
      disconnected: (leader) => leader.channel("own").join().then(leader.disconnect),
      closed: (leader) => leader.channel("own").join().then(leader.close),
    })) {
      test(`sends as the member of a client that was ${state}`, async (t) => {
        const page = await open(t, { before });
        page.say("Hello");
        await page.tick(100);
        assert.deepEqual([page.gateway.stored, page.connected()], [["ada room Hello"], ["ada", "ada"]]);
        assert.equal(page.leader.channel("own").state, /online|disconnected/.test(state) ? "joined" : "left");
        assert.deepEqual(["WebSocket", "fallback", "member"].filter((option) => option in {}), []);
      });
    }

    test("uses a fixed token, and the fallback", async (t) => {
      const fallback = ({ token }, message) => {
        queueMicrotask(() => message(JSON.stringify({ type: "welcome", payload: { memberId: token }, ts: 1 })));
        return { send: () => message('{"type":"pong"}'), close() {} };
      };
      const WebSocket = class extends EventTarget {
        close() {}
      };
      const page = await open(t, { getToken: undefined, token: "fixed", WebSocket, fallback });
      await page.tick(60_000);
      assert.equal(page.follower.status.memberId, "fixed");
    });

    test("disconnects, closes and connects with it", async (t) => {
      const page = await open(t);
      for (const [call, phase, connected] of [
        ["disconnect", "idle", []],
        ["connect", "online", ["ada", "ada"]],
        ["close", "closed", []],
        ["connect", "online", ["ada", "ada"]],
      ]) {
        void page.leader[call]();
        await page.tick(10_000);
        assert.deepEqual([phases(page), page.connected()], [[phase, phase], connected], call);
      }
    });

    test("keeps an unsent message in the app's storage, until signOut() has resolved", async (t) => {
      const storage = slowStorage();
      const page = await open(t, { storage });
      page.gateway.cut();
      page.say("Secret one");
      await page.tick(1_000);
      assert.match(JSON.stringify(storage), /Secret one/);
      assert.deepEqual(page.storage, {});
      page.say("Secret two");
      await page.tick(10);
      const left = page.leader.signOut().then(() => JSON.stringify(storage));
      await page.tick(10_000);
      assert.doesNotMatch((await left) + JSON.stringify(storage), /Secret/);
      assert.deepEqual(phases(page), ["closed", "closed"]);
    });

    test("sends what is written after connect() as the member who has signed in", async (t) => {
      const page = await open(t);
      Object.assign(page, { session: "ben", answerMs: 500 }).leader.connect();
      page.say("Mine");
      await page.tick(10_000);
      assert.deepEqual([page.gateway.stored, page.connected()], [["ben room Mine"], ["ben", "ben"]]);
    });

    test("hides an unsent message while the session has ended, and sends it when its member returns", async (t) => {
      const page = await open(t);
      page.gateway.cut();
      page.say("Later");
      Object.assign(page, { session: null }).leader.connect();
      await page.tick(10_000);
      assert.equal(page.follower.status.signedIn, false);
      page.gateway.line = "online";
      Object.assign(page, { session: "ada" }).leader.connect();
      await page.tick(10_000);
      assert.deepEqual(page.gateway.stored, ["ada room Later"]);
    });

    test("is in front when the app says so, also before it existed", async (t) => {
      const { leader, follower } = await open(t, { before: (client) => client.setInFront(false) });
      assert.equal(isInFront(follower), false);
      leader.setInFront(true);
      assert.equal(isInFront(follower), true);
    });

    // A follower of 0841959b can't be told to hide its member. The elements' first file hides its chat instead.
    if (loadFollower) return;
    test("hides its member when only the app's client has learned of another", async (t) => {
      const page = await open(t);
      Object.assign(page, { session: "ben", answerMs: 500 });
      page.gateway.conns.find(({ id }) => id === page.leader.status.connId).send("starling:renew");
      await page.tick(100);
      page.session = new Error("503");
      await page.tick(1_000);
      assert.equal(page.follower.status.signedIn, undefined);
      page.session = "ben";
      await page.tick(60_000);
      assert.deepEqual(page.connected(), ["ben", "ben"]);
    });
  });
}

test("two of the release's clients that start together get followers of their own members", NEEDS_RELEASE, async (t) => {
  const [app, { gateway, tick }] = [await minified(), openTab(t)];
  const create = (member) => new app.Starling(gateway.url, { token: tokenOf(member), WebSocket: socketsTo(gateway) });
  const followers = await Promise.all(["ada", "ben"].map((member) => createFollower(create(member), Starling)));
  await tick(100);
  assert.deepEqual(followers.map(({ status }) => status.memberId), ["ada", "ben"]);
});

test("a message is sent once if the release's client has an outbox on the same storage", NEEDS_RELEASE, async (t) => {
  const app = await bundled();
  const page = await openPage(t, bundled);
  page.gateway.cut();
  page.say("Ours");
  app.outboxOf(page.leader).send("room", "message", "Theirs");
  await page.tick(10_000);
  page.gateway.line = "online";
  await page.tick(60_000);
  assert.deepEqual(page.gateway.stored.toSorted(), ["ada room Ours", "ada room Theirs"]);
  assert.deepEqual([page.storage, outboxOf(page.follower).items, app.outboxOf(page.leader).items], [{}, [], []]);
});

test("a client from before the release gets an error that says so", async () => {
  await assert.rejects(createFollower({ status: {}, connect() {} }, Starling), /must be a Starling of release 0841959b/);
});
