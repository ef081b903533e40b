// Signs people in, manages their rooms, and approves their messages. Starling does the rest.

import { createHash, randomUUID, scrypt } from "node:crypto";
import { promisify } from "node:util";
import { Backend, checkHandler, type MessageCheck, signToken, webhookHandler } from "@starling/client/backend";
import session from "cookie-session";
import express from "express";
import pg from "pg";
import unhomoglyph from "unhomoglyph";
import { EMOJIS, GENERAL, MAX_TEXT, textOf } from "./src/events";

const { DATABASE_URL, STARLING_URL = "", STARLING_KEY = "", TOKEN_SECRET = "", WEBHOOK_SECRET = "" } = process.env;
const starling = new Backend({ url: STARLING_URL, key: STARLING_KEY });
const pool = new pg.Pool({ connectionString: DATABASE_URL, max: 4 }).on("error", console.error);
const sql = async (query: string, ...values: unknown[]) => (await pool.query(query, values)).rows;
await sql(`CREATE TABLE IF NOT EXISTS chat_people (
  id text PRIMARY KEY, login text UNIQUE NOT NULL, password bytea NOT NULL, name text NOT NULL, avatar text NOT NULL)`);
// A room without a name holds the direct messages of two people.
await sql("CREATE TABLE IF NOT EXISTS chat_rooms (channel text PRIMARY KEY, name text, owner text)");
await sql("INSERT INTO chat_rooms VALUES ($1, 'General') ON CONFLICT DO NOTHING", GENERAL);

/** Returns a field of a request as a line of text, whatever the client has sent. */
const line = (value: unknown) => (typeof value === "string" ? value : "").normalize().replace(/[\s\0]+/g, " ").trim();
/** Returns a text for comparisons: without case and invisible characters, and with Latin letters for look-alikes. */
const plain = (text: string) =>
  line(text.normalize("NFKC").replace(/(?!\s)\p{Cc}|\p{DI}/gu, "").replaceAll("\u2800", " "))
    .replace(/\P{ASCII}/gu, unhomoglyph).toLowerCase();
/** Returns what must differ between two people's names. */
const loginOf = (name: string) => plain(name).replace(/[i1|]/g, "l").replaceAll("0", "o").replaceAll("rn", "m");
// U+202E shows the letters after it in reverse.
const isRude = (text: string) =>
  text.includes("\u202e") || /(?<![a-z])(darn|heck)(?![a-z])/.test(plain(text.normalize("NFD").replace(/\p{M}/gu, "")));
// Any script will do, as long as something is visible, and nothing turns the text around it.
const isName = (name: string) => name.length <= 100 && !/[\p{Cc}\p{Cs}\u202a-\u202e\u2066-\u2069]/u.test(name)
  && /[^\p{C}\p{M}\p{Z}]/u.test(plain(name)) && !isRude(name);

/** Returns why a message or an edit is not allowed, if so. A modified client can send any JSON. */
function objection({ type, payload, about }: MessageCheck): string | undefined {
  const text = textOf({ payload });
  if (text === undefined || Object.keys(payload as object).length > 1) return "The payload must be { text }";
  if (type === "reaction") return about && EMOJIS.includes(text) ? undefined : "Unknown reaction";
  if (type !== "message") return "Unknown type of message";
  if (!text.trim() || text.length > MAX_TEXT) return `A message must have 1 to ${MAX_TEXT} characters`;
  return isRude(text) ? "Please mind your language" : undefined;
}

const app = express();

// The requests of gateways. Their signatures cover the raw body, so they come before express.json().
app.post("/starling/checks", checkHandler(WEBHOOK_SECRET, {
  message(check) {
    const reason = objection(check);
    return { accept: !reason, reason };
  },
}).node);

app.post("/starling/events", webhookHandler(WEBHOOK_SECRET, async (event) => {
  if (event.type !== "messages_unread") return;
  const [person] = await sql("SELECT name FROM chat_people WHERE id = $1", event.member);
  // Send a real e-mail or push notification here. Events can repeat: skip an event.id that you have handled.
  const link = `/#${event.channel}?message=${event.mid}`;
  if (person) console.log(`E-mail to ${person.name}: you have missed ${JSON.stringify(textOf(event.message))} ${link}`);
}).node);

app.use(express.json(), session({ name: "chat", secret: TOKEN_SECRET, sameSite: "lax", maxAge: 30 * 24 * 3600_000 }));

