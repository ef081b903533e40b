/**
 * Receives events over plain HTTP (server-sent events) where a proxy blocks WebSocket. It cannot
 * publish. Use it as `new Starling(url, { fallback: sse() })`.
 *
 * @packageDocumentation
 */

import { isEvent } from "./connection/connection.js";
import type { Dial, Target } from "./connection/transport.js";

// Joins within this time share a stream.
const BATCH_MS = 5;
// How often a new stream is tried before its joins fail.
const MAX_ATTEMPTS = 5;
const RETRY_MS = 100;
const OVERLAP_MS = 1_000;
// Proxies such as nginx refuse a URL or a header of over 8 KiB.
const MAX_LINE = 8_000;
const CLOSE_CODES: Record<number, number> = { 401: 4001, 429: 1013 };

interface Wanted {
  presence: string;
  /** This member's data. */
  data: unknown;
  /** The id of the join request, until it is answered. */
  id: number | undefined;
  /** The offset after the last event, if the channel has history. */
  after: string | undefined;
  /** How many of the latest messages to get if there is no such offset, until joined. */
  limit: number | undefined;
  /** The actions that the client has last heard of. */
  allow?: string[];
}

/** A transport for the option `fallback`. */
export function sse(options: { fetch?: typeof fetch } = {}): Dial {
  // Browsers refuse to run fetch as a method of another object.
  const doFetch: typeof fetch = (...args) => (options.fetch ?? fetch)(...args);
  return (target, message, closed) => new Receiver(doFetch, target, message, closed);
}

/**
 * A transport over a stream with all channels. Whenever the channels change, a new stream replaces
 * it, which may reach another gateway.
 */
class Receiver {
  #fetch: typeof fetch;
  #target: Target;
  #message: (text: string) => void;
  #closed: (code: number, reason: string) => void;
  #wanted = new Map<string, Wanted>();
  #current: Stream | undefined;
  #next: Stream | undefined;
  #member: unknown;
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** Replaced streams, until their overlap is over. */
  #retired = new Map<Stream, ReturnType<typeof setTimeout>>();
  #receivedAt = 0;
  #attempts = 0;
  /** How many new streams in a row have ended before they could replace the current one. */
  #broken = 0;
  /** How many channels the next stream may add. A gateway refuses a whole stream because of one. */
  #batch = Infinity;
  #silenceMs = Infinity;
  #ended = false;

