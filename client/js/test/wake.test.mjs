// Checking the connection when a page or network comes back.

import assert from "node:assert/strict";
import { afterEach, test } from "node:test";
import { onWake } from "../build/connection/connector.js";
import { suite } from "./lib/suite.mjs";
import { until } from "./lib/until.mjs";

const it = suite();
const target = new EventTarget();
afterEach(() => { for (const name of ["document", "addEventListener"]) delete globalThis[name]; });

/** The parts of a page that the client uses. */
function page({ hidden = false } = {}) {
  globalThis.document = { hidden };
  globalThis.addEventListener = target.addEventListener.bind(target);
}

test("nothing is watched outside a browser", () => {
  assert.equal(onWake(() => assert.fail("called")), undefined);
});

test("only the online event reports that the network is back", () => {
  page();
  const seen = [];
  const end = onWake((online) => seen.push(online));
  for (const type of ["online", "offline", "pageshow", "visibilitychange"]) target.dispatchEvent(new Event(type));
  assert.deepEqual(seen, [true, false, false, false]);
  end();
  target.dispatchEvent(new Event("online"));
  assert.equal(seen.length, 4, "ended");
});

test("hidden pages ignore all other events", () => {
  page({ hidden: true });
  const seen = [];
  const end = onWake((online) => seen.push(online));
  for (const type of ["visibilitychange", "offline", "pageshow", "online"]) target.dispatchEvent(new Event(type));
  assert.deepEqual(seen, [true]);
  document.hidden = false;
  target.dispatchEvent(new Event("visibilitychange"));
  assert.deepEqual(seen, [true, false]);
  end();
});

test("a waiting client retries at once when the network or page comes back", async () => {
  page();
  // Otherwise the client would wait for an hour.
  const { client, channel } = await it.joined({ backoff: { firstMs: 3_600_000, maxMs: 3_600_000 }, random: () => 1 });
  await it.fake.pause();
  await until(() => client.status.phase === "waiting", "a long wait");
  target.dispatchEvent(new Event("offline"));
  await until(() => client.status.phase === "waiting" && it.fake.conns.length === 1, "another attempt in vain");
  await it.fake.resume();
  target.dispatchEvent(new Event("online"));
  await until(() => channel.state === "joined", "being back");
  assert.equal(it.fake.conns.length, 2);
});

test("a page that the browser keeps closes its connection, and recovers what it missed", async () => {
  page({ hidden: true });
  const { client, channel, conn } = await it.joined();
  const pass = (type, persisted) => target.dispatchEvent(Object.assign(new Event(type), { persisted }));
  pass("pagehide", false);
  await channel.publish("n", 1);
  conn.event("m-1", 1, { offset: "o-1" });
  pass("pagehide", true);
  assert.equal((await conn.end()).code, 1000);
  assert.deepEqual([client.status.phase, channel.state, conn.all("leave")], ["waiting", "joining", []]);
  const other = client.channel("other");
  void other.join(); // It waits until the page is shown.
  target.dispatchEvent(new Event("visibilitychange"));
  await new Promise((resume) => setTimeout(resume, 200));
  assert.equal(it.fake.conns.length, 1);
  pass("pageshow", true);
  await until(() => channel.state === "joined" && other.state === "joined", "the channels of the page");
  await client.close();
  pass("pageshow", true);
  assert.equal(client.status.phase, "closed");
});
