// The npm package in an empty project, with ESM, CommonJS and TypeScript.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";

const ROOT = fileURLToPath(new URL("../", import.meta.url));
const MODULES = join(ROOT, "node_modules");
let project;
let files;
let archive;

const run = (command, args, cwd = project) => execFileSync(
  command, args, { cwd, encoding: "utf8", stdio: ["ignore", "pipe", "pipe"] },
);

before(() => {
  project = mkdtempSync(join(tmpdir(), "starling-pack-"));
  const [packed] = JSON.parse(run("npm", ["pack", "--json", "--ignore-scripts", "--pack-destination", project], ROOT));
  files = packed.files.map(({ path }) => path);
  archive = join(project, packed.filename);
  writeFileSync(join(project, "package.json"), "{}");
  // It has no dependencies, so this works offline.
  run("npm", ["install", "--offline", "--no-audit", "--no-fund", "--ignore-scripts", archive]);
});
after(() => rmSync(project, { recursive: true, force: true }));

test("it contains the right files", () => {
  for (const path of [
    "LICENSE", "README.md", "package.json",
    "dist/esm/index.js", "dist/cjs/react.js", "dist/cjs/react.d.ts", "dist/starling.min.js",
  ]) {
    assert.ok(files.includes(path), `${path} is missing in ${files}`);
  }
  assert.deepEqual(files.filter((path) => !/^(dist\/|LICENSE$|README\.md$|package\.json$)/.test(path)), []);
});

test("it has no dependencies", () => {
  assert.deepEqual(Object.keys(JSON.parse(readFileSync(join(ROOT, "package.json"))).dependencies ?? {}), []);
});

test("it installs beside any version of the libraries that its entries use", () => {
  const app = join(project, "app");
  const libraries = Object.entries({ ai: "6.0.0", react: "17.0.2", vue: "2.7.16" }).map(([name, version]) => {
    mkdirSync(join(app, name), { recursive: true });
    writeFileSync(join(app, name, "package.json"), JSON.stringify({ name, version }));
    return `./${name}`;
  });
  writeFileSync(join(app, "package.json"), "{}");
  for (const packages of [libraries, [archive]]) {
    run("npm", ["install", "--offline", "--no-audit", "--no-fund", "--no-legacy-peer-deps", ...packages], app);
  }
  assert.ok(existsSync(join(app, "node_modules/@starling/client/dist")));
});

const USE = `
  const client = new Starling("wss://example.com/ws", { member: "ada", WebSocket: class {} });
  console.log(
    client.status.phase, client.channel("room").state, new RefusedError({ code: "forbidden" }) instanceof StarlingError,
  );
`;

for (const [name, file, load] of [
  ["ESM", "use.mjs", (entry) => `import { RefusedError, Starling, StarlingError } from "${entry}";`],
  ["CommonJS", "use.cjs", (entry) => `const { RefusedError, Starling, StarlingError } = require("${entry}");`],
]) {
  test(`it works with ${name}`, () => {
    for (const entry of ["@starling/client", "@starling/client/min"].slice(0, name === "ESM" ? 2 : 1)) {
      writeFileSync(join(project, file), load(entry) + USE);
      assert.equal(run(process.execPath, [file]), "idle left true\n");
    }
  });
}

const BACKEND = `import { Backend, signToken } from "@starling/client/backend";
  const backend = new Backend({ url: "https://example.com", key: "k", fetch: async () => Response.json({ mid: "m" }) });
  const token = await signToken("s".repeat(32), { sub: "ann" });
  console.log((await backend.publish("room", { type: "message" })).mid, token.split(".").length);`;

test("the entry for backends works, and imports nothing from Node", () => {
  assert.equal(run(process.execPath, ["--input-type=module", "--eval", BACKEND]), "m 3\n");
  assert.equal(run(process.execPath, ["--print", 'typeof require("@starling/client/backend").Backend']), "function\n");
  const code = readFileSync(join(project, "node_modules/@starling/client/dist/esm/backend.js"), "utf8");
  assert.doesNotMatch(code, /^import |\b(Buffer|process|require)\b/m);
});

test("it works when installed from a git URL", (t) => {
  const dir = mkdtempSync(join(tmpdir(), "starling-git-"));
  t.after(() => rmSync(dir, { recursive: true, force: true }));
  const repository = join(dir, "repository");
  cpSync(ROOT, join(repository, "client/js"), { recursive: true, filter: (path) => !path.endsWith("node_modules") });
  cpSync(join(ROOT, "../../package.json"), join(repository, "package.json"));
  const git = (...args) => run("git", ["-c", "user.name=test", "-c", "user.email=test@example.com", ...args], repository);
  git("init");
  git("add", ".");
  git("commit", "--no-gpg-sign", "--no-verify", "--message", "test");
  writeFileSync(join(dir, "package.json"), "{}");
  run("npm", ["install", "--prefer-offline", "--no-audit", "--no-fund", `git+file://${repository}`], dir);
  assert.equal(run(process.execPath, ["--input-type=module", "--eval", BACKEND], dir), "m 3\n");
  // The package.json at the top of the repository must lead to every entry.
  const { resolve } = createRequire(join(dir, "package.json"));
  for (const entry of Object.keys(JSON.parse(readFileSync(join(ROOT, "package.json"))).exports)) {
    assert.match(resolve(`@starling/client${entry.slice(1)}`), /client\/js\/dist\//);
  }
});

test("only the React entry needs React", () => {
  const use = `import("@starling/client/react")
    .then(({ useChannel }) => console.log(typeof useChannel), ({ code }) => console.log(code));`;
  writeFileSync(join(project, "react.mjs"), use);
  assert.equal(run(process.execPath, ["react.mjs"]), "ERR_MODULE_NOT_FOUND\n");
  symlinkSync(join(MODULES, "react"), join(project, "node_modules/react"));
  assert.equal(run(process.execPath, ["react.mjs"]), "function\n");
  writeFileSync(join(project, "react.cjs"), 'console.log(typeof require("@starling/client/react").usePresence);');
  assert.equal(run(process.execPath, ["react.cjs"]), "function\n");
});

for (const [name, ext, options] of [
  ["ESM", "mts", { module: "NodeNext", moduleResolution: "NodeNext" }],
  ["CommonJS", "cts", { module: "NodeNext", moduleResolution: "NodeNext" }],
  ["a bundler", "ts", { module: "ESNext", moduleResolution: "Bundler" }],
]) {
  test(`it has types for ${name}`, () => {
    for (const types of ["@types", "csstype", "vue", "@vue", "@babel"]) {
      rmSync(join(project, "node_modules", types), { recursive: true, force: true });
      symlinkSync(join(MODULES, types), join(project, "node_modules", types));
    }
    cpSync(join(ROOT, "test/types.ts"), join(project, `types.${ext}`));
    const common = { target: "ES2022", strict: true, noEmit: true, types: [], skipLibCheck: false };
    const config = { compilerOptions: { ...options, ...common }, files: [`types.${ext}`] };
    writeFileSync(join(project, "tsconfig.json"), JSON.stringify(config));
    try {
      run(process.execPath, [join(MODULES, "typescript/bin/tsc"), "-p", "."]);
    } catch (err) {
      assert.fail(err.stdout);
    }
  });
}
