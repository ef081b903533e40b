// Bundles the custom elements with Preact and the client. The files share no code, and only use each other's named
// exports, so that a browser can mix those of two releases.

import { readdirSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { build } from "esbuild";
import { define } from "../../js/scripts/build-id.mjs";

const BANNER = `// Code generated from client/ui by make js. DO NOT EDIT.
/*! Starling: Apache-2.0. Preact: MIT, (c) Jason Miller. gemoji: MIT, (c) Titus Wormer. */`;

/** Turns a stylesheet into a string. */
async function loadStyles({ path }) {
  const options = { entryPoints: [path], bundle: true, minify: true, write: false, supported: { nesting: false } };
  return { contents: (await build(options)).outputFiles[0].text, loader: "text" };
}

/** Points each import() at the file with that name in a folder. */
function plugin(folder, importer) {
  const nameOf = (path) => (path === "gemoji" ? "emojis.js" : path.split("/").at(-1));
  const rewrite = (_, path) => `${importer}("${folder}/${nameOf(path)}")`;
  return {
    name: "elements",
    setup({ onLoad, onResolve }) {
      onLoad({ filter: /\.css$/ }, loadStyles);
      onLoad({ filter: /\.tsx?$/ }, ({ path }) => ({
        contents: readFileSync(path, "utf8").replace(/\bimport\("(.+?)"\)/g, rewrite), loader: "default",
      }));
      onResolve({ filter: /^\./ }, ({ kind }) => (kind === "dynamic-import" ? { external: true } : undefined));
      // The client's own bundles repeat each other's code.
      onResolve({ filter: /^@starling\/client/ }, ({ path }) => (
        { path: resolve(`../js/src/${path.split("/")[2] ?? "index"}.ts`), sideEffects: false }));
    },
  };
}

/** Leaves out of the first file what only a chat needs: most words and icons, and the imitation of React's DOM. */
const lighter = {
  name: "lighter",
  setup({ onResolve }) {
    onResolve({ filter: /\/(labels|icons)\.js$/ }, () => ({ path: resolve("src/first.ts") }));
    onResolve({ filter: /^react(-dom\/client|\/jsx-runtime)?$/ }, () => ({ path: resolve("scripts/preact-core.mjs") }));
  },
};

/** Leaves the sound out of the later files. The first one plays it, because a closed popup loads no other. */
const silent = {
  name: "silent",
  setup({ onLoad }) {
    onLoad({ filter: /\bSound\.ts$/ }, () => ({ contents: "export const Sound = () => null;" }));
  },
};

/** Writes the elements to a folder: as gateways serve them, or else for an app's bundler. */
export async function buildElements(outdir, { isServed }) {
  const importer = isServed ? "importFile" : "import";
  const refresh = { entryPoints: [resolve("src/elements/refresh.ts")], minify: true, format: "esm", write: false };
  // It comes first, so that a stored file is also replaced if it fails to run.
  const banner = { js: isServed ? `${BANNER}\n${(await build(refresh)).outputFiles[0].text.trim()}` : BANNER };
  const common = {
    absWorkingDir: process.cwd(), bundle: true, minify: true, format: "esm", target: "es2022", charset: "utf8",
    alias: { react: "preact/compat", "react-dom": "preact/compat" }, banner, define,
    inject: isServed ? ["src/elements/importFile.ts"] : [],
  };
  const first = isServed ? { "starling-ui": "src/elements/served.ts" } : { index: "src/elements/index.ts" };
  await build({ ...common, entryPoints: first, outdir, plugins: [plugin("./starling-ui", importer), lighter] });

  const later = { ...common, plugins: [silent, plugin(".", importer)] };
  const languages = readdirSync("src/languages").filter((name) => /^..\.ts$/.test(name));
  await build({
    ...later, outdir: `${outdir}/starling-ui`, entryNames: "[name]",
    entryPoints: [
      { in: isServed ? "src/elements/served-chat.ts" : "src/elements/chat.tsx", out: "chat" },
      "src/files/photo.ts", ...languages.map((name) => `src/languages/${name}`),
      ...isServed ? ["../js/src/indexeddb.ts", { in: "src/elements/served-client.ts", out: "client" }] : [],
    ],
  });
  // `importScripts` takes no module. An app's worker imports it from a gateway, also if the app has a bundler.
  const worker = { entryPoints: ["../js/src/push/worker.ts"], format: "iife", banner: { js: BANNER }, inject: [] };
  if (isServed) await build({ ...common, ...worker, outdir: `${outdir}/starling-ui` });
  const stdin = { contents: 'export { gemoji } from "gemoji";', resolveDir: "." };
  await build({ ...later, stdin, outfile: `${outdir}/starling-ui/emojis.js` });
}
