// E-mails people about the messages that they have not read for a while.

import { setTimeout as sleep } from "node:timers/promises";
import type { WebhookEvent } from "@starling/client/backend";
import { plainOf } from "@starling/ui/text";
import { REASONS, type Stored } from "../shared/api";
import { isActivity, summaryOf } from "../shared/events";
import { linkToMessage } from "../shared/links";
import { activityFor } from "./activity";
import { allPeople } from "./people";
import { sql } from "./services";

type Unread = Extract<WebhookEvent, { type: "messages_unread" }>;

/** Replace this with a real e-mail or push notification. */
async function sendMail(name: string, text: string): Promise<void> {
  console.log(`E-mail to ${name}: ${text}`);
}

/** Sends one e-mail, however often an event is repeated. No transaction waits for the provider. */
export async function mailUnread(event: Unread, send = sendMail): Promise<void> {
  const { member, channel, mid, unread = 1 } = event;
  const text = await (isActivity(channel) ? aboutActivity(event) : aboutRoom(event));
  const name = text && await claim(event);
  if (!name) return;
  const release = (until: string | null) => sql(
    "UPDATE chat_mails SET sending_until = $4 WHERE person = $1 AND channel = $2 AND mid = $3",
    member, channel, mid, until);
  try {
    await send(name, unread > 1 ? `${text} and ${unread - 1} more` : text);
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

async function aboutActivity({ member, mid }: Unread): Promise<string | undefined> {
  const message = (await activityFor(member)).find(({ entry }) => entry === mid);
  if (!message) return undefined;
  const author = (await allPeople()).find(({ id }) => id === message.sender);
  return `${missed(message)} (${author?.name ?? "Someone"} ${REASONS[message.reason]})`;
}

async function aboutRoom({ member, channel, mid, unread = 1, first }: Unread): Promise<string | undefined> {
  // Since the event, the newest message may have been deleted, or the person removed.
  const [message] = await sql<Stored & { inActivity: number }>(
    `SELECT channel, mid, payload, (
       SELECT count(*)::int FROM starling.messages told JOIN chat_activity USING (mid, channel)
       WHERE person = $1 AND channel = $2 AND about IS NULL
         AND told.at BETWEEN (SELECT at FROM starling.messages WHERE mid = $4) AND message.at) AS "inActivity"
     FROM starling.messages message JOIN starling.memberships USING (channel)
     WHERE member = $1 AND channel = $2 AND mid IN ($3, $4) AND type = 'message' AND payload IS NOT NULL
     ORDER BY mid = $3 DESC`, member, channel, mid, first?.mid ?? mid);
  // Mentions have an e-mail of their own.
  return !message || message.inActivity >= unread ? undefined : missed(message);
}

function missed(message: Stored): string {
  return `you have missed ${JSON.stringify(plainOf(summaryOf(message)))} /${linkToMessage(message.channel, message)}`;
}
