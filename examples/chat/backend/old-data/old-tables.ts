// Converts a database of an earlier version of this chat. See README.md in this folder.

import type { Sql } from "../services.ts";

/** Owners and muted rooms were only in the chat's own tables, and memberships had no data. */
const COPY_TO_MEMBERSHIPS = `
  SELECT starling.update_member(channel, member,
    role => CASE WHEN owner IS NOT NULL
      AND NOT EXISTS (SELECT FROM starling.memberships s WHERE s.channel = mine.channel AND s.role = 'moderator')
      AND row_number() OVER (PARTITION BY channel ORDER BY member <> owner, since) = 1 THEN 'moderator' END,
    muted => (SELECT true FROM chat_mutes WHERE channel = mine.channel AND person = member),
    data => CASE WHEN name IS NULL THEN (
      SELECT jsonb_build_object('title', name, 'avatar', avatar, 'person', id)
      FROM starling.memberships JOIN chat_people ON id = member WHERE channel = mine.channel AND id <> mine.member) END)
  FROM starling.memberships mine JOIN chat_rooms USING (channel)
  WHERE mine.data IS NULL AND (name IS NULL OR channel = ANY($1))`;

/** Each person had a room for their mentions, and ONLINE had another name. */
const LEAVE_OLD_CHANNELS = `
  SELECT starling.remove_member(channel, member) FROM chat_people JOIN starling.memberships
    ON member = id AND channel IN ('chat:online', 'chat:activity:' || id)`;

/** untitled has the rooms that have only just got their titles. */
export async function convertOldTables(sql: Sql, untitled: string[]): Promise<void> {
  await sql("DROP TABLE IF EXISTS chat_search, chat_search_spans"); // It would keep the words of deleted messages.
  await sql(LEAVE_OLD_CHANNELS);
  const owner = await sql("SELECT FROM pg_attribute WHERE attrelid = 'chat_rooms'::regclass AND attname = 'owner'");
  if (owner.length === 0) return;
  await sql("CREATE TABLE IF NOT EXISTS chat_mutes (channel text, person text)");
  await sql(COPY_TO_MEMBERSHIPS, untitled);
}
