// Reads as much of SQL as it takes to find statements, and the names in them.

/** A comment or its start, a string, or a word. Words are listed because they can contain a $. */
const TOKEN = new RegExp([
  /--[^\n\r]*|\/\*/, /e'(?:[^'\\]+|\\[^]?|'')*'?/, /'[^']*'?/, /"[^"]*"?/,
  /\$(?<tag>[\w\x80-\xff]*)\$[^]*?(?:\$\k<tag>\$|$)/, /[a-z_\x80-\xff][\w$\x80-\xff]*/,
].map(({ source }) => source).join("|"), "gi");

/**
 * Replaces each statement in a text. Each character stands for a byte.
 *
 * A statement's outline is for patterns. It has the same length, but is in lower case, and has spaces
 * instead of comments, ' instead of strings, and x instead of quoted or non-ASCII parts of names.
 */
export function mapStatements(sql: string, replace: (statement: string, outline: string) => string): string {
  let end = -1;
  return outlineOf(sql).split(";").map((outline) => {
    const start = end + 1;
    end = start + outline.length;
    return replace(sql.slice(start, end), outline);
  }).join(";");
}

function outlineOf(sql: string): string {
  const tokens = new RegExp(TOKEN);
  let outline = "";
  for (let match = tokens.exec(sql); match; match = tokens.exec(sql)) {
    const [token] = match;
    outline += sql.slice(outline.length, match.index);
    if (token === "/*") tokens.lastIndex = endOfComment(sql, match.index);
    const length = tokens.lastIndex - match.index;
    if (/^[-/]/.test(token)) outline += " ".repeat(length);
    else if (/^(e?'|\$)/i.test(token)) outline += "'".repeat(length);
    else outline += token.replace(token.startsWith('"') ? /[^"]/g : /[^\w]/g, "x").toLowerCase();
  }
  return outline + sql.slice(outline.length);
}

/** Comments can be nested. */
function endOfComment(sql: string, start: number): number {
  let depth = 0;
  for (const { 0: mark, index } of sql.slice(start).matchAll(/\/\*|\*\//g)) {
    depth += mark === "/*" ? 1 : -1;
    if (depth === 0) return start + index + 2;
  }
  return sql.length;
}

/** Returns the name that an identifier stands for. */
export function unquote(identifier: string): string {
  if (identifier.startsWith('"')) return identifier.slice(1, -1).replaceAll('""', '"');
  return identifier.replace(/[A-Z]/g, (letter) => letter.toLowerCase());
}

export function quote(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}