// The first password for a name creates its account. Replace this with your own way to sign in.
app.post("/api/session", async (req, res) => {
  const [name, password] = [line(req.body?.name), req.body?.password];
  if (!isName(name)) return res.status(400).send("Enter a polite name of up to 100 characters.");
  if (/^(you|server|someone)$/.test(loginOf(name))) return res.status(400).send("The page uses this name itself.");
  if (typeof password !== "string" || password.length < 8) return res.status(400).send("Use 8 characters or more.");
  const [{ id } = { id: randomUUID() }] = await sql("SELECT id FROM chat_people WHERE login = $1", loginOf(name));
  const [person] = await sql(
    `INSERT INTO chat_people AS known VALUES ($1, $2, $3, $4, $5) ON CONFLICT (login) DO UPDATE SET id = known.id
     WHERE known.password = excluded.password RETURNING id, name, avatar, starling.add_member($6, id)`,
    id, loginOf(name), await promisify(scrypt)(password, id, 32), name,
    `/avatars/${Math.min(8, Math.max(1, req.body.avatar | 0))}.svg`, GENERAL);
  if (!person) return res.status(403).send("This name is taken, and has another password.");
  req.session = { id: person.id, name: person.name, avatar: person.avatar };
  return res.json(req.session);
});

app.delete("/api/session", (req, res) => {
  req.session = null;
  res.json(null);
});

// Who is signed in, and the names of all people and of this person's rooms.
app.get("/api/directory", async ({ session: me }, res) => {
  const people = me?.id ? await sql("SELECT id, name, avatar FROM chat_people ORDER BY name") : [];
  const rooms = await sql(
    `SELECT channel, name, owner, CASE WHEN name IS NULL THEN
       (SELECT member FROM starling.memberships WHERE channel = mine.channel AND member <> $1) END AS person
     FROM starling.memberships mine JOIN chat_rooms USING (channel) WHERE member = $1`, me?.id);
  res.json({ me: people.find(({ id }) => id === me?.id), people, rooms });
});

app.use("/api", (req, res, next) => (req.session?.id ? next() : res.status(401).send("Sign in first.")));

// Others see `info` beside the person's messages.
app.get("/api/token", async ({ session: me }, res) => {
  res.json(await signToken(TOKEN_SECRET, { sub: me?.id, info: { name: me?.name, avatar: me?.avatar } }));
});

// One statement is one transaction: a room never exists without its members.
app.post("/api/rooms", async ({ session: me, body }, res) => {
  const [name, channel] = [line(body?.name), `chat:${randomUUID()}`];
  if (!isName(name)) return res.status(400).send("Enter a polite name of up to 100 characters.");
  await sql("INSERT INTO chat_rooms VALUES ($1, $2, $3) RETURNING starling.add_member(channel, owner)",
    channel, name, me?.id);
  return res.json(channel);
});

app.post("/api/direct", async ({ session: me, body }, res) => {
  const pair = await sql("SELECT id FROM chat_people WHERE id IN ($1, $2) ORDER BY id", me?.id, line(body?.person));
  if (pair.length < 2) return res.status(400).send("Choose another person.");
  const channel = `chat:${createHash("sha256").update(JSON.stringify(pair)).digest("hex").slice(0, 32)}`;
  await sql(`INSERT INTO chat_rooms VALUES ($1) ON CONFLICT DO NOTHING
    RETURNING starling.add_member(channel, $2), starling.add_member(channel, $3)`, channel, pair[0].id, pair[1].id);
  return res.json(channel);
});

// Members may invite others, and leave. Only the owner may remove others. General has no owner, and never changes.
app.post("/api/members", async ({ session: me, body }, res) => {
  const [channel, id, remove] = [line(body?.channel), line(body?.person), body?.remove === true];
  const [person] = await sql(
    `SELECT person.name, starling.${remove ? "remove_member" : "add_member"}(channel, person.id) AS changed
     FROM starling.memberships JOIN chat_rooms USING (channel) JOIN chat_people person ON person.id = $3
     WHERE channel = $1 AND member = $2 AND owner IS NOT NULL AND (NOT $4 OR member IN (owner, person.id))`,
    channel, me?.id, id, remove);
  if (!person) return res.status(403).send("You may not change the members of this room.");
  // These marks keep right-to-left names from reordering the sentence.
  const [who, whom] = [me?.name, person.name].map((name) => `\u2068${name}\u2069`);
  const text = id === me?.id ? `${who} left` : `${who} ${remove ? "removed" : "invited"} ${whom}`;
  if (person.changed) await starling.publish(channel, { type: "notice", payload: { text } });
  return res.json(null);
});

app.get("/api/search", async ({ session: me, query }, res) => {
  res.json(await sql(
    `SELECT channel, mid, about, sender, info, at, payload
     FROM starling.memberships JOIN starling.messages USING (channel)
     WHERE member = $1 AND type = 'message' AND starling.words(payload) @@ websearch_to_tsquery('simple', $2)
     ORDER BY at DESC LIMIT 50`, me?.id, line(query.q).slice(0, 200)));
});

app.listen(3001, process.env.HOST ?? "127.0.0.1");
