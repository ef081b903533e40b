// Runs the ES modules that gateways serve with a window as their global object. They have no static imports.

/** The compiled functions by their source. Documents share the code, but none of its variables. */
const compiled = new Map();

/** Returns a function of a window, the function for `import()`, and the value of `import.meta`. */
function compile(code) {
  if (!compiled.has(code)) {
    const body = code.replaceAll(/\bimport\(/g, 'importModule(').replaceAll('import.meta', 'importMeta');
    compiled.set(code, new Function('globalThis', 'importModule', 'importMeta', `with (globalThis) { return ${body}\n}`));
  }
  return compiled.get(code);
}

/** Turns the final `export{a as b,c}` of a minified module into a `return`. */
function asFunction(source) {
  const end = source.lastIndexOf('export{');
  const names = /\{(.*?)\}/s.exec(source.slice(end))[1].replaceAll(/([\w$]+) as (\w+)/g, '$2:$1');
  return `(async () => { "use strict"; ${source.slice(0, end)}\nreturn {${names}}; })()`;
}

export class Modules {
  #window;
  /** Like a browser, it also remembers that an address has failed. */
  #byUrl = new Map();

  constructor(window) {
    this.#window = window;
  }

  import(address, base = this.#window.location.href) {
    const { href } = new URL(address, base);
    if (!this.#byUrl.has(href)) this.#byUrl.set(href, this.#load(href));
    return this.#byUrl.get(href);
  }

  /** Evaluates an expression with the window's globals. */
  evaluate(code, url) {
    return compile(code)(this.#window, (address) => this.import(address, url), { url });
  }

  async #load(url) {
    const response = await this.#window.fetch(url, { resourceType: 'script' });
    if (!response.ok) throw new TypeError(`Failed to fetch dynamically imported module: ${url}`);
    return this.evaluate(asFunction(await response.text()), url);
  }
}
