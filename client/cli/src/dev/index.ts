// `starling dev`: one gateway and a database for the app in the current folder.

import { existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { type Database, startDatabase } from "../database/index.js";
import { messageOf } from "../errors.js";
import { read } from "../files.js";
import { lock } from "../lock.js";
import { freePort, HOST, isFree } from "../ports.js";
import { onStop } from "../signals.js";
import { App } from "./app.js";
import { addSecrets, overrides, resolveSecrets, setAddress, variables, type Variables } from "./env.js";
import { type Config, Gateway, type Settings } from "./gateway.js";
import { exposures, ignore, secretsFile } from "./git.js";
import { DATABASE_VARIABLE, newSecrets, watch, writeManifest } from "./manifest.js";
import { DEFAULT_PORT, HELP, type Options, parseOptions } from "./options.js";

const FOLDER = ".starling";
/** Where `starling status` looks. */
const ADMIN_PORT = 9090;
const POLL_MS = 200;

/** Runs until a signal. A second one ends it at once. */
export async function dev(program: string, args: string[]): Promise<void> {
  const options = parseOptions(args);
  if (options.help) return console.log(HELP);
  const stopping = new AbortController();
  onStop(() => stopping.signal.aborted ? process.exit(1) : stopping.abort());
  // A closed terminal must not interrupt the shutdown.
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => {});

  const server = new DevServer(program, options, stopping.signal);
  const unlock = await lock(FOLDER);
  try {
    process.exitCode = await server.run();
  } catch (error) {
    if (!stopping.signal.aborted) throw error;
  } finally {
    await server.close().finally(unlock);
  }
}

class DevServer {
  readonly #program: string;
  readonly #options: Options;
  readonly #signal: AbortSignal;
  readonly #secretsFile = secretsFile();
  #database: Database | undefined;
  #gateway: Gateway | undefined;
  #app: App | undefined;
  /** The secrets in the environment of the app, which can't change while it runs. */
  #appSecrets: Variables = {};

  constructor(program: string, options: Options, signal: AbortSignal) {
    this.#program = program;
    this.#options = options;
    this.#signal = signal;
  }

