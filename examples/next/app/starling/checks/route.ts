import { checkHandler } from "@starling/client/backend";
import { checkMessage } from "@starling/ui/check";

// Members may send messages and reactions, but no offers.
export const POST = checkHandler(process.env.WEBHOOK_SECRET, { message: checkMessage });
