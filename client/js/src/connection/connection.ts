// A connection to one gateway: its frames and requests. connector.ts decides when to connect.

import { type Refusal, RefusedError } from "../base/errors.js";
import { now } from "../base/platform.js";
import type { Dial, Target, Transport } from "./transport.js";
import type { Frame } from "../base/types.js";

const PONG_MS = 10_000;
const CLOSE_MS = 3_000;
const MIN_HEARTBEAT_MS = 200;

/** What a gateway tells a new connection, with the values until then. */
export const NO_WELCOME = { gateway: "", connId: "", memberId: "", maxMessageBytes: Infinity };

export interface ConnectionListener {
  _welcomed(): void;
  _received(frame: Frame): void;
  /** The round trip time has been measured. */
  _measured(): void;
  /** The client should move now. */
  _move(): void;
  /** Called once. refusal is the error that came instead of a welcome. */
  _closed(code: number, reason: string, refusal: Refusal | undefined): void;
}

type Resolve = (payload?: any) => void;
type Reject = (err: RefusedError) => void;

/** Sends requests over a transport, matches the answers and checks that the gateway is alive. */
export class Connection {
  #listener: ConnectionListener;
  #requests = new Map<number, [type: string, Resolve, Reject]>();
  #lastId = 0;
  /** The last offset of each channel. */
  #offsets = new Map<string, string>();
  #timers = new Set<ReturnType<typeof setTimeout>>();
  #receivedAt = 0;
  #refusal: Refusal | undefined;
  #ended = false;
  /** How long the client keeps reading after a move. */
  #overlapMs = 1_000;

  /** Undefined while the client waits for a token. */
  _transport: Transport | undefined;
  _welcome: typeof NO_WELCOME & { features?: string[] } = NO_WELCOME;
  /** Whether the gateway has welcomed it, and it has not ended. */
  _open = false;
  /** The gateway's time in its welcome or latest answer, in milliseconds since 1970. */
  _answeredAt = 0;
  /** The time of the latest heartbeat, on the clock that keeps going while the device sleeps. */
  _heardAt = Date.now();
  /** The last round trip time in milliseconds. */
  _rttMs: number | null = null;
  /** The gateway has asked the client to move, and the delay is over. */
  _moveDue = false;

  constructor(listener: ConnectionListener) {
    this.#listener = listener;
  }

