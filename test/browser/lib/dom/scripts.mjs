// Runs scripts in this process, with a window of happy-dom as their global object.

import { format } from 'node:util';
import { GlobalWindow } from 'happy-dom';

/** Looking a name up through `with` is slow, so the names that scripts use most are local variables. */
const BUILT_INS = 'Array, Boolean, Error, Map, Math, Number, Object, Set, String, Symbol, WeakMap, '
  + 'console, performance, undefined';

/** The pages that are open. The last one gets the errors of the libraries, which cannot tell their pages apart. */
export const openPages = new Set();

/** Compiles code into a function of a window, `require` and `module`. Each call has its own variables. */
export const compile = (code) => new Function('window', 'require', 'module', `with (window) {
  return ((globalThis, { ${BUILT_INS} }) => (() => { 'use strict'; ${code}\n})())(window, window);
}`);

/** Returns a console that passes errors to `report`, and drops warnings and hints. */
export function consoleFor(report) {
  return { ...console, error: (...args) => report(format(...args)), info() {}, warn() {}, timeStamp: undefined };
}

/** Runs a CommonJS module that all pages share, and returns its exports. */
export function loadLibrary(code) {
  const report = (problem) => [...openPages].at(-1)?.problems.push(problem);
  const window = Object.assign(new GlobalWindow(), {
    console: consoleFor(report), reportError: (error) => report(`script error: ${error.stack}`),
  });
  const module = {};
  compile(code)(window, undefined, module);
  return module.exports;
}
