"use client";
/**
 * `useStarlingChat`, which replaces `useChat` of the AI SDK.
 *
 * @packageDocumentation
 */

import type { UIMessage } from "ai";
import { useEffect, useReducer, useRef, useState } from "react";
import { type ChatOptions, StarlingChat, type TurnRequest } from "./ai.js";
import { hold } from "./hold.js";
import { useStarling } from "./react.js";
import type { Starling } from "./starling.js";

export type { TurnRequest };

export interface UseChatOptions<M extends UIMessage = UIMessage> extends ChatOptions<M> {
  /** The channel of the chat. It needs history, and the permissions `history` and, to stop, `publish`. */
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

/**
 * Joins a chat's channel, and returns its messages from all devices. Unmounting stops no answer. The
 * backend must open a message of the type "turn" with the request's `turn` as its payload.
 */
export function useStarlingChat<M extends UIMessage = UIMessage>(options: UseChatOptions<M>): UsedChat<M> {
  const { client = useStarling(), channel: name, id = name } = options;
  // Each render may change the callbacks and the transport.
  const latest = useRef(options);
  latest.current = options;
  const current = useRef<StarlingChat<M>>(undefined);
  // Calls from before the effect, such as those in the effects of children.
  const early = useRef<(() => void)[]>([]);
  const [made, setMade] = useState<{ chat: StarlingChat<M>; name: string }>();
  const [, render] = useReducer((renders: number) => renders + 1, 0);
  useEffect(() => {
    const channel = client.channel(name);
    const release = hold(channel, "none");
    const chat = new StarlingChat<M>(channel, {
      ...latest.current, id,
      get transport() { return latest.current.transport; },
      onToolCall: (event) => latest.current.onToolCall?.(event),
      onData: (part) => latest.current.onData?.(part),
      onFinish: (event) => latest.current.onFinish?.(event),
      onError: (error) => latest.current.onError?.(error),
      sendAutomaticallyWhen: (event) => latest.current.sendAutomaticallyWhen?.(event) ?? false,
    });
    const end = chat.on("change", render);
    current.current = chat;
    for (const resume of early.current.splice(0)) resume();
    setMade({ chat, name });
    return () => {
      end();
      chat.close();
      release();
    };
  }, [client, name, id]);
  const [actions] = useState(() => Object.fromEntries(ACTIONS.map((action) => [action, (...args: unknown[]) => {
    const call = (): unknown => (current.current?.[action] as ((...args: unknown[]) => unknown) | undefined)?.(...args);
    return current.current ? call() : new Promise<void>((resume) => early.current.push(resume)).then(call);
  }])) as Actions<M>);
  const chat = made?.name === name ? made.chat : undefined;
  const { messages = options.messages ?? NOTHING, status = "ready", error, more = false, loading = true } = chat ?? {};
  return { id, messages, status, error, more, loading, ...actions };
}
