// A real cluster on this machine, from `starling up`.

import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { until } from './browser.mjs';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const MANIFEST = 'config/samples/realtimecluster.yaml';
const STOP_MS = 30_000;

export class Cluster {
  output = '';
  exited = null;

  /** Starts a cluster, by default with a demo page, and waits until it serves clients. */
  static async start(flags = ['-f', MANIFEST]) {
    const cluster = new Cluster();
    const args = ['up', ...flags, '--listen', '127.0.0.1:0'];
    cluster.process = spawn(process.env.STARLING, args, { cwd: ROOT, stdio: ['ignore', 'pipe', 'pipe'] });
    for (const stream of [cluster.process.stdout, cluster.process.stderr]) {
      stream.on('data', (data) => { cluster.output += data; });
    }
    cluster.process.on('exit', (code, signal) => { cluster.exited = { code, signal }; });
    // The cluster must not outlive this process.
    process.on('exit', () => cluster.process.kill('SIGKILL'));
    try {
      cluster.origin = await until(() => cluster.#address(), Boolean, 'address on the output of starling up');
      await until(() => cluster.#serves(), Boolean, 'response');
    } catch (err) {
      await cluster.stop();
      throw new Error(`${err.message}; starling up printed:\n${cluster.output}`);
    }
    return cluster;
  }

  /** Stops the cluster like Ctrl-C and returns how it exited. */
  async stop() {
    this.process.kill('SIGINT');
    const force = setTimeout(() => this.process.kill('SIGKILL'), STOP_MS);
    await until(() => this.exited, Boolean, 'exit of starling up');
    clearTimeout(force);
    return this.exited;
  }

  /** Returns the latest process ID of a gateway, from the output. */
  pidOf(gateway) {
    const pid = [...this.output.matchAll(/(\S+) started, pid (\d+)/g)].findLast((match) => match[1] === gateway)?.[2];
    if (!pid) throw new Error(`no process ID of ${gateway}; starling up printed:\n${this.output}`);
    return Number(pid);
  }

  #address() {
    if (this.exited) throw new Error(`starling up exited with ${JSON.stringify(this.exited)}`);
    const [, host] = this.output.match(/(?:http|ws):\/\/(127\.0\.0\.1:\d+)/) ?? [];
    return host && `http://${host}`;
  }

  async #serves() {
    try {
      return (await fetch(this.origin)).status < 500;
    } catch {
      return false;
    }
  }
}
