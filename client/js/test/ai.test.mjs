// The AI chat with the real package "ai", its mock model, and real gateways.

import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { after, afterEach, before, describe, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Starling } from "@starling/client";
import { Backend } from "@starling/client/backend";
import { transformSync } from "esbuild";
import { StarlingChat } from "@starling/client/ai";
import * as ai from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { WebSocket } from "ws";
import { network, says, sdkChat, setSessionStorage } from "./lib/ai.mjs";
import { Gateways, KEY, withKey } from "./lib/gateways.mjs";
import { skip, startPostgres } from "./lib/postgres.mjs";
import { until } from "./lib/until.mjs";

const { z } = await import("zod");

const usage = { inputTokens: { total: 1 }, outputTokens: { total: 1 } };
const finish = (unified) => ({ type: "finish", finishReason: { unified }, usage });
const WORDS = "one two 🐦 four five";
const require = createRequire(import.meta.url);

/** Runs code from a guide with some variables and replaced modules, and returns its exports. */
function run(source, scope, modules = {}) {
  const { code } = transformSync(source, { loader: "tsx", jsx: "automatic", format: "cjs" });
  const module = {};
  new Function("module", "require", ...Object.keys(scope), code)(
    module, (name) => modules[name] ?? require(name), ...Object.values(scope),
  );
  return module.exports;
}

