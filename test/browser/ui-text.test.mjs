// The text of messages in @starling/ui. client/ui/test/markdown.test.mjs tests how Markdown is read.

import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { until } from './lib/browser.mjs';
import { PHONE, Site } from './lib/ui-site.mjs';
import { audit, button, entry, field, gone, joined, message, withStyles } from './lib/ui-steps.mjs';

let site;
before(async () => { site = await Site.start({ scenes: 'text' }); });
after(() => site?.stop());
afterEach(async () => assert.deepEqual(await site.clear(), [], 'the browser reported problems'));

/** Does what Chrome's translation does: it puts an element in the place of each text. */
const translate = (page) => page.evaluate(() => {
  const [walker, texts] = [document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), []];
  while (walker.nextNode()) texts.push(walker.currentNode);
  for (const text of texts.filter(({ parentElement }) => parentElement.translate && !parentElement.closest('font, textarea'))) {
    text.replaceWith(Object.assign(document.createElement('font'), { textContent: text.data.toUpperCase() }));
  }
});

test('a translated page shows edits, previews and growing messages, and keeps what has not changed', async () => {
  const channel = await site.room('Translated', 'ann', 'ben');
  const textWith = (time) => `At ${time} **sharp**\n- or ${time} *too*\n\n|a|\n|-|\n|by ${time} \`x\`|\n\`\`\`js\nlet ${time} = 1\n\`\`\``;
  const mid = await site.say(channel, 'ben', textWith('five'));
  const page = await site.open('ann', 'chat');
  await message(page, 'five').waitFor();
  await entry(page, 'five').waitFor();
  const ben = await site.join('ben', channel);
  for (const time of ['nine', 'ten']) {
    await translate(page);
    await ben.edit(mid, { text: textWith(time) });
    await entry(page, `At ${time}`).waitFor();
    const text = await message(page, `At ${time}`).locator('.st-text').textContent();
    assert.equal(text.toLowerCase(), `at ${time} sharp- or ${time} tooaby ${time} xjslet ${time} = 1 (edited)`);
  }

  const answer = await site.backend.open(channel, { type: 'message' });
  answer.add('The start\n\nIt is **on');
  await message(page, 'It is').waitFor();
  await translate(page);
  answer.add(' its way** :tada:');
  await answer.end();
  await message(page, 'way 🎉').waitFor();
  await gone(page.locator('[aria-busy=true]'));
  assert.equal(await message(page, 'way').locator('.st-text').textContent(), 'THE STARTIt is on its way 🎉');
});

test("a field named state hides no edit, and the end of a bot's answer is none", async () => {
  const channel = await site.room('Edits', 'cat', 'ben');
  const [page, ben] = [await site.render('cat', 'room', { channel }), await site.join('ben', channel)];
  for (const [i, fields] of [{ state: 'CA' }, { state: 'done', items: [] }].entries()) {
    const { mid } = await ben.publish('message', { text: 'Ten', ...fields });
    await ben.edit(mid, { text: `Offer ${i}`, ...fields });
    await message(page, `Offer ${i} (edited)`).waitFor();
  }
  const answer = await site.backend.open(channel, { type: 'message', from: 'bot' });
  answer.add('An answer');
  await page.locator('[aria-busy=true]').waitFor();
  await answer.end();
  await gone(page.locator('[aria-busy=true]'));
  assert.equal(await message(page, 'An answer').locator('.st-text').textContent(), 'An answer');
});

test('of a huge text, the page only has the start until the reader unfolds it', async () => {
  const channel = await site.room('Huge', 'dan');
  const text = `${'*a* '.repeat(15_000)}end`;
  for (const one of [text, '- b\n'.repeat(400), `c${'\u0301'.repeat(3_000)}`]) await site.say(channel, 'ben', one);
  const page = await site.render('dan', 'room', { channel });
  await button(page, 'Show more').nth(1).waitFor();
  assert.deepEqual((await page.locator('.st-text').allTextContents()).map(({ length }) => length), [4_000, 153, 31]);
  await button(page, 'Show more').first().click();
  assert.equal(await message(page, 'end').locator('.st-text').textContent(), text);
});

