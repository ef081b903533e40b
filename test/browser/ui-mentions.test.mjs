// Mentions and replies in the components. Most tests end with the gateway's own count, so that no badge is merely hidden.

import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { checkMessage } from '../../client/ui/dist/check.js';
import { until } from './lib/browser.mjs';
import { inView, ODD } from './lib/people.mjs';
import { PHONE, Site } from './lib/ui-site.mjs';
import { act, audit, button, entry, field, gone, joined, message, say } from './lib/ui-steps.mjs';

let site;
before(async () => { site = await Site.start({ manifest: 'features.yaml' }); });
after(() => site?.stop());
afterEach(async () => assert.deepEqual(await site.clear(), [], 'the browser reported problems'));

const mention = (channel, member, text, rest) => site.say(channel, 'ben', '', {
  payload: { text: `@${site.infoOf(member).name} ${text}`, mentions: [{ id: member, ...site.infoOf(member) }] }, ...rest,
});
const notify = (channel, member, text, rest) => site.say(channel, 'ben', '', { payload: { text, notify: [member] }, ...rest });
const counts = (member, count) => until(
  async () => (await site.backend.mentions(member, { limit: 100 })).messages.filter(({ unread }) => unread).length,
  (unread) => unread === count, `the unread mentions of ${member}`);
const sent = (channel, text, about) => until(
  async () => (await site.backend.history(channel, { about })).messages.find(({ payload }) => payload.text === text),
  Boolean, `the message "${text}"`);
const list = (page) => page.getByRole('navigation', { name: 'Mentions' });
const found = (page, text) => list(page).locator('.st-found').filter({ hasText: text });
const titles = (page) => page.locator('.st-entry:not(.st-to-mentions) .st-room-title').allTextContents();
const comesIntoView = (row) => until(() => inView(row), Boolean, `${row} in view`);
const thread = (page) => page.getByRole('region', { name: 'Thread' });

test("in a room of two, a reply to one's own message reaches the other person", async () => {
  for (const [others, notified] of [[['sol'], ['sol']], [['sol', 'tam'], undefined]]) {
    const channel = await site.room('Bike', 'buyer', ...others);
    for (const scene of ['bare', 'composer']) {
      const mid = await site.say(channel, 'buyer', '300?');
      await say(await site.render('buyer', scene, { channel, thread: mid }), 'Make that 350', 'Reply');
      assert.deepEqual((await sent(channel, 'Make that 350', mid)).payload.notify, notified, scene);
    }
  }
  await counts('sol', 2);
});

test('a reply reaches the author of its thread, who finds it, and reading clears it on all devices', async () => {
  const channel = await site.room('Launch', 'ann', 'ben', 'cy');
  const mid = await site.say(channel, 'ann', 'Is it done?');
  await site.say(channel, 'cy', 'Almost', { about: mid });
  await site.say(channel, 'dee', '👍', { type: 'reaction', about: mid });
  await site.say(await site.room('Lunch', 'ann'), 'ann', 'Pizza?');
  const [ann, badge] = [await site.render('ann', 'plain'), await site.render('ann', 'badge')];
  const ben = await site.render('ben', 'bare', { channel, thread: mid });
  await message(ben, 'Almost').waitFor();
  await say(ben, 'Yes', 'Reply');
  const reply = await sent(channel, 'Yes', mid);
  assert.deepEqual([reply.payload, checkMessage(reply)], [{ text: 'Yes', notify: ['ann', 'cy'] }, { accept: true }]);
  await act(message(thread(ben), 'Yes'), 'Edit');
  await say(ben, 'Yes, all', 'Edit the message');
  assert.deepEqual((await sent(channel, 'Yes, all', mid)).payload.notify, ['ann', 'cy']);

  assert.equal(await badge.getByRole('img', { name: '1 unread mention' }).textContent(), '@');
  await entry(ann, /Launch.*1 unread mention/).waitFor();
  assert.deepEqual(await titles(ann), ['Launch', 'Lunch']);
  await entry(ann, /Launch/).click();
  await button(ann, '2 replies New for you').waitFor();
  await audit(ann, 'mentions-marked');
  await counts('ann', 1);
  await button(ann, '2 replies New for you').click();
  await counts('ann', 0);
  for (const type of ['message', 'poll']) {
    const live = await notify(channel, 'ann', 'While it is open', { type, about: mid });
    await until(() => site.backend.mentions('ann'), ({ messages: [first] }) => first.mid === live && !first.unread, `the ${type} read`);
  }
  await gone(badge.getByRole('img'));
  await gone(ann.locator('.starling-badge, .st-for-you, .st-at').first());
  assert.deepEqual(await titles(ann), ['Launch', 'Lunch'], 'the open room stays in its place');
  await entry(ann, /Lunch/).click();
  await until(() => titles(ann), ([first]) => first === 'Lunch', 'the usual order');
});

