// Presence across reconnects and moves, frame by frame.

import assert from "node:assert/strict";
import { beforeEach, test } from "node:test";
import { Presence, View } from "../build/channel/presence.js";

let presence;
let log;

beforeEach(() => {
  presence = new Presence();
  log = [];
  presence.on("join", (member) => log.push(`+${member}`));
  presence.on("leave", (member) => log.push(`-${member}`));
});

class Conn {
  view = new View();

  take(type, payload) {
    presence._changed(this.view, this.view._apply(type, payload));
    return this;
  }

  snapshot(members, more = {}) {
    return this.take("presence:snapshot", { members: [...members], memberCount: members.length, typing: [], ...more });
  }

  join(memberId) { return this.take("presence:join", { memberId }); }

  leave(memberId) { return this.take("presence:leave", { memberId }); }

  show() {
    presence._show(this.view);
    return this;
  }

  drop() { presence._drop(this.view); }
}

const members = () => [...presence].sort().join("");

test("the first snapshot causes no join events", () => {
  let changes = 0;
  presence.on("change", () => { changes += 1; });
  const conn = new Conn().snapshot("ab").show();
  assert.deepEqual([members(), log.join(""), changes], ["ab", "", 1]);
  conn.join("c").join("c").leave("a").leave("nobody");
  assert.deepEqual([members(), log.join(""), presence.size, changes], ["bc", "+c-a", 2, 3]);
  assert.ok(presence.has("b") && !presence.has("a"));
});

test("members is a new array after each change, and only then", () => {
  const conn = new Conn().snapshot("a").show();
  const before = presence.members;
  conn.leave("nobody");
  assert.equal(presence.members, before);
  conn.join("b");
  assert.notEqual(presence.members, before);
  assert.deepEqual(before, ["a"], "old arrays do not change");
});

test("a reconnect reports all differences", () => {
  const first = new Conn().snapshot("abc").show();
  first.drop();
  assert.equal(members(), "abc", "members stay while disconnected");
  new Conn().snapshot("bcd").show();
  assert.deepEqual([members(), log.sort().join("")], ["bcd", "+d-a"]);
});

test("a reconnect without changes causes no events", () => {
  let changes = 0;
  new Conn().snapshot("abc").show().drop();
  presence.on("change", () => { changes += 1; });
  new Conn().snapshot("cab").show();
  assert.equal(changes, 0);
});

test("members do not flicker if the new gateway lags behind", () => {
  const old = new Conn().snapshot("ab").show();
  old.join("c");
  const next = new Conn().snapshot("ab").show();
  assert.deepEqual(log, ["+c"], "c does not leave, although the new gateway does not know it yet");
  next.join("c");
  old.drop();
  assert.deepEqual([members(), log.join("")], ["abc", "+c"]);
});

test("changes that the new gateway knows first are reported once", () => {
  const old = new Conn().snapshot("abx").show();
  const next = new Conn().snapshot("abc").show();
  assert.deepEqual(log, []);
  old.join("c").leave("x");
  assert.equal(log.join(""), "+c-x");
  old.drop();
  next.join("d");
  assert.equal(log.join(""), "+c-x+d");
});

test("after a move, the new gateway's members apply", () => {
  const old = new Conn().snapshot("ab").show();
  const next = new Conn().snapshot("ac").show();
  old.leave("a");
  assert.deepEqual([members(), log.join("")], ["ab", ""]);
  old.drop();
  assert.deepEqual([members(), log.sort().join("")], ["ac", "+c-b"]);
  next.leave("c");
  assert.equal(members(), "a");
});

test("data is a new map after each change, and only then", () => {
  let changes = 0;
  const conn = new Conn().snapshot("ab", { data: { a: 1 } }).show();
  presence.on("change", () => { changes += 1; });
  const before = presence.data;
  assert.deepEqual([...before], [["a", 1]]);
  conn.take("typing", { memberId: "a", typing: true }).take("presence:update", { memberId: "unlisted", data: 1 });
  assert.deepEqual([presence.data, changes], [before, 0]);
  assert.equal(presence.data, before);
  conn.take("presence:update", { memberId: "b", data: { n: 2 } }).take("presence:join", { memberId: "c", data: 3 });
  assert.deepEqual([[...presence.data], changes], [[["a", 1], ["b", { n: 2 }], ["c", 3]], 2]);
  conn.take("presence:update", { memberId: "a", data: null }).leave("b");
  assert.deepEqual([[...presence.data], [...before], changes], [[["c", 3]], [["a", 1]], 4]);
  conn.drop();
  assert.equal(presence.data.get("c"), 3, "data stays while disconnected");
  new Conn().snapshot("ac").show();
  assert.equal(presence.data.size, 0);
});