test('two namesakes are told apart, mentioned and marked, and a finished mention asks for nobody', async () => {
  const channel = await site.room('Kims', 'eve', 'kim1', 'kim2');
  const page = await site.render('eve', 'room', { channel });
  await joined(page);
  for (const [index, rest] of [[1, 'and '], [0, 'please look']]) {
    await field(page).pressSequentially('@K');
    await page.getByRole('option').nth(1).waitFor();
    const names = await page.getByRole('option').locator('bdi').allTextContents();
    assert.equal(new Set(names.filter((name) => /^Kim #\d{4}$/.test(name))).size, 2);
    await page.getByRole('option').nth(index).click();
    await field(page).pressSequentially(rest);
  }
  assert.deepEqual(await page.evaluate(() => [...new Set(globalThis.queries)]), ['', 'K']);
  await field(page).pressSequentially(', @Lee too');
  assert.equal(await page.evaluate(() => globalThis.queries.at(-1)), 'Lee ');
  await field(page).press('Enter');

  const [{ payload }] = await until(async () => (await site.backend.history(channel)).messages, ({ length }) => length, 'the message');
  assert.deepEqual([payload.text, payload.mentions.map(({ id }) => id)], ['@Kim and @Kim please look, @Lee too', ['kim2', 'kim1', 'lee']]);
  const kim = await site.render('kim1', 'room', { channel });
  await kim.locator('.st-mention[data-me=true]').waitFor();
  assert.deepEqual(await kim.locator('.st-mention').evaluateAll((all) => all.map(({ dataset }) => dataset.me)), ['false', 'true', 'false']);
});

test('a slow findPeople does not get the sentence after a name', async () => {
  const page = await site.render('ida', 'room', { channel: await site.room('Slow', 'ida') });
  await page.evaluate(() => { globalThis.slowness = new Promise((answer) => { globalThis.answer = answer; }); });
  await field(page).pressSequentially('@Lee my password');
  await page.evaluate(() => globalThis.answer());
  await field(page).pressSequentially(' @K');
  const queries = await until(() => page.evaluate(() => globalThis.queries), (all) => all.includes('K'), 'the last query');
  assert.deepEqual([...new Set(queries)], ['', 'L', 'Le', 'Lee', 'Lee ', 'K']);
});

test('lists and quotes have their marks on the side where their text begins', async () => {
  const channel = await site.room('Sides', 'fay');
  for (const word of ['مرحبا بكم', 'Hello']) await site.say(channel, 'ben', `${word}\n- ${word}\n  - ${word}\n1. ${word}\n> ${word}`);
  for (const dir of ['ltr', 'rtl']) {
    const page = await site.render('fay', 'room', { channel }, { dir });
    await message(page, 'Hello').waitFor();
    const sides = await (await withStyles(page)).locator('.st-item, .st-quote')
      .evaluateAll((all) => all.map((one) => getComputedStyle(one).direction));
    assert.equal(sides.join(' '), 'rtl rtl rtl rtl ltr ltr ltr ltr');
    await audit(page, `sides-${dir}`);
  }
});

test('no number or sign of a list is clipped, or missing from the preview', async () => {
  const channel = await site.room('Numbers', 'hal');
  const lines = ['123456789. Not a cent more', '15. März', '15. April', '- 5 degrees', '- 1500) nested'];
  await site.say(channel, 'ben', '123456789. مرحبا');
  await site.say(channel, 'ben', lines.join('\n'));
  for (const [layout, dir] of [['rows', 'ltr'], ['bubbles', 'rtl']]) {
    const page = await site.render('hal', 'chat', { layout }, { ...PHONE, dir });
    await entry(page, lines.join(' ')).click();
    await message(page, 'März').waitFor();
    const styled = await withStyles(page);
    const copied = await message(styled, 'März').locator('.st-text').evaluate((text) => {
      getSelection().selectAllChildren(text);
      return `${getSelection()}`;
    });
    assert.deepEqual(copied.split(/\n+/).slice(0, 4), lines.slice(0, 4));
    const clipped = await styled.locator('.st-text').evaluateAll((texts) => texts.flatMap((text) => {
      const [frame, range] = [text.getBoundingClientRect(), document.createRange()];
      return [...text.querySelectorAll('li')].filter((item) => {
        range.selectNodeContents(item);
        const { left, right } = range.getBoundingClientRect();
        return left < frame.left - 0.5 || right > frame.right + 0.5;
      }).map((item) => item.textContent);
    }));
    assert.deepEqual(clipped, []);
    await audit(page, `numbers-${dir}`);
  }
});

test('Markdown and Preview show nothing for a text that is no string', async () => {
  const page = await site.render('gus', 'texts', { texts: [null, 5, {}, [null, {}], '*a*'] });
  await page.waitForFunction(() => globalThis.starling);
  assert.deepEqual(await page.locator('.own').allTextContents(), ['', '', '', '', 'aa']);
});

test('the suggestions follow the caret', async () => {
  const page = await site.open('cat', 'room', { channel: await site.room('Caret', 'cat') });
  await field(page).pressSequentially('Hi @Le');
  await page.getByRole('option', { name: 'Lee' }).waitFor();
  await page.keyboard.press('Home');
  await page.getByRole('listbox').waitFor({ state: 'hidden' });
  await field(page).click();
  await page.getByRole('option', { name: 'Lee' }).click();
  assert.equal(await field(page).inputValue(), 'Hi @Lee ');
});

test('Arrow up edits the latest own message or none, and an edit suggests nobody', async () => {
  const channel = await site.room('Arrow', 'jo');
  const editor = (page) => field(page, 'Edit the message');
  const old = await site.say(channel, 'jo', 'Monday');
  const page = await site.render('jo', 'room', { channel });
  await message(page, 'Monday').waitFor();
  await field(page).press('ArrowUp');
  await editor(page).pressSequentially(' @Le');
  await page.keyboard.press('Enter');
  await message(page, 'Monday @Le (edited)').waitFor();

  async function editsNone(one) {
    await field(one).press('ArrowUp');
    await one.keyboard.type('x');
    assert.deepEqual([await field(one).inputValue(), await editor(one).count()], ['x', 0]);
    await field(one).fill('');
  }
  await site.sayMany(channel, 120, (i) => ({ text: `Line ${i}` }));
  await site.say(channel, 'jo', 'Latest');
  const linked = await site.render('jo', 'room', { channel, message: old });
  await message(linked, 'Monday').waitFor();
  await editsNone(linked);

  await message(page, 'Latest').waitFor();
  await page.evaluate(() => { WebSocket.prototype.send = () => {}; });
  await field(page).fill('On its way');
  await field(page).press('Enter');
  await message(page, 'On its way').waitFor();
  await editsNone(page);
});

test('times follow the zone of the device, and a date of another year has that', async () => {
  const channel = await site.room('Zones', 'kay');
  await site.say(channel, 'ben', 'Landed?');
  const page = await site.open('kay', 'chat', {}, { timezoneId: undefined });
  const [time, session] = [message(page, 'Landed?').locator('time'), await page.context().newCDPSession(page)];
  const sent = new Date(await time.getAttribute('datetime'));
  for (const timeZone of ['Europe/Lisbon', 'Asia/Kathmandu']) {
    await session.send('Emulation.setTimezoneOverride', { timezoneId: timeZone });
    await page.evaluate(() => dispatchEvent(new Event('focus')));
    await time.filter({ hasText: sent.toLocaleTimeString('en-US', { timeStyle: 'short', timeZone }).split(/\s/)[0] }).waitFor();
  }
  await page.clock.setFixedTime(sent.getTime() + 400 * 86_400_000);
  await page.evaluate(() => dispatchEvent(new Event('focus')));
  await entry(page, /Zones.*, 20\d\d/).waitFor();
});