test('a room without the rule sends no new field, and suggests nobody', async () => {
  const channel = 'chat:plain';
  for (const member of ['pia', 'ben']) await site.backend.setMembership(channel, member, {});
  const mid = await site.say(channel, 'ben', 'Hello');
  const page = await site.render('pia', 'bare', { channel, thread: mid });
  await joined(page);
  await field(page, 'Reply').pressSequentially('@B');
  await page.keyboard.press('Enter');
  assert.deepEqual((await sent(channel, '@B', mid)).payload, { text: '@B' });
});

test('a reply names those beyond the loaded page, and at most 50, also from a composer alone', async () => {
  const channel = await site.room('Launch', 'lou');
  const [long, crowded] = [await site.say(channel, 'author', 'Long'), await site.say(channel, 'author', 'Crowded')];
  await site.say(channel, 'early', 'First', { about: long });
  await site.sayMany(channel, 110, (i) => ({ text: `No. ${i}`, about: long }));
  await site.sayMany(channel, 60, (i) => ({ from: `m${i}`, text: 'Me too', about: crowded }));
  const page = await site.render('lou', 'thread', { channel, mid: long });
  await message(page, 'No. 109').waitFor();
  await say(page, 'One', 'Reply');
  assert.deepEqual((await sent(channel, 'One', long)).payload.notify, ['author', 'ben', 'early']);

  const alone = await site.render('lou', 'alone', { channel, thread: crowded, mentionable: [{ id: 'zed', name: 'Zed' }] });
  await alone.waitForFunction(() => globalThis.starling?.status.phase === 'online');
  await say(alone, '@Zed two', 'Reply');
  const { payload } = await sent(channel, '@Zed two', crowded);
  assert.deepEqual(payload.notify, ['author', ...Array.from({ length: 48 }, (_, i) => `m${59 - i}`)]);
});

test('replies that were written offline name their people, in order, also after a reload', async () => {
  const channel = await site.room('Launch', 'ola');
  const mid = await site.say(channel, 'ben', 'Question');
  let [isOnline, socket] = [true];
  const prepare = (page) => page.routeWebSocket(/\/ws/, (ws) => (isOnline ? (socket = ws).connectToServer() : ws.close()));
  const page = await site.render('ola', 'thread', { channel, mid }, { prepare });
  await page.getByText('No replies yet.').waitFor();
  isOnline = false;
  await socket.close();
  await page.getByText('You are offline').waitFor();
  await site.say(channel, 'cy', 'Meanwhile', { about: mid });
  for (const text of ['One', 'Two']) await say(page, text, 'Reply');
  await message(page, 'Two').waitFor();
  await page.reload();
  await message(page, 'Two').waitFor();
  await say(page, 'Three', 'Reply');
  assert.equal(await page.getByText(/Not sent:|upload/).count(), 0);
  isOnline = true;
  await sent(channel, 'Three', mid);
  const { messages } = await site.backend.history(channel, { about: mid });
  assert.deepEqual(messages.slice(1).map(({ payload }) => payload), ['One', 'Two', 'Three'].map((text) => ({ text, notify: ['ben', 'cy'] })));
});

/** Mentions a member in each way that a list might not show, and returns how many mentions that is. */
async function awkward(channel, member) {
  const [deleted, liked, far] = [await site.say(channel, 'ben', 'Gone'), await site.say(channel, 'ben', 'Liked'), await site.say(channel, 'ben', 'Far')];
  const nested = await site.say(channel, 'ben', 'A reply', { about: far });
  await notify(channel, member, 'Below a deleted one', { about: deleted });
  await site.backend.deleteMessage(channel, deleted);
  await notify(channel, member, '🎉', { type: 'reaction', about: liked });
  await notify(channel, member, 'About a reply', { about: nested });
  await notify(channel, member, 'In a made-up thread', { about: 'order-9' });
  await notify(channel, member, 'Of a skipped type', { type: 'poll', about: far });
  await site.backend.publish(channel, { type: 'notice', about: 'notices', payload: { text: 'You are the host', notify: [member] } });
  await site.backend.publish(channel, { type: 'offer', payload: { price: 9, notify: [member] } });
  await counts(member, 7);
  return 7;
}

test('a room alone leads to each thread with a mention, and reading clears them all', async () => {
  const channel = await site.room('Launch', 'rae');
  await awkward(channel, 'rae');
  const page = await site.render('rae', 'bare', { channel, threads: false });
  await counts('rae', 5);
  await message(page, 'Liked').getByRole('button', { name: 'Thread New for you' }).waitFor();
  for (let left = 5; left > 0; left--) {
    await button(page, left > 1 ? `${left} threads with news for you` : 'A thread with news for you').click();
    await counts('rae', left - 1);
    await button(page, 'Close the thread').click();
    // Until the focus is back, the button leaves out this thread, although the inbox may still list it.
    await page.locator('.st-main:focus, .st-main :focus').waitFor();
  }
  await gone(page.locator('.st-at, .st-for-you').first());
});

