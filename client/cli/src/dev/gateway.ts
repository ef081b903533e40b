// The gateway's process.

import { request } from "node:http";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { HOST } from "../ports.js";
import { LESS_GC, type Running, startProgram } from "../program.js";
import { STOP } from "../signals.js";
import type { Variables } from "./env.js";
import { DATABASE_VARIABLE } from "./manifest.js";

/** The tables exist by then, so only a database that has failed since takes this long. */
const READY_MS = 60_000;
/** More than a gateway waits for its clients and its database. */
const STOP_MS = 20_000;

/** An error about the value of a secret, without its advice to create another one. */
const SECRET_ERROR = /^(?<problem>.*: (?:\.env(?:\.local)?\/|env:)(?<name>[A-Z]\w*).*? must .*?)(?:: create .*)?$/;

export interface Settings {
  program: string;
  port: number;
  adminPort: number;
  secretsFile: string;
  databaseUrl: string;
  isEmbedded: boolean;
}

/** What a gateway has to restart for. */
export interface Config {
  manifest: Buffer;
  /** Those that the app also has. The gateway only reads others, such as a bucket's keys, from the file. */
  secrets: Variables;
}

export class Gateway {
  readonly config: Config;
  readonly #port: number;
  readonly #running: Running;
  #failure: string | undefined;

  /**
   * Creates or updates the tables, however slow the machine is. Throws if a gateway could not use
   * its secrets or its database. Another gateway can serve meanwhile.
   */
  static async prepare(settings: Settings, config: Config, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const trial = new Gateway(settings, config, ["--prepare"]);
    const kill = (): boolean => trial.#running.child.kill("SIGKILL");
    signal.addEventListener("abort", kill);
    const end = await trial.#running.ended.finally(() => signal.removeEventListener("abort", kill));
    if (end !== 0) trial.check();
  }

  constructor(settings: Settings, config: Config, moreFlags: string[] = []) {
    this.config = config;
    this.#port = settings.port;
    this.#running = startProgram(settings.program, [...flags(settings), ...moreFlags], {
      env: environment(settings, config.secrets), stdio: ["pipe", "inherit", "pipe"],
    });
    const { child: { stdin, stderr }, ended } = this.#running;
    stdin?.on("error", () => {}).end(config.manifest);
    // A fatal error starts with the program's name, and can have several lines.
    const error: string[] = [];
    if (stderr) {
      createInterface(stderr).on("line", (line) => {
        if (error.length > 0 || line.startsWith("starling: ")) error.push(line.replace(/^starling: (-: )?/, ""));
        else console.error(line);
      });
    }
    const fail = (end: unknown): void => {
      this.#failure = advise(error.join("\n"), settings) || `the gateway has ended: ${String(end)}`;
    };
    ended.then(fail, fail);
  }

  /** Throws if the process has ended. */
  check(): void {
    if (this.#failure) throw new Error(this.#failure);
  }

  /** Waits until the gateway has reached its database. Meanwhile, it logs what is wrong. */
  async ready(signal: AbortSignal): Promise<void> {
    for (const deadline = performance.now() + READY_MS; performance.now() < deadline;) {
      const status = await statusOf(`http://${HOST}:${this.#port}/readyz`);
      this.check();
      if (status === 200) return;
      await sleep(50, undefined, { signal });
    }
    throw new Error(`the gateway is not ready after ${READY_MS / 1000} s: see its log above`);
  }

  /** Stops it, after it has stored its last messages. */
  async stop(): Promise<void> {
    const { child, ended } = this.#running;
    const timer = setTimeout(() => child.kill("SIGKILL"), STOP_MS);
    child.kill(STOP);
    await ended.catch(() => {});
    clearTimeout(timer);
  }
}

/** Returns nothing if there is no answer. Loading fetch would slow down the start. */
function statusOf(url: string): Promise<number | undefined> {
  return new Promise((resolve) => {
    request(url, { method: "HEAD", agent: false, signal: AbortSignal.timeout(1000) })
      .on("response", (response) => resolve(response.resume().statusCode))
      .on("error", () => resolve(undefined))
      .end();
  });
}

/** Replaces advice that is meant for production. */
function advise(error: string, { secretsFile, isEmbedded }: Settings): string {
  const secret = SECRET_ERROR.exec(error)?.groups;
  if (secret) {
    return `${secret.problem}. If your app uses ${secret.name} for something else, choose another key in the ` +
      `manifest. Otherwise, remove it from ${secretsFile} and your environment to get a new one`;
  }
  if (!isEmbedded) return error;
  // The database stops with the gateway, so nobody could run SQL in between.
  return error.replace(/choose another storage.postgres.schema\. To take over.*/,
    "restore the manifest's metadata. To start without its data instead, stop starling dev, and delete .starling");
}

/** The manifest also serves production, so these replace what must differ on a developer's machine. */
function flags({ port, adminPort, secretsFile, isEmbedded }: Settings): string[] {
  return [
    "gateway", "--file=-", `--secrets=${secretsFile}`, "--secrets-from-env", "--ignore-variables",
    "--node-name=dev", `--listen=${HOST}:${port}`, `--admin-listen=${HOST}:${adminPort}`,
    "--set=auth.allowedOrigins=['loopback://*']",
    `--set=storage.postgres.urlSecretRef={name: dev, key: ${DATABASE_VARIABLE}}`,
    ...isEmbedded ? ["--set=storage.postgres.caSecretRef="] : [],
    "--set=drain={deregister: 0s, window: 0s, close: 1s}",
    "--set=observability.logLevel?=Warn",
  ];
}

/** Variables that are meant for another database are left out. */
function environment({ databaseUrl, isEmbedded }: Settings, secrets: Variables): NodeJS.ProcessEnv {
  const inherited = Object.entries(process.env).filter(([name]) => !(isEmbedded && name.startsWith("PG")));
  return { ...LESS_GC, ...Object.fromEntries(inherited), ...secrets, [DATABASE_VARIABLE]: databaseUrl };
}
