// Builds a small manual with mistakes, below a path as on GitHub Pages.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, before, test } from "node:test";
import { REPOSITORY } from "./links.mjs";

const FILES = {
  "main.go": "",
  "docs/README.md":
    "# Manual\n\n## Start\n\n- [Chat](build-a-chat.md)\n  - [Vue](tutorial/vue.md)\n",
  "docs/build-a-chat.md": "# Chat\n\n## 2 rooms' `spec.pod`\n\n**Use**\n`{{ user }}` in user:{sub}\n",
  "docs/forgotten.md": "# Forgotten\n",
  "docs/tutorial/vue.md": `# Vue

Good: [a](../build-a-chat.md#2-rooms-specpod) [b](#vue) [c](../README.md#start) [d](../../main.go)

Broken: [a](gone.md) [b](../build-a-chat.md#gone) [c](#gone) [d](../../gone.go)
`,
};

const root = realpathSync(mkdtempSync(join(tmpdir(), "starling-docs-")));
const html = (page) => readFileSync(join(root, "bin/docs", page), "utf8");
let build;

before(() => {
  for (const [path, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  const env = { ...process.env, DOCS_ROOT: root, DOCS_BASE: "/starling/", NO_COLOR: "1" };
  build = spawnSync(join(import.meta.dirname, "run.sh"), ["build"], { env, encoding: "utf8" });
});
after(() => rmSync(root, { recursive: true }));

test("the build fails for an unlisted page, and for links to a missing page, anchor or file", () => {
  assert.equal(build.status, 1);
  assert.deepEqual(
    [...new Set(build.stderr.match(/^docs\/.*/gm))],
    [
      "docs/forgotten.md: must have its own line in docs/README.md",
      "docs/tutorial/vue.md: broken link: /starling/tutorial/gone.html",
      "docs/tutorial/vue.md: broken link: /starling/build-a-chat.html#gone",
      "docs/tutorial/vue.md: broken link: #gone",
      `docs/tutorial/vue.md: broken link: ${REPOSITORY}/blob/main/gone.go`,
    ],
    build.stderr,
  );
});

test("links to source files lead to the repository", () => {
  assert.ok(html("tutorial/vue.html").includes(`href="${REPOSITORY}/blob/main/main.go"`));
});

test("braces and line breaks are shown as on GitHub", () => {
  assert.ok(html("build-a-chat.html").includes("<strong>Use</strong> <code>{{ user }}</code> in user:{sub}"));
});
