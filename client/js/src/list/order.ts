// The order of messages in a channel's history: by time, then by the gateway that accepted them, then
// as that gateway delivers them. Simultaneous messages at two gateways can arrive in another order.

export interface Placed {
  readonly ts: number;
  readonly mid: string | undefined;
}

/**
 * Returns the id of the gateway that accepted a message, which sorts as text. A mid begins with it, in
 * base 36, unless the database has made the mid.
 */
export function gatewayOf({ mid = "" }: Placed): string | undefined {
  return /^(\w+)-\w+$/.exec(mid)?.[1]!.padStart(13, "0");
}

export function isBefore(a: Placed, b: Placed): boolean {
  // If a gateway is unknown, the comparison is false.
  return a.ts === b.ts ? gatewayOf(a)! < gatewayOf(b)! : a.ts < b.ts;
}

/** Inserts a message that has just arrived, and returns its index. */
export function insert<M extends Placed>(messages: M[], message: M): number {
  let index = messages.length;
  while (index > 0 && isBefore(message, messages[index - 1]!)) index -= 1;
  messages.splice(index, 0, message);
  return index;
}

/** Returns sorted messages with others that have arrived since. Unlike many calls of insert, it takes linear time. */
export function merge<M extends Placed>(sorted: readonly M[], others: readonly M[]): M[] {
  const [first, second, all] = [[...sorted], [] as M[], [] as M[]];
  // They are sorted, too, except for own messages with the time of this device.
  for (const message of others) insert(second, message);
  while (first.length > 0 && second.length > 0) {
    all.push((isBefore(second.at(-1)!, first.at(-1)!) ? first : second).pop()!);
  }
  return first.concat(second, all.reverse());
}
