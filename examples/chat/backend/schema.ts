// The chat's own tables. Gateways create those of messages and memberships, in the schema
// "starling".

import { GENERAL, ONLINE } from "../shared/events";
import { transaction } from "./services";

const TABLES = `
  CREATE TABLE IF NOT EXISTS chat_people (
    id text PRIMARY KEY, login text UNIQUE NOT NULL, password bytea NOT NULL, name text NOT NULL, avatar text NOT NULL);

  -- A room without a name holds the direct messages of two people.
  CREATE TABLE IF NOT EXISTS chat_rooms (channel text PRIMARY KEY, name text);
  -- Their messages are still to be deleted.
  CREATE TABLE IF NOT EXISTS chat_deleted_rooms (channel text PRIMARY KEY);

  -- The index for search of earlier versions, which build it again if you go back.
  DROP TABLE IF EXISTS chat_search, chat_search_spans;

  -- The message of each person's last e-mail about a channel. sending_until is NULL once it is sent.
  CREATE TABLE IF NOT EXISTS chat_mails (
    person text, channel text, mid text NOT NULL, ts bigint NOT NULL, PRIMARY KEY (person, channel));
  ALTER TABLE chat_mails ADD COLUMN IF NOT EXISTS sending_until timestamptz;`;

/** Gives rooms their titles, and returns those that lacked them: General, or rooms of earlier versions. */
const SET_TITLES = `
  SELECT channel FROM chat_rooms
  WHERE CASE WHEN name IS NOT NULL THEN starling.set_room(channel, jsonb_build_object('title', name)) END`;

/**
 * Earlier versions of the chat had owners and muted rooms only in their own tables. Those stay, so
 * that you can go back to such a version. The memberships that it adds have no data.
 */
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

/**
 * Earlier versions gave each person a room for their mentions. If you go back to one, it adds that
 * again for those who are not in "chat:online", which is why ONLINE has another name now. Its tables
 * stay, too.
 */
const LEAVE_OLD_CHANNELS = `
  SELECT starling.remove_member(channel, member) FROM chat_people JOIN starling.memberships
    ON member = id AND channel IN ('chat:online', 'chat:activity:' || id)`;

/** Creates what is missing, also in a database from an earlier version of the chat. */
export async function createTables(): Promise<void> {
  await transaction(async (sql) => {
    await sql("SELECT pg_advisory_xact_lock(hashtext('chat_tables'))"); // Several backends may start at once.
    await sql(TABLES);
    await sql("INSERT INTO chat_rooms VALUES ($1, 'General') ON CONFLICT DO NOTHING", GENERAL);
    await sql(
      `SELECT starling.add_member($1, id) FROM chat_people
       WHERE NOT EXISTS (SELECT FROM starling.memberships WHERE channel = $1 AND member = id)`, ONLINE);
    await sql(LEAVE_OLD_CHANNELS);
    const untitled = await sql<{ channel: string }>(SET_TITLES);
    const old = await sql("SELECT FROM pg_attribute WHERE attrelid = 'chat_rooms'::regclass AND attname = 'owner'");
    if (old.length === 0) return;
    await sql("CREATE TABLE IF NOT EXISTS chat_mutes (channel text, person text)");
    await sql(COPY_TO_MEMBERSHIPS, untitled.map(({ channel }) => channel));
  });
}
