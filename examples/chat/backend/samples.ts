// Made-up people, rooms and messages, so that a first visit has something to try. They only appear
// with SAMPLES=on, which `make chat` sets. Your own app does not need this file.

import { randomBytes } from "node:crypto";
import type { Person } from "../shared/api.ts";
import { type Attachment, type Content, GENERAL } from "../shared/events.ts";
import { directRoom } from "./direct.ts";
import { type Sql, sql, starling, transaction } from "./services.ts";
import { loginOf } from "./words.ts";

const IS_ON = process.env.SAMPLES === "on";
const ADA = { id: "sample-ada", name: "Ada (demo)", avatar: "/avatars/2.svg" };
const GRACE = { id: "sample-grace", name: "Grace (demo)", avatar: "/avatars/5.svg" };
const EDSGER = { id: "sample-edsger", name: "Edsger (demo)", avatar: "/avatars/4.svg" };
const [LAUNCH, DESIGN] = ["chat:sample-launch", "chat:sample-design"];

/** Fills a chat that has no accounts yet. */
export async function createSamples(): Promise<void> {
  if (!IS_ON || (await sql("SELECT FROM chat_people LIMIT 1")).length > 0) return;
  const bytes = Buffer.from("1. The rollout\n2. The launch\n3. Lunch\n");
  const agenda = await starling.upload(GENERAL, bytes, { name: "Agenda.txt", from: EDSGER.id });
  await transaction(async (sql) => {
    await sql(
      `INSERT INTO chat_rooms VALUES ($1, 'Launch'), ($2, 'Design')
       RETURNING starling.set_room(channel, jsonb_build_object('title', name))`, LAUNCH, DESIGN);
    for (const { id, name, avatar } of [ADA, GRACE, EDSGER]) {
      // No password has this hash, and muted rooms cause no e-mails.
      await sql("INSERT INTO chat_people VALUES ($1, $2, $3, $4, $5)",
        id, loginOf(name), randomBytes(32), name, avatar);
      await sql("SELECT starling.set_member(channel, $1, muted => true) FROM chat_rooms", id);
    }
    for (const channel of [LAUNCH, DESIGN]) {
      await sql("SELECT starling.update_member($1, $2, role => 'moderator')", channel, ADA.id);
    }
    await writerIn(sql, DESIGN)(EDSGER, { text: "Do you like the new icons? They work in the _dark_, too 🌙" });
    await writerIn(sql, LAUNCH)(ADA, { text: "Left for Friday:\n\n1. Write the announcement\n2. Order the cake 🍰" });
    await writerIn(sql, LAUNCH)(GRACE, { text: "I'll take the cake." });
    await talkInGeneral(sql, agenda);
  });
}

/** Adds a new account to the sample rooms, and sends it a direct message. */
export async function joinSamples({ id }: Person): Promise<void> {
  if (!IS_ON) return;
  const joined = await sql(
    "SELECT starling.set_member(channel, $1) FROM chat_rooms WHERE channel IN ($2, $3)", id, LAUNCH, DESIGN);
  if (joined.length === 0) return;
  const say = writerIn(sql, await directRoom(id, GRACE.id));
  await say(GRACE, { text: "Welcome! I'm made up. For a real answer, create a second account in a private window." });
}

async function talkInGeneral(sql: Sql, agenda: Attachment): Promise<void> {
  const [say, react] = [writerIn(sql, GENERAL), writerIn(sql, GENERAL, "reaction")];
  const question = await say(ADA, { text: "Morning! Is the **rollout** done?" });
  await say(GRACE, { text: "One gateway at a time, in four minutes." }, question);
  await say(EDSGER, { text: "I was on the train, and did not even notice it 😎" }, question);
  await say(GRACE, { text: `@${EDSGER.name} that was the plan.` }, question);
  const answer = await say(GRACE, {
    text: "Yes, and nobody lost a message. I only had to change this:\n```yaml\nreplicas: 5 # was 3\n```",
  });
  for (const person of [ADA, EDSGER]) await react(person, { text: "🎉" }, answer);
  await say(EDSGER, { text: `@${ADA.name} here is the agenda for the review.`, files: [agenda] });
}

/** Returns a function that publishes in somebody's name, and resolves to the mid. */
function writerIn(sql: Sql, channel: string, type = "message") {
  return async ({ id, ...info }: Person, payload: Content, about?: string) => {
    const [row] = await sql<{ mid: string }>("SELECT starling.publish($1, $2, $3::text, $4, $5::text, $6) AS mid",
      channel, type, payload, id, info, about);
    return row?.mid;
  };
}
