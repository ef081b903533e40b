// Uses a site while a procedure runs, and checks afterwards that nothing confirmed was lost.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { PATIENCE_MS, until } from "../../../client/js/test/lib/until.mjs";

export const ROOM = "chat:busy";
const PAUSE_MS = 250;

/** A client would wait for ever for a gateway that refuses it. */
const limited = (promise) => Promise.race([
  promise, sleep(PATIENCE_MS, undefined, { ref: false }).then(() => assert.fail("no answer")),
]);

export class Traffic {
  /** What has failed, as { action, code, message }. */
  failures = [];
  /** The actions whose requests the backend does not repeat. */
  unrepeated = [];
  /** Whether each member is in the room, as far as gateways have confirmed that. */
  members = new Map();
  /** The text of each confirmed message and file, by id. */
  messages = new Map();
  files = new Map();
  #site;
  #pages = [];
  #count = 0;
  #isRunning = false;
  #loop;

  constructor(site) {
    this.#site = site;
  }

  /** Opens two pages that stay, and begins. */
  async start() {
    for (const member of ["ann", "ben"]) {
      await this.#site.backend().addMembership(ROOM, member);
      const page = { room: this.#site.connect(member).channel(ROOM), received: [], gaps: 0 };
      page.room.on("gap", () => page.gaps++);
      page.room.on("message", ({ text }) => page.received.push(text));
      await page.room.join();
      this.#pages.push(page);
    }
    this.resume();
    await this.rounds();
  }

  resume() {
    this.#isRunning = true;
    this.#loop = (async () => {
      for (; this.#isRunning; this.#count++) await Promise.all([this.#round(this.#count), sleep(PAUSE_MS)]);
    })();
  }

  async stop() {
    this.#isRunning = false;
    await this.#loop;
  }

  /** Waits until each page is back with a gap, which would hide the messages that are written until then. */
  async awaitGaps() {
    await until(() => this.#pages.every(({ room, gaps }) => gaps > 0 && room.state === "joined"), "each page's gap");
  }

  /** Waits for whole rounds. In two, each gateway does everything once. */
  async rounds(count = 2) {
    const end = this.#count + count + 1;
    await until(() => !this.#isRunning || this.#count >= end, "the traffic", 5 * PATIENCE_MS);
  }

  async #round(n) {
    const serving = this.#site.gateways.list.filter(({ deregistered }) => !deregistered);
    const [one, other] = [n, n + 1].map((i) => serving[i % serving.length]);
    const actions = {
      add: (backend) => this.#change(`member-${n}`, true, (member) => backend.addMembership(ROOM, member)),
      remove: async (backend) => {
        const [leaver] = [...this.members].find(([, isIn]) => isIn) ?? [];
        if (leaver && n % 3 > 0) await this.#change(leaver, false, (member) => backend.removeMembership(ROOM, member));
      },
      upload: async (backend, second) => {
        const file = await backend.upload(ROOM, Buffer.from(`file ${n}`), { name: "a.txt" });
        await second.publish(ROOM, { type: "file", payload: { files: [file] } });
        this.files.set(file.id, `file ${n}`);
      },
      download: async (backend, second) => {
        const last = [...this.files].at(-1);
        if (last) await this.#download(n % 4 < 2 ? backend : second, ...last);
      },
      write: async () => {
        const { mid } = await this.#pages[0].room.publish("message", { text: `text ${n}` });
        this.messages.set(mid, `text ${n}`);
      },
      visit: async () => {
        const client = this.#site.connect("ben", one);
        const refusal = new Promise((_, reject) => client.on("error", reject));
        try {
          await Promise.race([refusal, client.channel(ROOM).join().then(() => client.channel(ROOM).history())]);
        } finally {
          await client.close();
        }
      },
    };
    await Promise.all(Object.entries(actions).map(([action, act]) => {
      const retries = this.unrepeated.includes(action) ? 0 : undefined;
      const backends = [one, other].map((gateway) => this.#site.backend(gateway, { retries }));
      return limited(act(...backends)).catch(({ code, message }) => this.failures.push({ action, code, message }));
    }));
  }

  /** After an error, the change may or may not have happened. */
  async #change(member, isIn, request) {
    this.members.delete(member);
    await request(member);
    this.members.set(member, isIn);
  }

  async #download(backend, id, text) {
    assert.equal(Buffer.from(await backend.download(ROOM, id)).toString(), text);
  }

  /** Takes the failures so far, which must all be `unavailable`, and returns their actions. */
  takeRefusals() {
    const taken = this.failures.splice(0);
    assert.deepEqual(taken.filter(({ code }) => code !== "unavailable"), []);
    return [...new Set(taken.map(({ action }) => action))].sort();
  }

  /** Ends the traffic. Nothing may have failed, and the database and all gateways must have all that was confirmed. */
  async verify() {
    await this.rounds();
    await this.stop();
    const site = this.#site;
    assert.deepEqual([this.failures, site.routes.errors], [[], []]);
    const texts = [...this.messages.values()];
    const { received } = this.#pages[1];
    await until(() => received.includes(texts.at(-1)), "the last message");
    assert.deepEqual(received.filter((text) => texts.includes(text)), texts, "an open page gets each message once");
    await until(async () => {
      const stored = (await site.database.sql("SELECT mid FROM starling.messages WHERE payload IS NOT NULL")).split("\n");
      return [...this.messages.keys()].every((mid) => stored.includes(mid));
    }, "all messages in the database");
    for (const backend of site.gateways.list.map((gateway) => site.backend(gateway))) {
      const listed = (await backend.memberships(ROOM, { limit: 1000 })).memberships.map(({ member }) => member);
      assert.deepEqual([...this.members].filter(([member, isIn]) => listed.includes(member) !== isIn), [], "undone changes");
      for (const [id, text] of this.files) await this.#download(backend, id, text);
    }
  }
}
