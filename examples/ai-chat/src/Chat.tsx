import { type UsedChat, useStarlingChat } from "@starling/client/ai-sdk";
import { lastAssistantMessageIsCompleteWithApprovalResponses, lastAssistantMessageIsCompleteWithToolCalls } from "ai";
import { type KeyboardEvent, useRef, useState } from "react";
import type { Message } from "../model.ts";

const SUGGESTIONS = ["How do starlings flock?", "What time is it?", "Email me about starlings"];
const ENDINGS: Record<string, string> = { stopped: "Stopped", lost: "Interrupted", failed: "Failed" };

export function Chat({ id, user }: { id: string; user: string }) {
  const chat: UsedChat<Message> = useStarlingChat<Message>({
    id,
    channel: `ai:${user}:${id}`,
    onToolCall: ({ toolCall: { toolName, toolCallId } }) => {
      if (toolName !== "localTime") return;
      void chat.addToolOutput({ tool: toolName, toolCallId, output: new Date().toLocaleTimeString() });
    },
    sendAutomaticallyWhen: (state) =>
      lastAssistantMessageIsCompleteWithToolCalls(state) || lastAssistantMessageIsCompleteWithApprovalResponses(state),
  });
  const { messages, status, error } = chat;
  const isBusy = status === "submitted" || status === "streaming";
  const [draft, setDraft] = useState("");
  const field = useRef<HTMLTextAreaElement>(null);

  // Buttons vanish when they are pressed, so the keyboard continues in the field. Phones would open theirs.
  function act(action: Promise<void>) {
    action.catch(console.error);
    if (matchMedia("(hover: hover)").matches) field.current?.focus();
  }

  function send() {
    if (isBusy || !draft.trim()) return;
    act(chat.sendMessage({ text: draft.trim() }));
    setDraft("");
  }

  function onKeyDown(event: KeyboardEvent) {
    if (event.nativeEvent.isComposing) return;
    if (event.key === "Escape") act(chat.stop());
    if (event.key !== "Enter" || event.shiftKey) return;
    event.preventDefault();
    send();
  }

  function show(part: Message["parts"][number], key: number, isLast: boolean) {
    if (part.type === "text") return <p key={key} className="text" dir="auto">{part.text}</p>;
    if (part.type === "tool-localTime") return <p key={key} className="tool">Local time: {part.output ?? "…"}</p>;
    if (part.type !== "tool-sendEmail") return null;
    const isAsking = part.state === "approval-requested" && isLast && !isBusy;
    const answer = (approved: boolean) => part.approval && act(chat.addToolApprovalResponse({ id: part.approval.id, approved }));
    return (
      <p key={key} className="tool">
        <span>Email “{part.input?.subject}”: {part.output ?? (isAsking ? "send it?" : "not sent")}</span>
        {isAsking && <button className="primary" onClick={() => answer(true)}>Approve</button>}
        {isAsking && <button onClick={() => answer(false)}>Deny</button>}
      </p>
    );
  }

  return (
    <main>
      <div className="scroller">
        <div className="messages" role="log" aria-busy={isBusy} data-status={status}>
          {chat.more && <button onClick={() => void chat.loadOlder()}>Show older messages</button>}
          {messages.length === 0 && !chat.loading && (
            <div className="welcome">
              <h2>Ask, and then reload the page</h2>
              {SUGGESTIONS.map((text) => <button key={text} onClick={() => act(chat.sendMessage({ text }))}>{text}</button>)}
            </div>
          )}
          {messages.map((message) => (
            <article key={message.id} className={message.role} aria-label={message.role === "user" ? "You" : "Assistant"}>
              {message.parts.map((part, index) => show(part, index, message === messages.at(-1)))}
              <small>{ENDINGS[message.metadata?.state ?? ""]}</small>
            </article>
          ))}
          {status === "submitted" && <small>Thinking…</small>}
          {error && <p role="alert">{error.message}</p>}
          {messages.length > 0 && !isBusy && <button onClick={() => act(chat.regenerate())}>Regenerate</button>}
        </div>
      </div>
      <form className="composer" onSubmit={(event) => event.preventDefault()}>
        <textarea
          ref={field} aria-label="Message" placeholder="Ask anything" rows={1} dir="auto" enterKeyHint="send" autoFocus
          value={draft} onChange={(event) => setDraft(event.target.value)} onKeyDown={onKeyDown}
        />
        <button className="primary" onClick={isBusy ? () => act(chat.stop()) : send}>{isBusy ? "Stop" : "Send"}</button>
      </form>
    </main>
  );
}
