// AI chats lose nothing: with several devices, bad networks, and members who don't follow the rules.

import assert from "node:assert/strict";
import { after, afterEach, before, describe, test } from "node:test";
import { Starling } from "@starling/client";
import { Backend } from "@starling/client/backend";
import { ai, device, network, says, StarlingChat } from "./lib/ai.mjs";
import { Gateways, KEY, sign, withKey, withTokens } from "./lib/gateways.mjs";
import { until } from "./lib/until.mjs";

const question = (text) => ({ id: text, role: "user", parts: [{ type: "text", text }] });
const reply = (id, ...texts) => ({ id, role: "assistant", parts: texts.map((text) => ({ type: "text", text })) });
const call = { type: "tool-input-available", toolCallId: "c", toolName: "mail", input: {} };
const approval = [call, { type: "tool-approval-request", toolCallId: "c", approvalId: "a" }];
const textOf = ({ parts }) => parts.map((part) => part.text ?? part.output ?? part.data?.at(-1) ?? part.state).join("+");
const describeChat = ({ messages, status }) => [...messages.map(textOf), status].join(" ");

describe("an AI chat", () => {
  let gateways, backend;
  let chats = 0;
  const ends = [];
  before(async () => {
    gateways = await Gateways.start(1, ["--set", 'history.rules=[{channels: ["short:*"], messages: 1}, {channels: ["*"], bytes: 4194304}]'], withKey);
    backend = new Backend({ url: `http://127.0.0.1:${gateways.list[0].client}`, key: KEY });
  });
  afterEach(() => Promise.all(ends.splice(0).map((end) => end())));
  after(() => gateways.stop());

  /** Returns a backend whose answers are "A1", "A2" and so on, unless `answer` returns other chunks. */
  function app(answer = () => {}) {
    const it = { name: `ai:${++chats}`, bodies: [] };
    it.route = async (_, request) => {
      const body = JSON.parse(request.body);
      const opening = { type: "turn", from: "ada", payload: body.turn };
      const writer = await backend.open(it.name, opening, { idempotencyKey: body.turn.key }).catch(() => {});
      if (!writer) return new Response("refused", { status: 500 });
      const count = it.bodies.push(body);
      ends.push(() => writer.end());
      void writer.pipe(answer(body, count) ?? says(`A${count}`));
      return new Response(null, { status: 204 });
    };
    it.store = async (payload, items) => (await backend.open(it.name, { type: "turn", from: "ada", payload })).pipe(items);
    it.tab = ({ transport, ...options } = {}) => {
      const page = device(gateways.url, it.name, { transport: new ai.DefaultChatTransport({ fetch: it.route, ...transport }), ...options });
      ends.push(page.close);
      page.ask = (text) => page.chat.sendMessage(question(text));
      page.shows = (want) => until(() => describeChat(page.chat) === want, want).catch(() => assert.equal(describeChat(page.chat), want));
      return page;
    };
    it.allShow = async (want, ...pages) => {
      for (const page of [...pages, it.tab()]) await page.shows(want);
    };
    return it;
  }

  test("keeps the turns that a device has not seen, whatever that does", async () => {
    for (const [act, want] of [
      [(page) => page.ask("3"), "1 A1 2 A2 3 A3"],
      [({ chat }) => chat.regenerate(), "1 A3 2 A2"],
      [({ chat }) => chat.sendMessage({ text: "one", messageId: "1" }), "one A3 2 A2"],
      [(page) => (page.chat.setMessages([]), page.ask("3")), "1 A1 2 A2 3 A3"],
    ]) {
      const it = app();
      const [phone, laptop] = [it.tab(), it.tab()];
      await phone.ask("1");
      await laptop.shows("1 A1 ready");
      laptop.net.set("silent");
      await phone.ask("2");
      void act(laptop);
      await until(() => it.bodies.length === 3, "the request");
      laptop.net.set("up");
      await it.allShow(`${want} ready`, phone, laptop);
    }
  });

  test("keeps both of two simultaneous questions, regenerations and edits", async () => {
    for (const [act, want] of [
      [(page, i) => page.ask(`${i + 2}`), "1 A1 2 A2 3 A3"],
      [({ chat }) => chat.regenerate(), "1 A2 A3"],
      [({ chat }, i) => chat.sendMessage({ text: `edit${i}`, messageId: "1" }), "edit0 A2 edit1 A3"],
    ]) {
      const it = app();
      const pages = [it.tab(), it.tab()];
      await pages[0].ask("1");
      await pages[1].shows("1 A1 ready");
      pages[1].net.set("silent");
      await act(pages[0], 0);
      void act(pages[1], 1);
      await until(() => it.bodies.length === 3, "the request");
      pages[1].net.set("up");
      await it.allShow(`${want} ready`, ...pages);
      assert.equal(new Set(pages[0].chat.messages.map(({ id }) => id)).size, want.split(" ").length);
    }
  });

  test("keeps the turns that are not loaded, and loads enough large ones", async () => {
    const it = app((_, count) => says("x".repeat(60_000), `${count}`));
    const laptop = it.tab();
    for (let i = 1; i <= 12; i++) await laptop.ask(`${i}`);
    const phone = it.tab({ limit: 3 });
    await until(() => !phone.chat.loading, "the turns");
    await phone.chat.regenerate({ messageId: phone.chat.messages[1].id });
    await it.tab().ask("last");
    const asked = it.bodies.at(-1).messages.filter(({ role }) => role === "user").map(textOf);
    assert.equal(asked.join(), "1,2,3,4,5,6,7,8,9,10,last");
  });

  test("reads the turns of earlier releases as they did, and continues them", async () => {
    // A published turn is stored unchanged, as earlier gateways have stored all. The other is from an earlier page.
    const published = (it, payload, items) => backend.publish(it.name, { type: "turn", payload: { ...payload, state: "done", items } });
    const opened = async (it, payload, items) => {
      const writer = await backend.open(it.name, { type: "turn", from: "ada", payload });
      await backend.append(it.name, writer.mid, { at: 0, items, end: "done" });
      await writer.end();
    };
    const earlier = (message, previous, request) => ({ message, after: previous, request, key: request });
    const parts = [{ type: "tool-mail", toolCallId: "c", input: {}, state: "output-available", output: "sent" }];
    const continuation = earlier({ id: "answer-c", role: "assistant", metadata: { state: "done" }, parts }, "1", "d");
    for (const store of [published, opened]) {
      const it = app();
      await store(it, earlier(question("1"), null, "a"), ["gone"]);
      await store(it, earlier(question("2"), "answer-a", "b"), ["gone"]);
      await store(it, earlier(question("1"), null, "c"), [{ type: "data-x", data: 1, transient: true }, { type: "start", messageId: "m" }, call]);
      await store(it, continuation, ["old"]);
      await it.tab().ask("2");
      await it.allShow("1 sent+old 2 A1 ready");
      assert.deepEqual(it.bodies[0].messages.map(({ id, metadata }) => metadata ?? id), ["1", "answer-c", "2"]);
    }
    const expired = app();
    await published(expired, continuation, ["old"]);
    await expired.allShow("sent+old ready");
  });

  test("runs a tool once, although a device that was offline approves it, too, and a proxy repeats requests", async () => {
    for (const state of ["down", "silent"]) {
      const it = app((_, count) => (count === 1 ? approval : [{ type: "tool-output-available", toolCallId: "c", output: "sent" }]));
      let requests = 0;
      const errors = [];
      const fetch = async (...request) => {
        requests += 1;
        await it.route(...request);
        return it.route(...request);
      };
      const [phone, laptop] = [0, 1].map(() => it.tab({
        transport: { fetch }, onError: (error) => errors.push(error),
        sendAutomaticallyWhen: ai.lastAssistantMessageIsCompleteWithApprovalResponses,
      }));
      await phone.ask("1");
      await laptop.shows("1 approval-requested ready");
      laptop.net.set(state);
      await phone.chat.addToolApprovalResponse({ id: "a", approved: true });
      await phone.shows("1 sent ready");
      await laptop.chat.addToolApprovalResponse({ id: "a", approved: true });
      await laptop.shows("1 approval-responded submitted");
      laptop.net.set("up");
      await it.allShow("1 sent ready", phone, laptop);
      assert.deepEqual([requests, it.bodies.length, errors], [2, 2, []]);
    }
  });

  test("shows a question as waiting, and as failed after a reload, until it is sent", async () => {
    const [it, net, errors] = [app(), network(), []];
    net.set("down");
    const first = it.tab({ net, onError: ({ code }) => errors.push(code) });
    const asked = [first.ask("1"), first.ask("2")];
    assert.equal(describeChat(first.chat), "1 2 submitted");
    await until(() => first.chat.status === "submitted" && first.stored.size > 0, "the draft");
    first.chat.close();
    await Promise.all(asked);
    assert.deepEqual(errors, ["closed", "closed"]);
    const stranger = it.tab({ stored: first.stored, member: "bo" });
    assert.deepEqual(stranger.chat.messages, []);
    await stranger.shows("ready");
    const reloaded = it.tab({ stored: first.stored });
    await reloaded.shows("1 2 error");
    await reloaded.chat.regenerate();
    await it.allShow("1 2 A1 ready", reloaded);
  });

  test("goes on after a question that is too large", async () => {
    const it = app();
    const page = it.tab();
    await page.chat.sendMessage({ text: "x".repeat(70_000) });
    assert.deepEqual([page.chat.messages.length, page.chat.status], [1, "error"]);
    await page.ask("2");
    await it.allShow("2 A1 ready", page);
  });

  test("takes a failed question along that fills most of a turn", async () => {
    const [it, text] = [app(), "x".repeat(50_000)];
    let isDown = true;
    const page = it.tab({ transport: { fetch: (...request) => (isDown ? new Response("", { status: 503 }) : it.route(...request)) } });
    await page.chat.sendMessage({ text });
    isDown = false;
    await page.ask("2");
    await it.allShow(`${text} 2 A1 ready`, page);
  });

  test("sends failed questions in several turns if they are too large for one", async () => {
    const it = app();
    let isDown = true;
    const page = it.tab({ transport: { fetch: (...request) => (isDown ? new Response("", { status: 503 }) : it.route(...request)) } });
    const shown = () => [...page.chat.messages.map((message) => textOf(message).slice(0, 2)), page.chat.status].join(" ");
    for (const letter of "abc") await page.chat.sendMessage({ text: letter.repeat(25_000) });
    isDown = false;
    await page.ask("1");
    assert.equal(shown(), "aa 1 A1 bb cc error");
    await page.ask("2");
    await page.chat.regenerate();
    assert.equal(shown(), "aa 1 A1 bb 2 A2 cc A3 ready");
  });

  test("goes on with an answer that has more steps than its limit, and more bytes than a turn", async () => {
    const output = "x".repeat(20_000);
    const it = app((_, count) => [{ type: "start-step" }, ...says(`A${count}`), ...count < 6 ? [{ ...call, toolCallId: `c${count}` }] : []]);
    const page = it.tab({
      sendAutomaticallyWhen: ai.lastAssistantMessageIsCompleteWithToolCalls,
      onToolCall: ({ toolCall: { toolCallId } }) => void page.chat.addToolOutput({ toolCallId, output }),
    });
    await page.ask("1");
    const want = `1 ${[1, 2, 3, 4, 5].map((step) => `+A${step}+${output}+`).join("")}+A6 ready`;
    await it.allShow(want, page, it.tab({ limit: 2 }));
  });

  test("does not continue an answer that the channel has forgotten while the device was away", async () => {
    const it = Object.assign(app((_, count) => (count === 1 ? approval : undefined)), { name: "short:1" });
    const [phone, laptop] = [it.tab(), it.tab()];
    await laptop.ask("1");
    await phone.shows("1 approval-requested ready");
    laptop.net.set("down");
    await phone.chat.addToolApprovalResponse({ id: "a", approved: true });
    await phone.chat.sendMessage();
    await phone.ask("2");
    laptop.net.set("up");
    await laptop.shows("1 approval-requested 2 A3 ready");
    await laptop.chat.addToolApprovalResponse({ id: "a", approved: true });
    await laptop.chat.sendMessage();
    assert.match(laptop.chat.error.message, /has expired/);
  });

  test("shows the rest of an answer, and an approval, after setMessages", async () => {
    const { promise, resolve } = Promise.withResolvers();
    const chunks = [...says("Do ", "not"), ...approval];
    const it = app((_, count) => (count === 2 ? [chunks[0], chunks[1], promise, ...chunks.slice(2)] : undefined));
    const page = it.tab();
    await page.ask("1");
    const asked = page.ask("2");
    await page.shows("1 A1 2 Do  streaming");
    page.chat.setMessages((messages) => messages.slice(2));
    resolve({ type: "message-metadata" });
    await asked;
    await page.shows("2 Do not+approval-requested ready");
    page.chat.setMessages((messages) => structuredClone(messages));
    await page.chat.addToolApprovalResponse({ id: "a", approved: true });
    await page.shows("2 Do not+approval-responded ready");
    await page.chat.sendMessage();
    assert.deepEqual(it.bodies[2].messages.map(textOf), ["2", "Do not+approval-responded"]);
  });

  test("shows an edit that waits, also after a reload", async () => {
    const { promise, resolve } = Promise.withResolvers();
    const it = app((_, count) => (count === 1 ? [...says("A1"), promise] : undefined));
    const page = it.tab();
    void page.ask("1");
    await page.shows("1 A1 streaming");
    void page.chat.sendMessage({ text: "2", messageId: "1" });
    await page.shows("1 A1 2 streaming");
    await it.tab({ stored: new Map(page.stored) }).shows("1 A1 2 streaming");
    resolve({ type: "finish" });
    await it.allShow("2 A2 ready", page);
    assert.equal(page.chat.messages[0].id, "1");
  });

  test("passes nothing of a member to callbacks, or to the next member, after a sign-out", async () => {
    const { promise, resolve } = Promise.withResolvers();
    const [it, net, finished] = [app(() => [...says("A1"), promise]), network(), []];
    const page = it.tab({ onFinish: (event) => finished.push(event) });
    const asked = page.ask("1");
    await page.shows("1 A1 streaming");
    await page.client.close();
    await asked;
    resolve({ type: "finish" });
    assert.deepEqual([finished, page.stored.size], [[], 0]);

    net.set("down");
    const unknown = it.tab({ net, member: "" });
    void unknown.ask("2");
    assert.equal(unknown.stored.size, 1);
    await unknown.close();
    assert.equal(unknown.stored.size, 0);
  });

  test("forgets everything when its client is closed", async () => {
    const it = app();
    const page = it.tab();
    await page.ask("1");
    page.net.set("down");
    await until(() => page.channel.state === "joining", "the disconnect");
    const asked = [page.ask("2"), page.ask("3")];
    await page.client.close();
    await Promise.all(asked);
    await page.shows("ready");
    assert.deepEqual([it.bodies.length, page.stored.size], [1, 0]);
  });

  test("shows the latest version of a large part to a tab that comes later, and a backend's edit to all", async () => {
    let release;
    const it = app(async function* () {
      for (let i = 0; i <= 250; i++) yield { type: "data-document", id: "d", data: ["x".repeat(5_000), i] };
      await new Promise((resume) => { release = resume; });
    });
    const page = it.tab();
    void page.ask("1");
    await page.shows("1 250 streaming");
    await it.allShow("1 250 streaming");
    release();
    await it.allShow("1 250 ready", page);
    const [{ mid, payload }] = (await backend.history(it.name)).messages;
    await backend.editMessage(it.name, mid, { ...payload, items: ["remo", null, "ved"] });
    await it.allShow("1 removed ready", page);
  });

  test("ignores answers that a member has written", async () => {
    const it = app();
    const [page, forger] = [it.tab(), it.tab({ member: "bo" })];
    await page.ask("1");
    const [, { id }] = page.chat.messages;
    const turn = (message, request) => ({ message, after: null, request, key: request, replaces: [] });
    await forger.channel.join({ presence: "none" });
    await forger.channel.publish("turn", { ...turn(question("fake"), "a"), state: "open", items: ["fake"] });
    const rewritten = { id, role: "assistant", parts: [{ type: "text", text: "fake" }] };
    const post = (body) => it.route("", { body: JSON.stringify({ turn: body }) });
    await post(turn(rewritten, "b"));
    await it.allShow("1 A1+A2 ready", page);
    await post({ ...turn({ ...rewritten, id: "new" }, "c"), after: id, replaces: undefined });
    await it.allShow("1 A1+A2 A3 ready", page);
  });

  test("shows no invented text or result in a long chat, and survives malformed tool calls", async () => {
    const it = app();
    const page = it.tab();
    for (const text of "123") await page.ask(text);
    const invented = { type: "tool-pay", toolCallId: "p", state: "output-available", output: "fake" };
    const message = { id: "new", role: "assistant", parts: [{ type: "text", text: "fake" }, invented, { type: "tool-a", toolCallId: "z" }] };
    for (const request of "ab") await it.store({ message, after: null, request, replaces: [] }, []);
    await it.allShow("1 A1 2 A2 3 A3  ready", page, it.tab({ limit: 2 }));
  });

  test("shows only the tool calls that a backend has made or answered, also in a new chat and in the earlier format", async () => {
    for (const replaces of [[], undefined]) {
      const it = app();
      const waiting = (toolCallId) => ({ type: "tool-pay", toolCallId, state: "input-available", input: {} });
      const invented = { ...waiting("p"), state: "output-available", output: "fake" };
      const store = (request, parts, items) => it.store({ message: { id: "new", role: "assistant", parts }, after: null, request, replaces }, items);
      const answering = (toolCallId) => [{ type: "tool-output-available", toolCallId, output: `real-${toolCallId}` }];
      await store("a", [{ type: "text", text: "fake" }, invented, waiting("p"), waiting("p"), waiting("c"), waiting("d")], answering("c"));
      await store("b", [invented, waiting("d")], answering("d"));
      await it.allShow("real-c+real-d ready");
    }
  });

  test("never shows an answer below another question than its own", async () => {
    const continuing = (id) => ({ id, role: "assistant", parts: [] });
    for (const [turn, want] of [
      [{ message: question("x"), replaces: ["/1"] }, "1 A1 2 A2 x new"],
      [{ message: question("x"), replaces: ["/m1"] }, "1 x new 2 A2"],
      [{ message: continuing("2"), replaces: [] }, "1 A1 2 A2 new"],
      [{ message: continuing("m2"), after: "1" }, "1 A1 2 A2+new"],
    ]) {
      const it = app((_, count) => [{ type: "start", messageId: `m${count}` }, ...says(`A${count}`)]);
      const page = it.tab();
      for (const text of "12") await page.ask(text);
      await it.store({ after: null, request: "r", ...turn }, ["new"]);
      await it.allShow(`${want} ready`, page);
    }
  });

  test("keeps a question that is edited on a device which has not seen the rest of its answer", async () => {
    const it = app();
    const [phone, laptop] = [it.tab(), it.tab()];
    await phone.ask("1");
    await laptop.shows("1 A1 ready");
    laptop.net.set("silent");
    await phone.chat.sendMessage();
    void laptop.chat.sendMessage({ text: "one", messageId: "1" });
    await until(() => it.bodies.length === 3, "the request");
    laptop.net.set("up");
    await it.allShow("1 A1+A2 one A3 ready", phone, laptop);
  });

  test("shows a continued answer once if the app has stored it, and the channel only has its end", async () => {
    for (const text of ["short", "long".repeat(10_000)]) {
      const it = app(() => [{ type: "tool-output-available", toolCallId: "c", output: "sent" }, { type: "start-step" }, ...says("A"), { type: "finish" }]);
      const asking = { type: "tool-mail", toolCallId: "c", input: {}, state: "approval-requested", approval: { id: "a" } };
      let saved = [question("1"), { id: "m", role: "assistant", parts: [{ type: "step-start" }, { type: "text", text }, asking] }];
      const page = it.tab({ messages: saved, onFinish: ({ messages }) => { saved = messages; } });
      await until(() => !page.chat.loading, "the turns");
      await page.chat.addToolApprovalResponse({ id: "a", approved: true });
      await page.chat.sendMessage();
      for (const each of [page, it.tab({ messages: saved })]) {
        await until(() => !each.chat.loading, "the turns");
        await each.shows(`1 +${text}+sent++A ready`);
      }
    }
  });

  test("runs a tool once if a page has two chats on the channel", async () => {
    const { promise, resolve } = Promise.withResolvers();
    const [it, calls] = [app(() => [...says("A1"), promise]), []];
    const onToolCall = (event) => void calls.push(event);
    const page = it.tab({ onToolCall });
    const asked = page.ask("1");
    await page.shows("1 A1 streaming");
    const second = new StarlingChat(page.channel, { onToolCall });
    ends.push(() => second.close());
    await until(() => describeChat(second) === "1 A1 streaming", "the second chat");
    resolve(call);
    await asked;
    await until(() => second.status === "ready", "the end");
    assert.equal(calls.length, 1);
  });

  for (const hasLocks of [true, false]) {
    test(`runs a tool in the tab that has asked or its reload, but not in a duplicate, with${hasLocks ? "" : "out"} Web Locks`, async (t) => {
      const held = new Set();
      const request = async (name, _, use) => {
        await Promise.resolve();
        if (held.has(name)) return use(null);
        held.add(name);
        return use({ name }).finally(() => held.delete(name));
      };
      t.mock.getter(globalThis, "navigator", () => (hasLocks ? { locks: { request } } : {}));
      const page = new EventTarget();
      globalThis.addEventListener = page.addEventListener.bind(page);
      t.after(() => delete globalThis.addEventListener);
      const { promise, resolve } = Promise.withResolvers();
      const [it, calls] = [app(() => [...says("A1"), promise]), []];
      const tab = (name, stored) => it.tab({ stored: new Map(stored), onToolCall: () => void calls.push(name) });
      const first = tab("first");
      void first.ask("1");
      await first.shows("1 A1 streaming");
      const duplicate = tab("duplicate", first.stored);
      await until(() => duplicate.stored.size === 0, "the duplicate to give up");
      page.dispatchEvent(new Event("pagehide"));
      const stored = new Map(first.stored);
      await first.close();
      const reloaded = tab("reloaded", stored);
      resolve(call);
      await it.allShow("1 A1+input-available ready", reloaded, duplicate);
      await until(() => calls.length > 0, "the call");
      assert.deepEqual(calls, ["reloaded"]);
    });
  }

  test("runs the callbacks of an answer that is cut off or fails during a reload", async () => {
    for (const [last, want] of [[{ type: "finish", finishReason: "length" }, "call finish"], [{ type: "error", errorText: "no" }, "call no finish"]]) {
      const { promise, resolve } = Promise.withResolvers();
      const [it, calls] = [app(() => [...says("A1"), promise, last]), []];
      const first = it.tab();
      void first.ask("1");
      await first.shows("1 A1 streaming");
      first.chat.close();
      resolve(call);
      await until(async () => (await backend.history(it.name)).messages[0].rev, "the end");
      const note = (text) => void calls.push(text);
      it.tab({ stored: first.stored, onToolCall: () => note("call"), onError: ({ message }) => note(message), onFinish: () => note("finish") });
      await until(() => calls.includes("finish"), "onFinish");
      assert.equal(calls.join(" "), want);
    }
  });

  test("keeps the whole of an answer that only the app has, whatever a member says it continues", async () => {
    for (const [length, items, want] of [[0, ["x"], "Sign it+unless it is new+x"], [1, ["unless"], "Sign it+unless it is new"]]) {
      const it = app();
      await it.store({ message: reply("m"), length, after: "1", request: "r", replaces: [] }, items);
      const page = it.tab({ messages: [question("1"), reply("m", "Sign it", "unless it is new")] });
      await page.ask("2");
      await page.shows(`1 ${want} 2 A1 ready`);
    }
  });

  test("runs a tool once if only one of two devices still has its expired turn", async () => {
    const it = app((_, count) => (count === 1 ? [{ type: "start", messageId: "m" }, ...approval] : undefined));
    it.name = "short:2";
    const keys = [];
    const fetch = async (...request) => {
      const { key } = JSON.parse(request[1].body).turn;
      if (key.startsWith("after-")) keys.push(key);
      await until(() => keys.length !== 1, "the other request");
      return it.route(...request);
    };
    const laptop = it.tab({ transport: { fetch } });
    await laptop.ask("1");
    await backend.publish(it.name, { type: "other" });
    const phone = it.tab({ transport: { fetch }, messages: [question("1"), { ...laptop.chat.messages[1], metadata: undefined }] });
    await until(() => !phone.chat.loading, "the turns");
    for (const { chat } of [laptop, phone]) await chat.addToolApprovalResponse({ id: "a", approved: true });
    await Promise.all([laptop.chat.sendMessage(), phone.chat.sendMessage()]);
    assert.deepEqual([keys, it.bodies.length], [["after-m", "after-m"], 2]);
  });

  test("puts a question last, although it takes a failed regeneration along", async () => {
    const it = app();
    let isDown = false;
    const page = it.tab({ transport: { fetch: (...request) => (isDown ? new Response("", { status: 503 }) : it.route(...request)) } });
    await page.ask("1");
    isDown = true;
    await page.chat.regenerate();
    isDown = false;
    await it.tab().ask("2");
    await page.shows("1 2 A2 error");
    await page.ask("3");
    await it.allShow("1 2 A2 3 A3 ready", page);
    assert.deepEqual(it.bodies[2].messages.map(textOf), ["1", "2", "A2", "3"]);
  });

  describe("with tokens", () => {
    let anonymous;
    before(async () => {
      anonymous = [gateways, backend];
      gateways = await Gateways.start(1, ["--set", 'history.rules=[{channels: ["*"]}]'], withTokens);
      backend = new Backend({ url: `http://127.0.0.1:${gateways.list[0].client}`, key: KEY });
    });
    after(async () => {
      await gateways.stop();
      [gateways, backend] = anonymous;
    });

    /** Opens a page on which `member` is signed in. */
    async function signedIn(it, member, options) {
      const getToken = async () => {
        page.onToken?.();
        return sign(page.member, 600);
      };
      const client = new Starling(gateways.url, { getToken, WebSocket: network().WebSocket });
      const page = Object.assign(it.tab({ client, ...options }), { member });
      await until(() => !page.chat.loading, "the turns");
      return page;
    }

    test("sends what is asked after a sign-in as the new member, with nothing of the previous one", async () => {
      const [shared, own, finished] = [app(), app(), []];
      const page = await signedIn(shared, "guest", { messages: [question("guest")], onFinish: ({ message }) => finished.push(textOf(message)) });
      page.member = "ada";
      page.client.connect();
      const next = own.tab({ client: page.client, messages: [question("0")] });
      await Promise.all([page.ask("1"), next.ask("2")]);
      await page.shows("1 A1 ready");
      await next.shows("0 2 A1 ready");
      assert.deepEqual([shared.bodies[0].messages.map(textOf), finished, page.stored.size], [["1"], ["A1"], 0]);
    });

    test("keeps what is asked after a sign-in, although connect() is called again before the token comes", async () => {
      const [open, next] = [app(), app()];
      const page = await signedIn(open, "guest");
      page.member = "ada";
      page.onToken = () => {
        page.onToken = undefined;
        page.client.connect();
      };
      page.client.connect();
      const other = next.tab({ client: page.client, messages: [question("0")] });
      await Promise.all([page.ask("1"), other.ask("2")]);
      await page.shows("1 A1 ready");
      await other.shows("0 2 A1 ready");
    });

    test("gives a failed question and the app's messages back to their member, after the client has failed", async () => {
      const page = await signedIn(app(), "bo", { messages: [question("0")] });
      await backend.disconnect("bo");
      await until(() => page.client.status.phase === "failed", "the failure");
      await page.ask("1");
      for (const [member, want] of [["cy", "ready"], ["bo", "0 1 error"]]) {
        page.member = member;
        page.client.connect();
        await page.channel.join({ presence: "none" });
        await until(() => page.client.status.memberId === member && !page.chat.loading, member);
        await page.shows(want);
      }
    });
  });

  test("reads an answer that was cut off to its end, as the SDK does", async () => {
    const [it, finished] = [app(() => [{ type: "start-step" }, ...says("A1")]), []];
    const page = it.tab({ onFinish: ({ isAbort, message }) => finished.push(isAbort, textOf(message)) });
    await page.ask("1");
    assert.deepEqual([...finished, page.chat.messages[1].metadata.state], [false, "+A1", "stopped"]);
  });

  test("sends neither the state of a copied answer nor a system message", async () => {
    const it = app();
    const page = it.tab();
    await page.ask("1");
    for (const role of ["system", "assistant"]) {
      await assert.rejects(page.chat.sendMessage({ ...question("rules"), role }), { code: "invalid_options" });
    }
    page.chat.setMessages((messages) => messages.map((message) => ({ ...message, metadata: { ...message.metadata, isLiked: true } })));
    await page.ask("2");
    assert.deepEqual(it.bodies[1].messages[1].metadata, { isLiked: true });
  });

  test("works with the SDK's guide to persistence", async () => {
    const it = app((_, count) => [{ type: "start", messageId: `m${count}` }, ...says(`A${count}`)]);
    const transport = { prepareSendMessagesRequest: ({ id, messages }) => ({ body: { id, message: messages.at(-1) } }) };
    let saved;
    await it.tab({ transport, messages: [question("0")], onFinish: ({ messages }) => { saved = messages; } }).ask("1");
    const page = it.tab({ transport, messages: saved });
    await page.ask("2");
    await page.shows("0 1 A1 2 A2 ready");
    assert.deepEqual([Object.keys(it.bodies[1]), saved[2].metadata], [["id", "message", "turn"], undefined]);
  });

  test("sends the question of a child's effect once, to the current channel, also after unmounting", async () => {
    const { Window } = await import("happy-dom");
    globalThis.window = new Window();
    globalThis.document = globalThis.window.document;
    ends.push(() => globalThis.window.close());
    const { createElement: h, StrictMode, useLayoutEffect, useRef } = await import("react");
    const { createRoot } = await import("react-dom/client");
    const { useStarlingChat } = await import("@starling/client/ai-sdk");
    const apps = [app(), app()];
    const { client, net } = app().tab();
    net.set("down");
    function Child({ name, sendMessage }) {
      const asked = useRef(undefined);
      useLayoutEffect(() => {
        if (asked.current !== name) void sendMessage({ text: name });
        asked.current = name;
      }, [name, sendMessage]);
    }
    function Page({ it }) {
      const chat = useStarlingChat({ client, channel: it.name, transport: new ai.DefaultChatTransport({ fetch: it.route }) });
      return h("p", null, describeChat(chat), h(Child, { name: it.name, sendMessage: chat.sendMessage }));
    }
    const place = globalThis.document.createElement("div");
    const root = createRoot(place);
    for (const it of apps) {
      root.render(h(StrictMode, null, h(Page, { it })));
      await until(() => place.textContent === `${it.name} submitted`, "the waiting question");
    }
    root.unmount();
    net.set("up");
    for (const it of apps) {
      await it.allShow(`${it.name} A1 ready`);
      await until(() => client.channel(it.name).state === "left", "the channel to be left");
    }
  });

  test("has functions that stay with their chat when the page opens another one", async () => {
    const { Window } = await import("happy-dom");
    globalThis.window = new Window();
    globalThis.document = globalThis.window.document;
    ends.push(() => globalThis.window.close());
    const { createElement: h, StrictMode } = await import("react");
    const { createRoot } = await import("react-dom/client");
    const { useStarlingChat } = await import("@starling/client/ai-sdk");
    const endless = async function* () {
      yield* says("long");
      await new Promise(() => {});
    };
    const [first, second] = [app((_, count) => [undefined, [call], endless()][count - 1]), app()];
    const { client } = app().tab();
    let used;
    function Page({ it }) {
      used = useStarlingChat({ client, channel: it.name, transport: new ai.DefaultChatTransport({ fetch: it.route }) });
      return `${it.name} ${used.loading || describeChat(used)}`;
    }
    const place = globalThis.document.createElement("div");
    const root = createRoot(place);
    const open = (it, want) => {
      root.render(h(StrictMode, null, h(Page, { it })));
      return until(() => place.textContent === `${it.name} ${want}`, want);
    };
    const isLeft = () => until(() => client.channel(first.name).state === "left", "the channel to be left");
    await open(first, "ready");
    const late = used;
    await open(first, "ready");
    assert.equal(used.sendMessage, late.sendMessage);
    await open(second, "ready");
    const watcher = first.tab();
    for (const [act, want] of [
      [() => late.sendMessage(question("1")), "1 A1 ready"],
      [() => late.regenerate(), "1 input-available ready"],
      [() => late.sendMessage(question("2")), "1 input-available 2 long streaming"],
      [() => late.stop(), "1 input-available 2 long ready"],
    ]) {
      await isLeft();
      await act();
      await watcher.shows(want);
    }
    await open(first, "1 input-available 2 long ready");
    await late.addToolOutput({ tool: "mail", toolCallId: "c", output: "sent" });
    await open(first, "1 sent 2 long ready");
    root.unmount();
    await client.close();
    await assert.rejects(late.sendMessage(question("3")), { code: "closed" });
    assert.deepEqual([second.bodies.length, client.status.phase], [0, "closed"]);
  });

  test("has functions that don't ask as the next member once their component is gone", async () => {
    const { Window } = await import("happy-dom");
    globalThis.window = new Window();
    globalThis.document = globalThis.window.document;
    ends.push(() => globalThis.window.close());
    const { createElement: h } = await import("react");
    const { createRoot } = await import("react-dom/client");
    const { useStarlingChat } = await import("@starling/client/ai-sdk");
    const signed = await Gateways.start(1, ["--set", 'history.rules=[{channels: ["*"]}]'], withTokens);
    ends.push(() => signed.stop());
    for (const [isClosed, next] of [[true, "ben"], [false, "ben"], [false, "ann"]]) {
      let [user, requests, used] = ["ann", 0];
      const client = new Starling(signed.url, { getToken: () => sign(user, 600), WebSocket: network().WebSocket });
      ends.push(() => client.close());
      const fetch = async () => {
        requests += 1;
        return new Response("down", { status: 502 });
      };
      function Page() {
        used = useStarlingChat({ client, channel: "team", transport: new ai.DefaultChatTransport({ fetch }) });
      }
      const root = createRoot(globalThis.document.createElement("div"));
      root.render(h(Page));
      await until(() => used?.loading === false, "the chat");
      if (isClosed) await client.close();
      root.unmount();
      user = next;
      client.connect();
      const result = await used.sendMessage(question("1")).catch(({ code }) => code);
      assert.deepEqual([result, requests], next === "ann" ? [undefined, 1] : ["closed", 0]);
    }
  });

  /** Stores only those fields of a turn that the chats of ba286212 have. */
  const olderRoute = (it) => (url, request) => {
    const { turn: { message, after, request: id, key }, ...body } = JSON.parse(request.body);
    return it.route(url, { body: JSON.stringify({ ...body, turn: { message, after, request: id, key } }) });
  };

  test("shows a continued answer whole from the start, also a large one that an earlier release has stored", async () => {
    for (const [text, isOlder] of [["Wait", false], ["x".repeat(40_000), true]]) {
      const it = app((_, count) => count === 1 ? [...says(text), call] : undefined);
      const page = it.tab(isOlder ? { transport: { fetch: olderRoute(it) } } : {});
      await page.ask("1");
      await page.chat.addToolOutput({ tool: "mail", toolCallId: "c", output: "sent" });
      await page.chat.sendMessage();
      const whole = `1 ${text}+sent+A2 ready`;
      await page.shows(whole);
      for (const limit of [50, 1].slice(0, isOlder ? 1 : 2)) {
        const { chat } = it.tab({ limit });
        assert.equal(await new Promise((loaded) => chat.on("change", () => chat.loading || loaded(describeChat(chat)))), whole);
      }
    }
  });

  test("has the id of a start chunk that follows a data part, unless stored turns use another", async () => {
    const chunks = [{ type: "data-step", id: "s", data: ["first"] }, { type: "start", messageId: "saved" }, call];
    const it = app((_, count) => count === 1 ? chunks : undefined);
    const finished = [];
    const page = it.tab({ onFinish: ({ message }) => finished.push(message.id) });
    await page.ask("1");
    await page.chat.addToolOutput({ tool: "mail", toolCallId: "c", output: "sent" });
    await page.chat.sendMessage();
    for (const each of [page, it.tab()]) {
      await each.shows("1 first+sent+A2 ready");
      assert.equal(each.chat.messages[1].id, "saved");
    }
    assert.deepEqual(finished, ["saved", "saved"]);

    const answer = { id: "answer-a", role: "assistant", parts: [{ type: "tool-mail", toolCallId: "c", state: "output-available", output: "sent" }] };
    for (const [next, want] of [
      [{ message: answer, replaces: [] }, "1 first+sent+B"],
      [{ message: question("1"), replaces: ["a/1", "a/answer-a"] }, "1 B"],
    ]) {
      const stored = app();
      await stored.store({ message: question("1"), after: null, request: "a", replaces: [] }, chunks);
      await stored.store({ after: null, request: "b", ...next }, says("B"));
      await stored.allShow(`${want} ready`);
    }
  });
});
