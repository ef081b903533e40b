// The page's connections: to the backend, to Starling, and to the other tabs of this browser.

import { Starling } from "@starling/client";
import { useSyncExternalStore } from "react";

/** An error whose message is meant for the user. */
export class Problem extends Error {}

/** A problem that may go away. */
export class Unreachable extends Problem {
  override message = "The server can't be reached. Try again later.";
}

let owner = "";

/** Says whose page this is, so that the backend refuses its requests in another's session. */
export function setOwner(id: string): void {
  owner = encodeURIComponent(id);
}

/** Like `fetch`, but rejects with a Problem unless the backend has done what was asked. */
export async function request(url: RequestInfo | URL, init?: RequestInit): Promise<Response> {
  const headers = new Headers(init?.headers);
  headers.set("Page-Owner", owner);
  const response = await fetch(url, { ...init, headers }).catch(() => undefined);
  if (!response || response.status > 500) throw new Unreachable();
  if (response.status === 401) void restart("Your session has ended.");
  if (response.status === 413) throw new Problem("This is too long. Shorten it, or start a new chat.");
  if (!response.ok) throw new Problem(refusalOf(await response.text()));
  return response;
}

/** Returns the backend's words for a refusal. A proxy sends a page instead, or nothing. */
const refusalOf = (body: string) => (/^\s*(<|$)/.test(body) ? "The server has refused this." : body);

export async function api<T>(method: string, path: string, body?: object): Promise<T> {
  const headers = { "Content-Type": "application/json" };
  const response = await request(`/api/${path}`, { method, headers, body: JSON.stringify(body) });
  return response.json() as Promise<T>;
}

/** It connects when a component needs it. */
export const starling = new Starling(`ws://${location.hostname}:8080/ws`, { getToken: () => api("GET", "token") });
// The client keeps trying, and the components show what the user needs to know.
starling.on("error", console.warn);
const SIGNED_OUT = "You have signed out in another tab.";
// Another tab's sign-out has closed the client, or the token was somebody else's.
starling.on("reset", () => queueMicrotask(() => void restart(starling.status.phase === "closed" ? SIGNED_OUT : "")));

// It stays set while the client tries again, so that the page does not flicker.
let isOffline = false;
starling.on("status", ({ phase }) => {
  isOffline = phase !== "online" && (isOffline || phase === "waiting" || phase === "failed");
});
const onStatus = (changed: () => void) => starling.on("status", changed);

export const useOffline = () => useSyncExternalStore(onStatus, () => isOffline);

// All tabs share one session.
const tabs = new BroadcastChannel("session");
tabs.onmessage = ({ data }) => {
  if (data === "out") void restart(SIGNED_OUT);
  else location.reload();
};
// The Back button must not restore a page from before a sign-out.
addEventListener("pageshow", ({ persisted }) => persisted && location.reload());

export function announceSignIn(): void {
  tabs.postMessage("in");
  location.reload();
}

export async function signOut(): Promise<void> {
  await api("DELETE", "session");
  tabs.postMessage("out");
  await restart("", () => starling.signOut());
}

/** Why the page has started anew, for the sign-in form. */
export const restartReason = sessionStorage.getItem("restartReason");
sessionStorage.removeItem("restartReason");
let isRestarting = false;

/** Forgets everything of the person, including drafts and unsent questions, and starts anew. */
async function restart(reason = "", end = () => starling.close()): Promise<void> {
  if (isRestarting) return;
  isRestarting = true;
  await end();
  // Until the page is gone, a chat could still save something.
  addEventListener("pagehide", () => {
    sessionStorage.clear();
    sessionStorage.setItem("restartReason", reason);
  });
  location.replace("/");
}
