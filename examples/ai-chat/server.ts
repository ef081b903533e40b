// Serves the page, and writes the model's answers into the chats.

import { BackendError, signToken } from "@starling/client/backend";
import { convertToModelMessages, isStepCount, safeValidateUIMessages, streamText, toUIMessageStream } from "ai";
import express from "express";
import { z } from "zod";
import { channelOf, deleteChat, listChat } from "./chats.ts";
import { type Message, model, tools } from "./model.ts";
import { backend, env } from "./services.ts";
import { signIn } from "./sign-in.ts";

const app = express();
app.use(express.static("dist"));
app.use("/api", express.json({ limit: "4mb" }), signIn);

const userOf = (req: express.Request) => req.session!.user as string;

// Somebody else may have signed in while a page was offline, with a question still waiting.
app.use("/api", (req, res, next) => {
  const owner = req.get("Page-Owner");
  return !owner || owner === encodeURIComponent(userOf(req))
    ? next()
    : res.status(401).send("Somebody else has signed in.");
});

app.get("/api/token", async (req, res) => res.json(await signToken(env.SECRET, { sub: userOf(req) })));

const Id = z.string().regex(/^\w{1,40}$/);
const Ask = z.object({
  id: Id,
  messages: z.array(z.unknown()).min(1),
  // All of its fields go into the channel.
  turn: z.looseObject({
    message: z.looseObject({ role: z.enum(["user", "assistant"]) }),
    after: z.string().nullable(), key: z.string(), replaces: z.array(z.string()),
  }),
});

/** The page sends no instructions, and no files, whose addresses the SDK would download. */
const isFromPage = ({ role, parts }: Message) => role !== "system" && parts.every(({ type }) => type !== "file");

app.post("/api/chat", async (req, res) => {
  const user = userOf(req);
  const { data } = Ask.safeParse(req.body);
  if (!data) return res.status(400).send("The request must have id, messages and turn.");
  const { id, turn } = data;
  const channel = channelOf(user, id);
  // Do what can fail first: a writer that nobody ends stays open.
  const isQuestion = turn.message.role === "user";
  const asked = isQuestion ? data.messages.with(-1, turn.message) : data.messages; // the question that is stored
  const checked = await safeValidateUIMessages<Message>({ messages: asked, tools });
  if (!checked.success || !checked.data.every(isFromPage)) {
    return res.status(400).send("This chat can't be continued. Start a new one.");
  }
  const messages = await convertToModelMessages(checked.data, { ignoreIncompleteToolCalls: true });
  const firstText = checked.data[0]?.parts.find((part) => part.type === "text")?.text ?? "Untitled";
  if (isQuestion) await listChat(user, id, firstText, turn.after === null);

  const opening = { type: "turn", from: user, payload: turn };
  const answer = await backend.open(channel, opening, { idempotencyKey: turn.key });
  const { stream } = streamText({
    model, messages, tools, stopWhen: isStepCount(5), abortSignal: answer.signal,
    toolApproval: { sendEmail: "user-approval" }, experimental_toolApprovalSecret: env.SECRET,
  });
  answer.pipe(toUIMessageStream({ stream }))
    .then((state) => console.log(`answer ${answer.mid}: ${state}`), console.error);
  res.json({ mid: answer.mid });
});

app.delete("/api/chat/:id", async (req, res) => {
  const { data: id } = Id.safeParse(req.params.id);
  if (!id) return res.status(400).send("The id must have 1 to 40 letters, digits or underscores.");
  await deleteChat(userOf(req), id);
  res.json(null);
});

// The page shows these texts. After 503, it sends a question again.
app.use((error: Error & { status?: number }, _req: express.Request, res: express.Response, _next: unknown) => {
  console.error(error.message);
  const { status } = error;
  if (status === 413) res.status(413).send("This is too long. Shorten it, or start a new chat.");
  else if (error instanceof BackendError && error.temporary) res.status(503).send("Try again later.");
  else res.status(status === 400 ? 400 : 500).send("Something went wrong on our side. Try again.");
});

app.listen(3000, env.HOST, (error) => {
  if (error) throw error;
  console.log(`backend started, pid ${process.pid}. Open http://${env.HOST}:3000`);
});
