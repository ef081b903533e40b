import { webhookHandler } from "@starling/client/backend";
import { summaryOf } from "@starling/ui/check";
import { plainOf } from "@starling/ui/text";
import { findUser } from "@/lib/catalog";
import { sendMail } from "@/lib/mail";

export const POST = webhookHandler(process.env.WEBHOOK_SECRET, async (event) => {
  if (event.type !== "messages_unread") return;
  const user = findUser(event.member);
  const { title } = event.data as { title: string }; // from openRoom
  if (user) await sendMail(user.email, `${event.unread} unread: ${title}`, plainOf(summaryOf(event.message)));
});
