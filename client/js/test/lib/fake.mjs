// A scripted gateway, for situations that are hard to provoke on a real one.

import { once } from "node:events";
import { createServer } from "node:http";
import { WebSocketServer } from "ws";
import { checkRequest } from "./schema.mjs";
import { until } from "./until.mjs";

export class FakeGateway {
  /** All connections in order, including closed ones. */
  conns = [];
  /** The gateway names for the next connections. The last one repeats. */
  names = ["gateway-a"];
  members = [];
  typing = [];
  heartbeatMs = 25_000;
  maxMessageBytes = 65_536;
  /** How far its clock is ahead of the client's. */
  aheadMs = 0;
  /** The frame types that are answered automatically. */
  answers = new Set(["welcome", "join", "leave", "publish", "update", "ping", "auth", "edit", "delete", "read"]);
  /** The error and close code for new connections, instead of a welcome. */
  refusal = null;
  /** Whether a frame that breaks the protocol's schema fails the test. Turn it off to pass bad arguments. */
  checksFrames = true;

  static async start() {
    const fake = new FakeGateway();
    fake.http = createServer();
    fake.sockets = new WebSocketServer({ noServer: true });
    fake.http.on("upgrade", (req, socket, head) => {
      fake.sockets.handleUpgrade(req, socket, head, (ws) => fake.accept(ws, req));
    });
    fake.http.listen(0, "127.0.0.1");
    await once(fake.http, "listening");
    fake.port = fake.http.address().port;
    fake.url = `ws://127.0.0.1:${fake.port}/ws`;
    return fake;
  }

  accept(socket, req) {
    const name = this.names.length > 1 ? this.names.shift() : this.names[0];
    this.conns.push(new FakeConn(this, socket, req, name, this.conns.length));
  }

  /** Waits for the nth connection, counted from 0. */
  async conn(n) {
    await until(() => this.conns.length > n, `connection ${n}`);
    return this.conns[n];
  }

  /** Drops all connections and refuses new ones until resume. */
  async pause() {
    await this.close();
    this.resume = async () => {
      this.http.listen(this.port, "127.0.0.1");
      await once(this.http, "listening");
    };
  }

  async close() {
    for (const conn of this.conns) conn.socket.terminate();
    this.http.closeAllConnections();
    if (this.http.listening) await new Promise((done) => this.http.close(done));
  }
}

class FakeConn {
  /** All frames from the client. */
  frames = [];
  closed = null;

  constructor(fake, socket, req, gateway, index) {
    const query = new URL(req.url, fake.url).searchParams;
    const offered = (req.headers["sec-websocket-protocol"] ?? "").split(/, */).filter(Boolean);
    Object.assign(this, { fake, socket, query, offered, gateway, index, id: `${gateway}-${index}` });
    socket.on("message", (data) => this.#receive(JSON.parse(data)));
    socket.on("close", (code) => { this.closed = { code }; });
    socket.on("error", () => {});
    if (fake.refusal) this.refuse(fake.refusal);
    else if (fake.answers.has("welcome")) this.welcome();
  }

  /** The token from the handshake. */
  get token() {
    return this.offered.find((value) => value.startsWith("starling.token."))?.slice("starling.token.".length);
  }

  send(type, payload, more = {}) {
    this.socket.send(JSON.stringify({ type, payload, ts: Date.now() + this.fake.aheadMs, ...more }));
  }

  welcome() {
    const { heartbeatMs, maxMessageBytes, features } = this.fake;
    this.send("welcome", {
      connId: this.id, memberId: this.query.get("member"), gateway: this.gateway, heartbeatMs, maxMessageBytes, features,
    });
  }

  /** Sends an application event. */
  event(mid, payload, { type = "message", channel = "room", from = "ben", offset, key } = {}) {
    this.send(type, payload, { channel, from, mid, offset, key });
  }

  /** Sends a direct event. */
  direct(mid, type, payload) {
    this.send(type, payload, { mid });
  }

  snapshot(channel, members, more = {}) {
    this.send(
      "presence:snapshot", { channel, members, memberCount: members.length, typing: this.fake.typing, ...more },
    );
  }

  reply(request, payload) {
    this.send("reply", payload, { id: request.id });
  }

  error(request, payload) {
    this.send("error", payload, request ? { id: request.id } : {});
  }

  joined(request, more = {}) {
    const { channel, presence } = request.payload;
    if (presence !== "none") this.snapshot(channel, [...new Set([...this.fake.members, this.query.get("member")])]);
    this.reply(request, { channel, newlyPresent: true, ...more });
  }

  /** Returns the frames of one type so far. */
  all(type) {
    return this.frames.filter((frame) => frame.type === type);
  }

  /** Returns the latest frame of a type. */
  last(type) {
    return this.all(type).at(-1);
  }

  /** Waits for the nth frame of a type, counted from 0. */
  async received(type, n = 0) {
    await until(() => this.all(type).length > n, `frame ${n} of type ${type} on connection ${this.index}`);
    return this.all(type)[n];
  }

  end() {
    return until(() => this.closed, `end of connection ${this.index}`);
  }

  refuse({ code, error }) {
    this.send("error", error);
    this.socket.close(code, error.message);
  }

  #receive(frame) {
    this.frames.push(frame);
    if (this.fake.checksFrames) process.nextTick(checkRequest, frame); // where the client can't catch the error
    if (!this.fake.answers.has(frame.type)) return;
    if (frame.type === "join") this.joined(frame);
    if (frame.type === "leave") this.reply(frame, { channel: frame.payload.channel, nowAbsent: true });
    if (frame.type === "publish") this.reply(frame, { mid: `m-${frame.payload.key}` });
    if (frame.type === "update") this.reply(frame, { data: frame.payload.data });
    if (frame.type === "auth") this.reply(frame, {});
    if (frame.type === "edit") this.reply(frame, { mid: frame.payload.mid, rev: 1 });
    if (frame.type === "delete" || frame.type === "read") this.reply(frame, { mid: frame.payload.mid });
    if (frame.type === "ping") this.send("pong", frame.payload);
  }
}
