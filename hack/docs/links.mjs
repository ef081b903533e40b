// The pages' links are written for GitHub. This adapts them to the site, and checks them.

import { existsSync } from "node:fs";
import { posix } from "node:path";

export const REPOSITORY = "https://github.com/starling-realtime/starling";
const SOURCE = `${REPOSITORY}/blob/main/`; // GitHub redirects this for folders
const SITE = "https://site.invalid";

/** Returns where a link of a page in docs/ leads: to another page, or else to the repository. */
export function addressOf(href, page) {
  if (/^(#|[a-z]+:)/.test(href)) return href;
  const path = posix.join("docs", posix.dirname(page), href);
  if (!/^docs\/.*\.md(#|$)/.test(path)) return SOURCE + path;
  return path.slice("docs".length).replace(/^\/README\.md/, "/");
}

/** A plugin for markdown-it that applies addressOf. */
export function adaptLinks(markdown) {
  markdown.core.ruler.push("adapt-links", ({ tokens, env }) => {
    for (const token of tokens.flatMap((block) => block.children ?? block)) {
      if (token.type === "link_open") token.attrSet("href", addressOf(token.attrGet("href"), env.relativePath));
      // Without "./", Vite takes a picture's path for the name of a package.
      if (token.type.startsWith("html_")) token.content = token.content.replaceAll('="images/', '="./images/');
    }
  });
}

/**
 * Returns an error message for each link to a missing page, anchor or source file. VitePress itself
 * only checks for pages. `built` maps each page's path on the host to its `page` and `html`.
 */
export function brokenLinks(root, built) {
  function exists(url) {
    if (url.href.startsWith(SOURCE)) {
      return existsSync(posix.join(root, decodeURI(url.origin + url.pathname).slice(SOURCE.length)));
    }
    if (url.origin !== SITE) return true;
    const target = built.get(url.pathname.replace(/\/$/, "/index.html"));
    return target && (!url.hash || target.html.includes(` id="${decodeURIComponent(url.hash.slice(1))}"`));
  }

  return [...built].flatMap(([path, { page, html }]) =>
    [...html.matchAll(/<a\s[^>]*?href="([^"]*)"/g)]
      .filter(([, href]) => !exists(new URL(href, SITE + path)))
      .map(([, href]) => `docs/${page}: broken link: ${href}`),
  );
}
