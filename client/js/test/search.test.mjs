// The list of results, and what `useSearch` does in both frameworks.

import assert from "node:assert/strict";
import { after, describe, test } from "node:test";
import { Window } from "happy-dom";
import { WebSocket } from "ws";

const window = new Window();
const { document, Element, SVGElement } = window;
Object.assign(globalThis, { window, document, Element, SVGElement });
Object.defineProperty(globalThis, "navigator", { value: window.navigator, configurable: true });

const { createElement, StrictMode } = await import("react");
const { flushSync } = await import("react-dom");
const { createRoot } = await import("react-dom/client");
const { createApp, nextTick, shallowRef, unref } = await import("vue");
const { Starling } = await import("@starling/client");
const react = await import("@starling/client/react");
const { Search } = await import("@starling/client/search");
const vue = await import("@starling/client/vue");
const { sign } = await import("./lib/gateways.mjs");
const { skip } = await import("./lib/postgres.mjs");
const { becomes, rooms } = await import("./lib/rooms.mjs");
const { simulate } = await import("./lib/simulation.mjs");
const { until } = await import("./lib/until.mjs");

after(() => window.close());

const textOf = ({ entries, loading }) => entries.map(({ payload }) => payload.text).join() + (loading ? "…" : "");

/** Each mounts `useSearch`, and returns `type(query, options)`. rendered gets the results of each rendering. */
const FRAMEWORKS = {
  React(t, client, rendered) {
    const root = createRoot(document.createElement("div"));
    t.after(() => root.unmount());
    const Results = ({ query, options }) => void rendered(react.useSearch(query, options));
    return (query, options) => flushSync(() => root.render(createElement(StrictMode, null,
      createElement(react.StarlingProvider, { client }, createElement(Results, { query, options })))));
  },
  Vue(t, client, rendered) {
    const [query, options] = [shallowRef(""), shallowRef({})];
    const app = createApp({
      setup() {
        const used = Object.entries(vue.useSearch(query, options));
        return () => void rendered(Object.fromEntries(used.map(([name, value]) => [name, unref(value)])));
      },
    }).use(vue.StarlingPlugin, client);
    app.mount(document.createElement("div"));
    t.after(() => app.unmount());
    return (text, chosen = {}) => {
      [query.value, options.value] = [text, chosen];
      return nextTick();
    };
  },
};

describe("with a real gateway", { skip }, () => {
  const it = rooms([{ channels: ["plain"], keep: "24h" }, { channels: ["*"], keep: "24h", search: true }]);

  /** Gives a member rooms with texts, and waits for the index. queries has those that the client has sent. */
  async function member(t, id, texts) {
    const mids = {};
    for (const [channel, text] of texts) {
      await it.backend.addMembership(channel, id);
      mids[text] = await it.say(channel, { text });
      const { ts } = (await it.backend.history(channel)).messages.at(-1);
      await until(() => Date.now() > ts, "a later time");
    }
    await until(async () => {
      const { messages, partial } = await it.backend.search(id, texts.at(-1)[1]);
      return messages.length > 0 && !partial;
    }, "the index");
    const queries = [];
    class Socket extends WebSocket {
      send(text) {
        const { type, payload } = JSON.parse(text);
        if (type === "search") queries.push(payload.query);
        super.send(text);
      }
    }
    let sub = id;
    const client = new Starling(it.gateways.url, { getToken: () => sign(sub, 600), WebSocket: Socket });
    t.after(() => client.close());
    const signIn = (other) => {
      sub = other;
      client.connect();
    };
    return { client, mids, queries, signIn };
  }

  test("a search loads pages, and follows edits and deletions in joined rooms", async (t) => {
    const { client, mids } = await member(t, "ann", [
      ["a", "Café 1"], ["plain", "cafe"], ["b", "cafes 2"], ["a", "tea"], ["a", "CAFE 3"],
    ]);
    const [all, one] = [new Search(client, "cafe", { limit: 2 }), new Search(client, "cafe", { channel: "b" })];
    t.after(() => [all, one].forEach((list) => list.close()));
    await becomes(() => `${textOf(all)} ${all.more} ${textOf(one)}`, "CAFE 3,cafes 2 true cafes 2");
    all.loadMore();
    await becomes(() => `${textOf(all)} ${all.more} ${all.partial}`, "CAFE 3,cafes 2,Café 1 false false");

    const [room, plain] = [client.channel("a"), client.channel("plain")];
    await Promise.all([room.join(), plain.join()]);
    assert.deepEqual([client, room, plain].map((each) => each.offers("search")), [true, true, false]);
    await it.backend.deleteMessage("a", mids["CAFE 3"]);
    await becomes(() => textOf(all), "cafes 2,Café 1");
    await it.backend.editMessage("a", mids["Café 1"], { text: "water" });
    await becomes(() => textOf(all), "cafes 2");
    await assert.rejects(client.search("cafe", { channel: "plain" }), { code: "bad_request" });
  });

  for (const [name, mount] of Object.entries(FRAMEWORKS)) {
    test(`useSearch of ${name} waits for a pause, keeps its results meanwhile, and forgets them with the member`, async (t) => {
      const { client, queries, signIn } = await member(t, name, [[`${name}-1`, "apple"], [`${name}-2`, "apricot"]]);
      const shown = [];
      const type = mount(t, client, (results) => shown.push(`${results.query}:${textOf(results)}`));
      /** Returns the states until the last one. */
      const states = async (change, last) => {
        shown.length = 0;
        await change();
        await becomes(() => shown.at(-1), last);
        return [...new Set(shown)];
      };
      await states(async () => {
        for (const query of ["a", "ap", "app "]) await type(query);
      }, "app:apple");
      assert.deepEqual(queries, ["app"]);
      assert.deepEqual(await states(() => type("apr"), "apr:apricot"), ["app:apple…", "apr:apricot"]);
      const corrected = await states(async () => {
        for (const query of ["aprx", "apr"]) await type(query);
      }, "apr:apricot");
      assert.deepEqual(corrected, ["apr:apricot…", "apr:apricot"]);
      assert.deepEqual(await states(() => type(" "), ":"), [":"]);
      assert.deepEqual(await states(() => type("app"), "app:apple"), [":…", "app:apple"]);
      assert.deepEqual(await states(() => type("app", { channel: `${name}-2` }), "app:"), [":…", "app:"]);
      await states(() => type("app"), "app:apple");

      // The sign-out comes during the pause.
      await type("apr");
      await client.close();
      await becomes(() => shown.at(-1), "app:…");
      assert.deepEqual((await states(() => signIn("other"), "apr:")).filter((state) => /apple|apricot/.test(state)), []);
    });
  }
});