test('the list shows each mention, whatever its type or thread, and opening it clears it', async () => {
  const channel = await site.room('Launch', 'lia');
  let left = await awkward(channel, 'lia');
  const page = await site.open('lia', 'plain', { threads: false }, PHONE);
  await button(page, 'Mentions 7 unread mentions').click();
  await found(page, 'Below a deleted one').getByText('Thread in Launch').waitFor();
  await audit(page, 'mentions-phone');
  const shows = {
    'New message': 'Liked', 'You are the host': 'You are the host', 'Below a deleted one': 'Below a deleted one',
    'Reacted with 🎉': '🎉 1', 'About a reply': 'About a reply', 'In a made-up thread': 'In a made-up thread', 'Of a skipped type': 'A reply',
  };
  for (const [text, shown] of Object.entries(shows)) {
    await found(page, text).locator('.st-entry').click();
    await page.locator('.st-content').getByText(shown, { exact: true }).locator('visible=true').first().waitFor();
    await until(async () => (await site.backend.mentions('lia')).messages.filter(({ unread }) => unread).length, (count) => count < left, text);
    left = text === 'New message' ? 6 : left - 1;
    if (await thread(page).count()) await button(page, 'Close the thread').click();
    await button(page.locator('.st-content'), 'Back to the rooms').click();
  }
  await counts('lia', 0);
  await page.keyboard.press('Escape');
  await button(page, 'Mentions').and(page.locator(':focus')).waitFor();
});

test('a jump finds an old mention, and a link to one clears it, unless nothing is to be marked', async () => {
  const channel = await site.room('Launch', 'jo');
  const mid = await mention(channel, 'jo', 'please look');
  await site.sayMany(channel, 80, (i) => ({ text: `No. ${i}` }));
  const watcher = await site.render('jo', 'plain', { markRead: false }, { colorScheme: 'dark' });
  await button(watcher, 'Mentions 1 unread mention').click();
  await found(watcher, 'please look').locator('.st-entry').click();
  await comesIntoView(message(watcher, 'please look').and(watcher.locator('[data-target=true]')));
  assert.equal(await watcher.getByRole('button', { name: /^Mark/ }).count(), 0);
  await audit(watcher, 'mentions-dark');
  await counts('jo', 1);
  await site.render('jo', 'bare', { channel, message: mid });
  await counts('jo', 0);
  assert.equal((await site.backend.unread('jo', [channel])).unread[channel], 80);
});

test('an unseen mention is not cleared by the opening of a chat or a long thread', async () => {
  const quiet = await site.room('Quiet', 'fay');
  await site.say(quiet, 'ben', 'Nothing new');
  const channel = await site.room('Launch', 'fay');
  const mid = await site.say(channel, 'ben', 'Root');
  await mention(channel, 'fay', 'decide this', { about: mid });
  await site.sayMany(channel, 80, (i) => ({ from: 'cy', text: `No. ${i}`, about: mid }));
  await notify(channel, 'fay', 'The last word', { about: mid });
  await counts('fay', 2);
  const page = await site.open('fay', 'plain');
  await message(page, 'Nothing new').waitFor();
  await entry(page, /Launch/).click();
  await button(page, 'A thread with news for you').click();
  await comesIntoView(message(page, 'decide this'));
  await thread(page).getByText('New', { exact: true }).waitFor();
  await counts('fay', 1);

  await button(page, /^Mentions/).click();
  for (let i = 0; i < 3; i++) {
    await button(thread(page), 'Latest messages').click();
    await comesIntoView(message(page, 'The last word'));
    await found(page, 'decide this').locator('.st-entry').click();
    await comesIntoView(message(page, 'decide this'));
  }
  await counts('fay', 0);
});

test('a link with only the mid of a reply opens its thread', async () => {
  const channel = await site.room('Launch', 'lin');
  const message = await notify(channel, 'lin', 'The answer', { about: await site.say(channel, 'lin', 'Root') });
  await counts('lin', 1);
  const page = await site.render('lin', 'bare', { channel, message });
  await thread(page).locator('[data-target=true]', { hasText: 'The answer' }).waitFor();
  await counts('lin', 0);
  await button(page, 'Close the thread').click();
  await gone(thread(page));
});

