// Keeps the unconfirmed edits and deletions on the device, so that their member learns of them after a closed tab or an
// ended app. Each is an item of its own, because other tabs have some, too.

import { attempt, internalsOf, WAITING } from "@starling/client/sharing";
import { fieldsOf } from "../check.js";
import type { Session } from "../state/session.js";
import type { Change } from "../state/work.js";

const PREFIX = `${WAITING}change `;

function parse(text: string | null | undefined): Change[] {
  const change = fieldsOf(attempt((): unknown => JSON.parse(text ?? "")));
  if (typeof change.mid !== "string" || typeof change.channel !== "string") return [];
  return [{ error: { code: "timeout", message: "" }, ...(change as unknown as Change) }];
}

export function keepChanges({ client, me, changes }: Session): void {
  const device = internalsOf(client).getDevice();
  /** The latest member, and those of their changes that this page need not write. */
  let [member, known]: [string, readonly Change[]] = ["", []];

  const save = (now: readonly Change[]) => {
    for (const { mid } of known) if (!now.some((one) => one.mid === mid)) void device.set(member, PREFIX + mid, null);
    for (const one of now) if (!known.includes(one)) void device.set(member, PREFIX + one.mid, JSON.stringify(one));
    known = now;
  };

  const load = async (owner: string) => {
    [member, known] = [owner, changes.get()];
    const names = (await device.names(owner)).filter((name) => name.startsWith(PREFIX));
    const stored = (await Promise.all(names.map((name) => device.get(owner, name)))).flatMap(parse);
    const found = stored.filter(({ mid }) => !changes.get().some((one) => one.mid === mid));
    if (owner !== me.get() || found.length === 0) return;
    known = [...found, ...known];
    changes.set([...found, ...changes.get()]);
  };

  me.subscribe(() => me.get() && void load(me.get()));
  changes.subscribe(() => me.get() && save(changes.get()));
  // Like the unsent messages, they end with `close`, and stay if only the session has ended.
  client.on("status", ({ phase }) => phase === "closed" && save([]));
}
