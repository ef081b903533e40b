"use client";
/**
 * `useStarlingChat`, which replaces `useChat` of the AI SDK.
 *
 * @packageDocumentation
 */

import type { UIMessage } from "ai";
import { useEffect, useMemo, useReducer } from "react";
import { type ChatOptions, StarlingChat, type TurnRequest } from "./ai.js";
import type { Channel } from "./channel/channel.js";
import { ClosedError } from "./base/errors.js";
import { hold } from "./hooks/hold.js";
import { useStarling } from "./react.js";
import { shared } from "./base/shared.js";
import type { Starling } from "./connection/starling.js";
import { memberOf } from "./list/item.js";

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
type Action = (typeof ACTIONS)[number];
/** These only change what a component shows. */
const ONLY_SHOWN: readonly Action[] = ["setMessages", "clearError", "loadOlder"];

/** What `useChat` returns, and older turns. The functions belong to their chat, and only change with it. */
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
  isMounted = false;
  /** The number of calls of `afterLoading` that have not finished. */
  #calls = 0;
  #ends: (() => void)[];

  constructor(channel: Channel, id: string, options: ChatOptions<M>) {
    [this.channel, this.id, this.options] = [channel, id, options];
    const release = hold(channel, "none");
    const transport = () => this.options.transport;
    this.chat = new StarlingChat<M>(channel, {
      ...options, id,
      get transport() { return transport(); },
      // The next component of this chat runs the tools.
      onToolCall: (event) => (this.isMounted ? this.options.onToolCall?.(event) : undefined),
      onData: (part) => this.options.onData?.(part),
      onFinish: (event) => this.options.onFinish?.(event),
      onError: (error) => this.options.onError?.(error),
      sendAutomaticallyWhen: (event) => this.options.sendAutomaticallyWhen?.(event) ?? false,
    });
    this.#ends = [this.chat.on("change", () => this.#endIfUnused()), () => this.chat.close(), release];
    sessionsOf<M>(channel).add(this);
  }

  /** Runs something that needs the turns, and does not end meanwhile. */
  async afterLoading(call: () => unknown): Promise<unknown> {
    const { chat, channel: { client } } = this;
    const isOver = () => !chat.loading || chat.error || ["closed", "failed"].includes(client.status.phase);
    this.#calls += 1;
    try {
      while (!isOver()) {
        await new Promise<void>((resume) => {
          const end = chat.on("change", () => resume(end()));
        });
      }
      return await call();
    } finally {
      this.#calls -= 1;
      this.endSoon();
    }
  }

  /** Ends it, unless it is needed, or a component takes it at once, as in StrictMode. */
  endSoon(): void {
    queueMicrotask(() => this.#endIfUnused());
  }

  #endIfUnused(): void {
    if (this.isMounted || this.#calls > 0 || this.chat._isSending) return;
    sessionsOf<M>(this.channel).delete(this);
    for (const end of this.#ends.splice(0)) end();
  }
}

const sessionsOf = <M extends UIMessage>(channel: Channel) => shared(channel, "sessions", () => new Set<Session<M>>());

/** A component's use of one chat. Its actions stay with that chat, also after the component has moved on. */
class Use<M extends UIMessage> {
  readonly actions = Object.fromEntries(ACTIONS.map((action) =>
    [action, (...args: unknown[]) => this.#act(action, args)])) as Actions<M>;
  /** Undefined before the effect, and after its cleanup. */
  session: Session<M> | undefined;
  /** Those of the last render with this chat. */
  options: ChatOptions<M> = {};
  #client: Starling;
  #name: string;
  #id: string;
  /** Calls from before the effect, such as those in the effects of children. */
  #early: (() => void)[] = [];
  /** The last member before the cleanup, or "" if none was known. */
  #member: string | undefined;

  constructor(client: Starling, name: string, id: string) {
    [this.#client, this.#name, this.#id] = [client, name, id];
  }

  /** Continues a session whose component has gone, or starts one. Returns the cleanup. */
  mount(render: () => void): () => void {
    const session = this.#sessions.find(({ isMounted }) => !isMounted) ?? this.#start();
    [this.session, session.isMounted, session.options] = [session, true, this.options];
    // After a sign-out, the client forgets its member before the component goes.
    let member = memberOf(session.channel);
    const noteMember = () => (member = memberOf(session.channel) || member);
    const ends = [session.chat.on("change", render), this.#client.on("status", noteMember)];
    for (const resume of this.#early.splice(0)) resume();
    render();
    return () => {
      for (const end of ends) end();
      [this.session, session.isMounted, this.#member] = [undefined, false, noteMember()];
      session.endSoon();
    };
  }

  get #channel(): Channel {
    return this.#client.channel(this.#name);
  }

  get #sessions(): Session<M>[] {
    return [...sessionsOf<M>(this.#channel)].filter(({ id }) => id === this.#id);
  }

  #start(): Session<M> {
    return new Session(this.#channel, this.#id, this.options);
  }

  #nextStatus(): Promise<void> {
    return new Promise((resume) => {
      const end = this.#client.on("status", () => resume(end()));
    });
  }

  #act(action: Action, args: unknown[]): unknown {
    const callOn = ({ chat }: Session<M>): unknown => Reflect.apply(chat[action], undefined, args);
    if (this.session) return callOn(this.session);
    if (this.#member === undefined) {
      return new Promise((resolve) => { this.#early.push(() => resolve(this.#act(action, args))); });
    }
    // After `connect`, the next token may be of another member.
    if (this.#client.asking && !ONLY_SHOWN.includes(action)) {
      return this.#nextStatus().then(() => this.#act(action, args));
    }
    const sessions = this.#sessions;
    const running = sessions.find(({ isMounted }) => isMounted) ?? sessions[0];
    const isSignedOut = this.#client.status.phase === "closed"
      || (this.#member !== "" && this.#member !== memberOf(this.#channel));
    if (ONLY_SHOWN.includes(action)) return running && !isSignedOut ? callOn(running) : Promise.resolve();
    if (isSignedOut) return Promise.reject(new ClosedError("the member of this chat has signed out"));
    const session = running ?? this.#start();
    session.endSoon();
    const waitsItself = action === "sendMessage" || action === "regenerate";
    return waitsItself ? callOn(session) : session.afterLoading(() => callOn(session));
  }
}

/**
 * Joins a chat's channel, and returns its messages from all devices. Unmounting stops no answer. The
 * backend must open a message of the type "turn" with the request's `turn` as its payload.
 */
export function useStarlingChat<M extends UIMessage = UIMessage>(options: UseChatOptions<M>): UsedChat<M> {
  const { client = useStarling(), channel: name, id = name } = options;
  const use = useMemo(() => new Use<M>(client, name, id), [client, name, id]);
  const [, render] = useReducer((renders: number) => renders + 1, 0);
  useEffect(() => use.mount(render), [use]);
  use.options = options;
  if (use.session) use.session.options = options;
  const chat = use.session?.chat;
  const { messages = options.messages ?? NOTHING, status = "ready", error, more = false, loading = true } = chat ?? {};
  return { id, messages, status, error, more, loading, ...use.actions };
}
