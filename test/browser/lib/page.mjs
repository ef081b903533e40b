// Runs the commands of a documentation page.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { PATIENCE_MS, until } from './browser.mjs';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));

/** A loopback address that replaces 127.0.0.1 in tests of fixed ports, so that these are free. */
export const HOST = process.platform === 'linux'
  ? `127.${1 + Math.floor(Math.random() * 250)}.${process.pid >> 8 & 255}.${process.pid & 255 || 1}` : '127.0.0.1';

// Replaces make, so that the chat uses the program that has been built already, HOST, and new data.
const PRELUDE = `make() { command make -n "$@" >/dev/null && exec hack/chat.sh; }
export HOST=${HOST} DATA=$PWD/bin/chat-data
`;

/** Runs the page's code blocks in a shell, in a folder that looks like a clone. */
export class Page {
  output = '';
  #blocks;
  #turn = 0;

  constructor(name) {
    const text = readFileSync(join(ROOT, 'docs', name), 'utf8');
    this.#blocks = [...text.matchAll(/^```sh\n(.*?)^```$/gms)].map(([, block]) => block);
    this.host = HOST;
    this.dir = mkdtempSync(join(tmpdir(), 'starling-page-'));
    for (const entry of readdirSync(ROOT)) {
      if (entry !== 'bin' && entry !== '.git') symlinkSync(join(ROOT, entry), join(this.dir, entry));
    }
    // Its own process group, so that all of its processes can be killed.
    this.#shell = spawn('bash', ['--norc', '-s'], { cwd: this.dir, detached: true, stdio: ['pipe', 'pipe', 'pipe'] });
    for (const stream of [this.#shell.stdout, this.#shell.stderr]) {
      stream.on('data', (data) => { this.output += data; });
    }
    this.#ended = once(this.#shell, 'exit').then(() => { this.#over = true; });
    process.on('exit', () => this.#kill());
    this.#shell.stdin.write(PRELUDE);
  }

  #shell;
  #ended;
  #over = false;

  /** The number of blocks that have not been run. */
  get left() {
    return this.#blocks.length - this.#turn;
  }

  /**
   * Runs the next block and fails if one of its commands does. Returns a function that returns the
   * output since then, including that of background processes.
   */
  async run() {
    const block = this.#blocks[this.#turn++].replaceAll('127.0.0.1', HOST);
    const from = this.output.length;
    const done = `block ${this.#turn} of ${process.pid} ended with`;
    this.#shell.stdin.write(`set -E; trap 'failed=1' ERR; failed=0\n${block}\ntrap - ERR; echo "${done} $failed"\n`);
    await until(() => this.#over || this.output.includes(done), Boolean, `end of block ${this.#turn}`);
    const printed = () => this.output.slice(from).replace(new RegExp(`${done} \\d\\n`), '');
    if (!this.output.includes(`${done} 0`)) throw new Error(`block ${this.#turn} failed:\n${block}\n${printed()}`);
    return printed;
  }

  /** Starts the next block, or an earlier one again, which runs until stop. */
  start({ block = this.#turn++ } = {}) {
    this.#shell.stdin.write(`{\n${this.#blocks[block]}} &\n`);
  }

  /** Stops what start has started, like Ctrl-C. */
  async stop() {
    const from = this.output.length;
    this.#shell.stdin.write('kill -INT $!; wait $!; echo "ended with $?"\n');
    await until(() => this.output.slice(from), (text) => text.includes('ended with'), 'end of the command');
    assert.match(this.output.slice(from), /ended with 0/);
  }

  /** Waits until an address responds with a status. */
  async answers(url, status = 200) {
    const responds = async () => (await fetch(url.replace('127.0.0.1', HOST)).catch(() => ({}))).status === status;
    // It may have to build something before.
    await until(responds, Boolean, url, 4 * PATIENCE_MS)
      .catch((err) => { throw new Error(`${err.message}; the page's commands printed:\n${this.output}`); });
  }

  /** Stops everything, and returns the names of files that the page has left behind. */
  async end() {
    this.#shell.stdin.end('wait\n');
    const late = setTimeout(() => this.#kill(), 30_000);
    await this.#ended;
    clearTimeout(late);
    const left = readdirSync(this.dir, { withFileTypes: true })
      .filter((entry) => !entry.isSymbolicLink() && entry.name !== 'bin').map(({ name }) => name);
    rmSync(this.dir, { recursive: true, force: true });
    return left;
  }

  #kill() {
    try {
      process.kill(-this.#shell.pid, 'SIGKILL');
    } catch {
      // All processes have exited.
    }
  }
}
