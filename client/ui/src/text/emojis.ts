// The names of all emojis. They load when something needs them.

import { useEffect, useState } from "react";
import { createStore, useStore } from "../state/store.js";

interface Emoji {
  emoji: string;
  names: string[];
  tags: string[];
  description: string;
  category: string;
}

export interface Emojis {
  all: readonly Emoji[];
  byName: ReadonlyMap<string, string>;
}

const loaded = createStore<Emojis | undefined>(undefined);

async function load(): Promise<void> {
  const { gemoji: all } = await import("gemoji");
  if (loaded.get()) return;
  loaded.set({ all, byName: new Map(all.flatMap(({ emoji, names }) => names.map((name) => [name, emoji]))) });
}

export function useEmojis(isNeeded: boolean): { emojis: Emojis | undefined; hasFailed: boolean } {
  const emojis = useStore(loaded);
  const [hasFailed, setFailed] = useState(false);
  useEffect(() => {
    if (isNeeded) load().catch(() => setFailed(true));
  }, [isNeeded]);
  return { emojis: isNeeded ? emojis : undefined, hasFailed };
}

export const hasShortcodes = (text: string) => /:[-+\w]{1,50}:(?![\w:])|(?<![\w:]):[-+\w]{1,50}:/.test(text);
