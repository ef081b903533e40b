// A channel on one connection. During a move, a channel has two.

import type { Connection } from "../connection/connection.js";
import type { RefusedError } from "../base/errors.js";
import { View } from "./presence.js";
import type { Action } from "../base/types.js";

const RETRY_MS = 1_000;

interface JoinReply {
  partial?: boolean;
  recovered?: boolean;
  offset?: string;
  kept?: boolean;
  allow?: Action[];
  features?: string[];
}

type Answered = (err?: RefusedError) => void;

export class Subscription {
  readonly _connection: Connection;
  readonly _view = new View();
  /** The payload of the last reply to a join, with the latest `allow`. Undefined until the channel is joined. */
  _reply: JoinReply | undefined;
  /** How many of the latest messages the join has requested, until the first may have arrived. */
  _limit: number | undefined;
  /** The position after the last event, if the channel has history and nothing is missing. */
  _offset: string | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(connection: Connection) {
    this._connection = connection;
  }

  /** Joins, and calls answered unless the connection ends first. Calls retry if the gateway asks to. */
  _join(request: { limit?: number; [field: string]: unknown }, answered: Answered, retry: () => void): void {
    this._end();
    this._limit = request.limit;
    // Without a promise, because the missed messages may arrive in the same task as the reply.
    this._connection._call("join", JSON.stringify(request), (reply) => {
      if (!reply) return;
      this._reply = reply;
      this._offset = reply.offset;
      answered();
    }, (err) => {
      // Up to twice as long as the gateway asks for, to spread the clients.
      if (err.temporary) this.#timer = setTimeout(retry, (err.retryAfterMs ?? RETRY_MS) * (1 + Math.random()));
      answered(err);
    });
  }

  /** Cancels the next attempt to join. */
  _end(): void {
    clearTimeout(this.#timer);
  }
}
