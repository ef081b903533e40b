// A client asks who is signed in when its page comes back, and when another tab has seen somebody else.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Browser } from "./lib/browser.mjs";

function open(browser) {
  const page = browser.load({}, { heard() {} });
  page.room = page.client.channel("room");
  page.room.join().catch(() => {});
  page.say = (text) => page.room.publish("message", text).catch(() => {});
  return page;
}

async function opened(t) {
  const browser = new Browser();
  t.mock.method(Date, "now", () => browser.now + browser.dateAheadMs);
  const page = open(browser);
  await browser.tick(1_000);
  return [browser, page];
}

for (const [route, session, expected] of [["slow", "ben", "ben"], ["fails", "ada", "ada"]]) {
  test(`after a return to the page, a message is sent as ${expected} if the token route is: ${route}`, async (t) => {
    const [browser, page] = await opened(t);
    Object.assign(browser, { route, session });
    page.emit("focus");
    page.say("hi");
    await browser.tick(6_000);
    assert.deepEqual([browser.gateway.stored, page.client.status.signedIn], [[`${expected} room hi`], true]);
  });
}

test("another tab's member stops a client until its own token route has answered", async (t) => {
  const [browser, page] = await opened(t);
  browser.session = "ben";
  open(browser);
  await browser.tick(1);
  browser.route = "fails";
  await browser.tick(100);
  page.say("hi");
  await browser.tick(30_000);
  const { signedIn, memberId } = page.client.status;
  assert.deepEqual([browser.gateway.stored, signedIn, memberId], [[], undefined, ""]);
  browser.route = "works";
  await browser.tick(31_000);
  assert.deepEqual(browser.gateway.stored, ["ben room hi"]);
});

test("two tabs stay two members on purpose, and one's sign-out leaves the other alone", async (t) => {
  const [browser, page] = await opened(t);
  browser.session = "ben";
  const other = open(browser);
  await browser.tick(1);
  browser.session = "ada";
  await browser.tick(60_000);
  for (const one of [page, other]) one.say("hi");
  await browser.tick(100);
  void other.client.signOut();
  await browser.tick(2_000);
  assert.deepEqual([browser.gateway.stored, page.client.status.phase], [["ada room hi", "ben room hi"], "online"]);
});

test("a disconnected client that has missed a sign-out connects as whoever signs in next", async (t) => {
  const [browser, page] = await opened(t);
  const other = open(browser);
  await browser.tick(1_000);
  page.client.disconnect();
  void other.client.signOut();
  await browser.tick(2_000);
  browser.session = "ben";
  page.client.connect();
  await browser.tick(2_000);
  assert.deepEqual([page.client.status.memberId, page.room.state], ["ben", "left"]);
});

test("a restored page has no member until it knows that they are still there", async (t) => {
  const [browser, page] = await opened(t);
  page.emit("pagehide", { persisted: true });
  browser.route = "slow";
  page.emit("pageshow", { persisted: true });
  await browser.tick(4_000);
  assert.deepEqual([page.client.status.signedIn, browser.gateway.conns.length], [undefined, 1]);
  await browser.tick(2_000);
  assert.deepEqual([page.client.status.signedIn, page.room.state], [true, "joined"]);
});

for (const [how, erase, stored] of [
  ["keeps its waiting message if the app clears the storage", (browser) => {
    for (const key of Object.keys(browser.localStorage)) delete browser.localStorage[key];
  }, ["ada room hi"]],
  ["loses its waiting message to another tab's sign-out", (browser) => void open(browser).client.signOut(), []],
]) {
  test(`an open page ${how}`, async (t) => {
    const [browser, page] = await opened(t);
    browser.gateway.cut();
    page.outboxOf(page.client).send("room", "message", "hi");
    await browser.tick(5_000);
    erase(browser);
    page.emit("focus");
    await browser.tick(5_000);
    assert.equal(Object.values(browser.localStorage).filter((text) => text.includes('"hi"')).length, stored.length);
    browser.gateway.line = "online";
    await browser.tick(60_000);
    assert.deepEqual(browser.gateway.stored, stored);
  });
}
