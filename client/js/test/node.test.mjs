// Node has a sessionStorage, a localStorage and locks, too. On a server, all users would share them.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { test } from "node:test";
import { promisify } from "node:util";
import { Gateways } from "./lib/gateways.mjs";

const PROGRAM = `
  import { Starling } from "@starling/client";
  import { StarlingChat } from "@starling/client/ai";
  import { MessageList } from "@starling/client/messages";

  const client = new Starling(process.argv[1], { member: "ada" });
  const [room, assistant] = [client.channel("room"), client.channel("assistant")];
  await Promise.all([room.join(), assistant.join()]);
  const list = new MessageList(room);
  list.send("message", { text: "Hello" });
  await room.publish("message", { text: "Anybody?" });

  const { promise: asked, resolve: ask } = Promise.withResolvers();
  const chat = new StarlingChat(assistant, { transport: { sendMessages: () => new Promise(ask) } });
  chat.sendMessage({ text: "A private question" }).catch(() => {});
  await asked;
  console.log(JSON.stringify(Object.keys(sessionStorage)));
  await client.close();
`;

test("in Node, a client prints no warning, stores nothing, and lets the process end once it is closed", async (t) => {
  const gateways = await Gateways.start(1, ["--set", 'history.rules=[{channels: ["*"], messages: 10}]']);
  t.after(() => gateways.stop());
  const args = ["--input-type=module", "--eval", PROGRAM, gateways.url];
  const output = await promisify(execFile)(process.execPath, args, { cwd: import.meta.dirname, signal: t.signal });
  assert.deepEqual({ ...output }, { stdout: "[]\n", stderr: "" });
});
