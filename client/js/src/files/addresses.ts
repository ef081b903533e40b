// The addresses from which files are loaded.

import type { Channel } from "../channel/channel.js";
import { remember } from "../list/item.js";
import { requestAddress, sessionOf, signedOut } from "./requests.js";
import type { FileAddress } from "./types.js";

// An address is renewed this long before it expires, so that the caller has time to use it.
const MARGIN_MS = 5 * 60_000;

/**
 * Resolves to a file's true name, size and type, and an address that works for at least five minutes. Call it
 * whenever you need one: it only asks a gateway if it has none. mid is the message that lists the file. Without it,
 * only the uploader gets the file. It needs no join, and rejects like `history`, or with `not_found`.
 * With `fresh`, it always asks, and so tells whether the file still exists.
 */
export async function fileAddress<E extends object>(
  channel: Channel<E>, { id, mid, fresh }: { id: string; mid?: string; fresh?: boolean },
): Promise<FileAddress> {
  const session = sessionOf(channel.client);
  const { addresses } = session;
  const key = JSON.stringify([channel.name, id, mid]);
  if (fresh) addresses.delete(key);
  // While it is unknown who is signed in, those of the previous member must not be handed out.
  const known = channel.client.asking ? undefined : addresses.get(key);
  if (known) {
    const { reply, leftMs } = await known;
    if (session.hasEnded) throw signedOut();
    if (leftMs() > MARGIN_MS) return reply;
  }
  // Another call may have renewed it in the meantime.
  let request = addresses.get(key);
  if (!request || request === known || channel.client.asking) {
    const own = (request = requestAddress<FileAddress, E>(channel, "file", { id, mid }));
    remember(addresses, key, own);
    own.catch(() => addresses.get(key) === own && addresses.delete(key));
  }
  return (await request).reply;
}
