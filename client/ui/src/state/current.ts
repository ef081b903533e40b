// The session of the client that a component is under. No state of one person may remain for the next.

import { useStarling } from "@starling/client/react";
import { useEffect, useState } from "react";
import { tendMessages } from "../writing/tending.js";
import { type Events, Session } from "./session.js";
import { useStore } from "./store.js";
import { type Fate, fateOf } from "./work.js";

const sessions = new WeakMap<object, Session>();

export function useSession(): Session {
  const client = useStarling<Events>();
  const session = sessions.get(client) ?? new Session(client);
  sessions.set(client, session);
  useEffect(() => {
    if (session.isStarted) return;
    tendMessages(session);
    session.start();
  }, [session]);
  return session;
}

export const useMe = () => useStore(useSession().me);

/** Returns a key that changes once another member or client is known. It waits because mounting connects a client. */
export function useOwner(): number {
  const [session, me] = [useSession(), useMe()];
  const [owner, setOwner] = useState({ session, me, key: 0 });
  if (owner.session === session && (!me || owner.me === me)) return owner.key;
  const key = owner.session === session && !owner.me ? owner.key : owner.key + 1;
  setOwner({ session, me, key });
  return key;
}

/** Calls a function at each sign-out, to remove what would be shown until the next person comes. */
export function useSignOut(forget: () => void): void {
  const client = useStarling();
  useEffect(() => client.on("reset", forget));
}

/** Returns a label if a message, an edit or a deletion has failed in a room, or without one, in any. */
export function useFate(room: string | undefined): Fate | undefined {
  const { unsent, changes } = useSession();
  const messages = useStore(unsent).filter(({ type, status }) => type === "message" && status === "failed");
  // One that a reload has interrupted has usually arrived, but only its list can tell.
  const failed = useStore(changes).filter(({ error }) => error && error.code !== "reloaded");
  const isHere = ({ channel }: { channel: string }) => channel === (room ?? channel);
  if (failed.some(isHere)) return "notSent";
  return messages.some(isHere) ? fateOf(messages.filter(isHere)) : undefined;
}

/** Reports whether an edit or a deletion is waiting for its answer. */
export function isChanging(client: object): boolean {
  const changes = sessions.get(client)?.changes.get() ?? [];
  return changes.some(({ error }) => !error);
}
