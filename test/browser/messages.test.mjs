// What users do with messages: edit, delete, answer, react and follow links.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { address, connected, message, messages, say, screenshot, until } from './lib/browser.mjs';
import { sticksOut } from './lib/layout.mjs';
import { confirmLikeSafari, inView, ODD, PEOPLE } from './lib/people.mjs';
import { suite } from './lib/suite.mjs';

const it = suite();
const PHONE = { viewport: { width: 390, height: 760 }, isMobile: true, hasTouch: true };
const focused = (page) => page.evaluate(() => document.activeElement.querySelector?.('.text')?.textContent ?? document.activeElement.id);

test('Arrow Up edits the last own message, and Escape returns to the draft', async () => {
  const { page, conn } = await it.joined();
  await say(page, 'helo');
  conn.event('m-2', 'Ben', { text: 'hi' });
  await message(page, 'hi').waitFor();
  const text = page.locator('#text');
  await text.press('ArrowUp');
  assert.equal(await text.inputValue(), 'helo');
  await text.fill('hello');
  await text.press('Enter');
  const edit = await conn.received('edit');
  assert.deepEqual(edit.payload.payload, { text: 'hello' });
  await message(page, 'hello (edited)').waitFor();
  assert.equal(await text.inputValue(), '');
  assert.equal(conn.all('typing').filter(({ payload }) => payload.typing).length, 1, 'an edit is no typing');

  await text.fill('a draft');
  await message(page, 'hello').hover();
  await page.getByRole('button', { name: 'Edit' }).click();
  assert.equal(await text.inputValue(), 'hello');
  await text.press('Escape');
  assert.equal(await text.inputValue(), 'a draft');
  assert.ok(await page.locator('#context').isHidden());
});

test('Delete asks once, and the place of the message stays', async () => {
  const { page, conn } = await it.joined();
  await say(page, 'oops');
  conn.event('m-2', 'Ben', { text: 'what?' });
  await message(page, 'what?').hover();
  assert.ok(await page.getByRole('button', { name: 'Delete' }).isHidden(), 'only own messages have the button');
  await message(page, 'oops').hover();
  await page.getByRole('button', { name: 'Delete' }).click();
  await page.getByRole('button', { name: 'Delete?' }).click();
  await conn.received('delete');
  await message(page, 'Message deleted').waitFor();
  assert.deepEqual(await messages(page), ['Message deleted', 'what?']);
});

test('a change that the gateway refuses is undone, and the reason is shown', async () => {
  it.fake.answers.delete('delete');
  const { page, conn } = await it.joined();
  await say(page, 'stays');
  await page.locator('.mine[data-state="sent"]').focus();
  await page.keyboard.press('Delete');
  await page.keyboard.press('Enter');
  conn.error(await conn.received('delete'), { code: 'forbidden', message: 'edit is not allowed' });
  await page.getByText('Permission denied: edit is not allowed.').waitFor();
  assert.deepEqual(await messages(page), ['stays']);
});

test('the page goes on if the message under the mouse disappears', async () => {
  it.fake.messages = [{ type: 'chat', channel: 'lobby', from: 'Ben', mid: 'm-1', payload: { text: 'old' }, ts: 10 }];
  const { page, conn } = await it.joined();
  await message(page, 'old').hover();
  await page.locator('#tools').waitFor();
  it.fake.answers.delete('history');
  conn.send('gap', { channel: 'lobby', gateway: '*' });
  const latest = [{ type: 'chat', channel: 'lobby', from: 'Ben', mid: 'm-9', payload: { text: 'new' }, ts: 9 }];
  conn.reply(await conn.received('history', 1), { channel: 'lobby', messages: latest, more: false });
  await until(() => messages(page), (list) => `${list}` === 'new', 'the new message');
  conn.event('m-10', 'Ben', { text: 'newer' });
  await message(page, 'newer').hover();
  await page.getByRole('button', { name: 'Reply' }).click();
  assert.equal(await page.locator('#context-text').textContent(), 'newer');
});

test('an answer quotes its message, and a reaction is counted and taken back', async () => {
  const { page, conn } = await it.joined();
  conn.event('m-1', 'Ben', { text: 'Lunch?' });
  await message(page, 'Lunch?').hover();
  await page.getByRole('button', { name: 'Reply' }).click();
  assert.equal(await page.locator('#context-title').textContent(), 'Reply to Ben');
  await say(page, 'Yes');
  assert.deepEqual((await conn.received('publish')).payload.payload, { text: 'Yes', replyTo: 'm-1' });
  await page.getByRole('button', { name: 'BenLunch?' }).waitFor();

  conn.event('m-2', 'Cleo', { mid: 'm-1', emoji: '👍' }, 'reaction');
  await page.getByRole('button', { name: '👍 by Cleo' }).click();
  const both = page.getByRole('button', { name: '👍 by Cleo and You' });
  await both.waitFor();
  assert.equal(await both.getAttribute('aria-pressed'), 'true');
  assert.equal(await both.textContent(), '👍2');
  await both.click();
  await conn.received('delete');
  await until(() => page.locator('.reaction').textContent(), (text) => text === '👍1', 'the number');
  assert.equal(await page.locator('.event').count(), 0, 'reactions are no messages');
});

