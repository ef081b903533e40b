// Finds "@Ann Meyer" in a text.
//
// People with the same name are told apart by their order: the first "@Kim" of a text is the first
// Kim of the list, the second one the second, and any further one the last.

import type { Mention } from "../check.js";
import { parse } from "./blocks.js";
import { LETTER } from "./inline.js";
import { leavesOf, linesIn } from "./tree.js";

const keyOf = ({ name }: Mention) => name.toLowerCase();

/** Returns the people by their names, each once. */
function byName<P extends Mention>(people: readonly P[]): Map<string, P[]> {
  const names = new Map<string, P[]>();
  for (const person of people) {
    const namesakes = names.get(keyOf(person)) ?? [];
    if (!namesakes.some(({ id }) => id === person.id)) names.set(keyOf(person), [...namesakes, person]);
  }
  return names;
}

/** Returns the parser's `personAt`, for one reading of one text. The longest name wins. */
export function finderOf<P extends Mention>(people: readonly P[]): (text: string, index: number) => P | undefined {
  let names: Map<string, P[]> | undefined;
  let lengths: number[] | undefined;
  return (text, index) => {
    names ??= byName(people);
    lengths ??= [...new Set(people.map(({ name }) => name.length))].sort((a, b) => b - a);
    for (const length of lengths) {
      if (length === 0 || index + length > text.length) continue;
      const namesakes = names.get(text.slice(index, index + length).toLowerCase());
      if (namesakes?.[0]?.name.length !== length || LETTER.test(text.charAt(index + length))) continue;
      return namesakes.length > 1 ? namesakes.shift() : namesakes[0];
    }
    return undefined;
  };
}

/** Returns the person of each mention. */
function allIn<P extends Mention>(markdown: string, people: readonly P[], personAt = finderOf(people)): P[] {
  if (people.length === 0 || !markdown.includes("@")) return [];
  return leavesOf(linesIn(parse(markdown, { personAt })).flat())
    .flatMap((leaf) => (typeof leaf !== "string" && leaf.type === "mention" ? [leaf.person as P] : []));
}

/** Returns the people whom a message mentions outside of code and addresses, as the components mark them. */
export function mentionedIn<P extends Mention>(markdown: string, people: readonly P[]): P[] {
  return [...new Set(allIn(markdown, people))];
}

/** The option `mentionable` can list thousands, so all messages share its index. Of namesakes, it has the first. */
const finders = new WeakMap<readonly Mention[], ReturnType<typeof finderOf<Mention>>>();

/** Returns the people whom an author has chosen, and those of `mentionable` who have the text's other names. */
export function withMentionable(text: string, chosen: readonly Mention[], mentionable: readonly Mention[] = []) {
  const finder = finders.get(mentionable) ?? finderOf([...byName(mentionable).values()].flatMap(([one]) => one ?? []));
  finders.set(mentionable, finder);
  const names = byName(chosen);
  return [...chosen, ...new Set(allIn(text, mentionable, finder).filter((person) => !names.has(keyOf(person))))];
}

/** A change of a text. It ends at the caret, with the name of a person and a space if one was chosen. */
export interface Typing {
  text: string;
  caret?: number;
  chosen?: Mention;
}

/** Returns the chosen people after a change of their text, with namesakes in the order of their mentions. */
export function chosenAfter(before: string, people: readonly Mention[], typing: Typing): Mention[] {
  const { text, caret = 0, chosen } = typing;
  if (!chosen && byName(people).size === people.length) return [...people];
  let [head, tail] = [0, 0];
  while (tail < Math.min(before.length, text.length - caret) && before.at(-1 - tail) === text.at(-1 - tail)) tail += 1;
  while (head < Math.min(before.length, text.length) - tail && before[head] === text[head]) head += 1;
  if (chosen) head = caret - `@${chosen.name} `.length;

  const all = allIn(before, people);
  const earlier = all.slice(0, allIn(before.slice(0, head), people).length);
  const later = all.slice(all.length - allIn(before.slice(before.length - tail), people).length);
  // A name that was deleted may come back, as with an undo. A choice replaces it.
  const others = people.filter((person) => !chosen || keyOf(person) !== keyOf(chosen));
  return [...byName([...earlier, ...chosen ? [chosen] : [], ...later, ...others]).values()].flat();
}
