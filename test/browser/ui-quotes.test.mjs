// Quoted replies in the components.

import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { until } from './lib/browser.mjs';
import { FILES_POLICY, PHONE, Site } from './lib/ui-site.mjs';
import { act, audit, button, entry, field, gone, joined, message, say } from './lib/ui-steps.mjs';

let site;
before(async () => { site = await Site.start({ manifest: 'features.yaml', policy: FILES_POLICY }); });
after(() => site?.stop());
afterEach(async () => assert.deepEqual(await site.clear(), [], 'the browser reported problems'));

const row = (page, mid) => page.locator(`[role=log] [data-mid="${mid}"]`);
const quoteIn = (within) => within.locator('[part=quote]');
const drafted = (page) => page.getByRole('group', { name: 'Quoted message' });
const hasFocus = (locator) => locator.and(locator.page().locator(':focus')).waitFor();
const quoting = (channel, from, text, quote, rest) => site.say(channel, from, text, { payload: { text, quote }, ...rest });
const fill = (channel, count, rest) => site.backend.publishBatch(Array.from({ length: count }, (_, i) => (
  { channel, type: 'message', from: 'ben', payload: { text: `Filler ${i}` }, ...rest })));

async function stored(channel, text, options) {
  const find = async () => (await site.backend.history(channel, options)).messages.find(({ payload }) => payload?.text === text);
  return until(find, Boolean, `the message "${text}"`);
}

/** Moves a finger from the middle of an element. */
async function swipe(target, right, down = 0) {
  const { x, y, width, height } = await target.boundingBox();
  const session = await target.page().context().newCDPSession(target.page());
  for (let step = 0; step <= 5; step++) {
    const touchPoints = [{ x: x + width / 2 + right * step / 5, y: y + height / 2 + down * step / 5 }];
    await session.send('Input.dispatchTouchEvent', { type: step ? 'touchMove' : 'touchStart', touchPoints });
  }
  await session.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
}

test('the keyboard quotes a message, its author is notified, and the quote follows edits and deletions', async () => {
  const channel = await site.room('Launch', 'ann', 'ben');
  const mid = await site.say(channel, 'ben', 'Shall we launch on **Friday**?');
  const page = await site.render('ann', 'room', { channel }, { colorScheme: 'dark' });
  await joined(page);
  await row(page, mid).focus();
  await button(page, 'Quote').press('Enter');
  await hasFocus(field(page));
  await page.keyboard.press('Escape');
  await gone(drafted(page));
  await act(row(page, mid), 'Quote');
  await page.keyboard.press('Enter'); // A quote alone is not sent, and stays.
  await drafted(page).getByText('Shall we launch on Friday?').waitFor();
  await say(page, 'Yes');
  await gone(drafted(page));
  const reply = await stored(channel, 'Yes');
  assert.deepEqual(reply.payload, { text: 'Yes', quote: mid, notify: ['ben'] });

  await act(row(page, reply.mid), 'Edit');
  await say(page, 'Yes, at noon', 'Edit the message');
  assert.equal((await stored(channel, 'Yes, at noon')).payload.quote, mid);
  await act(row(page, reply.mid), 'Quote');
  await say(page, 'Or later');
  assert.deepEqual((await stored(channel, 'Or later')).payload, { text: 'Or later', quote: reply.mid });

  await act(row(page, mid), 'Quote');
  await audit(page, 'quotes');
  await site.backend.editMessage(channel, mid, { text: 'On Monday?' });
  for (const within of [row(page, reply.mid), drafted(page)]) await within.getByText('On Monday?').waitFor();
  await site.backend.deleteMessage(channel, mid);
  for (const within of [row(page, reply.mid), drafted(page)]) await within.getByText('This message is not available.').waitFor();
  assert.equal(await page.getByText('Monday').count(), 0);
});

test('a quote stays in the draft of its room, which stores no copy of it', async () => {
  await site.say(await site.room('Other', 'bea'), 'ben', 'Elsewhere');
  const channel = await site.room('Launch', 'bea');
  const mid = await site.say(channel, 'ben', 'A secret');
  const page = await site.render('bea', 'plain');
  await joined(page);
  await act(row(page, mid), 'Quote');
  await entry(page, 'Other').click();
  await gone(drafted(page));
  await fill(channel, 100);
  await fill(channel, 100);
  await page.reload();
  await entry(page, 'Draft').click();
  await drafted(page).getByText('A secret').waitFor();
  assert.doesNotMatch(await page.evaluate('JSON.stringify([sessionStorage, localStorage])'), /secret/);
  await page.locator('input[type=file]').setInputFiles({ name: 'a.txt', mimeType: 'text/plain', buffer: Buffer.from('a') });
  await say(page, 'With a file');
  const { quote, notify, files } = (await stored(channel, 'With a file')).payload;
  assert.deepEqual([quote, notify, files.length], [mid, ['ben'], 1]);
});

