// Tells apart people who have the same name.

import type { Person } from "../options.js";

/** The ids that have each name. */
export type Names = ReadonlyMap<string, ReadonlySet<string>>;

/** Names that differ only in case, spaces or invisible characters look alike. */
const keyOf = (name: string) => name.normalize("NFKC").replace(/[\s\p{DI}]/gu, "").toLowerCase();

/** Returns the names of some people, together with others. */
export function namesOf(people: readonly Person[], others?: Names): Names {
  const names = new Map(others);
  for (const { id, name } of people) names.set(keyOf(name), new Set(names.get(keyOf(name))).add(id));
  return names;
}

export function hasNamesake({ id, name }: Person, names: Names): boolean {
  const ids = names.get(keyOf(name));
  return ids !== undefined && ids.size > Number(ids.has(id));
}

/** Returns four digits that are the same on all devices. The id itself may be long, or an e-mail address. */
export function tagOf(id: string): string {
  const hash = Array.from(id).reduce((sum, letter) => (sum * 131 + (letter.codePointAt(0) ?? 0)) % 8999, 0);
  return `${1000 + (hash * 7919) % 8999}`;
}