  /** Connects, and gives up if there is no welcome after dialMs. */
  _dial(dial: Dial, target: Target, dialMs: number): void {
    this._transport = dial(target, (text) => this.#receive(text), (code, reason) => this.#end(code, reason));
    this.#later(dialMs, () => this._open || this.#abort());
  }

  /** Sends a frame without asking for an answer. */
  _send(type: string, payload: unknown): void {
    if (this._open) this._transport?.send(JSON.stringify({ type, payload }));
  }

  /**
   * Sends a request with a JSON payload and resolves to the payload of the reply. Resolves to
   * undefined if the connection ends first: the gateway may or may not have carried out the
   * request. Rejects with a RefusedError.
   */
  _request(type: string, json: string): Promise<any> {
    return new Promise((resolve, reject) => this._call(type, json, resolve, reject));
  }

  /** Like _request, but calls a function at once when the answer arrives. */
  _call(type: string, json: string, resolve: Resolve, reject: Reject): void {
    if (!this._open) return resolve();
    const id = ++this.#lastId;
    this.#requests.set(id, [type, resolve, reject]);
    this._transport?.send(`{"type":"${type}","id":${id},"payload":${json}}`);
  }

  /** Sends a ping, and drops the connection if nothing arrives within withinMs. */
  _probe(withinMs = PONG_MS): void {
    if (!this._open) return;
    const sent = now();
    this._send("ping", { sent });
    // In two steps: after a long suspension, frames that have arrived must be read before the
    // check.
    const check = () => this.#receivedAt >= sent || this.#abort();
    this.#later(withinMs / 2, () => this.#later(withinMs / 2, check));
  }

  /** Closes a connection that has been replaced, after the overlap. */
  _retire(): void {
    this.#later(this.#overlapMs, () => this._close());
  }

  /** Closes the connection without waiting long for an answer. */
  _close(): void {
    if (this.#ended || !this._transport) return;
    this._transport.close();
    this.#later(CLOSE_MS, () => this.#end());
  }

  /** Drops the connection at once: a close handshake with a dead gateway takes a minute. */
  #abort(): void {
    this._transport?.close();
    this.#end();
  }

  #receive(text: string): void {
    if (this.#ended) return;
    this.#receivedAt = now();
    const frame = parse(text);
    if (!frame) return;
    const { type, payload } = frame;
    this.#expand(isEvent(frame) ? frame : payload);
    if (frame.id !== undefined && (type === "reply" || type === "error")) {
      this.#answer(frame);
    } else if (type === "welcome") {
      this.#welcomed(frame);
    } else if (type === "pong") {
      this._heardAt = Date.now();
      this._rttMs = now() - payload.sent;
      this.#listener._measured();
    } else if (type === "error" && !this._open) {
      this.#refusal = payload;
    } else if (type === "reconnect") {
      // The gateway gives each client a different delay, to spread them over time.
      this.#overlapMs = payload.overlapMs ?? this.#overlapMs;
      this.#later(payload.afterMs, () => {
        this._moveDue = true;
        this.#listener._move();
      });
    } else {
      this.#listener._received(frame);
    }
  }

  /** Makes an offset whole. "HEAD.TEXT.TAIL" keeps so many characters of the last one at each end. */
  #expand(fields: { channel?: string; offset?: string }): void {
    const { channel = "", offset } = fields;
    if (typeof offset !== "string") return;
    const [head, text, tail] = offset.split(".");
    const last = this.#offsets.get(channel) ?? "";
    if (tail) fields.offset = last.slice(0, +head!) + text + last.slice(last.length - +tail);
    this.#offsets.set(channel, fields.offset!);
  }

  #welcomed({ payload, ts }: Frame): void {
    this._welcome = { ...NO_WELCOME, ...payload };
    this._open = true;
    this._answeredAt = ts;
    const every = Math.max(MIN_HEARTBEAT_MS, payload.heartbeatMs || 25_000);
    const beat = () => {
      this._probe(Math.min(PONG_MS, every));
      this.#later(every, beat);
    };
    beat();
    this.#listener._welcomed();
  }

  #answer({ type, id, payload, ts }: Frame): void {
    if (ts > this._answeredAt) this._answeredAt = ts;
    const [request, resolve, reject] = this.#requests.get(id!) ?? [];
    this.#requests.delete(id!);
    if (request === "leave") this.#offsets.delete(payload.channel);
    if (type === "reply") resolve?.(payload);
    else reject?.(new RefusedError({ request, ...payload }));
  }

  #end(code = 1006, reason = ""): void {
    if (this.#ended) return;
    this.#ended = true;
    this._open = false;
    for (const timer of this.#timers) clearTimeout(timer);
    for (const [, resolve] of this.#requests.values()) resolve();
    this.#requests.clear();
    this.#listener._closed(code, reason, this.#refusal);
  }

  /** Calls fn after ms, unless the connection has ended. */
  #later(ms: number, fn: () => void): void {
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      fn();
    }, ms);
    this.#timers.add(timer);
  }
}

/** Parses a frame. Returns undefined for anything that is not an object with a type. */
function parse(text: string): Frame | undefined {
  try {
    const frame = JSON.parse(text);
    if (typeof frame?.type !== "string") return undefined;
    // An application may publish null.
    if (!isEvent(frame)) frame.payload ??= {};
    return frame;
  } catch {
    return undefined;
  }
}

/** Whether a frame is an application's event. Events for a member have no channel, but a mid. */
export function isEvent({ channel, mid }: Frame): boolean {
  return (channel ?? mid) !== undefined;
}
