// The names of people and rooms, from the backend. Starling only knows their ids.

import { useEffect, useSyncExternalStore } from "react";
import { api } from "./chat";

export interface Person {
  id: string;
  name: string;
  avatar: string;
}

/** A room has a name and maybe an owner. Direct messages have the other person instead. */
export interface Room {
  channel: string;
  name: string | null;
  owner: string | null;
  person: string | null;
}

let directory = await api<{ me?: Person; people: Person[]; rooms: Room[] }>("directory");
const listeners = new Set<() => void>();
/** The unknown ids that have caused a request. */
const asked = new Set<string>();
let requests = 0;

/** Who is signed in, if anybody. */
export const { me } = directory;

export async function reloadDirectory(): Promise<void> {
  const request = ++requests;
  const loaded = await api<typeof directory>("directory").catch(() => undefined);
  if (!loaded) return asked.clear();
  if (request !== requests) return;
  directory = loaded;
  for (const listener of listeners) listener();
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** Returns the directory. Loads it again if one of these channels or members is new. */
export function useDirectory(ids: readonly string[] = []) {
  const { people, rooms } = useSyncExternalStore(subscribe, () => directory);
  useEffect(() => {
    const isKnown = (id: string) => people.some((p) => p.id === id) || rooms.some(({ channel }) => channel === id);
    const unknown = ids.filter((id) => !asked.has(id) && !isKnown(id));
    for (const id of unknown) asked.add(id);
    if (unknown.length > 0) void reloadDirectory();
  });

  /** Returns how to show a member. info is that of a message, where a backend may have put any JSON. */
  function person(id: string | null | undefined, info?: { name?: unknown; avatar?: unknown } | null): Person {
    const { name, avatar } = people.find((known) => known.id === id) ?? info ?? {};
    return {
      id: id ?? "",
      name: typeof name === "string" ? name : "Someone",
      avatar: typeof avatar === "string" ? avatar : "/avatars/1.svg",
    };
  }

  /** Returns one of this person's rooms, with its title. */
  function room(channel: string): (Room & { title: string }) | undefined {
    const found = rooms.find((known) => known.channel === channel);
    return found && { ...found, title: found.name ?? person(found.person).name };
  }

  return { people, person, room };
}
