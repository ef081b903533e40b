// Writes AI chats, or prints them as a page shows them, with the packages of the current folder.
//
//   ADDRESS KEY TOKEN write PYTHON
//   ADDRESS KEY TOKEN show

import { execFile } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { Starling } from "@starling/client";
import { StarlingChat } from "@starling/client/ai";
import { Backend } from "@starling/client/backend";
import { convertToModelMessages, DefaultChatTransport, streamText, toUIMessageStream } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { z } from "zod";

const [address, key, token, command, python] = process.argv.slice(1);
const url = `http://${address}`;
const backend = new Backend({ url, key });
const client = new Starling(`ws://${address}/ws`, { getToken: () => token });

async function until(condition) {
  const deadline = Date.now() + 60_000;
  while (!condition()) {
    if (Date.now() > deadline) throw new Error(`timed out: ${condition}`);
    await sleep(20);
  }
}

/** Answers as the question says: with a tool call, an error, a pause until it is stopped, or text. */
async function* generate({ prompt, abortSignal }) {
  const { role, content } = prompt.at(-1);
  const question = role === "user" ? content[0].text : "";
  const usesTool = question === "locate" || question === "remove";
  yield { type: "reasoning-start", id: "r" };
  yield { type: "reasoning-delta", id: "r", delta: "thinking" };
  yield { type: "reasoning-end", id: "r" };
  if (usesTool) {
    yield { type: "tool-input-start", id: question, toolName: question };
    for (const delta of ['{"what":', '"nest"}']) yield { type: "tool-input-delta", id: question, delta };
    yield { type: "tool-input-end", id: question };
    yield { type: "tool-call", toolCallId: question, toolName: question, input: '{"what":"nest"}' };
  }
  yield { type: "text-start", id: "t" };
  for (const delta of ["it's ", '"ü" ', "🐦"]) yield { type: "text-delta", id: "t", delta };
  if (question === "wait") await until(() => abortSignal.aborted);
  if (question === "fail") yield { type: "error", error: new Error("overloaded") };
  yield { type: "text-end", id: "t" };
  const usage = { inputTokens: { total: 1 }, outputTokens: { total: 1 } };
  yield { type: "finish", finishReason: { unified: usesTool ? "tool-calls" : "stop" }, usage };
}

async function answerInJavaScript(channel, { messages, turn }) {
  const answer = await backend.open(channel, { type: "turn", from: "ann", payload: turn }, { idempotencyKey: turn.key });
  const inputSchema = z.object({ what: z.string() });
  const { stream } = streamText({
    model: new MockLanguageModelV4({ doStream: async (call) => ({ stream: ReadableStream.from(generate(call)) }) }),
    tools: { locate: { inputSchema }, remove: { inputSchema, execute: () => "removed" } },
    toolApproval: { remove: "user-approval" },
    messages: await convertToModelMessages(messages), abortSignal: answer.signal, onError: () => {},
  });
  answer.pipe(toUIMessageStream({ stream, onError: ({ message }) => message })).catch(() => {});
}

const PYTHON = `
import json, sys
from starling_backend import Backend
url, key, channel, turn = *sys.argv[1:4], json.loads(sys.argv[4])
with Backend(url, key) as backend:
    with backend.open(channel, type="turn", member="ann", payload=turn, idempotency_key=turn["key"]) as answer:
        for chunk in ["plain ", "text", {"type": "data-weather", "data": {"degrees": 3}}]:
            answer.add(chunk)
`;

const answerInPython = (channel, { turn }) => promisify(execFile)(
  python, ["-B", "-c", PYTHON, url, key, channel, JSON.stringify(turn)], { cwd: "../python/src" },
);

/** Begins an answer, and is gone. */
async function abandon(channel, { turn }) {
  const post = (path, body) => fetch(`${url}/v1/channels/${channel}${path}`, {
    method: "POST", body: JSON.stringify(body),
    headers: { "Authorization": `Bearer ${key}`, "Content-Type": "application/json" },
  });
  const { mid } = await (await post("/open", { type: "turn", from: "ann", payload: turn, leaseSeconds: 5 })).json();
  await post(`/messages/${mid}/append`, { at: 0, items: ["half an"] });
}

const ask = (...texts) => async (chat) => {
  for (const text of texts) await chat.sendMessage({ text });
};

const chats = {
  text: [answerInJavaScript, ask("first", "second")],
  failed: [answerInJavaScript, ask("fail")],
  python: [answerInPython, ask("first", "second")],
  lost: [abandon, ask("first")],
  regenerated: [answerInJavaScript, async (chat) => {
    await ask("first", "second")(chat);
    await chat.regenerate();
  }],
  edited: [answerInJavaScript, async (chat) => {
    await ask("first", "second", "third")(chat);
    await chat.sendMessage({ text: "better", messageId: chat.messages[2].id });
  }],
  tools: [answerInJavaScript, async (chat) => {
    await ask("locate")(chat);
    await chat.addToolOutput({ tool: "locate", toolCallId: "locate", output: "in the tree" });
    await chat.sendMessage();
    await ask("remove")(chat);
    const { approval } = chat.messages.at(-1).parts.find((part) => part.approval);
    await chat.addToolApprovalResponse({ id: approval.id, approved: true });
    await chat.sendMessage();
  }],
  stopped: [answerInJavaScript, async (chat) => {
    const asked = ask("wait")(chat);
    await until(() => JSON.stringify(chat.messages).includes("🐦"));
    await chat.stop();
    await asked;
  }],
};

const shown = {};
for (const [name, [answer, talk]] of Object.entries(chats)) {
  const channel = client.channel(`kept:ai:${name}`);
  const route = async (_, { body }) => {
    await answer(channel.name, JSON.parse(body));
    return Response.json({});
  };
  const chat = new StarlingChat(channel, { transport: new DefaultChatTransport({ fetch: route }) });
  await channel.join({ presence: "none" });
  if (command === "write") await talk(chat);
  await until(() => !chat.loading && chat.messages.at(-1)?.metadata?.state && /ready|error/.test(chat.status));
  await sleep(0); // the SDK reads the stored answers in promises
  shown[name] = { status: chat.status, messages: chat.messages };
  chat.close();
}
await client.close();
console.log(JSON.stringify(shown));
