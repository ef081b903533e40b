// Bundles ui/App.jsx with a file of scenes. A process builds each bundle once, when it is first needed.

import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { OUT } from './browser.mjs';

export const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
export const APP = `${ROOT}test/browser/ui/`;
const REACT_MODULES = ['react', 'react/jsx-runtime', 'react-dom', 'react-dom/client'];
const REACT = { 18: `${APP}node_modules`, 19: `${ROOT}client/ui/node_modules` };

mkdirSync(OUT, { recursive: true });
/** The folder of this process's bundles. Other processes must not load half-written files. */
export const BUNDLES = mkdtempSync(`${OUT}bundles-`);
process.on('exit', () => rmSync(BUNDLES, { recursive: true, force: true }));

const built = new Map();

/**
 * Returns a function that builds a variant once. A variant is the name of a file in ui/scenes, the
 * mode "development" or "production", and the library: 18, 19 or "preact".
 */
function cached(target, bundle) {
  return ({ scenes, mode, react }) => {
    const name = `${target}-${scenes}-${mode}-${react}`;
    const libraries = react === 'preact'
      ? { react: 'preact/compat', 'react-dom': 'preact/compat' }
      : { react: `${REACT[react]}/react`, 'react-dom': `${REACT[react]}/react-dom` };
    const options = {
      entryPoints: { browser: APP + (react === 'preact' ? 'preact.jsx' : 'browser.jsx') },
      bundle: true, jsx: 'automatic', nodePaths: [REACT[19]], absWorkingDir: `${ROOT}client/ui`,
      define: { 'process.env.NODE_ENV': `"${mode}"` },
      alias: { scenes: `${APP}scenes/${scenes}.jsx`, '@starling/ui': `${ROOT}client/ui/dist/index.js`, ...libraries },
    };
    return built.getOrInsertComputed(name, () => bundle(name, options, react));
  };
}

/** Resolves to the path of the browser's script, below BUNDLES. */
export const browserBundle = cached('browser', async (name, options) => {
  await build({ ...options, format: 'esm', splitting: true, outdir: `${BUNDLES}/${name}` });
  return `/${name}/browser.js`;
});

/** Resolves to a function that renders a page's query as HTML. The elements use Preact only in browsers. */
export const serverBundle = cached('server', async (name, options, react) => {
  if (react === 'preact') return () => '';
  const outfile = `${BUNDLES}/${name}.cjs`;
  await build({ ...options, entryPoints: [`${APP}server.jsx`], platform: 'node', outfile });
  return (await import(outfile)).default.render;
});

/** Resolves to the exports of React's modules, by name. All pages share them, so that V8 can optimize them. */
const sharedReact = cached('react', async (_name, { entryPoints, ...options }) => {
  const contents = `module.exports = { ${REACT_MODULES.map((name) => `'${name}': require('${name}')`).join()} }`;
  const { outputFiles: [{ text }] } = await build({ ...options, stdin: { contents }, format: 'cjs', write: false });
  return (await import('./dom/scripts.mjs')).loadLibrary(text);
});

/** Resolves to a function that runs the app in the window of a `DomPage`. Preact uses the global `document`. */
export const domBundle = cached('dom', async (_name, options, react) => {
  const shared = react === 'preact' ? {} : await sharedReact({ scenes: 'basic', mode: 'development', react });
  const { react: _react, 'react-dom': _reactDom, ...ownAliases } = options.alias;
  const linking = react === 'preact' ? {} : { alias: ownAliases, external: REACT_MODULES };
  const { outputFiles: [{ text }] } = await build({ ...options, ...linking, format: 'cjs', write: false });
  const run = (await import('./dom/scripts.mjs')).compile(text);
  return (window) => run(window, (name) => shared[name]);
});
