// Replays the conversations in client/conversations, whose README describes the format.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { Inbox } from "@starling/client/inbox";
import { MessageList } from "@starling/client/messages";
import { simulate } from "./lib/simulation.mjs";

const FOLDER = new URL("../../conversations/", import.meta.url);
// A request must not have these fields unless the conversation does.
const STRICT = ["after", "follows", "ageMs", "channels"];

/** Fails unless got has what want has. values holds what the placeholders stand for. */
function match(want, got, values, name) {
  if (typeof want === "string" && want.startsWith("$")) {
    assert.notEqual(got, undefined, `${name} is missing`);
    if (!values.has(want)) assert.ok(name === "id" || ![...values.values()].includes(got), `${want} is not new`);
    else assert.equal(got, values.get(want), name);
    values.set(want, got);
  } else if (name === "ageMs" && want !== undefined) {
    assert.ok(got >= want && got <= want + 60_000, `ageMs is ${got}`);
  } else if (want?.constructor === Object) {
    for (const field of new Set([...Object.keys(want), ...STRICT])) match(want[field], got?.[field], values, field);
  } else {
    assert.deepEqual(got, want, `${name} is ${JSON.stringify(got)}`);
  }
}

/** Returns a chat program: its client and gateway, its actions by name, and what it shows. */
function program(t, needs) {
  let token = "token-1";
  let list, inbox;
  const failures = [];
  const simulation = simulate(t, { member: undefined, getToken: () => token });
  const { client, room } = simulation;
  const change = (mid, make) => make(list.items.find((item) => item.mid === mid)).catch((err) => failures.push(err));
  const actions = {
    "join": () => {
      list = new MessageList(room, { types: ["message"], ordered: needs.includes("outbox") });
      room.join({ presence: "none" });
    },
    "send": ({ text }) => list.send("message", { text }),
    "edit": ({ mid, text }) => change(mid, (item) => list.edit(item, { text })),
    "delete": ({ mid }) => change(mid, (item) => list.delete(item)),
    "read": () => list.markRead(),
    "open inbox": () => { inbox = new Inbox(client); },
    "sign in": (step) => { token = step.token; },
  };
  const stateOf = ({ status, unconfirmed }) => (
    status === "sending" ? status : unconfirmed ? "not confirmed" : "not sent");
  const views = {
    room: () => list.items.filter(({ mid, deleted }) => mid && !deleted).map(({ payload }) => payload.text),
    outbox: () => Object.fromEntries(
      list.items.filter(({ mid }) => !mid).map((item) => [item.payload.text, stateOf(item)]),
    ),
    firstUnread: () => list.firstUnread,
    inbox: () => inbox.entries.map(({ channel, unread }) => `${channel}: ${unread}`),
  };
  return { ...simulation, actions, views, failures };
}

async function replay(t, { needs = [] }, steps) {
  const { fake, conns, tick, actions, views, failures } = program(t, needs);
  const values = new Map();
  const ignored = ["ping", "leave", "unread"].filter((type) => !steps.some(({ client }) => client?.type === type));
  const requests = (conn) => conn.frames.filter(({ type }) => !ignored.includes(type));
  let opened = 0;
  fake.answers = new Set(["ping", "close"]);

  async function eventually(ms, get) {
    await tick();
    for (let left = ms; left > 0 && !get(); left -= 10) await tick(10);
    return get() ?? assert.fail(`nothing within ${ms} ms`);
  }

  function assertQuiet() {
    assert.deepEqual(conns.flatMap(requests), [], "unexpected requests");
    assert.equal(conns.length, opened, "an unexpected connection");
  }

  async function take({ on = opened, within = 1_000, ...step }) {
    const conn = conns[on - 1];
    if (step.do) {
      actions[step.do](step);
    } else if (step.connect) {
      const { token, query } = await eventually(within, () => conns[opened]);
      assert.equal(token, step.token ?? token);
      assert.equal(query.get("session"), conns[0].query.get("session"));
      assert.equal(query.get("answers"), "unordered");
      fake.answers.add("ping");
      opened += 1;
    } else if (step.client) {
      const find = () => conn.frames.find(({ type }) => type === step.client.type);
      if (step.maybe && !find()) return;
      const request = await eventually(within, find);
      conn.frames.splice(conn.frames.indexOf(request), 1);
      match(step.client, request, values);
    } else if (step.gateway) {
      assert.equal(conn.closed, null, "the client has closed the connection");
      conn.socket.send(JSON.stringify(step.gateway, (_, value) => values.get(value) ?? value));
    } else if (step.close) {
      conn.socket.close(step.close);
    } else if (step.closed) {
      await eventually(within, () => conns[step.closed - 1].closed);
      assert.deepEqual(conns[step.closed - 1].all("leave"), []);
    } else if (step.hang) {
      fake.answers.delete("ping");
    } else if (step.offline) {
      const { mock } = t.mock.method(fake, "accept", (socket) => socket.terminate());
      await tick(step.offline);
      mock.restore();
    } else if (step.wait) {
      await tick(step.wait);
      assertQuiet();
    } else {
      for (const [name, want] of Object.entries(step.see)) assert.deepEqual(views[name](), want);
    }
    await tick();
  }

  for (const [i, step] of steps.entries()) {
    await take(step).catch((cause) => { throw new Error(`line ${i + 2}: ${cause.message}`, { cause }); });
    if (!ignored.includes("unread")) continue;
    for (const conn of conns) {
      for (const request of conn.all("unread")) conn.reply(request, { unread: {}, read: {} });
      conn.frames = conn.frames.filter(({ type }) => type !== "unread");
    }
    await tick();
  }
  assertQuiet();
  assert.deepEqual(failures, []);
}

for (const name of readdirSync(FOLDER).filter((file) => file.endsWith(".jsonl"))) {
  const lines = readFileSync(new URL(name, FOLDER), "utf8").trim().split("\n");
  const [head, ...steps] = lines.map((line) => JSON.parse(line));
  test(`the client follows ${name} (${head.rules.join(", ")})`, (t) => replay(t, head, steps));
}
