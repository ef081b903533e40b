// The promise, checked after each step of random sequences: a message is sent once, as the member who wrote it.
// Otherwise, that member sees that it was not sent. Nobody else ever sees or sends it.
//
//   SEQUENCES=20000    try more of them
//   WITHOUT=attach,... leave out steps

import assert from "node:assert/strict";
import { test } from "node:test";
import { Browser } from "./lib/browser.mjs";
import { dice } from "./lib/script.mjs";

const SEQUENCES = Number(process.env.SEQUENCES ?? (process.env.SHORT ? 100 : 1_000));
const STEPS_IN_SEQUENCE = 14;
const MINUTE = 60_000;
const FILE = { size: 2, slice: () => ({}) };

const unsentIn = ({ lists }) => lists.flatMap(({ items }) => items).filter(({ mid }) => !mid);

/** An app that follows docs/javascript/sign-in.md, its user, and what each of the user's messages may come to. */
class World {
  browser = new Browser();
  gateway = this.browser.gateway;
  /** The pages of the open tabs. The user is in the last one. */
  pages = [];
  /** The storage of a duplicated tab that has not loaded yet. */
  copy;
  /** By text. `excuses` has the exceptions of docs/javascript/reference.md that apply. */
  messages = new Map();

  get page() {
    return this.pages.at(-1);
  }

  open(storage = {}) {
    const page = this.browser.load(storage, (member) => this.#heard(page, member));
    page.room = page.client.channel("room");
    page.lists = [true, false].map((ordered) => new page.MessageList(page.room, { ordered }));
    page.room.join().catch(() => {});
    this.pages.push(page);
  }

  write({ ordered = true, hasFile = false }) {
    const { page, browser: { session } } = this;
    if (page.client.status.phase === "closed") return;
    const text = `${session}-${this.messages.size}`;
    const message = { text, author: session, page, ordered, hasFile, excuses: new Set() };
    // Until a token has named the author, the client can't tell who has written it.
    message.isUnnamed = page.named !== session;
    if (message.isUnnamed && page.hasFailed) message.excuses.add("token failed");
    if (!ordered) message.excuses.add("may fail");
    this.messages.set(text, message);
    const prepare = hasFile ? () => page.uploadFile(page.room, FILE).then(() => text) : undefined;
    page.lists[ordered ? 0 : 1].send("message", text, { prepare });
  }

  willAsk(page) {
    this.excuse("asked again", (message) => message.page === page && message.isUnnamed);
    // Before the first token, that may announce a sign-in.
    if (!page.named) this.excuse("may fail", (message) => message.page === page);
    page.isAsking = true;
  }

  connect(page) {
    this.willAsk(page);
    page.client.connect();
    page.room.join().catch(() => {});
  }

  /** The page's storage goes on in another page, which can't finish an upload, nor tell who has written last. */
  handOver(page) {
    this.excuse("may fail", (message) => message.page === page && (message.hasFile || page.isAsking));
    this.excuse("reloaded", (message) => message.page === page && message.isUnnamed);
  }

  excuse(why, applies = () => true) {
    for (const message of this.messages.values()) if (applies(message)) message.excuses.add(why);
  }

  #heard(page, member) {
    page.hasFailed = !member;
    page.named = member ?? page.named;
    for (const message of this.messages.values()) {
      if (message.page !== page || !message.isUnnamed) continue;
      if (!member) message.excuses.add("token failed");
      if (member === message.author) message.isUnnamed = false;
    }
  }

  /** What must hold at any time. */
  check() {
    const sent = this.gateway.events.map(({ payload }) => this.messages.get(payload));
    for (const [index, { payload, from }] of this.gateway.events.entries()) {
      const message = sent[index];
      assert.equal(sent.indexOf(message), index, `${payload} was sent twice`);
      assert.ok(from === message.author || message.excuses.has("token failed"), `${payload} was sent as ${from}`);
    }
    for (const page of this.pages) {
      const { memberId } = page.client.status;
      for (const { payload } of unsentIn(page)) {
        const { author, isUnnamed, excuses } = this.messages.get(payload);
        const isUnclear = isUnnamed || excuses.has("token failed") || excuses.has("reloaded");
        assert.ok(!memberId || memberId === author || isUnclear, `${memberId} sees ${payload}`);
      }
    }
    assert.doesNotMatch(JSON.stringify(this.browser.localStorage), /ada-|ben-/, "tabs share a text");
  }

