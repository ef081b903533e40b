import { useRef, useState } from "react";
import type { Message } from "../model.ts";
import { Composer } from "./Composer.tsx";
import { Answer, Editor, Question } from "./Messages.tsx";
import { hasKeyboard } from "./parts.tsx";
import { Problem, useOffline } from "./session.ts";
import { useChat } from "./useChat.ts";

const SUGGESTIONS = ["How do starlings flock?", "Show me the code", "What time is it?", "Email me about starlings"];

export function Chat({ id, user }: { id: string; user: string }) {
  const chat = useChat(user, id);
  const { messages, error } = chat;
  const last = messages.at(-1);
  // A question from before a reload is sent once the chat has loaded.
  const status = chat.loading && last?.role === "user" ? "submitted" : chat.status;
  const isBusy = status === "submitted" || status === "streaming";
  const isUnanswered = last?.role === "user" || ["failed", "lost"].includes(last?.metadata?.state ?? "");
  const isWaiting = useOffline() || chat.isRetrying;
  const [editing, setEditing] = useState<string>();
  const field = useRef<HTMLTextAreaElement>(null);
  const scroller = useRef<HTMLDivElement>(null);

  // Buttons vanish when they are pressed, so the keyboard continues in the field.
  function act(action?: PromiseLike<void>) {
    action?.then(undefined, console.error);
    setEditing(undefined);
    if (hasKeyboard()) field.current?.focus();
  }

  function ask(text: string, messageId?: string) {
    act(chat.sendMessage({ text, messageId }));
    scroller.current?.scrollTo({ top: 0 });
  }

  const actions = {
    regenerate: () => act(chat.regenerate()),
    approve: (approval: string, approved: boolean) => act(chat.addToolApprovalResponse({ id: approval, approved })),
  };

  function show(message: Message) {
    const key = message.id;
    if (message.role !== "user") {
      return <Answer key={key} message={message} actions={message === last && !isBusy ? actions : undefined} />;
    }
    if (key === editing) {
      return <Editor key={key} message={message} onSave={(text) => ask(text, key)} onCancel={() => act()} />;
    }
    return <Question key={key} message={message} onEdit={isBusy ? undefined : () => setEditing(key)} />;
  }

  return (
    <>
      <div className="scroller" ref={scroller}>
        <div className="messages" role="log" aria-busy={isBusy} data-status={status}>
          {chat.more && <button className="link" onClick={() => void chat.loadOlder()}>Show older messages</button>}
          {!last && !chat.loading && (
            <div className="welcome">
              <h2>Ask, and then reload the page</h2>
              <p>Answers go on, and appear on all of your devices.</p>
              {SUGGESTIONS.map((text) => (
                <button key={text} className="secondary" onClick={() => ask(text)}>{text}</button>
              ))}
            </div>
          )}
          {!last && chat.loading && isWaiting && <p className="welcome">This chat appears once you are online.</p>}
          {messages.map(show)}
          {status === "submitted" && (
            <p className="pending">{isWaiting ? "No connection. This is sent as soon as it is back." : "Thinking…"}</p>
          )}
          {error && !isBusy && <p role="alert">{explain(error, last)}</p>}
          {isUnanswered && !isBusy && <button className="secondary" onClick={actions.regenerate}>Try again</button>}
        </div>
      </div>
      <Composer
        ref={field} id={`${user} ${id}`} onSend={ask} onStop={isBusy ? () => act(chat.stop()) : undefined}
        onEditLast={() => setEditing(messages.findLast(({ role }) => role === "user")?.id)}
      />
    </>
  );
}

/** The messages of other errors are for developers. */
function explain(error: Error, last: Message | undefined): string {
  if (error instanceof Problem) return error.message;
  if (last?.role === "user") return "Your question was not sent.";
  if (last?.metadata?.state === "lost") return "The server stopped in the middle of this answer.";
  if (last?.metadata?.state === "failed") return "The assistant could not finish this answer.";
  return "Something went wrong. Reload the page to try again.";
}
