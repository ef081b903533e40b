// Drives the SDK's own chat and ours with the same random script. SEED=7 runs one script, and SEEDS=100 more.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { Backend } from "@starling/client/backend";
import { ai, device, sdkChat } from "./lib/ai.mjs";
import { Gateways, KEY, withKey } from "./lib/gateways.mjs";
import { answer, dice } from "./lib/script.mjs";
import { PATIENCE_MS, until } from "./lib/until.mjs";

const { SEED, SEEDS, PATIENCE = PATIENCE_MS } = process.env;
/** Scripts 13, 21 and 35 have found differences that the first ones miss. */
const USUAL = [0, 1, 2, 13, 21, 35];
const STEPS = 14;
const STATES = ["open", "done", "stopped", "failed", "lost"];

/** What may differ, by the first cell of its row in docs/answers.md. Each removes it from a list of messages. */
const ALLOWED = {
  "`metadata.state` of an answer": withoutStates,
  "an answer that ends before its first chunk": withoutBlanks,
  "`id` of an answer": withoutIds,
  "`step-start` in `parts`": withoutEmptySteps,
};
/** In this state, other devices are not compared. */
const UNSENT = "what is not sent yet";
/** The script avoids this after the continuation of an earlier answer has failed. */
const RETRY = "`sendMessage()` without a message";

function withoutStates(messages) {
  return messages.map((message) => {
    const { state, ...others } = message.metadata ?? {};
    return STATES.includes(state) ? { ...message, metadata: Object.keys(others).length > 0 ? others : undefined } : message;
  });
}

function withoutBlanks(messages) {
  return messages.filter(({ id, parts, metadata }) => id.startsWith("given") || parts.length > 0 || metadata);
}

function withoutEmptySteps(messages) {
  const isStart = (part) => (part?.type ?? "step-start") === "step-start";
  return messages.map(({ parts, ...rest }) => ({ ...rest, parts: parts.filter((part, i) => !isStart(part) || !isStart(parts[i + 1])) }));
}

function withoutIds(messages) {
  return messages.map((message) => (message.role === "assistant" && !message.id.startsWith("given") ? { ...message, id: "" } : message));
}

const json = (value) => JSON.parse(JSON.stringify(value));
const shown = ({ messages, status, error }) =>
  json({ messages: Object.values(ALLOWED).reduce((list, allow) => allow(list), messages), status, error: error?.message });

/** The chunks that the scripts have given to a writer, by seed. */
const written = new Map();

/** A route that follows the script. It pauses each answer halfway, until `resume`. */
function route(seed, write) {
  const it = { requests: [], isDown: false, resume: undefined };
  it.fetch = async (_, { body }) => {
    if (it.isDown) return new Response("the route is down", { status: 500 });
    const request = JSON.parse(body);
    const { messages, messageId, trigger } = request;
    const named = messages.find(({ id }) => id === messageId) ?? messages.at(-1);
    it.isEarlier = trigger === "submit-message" && named !== messages.at(-1);
    const d = dice(1_000 * seed + it.requests.push({ trigger, messages: withoutEmptySteps(withoutIds(messages)) }));
    const chunks = answer(`r${it.requests.length}`, trigger === "submit-message" && named.role === "assistant" && named, d);
    const first = chunks.splice(0, d.below(chunks.length));
    return write(request, (async function* () {
      yield* first;
      const goesOn = await new Promise((resume) => { it.resume = resume; });
      if (goesOn) yield* chunks;
    })());
  };
  return it;
}

/** Returns a random action for the SDK's messages. It takes a chat, and its own messages in the same order. */
function choose(messages, name, d, { mustAsk, mayContinue }) {
  const indexes = (role) => messages.flatMap((message, index) => (message.role === role ? [index] : []));
  const inState = (wanted) => messages.flatMap(({ parts }) => parts).filter(({ state }) => state === wanted);
  const [question, reply] = [d.pick(indexes("user")), d.pick(indexes("assistant"))];
  const [call, asking, isYes] = [d.pick(inState("input-available")), d.pick(inState("approval-requested")), d.oneIn(2)];
  const ask = ["ask", (chat) => chat.sendMessage({ id: name, parts: [{ type: "text", text: name }], metadata: isYes ? { name } : undefined })];
  const output = isYes ? { output: name } : { state: "output-error", errorText: name };
  const results = [
    call && ["output", (chat) => chat.addToolOutput({ tool: "tool", toolCallId: call.toolCallId, ...output })],
    asking && ["approve", (chat) => chat.addToolApprovalResponse({ id: asking.approval.id, approved: isYes, reason: name })],
  ];
  return d.pick([
    ask, ask, ask, ...(mustAsk ? [] : [...results, ...results]),
    question >= 0 && ["edit", (chat, own) => chat.sendMessage({ text: name, messageId: own[question].id })],
    reply >= 0 && ["regenerate one", (chat, own) => chat.regenerate({ messageId: own[reply].id })],
    question >= 0 && ["regenerate", (chat) => chat.regenerate()],
    question >= 0 && !mustAsk && mayContinue && ["continue", (chat) => chat.sendMessage()],
  ].filter(Boolean));
}

