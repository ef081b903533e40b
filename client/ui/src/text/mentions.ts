// Finds "@Ann Meyer" in a text.
//
// People with the same name are told apart by their order: the first "@Kim" of a text is the first
// Kim of the list, the second one the second, and any further one the last.

import type { Mention } from "../check.js";
import { parse } from "./blocks.js";
import { LETTER } from "./links.js";
import { composed, keyOf, spellingOf } from "./names.js";
import { type Context, leavesOf, linesIn } from "./tree.js";

/** A name is not the start of a longer one, such as "Anna" or "Ann-Marie". "Ann-san" is her. */
const GOES_ON = new RegExp(`^(?:(?![\\ufe00-\\ufe0f])\\p{M}|-\\p{Lu}|_?(?:${LETTER.source}))`, "u");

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
export function finderOf<P extends Mention>(people: readonly P[]) {
  let names: Map<string, P[]> | undefined;
  let lengths: number[] | undefined;
  // A text can have a name's accents in another form.
  const lengthsOf = (person: P) => (
    [person.name.trim(), spellingOf(person), spellingOf(person).normalize("NFD")].map(({ length }) => length));
  return (text: string, index: number): { person: P; end: number } | undefined => {
    names ??= byName(people);
    lengths ??= [...new Set(people.flatMap(lengthsOf))].sort((a, b) => b - a);
    for (const length of lengths) {
      const end = index + length;
      if (length === 0 || end > text.length || GOES_ON.test(text.slice(end, end + 2))) continue;
      const namesakes = names.get(composed(text.slice(index, end)).toLowerCase()) ?? [];
      const person = namesakes.length > 1 ? namesakes.shift() : namesakes[0];
      if (person) return { person, end };
    }
    return undefined;
  };
}

function mentionsIn(markdown: string, personAt: Context["personAt"]) {
  if (!/[@＠]/.test(markdown)) return [];
  return leavesOf(linesIn(parse(markdown, { personAt })).flat())
    .flatMap((leaf) => (typeof leaf !== "string" && leaf.type === "mention" ? [leaf] : []));
}

/** Returns the person of each mention. */
function allIn<P extends Mention>(markdown: string, people: readonly P[], personAt = finderOf(people)): P[] {
  return people.length > 0 ? mentionsIn(markdown, personAt).map(({ person }) => person as P) : [];
}

/** Stands for any name. */
const SOMEBODY = { id: "", name: "Qxzsomebody" };

/** Returns the start of a name between an "@" and the caret, unless that can't be a mention, as in code or a link. */
export function nameBefore(text: string, caret: number): string | undefined {
  const typed = /[@＠](?!\s)([^@＠\n]{0,40})$/.exec(text.slice(Math.max(0, caret - 41), caret))?.[1];
  if (typed === undefined) return undefined;
  const completed = `${text.slice(0, caret - typed.length)}${SOMEBODY.name} ${text.slice(caret)}`;
  return allIn(completed, [SOMEBODY]).length > 0 ? typed : undefined;
}

/** Returns a text with "@" before each mention. Checks know no "＠", which Japanese keyboards write. */
export function withPlainSigns(text: string, people: readonly Mention[]): string {
  const typed = text.includes("＠") ? mentionsIn(text, finderOf(people)).map((mention) => mention.text) : [];
  return typed.reduce((result, one) => result.replaceAll(one, () => `@${one.slice(1)}`), text);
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

/** A change of a text. It ends at the caret, with the name of a person and perhaps a space if one was chosen. */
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
  if (chosen) head = Math.max(0, caret - `@${spellingOf(chosen)} `.length);

  const all = allIn(before, people);
  const earlier = all.slice(0, allIn(before.slice(0, head), people).length);
  const later = all.slice(all.length - allIn(before.slice(before.length - tail), people).length);
  // A name that was deleted may come back, as with an undo. A choice replaces it.
  const others = people.filter((person) => !chosen || keyOf(person) !== keyOf(chosen));
  return [...byName([...earlier, ...chosen ? [chosen] : [], ...later, ...others]).values()].flat();
}
