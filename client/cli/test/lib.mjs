import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parse } from 'dotenv';

export const CLI = join(import.meta.dirname, '../bin/starling.js');

/** The options of a test that a run with SHORT=1 leaves out. */
export const SLOW = { skip: process.env.SHORT === '1' && 'slow' };

/** Waits until is() accepts the result of get(), and returns it. */
export async function until(get, is, what) {
  for (const deadline = Date.now() + 120_000; ; await sleep(25)) {
    const value = await get();
    if (is(value)) return value;
    if (Date.now() > deadline) throw new Error(`${what}: still ${JSON.stringify(value)}`);
  }
}

/** A process with its own group, like a command in a terminal. */
export class Program {
  output = '';
  #read = 0;
  #hasEnded = false;

  constructor(command, args, options) {
    this.process = spawn(command, args, { detached: true, ...options });
    for (const stream of [this.process.stdout, this.process.stderr]) stream.on('data', (data) => { this.output += data; });
    /** The exit code or signal, once all processes that share its output have ended, too. */
    this.ended = new Promise((done) => this.process.on('close', (code, signal) => {
      this.#hasEnded = true;
      done(signal ?? code);
    }));
  }

  /** Waits for output after the previous match. */
  async prints(pattern) {
    const text = await until(() => this.output.slice(this.#read), (rest) => this.#hasEnded || pattern.test(rest), pattern);
    const match = pattern.exec(text);
    if (!match) throw new Error(`ended without ${pattern}:\n${this.output}`);
    this.#read += match.index + match[0].length;
    return match;
  }

  /** Presses Ctrl-C. */
  stop() {
    if (this.process.exitCode === null && this.process.signalCode === null) process.kill(-this.process.pid, 'SIGINT');
    return this.ended;
  }
}

/** An app's folder, for the time of a test. */
export class Project {
  folder = mkdtempSync(join(tmpdir(), 'starling my app-'));
  #programs = [];

  constructor(t, files = {}) {
    for (const [name, content] of Object.entries(files)) this.write(name, content);
    t.after(async () => {
      for (const program of this.#programs) await program.stop();
      rmSync(this.folder, { recursive: true });
    });
  }

  read(name) { return readFileSync(join(this.folder, name), 'latin1'); }

  write(name, content) { writeFileSync(join(this.folder, name), content, 'latin1'); }

  get env() { return parse(this.read('.env')); }

  run(command, args, env) {
    this.#programs.unshift(new Program(command, args, { cwd: this.folder, env: { ...process.env, ...env } }));
    return this.#programs[0];
  }

  starling(args, env) { return this.run(CLI, args, env); }

  async dev(args = [], env = {}) {
    const program = this.starling(['dev', '--port', '0', ...args], env);
    await program.prints(/Ctrl-C/);
    return program;
  }
}