  /** Serves until the app ends, and returns its exit code. Throws after the signal or a failure. */
  async run(): Promise<number> {
    const { file } = this.#options;
    reportAdded(ignore(this.#secretsFile, FOLDER), ".gitignore");
    warn(exposures(this.#secretsFile, FOLDER));
    const port = this.#options.port || await freePort();
    if (!await isFree(port)) {
      throw new Error(`port ${port} is already in use: stop the other program, or choose another one with --port`);
    }
    this.#ensureManifest();
    const hasChanged = watch([file, this.#secretsFile]); // a manifest may be wrong for lack of a secret
    const config = this.#loadConfig();

    const databaseUrl = this.#options.database ?? await this.#startDatabase();
    this.#setAddress("STARLING_URL", `http://${HOST}:${port}`);
    this.#setAddress(DATABASE_VARIABLE, databaseUrl);
    const settings: Settings = {
      program: this.#program,
      port,
      adminPort: port === DEFAULT_PORT && await isFree(ADMIN_PORT) ? ADMIN_PORT : await freePort(),
      secretsFile: this.#secretsFile,
      databaseUrl,
      isEmbedded: this.#database !== undefined,
    };
    let gateway = await this.#startGateway(settings, config);
    const [command, ...args] = this.#options.command;
    if (command) {
      // Only Starling's variables: the app may prefer other files for its own.
      const addresses = variables(this.#secretsFile, ["STARLING_URL", DATABASE_VARIABLE]);
      this.#appSecrets = config.secrets;
      this.#app = new App(command, args, { ...addresses, ...process.env, ...config.secrets });
    }
    console.log(summary(settings, file));

    while (this.#app?.exitCode === undefined) {
      await sleep(POLL_MS, undefined, { signal: this.#signal });
      gateway.check();
      if (hasChanged()) gateway = await this.#apply(settings, gateway);
    }
    return this.#app.exitCode;
  }

  async close(): Promise<void> {
    await this.#app?.stop();
    await this.#gateway?.stop();
    await this.#database?.close();
  }

  #ensureManifest(): void {
    const { file, checks, webhook } = this.#options;
    if (!existsSync(file)) {
      writeManifest(this.#program, this.#options);
      console.log(`Wrote ${file}.`);
    } else if ([checks, webhook].some((url) => url && !read(file).includes(url))) {
      throw new Error(`${file} already exists, and --checks and --webhook are only for a new manifest: ` +
        "edit it, or delete it first");
    }
  }

  /** Returns the manifest if it is valid, after adding the secrets that it needs. */
  #loadConfig(): Config {
    const { file } = this.#options;
    if (!existsSync(file)) throw new Error(`not found: ${file}`);
    const manifest = read(file);
    const created = newSecrets(this.#program, file, manifest);
    reportAdded(addSecrets(this.#secretsFile, created), this.#secretsFile);
    const names = Object.keys(created);
    warn(overrides(this.#secretsFile, names));
    const saved = resolveSecrets(this.#secretsFile, names, process.env);
    const secrets = { ...saved, ...this.#appSecrets };
    warn(names.filter((name) => saved[name] !== secrets[name])
      .map((name) => `${name} has changed, but your app and the gateway keep the old one until you start again`));
    return { manifest, secrets };
  }

  #setAddress(name: string, url: string): void {
    const file = this.#secretsFile;
    const isSet = setAddress(file, name, url);
    if (!isSet) warn([`${name} in ${file} has another address: to get the one below, delete it and start again`]);
    warn(overrides(file, [name]));
  }

  async #startDatabase(): Promise<string> {
    this.#database = await startDatabase(join(FOLDER, "database"));
    return this.#database.url;
  }

  async #startGateway(settings: Settings, config: Config): Promise<Gateway> {
    await Gateway.prepare(settings, config, this.#signal);
    await this.#gateway?.stop();
    this.#signal.throwIfAborted();
    this.#gateway = new Gateway(settings, config);
    await this.#gateway.ready(this.#signal);
    return this.#gateway;
  }

  /** Returns a gateway with the saved manifest and secrets, or with the previous ones if these are wrong. */
  async #apply(settings: Settings, previous: Gateway): Promise<Gateway> {
    try {
      const config = this.#loadConfig();
      if (isDeepStrictEqual(config, previous.config)) return previous;
      const gateway = await this.#startGateway(settings, config);
      console.log(`Applied ${this.#options.file}.`);
      return gateway;
    } catch (error) {
      this.#signal.throwIfAborted();
      console.error(`error: ${messageOf(error)}`);
      // Only a gateway that starts finds some mistakes.
      const gateway = this.#gateway === previous ? previous : await this.#startGateway(settings, previous.config);
      console.error("Still running with the previous manifest.");
      return gateway;
    }
  }
}

function warn(warnings: string[]): void {
  for (const warning of warnings) console.error(`warning: ${warning}`);
}

function reportAdded(names: string[], file: string): void {
  if (names.length > 0) console.log(`Added ${names.join(", ")} to ${file}.`);
}

function summary({ port, adminPort, secretsFile, databaseUrl, isEmbedded }: Settings, file: string): string {
  const withoutPassword = databaseUrl.replace(/password=[^&]*/g, "password=***").replace(/\/\/.*@/, "//***@");
  return `
Starling is ready.

  Pages      ws://${HOST}:${port}/ws
  Backend    http://${HOST}:${port}
  Dashboard  http://${HOST}:${adminPort}/ui/ (sign in with STARLING_KEY)
  Database   ${isEmbedded ? databaseUrl : withoutPassword}

Your backend finds its addresses and secrets in ${secretsFile}. Changes to ${file} apply when you save it.
Press Ctrl-C to stop.`;
}
