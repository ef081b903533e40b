// What React's hooks and Vue's composables both promise: work stays in its room, and components share an inbox.

import assert from "node:assert/strict";
import { after, describe, test } from "node:test";
import { Window } from "happy-dom";

const window = new Window();
const { document, Element, SVGElement } = window;
const addEventListener = window.addEventListener.bind(window);
Object.assign(globalThis, { window, document, Element, SVGElement, addEventListener, IS_REACT_ACT_ENVIRONMENT: true });
Object.defineProperty(globalThis, "navigator", { value: window.navigator, configurable: true });
after(() => window.close());

const React = await import("react");
const { createRoot } = await import("react-dom/client");
const Vue = await import("vue");
const react = await import("@starling/client/react");
const vue = await import("@starling/client/vue");
const { sign } = await import("./lib/gateways.mjs");
const { outcome, simulateJoined } = await import("./lib/simulation.mjs");
const { forgetUnsent, openTab } = await import("./lib/tab.mjs");

// Each mounts a component that calls a hook with the argument of `show`. `got` returns its plain values.
const FRAMEWORKS = {
  React: {
    act: async (fn) => await React.act(async () => fn()),
    mount(client, use) {
      const h = React.createElement;
      const root = createRoot(document.createElement("div"));
      let result;
      const Probe = ({ of }) => void (result = use(react, () => of));
      return {
        show: (of) => root.render(h(React.StrictMode, null, h(react.StarlingProvider, { client }, h(Probe, { of })))),
        got: () => result,
        unmount: () => root.unmount(),
      };
    },
  },
  Vue: {
    act: async (fn) => {
      await fn();
      await Vue.nextTick();
    },
    mount(client, use) {
      const of = Vue.shallowRef();
      let app, result;
      const setup = () => {
        result = Vue.proxyRefs(use(vue, () => of));
        return () => null;
      };
      return {
        show(value) {
          of.value = value;
          if (!app) (app = Vue.createApp({ setup }).use(vue.StarlingPlugin, client)).mount(document.createElement("div"));
        },
        got: () => result,
        unmount: () => app.unmount(),
      };
    },
  },
};

const chat = (hooks, argument) => hooks.useMessages(argument());
const published = (conn) => conn.all("publish").map(({ payload }) => `${payload.channel} ${payload.payload}`);
const shown = (view) => view.got().items.map(({ payload, status }) => `${payload} ${status}`);