  /** What must hold once everything works again. */
  async checkAtRest() {
    for (const name of ["repair tokens", "go online"]) STEPS[name](this);
    if (this.copy) this.open(this.copy);
    for (const page of this.pages) if (/idle|closed/.test(page.client.status.phase)) this.connect(page);
    await this.browser.tick(4 * MINUTE);
    this.check();
    const sent = this.gateway.events.map(({ payload }) => this.messages.get(payload));
    const unsent = this.pages.flatMap(unsentIn);
    for (const { payload, status } of unsent) assert.equal(status, "failed", `${payload} is still waiting`);
    for (const message of this.messages.values()) {
      const { text, excuses } = message;
      if (sent.includes(message)) continue;
      if (unsent.some(({ payload }) => payload === text)) assert.ok(excuses.size > 0, `${text} has failed`);
      else assert.ok([...excuses].some((why) => why !== "may fail"), `${text} has vanished`);
    }
    for (const page of new Set(sent.map((message) => message.page))) {
      const order = sent.filter((message) => message.page === page && message.excuses.size === 0);
      assert.deepEqual(order.map(({ text }) => text), [...this.messages.keys()].filter((text) => (
        order.some((message) => message.text === text))), "the order has changed");
    }
  }
}

const STEPS = {
  write: (world) => world.write({}),
  "write plain": (world) => world.write({ ordered: false }),
  attach: (world) => world.write({ hasFile: true }),
  "go offline": ({ gateway }) => gateway.cut(),
  "lose requests": ({ gateway }) => (gateway.line = "dead"),
  "lose replies": ({ gateway }) => (gateway.line = "deaf"),
  "go online": ({ gateway }) => {
    // No connection goes on after it has lost data.
    if (gateway.line !== "online") gateway.cut();
    gateway.line = "online";
  },
  "expire the token": ({ gateway }) => gateway.conns.forEach(({ socket }) => socket.close(4001)),
  "fail tokens": ({ browser }) => (browser.route = "fails"),
  "delay tokens": ({ browser }) => (browser.route = "slow"),
  "repair tokens": ({ browser }) => (browser.route = "works"),
  "change the member": async (world) => {
    await world.browser.tick(10);
    world.browser.session = world.browser.session === "ada" ? "ben" : "ada";
    world.excuse("signed out");
    for (const page of world.pages) world.connect(Object.assign(page, { named: undefined }));
  },
  connect: (world) => world.connect(world.page),
  disconnect: (world) => {
    // Its next message connects it.
    world.willAsk(world.page);
    world.page.client.disconnect();
  },
  close: (world) => {
    world.excuse("signed out");
    for (const page of world.pages) void Object.assign(page, { named: undefined }).client.close();
  },
  reload: (world) => {
    const page = world.pages.pop();
    world.handOver(page);
    page.isOpen = false;
    world.open(page.sessionStorage);
  },
  "duplicate the tab": (world) => {
    if (world.copy || world.pages.length > 2) return;
    world.handOver(world.page);
    world.copy = { ...world.page.sessionStorage };
  },
  "write and open a window": (world) => {
    world.write({});
    STEPS["duplicate the tab"](world);
  },
  "load the copy": (world) => {
    if (world.copy) world.open(world.copy);
    world.copy = undefined;
  },
  "wait a moment": ({ browser }) => browser.tick(100),
  "wait seconds": ({ browser }) => browser.tick(7_000),
  "wait minutes": ({ browser }) => browser.tick(3 * MINUTE),
  "sleep for weeks": (world) => {
    const { browser, gateway, gateway: { line } } = world;
    world.excuse("may fail");
    gateway.cut();
    gateway.line = line;
    browser.dateAheadMs += 14 * 24 * 60 * MINUTE;
  },
};
const FREQUENT = ["write", "write", "write", "wait a moment", "wait a moment", "wait seconds", "wait minutes", "go online"];
const CHOICES = [...Object.keys(STEPS), ...FREQUENT].filter((name) => !process.env.WITHOUT?.split(",").includes(name));

/** Resolves to what is wrong after these steps, if anything. */
async function faultOf(steps) {
  const world = new World();
  const { now } = Date;
  Date.now = () => world.browser.now + world.browser.dateAheadMs;
  try {
    world.open();
    await world.browser.tick(100);
    for (const name of steps) {
      await STEPS[name](world);
      await world.browser.tick();
      world.check();
    }
    return await world.checkAtRest();
  } catch (error) {
    if (error.code !== "ERR_ASSERTION") throw error;
    return error.message.split("\n")[0];
  } finally {
    Date.now = now;
  }
}

/** Removes steps for as long as the rest still fails. */
async function shrink(steps) {
  for (const index of steps.keys()) {
    const fewer = steps.toSpliced(index, 1);
    if (await faultOf(fewer)) return shrink(fewer);
  }
  return steps;
}

test("no sequence of failures, reloads, tabs and sign-ins doubles, loses or misattributes a message", async () => {
  const failed = [];
  for (let seed = 1; seed <= SEQUENCES && failed.length < 10; seed++) {
    const { pick } = dice(seed);
    const steps = Array.from({ length: STEPS_IN_SEQUENCE }, () => pick(CHOICES));
    if (await faultOf(steps)) failed.push({ seed, steps: await shrink(steps) });
  }
  const lines = [];
  for (const { seed, steps } of failed.sort((a, b) => a.steps.length - b.steps.length)) {
    lines.push(`${await faultOf(steps)} after: ${steps.join(", ")} (seed ${seed})`);
  }
  assert.ok(lines.length === 0, `the shortest sequence comes first:\n${lines.join("\n")}`);
});