describe("the SDK's chat and ours", { concurrency: 4 }, () => {
  let gateways, backend;
  before(async () => {
    gateways = await Gateways.start(1, ["--set", 'history.rules=[{channels: ["*"], bytes: 4194304}]',
      "--set", "capacity={messageBytes: 524288, sendQueueBytes: 2097152}"], withKey);
    backend = new Backend({ url: `http://127.0.0.1:${gateways.list[0].client}`, key: KEY });
  });
  after(() => gateways.stop());

  test("only differ as docs/answers.md says", () => {
    const page = readFileSync(new URL("../../../docs/answers.md", import.meta.url), "utf8");
    assert.deepEqual([...Object.keys(ALLOWED), UNSENT, RETRY].filter((row) => !page.includes(`\n| ${row} | `)), []);
  });

  for (const seed of SEED ? [Number(SEED)] : SEEDS ? Array(Number(SEEDS)).keys() : USUAL) {
    test(`agree after each step of script ${seed}`, (t) => compare(seed, t));
  }

  async function compare(seed, t) {
    const [d, name, steps, writers] = [dice(seed), `ai:${seed}`, [], []];
    written.set(seed, []);
    const theirs = route(seed, (_, chunks) => ai.createUIMessageStreamResponse({ stream: ReadableStream.from(chunks) }));
    const ours = route(seed, async ({ turn }, chunks) => {
      const writer = await backend.open(name, { type: "turn", from: "ada", payload: turn }, { idempotencyKey: turn.key });
      writers.push(writer);
      const noted = async function* () {
        for await (const chunk of chunks) {
          written.get(seed).push(chunk);
          yield chunk;
        }
      };
      writer.pipe(noted()).catch((error) => steps.push(`(writer: ${error.message})`));
      return Response.json({});
    });
    const isAutomatic = d.oneIn(2);
    const optionsFor = (it) => {
      it.calls = [];
      return {
        transport: new ai.DefaultChatTransport({ fetch: it.fetch }),
        // Without the limit, a route whose answers all have results would be asked forever.
        sendAutomaticallyWhen: (event) => isAutomatic && it.requests.length < it.limit
          && (ai.lastAssistantMessageIsCompleteWithToolCalls(event) || ai.lastAssistantMessageIsCompleteWithApprovalResponses(event)),
        onToolCall: ({ toolCall }) => void it.calls.push(toolCall.toolCallId),
        onData: ({ transient, data }) => transient && it.calls.push(data),
        onError: ({ message }) => it.calls.push(message),
        onFinish: ({ isAbort, isError, message }) => it.calls.push({ isAbort, isError, message: withoutEmptySteps(withoutIds([message])) }),
      };
    };
    const sdk = sdkChat(optionsFor(theirs));
    const devices = [device(gateways.url, name, optionsFor(ours)), device(gateways.url, name, optionsFor(ours))];
    t.after(() => Promise.all([...devices.map(({ close }) => close()), ...writers.map((writer) => writer.end().catch(() => {}))]));
    /** The device that has something which is not sent yet. */
    let unsent;
    let hasFailedEarlier = false;

    const agree = async (what, get, want) => {
      await until(() => isDeepStrictEqual(get(), want()), what, Number(PATIENCE))
        .catch(() => assert.fail(`${what} after ${steps.join(", ")}\n${difference(get(), want())}`));
    };
    const check = async (actor) => {
      const want = () => shown(sdk);
      await agree("the device that has acted", () => shown(actor.chat), want);
      await agree("the requests", () => json(ours.requests), () => json(theirs.requests));
      await agree("the callbacks", () => json(ours.calls), () => json(theirs.calls));
      for (const other of unsent ? [] : devices.filter(({ net }) => net.isUp)) {
        await agree("the other device", () => shown(other.chat), want);
      }
      // It only watches, because the tab that it stands for goes on.
      const reloaded = device(gateways.url, name, { stored: new Map(actor.stored) });
      const parts = (chat) => (unsent ? shown(chat).messages : shown(chat));
      await agree("a reloaded tab", () => !reloaded.chat.loading && parts(reloaded.chat), () => parts(sdk)).finally(reloaded.close);
    };
    /** Waits until the SDK has read all that its route has written. */
    const calm = async () => {
      for (let seen; seen !== (seen = JSON.stringify([shown(sdk), theirs.requests.length]));) await new Promise((resume) => setTimeout(resume, 20));
      await until(() => theirs.resume ?? !["submitted", "streaming"].includes(sdk.status), "the SDK");
    };

    for (let step = 0; step < STEPS; step++) {
      const [kind, act] = choose(sdk.messages, `q${step}`, d, {
        mustAsk: unsent && sdk.messages.at(-1).role === "user", mayContinue: !hasFailedEarlier,
      });
      const [first, second] = devices;
      const actor = unsent ?? (second.net.isUp || kind === "ask" ? d.pick(devices) : first);
      const count = theirs.requests.length;
      ours.isDown = theirs.isDown = d.oneIn(8);
      ours.limit = theirs.limit = count + 3;
      steps.push(`${kind} on ${devices.indexOf(actor)}${actor.net.isUp ? "" : " offline"}${ours.isDown ? " without a route" : ""}`);
      const done = [act(sdk, sdk.messages), act(actor.chat, withoutBlanks(withoutStates(actor.chat.messages)))];
      actor.net.set("up");
      await calm();
      unsent = theirs.requests.length > count ? undefined : actor;
      for (; theirs.resume; await calm()) {
        await until(() => ours.resume, `our route after ${steps.join(", ")}`, Number(PATIENCE));
        await check(actor);
        const stopper = d.oneIn(5) && d.pick(devices.filter(({ net }) => net.isUp));
        const resumes = [theirs.resume, ours.resume];
        theirs.resume = ours.resume = undefined;
        steps.push(stopper ? `stop on ${devices.indexOf(stopper)}` : "end");
        if (stopper) await stop(sdk, stopper.chat, writers.at(-1));
        for (const resume of resumes) resume(!stopper);
      }
      let isDone = false;
      void Promise.all(done).then(() => { isDone = true; });
      await agree("the call", () => ({ isDone }), () => ({ isDone: true }));
      await check(actor);
      hasFailedEarlier ||= theirs.isEarlier && sdk.status === "error";
      if (actor !== second && d.oneIn(3)) second.net.set(second.net.isUp ? "down" : "up");
      await until(() => second.net.isUp === (second.channel.state === "joined"), "the second device");
      if (second.net.isUp && !unsent) await check(actor);
    }
  }

  /** Stops both chats, and waits until the writer has had its last word. */
  async function stop(sdk, chat, writer) {
    await Promise.all([sdk.stop(), chat.stop()]);
    await writer.end("stopped");
  }
});

test("the usual scripts have every type of chunk in the SDK's schema", async (t) => {
  if (!USUAL.every((seed) => written.has(seed))) return t.skip("not all of them have run");
  // The schema has no list of its types, but its error has one entry for each. That of data parts names none.
  const { error } = await ai.uiMessageChunkSchema().validate({ type: "unknown" });
  const types = error.issues[0].errors.map((issues) => issues.find(({ path }) => path[0] === "type").values?.[0] ?? "data-");
  const seen = USUAL.flatMap((seed) => written.get(seed)).map(({ type }) => type.replace(/^data-.*/, "data-"));
  assert.deepEqual([...new Set(seen)].sort(), types.sort());
});

/** Shows where two values first differ, because messages are long. */
function difference(got, want) {
  const [a, b] = [got, want].map((value) => JSON.stringify(value, (_, each) =>
    (each?.constructor === Object ? Object.fromEntries(Object.entries(each).sort(([x], [y]) => x.localeCompare(y))) : each))
    .replace(/(\d)\1{99,}/g, "$1…"));
  const at = Math.max(0, a.split("").findIndex((char, index) => char !== b[index]) - 150);
  return `got:  ${a.slice(at, at + 400)}\nwant: ${b.slice(at, at + 400)}`;
}
