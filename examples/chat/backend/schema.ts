// The chat's own tables. Gateways create those of messages and memberships, in the schema
// "starling".

import { GENERAL, ONLINE } from "../shared/events.ts";
import { convertOldTables } from "./old-data/old-tables.ts";
import { transaction } from "./services.ts";

const TABLES = `
  CREATE TABLE IF NOT EXISTS chat_people (
    id text PRIMARY KEY, login text UNIQUE NOT NULL, password bytea NOT NULL, name text NOT NULL, avatar text NOT NULL);

  -- A room without a name holds the direct messages of two people.
  CREATE TABLE IF NOT EXISTS chat_rooms (channel text PRIMARY KEY, name text);
  -- Their messages are still to be deleted.
  CREATE TABLE IF NOT EXISTS chat_deleted_rooms (channel text PRIMARY KEY);
  -- Only the owner can invite these people again: they were removed, or left while they were silenced.
  CREATE TABLE IF NOT EXISTS chat_bans (channel text, person text, PRIMARY KEY (channel, person));
  -- The rooms that people have lost, until they have seen that.
  CREATE TABLE IF NOT EXISTS chat_losses (
    person text, channel text, name text NOT NULL, is_deleted boolean NOT NULL, PRIMARY KEY (person, channel));

  -- The message of each person's last e-mail about a channel. sending_until is NULL once it is sent.
  CREATE TABLE IF NOT EXISTS chat_mails (
    person text, channel text, mid text NOT NULL, ts bigint NOT NULL, PRIMARY KEY (person, channel));
  ALTER TABLE chat_mails ADD COLUMN IF NOT EXISTS sending_until timestamptz;`;

/** Gives rooms their titles, and returns those that lacked them, such as General. */
const SET_TITLES = `
  SELECT channel FROM chat_rooms
  WHERE CASE WHEN name IS NOT NULL THEN starling.set_room(channel, jsonb_build_object('title', name)) END`;

/** Creates what is missing. */
export async function createTables(): Promise<void> {
  await transaction(async (sql) => {
    await sql("SELECT pg_advisory_xact_lock(hashtext('chat_tables'))"); // Several backends may start at once.
    await sql(TABLES);
    await sql("INSERT INTO chat_rooms VALUES ($1, 'General') ON CONFLICT DO NOTHING", GENERAL);
    await sql(
      `SELECT starling.add_member($1, id) FROM chat_people
       WHERE NOT EXISTS (SELECT FROM starling.memberships WHERE channel = $1 AND member = id)`, ONLINE);
    const untitled = await sql<{ channel: string }>(SET_TITLES);
    await convertOldTables(sql, untitled.map(({ channel }) => channel));
  });
}
