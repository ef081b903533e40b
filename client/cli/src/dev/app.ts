import { setTimeout as sleep } from "node:timers/promises";
import { hasCode, messageOf } from "../errors.js";
import { type Running, startProgram } from "../program.js";

const STOP_MS = 3000;

/** The command after --. Started beside `starling dev`, it could read .env before that is complete. */
export class App {
  /** Set once it has ended. */
  exitCode: number | undefined;
  readonly #running: Running;

  constructor(program: string, args: string[], env: NodeJS.ProcessEnv) {
    this.#running = startProgram(program, args, { stdio: "inherit", env });
    void this.#running.ended
      .catch((error: unknown) => {
        console.error(`starling: ${hasCode(error, "ENOENT") ? `not found: ${program}` : messageOf(error)}`);
      })
      .then((end) => { this.exitCode = typeof end === "number" ? end : 1; });
  }

  /** Stops it, and the processes that it has started. */
  async stop(): Promise<void> {
    const deadline = performance.now() + STOP_MS;
    this.#signal("SIGTERM");
    while (this.#signal(0) && performance.now() < deadline) await sleep(50);
    this.#signal("SIGKILL");
  }

  /** Reports whether any of the processes is left. */
  #signal(signal: NodeJS.Signals | 0): boolean {
    const { pid } = this.#running.child;
    try {
      return pid !== undefined && process.kill(-pid, signal);
    } catch {
      return false;
    }
  }
}