  constructor(
    doFetch: typeof fetch, target: Target,
    message: (text: string) => void, closed: (code: number, reason: string) => void,
  ) {
    [this.#fetch, this.#target, this.#message, this.#closed] = [doFetch, target, message, closed];
    this.#plan(0);
  }

  close(): void {
    this.#end(1000, "");
  }

  send(text: string): void {
    const { type, id, payload } = JSON.parse(text);
    if (type === "join") {
      const { channel, presence = "full", after, limit } = payload;
      const old = this.#wanted.get(channel);
      // A join that only changes the presence mode continues where the last stream was.
      const last = limit ? undefined : old?.after;
      this.#wanted.set(channel, { presence, data: payload.data ?? old?.data, id, after: after ?? last, limit });
      this.#plan();
    } else if (type === "leave") {
      this.#wanted.delete(payload.channel);
      this.#plan();
      this.#later({ type: "reply", id, payload: { channel: payload.channel, nowAbsent: false } });
    } else if (type === "update" && this.#wanted.has(payload.channel)) {
      this.#wanted.get(payload.channel)!.data = payload.data;
      this.#plan();
      this.#later({ type: "reply", id, payload: { data: payload.data } });
    } else if (type === "ping") {
      // The gateway sends a comment at each heartbeat.
      if (performance.now() - this.#receivedAt < this.#silenceMs) this.#later({ type: "pong", id, payload });
    } else if (id !== undefined) {
      // unknown_type makes the client reconnect with the new token.
      const code = type === "auth" ? "unknown_type" : "forbidden";
      const message = `cannot send ${type} over server-sent events, which are used because WebSocket is blocked`;
      this.#later({ type: "error", id, payload: { code, message } });
    }
  }

  #later(frame: unknown): void {
    queueMicrotask(() => this.#ended || this.#message(JSON.stringify(frame)));
  }

  #plan(ms = BATCH_MS): void {
    clearTimeout(this.#timer);
    if (!this.#ended) this.#timer = setTimeout(() => void this.#open(), ms);
  }

  /** Returns those of the channels that the current stream lacks. */
  #added(channels: Map<string, Wanted>): string[] {
    return [...channels.keys()].filter((channel) => !this.#current?.wanted.has(channel));
  }

  /** Adds the channels that had to wait for this stream. */
  #continue(stream: Stream): void {
    this.#attempts = this.#broken = 0;
    this.#batch = Infinity;
    if ([...this.#wanted.keys()].some((channel) => !stream.wanted.has(channel))) this.#plan();
  }

  #url(channels: Map<string, Wanted>): URL {
    const { url, member, session } = this.#target;
    const to = new URL(url);
    to.pathname = `${to.pathname.replace(/\/(ws\/?)?$/, "")}/v1/events`;
    if (member !== undefined) to.searchParams.set("member", member);
    to.searchParams.set("session", session);
    const wanted = [...channels.values()];
    const hasData = wanted.some(({ data }) => data !== undefined);
    for (const [channel, { presence, data }] of channels) {
      to.searchParams.append("channel", channel);
      to.searchParams.append("presence", presence);
      if (hasData) to.searchParams.append("data", JSON.stringify(data) ?? "");
    }
    // One limit applies to all channels.
    const limit = Math.max(...wanted.map(({ limit = 0 }) => limit));
    if (limit > 0) to.searchParams.set("limit", `${limit}`);
    return to;
  }

  /** Adds the offsets to the URL or, if that gets too long, the first ones to a header. */
  #addOffsets(channels: Map<string, Wanted>, url: URL, headers: Record<string, string>): void {
    const offsets = [...channels.values()].map(({ after = "" }) => after);
    if (!offsets.some(Boolean)) return;
    // A comma takes 3 characters in a URL, and "-" stands for a lost offset.
    let room = MAX_LINE - url.href.length - 4 * offsets.length;
    if (offsets.join("").length <= room) {
      url.searchParams.set("lastEventId", offsets.join());
      return;
    }
    let first = offsets.shift()!;
    while (offsets.length > 0 && first.length + offsets[0]!.length < MAX_LINE) first += `,${offsets.shift()}`;
    headers["Last-Event-ID"] = first;
    room = MAX_LINE - url.href.length - 4 * offsets.length;
    const rest = offsets.map((offset) => (offset && (room -= offset.length) < 0 ? "-" : offset));
    if (rest.length > 0) url.searchParams.set("moreOffsets", rest.join());
  }

  async #open(): Promise<void> {
    this.#next?.abort();
    const channels = new Map(this.#wanted);
    for (const channel of this.#added(channels).slice(this.#batch)) channels.delete(channel);
    const stream = (this.#next = new Stream(channels));
    const { token } = this.#target;
    let reason = "the event stream has ended";
    try {
      const headers: Record<string, string> = token === undefined ? {} : { Authorization: `Bearer ${token}` };
      const url = this.#url(channels);
      this.#addOffsets(channels, url, headers);
      const response = await this.#fetch(url, { headers, cache: "no-store", signal: stream.signal });
      if (!response.ok) await this.#refused(stream, response);
      else if (response.body) await this.#read(stream, response.body);
    } catch (err) {
      // Errors may quote the request's headers.
      reason = `the event stream has failed: ${token ? String(err).replaceAll(token, "*") : err}`;
    }
    // Other streams were aborted on purpose.
    if (stream === this.#current || (stream === this.#next && !this.#current)) this.#end(1006, reason);
    else if (stream === this.#next) this.#retry(reason);
  }

  /** Tries another stream while the current one continues. Joins wait for it, so a lasting failure is reported. */
  #retry(message: string): void {
    if (++this.#broken === MAX_ATTEMPTS) this.#later({ type: "error", payload: { code: "unavailable", message } });
    this.#plan(1_000);
  }

  /** Handles a refused stream. If there is another one, that continues, and only new joins fail. */
  async #refused(stream: Stream, response: Response): Promise<void> {
    const text = await response.text();
    // Used if the body has no retryAfterMs. Dates are ignored, since the clocks may differ.
    const retryAfterMs = Number(response.headers.get("Retry-After") ?? NaN) * 1_000 || undefined;
    let problem: { code: string; detail: string; retryAfterMs?: number } = { code: "unavailable", detail: text };
    try {
      problem = JSON.parse(text);
    } catch {
      // The response of a proxy.
    }
    const payload = { code: problem.code, message: problem.detail, retryAfterMs: problem.retryAfterMs ?? retryAfterMs };
    if (!this.#current) {
      this.#message(JSON.stringify({ type: "error", payload }));
      this.#end(CLOSE_CODES[response.status] ?? (response.status < 500 ? 1008 : 1013), problem.detail);
      return;
    }
    this.#next = undefined;
    // The next attempt may reach a gateway that is not full or draining.
    if ((response.status > 500 || response.status === 429) && ++this.#attempts < MAX_ATTEMPTS) {
      this.#plan(RETRY_MS * (1 + Math.random()));
      return;
    }
    const added = this.#added(stream.wanted).length;
    if (added > 1 && response.status < 500 && response.status !== 429) {
      this.#batch = Math.ceil(added / 2);
      this.#plan();
      return;
    }
    for (const [channel, { id }] of stream.wanted) {
      if (id === undefined || this.#wanted.get(channel)?.id !== id) continue;
      this.#wanted.delete(channel);
      this.#message(JSON.stringify({ type: "error", id, payload: { ...payload, channel } }));
    }
    this.#continue(stream);
  }

  async #read(stream: Stream, body: ReadableStream<Uint8Array>): Promise<void> {
    const reader = body.getReader();
    const decoder = new TextDecoder();
    for (let rest = ""; ; ) {
      const { value, done } = await reader.read();
      if (done) return;
      this.#receivedAt = performance.now();
      const blocks = (rest + decoder.decode(value, { stream: true })).split("\n\n");
      rest = blocks.pop()!;
      for (const block of blocks) {
        const data = block.split("\n").filter((line) => line.startsWith("data: "));
        if (data.length > 0 && !this.#ended) this.#receive(stream, data.map((line) => line.slice(6)).join("\n"));
      }
    }
  }

  #receive(stream: Stream, text: string): void {
    const frame = JSON.parse(text);
    const { type, payload } = frame;
    const { channel, offset } = isEvent(frame) ? frame : payload;
    const wanted = this.#wanted.get(channel);
    // A join for the latest messages must not continue after a new one instead.
    if (wanted && offset && (type === "starling:joined" || !wanted.limit)) wanted.after = offset;
    if (type === "welcome") {
      if (!this.#current) {
        this.#silenceMs = 2 * payload.heartbeatMs;
        this.#current = stream;
        this.#member = payload.memberId;
        this.#message(text);
      }
      // A cookie can change between two streams.
      if (payload.memberId !== this.#member) return this.#end(1000, "another member has signed in");
      if (stream.wanted.size === 0) this.#replace(stream);
    } else if (type === "starling:joined") {
      this.#joined(stream, payload);
    } else if (type === "starling:close") {
      if (stream === this.#current) this.#end(payload.code, payload.reason);
    } else {
      if (type === "presence:snapshot") stream.snapshots.add(payload.channel);
      // The newest stream with a snapshot reports presence. Events may come from any, since the
      // client drops duplicates.
      const fromAny = isEvent(frame) || type === "gap" || payload.mid;
      const outdated = () =>
        this.#retired.has(stream) || (stream === this.#current && this.#next?.snapshots.has(payload.channel));
      if (!fromAny && outdated()) return;
      if (wanted && type === "starling:allowed") wanted.allow = payload.allow;
      this.#message(text);
    }
  }

  #joined(
    stream: Stream, payload: { channel: string; partial?: boolean; recovered?: boolean; allow?: string[] },
  ): void {
    stream.joining.delete(payload.channel);
    const wanted = this.#wanted.get(payload.channel);
    if (wanted?.id !== undefined && stream.wanted.get(payload.channel)?.id === wanted.id) {
      this.#message(JSON.stringify({ type: "reply", id: wanted.id, payload }));
      wanted.id = wanted.limit = undefined;
    } else {
      const { channel, allow, partial, recovered } = payload;
      // Permissions may have changed between the streams. A pending join learns them from its reply.
      const allowed = { type: "starling:allowed", payload: { channel, allow } };
      if (wanted?.id === undefined && `${allow}` !== `${wanted?.allow}`) this.#message(JSON.stringify(allowed));
      if (partial && !recovered) this.#message(JSON.stringify({ type: "gap", payload: { channel, gateway: "*" } }));
    }
    if (wanted) wanted.allow = payload.allow;
    if (stream.joining.size === 0) this.#replace(stream);
  }

  /** Makes the new stream the current one, once it has joined all channels. */
  #replace(stream: Stream): void {
    if (stream !== this.#next) return;
    this.#continue(stream);
    const old = this.#current;
    [this.#current, this.#next] = [stream, undefined];
    // Earlier publishes may still arrive on the old stream.
    if (old && old !== stream) this.#retired.set(old, setTimeout(() => this.#drop(old), OVERLAP_MS));
  }

  #drop(stream: Stream): void {
    this.#retired.delete(stream);
    stream.abort();
  }

  #end(code: number, reason: string): void {
    if (this.#ended) return;
    this.#ended = true;
    clearTimeout(this.#timer);
    this.#current?.abort();
    this.#next?.abort();
    for (const [stream, timer] of this.#retired) {
      clearTimeout(timer);
      stream.abort();
    }
    queueMicrotask(() => this.#closed(code, reason));
  }
}

class Stream {
  readonly wanted: Map<string, Wanted>;
  /** Channels that are not joined yet. */
  readonly joining: Set<string>;
  /** Channels with a presence snapshot. */
  readonly snapshots = new Set<string>();
  #controller = new AbortController();

  constructor(wanted: Map<string, Wanted>) {
    this.wanted = new Map([...wanted].map(([channel, state]) => [channel, { ...state }]));
    this.joining = new Set(wanted.keys());
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  abort(): void {
    this.#controller.abort();
  }
}
