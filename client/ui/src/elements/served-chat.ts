// The file that gateways serve as /starling-ui/chat.js.

import { BUILD } from "@starling/client/sharing";
import { bridge } from "./bridge.js";
import * as chat from "./chat.js";

const page = Reflect.get(globalThis, Symbol.for("starling.page")) as { build?: string };

export const build = BUILD;
// If this fails, the first file loads the chat's file again, from another address.
export const { mount, isSending } = page.build === build ? chat : await bridge({ ...chat, build }, "./client.js");
