// Makes the app's options safe to use. Whatever throws or is nonsense gets reported, and the default
// applies instead.

import { fieldsOf } from "../check.js";
import { english, type AllLabels } from "../labels.js";
import type { ChatOptions, Person, Place, Profile } from "../options.js";

/** Tells the app of a failure. The source names an option or a part, such as "labels.send". */
export type Report = (error: unknown, source: string) => void;

/** After a failure, a function returns undefined, or a promise that rejects and is already reported. */
type Guarded<F, R> = NonNullable<F> extends (...args: infer A) => unknown ? (...args: A) => R | undefined : never;

interface Functions {
  person: Guarded<ChatOptions["person"], Profile | Promise<Profile>>;
  room: Guarded<ChatOptions["room"], { title?: string; avatar?: string }>;
  fileUrl: Guarded<ChatOptions["fileUrl"], string | Promise<string | undefined>>;
  findPeople: Guarded<ChatOptions["findPeople"], Person[] | Promise<Person[]>>;
  linkTo: (place: Place) => string | undefined;
  payloadFields: Guarded<ChatOptions["payloadFields"], Readonly<Record<string, unknown>>>;
  onSent: Guarded<ChatOptions["onSent"], unknown>;
  onDiscardFile: Guarded<ChatOptions["onDiscardFile"], unknown>;
}

export type Options = Omit<ChatOptions, keyof Functions | "labels" | "onError"> & Partial<Functions> & {
  labels: AllLabels;
  report: Report;
};

/** Returns a value in the form that the components need, or throws. */
type Reader<T> = (value: unknown) => T;

const isPromise = (value: unknown): value is PromiseLike<unknown> => typeof fieldsOf(value).then === "function";

function wrong(expected: string, value: unknown): never {
  const kind = isPromise(value) ? "a promise" : Array.isArray(value) ? "an array" : typeof value;
  throw new TypeError(`must be ${expected}, not ${value === null ? "null" : kind}`);
}

const text: Reader<string> = (value) => (typeof value === "string" ? value : wrong("a string", value));
const list: Reader<unknown[]> = (value) => (Array.isArray(value) ? value : wrong("an array", value));
const optional = <T>(read: Reader<T>): Reader<T | undefined> => (value) => (value == null ? undefined : read(value));
const object: Reader<Readonly<Record<string, unknown>>> = (value) => (
  fieldsOf(value) === value && !isPromise(value) ? fieldsOf(value) : wrong("an object", value));
const texts = (...names: string[]) => optional((value) => (
  Object.fromEntries(names.map((name) => [name, optional(text)(object(value)[name])]))));
const json = optional((value) => object(JSON.parse(JSON.stringify(object(value)))));

/** Databases often have numbers as ids. */
const people: Reader<Person[]> = (value) => list(value).map(object).map(({ id, name, avatar }) => (
  { id: typeof id === "number" ? `${id}` : text(id), name: text(name), avatar: optional(text)(avatar) }));

/** Also accepts a promise of the value. */
const orLater = <T>(read: Reader<T>): Reader<T | Promise<T>> => (value) => (
  isPromise(value) ? Promise.resolve(value).then(read) : read(value));

const anything = orLater(() => undefined);

const RESULTS: Record<keyof Functions, Reader<unknown>> = {
  person: orLater(texts("name", "avatar")),
  room: texts("title", "avatar"),
  fileUrl: orLater(optional(text)),
  findPeople: orLater(people),
  linkTo: optional(text),
  payloadFields: json,
  onSent: anything,
  onDiscardFile: anything,
};

/** Returns the result of a call, or undefined if it throws. A promise that rejects is reported, too. */
export function attempt<T>(report: Report, source: string, call: () => T): T | undefined {
  try {
    const result = call();
    if (result instanceof Promise) result.catch((error: unknown) => report(error, source));
    return result;
  } catch (error) {
    report(error, source);
    return undefined;
  }
}

function guardFunction(report: Report, source: string, own: unknown, read: Reader<unknown>) {
  if (typeof own !== "function") return wrong("a function", own);
  return (...args: unknown[]) => attempt(report, source, () => {
    const result: unknown = own(...args);
    if (result instanceof Promise) result.catch(() => {}); // The reader may refuse a promise.
    return read(result);
  });
}

/** Returns one option as the components use it, or undefined if it is nonsense. */
export function guardOption(report: Report, name: string, value: unknown): unknown {
  return attempt(report, name, () => {
    if (Object.hasOwn(RESULTS, name)) return guardFunction(report, name, value, RESULTS[name as keyof Functions]);
    switch (name) {
      case "labels": return guardLabels(report, object(value));
      case "locale": return Intl.getCanonicalLocales(text(value).replaceAll("_", "-"))[0];
      case "mentionable": return people(value);
      case "upload": return typeof value === "function" ? value : wrong("a function", value);
      default: return value;
    }
  });
}

function guardLabels(report: Report, own: Readonly<Record<string, unknown>>): AllLabels {
  return Object.fromEntries(Object.entries(english).map(([name, usual]: [string, unknown]) => {
    const [source, label] = [`labels.${name}`, own[name]];
    const guarded = label != null && attempt(report, source, () => {
      if (typeof usual !== "function") return Array.isArray(usual) ? list(label).map(text) : text(label);
      const call = guardFunction(report, source, label, text);
      return (...args: unknown[]): unknown => call(...args) ?? usual(...args);
    });
    return [name, guarded === false ? usual : guarded ?? usual];
  })) as AllLabels;
}
