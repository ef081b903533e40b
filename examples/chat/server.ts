// The chat's backend. It knows people and rooms. Starling has the messages, files, mentions and search.

import { checkHandler, webhookHandler } from "@starling/client/backend";
import express from "express";
import { checkMessage } from "./backend/checks.ts";
import { cleanUp } from "./backend/cleanup.ts";
import { answerError } from "./backend/http.ts";
import { oldFiles } from "./backend/old-data/old-files.ts";
import { people } from "./backend/people.ts";
import { rooms } from "./backend/rooms.ts";
import { createSamples } from "./backend/samples.ts";
import { createTables } from "./backend/schema.ts";
import { WEBHOOK_SECRET } from "./backend/services.ts";
import { signIn } from "./backend/sign-in.ts";
import { handleEvent } from "./backend/webhooks.ts";

await createTables();
await createSamples();

const app = express();
app.set("trust proxy", process.env.NODE_ENV === "production" ? 1 : false);

// The requests of gateways. Their signatures cover the raw body, so no parser may come first.
app.post("/starling/checks", checkHandler(WEBHOOK_SECRET, { message: checkMessage }).node);
app.post("/starling/events", webhookHandler(WEBHOOK_SECRET, handleEvent).node);

// The requests of the page.
app.use("/api", signIn, express.json(), people, rooms, oldFiles);
app.use(answerError);

app.listen(3001, process.env.HOST ?? "127.0.0.1");
process.on("SIGTERM", () => process.exit());

cleanUp();
setInterval(cleanUp, 3600_000);