for (const [framework, { act, mount }] of Object.entries(FRAMEWORKS)) describe(framework, () => {
  /** Starts a simulated client. Its `open` mounts a component. */
  async function start(t, options) {
    forgetUnsent();
    const simulation = await simulateJoined(t, options);
    const tick = (ms) => act(() => simulation.tick(ms));
    async function open(use, argument) {
      const view = mount(simulation.client, use);
      let isMounted = true;
      const show = (of) => act(() => view.show(of)).then(() => tick()).then(() => tick(1_000));
      const unmount = async () => {
        if (isMounted) await act(view.unmount);
        isMounted = false;
      };
      t.after(unmount);
      await show(argument);
      return { got: view.got, show, unmount: () => unmount().then(() => tick(1_000)) };
    }
    return { ...simulation, tick, open };
  }

  test("with `ordered`, messages are sent in order after an hour offline, a reload and unmounting", async (t) => {
    const tab = openTab(t);
    const tick = (ms) => act(() => tab.tick(ms));
    async function open(name) {
      const view = mount(tab.load(), (hooks, argument) => hooks.useMessages(argument(), { ordered: true }));
      await act(() => view.show(name));
      await tick(1_000);
      return view;
    }
    const before = await open("a");
    const { room } = before.got();
    tab.gateway.line = "dead";
    await act(() => room.send("message", "one"));
    await act(() => tab.gateway.cut());
    await act(() => before.show("b"));
    await act(() => [room.send("message", "two"), before.got().send("message", "three")]);
    await tick(3_600_000);
    assert.deepEqual(shown(before), ["three sending"]);
    await act(before.unmount);

    const after = await open("b");
    await act(() => after.got().room.send("message", "four"));
    assert.deepEqual(shown(after), ["three sending", "four sending"]);
    await act(after.unmount);
    tab.gateway.line = "online";
    await tick(60_000);
    assert.deepEqual(tab.gateway.stored.toSorted((a, b) => a[4].localeCompare(b[4])),
      ["ada a one", "ada a two", "ada b three", "ada b four"]);
  });

  for (const [hook, method] of [["useMessages", "send"], ["useMessages", "publish"], ["useChannel", "publish"]]) {
    for (const when of ["a switch", "unmounting"]) {
      test(`room.${method} of ${hook} arrives in its room after ${when}, which is left again`, async (t) => {
        const { client, conn, open, tick } = await start(t);
        const view = await open((hooks, argument) => hooks[hook](argument()), "private");
        const { name, [method]: write } = view.got().room;
        await (when === "a switch" ? view.show("general") : view.unmount());
        assert.equal(client.channel(name).state, "left");
        await act(() => void write("message", "payslip"));
        await tick();
        assert.deepEqual(published(conn), ["private payslip"]);
        await tick(1_000);
        assert.equal(client.channel("private").state, "left");
      });
    }
  }

  test("a handle works as soon as the component is mounted, also in a child's effect", async (t) => {
    const { conn, open } = await start(t);
    let isSent = false;
    await open((hooks) => {
      const used = hooks.useMessages("private");
      const greet = () => {
        if (!isSent) Vue.unref(used.room).send("message", "hi");
        isSent = true;
      };
      // These run before the hook's own effects, like those of children.
      if (hooks === react) React.useLayoutEffect(greet);
      else Vue.onBeforeMount(greet);
      return used;
    });
    assert.deepEqual(published(conn), ["private hi"]);
  });

  test("the plain send still follows the component", async (t) => {
    const { conn, open, tick } = await start(t);
    const view = await open(chat, "private");
    const { send } = view.got();
    await view.show("general");
    await act(() => send("message", "hi"));
    await tick();
    assert.deepEqual(published(conn), ["general hi"]);
  });

  test("a late send waits for the connection", async (t) => {
    const { fake, conn, conns, open, tick } = await start(t);
    const view = await open(chat, "private");
    const { room } = view.got();
    await view.show("general");
    fake.answers.delete("welcome");
    conn.socket.terminate();
    await tick();
    await act(() => room.send("message", "payslip"));
    await tick(2_000);
    conns.at(-1).welcome();
    await tick();
    assert.deepEqual(published(conns.at(-1)), ["private payslip"]);
  });

  test("a handle keeps its thread, and stays the same while the list jumps to a message", async (t) => {
    const { conn, open, tick } = await start(t);
    const view = await open((hooks, argument) => hooks.useMessages("team", argument()), { thread: "m-1" });
    const { room } = view.got();
    await view.show({ thread: "m-1", around: "m-5" });
    assert.equal(view.got().room, room);
    await view.show({ thread: "m-2" });
    await act(() => room.send("message", "reply"));
    await tick();
    assert.deepEqual([conn.last("publish").payload.about, shown(view)], ["m-1", []]);
  });

  test("a late send is shown at once if the user has come back, also in a new component", async (t) => {
    const { fake, open } = await start(t);
    const first = await open(chat, "private");
    const { room } = first.got();
    await first.unmount();
    const second = await open(chat, "private");
    fake.answers.delete("publish");
    await act(() => room.send("message", "payslip"));
    assert.deepEqual(shown(second), ["payslip sending"]);
  });

  test("after a switch, a handle edits, deletes, retries and discards in its room", async (t) => {
    const { fake, conn, open, tick } = await start(t);
    const view = await open(chat, "private");
    const { room } = view.got();
    await act(() => room.send("message", "sent"));
    await tick();
    fake.answers.delete("publish");
    for (const text of ["again", "never"]) {
      await act(() => room.send("message", text));
      conn.error(conn.last("publish"), { code: "rejected" });
      await tick();
    }
    const [sent, again, never] = view.got().items;
    await view.show("general");
    for (const write of [
      () => room.edit(sent, "edited"), () => room.delete(sent), () => room.retry(again), () => room.discard(never),
    ]) {
      await act(() => void write());
      await tick();
    }
    assert.deepEqual(["edit", "delete"].map((type) => conn.last(type).payload.channel), ["private", "private"]);
    assert.deepEqual(published(conn).slice(3), ["private again"]);
    await view.show("private");
    assert.deepEqual(shown(view), ["again sending"]);
  });

  test("after a sign-out, an earlier handle neither connects nor writes as the next member", async (t) => {
    const { client, conns, open, tick } = await start(t);
    const view = await open(chat, "private");
    const { room } = view.got();
    const refuses = async () => {
      assert.throws(() => room.send("message", "payslip"), { code: "closed" });
      await assert.rejects(room.publish("message", "payslip"), { code: "closed" });
    };
    await act(() => void client.close());
    await tick(2_000);
    await refuses();
    await assert.rejects(view.got().room.publish("cursor", [1, 2], { store: false }), { code: "not_joined" });
    assert.equal(client.status.phase, "closed");
    await act(() => client.connect());
    await tick();
    await refuses();
    await act(() => view.got().room.send("message", "hello"));
    await tick();
    assert.deepEqual(conns.flatMap(published), ["private hello"]);
  });

  for (const [next, want] of [["ada", ["private payslip", "private receipt"]], ["ben", []]]) {
    test(`between connect() and a token for ${next}, ada's handle only writes as ada`, async (t) => {
      let token, answer, result;
      const { client, conns, open, tick } = await start(t, { getToken: () => token ?? sign("ada", 600) });
      const view = await open(chat, "private");
      const { room } = view.got();
      token = new Promise((resolve) => { answer = resolve; });
      await act(() => client.connect());
      await tick();
      await act(() => {
        room.send("message", "payslip");
        result = outcome(room.publish("message", "receipt"));
      });
      assert.deepEqual(shown(view), ["payslip sending"]);
      await act(() => answer(sign(next, 600)));
      await tick();
      await tick(1_000);
      assert.deepEqual([conns.flatMap(published), result.is], [want, next === "ada" ? "resolved" : "closed"]);
    });
  }

  test("without a channel, the handle says so", async (t) => {
    const { room } = (await (await start(t)).open(chat, null)).got();
    assert.equal(room.name, null);
    assert.throws(() => room.send("message", "hi"), /its name is null/);
  });

  for (const hook of ["useChannel", "useMessages"]) {
    test(`${hook} follows what the member may do in its room`, async (t) => {
      const { conn, open, tick } = await start(t);
      const view = await open((hooks, argument) => hooks[hook](argument()), "a");
      const may = () => ["publish", "delete"].filter(view.got().may);
      assert.deepEqual(may(), ["publish"]);
      await act(() => conn.send("starling:allowed", { channel: "a", allow: ["join", "delete"] }));
      await tick();
      assert.deepEqual([may(), view.got().allowed], [["delete"], ["join", "delete"]]);
      await view.show("b");
      assert.deepEqual(may(), ["publish"]);
      await view.show(null);
      assert.deepEqual(may(), []);
    });
  }

  test("useInbox() requests the total once it is read, and hides a room even after unmounting", async (t) => {
    const { conn, open, tick } = await start(t);
    const answer = (payload) => act(() => conn.reply(conn.last("inbox"), payload)).then(() => tick());
    const view = await open((hooks) => hooks.useInbox({ limit: 1 }));
    await answer({ channels: [{ channel: "a", unread: 1, ts: 1 }], next: "more" });
    assert.deepEqual([conn.last("inbox").payload.total, view.got().unread], [undefined, 1]);
    await tick();
    await answer({ channels: [], unread: 70 });
    const { unread, mute, hide } = view.got();
    assert.equal(unread, 70);
    outcome(mute("a"));
    await view.unmount();
    outcome(hide("a"));
    assert.deepEqual(conn.all("membership").map(({ payload }) => payload), [{ channel: "a", muted: true }, { channel: "a", hidden: true }]);
  });

  test("useInbox() marks a room as unread, and ends that even after unmounting", async (t) => {
    const { conn, open } = await start(t);
    const view = await open((hooks) => hooks.useInbox());
    const { markUnread } = view.got();
    outcome(markUnread("a"));
    await view.unmount();
    outcome(markUnread("b", false));
    const changes = conn.all("membership").map(({ payload }) => payload);
    assert.deepEqual(changes, [{ channel: "a", markedUnread: true }, { channel: "b", markedUnread: false }]);
  });

  test("two useInbox() share their requests and entries, until the last one is gone", async (t) => {
    const { conn, open, tick } = await start(t);
    const answer = async (channel, next) => {
      conn.reply(conn.last("inbox"), { channels: [{ channel, unread: 1, ts: next ? 2 : 1 }], next });
      await tick();
    };
    const names = (view) => view.got().entries.map(({ channel }) => channel).join();
    const sidebar = await open((hooks) => hooks.useInbox({ limit: 1 }));
    await answer("a", "more");
    const requests = conn.all("inbox").length;
    const badge = await open((hooks) => hooks.useInbox({ limit: 1, whileHidden: true }));
    assert.equal(names(badge), "a");
    await act(() => sidebar.got().loadMore());
    await answer("b");
    assert.deepEqual([names(sidebar), names(badge), conn.all("inbox").length], ["a,b", "a,b", requests + 1]);

    /** Reports a change, and returns how many requests follow. */
    const change = async () => {
      const before = conn.all("inbox").length;
      conn.send("starling:inbox", { channels: ["a"] });
      await tick();
      await answer("a");
      return conn.all("inbox").length - before;
    };
    const hide = (hidden) => {
      Object.defineProperty(document, "hidden", { value: hidden, configurable: true });
      Object.defineProperty(document, "visibilityState", { value: hidden ? "hidden" : "visible", configurable: true });
    };
    t.after(() => hide(false));
    hide(true);
    assert.equal(await change(), 1, "the badge keeps a hidden page current");
    await badge.unmount();
    assert.equal(await change(), 0, "the sidebar does not");
    hide(false);
    assert.equal(await change(), 1);
    await sidebar.unmount();
    assert.equal(await change(), 0);
  });

  test("a further useInbox() connects a closed client, as the first one does", async (t) => {
    const { client, open, tick } = await start(t);
    await open((hooks) => hooks.useInbox());
    await act(() => void client.close());
    await tick(2_000);
    await open((hooks) => hooks.useInbox());
    assert.equal(client.status.phase, "online");
  });
});
