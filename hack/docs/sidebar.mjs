// The sidebar comes from the lists in docs/README.md.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { addressOf } from "./links.mjs";

/** Returns a group for each heading, with the link that begins each item of its list. */
export function readSidebar(docs) {
  const sections = readFileSync(join(docs, "README.md"), "utf8").split(/^## /m).slice(1);
  return sections.map((section, index) => {
    const items = [];
    for (const [, indent, text, href] of section.matchAll(/^( *)- \[(.+?)\]\((.+?)\)/gm)) {
      const siblings = indent ? (items.at(-1).items ??= []) : items;
      siblings.push({ text: text.replaceAll("`", ""), link: addressOf(href, "README.md") });
    }
    return { text: section.split("\n")[0], items, collapsed: index > 0 };
  });
}

const linksOf = ({ link, items = [] }) => [link, ...items.flatMap(linksOf)];

/** Returns an error message for each page that the sidebar lacks. */
export function unlistedPages(docs, pages) {
  const listed = ["/README.md", ...readSidebar(docs).flatMap(linksOf)];
  return pages
    .filter((page) => !listed.includes(`/${page}`))
    .map((page) => `docs/${page}: must have its own line in docs/README.md`);
}
