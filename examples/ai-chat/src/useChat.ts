import { type UsedChat, useStarlingChat } from "@starling/client/ai-sdk";
import {
  DefaultChatTransport, lastAssistantMessageIsCompleteWithApprovalResponses as hasApprovals,
  lastAssistantMessageIsCompleteWithToolCalls as hasResults,
} from "ai";
import { useEffect, useRef, useState } from "react";
import type { Message } from "../model.ts";
import { request, Unreachable } from "./session.ts";

const RETRY_MS = 2_000;
/** Begins the keys in sessionStorage of the chats whose last request has no answer yet. */
const WAITING = "waiting ";

/** The chats in which something was waiting when the page was reloaded. */
export const interrupted = Object.keys(sessionStorage)
  .flatMap((key) => (key.startsWith(WAITING) ? key.slice(WAITING.length) : []));

/** The chats that this page has deleted. A retry would bring one back. */
const deleted = new Set<string>();

/** Forgets the draft of a deleted chat, and questions that were not sent. */
export function forget(id: string): void {
  deleted.add(id);
  for (const key of Object.keys(sessionStorage)) if (key.includes(id)) sessionStorage.removeItem(key);
}

/** Whether the model can go on, because the last answer has the results or approvals of its tools. */
const canContinue = (chat: { messages: Message[] }) => hasResults(chat) || hasApprovals(chat);

// The pause is part of the request, so "Stop" ends the retries, and opening another chat does not.
const transport = new DefaultChatTransport<Message>({
  fetch: (url, init) => request(url, init).catch(async (error: unknown) => {
    if (error instanceof Unreachable) await new Promise((resume) => setTimeout(resume, RETRY_MS));
    throw error;
  }),
});

/**
 * Runs a chat with its tools. Questions wait for a gateway anyway. This also sends them again if
 * the backend can't be reached, and after a reload.
 */
export function useChat(user: string, id: string): UsedChat<Message> & { isRetrying: boolean } {
  const [isRetrying, setRetrying] = useState(false);
  // Set during a request with the results of tools. A slow device may not have rendered them yet.
  const sendsResults = useRef(false);
  const chat: UsedChat<Message> = useStarlingChat<Message>({
    id, channel: `ai:${user}:${id}`, transport,
    onToolCall: ({ toolCall: { toolName, toolCallId } }) => {
      if (toolName !== "localTime") return;
      void chat.addToolOutput({ tool: toolName, toolCallId, output: new Date().toLocaleTimeString() });
    },
    sendAutomaticallyWhen: (state) => {
      if (!canContinue(state)) return false;
      sendsResults.current = true;
      sessionStorage.setItem(WAITING + id, "");
      return true;
    },
    onError: (error) => {
      if (deleted.has(id)) return forget(id);
      setRetrying(error instanceof Unreachable);
      if (error instanceof Unreachable) resend();
      else sendsResults.current = false;
    },
    onFinish: ({ isError }) => {
      if (isError) return;
      sendsResults.current = false;
      setRetrying(false);
      sessionStorage.removeItem(WAITING + id);
    },
  });

  function resend() {
    chat.sendMessage().catch(console.warn);
  }

  const hasLoaded = useRef(false);
  useEffect(() => {
    if (chat.loading || hasLoaded.current) return;
    hasLoaded.current = true;
    const isUnsent = chat.status === "error" && chat.messages.at(-1)?.role === "user";
    const wasInterrupted = chat.status === "ready" && interrupted.includes(id) && canContinue(chat);
    if (isUnsent || wasInterrupted) resend();
  }, [chat.loading]);

  const isContinuing = canContinue(chat);
  useEffect(() => {
    if (isContinuing || sendsResults.current) return;
    if (chat.status === "submitted") sessionStorage.setItem(WAITING + id, "");
    else if (!chat.loading) sessionStorage.removeItem(WAITING + id);
  }, [chat.status, chat.loading, isContinuing]);

  return { ...chat, isRetrying };
}
