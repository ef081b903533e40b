// Measures the size and the longest tasks of @starling/ui, for docs/components.md. It takes about
// eight minutes, and needs a quiet machine:
//
//   test/browser/run.sh ui-measure.mjs

import { readFileSync } from 'node:fs';
import { cpus, loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { fill, readAbove, scrollUntil, TEXTS } from './lib/ui-load.mjs';
import { ROOT, Site, sizeOf } from './lib/ui-site.mjs';

const COUNT = Number(process.env.MESSAGES ?? 10_000);
const SLOWDOWN = Number(process.env.SLOWDOWN ?? 4);
const [PER_SECOND, SECONDS] = [20, 15];

for (const name of ['Chat', 'UnreadBadge']) console.log(name, await sizeOf(name));
console.log('styles.css', gzipSync(readFileSync(`${ROOT}client/ui/dist/styles.css`)).length);

const site = await Site.start({ mode: 'production' });
try {
  console.log(`${cpus().length} × ${cpus()[0].model}, Chromium ${site.browser.version()}`);
  const channel = await site.room('Long', 'ann');
  fill(channel, COUNT);
  const page = await site.open('ann', 'plain');
  const list = page.getByRole('log');
  await page.locator('.st-hl-keyword').first().waitFor();
  await (await page.context().newCDPSession(page)).send('Emulation.setCPUThrottlingRate', { rate: SLOWDOWN });

  /** Prints how long the page's tasks take during some work, on the clock and on the CPU. */
  async function report(what, work) {
    await site.browser.startTracing(page, { categories: ['-*', 'disabled-by-default-devtools.timeline'] });
    const result = await work();
    const { traceEvents } = JSON.parse(await site.browser.stopTracing());
    const threads = traceEvents.filter(({ args }) => args?.name === 'CrRendererMain').map(({ tid }) => tid);
    const tasks = traceEvents.filter(({ name, tid }) => name === 'RunTask' && threads.includes(tid));
    const longest = (field) => tasks.map((task) => Math.round((task[field] ?? 0) / 1000)).sort((a, b) => b - a).slice(0, 5);
    const over100ms = tasks.filter(({ dur }) => dur > 100_000).length;
    console.log(what, JSON.stringify({
      tasks: tasks.length, over100ms, longestMs: longest('dur'), longestCpuMs: longest('tdur'), ...result, load: loadavg()[0],
    }));
  }

  async function flood() {
    const start = Date.now();
    for (let i = 0; i < PER_SECOND * SECONDS; i += 1) {
      await sleep(Math.max(0, start + i * 1000 / PER_SECOND - Date.now()));
      await site.say(channel, `p${i % 5}`, TEXTS[i % TEXTS.length]);
    }
    return { perSecond: Math.round(PER_SECOND * SECONDS * 1000 / (Date.now() - start)) };
  }

  await report('receiving at the end', flood);
  await list.evaluate(readAbove);
  await report('receiving while reading above', async () => ({ ...await flood(), jump: await page.evaluate(() => globalThis.drift) }));
  await report(`scrolling through ${COUNT}`, () => list.evaluate(scrollUntil, { step: -250, text: 'No. 1:' }));
  await report('receiving with all of them loaded', flood);
} finally {
  await site.stop();
}
