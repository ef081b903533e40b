// The edits and deletions that no gateway has confirmed. The page shows them at once, so their
// author must learn of a failure, also in another room or after a reload.

import type { StarlingError } from "@starling/client";
import type { Content } from "../../shared/events";
import { me } from "../state/directory";
import { createStore, useStore } from "../state/store";

export interface Change {
  channel: string;
  mid: string;
  about?: string;
  /** What an edit puts into the message. A deletion has none. */
  content?: Content;
  /** Why it has failed, in words for the user. */
  reason?: string;
}

const NAME = `changes ${me?.id}`;
const saved = JSON.parse(sessionStorage.getItem(NAME) ?? "[]") as Change[];
const changes = createStore(saved.map((change): Change => ({ reason: "The page was reloaded", ...change })));
changes.subscribe(() => sessionStorage.setItem(NAME, JSON.stringify(changes.get())));

/** Keeps a message's latest change until its request succeeds. */
export function track(change: Change, request: Promise<unknown>): void {
  const settle = (...failed: Change[]) => changes.set(changes.get().flatMap((one) => (one === change ? failed : one)));
  changes.set([...changes.get().filter(({ mid }) => mid !== change.mid), change]);
  request.then(() => settle(), (error: StarlingError) => settle({ ...change, reason: reasonOf(error) }));
}

export function forget(change: Change): void {
  changes.set(changes.get().filter((one) => one !== change));
}

export const useFailedChanges = () => useStore(changes).filter(({ reason }) => reason);

export const outcomeOf = ({ content }: Change) => (content ? "Not changed" : "Not deleted");

/** Only the backend's refusals are written for users. */
export function reasonOf(error: StarlingError | undefined): string {
  if (error?.code === "rejected") return error.message;
  return error?.code === "timeout" ? "The server has not answered" : "Something went wrong";
}
