// The gateway's process.

import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { HOST } from "../ports.js";
import { type Running, startProgram } from "../program.js";
import { DATABASE_VARIABLE } from "./manifest.js";

export interface Settings {
  program: string;
  port: number;
  adminPort: number;
  secretsFile: string;
  databaseUrl: string;
  isEmbedded: boolean;
}

export class Gateway {
  readonly manifest: Buffer;
  readonly #port: number;
  readonly #running: Running;
  #failure: string | undefined;

  constructor(settings: Settings, manifest: Buffer) {
    this.manifest = manifest;
    this.#port = settings.port;
    this.#running = startProgram(settings.program, flags(settings), {
      env: environment(settings), stdio: ["pipe", "inherit", "pipe"],
    });
    const { child: { stdin, stderr }, ended } = this.#running;
    stdin?.on("error", () => {}).end(manifest);
    // A fatal error starts with the program's name, and can have several lines.
    const error: string[] = [];
    if (stderr) {
      createInterface(stderr).on("line", (line) => {
        if (error.length > 0 || line.startsWith("starling: ")) error.push(line.replace(/^starling: (-: )?/, ""));
        else console.error(line);
      });
    }
    void ended.catch(String).then((end) => { this.#failure = error.join("\n") || `the gateway has ended: ${end}`; });
  }

  /** Throws if the process has ended. */
  check(): void {
    if (this.#failure) throw new Error(this.#failure);
  }

  /** Waits until the gateway has reached its database. Meanwhile, it logs what is wrong. */
  async ready(signal: AbortSignal): Promise<void> {
    for (;;) {
      const response = await fetch(`http://${HOST}:${this.#port}/readyz`, {
        method: "HEAD", signal: AbortSignal.timeout(1000),
      }).catch(() => undefined);
      this.check();
      if (response?.ok) return;
      await sleep(50, undefined, { signal });
    }
  }

  /** Stops it, after it has stored its last messages. */
  async stop(): Promise<void> {
    this.#running.child.kill("SIGTERM");
    await this.#running.ended.catch(() => {});
  }
}

/** The manifest also serves production, so these replace what must differ on a developer's machine. */
function flags({ port, adminPort, secretsFile, isEmbedded }: Settings): string[] {
  return [
    "gateway", "--file=-", `--secrets=${secretsFile}`, "--secrets-from-env", "--node-name=dev",
    `--listen=${HOST}:${port}`, `--admin-listen=${HOST}:${adminPort}`,
    "--set=auth.allowedOrigins=['loopback://*']",
    `--set=storage.postgres.urlSecretRef={name: dev, key: ${DATABASE_VARIABLE}}`,
    ...isEmbedded ? ["--set=storage.postgres.caSecretRef="] : [],
    "--set=drain={deregister: 0s, window: 0s, close: 1s}",
    "--set=observability.logLevel?=Warn",
  ];
}

/**
 * Secrets in the environment win over the file, as they do in the app. Variables that would set flags,
 * such as STARLING_JOIN, or that are meant for another database, are left out.
 */
function environment({ databaseUrl, isEmbedded }: Settings): NodeJS.ProcessEnv {
  const inherited = Object.entries(process.env)
    .filter(([name]) => !/^STARLING_(?!KEY$)/.test(name) && !(isEmbedded && name.startsWith("PG")));
  return { ...Object.fromEntries(inherited), [DATABASE_VARIABLE]: databaseUrl };
}
