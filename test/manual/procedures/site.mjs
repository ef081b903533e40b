// What an operator has after `starling init`: a folder, a Secret, PostgreSQL, two gateways and a backend.

import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { Starling } from "@starling/client";
import { Backend, checkHandler, signToken, webhookHandler } from "@starling/client/backend";
import { parse, stringify } from "yaml";
import { Gateways } from "../../../client/js/test/lib/gateways.mjs";
import { startPostgres } from "../../../client/js/test/lib/postgres.mjs";
import { until } from "../../../client/js/test/lib/until.mjs";
import { blocksOf, read } from "../pages.mjs";
import { run } from "../run.mjs";
import { Traffic } from "./traffic.mjs";

export { skip } from "../../../client/js/test/lib/postgres.mjs";

process.setMaxListeners(100); // each server is killed at the exit

/** Returns the text from a heading of a page in docs to the next heading. */
function section(page, heading) {
  const [, text] = read(`docs/${page}`).split(`# ${heading}`);
  assert.ok(text, `${page} has no heading "${heading}"`);
  return text.split(/^##+ /m)[0];
}

/** Returns the code blocks of a section. */
export const steps = (page, heading) => blocksOf(page, section(page, heading)).map(({ code }) => code);

/** Returns the code within a section's sentences that begins with some words. */
export const quoted = (page, heading, start) => new RegExp(`\`(${start}[^\`]*)\``).exec(section(page, heading))[1];

/** Like until, for a condition that costs a request or a process. An error counts as false. */
export const eventually = (get, what, patienceMs) => until(async () => {
  const value = await Promise.resolve().then(get).catch(() => false);
  return value || new Promise((resolve) => setTimeout(resolve, 200));
}, what, patienceMs);

/** Adds a part of a manifest. Its lists replace the present ones. */
function merge(to, from) {
  for (const [name, value] of Object.entries(from)) {
    if (to[name]?.constructor === Object) merge(to[name], value);
    else to[name] = value;
  }
  return to;
}

export class Site {
  folder = mkdtempSync(join(tmpdir(), "starling site-"));
  /** The variables of the operator's shell. */
  env = {};
  /** The errors of the backend's routes for checks and webhooks, and how many webhooks they have accepted. */
  routes = { errors: [], webhooks: 0 };
  #cleanups = [() => rmSync(this.folder, { recursive: true, force: true })];
  #handlers;

  /** Starts everything, and the traffic. prepare can change the files and the database first. */
  static async start(t, { program, prepare } = {}) {
    const site = new Site();
    t.after(async () => {
      if (!t.passed) for (const { name, output } of site.gateways?.list ?? []) t.diagnostic(`${name}: ${output.slice(-3000)}`);
      for (const clean of site.#cleanups.reverse()) await clean();
    });
    await site.#init(program);
    await prepare?.(site);
    await site.#serve(program);
    site.traffic = new Traffic(site);
    site.defer(() => site.traffic.stop());
    await site.traffic.start();
    return site;
  }

  defer(clean) {
    this.#cleanups.push(clean);
  }

  async #init(program = process.env.STARLING) {
    this.database = await this.startDatabase();
    const server = createServer((req, res) => {
      res.on("finish", () => res.statusCode < 300 || this.routes.errors.push(`${req.url}: ${res.statusCode}`));
      void this.#handlers[req.url].node(req, res);
    }).listen(0, "127.0.0.1");
    this.defer(() => server.close().closeAllConnections());
    await once(server, "listening");
    const backend = `http://127.0.0.1:${server.address().port}`;
    this.env.URL = this.database.url;
    await this.sh(`"${program}" init --database "$URL" --checks ${backend}/checks --webhook ${backend}/events
      ${steps("operations.md", "Without Kubernetes")[0].replace(/^starling init.*/, "")}
      ${quoted("configuration.md", "Secrets", "kubectl create")}`);
    const [webhook] = this.manifest.spec.webhooks; // notices would take minutes
    this.edit({ spec: { webhooks: [{ ...webhook, events: [...webhook.events, "client_event"] }] } });
  }

  /** Starts PostgreSQL with the manual's role. url is that role's, which needs its password, and admin a superuser's. */
  async startDatabase(start = startPostgres) {
    const server = await start("wal_level=logical", "shared_buffers=16MB", "wal_retrieve_retry_interval=100ms");
    this.defer(server.stop);
    const host = server.url.split("host=")[1];
    const sql = async (input) => (await run("psql", ["-XqAt", "-v", "ON_ERROR_STOP=1", server.url], { input })).trim();
    await eventually(() => sql("SELECT 1"), "PostgreSQL"); // while it starts, a half-written pg_hba.conf would end it
    writeFileSync(join(host, "data/pg_hba.conf"), "local all chat scram-sha-256\nlocal all all trust\n");
    await sql("SELECT pg_reload_conf()");
    await sql(steps("database.md", "Grant rights")[0].replace("…", "secret"));
    return { sql, admin: server.url, url: `postgres://chat:secret@/postgres?host=${host}` };
  }

  async #serve(program) {
    this.restartBackend(); // gateways test its routes at their start
    this.gateways = await Gateways.start(2, [], () => [], (gateway) => {
      Object.assign(gateway, { program, url: `http://127.0.0.1:${gateway.client}` });
      this.#mount(gateway);
      const secrets = this.path(gateway.name);
      return ["-f", this.path("cluster.yaml"), "--secrets", secrets, "--mesh-key-file", join(secrets, "chat/mesh.keys")];
    });
    this.defer(() => this.gateways.stop());
    for (const gateway of this.gateways.list) await this.#awaitReady(gateway);
  }

  async #awaitReady(gateway) {
    await this.gateways.ready(gateway);
    await eventually(async () => (await fetch(`${gateway.url}/readyz`)).ok, `${gateway.name} to reach its database`, 180_000);
  }

  path(name) {
    return join(this.folder, name);
  }

  read(name) {
    return readFileSync(this.path(name), "utf8");
  }

  get secret() {
    return JSON.parse(this.read("secret.json"));
  }

  get manifest() {
    return parse(this.read("cluster.yaml"));
  }

  /** Adds YAML or an object to the manifest. */
  edit(part) {
    writeFileSync(this.path("cluster.yaml"), stringify(merge(this.manifest, typeof part === "string" ? parse(part) : part)));
  }

  /** Runs commands, and returns their output. Their variables in upper case stay for the next ones. */
  async sh(commands) {
    const PATH = [join(import.meta.dirname, "bin"), dirname(process.env.STARLING), process.env.PATH].join(delimiter);
    const script = `${commands}\nenv -0 > variables`;
    const output = await run("bash", ["-aeo", "pipefail", "-c", script], { cwd: this.folder, env: { ...this.env, PATH } });
    for (const [, name, value] of this.read("variables").matchAll(/(?:^|\0)([A-Z_]+)=([^\0]*)/g)) this.env[name] = value;
    return output.trim();
  }

  #mount(gateway) {
    const folder = this.path(`${gateway.name}/chat`);
    mkdirSync(folder, { recursive: true });
    for (const [key, value] of Object.entries({ ...this.secret, "mesh.keys": this.read("mesh.keys") })) {
      writeFileSync(join(folder, ".new"), value);
      renameSync(join(folder, ".new"), join(folder, key));
    }
  }

  /** Gives the Secret and the mesh keys to one gateway after the other, as Kubernetes does, with traffic in between. */
  async spread(hasArrived, gateways = this.gateways.list) {
    for (const gateway of gateways) {
      this.#mount(gateway);
      await eventually(() => hasArrived(gateway), `the Secret at ${gateway.name}`);
      await this.traffic.rounds();
    }
  }

  /** Stops a gateway with SIGTERM, once the load balancer has stopped using it. */
  async stop(gateway) {
    gateway.deregistered = true;
    await this.traffic.rounds(1);
    await this.gateways.end(gateway, "SIGTERM");
  }

  /** Starts a stopped gateway with the present manifest and Secret. */
  async launch(gateway, program) {
    assert.ok(this.gateways.balancer.listening, "the test has ended");
    gateway.program = program;
    rmSync(this.path(gateway.name), { recursive: true });
    this.#mount(gateway);
    this.gateways.run(gateway);
    await this.#awaitReady(gateway);
    gateway.deregistered = false;
  }

  /** Replaces one gateway at a time, by default with today's program. */
  async rollOut(program) {
    for (const gateway of this.gateways.list) {
      await this.stop(gateway);
      await this.launch(gateway, program);
      await this.traffic.rounds();
    }
  }

  /** Gives the backend its variables from the Secret. */
  restartBackend(variables) {
    this.variables = { ...this.secret, ...variables };
    const { WEBHOOK_SECRET } = this.variables;
    this.#handlers = {
      "/checks": checkHandler(WEBHOOK_SECRET, { message: () => true }),
      "/events": webhookHandler(WEBHOOK_SECRET, () => this.routes.webhooks++),
    };
  }

  /** Returns the backend's client for one gateway. */
  backend(gateway = this.gateways.list[0], { key = this.variables.STARLING_KEY, retries } = {}) {
    return new Backend({ url: gateway.url, key, retries });
  }

  /** Returns a page's client, by default behind the load balancer. */
  connect(sub, gateway, getToken = () => signToken(this.variables.TOKEN_SECRET, { sub })) {
    const client = new Starling(gateway ? `ws://127.0.0.1:${gateway.client}/ws` : this.gateways.url, { getToken });
    client.on("error", () => {});
    this.defer(() => client.close());
    return client;
  }

  /** Resolves to a gateway's /status. */
  async status(gateway) {
    const headers = { Authorization: `Bearer ${this.variables.STARLING_KEY.split("\n")[0]}` };
    return (await fetch(`http://127.0.0.1:${gateway.admin}/status`, { headers })).json();
  }
}