describe("with a scripted gateway", () => {
  function searching(t, features = ["search"]) {
    const simulation = simulate(t);
    const { fake, client, conns, tick } = simulation;
    fake.features = features;
    const list = new Search(client, "q", { limit: 3 });
    /** Answers the latest request with a message for each letter, and returns its limit and cursor. */
    const answer = async (letters, fields) => {
      await tick();
      const request = conns.at(-1).last("search");
      conns.at(-1).reply(request, { messages: [...letters].map((text) => ({ mid: text, payload: { text } })), ...fields });
      await tick();
      return `${request.payload.limit} ${request.payload.cursor}: ${textOf(list)}`;
    };
    return { ...simulation, list, answer };
  }

  test("short pages are shown at once, and filled", async (t) => {
    const { list, answer, conns } = searching(t);
    assert.equal(await answer("", { next: "1", partial: true }), "3 undefined: …");
    assert.equal(await answer("a", { next: "2" }), "3 1: a…");
    assert.equal(await answer("", { next: "3" }), "2 2: a…");
    assert.equal(await answer("bc", { next: "4" }), "2 3: a,b,c");
    assert.deepEqual([list.more, list.partial, conns[0].all("search").length], [true, true, 4]);
    list.loadMore();
    assert.equal(await answer("d", { next: "5" }), "3 4: a,b,c,d…");
    conns[0].send("starling:deleted", { channel: "room", mid: "e" });
    assert.equal(await answer("e"), "2 5: a,b,c,d");
    list.reload();
    assert.equal(await answer("a"), "8 undefined: a");
    assert.deepEqual([list.more, list.partial], [false, false]);
  });

  test("a closed search sends no more requests", async (t) => {
    const { list, answer, conns } = searching(t);
    await answer("", { next: "1" });
    list.close();
    await answer("", { next: "2" });
    assert.equal(conns[0].all("search").length, 2);
  });

  test("a search that begins after a sign-out does not connect", async (t) => {
    const { client, conns, tick } = searching(t);
    await tick();
    await client.close();
    const late = new Search(client, "q");
    await tick(5_000);
    assert.deepEqual([client.status.phase, conns.length, late.entries], ["closed", 1, []]);
  });

  test("a gateway without search gets no request, and the next connection tries again", async (t) => {
    const { fake, list, answer, conns, tick } = searching(t, []);
    await tick();
    assert.deepEqual([list.error.code, list.loading, conns[0].all("search")], ["unsupported", false, []]);
    fake.features = ["search"];
    conns[0].socket.terminate();
    await tick(1_000);
    assert.deepEqual([await answer("a"), list.error], ["3 undefined: a", undefined]);
  });
});
