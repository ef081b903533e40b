// The script that gateways serve as /starling-ui.js.

import { configure } from "./index.js";
import { page } from "./shared.js";

export { configure, signIn, signOut } from "./index.js";
export * from "./served-client.js";

if (!page.configuration.url) configure({ url: new URL("ws", import.meta.url) });
