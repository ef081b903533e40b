// The page's connections: to the backend, to Starling, and to the other tabs of this browser.

import { Starling } from "@starling/client";
import type { Chat } from "../../shared/events";

export const UNREACHABLE = "The server can't be reached. Try again later.";

/** Calls the backend, with POST if there is a body. Rejects with a text for the user. */
export async function api<T>(path: string, body?: object, init?: RequestInit): Promise<T> {
  const post = body && { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) };
  const response = await fetch(`/api/${path}`, { ...post, ...init }).catch(() => undefined);
  if (!response || response.status >= 500) throw new Error(UNREACHABLE);
  if (response.status === 401) void restart("Your session has ended.");
  if (!response.ok) throw new Error(refusalOf(await response.text()));
  return response.json() as Promise<T>;
}

/** Returns the backend's words for a refusal. A proxy sends a page instead, or nothing. */
const refusalOf = (body: string) => (/^\s*(<|$)/.test(body) ? "The server has refused this." : body);

let owner = "";

/** Says whose page this is, so that the backend refuses it the token of anybody else. */
export function setOwner(id: string): void {
  owner = encodeURIComponent(id);
}

const getToken = () => api<string>("token", undefined, { headers: { "Page-Owner": owner } });

/** It connects when a component needs it. */
export const starling = new Starling<Chat, { directory: null }>(
  import.meta.env.VITE_STARLING_URL as string, { getToken });
// The client keeps trying, and the components show what the user needs to know.
starling.on("error", console.warn);

// All tabs share one session.
const tabs = new BroadcastChannel("session");
const SIGNED_OUT = "You have signed out in another tab.";
tabs.onmessage = ({ data }) => {
  if (data === "out") void restart(SIGNED_OUT);
  else location.reload();
};
// The Back button must not restore a page from before a sign-out.
addEventListener("pageshow", ({ persisted }) => persisted && location.reload());
// Another tab's sign-out has closed the client, or the token was somebody else's.
starling.on("reset", () => queueMicrotask(() => void restart(starling.status.phase === "closed" ? SIGNED_OUT : "")));

export function announceSignIn(): void {
  tabs.postMessage("in");
  location.reload();
}

export async function signOut(): Promise<void> {
  await api("session", undefined, { method: "DELETE" });
  tabs.postMessage("out");
  // This also erases the unsent messages of closed tabs.
  await restart("", () => starling.signOut());
}

/** Why the page has started anew, for the sign-in form. */
export const restartReason = sessionStorage.getItem("restartReason");
sessionStorage.removeItem("restartReason");
let isRestarting = false;

/** Forgets everything of the person, including drafts and unsent messages, and starts anew. */
export async function restart(reason = "", end = () => starling.close()): Promise<void> {
  if (isRestarting) return;
  isRestarting = true;
  await end();
  sessionStorage.clear();
  sessionStorage.setItem("restartReason", reason);
  location.replace("/");
}
