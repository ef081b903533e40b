// The one Page of a document. A browser runs the script once for each address, such as with and without "?ver=".

import { Page } from "./page.js";
import { isSending } from "./View.js";

/** The first copy defines the elements. It may be of another release, so keep what other copies use. */
export const page = ((globalThis as Record<symbol, Page | undefined>)[Symbol.for("starling.page")] ??= new Page(
  isSending,
));
