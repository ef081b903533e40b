// Errors, with classes for `instanceof` and codes for `switch`.

/** Error codes of gateways. docs/protocol.md describes them. */
export type ServerErrorCode =
  | "bad_request"
  | "unknown_type"
  | "reserved_type"
  | "not_joined"
  | "not_found"
  | "forbidden"
  | "rejected"
  | "too_large"
  | "quota_exceeded"
  | "rate_limited"
  | "too_many_channels"
  | "too_late"
  | "unavailable";

/** Error codes of the client itself. */
export type ClientErrorCode =
  | "closed" | "timeout" | "queue_full" | "not_joined" | "too_large" | "token" | "dropped" | "too_late"
  | "unreachable" | "unsupported";

/** The base class of this package's errors. */
export class StarlingError extends Error {
  override name = "StarlingError";
  /** One of the codes above, or a new one from a later gateway. */
  declare readonly code: ServerErrorCode | ClientErrorCode | "invalid_options" | (string & {});

  constructor(code: string, message: string, options?: { cause: unknown }) {
    super(message, options);
    this.code = code;
  }
}

/** The payload of an `error` frame. */
export interface Refusal {
  code?: string;
  message?: string;
  reason?: string;
  scope?: "request" | "channel" | "connection";
  channel?: string;
  request?: string;
  retryAfterMs?: number;
  limitBytes?: number;
}

/** A gateway refused a request or the connection. */
export class RefusedError extends StarlingError {
  override name = "RefusedError";
  /** Tells errors with the same code apart: see docs/protocol.md. */
  declare readonly reason?: string;
  /** What must wait until the request is repeated, if the gateway says so. */
  declare readonly scope?: Refusal["scope"];
  /** The channel concerned, if any. */
  declare readonly channel?: string;
  /** The type of the refused request; undefined if the connection was refused. */
  declare readonly request?: string;
  /** How long to wait before trying again, in milliseconds, if known. */
  declare readonly retryAfterMs?: number;
  /** The size limit that a file exceeds, if known. */
  declare readonly limitBytes?: number;
  /** The close code, if the connection was refused. */
  declare readonly closeCode?: number;

  constructor({ code = "unknown", message = "", ...refusal }: Refusal, closeCode?: number) {
    super(code, message);
    const { reason, scope, channel, request, retryAfterMs, limitBytes } = refusal;
    Object.assign(this, { reason, scope, channel, request, retryAfterMs, limitBytes, closeCode });
  }

  /** Whether the same request may succeed later. */
  get temporary(): boolean {
    return this.code === "unavailable" || this.code === "rate_limited";
  }
}

/** The client was closed, or a gateway closed the connection with `closeCode`. */
export class ClosedError extends StarlingError {
  override name = "ClosedError";
  declare readonly closeCode?: number;

  constructor(message: string, closeCode?: number) {
    super("closed", message);
    Object.assign(this, { closeCode });
  }
}

/**
 * A publish was not accepted in time. It may still have been delivered if a connection broke. If a
 * gateway has refused it for now, `cause` has the reason.
 */
export class TimeoutError extends StarlingError {
  override name = "TimeoutError";
}

/** More than `maxQueued` publishes are queued. */
export class QueueFullError extends StarlingError {
  override name = "QueueFullError";
}

/** `getToken` failed or returned no valid token. `cause` has the reason. */
export class TokenError extends StarlingError {
  override name = "TokenError";
}
