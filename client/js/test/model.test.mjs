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

/** Pages that follow each token, pages with the option `member`, and an app with `storage`. */
const KINDS = [{}, {}, { namesMember: true }, { isApp: true, namesMember: true }];

/** An app that follows docs/javascript/sign-in.md, its user, and what each of the user's messages may come to. */
class World {
  browser = new Browser();
  gateway = this.browser.gateway;
  /** The pages of the open tabs. The user is in the last one. */
  pages = [];
  /** By text. `excuses` has the exceptions of docs/javascript/reference.md that apply. */
  messages = new Map();

  constructor(kind) {
    this.kind = kind;
  }

  get page() {
    return this.pages.at(-1);
  }

  open(sessionStorage = {}) {
    const { isApp, namesMember } = this.kind;
    const member = namesMember ? (this.browser.session ?? "ada") : undefined;
    const page = this.browser.load(sessionStorage, { heard: (named) => this.#heard(page, named), member, isApp });
    Object.assign(page, { member, room: page.client.channel("room"), session: new page.Session(page.client) });
    page.lists = [true, false].map((ordered) => new page.MessageList(page.room, { ordered }));
    page.session.start();
    page.session.provide();
    page.room.join().catch(() => {});
    this.pages.push(page);
  }

  /** Ends the user's page, which can't finish an upload, nor tell who has written last. */
  async end({ isKilled }) {
    const page = this.pages.pop();
    const { isAsking } = page.client.getIdentity();
    this.excuse("may fail", (message) => message.page === page && (message.hasFile || isAsking));
    this.excuse("no answer", (message) => message.page === page && message.isUnnamed);
    const isUnstored = ({ at }) => this.kind.isApp && this.browser.now - at < 1_000;
    this.excuse("killed while storing", isUnstored);
    if (!isKilled) page.emit("pagehide");
    await this.browser.tick();
    page.isOpen = false;
    return page.sessionStorage;
  }

  /** Whether the components would let the user write. Nobody writes in a page that names somebody else. */
  get mayWrite() {
    const { page: { client, member }, browser: { session } } = this;
    return session && client.status.signedIn && (member ?? session) === session;
  }

  write({ ordered = true, hasFile = false }) {
    const { page, browser: { session, now } } = this;
    if (!this.mayWrite) return;
    const text = `${session}-${this.messages.size}`;
    const message = { text, author: session, page, hasFile, at: now, excuses: new Set() };
    // Until a token has named the author, the client can't tell who has written it.
    message.isUnnamed = !page.member && page.named !== session;
    if (message.isUnnamed && page.hasFailed) message.excuses.add("no answer");
    if (!ordered) message.excuses.add("may fail");
    this.messages.set(text, message);
    const prepare = hasFile ? () => page.uploadFile(page.room, FILE).then(() => text) : undefined;
    page.lists[ordered ? 0 : 1].send("message", text, { prepare });
  }

  connect(page) {
    page.client.connect();
    page.room.join().catch(() => {});
  }

  /** Only the user's tab is told. A page that names its member is loaded again. */
  async signIn(member) {
    await this.browser.tick(10);
    this.excuse("no answer", ({ isUnnamed }) => isUnnamed);
    for (const message of this.messages.values()) message.wasLeft = true;
    // An upload ends with its session, and so does the wait for an answer.
    this.excuse("may fail", ({ hasFile, page }) => hasFile || page.client.getIdentity().isAsking);
    this.browser.session = member;
    for (const page of this.pages) page.named = undefined;
    if (member && this.kind.namesMember) this.open(await this.end({}));
    else if (member) this.connect(this.page);
  }

  excuse(why, applies = () => true) {
    for (const message of this.messages.values()) if (applies(message)) message.excuses.add(why);
  }

  sleep(days) {
    const { browser, gateway, gateway: { line } } = this;
    this.excuse("may fail");
    this.excuse("expired", (message) => (message.days = (message.days ?? 0) + days) >= 7 || message.wasLeft);
    gateway.cut();
    gateway.line = line;
    browser.dateAheadMs += days * 24 * 60 * MINUTE;
  }

  #heard(page, member) {
    page.hasFailed = member === undefined;
    if (!page.hasFailed) page.named = member;
    for (const message of this.messages.values()) {
      if (message.page !== page || !message.isUnnamed) continue;
      if (page.hasFailed) message.excuses.add("no answer");
      if (member === message.author) message.isUnnamed = false;
    }
  }

  /** What must hold at any time. */
  check() {
    const sent = this.gateway.events.map(({ payload }) => this.messages.get(payload));
    for (const [index, { payload, from }] of this.gateway.events.entries()) {
      const message = sent[index];
      assert.equal(sent.indexOf(message), index, `${payload} was sent twice`);
      assert.ok(from === message.author || message.excuses.has("no answer"), `${payload} was sent as ${from}`);
    }
    for (const page of this.pages) {
      const me = page.session.me.get();
      for (const { payload } of [...unsentIn(page), ...page.session.unsent.get()]) {
        const { author, isUnnamed, excuses } = this.messages.get(payload);
        assert.ok(me === author || isUnnamed || excuses.has("no answer"), `${me || "nobody"} sees ${payload}`);
      }
      for (const { text } of page.session.drafts.get()) assert.equal(text, `by ${me}`, `${me} has a draft ${text}`);
    }
  }

  /** What must hold once everything works again, and each member has come back. */
  async checkAtRest() {
    for (const name of ["repair tokens", "go online"]) STEPS[name](this);
    for (const page of this.pages) if (page.client.status.phase === "idle") this.connect(page);
    await this.browser.tick(MINUTE);
    for (const { client } of this.pages) assert.ok(!client.asking, "a page is stuck");
    const unsent = [];
    for (const member of new Set([...this.messages.values()].map(({ author }) => author))) {
      await this.signIn(member);
      await this.browser.tick(3 * MINUTE);
      this.check();
      unsent.push(...unsentIn(this.page));
    }
    const sent = this.gateway.events.map(({ payload }) => this.messages.get(payload));
    for (const { payload, status } of unsent) assert.equal(status, "failed", `${payload} is still waiting`);
    for (const message of this.messages.values()) {
      const { text, excuses } = message;
      if (sent.includes(message)) continue;
      if (unsent.some(({ payload }) => payload === text)) assert.ok(excuses.size > 0, `${text} has failed`);
      else assert.ok([...excuses].some((why) => why !== "may fail"), `${text} has vanished`);
    }
    for (const member of ["ada", "ben"]) {
      const isOrdered = (message) => message.author === member && message.excuses.size === 0;
      const [got, written] = [sent, [...this.messages.values()]].map((all) => all.filter(isOrdered).map(({ text }) => text));
      assert.deepEqual(got, written, "the order has changed");
    }
  }
}

const STEPS = {
  write: (world) => world.write({}),
  "write plain": (world) => world.write({ ordered: false }),
  attach: (world) => world.write({ hasFile: true }),
  type: ({ mayWrite, page, browser: { session } }) => {
    if (!mayWrite || page.session.me.get() !== session) return;
    page.updateDraft(page.session, { place: { channel: "room" } }, { text: `by ${session}` });
  },
  "try again": (world) => {
    const { mayWrite, page } = world;
    for (const item of mayWrite ? unsentIn(page) : []) page.lists[0].retry(item);
  },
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
  "change the member": (world) => world.signIn(world.browser.session === "ada" ? "ben" : "ada"),
  "end the session": (world) => world.signIn(null),
  connect: (world) => world.connect(world.page),
  disconnect: (world) => world.page.client.disconnect(),
  close: (world) => {
    // A duplicated tab counts as the same one.
    const isSameTab = ({ page }) => page.sessionStorage["starling-tab"] === world.page.sessionStorage["starling-tab"];
    world.excuse("closed", isSameTab);
    void world.page.client.close();
  },
  "sign out": async (world) => {
    const { page, browser } = world;
    const member = page.session.me.get();
    world.excuse("signed out", ({ author, isUnnamed }) => !member || author === member || isUnnamed);
    await world.signIn(null);
    void page.client.signOut();
    await browser.tick(2_000);
    if (member) assert.ok(!JSON.stringify(browser.localStorage).includes(`${member}-`), "a text has stayed");
  },
  reload: async (world) => world.open(await world.end({})),
  "kill and start again": async (world) => {
    await world.end({ isKilled: true });
    world.open();
  },
  "close the tab": async (world) => {
    await world.end({});
    await world.browser.tick(100);
    if (world.pages.length === 0) world.open();
    else world.page.emit("focus");
  },
  "open a tab": (world) => world.kind.isApp || world.pages.length > 2 || world.open(),
  "duplicate the tab": (world) => world.kind.isApp || world.pages.length > 2 || world.open({ ...world.page.sessionStorage }),
  "switch tabs": async (world) => {
    await world.browser.tick(100);
    world.pages.push(world.pages.shift());
    world.page.emit("focus");
  },
  "wait a moment": ({ browser }) => browser.tick(100),
  "wait seconds": ({ browser }) => browser.tick(7_000),
  "wait minutes": ({ browser }) => browser.tick(3 * MINUTE),
  "sleep for days": (world) => world.sleep(2),
  "sleep for weeks": (world) => world.sleep(14),
};
const FREQUENT = [
  "write", "write", "write", "write", "go offline", "wait a moment", "wait a moment", "wait a moment", "wait seconds",
  "go online", "open a tab", "switch tabs",
];
const CHOICES = [...Object.keys(STEPS), ...FREQUENT].filter((name) => !process.env.WITHOUT?.split(",").includes(name));

/** Resolves to what is wrong after these steps, if anything. */
async function faultOf(kind, steps) {
  const world = new World(kind);
  const { now } = Date;
  Date.now = () => Math.floor(world.browser.now + world.browser.dateAheadMs);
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
async function shrink(kind, steps) {
  for (const index of steps.keys()) {
    const fewer = steps.toSpliced(index, 1);
    if (await faultOf(kind, fewer)) return shrink(kind, fewer);
  }
  return steps;
}

test("no sequence of failures, reloads, tabs and sign-ins doubles, loses or misattributes a message", async () => {
  const failed = [];
  for (let seed = 1; seed <= SEQUENCES && failed.length < 10; seed++) {
    const [{ pick }, kind] = [dice(seed), KINDS[seed % KINDS.length]];
    const steps = Array.from({ length: STEPS_IN_SEQUENCE }, () => pick(CHOICES));
    if (await faultOf(kind, steps)) failed.push({ seed, kind, steps: await shrink(kind, steps) });
  }
  const lines = [];
  for (const { seed, kind, steps } of failed.sort((a, b) => a.steps.length - b.steps.length)) {
    lines.push(`${await faultOf(kind, steps)} after: ${steps.join(", ")} (seed ${seed}, ${JSON.stringify(kind)})`);
  }
  assert.ok(lines.length === 0, `the shortest sequence comes first:\n${lines.join("\n")}`);
});
