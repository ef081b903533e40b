// The words of the components in other languages.

import { useSyncExternalStore } from "react";
import type { AllLabels } from "./labels.js";
import { useLoaded } from "./state/loaded.js";

const LANGUAGES = new Map<string, () => Promise<{ labels: AllLabels }>>([
  ["ar", () => import("./languages/ar.js")],
  ["de", () => import("./languages/de.js")],
  ["es", () => import("./languages/es.js")],
  ["fr", () => import("./languages/fr.js")],
  ["ja", () => import("./languages/ja.js")],
  ["pt", () => import("./languages/pt.js")],
  ["zh", () => import("./languages/zh.js")],
]);

/** Calls a function when any `lang` of the page changes. Returns one that stops it. */
export function onLangChange(changed: () => void): () => void {
  const observer = new MutationObserver(changed);
  observer.observe(document, { attributeFilter: ["lang"], subtree: true });
  return () => observer.disconnect();
}

/** A page in "en" shows a British reader British dates. */
const withRegion = (tag: string) => navigator.languages.find((own) => own.startsWith(`${tag}-`)) ?? tag;

/**
 * Returns the options `labels` and `locale` for a language such as "de", or else for the page's `lang`. The words
 * are English until they have loaded, and if we lack the language.
 */
export function useLanguage(lang?: string): { labels?: AllLabels; locale?: string } {
  const current = () => withRegion(lang || document.documentElement.lang) || undefined;
  const locale = useSyncExternalStore(onLangChange, current, () => lang);
  const { value } = useLoaded("language", LANGUAGES.get(locale?.toLowerCase().split(/[-_]/)[0] ?? ""));
  return { labels: value?.labels, locale };
}
