// Whom a payload names. The rules are those of gateway/message/hints.go.

/** Gateways stop after this many names. They skip invalid and repeated ones, so a later one may still count. */
const MAX_NAMES = 50;

const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);

/** Returns the field in which a payload names a member, or `maybe` if that comes after many other names. */
export function naming(payload: unknown, member: string): "mentions" | "notify" | "maybe" | undefined {
  const { mentions, notify } = (payload ?? {}) as { mentions?: unknown; notify?: unknown };
  const direct = listOf(mentions).map((person) => (person as { id?: unknown } | null)?.id);
  const index = direct.concat(listOf(notify)).indexOf(member);
  if (index < 0) return undefined;
  return index >= MAX_NAMES ? "maybe" : index < direct.length ? "mentions" : "notify";
}

/** Whether a message can be a mention for a member. */
export const mayMention = ({ from, payload }: { from?: string; payload: unknown }, member: string): boolean => (
  from !== member && naming(payload, member) !== undefined);