test("truncated lists cause no false events", () => {
  const conn = new Conn().snapshot("ab", { memberCount: 5_000, truncated: true }).show();
  assert.deepEqual([presence.size, presence.truncated], [5_000, true]);
  conn.join("c").join("c").leave("unlisted").leave("a");
  assert.deepEqual(
    [members(), presence.size, log.join("")], ["bc", 4_999, "+c-unlisted-a"].map((v, i) => (i === 1 ? 4_999 : v)),
  );
  conn.drop();
  new Conn().snapshot("xy", { memberCount: 4_000, truncated: true }).show();
  new Conn().snapshot("xyz").show();
  assert.deepEqual([members(), presence.truncated, log.length], ["xyz", false, 3]);
});

test("counts only change the size", () => {
  const sizes = [];
  presence.on("change", () => sizes.push(presence.size));
  const conn = new Conn().snapshot("", { memberCount: 4_711, truncated: true }).show();
  conn.take("presence:count", { memberCount: 4_712 }).take("presence:count", { memberCount: 4_712 });
  assert.deepEqual([sizes, members(), presence.truncated], [[4_711, 4_712], "", true]);
});

test("leaving clears the members", () => {
  new Conn().snapshot("ab").show();
  presence._clear();
  assert.deepEqual([members(), presence.size], ["", 0]);
  new Conn().snapshot("abc").show();
  assert.deepEqual([members(), log.join("")], ["abc", ""]);
});

test("random moves end with the right members, and joins and leaves alternate", () => {
  let seed = 1;
  const random = (n) => (seed = (seed * 48_271) % 2_147_483_647) % n;
  for (let run = 0; run < 300; run += 1) {
    presence = new Presence();
    const shown = new Set();
    let began = false;
    presence.on("join", (m) => { assert.ok(!shown.has(m)); shown.add(m); });
    presence.on("leave", (m) => { assert.ok(shown.has(m)); shown.delete(m); });
    // Both gateways apply the same changes in order, but at different times.
    const truth = new Set("ab");
    const changes = [];
    const known = [0, 0];
    const state = (upTo) => changes.slice(0, upTo).reduce(
      (set, [m, is]) => { set[is ? "add" : "delete"](m); return set; }, new Set("ab"),
    );
    let conns = [];
    const open = () => {
      const at = random(2);
      known[at] = Math.max(known[at], conns.length > 0 ? known[at] : 0);
      const conn = new Conn();
      Object.assign(conn, { at, upTo: known[at] });
      conn.snapshot([...state(conn.upTo)].join("")).show();
      if (!began) for (const m of presence) shown.add(m);
      began = true;
      conns.push(conn);
    };
    const advance = (conn) => {
      if (conn.upTo >= changes.length) return;
      const [m, is] = changes[conn.upTo];
      conn.upTo += 1;
      known[conn.at] = Math.max(known[conn.at], conn.upTo);
      conn[is ? "join" : "leave"](m);
    };
    open();
    for (let step = 0; step < 40; step += 1) {
      const what = random(6);
      if (what <= 1) {
        const m = "abcd"[random(4)];
        changes.push([m, !truth.delete(m)]);
        if (changes.at(-1)[1]) truth.add(m);
      } else if (what === 2 && conns.length < 2) {
        open();
      } else if (what === 3 && conns.length > 1) {
        conns.shift().drop();
      } else if (conns.length > 0) {
        advance(conns[random(conns.length)]);
      }
    }
    while (conns.length > 1) conns.shift().drop();
    for (let i = 0; i < changes.length; i += 1) conns.forEach(advance);
    assert.deepEqual([...presence].sort(), [...truth].sort());
    assert.deepEqual([...shown].sort(), [...truth].sort());
  }
});

test("a snapshot on the current connection reports the differences", () => {
  new Conn().snapshot("ab").show().snapshot("bc");
  assert.deepEqual([members(), log.join("")], ["bc", "+c-a"]);
});

test("a connection without a complete list does not delay changes", () => {
  const conn = new Conn().snapshot("a").show();
  new Conn().snapshot("", { memberCount: 1 });
  conn.join("b");
  assert.deepEqual([members(), presence.truncated], ["ab", false]);
});

test("a truncated list ignores the other connection of a move", () => {
  const old = new Conn().snapshot("a");
  new Conn().snapshot("a", { truncated: true }).show();
  old.join("b").drop();
  assert.deepEqual([members(), log], ["a", []]);
});

test("a member without data does not change the map", () => {
  const conn = new Conn().snapshot("a", { data: { a: 1 } }).show();
  const { data } = presence;
  conn.join("b").leave("b");
  assert.equal(presence.data, data);
});
