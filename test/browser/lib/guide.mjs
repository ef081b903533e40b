// Follows a page of docs/guides in an empty folder, on free ports.

import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parse, stringify } from 'yaml';
import { freePort } from '../../../client/cli/dist/ports.js';
import { Project } from '../../../client/cli/test/lib.mjs';
import { Backend } from '../../../client/js/dist/esm/backend.js';
import { Starling } from '../../../client/js/dist/esm/index.js';
import { blocksOf, read, root } from '../../manual/pages.mjs';
import { launch, newPage, until } from './browser.mjs';

const OURS = { '@starling/client': 'client/js', '@starling/ui': 'client/ui', '@starling/cli': 'client/cli' };

/** Adds a part of a manifest as a reader would: lists get longer. */
function add(to, from) {
  for (const [name, value] of Object.entries(from)) {
    if (Array.isArray(to[name])) to[name].push(...value);
    else if (typeof to[name] === 'object') add(to[name], value);
    else to[name] = value;
  }
  return to;
}

export class Guide {
  #t;
  #browser;
  #devCommand;

  /** Saves the page's files, runs its first commands, and adds its settings. edit changes the page's text. */
  static async follow(t, page, edit = (text) => text) {
    const ports = { 3001: await freePort(), 3002: await freePort(), 8080: await freePort() };
    const text = read(`docs/guides/${page}`).replace(/\b(3001|3002|8080)\b/g, (port) => ports[port]);
    const blocks = blocksOf(page, edit(text).replace(/\n<!--.*/g, ''));
    const guide = new Guide(t, `http://127.0.0.1:${ports[3001]}`);
    await guide.#setUp(blocks, ports[8080]);
    return guide;
  }

  constructor(t, site) {
    this.#t = t;
    this.site = site;
    this.project = new Project(t);
  }

  async #setUp(blocks, port) {
    const { project } = this;
    for (const { file, code } of blocks) if (file) writeFileSync(this.#path(file), code);
    const [setup, ...commands] = blocks.filter(({ language, file }) => language === 'sh' && !file).map(({ code }) => code.trim());
    /** The page's blocks of commands after the first. */
    this.commands = commands;
    for (const line of setup.split('\n')) {
      if (line.startsWith('npm install')) this.#link(line.split(' ').slice(2).filter((word) => !word.startsWith('-')));
      else if (line.startsWith('npx starling dev')) this.#devCommand = `${line.replace('npx ', 'node_modules/.bin/')} --port ${port}`;
      else if (!line.endsWith('install chromium')) await this.run(line);
    }
    symlinkSync('../@starling/cli/bin/starling.js', this.#path('node_modules/.bin/starling'));
    await this.startStarling();
    for (const { code } of blocks.filter(({ language }) => language === 'yaml')) {
      project.write('cluster.yaml', stringify(add(parse(project.read('cluster.yaml')), parse(code))));
      await this.dev.prints(/Applied|error: /);
      await this.run('node_modules/.bin/starling init --check');
    }
    this.backend = new Backend({ url: project.env.STARLING_URL, key: project.env.STARLING_KEY });
  }

  #path(file) {
    const path = join(this.project.folder, file);
    mkdirSync(dirname(path), { recursive: true });
    return path;
  }

  /** Stands in for npm, so that the app has only the packages that the page installs. */
  #link(names) {
    for (const name of names) {
      symlinkSync(join(root, OURS[name] ?? `test/browser/node_modules/${name}`), this.#path(`node_modules/${name}`));
    }
  }

  #start(command, env) {
    // With this variable, the page's own `node --test` would run nothing.
    return this.project.run('sh', ['-ec', command], { NODE_TEST_CONTEXT: undefined, ...env });
  }

  /** Runs a command to its end, and returns its output. */
  async run(command, exitCode = 0) {
    const program = this.#start(command);
    assert.equal(await program.ended, exitCode, program.output);
    return program.output;
  }

  async startStarling() {
    this.dev = this.#start(this.#devCommand);
    await this.dev.prints(/Ctrl-C/);
  }

  async startServer(env) {
    this.server = this.#start(this.commands[0], env);
    const status = () => fetch(`${this.site}/api/token`).then((response) => response.status, () => this.server.output);
    await until(status, (value) => value === 401, 'a backend that refuses a token without a session');
  }

  /** Opens the site in a new profile, as a user or as a visitor. prepare gets the empty page. */
  async visit(user, prepare) {
    if (!this.#browser) {
      this.#browser = await launch();
      this.#t.after(() => this.#browser.close());
    }
    const page = await newPage(this.#browser, { ignoreHTTPSErrors: true });
    await prepare?.(page);
    await page.goto(user ? `${this.site}/as/${user}` : this.site);
    return page;
  }

  /** Returns a client with the token of a page's user. */
  async connect(page) {
    const token = await (await page.request.get(`${this.site}/api/token`)).text();
    const client = new Starling(`${this.project.env.STARLING_URL.replace('http', 'ws')}/ws`, { token });
    client.on('error', () => {});
    this.#t.after(() => client.close());
    return client;
  }
}
