// Real gateways behind a load balancer.

import { spawn } from "node:child_process";
import { createHmac, randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "./until.mjs";

const HOST = "127.0.0.1";

/** The key for the HTTP API of gateways with the auth `withKey`. */
export const KEY = "k".repeat(32);
const keyFlags = (dir) => {
  mkdirSync(join(dir, "api"));
  writeFileSync(join(dir, "api", "keys"), `test ${KEY}\n`);
  return ["--secrets", dir, "--set", "auth.apiKeysSecretRef={name: api, key: keys}"];
};
export const withKey = (dir) => ["--anonymous", ...keyFlags(dir)];

const secret = randomBytes(32).toString("hex");
const encode = (value) => Buffer.from(JSON.stringify(value)).toString("base64url");

/** Returns a token for gateways with the auth `withTokens`. Without `channels`, it opens all. */
export function sign(sub, seconds, more) {
  const iat = Math.floor(Date.now() / 1_000);
  const claims = { sub, iat, exp: iat + seconds, everywhere: !more?.channels, ...more };
  const text = `${encode({ alg: "HS256" })}.${encode(claims)}`;
  return `${text}.${createHmac("sha256", secret).update(text).digest("base64url")}`;
}

/** The auth of gateways that accept the tokens of `sign` and the key. */
export const withTokens = (dir) => {
  mkdirSync(join(dir, "jwt"));
  writeFileSync(join(dir, "jwt", "key"), secret);
  const keys = "[{name: a, secretRef: {name: jwt, key: key}}]";
  const rules = `[{channels: ["*"], allow: [join, publish, presence, typing, history],
    to: {type: Claim, claim: everywhere, values: ["true"]}}]`;
  return ["--set", `auth={type: JWT, jwt: {leeway: 0s, keys: ${keys}}, rules: ${rules}}`, ...keyFlags(dir)];
};

export class Gateways {
  #dir = mkdtempSync(join(tmpdir(), "starling-js-"));
  #sockets = new Set();
  #turn = 0;
  list = [];

  /**
   * Starts gateways and waits until they are connected. auth gets a directory and returns more
   * flags, and flagsOf those of one gateway.
   */
  static async start(count = 3, flags = [], auth = () => ["--anonymous"], flagsOf = () => []) {
    const all = new Gateways();
    all.flags = [...auth(all.#dir), ...flags];
    writeFileSync(join(all.#dir, "mesh.key"), `${randomBytes(32).toString("base64")}\n`);
    const ports = await freePorts(3 * count);
    all.list = Array.from({ length: count }, (_, i) => {
      const [client, admin, mesh] = ports.slice(3 * i);
      return { name: `gateway-${i + 1}`, client, admin, mesh };
    });
    process.on("exit", () => all.list.forEach((gateway) => gateway.process?.kill("SIGKILL")));
    await all.#balance();
    try {
      for (const gateway of all.list) gateway.flags = await flagsOf(gateway);
      for (const gateway of all.list) all.run(gateway);
      for (const gateway of all.list) await all.ready(gateway);
    } catch (err) {
      await all.stop();
      throw err;
    }
    return all;
  }

  run(gateway) {
    // With --join, a single gateway would look for others for 5 s.
    const peers = this.list.length > 1 ? ["--join", this.list.map(({ mesh }) => `${HOST}:${mesh}`).join()] : [];
    const args = ["gateway", "--node-name", gateway.name, "--listen", `${HOST}:${gateway.client}`,
      "--admin-listen", `${HOST}:${gateway.admin}`, "--mesh-listen", `${HOST}:${gateway.mesh}`, "--mesh-key-file", join(
        this.#dir, "mesh.key",
      ),
      ...peers, "--set", "observability.logLevel=Warn", ...this.flags,
      ...(gateway.flags ?? [])];
    gateway.output = "";
    gateway.process = spawn(gateway.program ?? process.env.STARLING, args, { stdio: ["ignore", "pipe", "pipe"] });
    gateway.gone = once(gateway.process, "exit").then(() => { gateway.process = undefined; });
    for (const stream of [gateway.process.stdout, gateway.process.stderr]) stream.on(
      "data", (data) => { gateway.output += data; },
    );
  }

  /** Waits until a gateway is ready and connected to the others. */
  async ready(gateway) {
    const others = this.list.filter((other) => other.process).length - 1;
    await until(async () => {
      if (!gateway.process) throw new Error(`${gateway.name} ended:\n${gateway.output}`);
      try {
        const ready = (await fetch(`http://${HOST}:${gateway.admin}/readyz`)).ok;
        const status = await (await fetch(`http://${HOST}:${gateway.admin}/status`)).json();
        return ready && status.peers.length >= others;
      } catch {
        return false;
      }
    }, `${gateway.name} to be ready`);
  }

  named(name) {
    return this.list.find((gateway) => gateway.name === name);
  }

  /** Stops a gateway: SIGTERM drains it, SIGKILL does not. */
  async end(gateway, signal) {
    gateway.process.kill(signal);
    await gateway.gone;
  }

  async stop() {
    for (const socket of this.#sockets) socket.destroy();
    this.balancer.close();
    for (const gateway of this.list) if (gateway.process) await this.end(gateway, "SIGKILL");
    rmSync(this.#dir, { recursive: true, force: true });
  }

  /** Forwards each connection to the next gateway that accepts it, and is not `deregistered`. */
  async #balance() {
    this.balancer = createServer((socket) => {
      this.#track(socket);
      this.#pass(socket, this.list.length);
    });
    this.balancer.listen(0, HOST);
    await once(this.balancer, "listening");
    this.url = `ws://${HOST}:${this.balancer.address().port}/ws`;
  }

  #pass(socket, attempts) {
    const registered = this.list.filter(({ deregistered }) => !deregistered);
    if (attempts === 0 || registered.length === 0) {
      socket.destroy();
      return;
    }
    const upstream = connect(registered[this.#turn++ % registered.length].client, HOST);
    this.#track(upstream);
    let connected = false;
    upstream.on("connect", () => {
      connected = true;
      socket.pipe(upstream).pipe(socket);
    });
    upstream.on("close", () => (connected ? socket.destroy() : this.#pass(socket, attempts - 1)));
    socket.on("close", () => upstream.destroy());
  }

  #track(socket) {
    this.#sockets.add(socket);
    socket.on("error", () => {});
    socket.on("close", () => this.#sockets.delete(socket));
  }
}

/**
 * Returns free ports below those that the kernel and `starling up` choose. Other tests don't take
 * them, even while a gateway restarts: until it exits, this process listens 4,000 ports higher.
 */
export async function freePorts(count) {
  const listens = (server) => once(server, "listening").then(() => true, () => false);
  const ports = [];
  while (ports.length < count) {
    const port = 11_000 + Math.floor(Math.random() * 4_000);
    if (!await listens(createServer().listen(port + 4_000, HOST).unref())) continue;
    const server = createServer().listen(port, HOST);
    if (await listens(server)) ports.push(port);
    await new Promise((done) => server.close(done));
  }
  return ports;
}
