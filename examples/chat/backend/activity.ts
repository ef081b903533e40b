// Tells people about mentions, and about replies in their threads. Each person has a channel for
// that, so Starling counts what is unread there and reports it for an e-mail. Its events only point
// to messages: texts are read when they are shown, with the reader's rights at that time.

import { mentionedIn } from "@starling/ui/text";
import express from "express";
import { type ActivityItem, MAX_ACTIVITY, type Reason, type Stored } from "../shared/api";
import { activityOf, textOf } from "../shared/events";
import { field, line } from "./http";
import { allPeople, refreshPages } from "./people";
import { deleteMessage, slowSql, sql, transaction } from "./services";
import { signedIn } from "./sign-in";

/** The entries whose message still exists, in a room that their person is still in. */
const READABLE = `chat_activity activity JOIN starling.messages message USING (mid, channel)
  JOIN starling.memberships USING (channel) WHERE member = person AND payload IS NOT NULL`;

interface Entry {
  mid: string;
  person: string;
  entry: string;
}

export const activity = express.Router();

activity.get("/activity", async (req, res) => {
  res.json(await activityFor(signedIn(req).id));
});

// The person has seen a message in its room. Marking its event as read would include older ones, so
// the event is deleted instead. The row stays for the list.
activity.post("/activity/seen", async (req, res) => {
  const [me, mid] = [signedIn(req), line(field(req, "mid"))];
  const [seen] = await sql<Entry>("SELECT * FROM chat_activity WHERE mid = $1 AND person = $2", mid, me.id);
  if (seen) await deleteMessage(activityOf(me.id), seen.entry);
  res.json(null);
});

/** Returns the latest messages in a person's activity, newest first. */
export function activityFor(person: string): Promise<ActivityItem[]> {
  return sql<ActivityItem>(
    `SELECT entry, reason, channel, mid, about, sender, info, message.at, payload FROM ${READABLE}
     AND person = $1 ORDER BY activity.at DESC LIMIT $2`, person, MAX_ACTIVITY);
}

/**
 * Makes the entries for a message match its current text. Calling it again changes nothing. People
 * who joined the room after `joinedBy` get none.
 */
export async function updateActivity(message: Stored, joinedBy = "infinity"): Promise<void> {
  const { channel, mid, sender } = message;
  const reasons = await whomToTell(message);
  await retractActivity(mid, [...reasons.keys()]);
  if (reasons.size === 0) return;
  // The row and the event are one transaction, so a repeated webhook cannot publish twice.
  await transaction(async (sql) => {
    await sql(
      `INSERT INTO chat_activity (mid, person, channel, reason)
       SELECT $1, member, channel, $3::json->>member FROM starling.memberships
       WHERE channel = $2 AND member = ANY($4) AND since <= $5
       ON CONFLICT (mid, person) DO UPDATE SET reason = excluded.reason`,
      mid, channel, Object.fromEntries(reasons), [...reasons.keys()], joinedBy);
    await sql(
      `UPDATE chat_activity SET entry = starling.publish($2 || person, 'activity', $3::text, $4::text)
       WHERE mid = $1 AND entry IS NULL`, mid, activityOf(""), { mid }, sender);
  });
}

/**
 * Removes a changed message from everybody's activity, except from that of these people. Open pages
 * then replace its old text.
 */
export async function retractActivity(mid: string, except: string[] = []): Promise<void> {
  const entries = await sql<Entry>("SELECT * FROM chat_activity WHERE mid = $1", mid);
  await retract(entries.filter(({ person }) => !except.includes(person)));
  refreshPages(entries.map(({ person }) => person));
}

/** Removes the entries that their people can no longer read. */
export async function cleanUpActivity(): Promise<void> {
  await retract(await slowSql<Entry>(
    `SELECT mid, person, entry FROM chat_activity EXCEPT SELECT mid, person, entry FROM ${READABLE}`));
}

async function retract(entries: Entry[]): Promise<void> {
  for (const { mid, person, entry } of entries) {
    await deleteMessage(activityOf(person), entry);
    await sql("DELETE FROM chat_activity WHERE mid = $1 AND person = $2 AND entry = $3", mid, person, entry);
  }
}

/**
 * Returns the reasons by person. A reply concerns all who wrote or were mentioned in its thread
 * before, and both people of a direct message.
 */
async function whomToTell(message: Stored): Promise<Map<string, Reason>> {
  const { channel, mid, about, sender } = message;
  const people = await allPeople();
  const followers = !about ? [] : await sql<{ person: string }>(
    `WITH earlier AS (
       SELECT mid, sender FROM starling.messages WHERE channel = $1 AND $2 IN (mid, about) AND type = 'message'
         AND at <= (SELECT at FROM starling.messages WHERE mid = $3))
     SELECT sender AS person FROM earlier WHERE sender IS NOT NULL
     UNION SELECT person FROM earlier JOIN chat_activity USING (mid) WHERE reason = 'mention' AND mid <> $3
     UNION SELECT member FROM starling.memberships JOIN chat_rooms USING (channel) WHERE channel = $1 AND name IS NULL`,
    channel, about, mid);
  const reasons = new Map<string, Reason>(followers.map(({ person }) => [person, "reply"]));
  for (const { id } of mentionedIn(textOf(message) ?? "", people)) reasons.set(id, "mention");
  if (sender) reasons.delete(sender);
  return reasons;
}
