// A program from examples/ that serves a page until it is interrupted.

import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { until } from './browser.mjs';

const STOP_MS = 30_000;

export class Program {
  output = '';
  exited = null;

  /** Starts an example that run.sh has built, and waits until it prints its address. */
  static async start(name) {
    const program = new Program(fileURLToPath(new URL(`../out/${name}`, import.meta.url)), ['-listen', '127.0.0.1:0']);
    program.origin = await until(() => program.#address(), Boolean, `address on the output of ${name}`);
    return program;
  }

  constructor(command, args, options) {
    this.process = spawn(command, args, { stdio: ['ignore', 'pipe', 'pipe'], ...options });
    for (const stream of [this.process.stdout, this.process.stderr]) {
      stream.on('data', (data) => { this.output += data; });
    }
    this.process.on('exit', (code, signal) => { this.exited = { code, signal }; });
    // Not SIGKILL, so that it can stop its own processes.
    process.on('exit', () => this.process.kill('SIGTERM'));
  }

  /** Stops it like Ctrl-C and returns how it exited. */
  async stop() {
    this.process.kill('SIGINT');
    const force = setTimeout(() => this.process.kill('SIGKILL'), STOP_MS);
    await until(() => this.exited, Boolean, 'exit of the example');
    clearTimeout(force);
    return this.exited;
  }

  #address() {
    if (this.exited) throw new Error(`the example exited with ${JSON.stringify(this.exited)}:\n${this.output}`);
    return this.output.match(/http:\/\/127\.0\.0\.1:\d+/)?.[0];
  }
}
