// Type-checks and runs blocks of JavaScript, TypeScript and Vue.

import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { transformSync } from "esbuild";
import { compileScript, parse } from "vue/compiler-sfc";
import { blocksOf } from "./pages.mjs";
import { run } from "./run.mjs";

const here = fileURLToPath(new URL(".", import.meta.url));
const toJavaScript = (code, options) => transformSync(code, { loader: "tsx", jsx: "preserve", ...options }).code;

const app = readFileSync(join(here, "app.ts"), "utf8");
const declared = [...app.matchAll(/^export declare \w+ (\w+)/gm)].map(([, name]) => name);
const defined = /\bexport {([^}]*)};\n$/.exec(toJavaScript(app, { format: "esm" }))[1].match(/\w+(?=,|\n)/g);
const BROWSER = ["addEventListener", "document", "EventSource", "location", "navigator", "window"];

/** Returns those of some names that code uses without defining them. */
function free(code, names) {
  const define = Object.fromEntries(names.map((name) => [name, `FREE_${name}`]));
  return [...new Set(toJavaScript(code, { define }).match(/(?<=FREE_)\w+/g))];
}

/** Returns a block as a module that imports the names of the app, with its lines in their place. */
function moduleOf({ language, code }) {
  let script = code.replace(/"[./\w]*\/assets\/starling\.js"/, '"@starling/client"');
  if (language === "diff") script = script.replaceAll(/^(-.*|[+ ])/gm, "");
  if (language === "vue") {
    const { descriptor, errors } = parse(code);
    assert.deepEqual(errors, []);
    const unknown = compileScript(descriptor, { id: "block", inlineTemplate: true }).content.match(/(?<=_ctx\.)\w+/g);
    assert.equal(unknown, null, `the template uses names that the script lacks: ${unknown}`);
    const { content, loc } = descriptor.scriptSetup;
    script = "\n".repeat(loc.start.line - 1) + content;
  }
  return `import { ${free(script, [...defined, ...declared]).join(", ")} } from "../../../app.js"; ${script}`;
}

/** The tutorial's pages share their files. */
const isTutorial = ({ page }) => page === "docs/build-a-chat.md" || page.startsWith("docs/tutorial/");

/** Returns what a block needs that Node and the gateways lack, if anything. */
export function needs(block) {
  if (!["js", "ts"].includes(block.language)) return "a browser";
  if (block.file && isTutorial(block)) return "the other files"; // test/browser runs them together
  const packages = [...block.code.matchAll(/^import .*"(.+)";/gm)].map(([, name]) => name);
  return packages.find((name) => !/^(@starling\/client|node:|svelte\/store$)|\/assets\/starling\.js$/.test(name))
    ?? free(block.code, [...declared, ...BROWSER])[0];
}

/** A folder with blocks as files. It is in node_modules, so that they find the packages. */
export class Project {
  #folder = mkdtempSync(join(here, "node_modules", ".blocks-"));

  #write(path, text) {
    mkdirSync(dirname(join(this.#folder, path)), { recursive: true });
    writeFileSync(join(this.#folder, path), text);
  }

  /** Resolves to the type errors of each block. */
  async check(blocks) {
    const errors = new Map(blocks.map((block) => [block, []]));
    const byPath = new Map();
    const client = blocksOf("docs/build-a-chat.md").find(({ file }) => file === "chat.js");
    for (const block of blocks) {
      const folder = block.page.replaceAll("/", "_");
      try {
        this.#write(`${folder}/${block.line}.tsx`, moduleOf(block));
        byPath.set(`${folder}/${block.line}.tsx`, block);
      } catch (err) {
        errors.get(block).push(err.message);
      }
      if (block.page.startsWith("docs/tutorial/")) this.#write(`${folder}/chat.ts`, client.code);
      if (block.file?.endsWith(".js")) this.#write(`${folder}/${block.file.replace(/js$/, "ts")}`, `export * from "./${block.line}";`);
    }
    // JavaScript has no way to annotate parameters, or to say what an empty ref or store will hold.
    this.#write("refs.d.ts", `import "react"; import "svelte/store";
      declare module "react" { function useRef(initial: null): RefObject<HTMLDivElement | null>; }
      declare module "svelte/store" { function readable(initial: undefined, start: StartStopNotifier<unknown>): Readable<unknown>; }`);
    this.#write("tsconfig.json", JSON.stringify({
      compilerOptions: {
        target: "ES2023", module: "Preserve", moduleDetection: "force", jsx: "react-jsx", types: ["node"],
        strict: true, noImplicitAny: false, skipLibCheck: true, noEmit: true,
      },
      files: ["../../ambient.d.ts", "refs.d.ts", ...byPath.keys()],
    }));
    const output = await run(join(here, "node_modules/.bin/tsc"), ["--pretty", "false"], { cwd: this.#folder })
      .then(() => "", (err) => err.output);
    for (const error of output.split(/^(?=\S)/m).filter(Boolean)) {
      const [, path, line, text] = /^(.*?)\((\d+),\d+\): (.*)/s.exec(error) ?? [];
      const block = byPath.get(path) ?? assert.fail(output);
      errors.get(block).push(`${block.page}:${block.line + Number(line)}: ${text.trim()}`);
    }
    return errors;
  }

  /** Runs a block in its own process. Then the user and another member do something. */
  async run(block, env) {
    for (const name of ["app", "network"]) {
      this.#write(`${name}.js`, toJavaScript(readFileSync(join(here, `${name}.ts`), "utf8")));
    }
    this.#write("package.json", '{"type": "module"}');
    const path = `./${block.name.replaceAll(/\W/g, "_")}.js`;
    this.#write(path, toJavaScript(moduleOf(block).replace("../../../app.js", "./app.js")));
    const main = `import { settle, talk } from "./network.js";
      import { interact } from "./app.js";
      for (const step of [() => import("${path}"), interact, talk]) await step().then(settle);
      process.exit();`;
    await run(process.execPath, ["--input-type=module", "--eval", main], {
      cwd: this.#folder, env: { ...env, BLOCK: JSON.stringify(block) },
    });
  }

  close() {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