test('one click clears the mentions of over 100 rooms', async () => {
  const channels = await site.rooms(Array(130).fill('Room'), 'man');
  await site.sayMany(undefined, 130, (i) => ({ channel: channels[i], about: 'x', payload: { text: 'Hi', notify: ['man'] } }));
  const total = (count) => until(() => site.backend.inbox('man'), ({ mentions }) => mentions === count, `${count} mentions`);
  await total(130);
  const page = await site.render('man', 'mentions');
  await found(page, 'Hi').first().waitFor();
  await button(page, 'Mark all as read').click();
  await total(0);
});

test('muted rooms and those of later pages come first, and one click clears all', async () => {
  const [old, muted] = [await site.room('Old', 'max'), await site.room('Muted', 'max')];
  const mid = await site.say(old, 'max', 'Long ago');
  await site.backend.updateMembership(muted, 'max', { muted: true });
  await mention(muted, 'max', 'wake up');
  await site.rooms(Array.from({ length: 110 }, (_, i) => `Room ${i}`), 'max');
  await site.sayMany(old, 55, (i) => ({ about: mid, payload: { text: `Reply ${i}`, notify: ['max'] } }));
  await counts('max', 56);
  const page = await site.render('max', 'plain', { place: null });
  await until(() => titles(page), (all) => `${all.slice(0, 2)}` === 'Muted,Old', 'the first rooms');
  await audit(page, 'mentions-rooms');
  await button(page, 'Mentions 56 unread mentions').click();
  await found(page, 'Reply 54').getByText('Thread in Old').waitFor();
  await button(page, 'Mark all as read').click();
  await counts('max', 0);
  await button(page, 'Back to the rooms').click();
  await gone(page.locator('[data-mentions].starling-badge').first());
  assert.equal((await site.backend.unread('max', [muted])).unread[muted], 1);
});

test('<Mentions> works alone, stays current, and survives any payload', async () => {
  const page = await site.render('una', 'mentions', {}, { viewport: { width: 380, height: 600 } });
  await page.getByText('No mentions yet').waitFor();
  const [one, two] = [await site.room('One', 'una'), await site.room('Two', 'una')];
  for (const odd of ODD) await site.say(two, 'ben', '', { info: { name: [7] }, payload: { ...Object(odd), files: odd, notify: ['una'] } });
  const [first, second] = [await mention(one, 'una', '**first**'), await mention(one, 'una', 'second', { about: 'x' })];
  await found(page, '@Una second').waitFor();
  assert.equal(await list(page).locator('.st-found').count(), ODD.length + 2);
  await audit(page, 'mentions-alone');
  await button(found(page, '@Una first'), 'Mark as read').click();
  await counts('una', ODD.length + 1);
  await page.keyboard.press('Enter');
  assert.deepEqual(await page.evaluate(() => globalThis.place), { channel: one, message: first });
  await site.backend.deleteMessage(one, second);
  await gone(found(page, 'second'));
  await site.backend.removeMembership(two, 'una');
  await until(() => list(page).locator('.st-found').count(), (count) => count === 1, 'the mentions');
});

test('after "@", the members whose names are known are suggested, and a choice reaches them', async () => {
  const channel = await site.room('Launch', 'sam', 'zoë', 'zed', 'zack');
  await site.say(channel, 'zara', 'I have left');
  await site.say(channel, 'zoë', 'Hello');
  await site.join('zed', channel);
  const page = await site.render('sam', 'bare', { channel });
  await page.getByText('2 here').waitFor();
  await message(page, 'Hello').waitFor();
  await field(page).pressSequentially('Hi @');
  await until(() => page.getByRole('option').allTextContents(), (names) => `${names}` === 'Zoë,Zed', 'the suggestions');
  await field(page).pressSequentially('zoe');
  await page.keyboard.press('Enter');
  await page.keyboard.press('Enter');
  assert.deepEqual((await sent(channel, 'Hi @Zoë')).payload.mentions, [{ id: 'zoë', name: 'Zoë' }]);
  await counts('zoë', 1);
});

test('a thread suggests its authors in a large room, and a name that is typed in full counts', async () => {
  const channel = await site.room('Large', 'al', 'zoe');
  await site.backend.addMemberships(Array.from({ length: 110 }, (_, i) => ({ channel, member: `m${i}` })));
  const mid = await site.say(channel, 'al', 'Question');
  await site.say(channel, 'zoe', 'Answer', { about: mid });
  const page = await site.render('al', 'own', { channel, thread: mid });
  await message(page, 'Answer').waitFor();
  await field(page, 'Reply').pressSequentially('@Zoe');
  await page.getByRole('option').waitFor();
  await field(page, 'Reply').pressSequentially(', thanks\n');
  assert.deepEqual((await sent(channel, '@Zoe, thanks', mid)).payload.mentions.map(({ id }) => id), ['zoe']);
});
