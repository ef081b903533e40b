// Packs the chunks of an open message, so that a stored answer is small and its text searchable:
//
//   {"id": "1", "delta": "Hel"}, {"id": "1", "delta": "lo"}   ⇄   {"id": "1", "delta": ""}, "Hel", "lo"

const FIELDS = ["delta", "inputTextDelta"];

/** Splits a chunk that has a piece of text into that text, its field, and the chunk without it. */
function split(chunk: unknown): { text: string; field: string; head: object } | undefined {
  if (typeof chunk !== "object" || chunk === null) return undefined;
  for (const field of FIELDS) {
    const text = (chunk as Record<string, unknown>)[field];
    if (typeof text === "string") return { text, field, head: { ...chunk, [field]: "" } };
  }
  return undefined;
}

/** The type of the signals that carry the chunks which are no items. */
export const PASSING = "turn:chunks";

/** Returns the fields of a chunk, which may be any JSON. */
export const fieldsOf = (chunk: unknown): Record<string, unknown> => (chunk ?? {}) as Record<string, unknown>;

const isData = (type: unknown): type is string => typeof type === "string" && type.startsWith("data-");

/** Whether the AI SDK passes a chunk to `onData` without keeping it. */
export function isTransient(chunk: unknown): boolean {
  const { type, transient } = fieldsOf(chunk);
  return isData(type) && transient === true;
}

/** Returns a name that the chunks share which replace each other in the AI SDK, if this is one. */
export function slotOf(chunk: unknown): string | undefined {
  const { type, id, toolCallId } = fieldsOf(chunk);
  if (isData(type) && typeof id === "string" && !isTransient(chunk)) return JSON.stringify([type, id]);
  const isOutput = type === "tool-output-available" || type === "tool-output-error";
  return isOutput && typeof toolCallId === "string" ? JSON.stringify(toolCallId) : undefined;
}

/** Returns the text of a chunk with which the AI SDK reports an error, instead of throwing it. */
export function errorTextOf(chunk: unknown): string | undefined {
  const { type, errorText } = fieldsOf(chunk);
  return type === "error" && typeof errorText === "string" ? errorText : undefined;
}

/** Returns a function that turns each chunk of one message, in order, into its items. */
export function packer(): (chunk: unknown) => unknown[] {
  let current: string | undefined;
  return (chunk) => {
    const parts = split(chunk);
    const previous = current;
    current = parts && JSON.stringify(parts.head);
    if (!parts) return [chunk];
    return current === previous ? [parts.text] : [parts.head, parts.text];
  };
}

/**
 * Returns a function that turns each item of one message, in order, into no chunk or one. Strings
 * that directly follow a packed chunk continue it; others stay strings.
 */
export function unpacker(): (item: unknown) => unknown[] {
  let current: ReturnType<typeof split>;
  return (item) => {
    if (typeof item === "string") return [current ? { ...current.head, [current.field]: item } : item];
    const parts = split(item);
    current = parts?.text === "" ? parts : undefined;
    return current ? [] : [item];
  };
}