test('addresses are links, and everything else stays text', async () => {
  const { page, conn } = await it.joined();
  const texts = {
    'See https://example.com/a_(b), or (http://example.org/?q=1&r=%20).': ['https://example.com/a_(b)', 'http://example.org/?q=1&r=%20'],
    'javascript:alert(1) https:// www.example.com <a href="https://x.example">': ['https://x.example/'],
    'https://example.com/\u202egpj.exe': ['https://example.com/'],
  };
  for (const [i, text] of Object.keys(texts).entries()) conn.event(`m-${i}`, 'Ben', { text });
  await until(() => messages(page), (list) => `${list}` === `${Object.keys(texts)}`, 'the texts');
  const links = await page.locator('.message .text').evaluateAll((list) => list.map((node) => (
    [...node.querySelectorAll('a')].map(({ href, target, rel }) => `${href} ${target} ${rel}`))));
  assert.deepEqual(links, Object.values(texts).map((list) => list.map((href) => `${href} _blank noopener noreferrer`)));
  const took = await page.evaluate(async () => {
    const { withLinks } = await import('/demo/links.js');
    const start = performance.now();
    withLinks(`https://example.com/${')'.repeat(300_000)} `.repeat(2));
    return performance.now() - start;
  });
  assert.ok(took < 20_000, `${took} ms for a long text`); // usually less than one second
});

test('the keyboard reaches messages and what can be done with them', async () => {
  const { page, conn } = await it.joined();
  for (const n of [1, 2, 3]) conn.event(`m-${n}`, 'Ben', { text: `line ${n}` });
  await message(page, 'line 3').waitFor();
  await page.locator('#text').press('Shift+Tab');
  assert.equal(await focused(page), 'line 3');
  await page.keyboard.press('ArrowUp');
  assert.equal(await focused(page), 'line 2');
  await page.keyboard.press('r');
  await until(() => focused(page), (id) => id === 'text', 'the focus');
  assert.equal(await page.locator('#context-text').textContent(), 'line 2');
  await page.keyboard.press('Escape');
  await page.keyboard.press('Shift+Tab');
  assert.equal(await focused(page), 'line 2', 'it returns to the same message');
  await page.keyboard.press('Enter');
  await page.keyboard.press('Enter');
  assert.deepEqual((await conn.received('publish')).payload.payload, { mid: 'm-2', emoji: '👍' });
  await page.getByRole('button', { name: '👍 by You' }).waitFor();
});

test('on a phone, a tap shows what can be done with a message', async () => {
  const { page, conn } = await it.joined(PHONE);
  conn.event('m-1', 'Ben', { text: 'tap me' });
  await message(page, 'tap me').locator('.text').tap();
  const reply = page.getByRole('button', { name: 'Reply' });
  await reply.waitFor();
  const small = await page.locator('#tools button').evaluateAll((list) => list
    .filter((node) => node.checkVisibility()).map((node) => node.getBoundingClientRect())
    .filter(({ width, height }) => width < 40 || height < 44).length);
  assert.equal(small, 0, 'fingers need large buttons');
  await reply.tap();
  assert.equal(await focused(page), 'text');
  assert.ok(await page.locator('#tools').isHidden());
});

test('an iPhone\'s keyboard, which covers the page, does not cover the message field', async () => {
  const { page } = await it.joined(PHONE);
  const bottom = () => page.locator('#composer').evaluate((node) => node.getBoundingClientRect().bottom);
  const full = await bottom();
  await page.evaluate(() => {
    Object.defineProperty(visualViewport, 'height', { value: 400, configurable: true });
    visualViewport.dispatchEvent(new Event('resize'));
  });
  assert.ok(await bottom() <= 400);
  await page.evaluate(() => {
    delete visualViewport.height;
    visualViewport.dispatchEvent(new Event('resize'));
  });
  assert.equal(await bottom(), full);
});

test('a key that confirms a word of an input method sends nothing', async () => {
  const { page } = await it.joined();
  await page.locator('#text').fill('東京');
  await confirmLikeSafari(page.locator('#text'));
  assert.deepEqual([await page.locator('#text').inputValue(), await messages(page)], ['東京', []]);
});

