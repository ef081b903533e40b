// Signs people in, and writes the model's answers into their chats.

import { createHmac } from "node:crypto";
import { Backend, signToken } from "@starling/client/backend";
import { convertToModelMessages, isStepCount, safeValidateUIMessages, streamText, toUIMessageStream } from "ai";
import session from "cookie-session";
import express from "express";
import { z } from "zod";
import { type Message, model, tools } from "./model.ts";

const env = z.object({ HOST: z.string(), STARLING_URL: z.string(), STARLING_KEY: z.string(), SECRET: z.string() })
  .parse(process.env);
const backend = new Backend({ url: env.STARLING_URL, key: env.STARLING_KEY });

const app = express();
app.use(express.static("dist"), express.json({ limit: "4mb" }));
app.use(session({ name: "ai-chat", secret: env.SECRET, sameSite: "strict" }));

const SignIn = z.object({ name: z.string().trim().min(1).max(100), password: z.string().min(8).max(200) });

// Replace this with your own way to sign in: here, each pair of a name and a password is an account.
app.post("/api/session", (req, res) => {
  const { data } = SignIn.safeParse(req.body);
  if (!data) return res.status(400).send("Enter a name, and a password of at least 8 characters.");
  req.session = { user: createHmac("sha256", env.SECRET).update(JSON.stringify(data)).digest("hex").slice(0, 32) };
  res.end();
});

app.get("/api/session", (req, res) => res.json(req.session?.user ?? null));

app.use("/api", (req, res, next) => (req.session?.user ? next() : res.status(401).send("Reload the page to sign in.")));

app.get("/api/token", async (req, res) => res.json(await signToken(env.SECRET, { sub: req.session!.user })));

const Ask = z.object({
  id: z.string().regex(/^\w{1,40}$/),
  messages: z.array(z.unknown()),
  // All of its fields go into the channel.
  turn: z.looseObject({ after: z.string().nullable(), key: z.string(), replaces: z.array(z.string()) }),
});

app.post("/api/chat", async (req, res) => {
  const user: string = req.session!.user;
  const { data } = Ask.safeParse(req.body);
  const checked = await safeValidateUIMessages<Message>({ messages: data?.messages, tools });
  if (!data || !checked.success) return res.status(400).send("The request must have id, messages and turn.");
  const { id, turn } = data;
  // Do what can fail first: a writer that nobody ends stays open.
  const messages = await convertToModelMessages(checked.data, { ignoreIncompleteToolCalls: true });
  if (turn.after === null) {
    const title = checked.data[0]?.parts.find((part) => part.type === "text")?.text.slice(0, 80) ?? "";
    await backend.publish(`chats:${user}`, { type: "chat", payload: { id, title } });
  }

  // The channel has the user's id, so nobody can write into the chats of others.
  const channel = `ai:${user}:${id}`;
  const answer = await backend.open(channel, { type: "turn", from: user, payload: turn }, { idempotencyKey: turn.key });
  const { stream } = streamText({
    model, messages, tools, stopWhen: isStepCount(5), abortSignal: answer.signal,
    toolApproval: { sendEmail: "user-approval" }, experimental_toolApprovalSecret: env.SECRET,
  });
  answer.pipe(toUIMessageStream({ stream })).then((state) => console.log(`answer ${answer.mid}: ${state}`), console.error);
  res.json({ mid: answer.mid });
});

// The page shows this text.
app.use((error: Error & { status?: number }, _req: express.Request, res: express.Response, _next: express.NextFunction) => {
  console.error(error.message);
  if (error.status === 413) res.status(413).send("This is too long. Shorten it, or start a new chat.");
  else res.status(error.status === 400 ? 400 : 500).send("The question could not be sent.");
});

app.listen(3000, env.HOST, (error) => {
  if (error) throw error;
  console.log(`backend started, pid ${process.pid}. Open http://${env.HOST}:3000`);
});
