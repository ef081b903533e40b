// The edits and deletions that no gateway has confirmed. A list shows them at once, so their author
// must learn of a failure, also in another room or after a reload.

import type { AllLabels } from "../labels.js";
import type { ChatMessage } from "../options.js";
import type { Session } from "../state/session.js";
import { type Change, type Failure, fateOf, interrupted } from "../state/work.js";

/** Keeps a message's latest change until its request succeeds. */
export function track({ changes }: Session, made: Change, request: Promise<unknown>): void {
  const change = { ...made, ts: Date.now() };
  const settle = (...failed: Change[]) => changes.set(changes.get().flatMap((one) => (one === change ? failed : one)));
  changes.set([...changes.get().filter(({ mid }) => mid !== change.mid), change]);
  request.then(() => settle(), ({ code, message }: Failure) => (
    // The client drops it when the user leaves a page that the browser keeps.
    settle(code === "dropped" ? interrupted(change) : { ...change, error: { code, message } })));
}

export function forget({ changes }: Session, change: Change): void {
  changes.set(changes.get().filter((one) => one !== change));
}

export const outcomeOf = ({ content }: Change, labels: AllLabels) => (content ? labels.notChanged : labels.notDeleted);

export function whyNotSent(item: ChatMessage, labels: AllLabels): string {
  const { error } = item;
  if (error?.code === "unprepared") return labels.lacksUpload;
  return labels.because(labels[fateOf([item])], reasonOf(error, labels));
}

/** Only the backend's refusals are written for users. */
export function reasonOf(error: Failure | undefined, labels: AllLabels): string {
  switch (error?.code) {
    case "rejected": return error.message;
    case "timeout": return labels.timedOut;
    case "reloaded": return labels.reloaded;
    case "forbidden": return labels.forbidden;
    default: return labels.wentWrong;
  }
}