test('a draft and an unsent message are still there after a visit to another channel', async () => {
  const { page } = await it.joined();
  const open = async (channel) => {
    await page.goto(address(it.fake.origin, { name: 'Ada', channel }));
    await page.locator('#room-channel', { hasText: channel }).waitFor();
  };
  await it.fake.pause();
  await page.locator('.room.offline').waitFor();
  await say(page, 'see you');
  await page.locator('#text').fill('half a thought');
  await open('other');
  assert.deepEqual([await page.locator('#text').inputValue(), await messages(page)], ['', []]);
  await it.fake.resume();
  await open('lobby');
  await page.getByRole('button', { name: 'Send again' }).click();
  await page.locator('.mine[data-state="sent"]', { hasText: 'see you' }).waitFor();
  await page.reload();
  await connected(page);
  assert.equal(await page.locator('#text').inputValue(), 'half a thought');
});

test('a message that was written offline is sent after a reload', async () => {
  const { page } = await it.joined();
  await it.fake.pause();
  await page.locator('.room.offline').waitFor();
  await say(page, 'see you');
  await page.locator('.mine', { hasText: 'see you' }).waitFor();
  await page.goto('about:blank');
  await it.fake.resume();
  await page.goBack();
  await page.locator('.mine[data-state="sent"]', { hasText: 'see you' }).waitFor();
  assert.deepEqual(await messages(page), ['see you']);
});

test('no payload and no member data breaks the page', async () => {
  const { page, conn } = await it.joined();
  conn.event('m-0', 'Ben', { text: 'first' });
  conn.send('presence:join', { channel: 'lobby', memberId: 'Eve' });
  for (const [i, odd] of ODD.entries()) {
    conn.send('presence:update', { channel: 'lobby', memberId: 'Eve', data: odd });
    for (const type of ['reaction', 'other', 'chat']) conn.event(`${type}-${i}`, 'Eve', odd, type);
    conn.event(`emoji-${i}`, 'Eve', { mid: 'm-0', emoji: odd }, 'reaction');
  }
  const deep = `${'['.repeat(9_000)}${']'.repeat(9_000)}`;
  conn.socket.send(`{"type":"deep","channel":"lobby","from":"Eve","mid":"m-1","ts":${Date.now()},"payload":${deep}}`);
  conn.event('m-2', 'Ben', { text: 'last' });
  await message(page, 'last').waitFor();
  assert.ok(await inView(message(page, 'last')));
  const tallest = await page.locator('.message').evaluateAll((all) => Math.max(...all.map((node) => node.offsetHeight)));
  assert.ok(tallest < page.viewportSize().height, `a message is ${tallest} px high`);
});

for (const [screen, options] of Object.entries({ desktop: {}, narrow: { viewport: { width: 390, height: 900 } } })) {
  test(`names and texts in any script fit, and the buttons cover no author: ${screen}`, async () => {
    it.fake.members = PEOPLE.map(([name]) => name);
    const { page, conn } = await it.joined(options);
    for (const [i, [name, text]] of PEOPLE.entries()) conn.event(`m-${i}`, name, { text, replyTo: i === 1 ? 'm-0' : undefined });
    for (const memberId of it.fake.members.slice(0, 2)) conn.send('typing', { channel: 'lobby', memberId, typing: true });
    await message(page, 'A long name').waitFor();
    await say(page, 'Mine');
    await page.locator('#text').fill('שלום!');
    const direction = (locator) => locator.evaluate((node) => getComputedStyle(node).direction);
    assert.deepEqual([await direction(page.locator('#text')), await direction(page.locator('.text').first())], ['rtl', 'rtl']);
    assert.equal(await page.locator('.text a').getAttribute('href'), 'https://example.com/a');
    assert.deepEqual((await page.locator('.message .avatar').allTextContents()).slice(3, 7), ['प्रिश', 'ส', 'OB', '👩‍👩‍👧']);
    for (const row of await page.locator('.message').all()) {
      await row.hover();
      await row.locator('#tools').waitFor();
      const covered = await page.evaluate(() => {
        const tools = document.querySelector('#tools').getBoundingClientRect();
        return [...document.querySelectorAll('.meta > *')].filter((node) => {
          const { left, right, top, bottom } = node.getBoundingClientRect();
          return left < tools.right && right > tools.left && top < tools.bottom && bottom > tools.top;
        }).map((node) => node.textContent);
      });
      assert.deepEqual(covered, []);
    }
    await message(page, 'A long name').hover();
    await screenshot(page, `scripts-${screen}`);
    assert.deepEqual(await sticksOut(page), []);
  });
}
