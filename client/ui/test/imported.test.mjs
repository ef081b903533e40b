// "starling import" writes Markdown for this parser. Its own tests check that it writes these texts.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { parse } from "../dist/text/blocks.js";
import { finderOf } from "../dist/text/mentions.js";

const EXAMPLES = new URL("../../../cmd/internal/importer/slack/testdata/markup.json", import.meta.url);

function show(node, parent) {
  if (typeof node === "string") return node;
  const inside = (node.blocks ?? node.children)?.map((child) => show(child, node)).join("") ?? node.text;
  if (node.type === "paragraph" || node.type === parent?.type) return inside;
  const tag = { link: "a", quote: "blockquote", fence: "pre" }[node.type] ?? node.type;
  return `<${tag}${node.href ? ` ${node.href}` : ""}>${inside}</${tag}>`;
}

test("messages from Slack look as they did there", () => {
  for (const { markdown, shows } of JSON.parse(readFileSync(EXAMPLES, "utf8"))) {
    const blocks = parse(markdown, { personAt: finderOf([{ id: "ann", name: "Ann Meyer" }]) });
    assert.equal(blocks.map((block) => show(block)).join("").replaceAll("\u2060", ""), shows);
  }
});
