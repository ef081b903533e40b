// Lets visitors without an account write to your team. The chat does not use this file. To do so,
// add `guests([…])` after `signIn` in server.ts, and limit how often one address may call it.

import { randomUUID } from "node:crypto";
import { signToken } from "@starling/client/backend";
import express, { type Router } from "express";
import { type Sql, TOKEN_SECRET, transaction } from "../backend/services.ts";

/** A member can be in 5,000 rooms, so the team only stays in those of the latest visitors. */
const OPEN_ROOMS = 2000;

const nameOf = (id: string) => `Guest ${id.slice(-4)}`;
const tokenOf = (id: string) => signToken(TOKEN_SECRET, { sub: id, info: { name: nameOf(id) } });

/**
 * POST /guest returns a token, and the channel of the visitor's room with the people in `team`.
 * GET /guest is for `token-url`: it creates nothing, and answers 401 until the visitor is a guest.
 */
export function guests(team: string[]): Router {
  const router = express.Router().get("/guest", async (req, res) => {
    const id = req.session?.guest as string | undefined;
    res.set("Cache-Control", "no-store");
    if (id) res.json({ token: await tokenOf(id) });
    else res.sendStatus(401);
  });
  return router.post("/guest", async (req, res) => {
    // The cookie brings a guest back to the same conversation.
    const id = (req.session?.guest as string | undefined) ?? `guest-${randomUUID()}`;
    req.session = { ...req.session, guest: id };
    const [channel, name] = [`chat:${id}`, nameOf(id)];
    await transaction(async (sql) => {
      await sql("SELECT pg_advisory_xact_lock(hashtext('chat_guests'))"); // Visits change the same rows.
      // Only the first visit adds the guest, so that a later one can't undo a ban.
      await sql("INSERT INTO chat_rooms VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING starling.add_member($1, $3)",
        channel, name, id);
      await sql("SELECT starling.update_member($1, $2, data => $3::jsonb)",
        channel, id, { title: "Support", visited: new Date() });
      for (const member of team) {
        await leaveOldRooms(sql, member);
        await sql("SELECT starling.set_member($1, $2, data => $3::jsonb)", channel, member, { title: name });
      }
    });
    res.json({ channel, token: await tokenOf(id) });
  });
}

/** The guests keep their rooms and messages, and their next visit brings the team back. */
async function leaveOldRooms(sql: Sql, member: string): Promise<void> {
  await sql(
    `SELECT starling.remove_member(channel, $1) FROM (
       SELECT channel FROM starling.memberships mine WHERE member = $1 AND channel LIKE 'chat:guest-%'
       ORDER BY (SELECT max(data->>'visited') FROM starling.memberships WHERE channel = mine.channel) DESC NULLS LAST,
         since DESC
       OFFSET $2) old`, member, OPEN_ROOMS);
}