describe("an AI chat", () => {
  let gateways, backend;
  let chats = 0;
  const ends = [];
  before(async () => {
    gateways = await Gateways.start(2, ["--set", 'history.rules=[{channels: ["*"]}]', "--set", `auth.rules=[
      {channels: ["ai:*"], allow: [join, history, stop]}, {channels: [unstoppable], allow: [join, history]}]`], withKey);
    backend = new Backend({ url: gateways.url.replace("ws:", "http:").replace("/ws", ""), key: KEY });
  });
  afterEach(() => Promise.all(ends.splice(0).map((end) => end())));
  after(() => gateways.stop());

  /**
   * Returns a chat's backend. Its model calls the tool that a question names, and otherwise says WORDS.
   * While `held`, it pauses after the second word.
   */
  function app() {
    const it = { name: `ai:${++chats}`, requests: 0, calls: 0, aborts: 0, deletions: 0, held: false, gateways, backend };
    const model = it.model = new MockLanguageModelV4({
      doStream: async ({ prompt, abortSignal }) => {
        it.calls += 1;
        abortSignal.addEventListener("abort", () => { it.aborts += 1; });
        const { role, content } = prompt.at(-1);
        const toolName = role === "user" && /^(locate|remove)$/.exec(content[0].text)?.[0];
        return { stream: ReadableStream.from((async function* () {
          if (toolName) yield { type: "tool-call", toolCallId: `call-${it.calls}`, toolName, input: "{}" };
          yield { type: "text-start", id: "t" };
          for (const [i, delta] of WORDS.split(/(?= )/).entries()) {
            if (i === 2) await until(() => !it.held || abortSignal.aborted, "the model to go on");
            if (content[0].text === "break") throw new Error("no credit");
            if (content[0].text === "report" && i === 2) yield { type: "error", error: new Error("overloaded") };
            yield { type: "text-delta", id: "t", delta };
          }
          yield { type: "text-end", id: "t" };
          yield finish(toolName ? "tool-calls" : "stop");
        })()) };
      },
    });
    const tools = {
      locate: { inputSchema: z.object({}) },
      remove: { inputSchema: z.object({}), execute: () => ++it.deletions },
    };
    it.route = async (_, { body }) => {
      const { messages, turn } = JSON.parse(body);
      it.prompt = messages;
      it.requests += 1;
      await until(() => !it.slow, "the route to go on");
      if (it.down) return new Response("route is down", { status: 500 });
      const opening = { type: "turn", payload: turn, leaseSeconds: it.lease };
      const idempotencyKey = it.keysHaveExpired ? `later-${turn.key}` : turn.key;
      const answer = await it.backend.open(it.name, opening, { idempotencyKey }).catch((error) => error);
      if (answer instanceof Error) return new Response(answer.message, { status: 500 });
      const { stream } = ai.streamText({
        model, tools, toolApproval: { remove: "user-approval" }, abortSignal: answer.signal, onError: () => {},
        timeout: it.timeout,
        messages: await ai.convertToModelMessages(messages),
      });
      const { messageMetadata } = it;
      const piped = answer.pipe(ai.toUIMessageStream({ stream, messageMetadata, onError: ({ message }) => message })).catch(() => {});
      ends.push(() => {
        it.held = false;
        return piped;
      });
      return Response.json({ mid: answer.mid });
    };
    return it;
  }

  /** Opens a page. Tabs share one storage here, so only one of them should reload. */
  function tab(it, options = {}) {
    const net = network();
    const client = new Starling(it.gateways.url, { member: "ada", WebSocket: net.WebSocket, backoff: { firstMs: 20, maxMs: 100 } });
    const channel = client.channel(it.name);
    for (const source of [client, channel]) source.on("error", () => {});
    void channel.join({ presence: "none" });
    const stored = options.storage ?? new Map();
    setSessionStorage(stored);
    const chat = new StarlingChat(channel, { transport: new ai.DefaultChatTransport({ fetch: it.route }), ...options });
    const close = () => {
      chat.close();
      return client.close();
    };
    ends.push(close);
    const shows = (want) => until(() => describeChat(chat) === want, want, 20_000)
      .catch(() => assert.equal(describeChat(chat), want));
    return { chat, close, net, shows, stored };
  }

  const describePart = (part) => (part.type === "text" ? part.text : part.toolCallId ? `<${part.state}>` : "");
  const describeChat = ({ messages, status }) => [...messages.map(({ parts, metadata }) =>
    parts.map(describePart).join("") + (metadata?.state ? ` (${metadata.state})` : "")), status].join(" | ");
  const answered = `${WORDS} (done)`;

  test("appears on all devices, and survives a reload", async () => {
    const it = app();
    const other = tab(it);
    let finishes = 0;
    const onFinish = () => { finishes += 1; };
    const first = tab(it, { onFinish });
    it.held = true;
    void first.chat.sendMessage({ text: "hi" });
    for (const page of [first, other]) await page.shows("hi | one two (open) | streaming");
    await first.close();
    const reloaded = tab(it, { storage: first.stored, onFinish });
    await reloaded.shows("hi | one two (open) | streaming");
    it.held = false;
    for (const page of [reloaded, other]) await page.shows(`hi | ${answered} | ready`);
    assert.deepEqual([it.calls, it.aborts, finishes], [1, 0, 1]);

    const late = tab(it);
    await late.chat.sendMessage({ text: "and?" }); // before it has loaded anything
    assert.equal(it.prompt.length, 3);
    for (const page of [reloaded, other, late]) await page.shows(`hi | ${answered} | and? | ${answered} | ready`);
    assert.deepEqual(other.chat.messages.map(({ id }) => id), late.chat.messages.map(({ id }) => id));
  });

  test("is stopped by any device, also before it has opened", async () => {
    const it = app();
    const [other, asker] = [tab(it), tab(it, { sendAutomaticallyWhen: () => true })];
    it.held = true;
    void asker.chat.sendMessage({ text: "hi" });
    await other.shows("hi | one two (open) | streaming");
    await other.chat.stop();
    for (const page of [asker, other]) await page.shows("hi | one two (stopped) | ready");
    await until(() => it.aborts === 1, "the model to be aborted");

    it.slow = true;
    void asker.chat.sendMessage({ text: "again" });
    await asker.shows("hi | one two (stopped) | again | submitted");
    const stopped = asker.chat.stop();
    await sleep(100);
    it.slow = false;
    await stopped;
    await until(() => it.aborts === 2 && other.chat.messages[3]?.metadata.state === "stopped", "the early stop");
    assert.equal(it.calls, 2);
  });

  test("takes the next question during an answer, and right after a stop", async () => {
    const it = app();
    let finishes = 0;
    const [other, asker] = [tab(it), tab(it, { onFinish: () => { finishes += 1; } })];
    for (const text of ["1", "2", "3"]) void asker.chat.sendMessage({ text });
    let shown = `1 | ${answered} | 2 | ${answered} | 3 | ${answered}`;
    for (const page of [asker, other]) await page.shows(`${shown} | ready`);
    assert.equal(finishes, 3);

    it.held = true;
    void asker.chat.sendMessage({ text: "4" });
    for (const [stopper, question, next] of [[asker, "4", "5"], [other, "5", "6"]]) {
      for (const page of [asker, other]) await page.shows(`${shown} | ${question} | one two (open) | streaming`);
      void stopper.chat.stop();
      void stopper.chat.sendMessage({ text: next });
      shown += ` | ${question} | one two (stopped)`;
    }
    await asker.shows(`${shown} | 6 | one two (open) | streaming`);
    it.held = false;
    for (const page of [asker, other]) await page.shows(`${shown} | 6 | ${answered} | ready`);
  });

  test("regenerates and edits on all devices, and loads older turns", async () => {
    const it = app();
    const [a, b] = [tab(it), tab(it)];
    for (const text of ["1", "2", "3"]) await a.chat.sendMessage({ text });
    await b.shows(`1 | ${answered} | 2 | ${answered} | 3 | ${answered} | ready`);
    await b.chat.regenerate({ messageId: b.chat.messages[3].id });
    await a.shows(`1 | ${answered} | 2 | ${answered} | ready`);
    await a.chat.sendMessage({ text: "two", messageId: a.chat.messages[2].id });
    const short = tab(it, { limit: 2 });
    await short.shows(`two | ${answered} | ready`);
    while (short.chat.more) await short.chat.loadOlder();
    for (const page of [a, b, short]) await page.shows(`1 | ${answered} | two | ${answered} | ready`);
    assert.equal(it.calls, 5);
  });

  test("runs a tool once, in the tab that has asked, although that reloads", async () => {
    const it = app();
    const runs = [];
    const withTool = (name, more) => {
      const page = tab(it, {
        ...more, sendAutomaticallyWhen: ai.lastAssistantMessageIsCompleteWithToolCalls,
        onToolCall: ({ toolCall: { toolCallId } }) => {
          runs.push(name);
          void page.chat.addToolOutput({ tool: "locate", toolCallId, output: "Oslo" });
        },
      });
      return page;
    };
    const [other, first] = [withTool("other"), withTool("first")];
    it.held = true;
    void first.chat.sendMessage({ text: "locate" });
    await first.shows("locate | <output-available>one two (open) | streaming");
    await first.close();
    it.held = false;
    await other.shows(`locate | <input-available>${answered} | ready`);
    const reloaded = withTool("reloaded", { storage: first.stored });
    for (const page of [reloaded, other]) await page.shows(`locate | <output-available>${WORDS}${answered} | ready`);
    await withTool("again", { storage: first.stored }).shows(`locate | <output-available>${WORDS}${answered} | ready`);
    assert.deepEqual([runs, it.calls], [["first"], 2]);
  });

  test("takes an approval from any device", async () => {
    const it = app();
    const options = { sendAutomaticallyWhen: ai.lastAssistantMessageIsCompleteWithApprovalResponses };
    const [other, asker] = [tab(it, options), tab(it, options)];
    await asker.chat.sendMessage({ text: "remove" });
    await other.shows(`remove | <approval-requested>${answered} | ready`);
    const { approval } = other.chat.messages[1].parts.find((part) => part.approval);
    await other.chat.addToolApprovalResponse({ id: approval.id, approved: true });
    for (const page of [asker, other, tab(it)]) await page.shows(`remove | <output-available>${WORDS}${answered} | ready`);
    assert.deepEqual([it.deletions, it.calls], [1, 2]);
  });

  test("starts one turn if two devices approve at once", async () => {
    const it = app();
    const errors = [];
    const options = {
      sendAutomaticallyWhen: ai.lastAssistantMessageIsCompleteWithApprovalResponses, onError: (error) => errors.push(error),
    };
    const pages = [tab(it, options), tab(it, options)];
    await pages[0].chat.sendMessage({ text: "remove" });
    for (const page of pages) await page.shows(`remove | <approval-requested>${answered} | ready`);
    const { approval } = pages[0].chat.messages[1].parts.find((part) => part.approval);
    it.slow = true;
    for (const { chat } of pages) await chat.addToolApprovalResponse({ id: approval.id, approved: true });
    await until(() => it.requests === 3, "both requests");
    it.slow = false;
    const shown = `remove | <output-available>${WORDS}${answered}`;
    for (const page of [...pages, tab(it)]) await page.shows(`${shown} | ready`);
    assert.deepEqual([it.deletions, it.calls, it.requests, errors], [1, 2, 3, []]);
    for (const { chat } of pages) await chat.sendMessage({ text: "hi" });
    await until(() => it.calls === 4, "both devices to go on");
  });

  test("runs a tool once if a device approves it an hour later, after a restart", { skip }, async (t) => {
    const postgres = await startPostgres();
    t.after(postgres.stop);
    const own = await Gateways.start(1, [
      "--set", "storage.postgres.urlSecretRef={name: db, key: url}", "--set", "drain={deregister: 0s, window: 1s}",
      "--set", 'history.rules=[{channels: ["kept:*"], keep: 24h}, {channels: ["*"]}]',
    ], (dir) => {
      mkdirSync(`${dir}/db`);
      writeFileSync(`${dir}/db/url`, postgres.url);
      return withKey(dir);
    });
    t.after(() => own.stop());
    const [gateway] = own.list;
    const asking = `remove | <approval-requested>${answered} | ready`;
    const done = `remove | <output-available>${WORDS}${answered} | ready`;
    const approve = ({ chat }) =>
      chat.addToolApprovalResponse({ id: chat.messages[1].parts.find((part) => part.approval).approval.id, approved: true });

    const cases = [];
    for (const [name, want, error] of [
      ["kept:approved", done],
      ["kept:waiting", done],
      ["forgotten:approved", `remove | <approval-responded>${answered} | error`, /has expired/],
    ]) {
      const it = Object.assign(app(), { name, gateways: own, backend: new Backend({ url: `http://127.0.0.1:${gateway.client}`, key: KEY }) });
      const [phone, laptop] = [0, 1].map(() => tab(it, { sendAutomaticallyWhen: ai.lastAssistantMessageIsCompleteWithApprovalResponses }));
      await phone.chat.sendMessage({ text: "remove" });
      await laptop.shows(asking);
      laptop.net.set("down");
      if (name.endsWith("approved")) {
        await approve(phone);
        await phone.shows(done);
      }
      await phone.close();
      it.keysHaveExpired = true;
      cases.push({ it, laptop, want, error });
    }
    await own.end(gateway, "SIGTERM");
    own.run(gateway);
    await own.ready(gateway);

    for (const { it, laptop, want, error = /^$/ } of cases) {
      await approve(laptop);
      await until(() => laptop.chat.status === "submitted", "the approval");
      laptop.net.set("up");
      await laptop.shows(want);
      assert.match(laptop.chat.error?.message ?? "", error);
      assert.deepEqual([it.deletions, it.requests], [1, 2], it.name);
    }
  });

  test("works with the SDK's guide to subagents", async (t) => {
    const guide = readFileSync(new URL("../node_modules/ai/docs/03-agents/06-subagents.mdx", import.meta.url), "utf8");
    const code = (heading) => guide.split(`# ${heading}\n`)[1].match(/^```ts.*?\n(.*?)^```/ms)[1];
    // Each finding repeats the subagent's whole message. Together, these versions exceed the size of a turn.
    const findings = Array.from({ length: 50 }, (_, i) => `finding ${i} `.repeat(10));
    const it = app();
    let signal;
    const model = new MockLanguageModelV4({
      doGenerate: { ...finish("stop"), content: [{ type: "text", text: findings.join("") }], warnings: [] },
      doStream: ({ prompt, tools, abortSignal }) => ({ stream: ReadableStream.from((async function* () {
        const [{ role, content }, toolName] = [prompt.at(-1), tools[0].name];
        if (role === "user") {
          yield* [{ type: "tool-call", toolCallId: `call-${prompt.length}`, toolName, input: '{"task":"birds"}' }, finish("tool-calls")];
          return;
        }
        yield* toolName === "research" ? says(`Read ${content[0].output.value.length} characters`) : says(...findings);
        signal = abortSignal;
        await until(() => !it.held || abortSignal.aborted, "the subagent to go on");
        yield finish("stop");
      })()) }),
    });
    const read = { inputSchema: z.object({}), execute: () => "a file" };
    const { mainAgent, researchSubagent } = run(`${code("Basic Subagent Without Streaming")} export { mainAgent, researchSubagent };`,
      { __PROVIDER_IMPORT__: null, __MODEL__: model, readFileTool: read, searchTool: read }, { ai });
    const { researchTool } = run(`export ${code("Controlling What the Model Sees")}`, { ...ai, z, researchSubagent });

    let agent;
    const respond = async ({ messages }, abortSignal) => {
      const prompt = await ai.convertToModelMessages(messages, { tools: agent.tools, ignoreIncompleteToolCalls: true });
      return ai.toUIMessageStream({ stream: (await agent.stream({ prompt, abortSignal })).stream });
    };
    it.route = async (_, request) => {
      const body = JSON.parse(request.body);
      const answer = await backend.open(it.name, { type: "turn", payload: body.turn }, { idempotencyKey: body.turn.key });
      const piped = answer.pipe(await respond(body, answer.signal));
      ends.push(() => piped);
      return Response.json({ mid: answer.mid });
    };
    const partsOf = ({ messages }) => JSON.parse(JSON.stringify(messages.map(({ parts }) => parts)));
    const summary = `why | <output-available>Read ${findings.join("").length} characters (done)`;
    for (agent of [mainAgent, new ai.ToolLoopAgent({ model, tools: { research: researchTool } })]) {
      it.name = app().name;
      const [other, asker, original] = [tab(it), tab(it), sdkChat({ transport: { sendMessages: respond } })];
      for (const chat of [asker.chat, original]) await chat.sendMessage({ text: "why" });
      for (const page of [asker, other, tab(it)]) {
        await page.shows(`${summary} | ready`);
        assert.deepEqual(partsOf(page.chat), partsOf(original));
      }
    }

    // The guide's page shows the progress on another device, whose stop reaches the subagent.
    Object.assign(it, { name: app().name, held: true });
    const [other, asker] = [tab(it), tab(it)];
    const { Chat } = run(code("Render Messages and Subagent Output"), {}, { "@ai-sdk/react": { useChat: () => other.chat } });
    t.mock.method(console, "error", () => {}); // React warns that the page lacks a key
    void asker.chat.sendMessage({ text: "why" });
    await until(() => require("react-dom/server").renderToString(Chat()).includes(findings.join("")), "the progress");
    assert.equal(other.chat.messages[1].parts.at(-1).preliminary, true);
    await other.chat.stop();
    await until(() => signal.aborted, "the subagent to stop");
    it.held = false;
    await other.chat.sendMessage({ text: "why" });
    for (const page of [asker, other]) await page.shows(`why | <output-available> (stopped) | ${summary} | ready`);
  });

  test("ends as failed after an error chunk, and shows its text", async () => {
    const it = Object.assign(app(), { held: true });
    const errors = [];
    const [other, asker] = [tab(it), tab(it, { onError: ({ message }) => errors.push(message) })];
    void asker.chat.sendMessage({ text: "report" });
    await other.shows("report | one two (open) | streaming");
    it.held = false;
    for (const page of [asker, other, tab(it)]) {
      await page.shows(`report | ${WORDS} (failed) | error`);
      assert.equal(page.chat.error.message, "overloaded");
    }
    assert.deepEqual(errors, ["overloaded"]);
    await other.chat.sendMessage({ text: "hi" });
    for (const page of [asker, other]) await page.shows(`report | ${WORDS} (failed) | hi | ${answered} | ready`);
  });

  test("works with the SDK's guides to metadata with a schema, and to timeouts", async () => {
    const schema = z.strictObject({ model: z.string() }).optional();
    const it = Object.assign(app(), { messageMetadata: () => ({ model: "mock" }) });
    const { chat } = tab(it, { messageMetadataSchema: schema });
    await chat.sendMessage({ text: "hi" });
    Object.assign(it, { held: true, timeout: 50 });
    await chat.sendMessage({ text: "slowly" });
    await ai.validateUIMessages({ messages: it.prompt, metadataSchema: schema });
    assert.deepEqual(
      [chat.status, it.prompt[1].metadata, chat.messages[1].metadata, chat.messages[3].metadata.state],
      ["ready", { model: "mock" }, { model: "mock", state: "done" }, "stopped"],
    );
  });

  test("shows failures, and goes on after them", async () => {
    const it = app();
    const [other, asker] = [tab(it), tab(it)];
    await asker.chat.sendMessage({ text: "1" });
    it.down = true;
    await asker.chat.sendMessage({ text: "2" });
    await asker.shows(`1 | ${answered} | 2 | error`);
    assert.match(asker.chat.error.message, /route is down/);
    it.down = false;
    await asker.chat.sendMessage({ text: "break" });
    for (const page of [asker, other]) {
      await until(() => page.chat.status === "error" && page.chat.messages.length === 5, "the model's error");
      page.chat.clearError();
      await until(() => page.chat.status === "ready", "the error to be cleared");
    }

    // A backend in another language writes plain text, and is killed.
    const message = { id: "q", role: "user", parts: [{ type: "text", text: "3" }] };
    await backend.publish(it.name, { type: "turn", payload: { message: { ...message, parts: [null] }, state: "done" } });
    const post = async (path, body) => (await fetch(`http://127.0.0.1:${gateways.list[0].client}/v1/channels/${it.name}${path}`, {
      method: "POST", headers: { authorization: `Bearer ${KEY}`, "content-type": "application/json" }, body: JSON.stringify(body),
    })).json();
    const payload = { message, after: other.chat.messages[1].id, request: "r" };
    const { mid } = await post("/open", { type: "turn", payload, leaseSeconds: 5 });
    await post(`/messages/${mid}/append`, { at: 0, items: ["so", " far", { type: "text-delta" }] });
    for (const page of [asker, other]) await page.shows(`1 | ${answered} | 3 | so far (lost) | error`);
    assert.match(asker.chat.error.message, /interrupted/);
    await other.chat.regenerate();
    for (const page of [asker, other]) await page.shows(`1 | ${answered} | 3 | ${answered} | ready`);
  });

  test("works as in docs/answers.md, with at most five changed lines of a page", async (t) => {
    const text = readFileSync(new URL("../../../docs/answers.md", import.meta.url), "utf8");
    const [[, diff], [, route]] = text.matchAll(/^```(?:diff|js)\n(.*?)^```/gms);
    assert.ok(diff.match(/^\+/gm).length <= 5 && diff.match(/^-/gm).length <= 5);
    const [it, writers] = [app(), []];
    const { POST } = run(route, {
      process: { env: { STARLING_URL: `http://127.0.0.1:${gateways.list[0].client}`, STARLING_KEY: KEY } },
      signedInUser: () => "ada", model: it.model,
    }, { ai, "next/server": { after: (writer) => writers.push(writer) } });
    const { fetch: real } = globalThis;
    t.mock.method(globalThis, "fetch", (url, init) =>
      (url === "/api/chat" ? POST(new Request("http://127.0.0.1/", init)) : real(url, init)));
    const client = new Starling(gateways.url, { member: "ada", WebSocket });
    ends.push(() => client.close());
    const { Chat } = run(diff.replace(/^-.*\n|^[+ ]/gm, ""), {}, { "@starling/client": { Starling: function () { return client; } } });

    const { Window } = await import("happy-dom");
    globalThis.window = new Window();
    globalThis.document = globalThis.window.document;
    ends.push(() => globalThis.window.close());
    const place = globalThis.document.createElement("div");
    const root = require("react-dom/client").createRoot(place);
    root.render(require("react").createElement(Chat, { id: "1", user: "ada" }));
    it.held = true;
    for (const shown of ["Ask", "Why?one twoStop"]) {
      await until(() => place.textContent === shown, shown);
      place.querySelector("button").click();
    }
    await until(() => place.textContent === "Why?one twoAsk" && it.aborts === 1, "the stop");
    root.unmount();

    const [message, other] = ["stored", "other"].map((id) => ({ id, role: "user", parts: [{ type: "text", text: id }] }));
    const body = JSON.stringify({ id: "2", messages: [other], turn: { message, request: "r", key: "r" } });
    it.held = false;
    await globalThis.fetch("/api/chat", { method: "POST", body });
    await until(() => it.calls === 2, "the model");
    assert.equal(it.model.doStreamCalls[1].prompt[0].content[0].text, "stored");
    await Promise.all(writers);
  });

  test("is a hook, whose answer goes on when it unmounts", async () => {
    const { Window } = await import("happy-dom");
    globalThis.window = new Window();
    globalThis.document = globalThis.window.document;
    ends.push(() => globalThis.window.close());
    const { createElement: h, StrictMode } = await import("react");
    const { createRoot } = await import("react-dom/client");
    const { StarlingProvider } = await import("@starling/client/react");
    const { useStarlingChat } = await import("@starling/client/ai-sdk");
    const it = app();
    const client = new Starling(gateways.url, { member: "ada", WebSocket });
    ends.push(() => client.close());
    let used;
    const Page = (props) => describeChat(used = useStarlingChat({
      channel: it.name, transport: new ai.DefaultChatTransport({ fetch: it.route }), ...props,
    }));
    const place = document.createElement("div");
    const root = createRoot(place);
    const shows = (want) => until(() => place.textContent === want, want);
    root.render(h(StrictMode, null, h(StarlingProvider, { client }, h(Page))));
    await shows("ready");
    it.held = true;
    void used.sendMessage({ text: "hi" });
    await shows("hi | one two (open) | streaming");
    root.render(null);
    await until(() => client.channel(it.name).state === "left", "the channel to be left");
    it.held = false;
    root.render(h(StrictMode, null, h(Page, { client })));
    await shows(`hi | ${answered} | ready`);
    root.unmount();
    assert.deepEqual([it.calls, it.aborts], [1, 0]);
  });

  test("says which permission is missing", async () => {
    const it = Object.assign(app(), { name: "unstoppable", held: true });
    const page = tab(it);
    void page.chat.sendMessage({ text: "hi" });
    await page.shows("hi | one two (open) | streaming");
    await page.chat.stop();
    assert.equal(page.chat.error.code, "forbidden");
    it.held = false;
    await page.shows(`hi | ${answered} | error`);

    const refused = Object.assign(app(), { name: "private" });
    const { chat } = tab(refused);
    await chat.sendMessage({ text: "hi" });
    assert.deepEqual([chat.status, chat.error?.code, refused.calls], ["error", "forbidden", 0]);
  });

  test("goes on after its open turn was deleted, and after all gateways have forgotten one", async () => {
    const it = Object.assign(app(), { lease: 5 });
    const pages = [tab(it), tab(it)];
    const ask = async () => {
      it.held = true;
      void pages[1].chat.sendMessage({ text: "hi" });
      for (const page of pages) await page.shows("hi | one two (open) | streaming");
    };
    await ask();
    await backend.deleteMessage(it.name, (await backend.history(it.name)).messages[0].mid);
    for (const page of pages) await page.shows("ready");

    await ask();
    await Promise.all(gateways.list.map((gateway) => gateways.end(gateway, "SIGKILL")));
    for (const gateway of gateways.list) gateways.run(gateway);
    for (const gateway of gateways.list) await gateways.ready(gateway);
    for (const page of pages) await page.shows("hi | one two (lost) | error");
    it.held = false;
    await pages[1].chat.regenerate();
    for (const page of pages) await page.shows(`hi | ${answered} | ready`);
  });
});
