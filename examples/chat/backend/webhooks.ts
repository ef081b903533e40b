// Handles what gateways report. Events can repeat, and an edit can overtake its message, so an
// event only says which message to look at. If a handler throws, gateways send the event again.

import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { WebhookEvent } from "@starling/client/backend";
import type { Stored } from "../shared/api";
import { filesOf, textOf } from "../shared/events";
import { retractActivity, updateActivity } from "./activity";
import { updateFiles } from "./files";
import { mailUnread } from "./mail";
import { indexMessage, unindexMessage } from "./search-index";
import { slowSql, sql } from "./services";

export async function handleEvent(event: WebhookEvent): Promise<void> {
  if (event.type === "messages_unread") {
    await mailUnread(event);
  } else if (event.type === "message_deleted") {
    const isStored = await waitForDeletion(event.mid);
    await retract(event.channel, event.mid);
    await unindexMessage(event.mid);
    if (!isStored) throw new Error(`the deletion of message ${event.mid} is not stored yet`);
  } else if (event.type === "message_edited" && event.message.type === "message") {
    await update(event.mid, event.rev);
    await indexMessage(event.mid);
  } else if (event.type === "client_event" && event.message.type === "message") {
    const { message } = event;
    const isPlain = !message.about && !textOf(message)?.includes("@") && filesOf(message).length === 0;
    if (!isPlain) await update(event.id, 0);
  }
}

/**
 * Handles the mentions and replies of a period that have reached nobody. A gateway that crashes
 * loses its last events, and the messages of backends have none.
 */
export async function catchUp(since: Date, until: Date): Promise<void> {
  const untold = await slowSql<{ mid: string }>(
    `SELECT mid FROM starling.messages message JOIN chat_rooms USING (channel)
     WHERE at BETWEEN $1 AND $2 AND type = 'message' AND payload IS NOT NULL
       AND (about IS NOT NULL OR payload::text LIKE '%@%')
       AND NOT EXISTS (SELECT FROM chat_activity WHERE mid = message.mid) ORDER BY at`, since, until);
  for (const { mid } of untold) {
    const message = await waitForMessage(mid, 0);
    if (message) await apply(message, message.at);
  }
}

async function update(mid: string, rev: number): Promise<void> {
  const message = await waitForMessage(mid, rev);
  if (!message) throw new Error(`message ${mid} is not stored yet`);
  await apply(message);
}

/** Makes activity and files match a message. For `joinedBy`, see `updateActivity`. */
async function apply(message: Stored, joinedBy?: string): Promise<void> {
  const { channel, mid } = message;
  if (!message.payload) return retract(channel, mid);
  await updateActivity(message, joinedBy);
  await updateFiles(channel, mid, filesOf(message));
  // Another request may have handled an edit or the deletion meanwhile, and this one has undone that.
  const latest = await waitForMessage(mid, 0);
  if (latest && !isDeepStrictEqual(latest.payload, message.payload)) await apply(latest, joinedBy);
}

async function retract(channel: string, mid: string): Promise<void> {
  await retractActivity(mid);
  await updateFiles(channel, mid, []);
}

/**
 * Returns a message once it has this revision, or is deleted. A webhook can be faster than the
 * database.
 */
async function waitForMessage(mid: string, rev: number): Promise<Stored | undefined> {
  for (let waitMs = 20; waitMs < 1_000; waitMs *= 2) {
    const [message] = await sql<Stored>(
      `SELECT channel, mid, about, sender, info, at, payload FROM starling.messages
       WHERE mid = $1 AND (rev >= $2 OR payload IS NULL)`, mid, rev);
    if (message) return message;
    await sleep(waitMs);
  }
  return undefined;
}

/**
 * Waits while the database still has a message's text, which another request could act on. Returns
 * false if that takes too long.
 */
async function waitForDeletion(mid: string): Promise<boolean> {
  const undeleted = await sql("SELECT FROM starling.messages WHERE mid = $1 AND payload IS NOT NULL", mid);
  return undeleted.length === 0 || await waitForMessage(mid, Number.MAX_SAFE_INTEGER) !== undefined;
}
