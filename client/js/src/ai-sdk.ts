"use client";
/**
 * `useStarlingChat`, which replaces `useChat` of the AI SDK.
 *
 * @packageDocumentation
 */

import type { UIMessage } from "ai";
import { useEffect, useReducer, useRef, useState } from "react";
import { type ChatOptions, StarlingChat, type TurnRequest } from "./ai.js";
import type { Channel } from "./channel.js";
import { hold } from "./hold.js";
import { useStarling } from "./react.js";
import { shared } from "./shared.js";
import type { Starling } from "./starling.js";

export type { TurnRequest };

export interface UseChatOptions<M extends UIMessage = UIMessage> extends ChatOptions<M> {
  /** The channel of the chat. It needs history, and the permissions `join`, `history` and `stop`. */
  channel: string;
  /** Default: that of the StarlingProvider above. */
  client?: Starling;
}

const ACTIONS = [
  "sendMessage", "regenerate", "stop", "addToolOutput", "addToolApprovalResponse", "setMessages", "clearError",
  "loadOlder",
] as const;
type Actions<M extends UIMessage> = Pick<StarlingChat<M>, (typeof ACTIONS)[number]>;

/** What `useChat` returns, and older turns. The functions do not change between renders. */
export type UsedChat<M extends UIMessage = UIMessage> = Actions<M>
  & Pick<StarlingChat<M>, "messages" | "status" | "error" | "more" | "loading"> & { id: string };

const NOTHING: never[] = [];

/** A chat and its channel. It outlives its component until its questions are sent. */
class Session<M extends UIMessage> {
  readonly chat: StarlingChat<M>;
  readonly channel: Channel;
  readonly id: string;
  /** Each render may change the callbacks and the transport. */
  options: ChatOptions<M>;
  #ends: (() => void)[];

  /** Continues a session whose component has gone, as in StrictMode, or starts one. */
  static take<M extends UIMessage>(channel: Channel, id: string, options: ChatOptions<M>): Session<M> {
    const unused = unusedOf<M>(channel);
    const session = [...unused].find((each) => each.id === id) ?? new Session(channel, id, options);
    unused.delete(session);
    session.options = options;
    return session;
  }

  constructor(channel: Channel, id: string, options: ChatOptions<M>) {
    [this.channel, this.id, this.options] = [channel, id, options];
    const release = hold(channel, "none");
    const transport = () => this.options.transport;
    this.chat = new StarlingChat<M>(channel, {
      ...options, id,
      get transport() { return transport(); },
      // The actions of a component that has moved on belong to another chat.
      onToolCall: (event) => (unusedOf<M>(channel).has(this) ? undefined : this.options.onToolCall?.(event)),
      onData: (part) => this.options.onData?.(part),
      onFinish: (event) => this.options.onFinish?.(event),
      onError: (error) => this.options.onError?.(error),
      sendAutomaticallyWhen: (event) => this.options.sendAutomaticallyWhen?.(event) ?? false,
    });
    this.#ends = [this.chat.on("change", () => this.#endIfUnused()), () => this.chat.close(), release];
  }

  leave(): void {
    unusedOf<M>(this.channel).add(this);
    queueMicrotask(() => this.#endIfUnused());
  }

  #endIfUnused(): void {
    const unused = unusedOf<M>(this.channel);
    if (!unused.has(this) || this.chat._isSending) return;
    unused.delete(this);
    for (const end of this.#ends.splice(0)) end();
  }
}

const unusedOf = <M extends UIMessage>(channel: Channel) => shared(channel, "chats", () => new Set<Session<M>>());

/**
 * Joins a chat's channel, and returns its messages from all devices. Unmounting stops no answer. The
 * backend must open a message of the type "turn" with the request's `turn` as its payload.
 */
export function useStarlingChat<M extends UIMessage = UIMessage>(options: UseChatOptions<M>): UsedChat<M> {
  const { client = useStarling(), channel: name, id = name } = options;
  const latest = useRef({ options, client, name, id });
  latest.current = { options, client, name, id };
  const taken = useRef<Session<M>>(undefined);
  // Until the effect has run, the session is that of the previous channel.
  const current = () => {
    const [session, wanted] = [taken.current, latest.current];
    const fits = session?.channel.client === wanted.client && session.channel.name === wanted.name;
    return fits && session.id === wanted.id ? session : undefined;
  };
  // Calls from before the effect, such as those in the effects of children.
  const early = useRef<(() => void)[]>([]);
  const [, render] = useReducer((renders: number) => renders + 1, 0);
  useEffect(() => {
    const session = Session.take(client.channel(name), id, latest.current.options);
    const end = session.chat.on("change", render);
    taken.current = session;
    for (const resume of early.current.splice(0)) resume();
    render();
    return () => {
      end();
      session.leave();
    };
  }, [client, name, id]);
  const [actions] = useState(() => Object.fromEntries(ACTIONS.map((action) => [action, (...args: unknown[]) => {
    const call = (): unknown => taken.current && Reflect.apply(taken.current.chat[action], undefined, args);
    return current() ? call() : new Promise((resolve) => { early.current.push(() => resolve(call())); });
  }])) as Actions<M>);
  const session = current();
  if (session) session.options = options;
  const chat = session?.chat;
  const { messages = options.messages ?? NOTHING, status = "ready", error, more = false, loading = true } = chat ?? {};
  return { id, messages, status, error, more, loading, ...actions };
}
