// Finds the comments, strings, numbers and keywords of code, in one pass. No pattern can fail after
// it has read far: a string or a comment that nobody closes ends with its line, or with the code.

export type Kind = "comment" | "string" | "number" | "keyword" | "title" | "attr" | "addition" | "deletion";

export interface Token {
  kind: Kind;
  start: number;
  end: number;
}

const SLASHES = String.raw`//.*|/\*[^]*?(?:\*/|$)`;
const HASH = String.raw`(?<!\S)#.*`;
const quoted = (quote: string) => String.raw`${quote}(?:\\.|[^\\\n${quote}])*${quote}?`;
/** An apostrophe inside of a word begins no string. */
const QUOTES = String.raw`${quoted('"')}|(?<!\w\w)${quoted("'")}`;
const BACKTICKS = "`[^`]*`?";
const NUMBER = String.raw`\b\d[\w.]*`;
const WORD = String.raw`[A-Za-z_$][\w$]*`;
const DASHED = String.raw`[A-Za-z_][\w-]*`;

const wordsOf = (words: string) => new Set(words.split(/\s+/));
const LITERALS = wordsOf("true false null nil none undefined");
/** One list serves all programming languages, so a name can be mistaken for another language's keyword. */
const KEYWORDS = wordsOf(`abstract and as async await bool break case catch char class const continue def default defer
  del do done double elif else elsif end enum esac except export extends fi final finally float fn for foreach from fun
  func function go if impl implements import in instanceof int interface is lambda let local long loop match mod module
  mut namespace new not of or override package pass private protected pub public raise range readonly return self static
  string struct super switch then this throw throws trait try type typedef typeof unless use using val var void when
  while with yield`);
const SQL = wordsOf(`add all alter and as asc begin between by case column commit create cross default delete desc
  distinct drop else end exists foreign from full grant group having if in index inner insert into is join key left like
  limit not offset on or order outer primary references returning right rollback select set table then union unique
  update using values view when where with`);

interface Family {
  names: string;
  /** The first pattern that matches at a place wins. A word's kind depends on the word, and on what follows. */
  patterns: Partial<Record<Kind | "word", string>>;
  keywords?: ReadonlySet<string>;
}

const usual = (comment: string, string = QUOTES, word = WORD) => ({ comment, string, number: NUMBER, word });

const FAMILIES: Family[] = [
  {
    names: `c h cpp c++ cc cs c# csharp dart go golang java javascript js jsx mjs cjs kotlin kt objc objectivec php
      proto scala swift ts tsx typescript`,
    patterns: usual(SLASHES, `${QUOTES}|${BACKTICKS}`),
    keywords: KEYWORDS,
  },
  { names: "rust rs", patterns: usual(SLASHES, String.raw`${quoted('"')}|'\\?.'`), keywords: KEYWORDS },
  {
    names: "python py ruby rb perl pl r elixir graphql bash sh shell zsh console powershell dockerfile makefile make",
    patterns: usual(HASH, `"""[^]*?(?:"""|$)|${QUOTES}`),
    keywords: KEYWORDS,
  },
  { names: "lua", patterns: usual("--.*"), keywords: KEYWORDS },
  { names: "sql mysql postgres postgresql sqlite", patterns: usual(String.raw`--.*|/\*[^]*?(?:\*/|$)`), keywords: SQL },
  { names: "json jsonc json5", patterns: usual(SLASHES) },
  { names: "yaml yml toml ini env", patterns: usual(HASH, QUOTES, DASHED) },
  { names: "css scss less", patterns: usual(String.raw`/\*[^]*?(?:\*/|$)`, QUOTES, DASHED) },
  {
    names: "html xml svg vue svelte",
    patterns: {
      comment: "<!--[^]*?(?:-->|$)", keyword: "(?<=</?)[\\w:-]+", string: `(?<==)(?:${QUOTES})`, word: DASHED,
    },
  },
  { names: "diff patch", patterns: { addition: "(?<!.)\\+.*", deletion: "(?<!.)-.*", comment: "(?<!.)@@.*" } },
];

const LANGUAGES = new Map(FAMILIES.flatMap((family) => family.names.split(/\s+/).map((name) => [name, family])));

export const hasColors = (language: string) => LANGUAGES.has(language.toLowerCase());

/** Returns the first tokens of some code, up to `limit`. An unknown language has none. */
export function tokensOf(language: string, code: string, limit: number): Token[] {
  const family = LANGUAGES.get(language.toLowerCase());
  if (!family) return [];
  const kinds = Object.keys(family.patterns) as (Kind | "word")[];
  const pattern = new RegExp(Object.values(family.patterns).map((one) => `(${one})`).join("|"), "g");
  const tokens: Token[] = [];
  for (const match of code.matchAll(pattern)) {
    if (tokens.length >= limit) break;
    const end = match.index + match[0].length;
    const kind = kindOf(kinds.find((_, i) => match[i + 1]), match[0], code.slice(end, end + 2), family);
    if (kind) tokens.push({ kind, start: match.index, end });
  }
  return tokens;
}

function kindOf(kind: Kind | "word" | undefined, text: string, next: string, { keywords }: Family): Kind | undefined {
  // Formats without keywords are made of keys and values.
  if (!keywords && (kind === "word" || kind === "string") && /^(?::[^/]| ?=)/.test(next)) return "attr";
  if (kind !== "word") return kind;
  if (LITERALS.has(text.toLowerCase())) return "number";
  if (keywords?.has(keywords === SQL ? text.toLowerCase() : text)) return "keyword";
  return keywords && next.startsWith("(") ? "title" : undefined;
}
