// The names of people and rooms, from the backend. Starling only knows their ids.

import { useEffect } from "react";
import type { Directory, Person, Room } from "../../shared/api";
import { api, restart, setOwner, starling } from "./chat";
import { createStore, useStore } from "./store";

const RETRY_MS = 2_000;

const directory = createStore(await load());
/** The unknown ids that have caused a request. */
const asked = new Set<string>();
let isLoading = false;
let isStale = false;

/** Who is signed in, if anybody. */
export const { me } = directory.get();
if (me) setOwner(me.id);

/** Keeps trying until the backend answers. */
async function load(): Promise<Directory> {
  for (;;) {
    const loaded = await api<Directory>("directory").catch(() => undefined);
    if (loaded) return loaded;
    await new Promise((resume) => setTimeout(resume, RETRY_MS));
  }
}

export async function reloadDirectory(): Promise<void> {
  isStale = true;
  if (isLoading) return;
  isLoading = true;
  while (isStale) {
    isStale = false;
    const loaded = await load();
    if (loaded.me?.id === me?.id) directory.set(loaded);
    else await restart("Your session has ended.");
  }
  isLoading = false;
}

// The backend announces changes. A page that was offline or asleep may have missed some.
starling.direct.on("directory", () => void reloadDirectory());
let connection = "";
starling.on("status", ({ phase, connId }) => {
  if (phase !== "online" || connId === connection) return;
  connection = connId;
  void reloadDirectory();
});
document.addEventListener("visibilitychange", () => {
  if (!document.hidden) void reloadDirectory();
});

export type TitledRoom = Room & { title: string };

/** Returns the directory. Loads it again if one of these channels or members is new. */
export function useDirectory(ids: readonly string[] = []) {
  const { people, rooms, losses } = useStore(directory);
  useEffect(() => {
    const isKnown = (id: string) => people.some((p) => p.id === id) || rooms.some(({ channel }) => channel === id);
    const unknown = ids.filter((id) => !asked.has(id) && !isKnown(id));
    for (const id of unknown) asked.add(id);
    if (unknown.length > 0) void reloadDirectory();
  });

  /**
   * Returns how to show a member. info is that of a message, where a backend may have put any JSON.
   */
  function person(id: string | null | undefined, info?: { name?: unknown; avatar?: unknown } | null): Person {
    const { name, avatar } = people.find((known) => known.id === id) ?? info ?? {};
    return {
      id: id ?? "",
      name: typeof name === "string" ? name : "Someone",
      avatar: typeof avatar === "string" && avatar.startsWith("/avatars/") ? avatar : "/avatars/1.svg",
    };
  }

  /** Returns one of this person's rooms. */
  function room(channel: string): TitledRoom | undefined {
    const found = rooms.find((known) => known.channel === channel);
    return found && { ...found, title: found.name ?? person(found.person).name };
  }

  return { people, person, room, losses };
}
