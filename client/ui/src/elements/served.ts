// The script that gateways serve as /starling-ui.js.

import { configure } from "./index.js";

export { Starling } from "@starling/client";
export { configure, signIn, signOut } from "./index.js";

configure({ url: new URL("ws", import.meta.url) });
