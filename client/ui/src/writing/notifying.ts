// A reply's `notify` names the author of its thread, and those who have replied. In a room of two, it always
// names the other person: replies are never unread, so nothing else would tell them.

import { type Content, MAX_MENTIONS } from "../check.js";
import type { ChatMessage, Place } from "../options.js";
import { whenJoined } from "../state/offers.js";
import { Participants } from "../state/participants.js";
import type { Session } from "../state/session.js";

/** Returns a payload that also names these people, as far as a message has room for them. */
export function naming(content: Content, ids: readonly string[], me: string): Content {
  // The app's `payloadFields` may have set it.
  const { notify: own = [], mentions = [] } = content;
  if (!Array.isArray(own)) return content;
  // Somebody who is also mentioned takes no room, and stays if an edit removes the mention.
  const named = new Set(mentions.map(({ id }) => id));
  const notify = [...new Set([...own, ...ids.filter((id) => id !== me)])]
    .filter((id) => named.has(id) || (named.size < MAX_MENTIONS && named.add(id)));
  return notify.length > 0 ? { ...content, notify } : content;
}

/** Returns a payload with its `notify`, or undefined if that takes a request or a connection. */
export function notifyingNow(session: Session, { channel, thread }: Place, content: Content): Content | undefined {
  const room = session.client.channel(channel);
  const isAnswered = room.allowed.length > 0;
  if (!thread || (isAnswered && !room.offers("mentions"))) return content;
  const known = session.participantsOf({ channel, thread });
  const isComplete = room.state === "joined" && known?.isCurrent && known.hasEarlier && known.pair;
  return isComplete ? naming(content, known.ids, session.me.get()) : undefined;
}

/** Resolves to a payload with its `notify`. It never rejects. The outbox joins the room meanwhile. */
export async function notifying(session: Session, place: Place, content: Content): Promise<Content> {
  const ready = notifyingNow(session, place, content);
  if (ready || !place.thread) return ready ?? content;
  const room = session.client.channel(place.channel);
  const known = session.participantsOf(place) ?? new Participants();
  await whenJoined(room);
  if (!room.offers("mentions")) return content;
  await known.load(room, place.thread);
  return naming(content, known.ids, session.me.get());
}

/** Returns the `prepare` of a reply that only waits for its `notify`. A draft without uploads marks it as such. */
export function afterLoading(session: Session, place: Place) {
  return async ({ key, payload }: ChatMessage): Promise<Content> => {
    const content = await notifying(session, place, payload as Content);
    session.drafts.set(session.drafts.get().filter(({ sent }) => sent !== key));
    return content;
  };
}
