// Each chat is a channel, and another one lists a user's chats. Both names have the user's id, so
// nobody can reach the chats of others.

import type { StoredMessage } from "@starling/client/backend";
import { backend } from "./services.ts";

/** The payload of a message in the list. */
export interface Entry {
  id: string;
  title: string;
}

export function channelOf(user: string, id: string): string {
  // The user "a" may read ai:a:*, which would include the chats of "a:b".
  if (user.includes(":")) throw new Error('user ids must not contain ":": replace it, such as with "."');
  return `ai:${user}:${id}`;
}

const listOf = (user: string) => `chats:${user}`;

/**
 * Adds a chat to the list if it is missing. The first question also renames it, after an edit. A
 * pointer `about` the chat's id has the entry's mid, so that this need not read the whole list.
 */
export async function listChat(user: string, id: string, question: string, isFirst: boolean): Promise<void> {
  const title = question.trim().replace(/\s+/g, " ").replace(/^(.{80}).+/u, "$1…");
  const [list, payload] = [listOf(user), { id, title } satisfies Entry];
  const { messages: pointers } = await backend.history(list, { about: id });
  if (pointers.length === 0) {
    const { mid } = await backend.publish(list, { type: "chat", payload });
    await backend.publish(list, { type: "pointer", about: id, payload: mid });
  } else if (isFirst) {
    for (const pointer of pointers) await backend.editMessage(list, pointer.payload as string, payload);
  }
}

/** Deletes all turns, also replaced ones, which stops an open answer. */
export async function deleteChat(user: string, id: string): Promise<void> {
  const [channel, list] = [channelOf(user, id), listOf(user)];
  for await (const { mid } of messagesOf(channel)) await backend.deleteMessage(channel, mid);
  for await (const { mid } of messagesOf(list, id)) await backend.deleteMessage(list, mid);
  // The entry goes last, so that the user can try again after a failure. It may lack its pointer.
  for await (const { mid, payload } of messagesOf(list)) {
    if ((payload as Entry).id === id) await backend.deleteMessage(list, mid);
  }
}

async function* messagesOf(channel: string, about?: string): AsyncGenerator<StoredMessage> {
  let cursor: string | undefined;
  do {
    const page = await backend.history(channel, { cursor, about });
    yield* page.messages;
    cursor = page.next;
  } while (cursor);
}
