import assert from "node:assert/strict";
import { test } from "node:test";
import { english } from "../dist/labels.js";
import { guardOption } from "../dist/state/guard.js";

/** Returns an option as the components get it, and the sources that have been reported. */
function guard(name, value) {
  const reported = [];
  return [guardOption((_, source) => reported.push(source), name, value), reported];
}

const fail = () => { throw new Error("failed"); };
const circular = {};
circular.self = circular;

test("a function that throws, rejects or returns nonsense is reported, and has no result", async () => {
  const nonsense = {
    person: [5, "Ann", [], { name: {} }], room: ["Launch", { title: 5 }, Promise.resolve({})], fileUrl: [5, {}],
    findPeople: [undefined, { error: "500" }, [null], [{ id: "a" }], [{ id: {}, name: "A" }]],
    linkTo: [{}, Promise.resolve("/")], payloadFields: ["a", [], circular, { n: 1n }], onSent: [], onDiscardFile: [],
  };
  for (const [name, results] of Object.entries(nonsense)) {
    for (const own of [fail, async () => fail(), ...results.map((result) => () => result)]) {
      const [guarded, reported] = guard(name, own);
      assert.equal(await Promise.resolve(guarded()).catch(() => undefined), undefined, name);
      assert.deepEqual(reported, [name]);
    }
  }
});

test("an option of the wrong kind is reported, and left out", () => {
  for (const [name, value] of [["person", "Ann"], ["upload", true], ["locale", "no such"], ["mentionable", {}]]) {
    assert.deepEqual(guard(name, value), [undefined, [name]]);
  }
});

test("ordinary results pass, also from another library's promise", async () => {
  // oxlint-disable-next-line unicorn/no-thenable -- as query builders return
  const [findPeople, reported] = guard("findPeople", () => ({ then: (resolve) => resolve([{ id: 7, name: "Kim", avatar: null }]) }));
  assert.deepEqual([await findPeople(), reported], [[{ id: "7", name: "Kim", avatar: undefined }], []]);
  assert.equal(guard("person", () => null)[0](), undefined);
  assert.deepEqual(guard("locale", "pt_br"), ["pt-BR", []]);
});

test("a label that fails is replaced by the English one", () => {
  const [labels, reported] = guard("labels", { send: "Senden", save: {}, here: "hier", others: fail, unread: () => 5, rooms: "" });
  assert.deepEqual(
    [labels.send, labels.rooms, labels.save, labels.here(2), labels.others(2), labels.unread(2)],
    ["Senden", "", english.save, "2 here", "2 others", "2 unread"]);
  assert.deepEqual(reported.sort(), ["labels.here", "labels.others", "labels.save", "labels.unread"]);
});
