import { hasCode, messageOf } from "../errors.js";
import { type Running, startProgram } from "../program.js";

/** The command after --. Started beside `starling dev`, it could read .env before that is complete. */
export class App {
  /** Set once it has ended. */
  exitCode: number | undefined;
  readonly #running: Running;

  constructor(program: string, args: string[]) {
    this.#running = startProgram(program, args, { stdio: "inherit" });
    void this.#running.ended
      .catch((error: unknown) => {
        console.error(`starling: ${hasCode(error, "ENOENT") ? `not found: ${program}` : messageOf(error)}`);
      })
      .then((end) => { this.exitCode = typeof end === "number" ? end : 1; });
  }

  /** Stops it, and the processes that it has started. */
  async stop(): Promise<void> {
    const { child: { pid }, ended } = this.#running;
    if (pid === undefined) return;
    try {
      process.kill(-pid, "SIGTERM");
    } catch {
      // All of them have ended.
    }
    await ended;
  }
}
