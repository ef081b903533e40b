// Begins each file that gateways serve. Browsers keep these files, so that a page can start while its gateway is down.
// This gets the current version for the next page. With stale-while-revalidate, Chromium would give up after a minute.

// A proxy's error page would replace the stored file, so the first request leaves the cache alone.
fetch(import.meta.url, { method: "HEAD", cache: "no-store" })
  .then(async ({ ok }) => ok && (await fetch(import.meta.url, { cache: "no-cache" })).blob())
  .catch(() => {});

export {};