for (const [where, show] of [['room', 'open'], ['thread', 'render']]) {
  test(`in a ${where}, quotes lead to their originals, loaded or not, and there is a way back`, async () => {
    const channel = await site.room('Launch', 'cy');
    const about = where === 'thread' ? await site.say(channel, 'ben', 'Start') : undefined;
    const far = await site.say(channel, 'ben', 'Far away', { about });
    for (let i = 0; i < 3; i++) await fill(channel, 100, { about });
    const near = await quoting(channel, 'dan', 'Nearby', far, { about });
    await fill(channel, 30, { about });
    const last = await quoting(channel, 'ben', 'The answer', near, { about });
    const page = await site[show]('cy', where, { channel, mid: about });
    await row(page, last).getByRole('button', { name: /Nearby/ }).press('Enter');
    await hasFocus(row(page, near));
    await row(page, near).getByRole('button', { name: /Far away/ }).click();
    await hasFocus(row(page, far));
    await button(page, 'Back to the reply').waitFor();
    await audit(page, `quote-back-${where}`);
    await button(page, 'Back to the reply').click();
    await hasFocus(row(page, near));
    await button(page, 'Back to the reply').click();
    await hasFocus(row(page, last));
    await gone(button(page, 'Back to the reply'));

    await act(row(page, last), 'Quote');
    await say(page, 'Agreed', about && 'Reply');
    await quoteIn(message(page, 'Agreed')).getByText('The answer').waitFor();
  });

  test(`in a ${where}, the quote of an old message that a link has led to leads there again`, async () => {
    const channel = await site.room('Launch', 'cy');
    const about = where === 'thread' ? await site.say(channel, 'ben', 'Start') : undefined;
    const far = await site.say(channel, 'ben', 'Far away', { about });
    for (let i = 0; i < 3; i++) await fill(channel, 100, { about });
    const page = await site.render('cy', where, about ? { channel, mid: about, reply: far } : { channel, message: far });
    for (const text of ['Agreed', 'Once more']) {
      await act(row(page, far), 'Quote');
      await say(page, text, about && 'Reply');
      await gone(row(page, far));
      await message(page, text).and(page.locator('[data-mid]')).getByRole('button', { name: /Far away/ }).click();
      await hasFocus(row(page, far));
    }
  });
}

test('a result of a search leads to its message again after a quote has led away', async () => {
  const channel = await site.room('Launch', 'cy');
  const far = await site.say(channel, 'ben', 'Far away');
  for (let i = 0; i < 3; i++) await fill(channel, 100);
  const found = await quoting(channel, 'ben', 'A needle', far);
  await until(() => site.backend.search('cy', 'needle'), ({ messages }) => messages.length > 0, 'the index');
  const page = await site.render('cy', 'room', { channel });
  for (let i = 0; i < 2; i++) {
    await button(page, 'Search this room').click();
    await page.getByRole('dialog').getByRole('searchbox').fill('needle');
    await page.getByRole('dialog').getByText('needle').click();
    await row(page, found).and(page.locator('[data-target=true]')).getByRole('button', { name: /Far away/ }).click();
    await hasFocus(row(page, far));
  }
});

for (const [dir, forwards, colorScheme] of [['ltr', 90, 'light'], ['rtl', -90, 'dark']]) {
  test(`on a phone, only a swipe along the line quotes (${dir})`, async () => {
    const channel = await site.room('Launch', 'di');
    const [first, second] = [await site.say(channel, 'ben', 'Shall we launch on Friday, or rather wait for the weekend?'), await site.say(channel, 'ben', 'Or Monday?')];
    await quoting(channel, 'di', 'Friday is fine', first);
    await quoting(channel, 'ben', 'And this?', 'missing');
    const page = await site.open('di', 'room', { channel, layout: 'bubbles' }, { ...PHONE, dir, colorScheme });
    await joined(page);
    for (const [right, down] of [[-forwards, 0], [forwards / 3, 0], [forwards, 90]]) await swipe(row(page, first), right, down);
    assert.equal(await drafted(page).count(), 0);
    await swipe(row(page, second), forwards);
    await drafted(page).getByText('Or Monday?').waitFor();
    await hasFocus(field(page));
    await audit(page, `quote-phone-${dir}`);
    await button(page, 'Remove the quote').tap();
    await gone(drafted(page));
  });
}

test("neither a button nor a quote appears if the app or the room's rule has no quotes", async () => {
  await site.backend.setMembership('chat:plain-quotes', 'ed', {});
  for (const props of [{ channel: await site.room('Launch', 'ed'), quotes: false }, { channel: 'chat:plain-quotes' }]) {
    const mid = await quoting(props.channel, 'ben', 'An answer', await site.say(props.channel, 'ben', 'A question'));
    const page = await site.render('ed', 'room', props);
    await joined(page);
    await row(page, mid).hover();
    await button(page, 'React').waitFor();
    assert.deepEqual([await button(page, 'Quote').count(), await quoteIn(page).count()], [0, 0]);
  }
});
