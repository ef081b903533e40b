// Reads any JSON that gateways accept.

// JSON.stringify and structuredClone overflow the stack at a few thousand levels. Gateways accept
// 10,000.
const MAX_DEPTH = 512;

/** Parses JSON. The lists and objects below MAX_DEPTH become strings with their JSON. */
export function parseJson(text: string): unknown {
  let [flat, from, depth, inString] = ["", 0, 0, false];
  for (let at = 0; at < text.length; at++) {
    const char = text[at];
    if (char === '"') {
      inString = !inString;
    } else if (inString) {
      if (char === "\\") at++;
    } else if (char === "[" || char === "{") {
      depth++;
      if (depth === MAX_DEPTH + 1) [flat, from] = [flat + text.slice(from, at), at];
    } else if (char === "]" || char === "}") {
      depth--;
      if (depth === MAX_DEPTH) [flat, from] = [flat + JSON.stringify(text.slice(from, at + 1)), at + 1];
    }
  }
  return JSON.parse(flat + text.slice(from));
}
