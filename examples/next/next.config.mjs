// Your app does not need this file. In Starling's repository, the packages are links to other folders.

import { existsSync } from "node:fs";
import { resolve } from "node:path";

export default existsSync("../../client/ui") ? { turbopack: { root: resolve("../..") } } : {};
