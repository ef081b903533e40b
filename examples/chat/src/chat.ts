// The page's connections: to the backend, and to Starling.

import { Starling } from "@starling/client";
import type { Chat } from "./events";

/** Calls server.ts, with POST if there is a body. Rejects with a text for the user. */
export async function api<T>(path: string, body?: object, method = body ? "POST" : "GET"): Promise<T> {
  const response = await fetch(`/api/${path}`, {
    method, headers: { "Content-Type": "application/json" }, body: JSON.stringify(body),
  }).catch(() => undefined);
  if (!response || response.status >= 500) throw new Error("The server can't be reached. Try again later.");
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

/** It connects when a component needs it. */
export const starling = new Starling<Chat>(import.meta.env.VITE_STARLING_URL, { getToken: () => api("token") });
// The client keeps trying, and the components show what the user needs to know.
starling.on("error", console.warn);
