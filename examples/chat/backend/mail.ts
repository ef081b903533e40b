// E-mails people about the messages that they have not read for a while.

import { setTimeout as sleep } from "node:timers/promises";
import type { WebhookEvent } from "@starling/client/backend";
import { mentionsOf } from "@starling/ui/check";
import { plainOf } from "@starling/ui/text";
import { summaryOf } from "../shared/events.ts";
import { linkToMessage } from "../shared/links.ts";
import { sql } from "./services.ts";

type Unread = Extract<WebhookEvent, { type: "messages_unread" }>;

/** Replace this with a real e-mail or push notification. */
async function sendMail(name: string, text: string): Promise<void> {
  console.log(`E-mail to ${name}: ${text}`);
}

/** Sends one e-mail, however often an event is repeated. No transaction waits for the provider. */
export async function mailUnread(event: Unread, send = sendMail): Promise<void> {
  const { member, channel, mid } = event;
  const text = await describe(event);
  const name = text && await claim(event);
  if (!name) return;
  const release = (until: string | null) => sql(
    "UPDATE chat_mails SET sending_until = $4 WHERE person = $1 AND channel = $2 AND mid = $3",
    member, channel, mid, until);
  try {
    await send(name, text);
  } catch (error) {
    await release("-infinity"); // The gateway repeats the event.
    throw error;
  }
  await release(null);
}

/**
 * Reserves an e-mail for a minute, and returns its recipient's name. Returns nothing if it is sent
 * already, or a newer one. While another request is sending it, this waits for the outcome.
 */
async function claim({ member, channel, mid, ts }: Unread): Promise<string | null | undefined> {
  for (;;) {
    const [person] = await sql<{ name: string | null }>(
      `INSERT INTO chat_mails AS last VALUES ($1, $2, $3, $4, now() + interval '1 minute')
       ON CONFLICT (person, channel) DO UPDATE SET mid = $3, ts = $4, sending_until = excluded.sending_until
       WHERE CASE WHEN last.mid = $3 THEN last.sending_until < now() ELSE last.ts <= $4 END
       RETURNING (SELECT name FROM chat_people WHERE id = $1)`, member, channel, mid, ts);
    if (person) return person.name;
    const sending = await sql(
      "SELECT FROM chat_mails WHERE person = $1 AND channel = $2 AND mid = $3 AND sending_until IS NOT NULL",
      member, channel, mid);
    if (sending.length === 0) return undefined;
    await sleep(500);
  }
}

/** Returns the text of the e-mail, unless there is nothing left to tell. */
async function describe(event: Unread): Promise<string | undefined> {
  const { member, channel, mention, about, muted, unread = 1 } = event;
  // In a muted room, only the mention is worth an e-mail.
  const first = muted ? undefined : event.first?.mid;
  // Since the event, its message may have been deleted, or the person removed.
  const [message] = await sql<{ mid: string; payload: unknown; author: string | null }>(
    `SELECT mid, payload, (SELECT name FROM chat_people WHERE id = sender) AS author
     FROM starling.messages JOIN starling.memberships USING (channel)
     WHERE member = $1 AND channel = $2 AND mid IN ($3, $4) AND type = 'message' AND payload IS NOT NULL
     ORDER BY mid = $3 DESC`, member, channel, event.mid, first);
  if (!message) return undefined;

  const { mid, author } = message;
  const isNewest = mid === event.mid;
  const link = linkToMessage(channel, isNewest ? { mid, about } : { mid });
  const isAddressed = !about || mentionsOf(message).some(({ id }) => id === member);
  return [
    `you have missed ${JSON.stringify(plainOf(summaryOf(message)))} /${link}`,
    mention && isNewest && `(${author ?? "Someone"} ${isAddressed ? "mentioned you" : "replied in a thread"})`,
    !muted && unread > 1 && `and ${unread - 1} more`,
  ].filter(Boolean).join(" ");
}
