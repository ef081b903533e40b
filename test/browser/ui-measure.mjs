// Measures the size and the longest tasks of @starling/ui, for docs/components.md. It takes about
// two minutes, and needs a quiet machine:
//
//   test/browser/run.sh ui-measure.mjs
//
// The variables MESSAGES, SCROLLED, SECONDS_BUSY and SLOWDOWN change the defaults below.

import { readFileSync } from 'node:fs';
import { cpus, loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { fill, midOf, readAbove, scrollUntil, TEXTS } from './lib/ui-load.mjs';
import { ROOT, Site, sizeOf } from './lib/ui-site.mjs';
import { button, message } from './lib/ui-steps.mjs';

const COUNT = Number(process.env.MESSAGES ?? 10_000);
const SCROLLED = Number(process.env.SCROLLED ?? 1000);
const SECONDS = Number(process.env.SECONDS_BUSY ?? 10);
const SLOWDOWN = Number(process.env.SLOWDOWN ?? 4);
const PER_SECOND = 20;

for (const name of ['Chat', 'UnreadBadge']) console.log(name, await sizeOf(name));
console.log('styles.css', gzipSync(readFileSync(`${ROOT}client/ui/dist/styles.css`)).length);

// Unlike the tests, a measurement needs V8's optimizing compilers.
const site = await Site.start({ flags: ['--js-flags='] });

/** Prints how long a slowed page's tasks take during some work, on the clock and on the CPU. */
async function report(page, what, work) {
  const devtools = await page.context().newCDPSession(page);
  await devtools.send('Emulation.setCPUThrottlingRate', { rate: SLOWDOWN });
  await site.browser.startTracing(page, { categories: ['-*', 'disabled-by-default-devtools.timeline'] });
  const result = await work();
  await devtools.send('Emulation.setCPUThrottlingRate', { rate: 1 });
  const { traceEvents } = JSON.parse(await site.browser.stopTracing());
  const threads = traceEvents.filter(({ args }) => args?.name === 'CrRendererMain').map(({ tid }) => tid);
  const tasks = traceEvents.filter(({ name, tid }) => name === 'RunTask' && threads.includes(tid));
  const summary = (field) => {
    const times = tasks.map((task) => (task[field] ?? 0) / 1000).sort((a, b) => b - a);
    const totalMs = Math.round(times.reduce((sum, ms) => sum + ms, 0));
    return { over100ms: times.filter((ms) => ms > 100).length, longestMs: times.slice(0, 5).map(Math.round), totalMs };
  };
  const figures = { tasks: tasks.length, clock: summary('dur'), cpu: summary('tdur'), ...result, load: loadavg()[0] };
  console.log(what, JSON.stringify(figures));
}

async function flood(channel) {
  const start = Date.now();
  for (let i = 0; i < PER_SECOND * SECONDS; i += 1) {
    await sleep(Math.max(0, start + i * 1000 / PER_SECOND - Date.now()));
    await site.say(channel, `p${i % 5}`, TEXTS[i % TEXTS.length]);
  }
  return { perSecond: Math.round(PER_SECOND * SECONDS * 1000 / (Date.now() - start)) };
}

/** Opens a long room, at its end or at a message. */
async function open(member, at) {
  const channel = await site.room('Long', member);
  fill(channel, COUNT);
  const page = await site.open(member, 'plain', { place: { channel, message: at && midOf(channel, at) } }, {
    reducedMotion: 'no-preference',
  });
  await page.locator('.st-hl-keyword').first().waitFor();
  return [channel, page, page.getByRole('log')];
}

/** Runs in the page. Makes it load all newer messages at once, which saves minutes of scrolling. */
function enlargeNewerPages(name) {
  const channel = globalThis.starling.channel(name);
  const history = channel.history.bind(channel);
  channel.history = async (query) => {
    const page = await history(query);
    while (query.afterMid && page.newer) {
      const { messages, newer } = await history({ ...query, afterMid: page.messages.at(-1).mid, limit: 1000 });
      Object.assign(page, { messages: [...page.messages, ...messages], newer });
    }
    return page;
  };
}

async function measureBusyRoom() {
  const [channel, page, list] = await open('ann');
  await report(page, 'receiving at the end', () => flood(channel));
  await list.evaluate(readAbove);
  await report(page, 'receiving while reading above', async () => (
    { ...await flood(channel), jump: await page.evaluate(() => globalThis.drift) }));
}

async function measureLongRoom() {
  const [channel, page, list] = await open('ben', SCROLLED < COUNT ? SCROLLED : undefined);
  await page.evaluate(enlargeNewerPages, channel);
  await list.evaluate(scrollUntil, { step: 250, text: `No. ${Math.min(COUNT, SCROLLED + 60)}:` });
  await report(page, `scrolling up through the oldest ${SCROLLED} of ${COUNT}, with the others loaded`, () => (
    list.evaluate(scrollUntil, { step: -250, text: 'No. 1:' })));
  await button(page, 'Latest messages').click();
  await message(page, `No. ${COUNT}:`).waitFor();
  await report(page, 'receiving with all of them loaded', () => flood(channel));
}

try {
  console.log(`${cpus().length} × ${cpus()[0].model}, Chromium ${site.browser.version()}`);
  await measureBusyRoom();
  await site.clear();
  await measureLongRoom();
} finally {
  await site.stop();
}
