// Direct messages: a room of two people, without a name or an owner.

import { createHash } from "node:crypto";
import type { Person } from "../shared/api.ts";
import { Refusal } from "./http.ts";
import { sql } from "./services.ts";

/** Returns the channel of two people, and creates their room if necessary. */
export async function directRoom(one: string, other: string): Promise<string> {
  const [a, b] = await sql<Person>(
    "SELECT id, name, avatar FROM chat_people WHERE id IN ($1, $2) ORDER BY id", one, other);
  if (!a || !b) throw new Refusal(400, "Choose another person.");
  const pair = JSON.stringify([{ id: a.id }, { id: b.id }]);
  const channel = `chat:${createHash("sha256").update(pair).digest("hex").slice(0, 32)}`;
  await sql(
    `INSERT INTO chat_rooms VALUES ($1) ON CONFLICT DO NOTHING RETURNING
       starling.set_member(channel, $2, data => $3::jsonb), starling.set_member(channel, $4, data => $5::jsonb)`,
    channel, a.id, dataAbout(b), b.id, dataAbout(a));
  return channel;
}

/** Each of the two sees the room under the other's name and picture. */
const dataAbout = ({ id, name, avatar }: Person) => ({ title: name, avatar, person: id });
