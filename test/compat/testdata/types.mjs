// Type-checks the code blocks of a release's pages without running them. It runs in the release's test/manual, after
// its run.sh has installed the packages.
//
//   types.mjs PAGE...

import assert from "node:assert/strict";

const { Project } = await import(`${process.cwd()}/javascript.mjs`);
const { blocksOf } = await import(`${process.cwd()}/pages.mjs`);

const scripts = process.argv.slice(2).flatMap((page) => blocksOf(page))
  .filter(({ language }) => ["js", "jsx", "ts", "tsx", "vue", "diff"].includes(language));
const errors = await new Project().check(scripts);
// The release's own test leaves these to other tests, or to nobody.
const checked = scripts.filter(({ mark }) => !/^(tested in|not tested)/.test(mark));
assert.ok(checked.length > 50, `only ${checked.length} blocks`);
assert.deepEqual(checked.flatMap((block) => errors.get(block)), []);
