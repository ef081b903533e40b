// Long and busy rooms, for the tests of the components and ui-measure.mjs.

import { execFileSync } from 'node:child_process';

/** Every second message has Markdown, and every tenth has code. */
export const TEXTS = [
  'Sounds good to me.', 'The **rollout** is done, see https://example.com/runs/7', 'Thanks!',
  'Two things:\n- update `replicas`\n- tell _support_', 'Who takes the review?', '> Is it safe?\n\nYes :tada:',
  'I have read it twice, and I still think that we should wait until Monday, when everybody is back and can watch the charts.',
  'Try this:\n```js\nconst room = starling.channel("chat:9");\nawait room.join();\n```', 'On my way', '[The plan](https://example.com) is ~~late~~ ready',
];

const sql = (command) => execFileSync('psql', ['-q', '-v', 'ON_ERROR_STOP=1', '-c', command]);

/** Returns the mid of a message from `fill`. */
export const midOf = (channel, n) => `old${channel.slice(5)}-${n}`;

/** Stores old messages, which begin with "No. 1:", "No. 2:" and so on. */
export function fill(channel, count) {
  sql(`
    INSERT INTO starling.messages (mid, channel, at, boot, number, type, sender, info, payload, rev)
    SELECT '${midOf(channel, '')}' || n, '${channel}', date_trunc('second', now()) - (${count} + 60 - n) * interval '2 minutes', 1, n, 'message',
      'p' || n / 2 % 5, json_build_object('name', 'Person ' || n / 2 % 5),
      json_build_object('text', 'No. ' || n || ': ' || ($$${JSON.stringify(TEXTS)}$$::json ->> n % ${TEXTS.length})), 0
    FROM generate_series(1, ${count}) n`);
}

/** Deletes the messages of `fill` from one number to another. */
export function erase(channel, first, last) {
  sql(`UPDATE starling.messages SET payload = NULL, info = NULL
    WHERE channel = '${channel}' AND number BETWEEN ${first} AND ${last}`);
}

/** Waits until a page has painted some frames. */
export const frames = (page, count = 3) => page.evaluate(async (left) => {
  for (let i = 0; i < left; i += 1) await new Promise(requestAnimationFrame);
}, count);

/** Moves a finger down the list by some pixels, which leads to older messages. */
export async function swipe(page, distance, afterStep) {
  const [{ x, y }, devtools] = await Promise.all([page.getByRole('log').boundingBox(), page.context().newCDPSession(page)]);
  const touch = (type, ...touchPoints) => devtools.send('Input.dispatchTouchEvent', { type, touchPoints });
  await touch('touchStart', { x: x + 30, y: y + 50 });
  for (const part of [0.25, 0.5, 0.75, 1]) {
    await touch('touchMove', { x: x + 30, y: y + 50 + part * distance });
    await afterStep?.();
  }
  await touch('touchEnd');
  await devtools.detach();
}

/**
 * Runs in the page. Scrolls by `step` pixels in each frame until a text is there. Returns the farthest
 * that a row in view has moved by itself, and the most rows in the document.
 */
export async function scrollUntil(frame, { step, text }) {
  let [jump, most] = [0, 0];
  while (!frame.textContent.includes(text)) {
    frame.scrollTop += step;
    const rows = [...frame.querySelectorAll('.st-message')];
    const row = rows.slice(1).find((one) => one.getBoundingClientRect().top > 200) ?? rows.at(-1);
    const before = row.getBoundingClientRect().top;
    await new Promise((resume) => requestAnimationFrame(() => setTimeout(resume)));
    jump = Math.max(jump, row.isConnected ? Math.abs(row.getBoundingClientRect().top - before) : Infinity);
    most = Math.max(most, rows.length);
  }
  return { jump, most };
}

/** Runs in the page. Scrolls up, and from then on notes in `drift` how far a row in view has moved. */
export async function readAbove(frame) {
  frame.scrollTop -= 600;
  const row = [...frame.querySelectorAll('.st-message')].find((one) => one.getBoundingClientRect().top > 200);
  const before = row.getBoundingClientRect().top;
  globalThis.drift = 0;
  // A new observer reports once in the next frame, just before that is painted.
  const sample = () => new ResizeObserver((_, observer) => {
    observer.disconnect();
    globalThis.drift = Math.max(globalThis.drift, Math.abs(row.getBoundingClientRect().top - before));
    requestAnimationFrame(sample);
  }).observe(frame);
  sample();
  await new Promise(requestAnimationFrame);
}
