// Describes many people, of whom only a few are named.

import type { Person } from "../options.js";
import { useOptions } from "./context.js";

const MAX_NAMED = 10;

/**
 * Returns a function that describes the first of some people, and leaves the others unnamed. The app's `person`
 * may send a request, so it is only asked about a few. Without it, those whose names are unknown are skipped.
 */
export function useCrowd(): <T>(entries: readonly T[], describe: (entry: T) => Person) => Person[] {
  const { person, labels } = useOptions();
  const unnamed = { id: "", name: labels.someone };
  return (entries, describe) => {
    let left = MAX_NAMED;
    return entries.map((entry) => {
      if (left === 0) return unnamed;
      const described = describe(entry);
      if (person || described.name !== labels.someone) left -= 1;
      return described;
    });
  };
}
