// Search, the data of rooms, and a hidden past in the components.

import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { until } from './lib/browser.mjs';
import { inView } from './lib/people.mjs';
import { PHONE, Site } from './lib/ui-site.mjs';
import { audit, button, entry, gone, joined, message, say } from './lib/ui-steps.mjs';

let site;
before(async () => { site = await Site.start({ manifest: 'features.yaml' }); });
after(() => site?.stop());
afterEach(async () => assert.deepEqual(await site.clear(), [], 'the browser reported problems'));

const box = (page) => page.getByRole('searchbox');
const results = (page) => page.getByRole('navigation', { name: 'Search results' });
const result = (page, name) => results(page).getByRole('button', { name });
const thread = (page) => page.getByRole('region', { name: 'Thread' });
const hasFocus = (locator) => until(() => locator.evaluate((node) => node === document.activeElement), Boolean, `the focus on ${locator}`);
const marks = (page, expected) => until(
  () => page.locator('mark').allTextContents(), (texts) => `${texts}` === expected, `the marks ${expected}`);
const unreadMentions = (member, count) => until(
  async () => (await site.backend.mentions(member)).messages.filter(({ unread }) => unread).length,
  (unread) => unread === count, `the unread mentions of ${member}`);

async function indexed(member, query, count = 1) {
  const client = await site.connect(member);
  await until(() => client.search(query), ({ messages, partial }) => messages.length === count && !partial, query);
}

/** Returns a `prepare` that changes the payloads of the gateway's frames. */
const changing = (change) => (page) => page.routeWebSocket(/\/ws/, (socket) => socket.connectToServer().onMessage((text) => {
  const frame = JSON.parse(text);
  if (frame.payload) change(frame.payload);
  socket.send(JSON.stringify(frame));
}));

test('a result opens unfolded, and one that was deleted in a closed room vanishes', async () => {
  const channel = await site.room('Logs', 'flo');
  await site.say(channel, 'ben', `${'A line\n'.repeat(40)}The narwhal`);
  const mid = await site.say(channel, 'ben', 'A secret narwhal');
  await site.say(await site.room('Other', 'flo'), 'ben', 'Elsewhere');
  await indexed('flo', 'narwhal', 2);
  const page = await site.open('flo', 'plain');
  await message(page, 'Elsewhere').waitFor();
  await box(page).fill('narwhal');
  await result(page, /secret/).waitFor();
  await site.backend.deleteMessage(channel, mid);
  await result(page, /The narwhal/).click();
  await gone(result(page, /secret/));
  await button(page, 'Show less').waitFor();
});

test("a room's data gives the title, and a membership's takes precedence field by field", async () => {
  const channel = await site.room(undefined, 'tia');
  await site.backend.setMembership(channel, 'tom', { data: { title: 'Mine' } });
  await site.backend.setRoom(channel, { title: 'Launch', topic: 'Friday' });
  const [tia, tom] = [await site.render('tia', 'plain'), await site.render('tom', 'data')];
  await tia.getByRole('heading', { name: 'Launch' }).waitFor();
  await entry(tom, /Mine, Friday/).waitFor();
  await site.backend.setRoom(channel, { title: 'Landing', closed: true });
  await tia.getByRole('heading', { name: 'Landing' }).waitFor();
  await tom.getByText('No chats yet').waitFor();
});

test('the keyboard finds rooms and messages, and jumps to an old message and into a thread', async () => {
  const [channel, other] = [await site.room('Zürich office', 'ann', 'ben'), await site.room('Invoices', 'ann')];
  const mid = await site.say(channel, 'ben', 'Two **invoices** for March are still open.');
  const file = { id: 'a', name: 'Invoice_Q3.pdf', size: 1, type: 'application/pdf' };
  await site.say(channel, 'cy', `${'This is a long story. '.repeat(40)}The last invoice came late. ${'And so on. '.repeat(40)}`, { about: mid });
  await site.sayMany(channel, 70, (i) => ({ text: `Filler ${i}` }));
  await site.say(other, 'ann', '', { payload: { text: 'Here it is', files: [file] } });
  await indexed('ann', 'invoice', 3);
  const page = await site.open('ann', 'plain');
  await joined(page);
  await audit(page, 'search-idle');
  await box(page).pressSequentially('invoice');
  await marks(page, 'Invoice,Invoice,invoice,invoice');
  await page.getByRole('status').getByText('4 results').waitFor();
  await audit(page, 'search');

  for (const name of [/^Invoices/, /Here it is.*Q3/, /Thread in Zürich office …/]) {
    await page.keyboard.press('ArrowDown');
    await hasFocus(result(page, name));
  }
  await page.keyboard.press('Enter');
  await thread(page).locator('[data-target=true]', { hasText: 'long story' }).waitFor();
  await result(page, /Two invoices for March/).click();
  await gone(thread(page));
  await until(() => inView(message(page, 'for March')), Boolean, 'the old message in view');
  assert.equal(await page.locator('.st-missing').count(), 0);
  await page.keyboard.press('Escape');
  await hasFocus(box(page));
  await entry(page, /Zürich/).waitFor();

  await box(page).fill('filler');
  await until(async () => {
    await page.locator('.st-results .st-end').scrollIntoViewIfNeeded();
    return page.locator('.st-found').count();
  }, (count) => count === 70, 'all pages');
  await box(page).fill('in');
  await marks(page, 'In,In,in,in');
  for (const key of ['Enter', 'Enter']) await page.keyboard.press(key);
  await page.getByRole('heading', { name: 'Invoices' }).waitFor();
  assert.equal(await box(page).inputValue(), '');
});

test('what the gateway finds is marked in every script, as text, and an input method keeps its keys', async () => {
  const [channel, other] = [await site.room('Babel', 'bo'), await site.room('Babel too', 'bo')];
  const cases = [
    ['Café in der Straße', 'CAFE strasse', 'Café,Straße'], ['请把发票发给我', '发票', '发票'], ['明日の会議は十時です', '会議', '会議'],
    ['พรุ่งนี้มีประชุมทำงาน', 'ประชุม', 'ประชุม'], ['أَهْلاً، الاجتماع غداً', 'اهلا', 'أَهْلاً'], ['<img src=x onerror=alert(1)>', '<img', 'img'],
    ['See [the plan](https://example.com/wombat)', 'wombat', 'wombat'], ['A babel fish', 'babel', 'babel'],
  ];
  await site.say(other, 'ben', 'Another babel');
  let mid;
  for (const [text] of cases) mid = await site.say(channel, 'ben', text);
  await indexed('bo', 'babel', 2);
  const page = await site.open('bo', 'search', { channel, autoFocus: true, labels: { noResults: 'Nichts' } }, { react: 18 });
  await box(page).and(page.locator('[part=search]:focus')).waitFor();
  for (const [, query, expected] of cases) {
    await box(page).fill(query);
    await marks(page, expected);
  }
  await result(page, /fish/).click();
  assert.deepEqual(await page.evaluate(() => globalThis.place), { channel, message: mid });
  await box(page).fill('?');
  await results(page).getByText('Nichts').waitFor();

  await button(page, 'Clear the search').click();
  const ime = await page.context().newCDPSession(page);
  await ime.send('Input.imeSetComposition', { text: '会議', selectionStart: 2, selectionEnd: 2 });
  await marks(page, '会議');
  for (const key of ['ArrowDown', 'Enter', 'Escape']) await box(page).dispatchEvent('keydown', { key, isComposing: true });
  await hasFocus(box(page));
  assert.equal(await box(page).inputValue(), '会議');
});

test('rooms are found on later pages and among the hidden ones', async () => {
  const hidden = await site.room('Quokka hidden', 'max');
  await (await site.connect('max')).channel(hidden).request('membership', { hidden: true });
  await site.room('Quokka old', 'max');
  await site.rooms(Array.from({ length: 110 }, (_, i) => `Room ${i}`), 'max');
  const page = await site.render('max', 'search');
  await box(page).fill('qu');
  await marks(page, 'Qu,Qu');
  await box(page).fill('room 10');
  await button(page, 'Show more').click();
  await until(() => result(page, /Room 10/).count(), (count) => count === 11, 'all rooms');
});

test('results only have what a filter and the rooms show, and Enter searches again', async () => {
  const [channel, closed] = [await site.room('Open', 'flo'), await site.room('Walrus', 'flo')];
  await site.backend.setRoom(closed, { closed: true });
  await site.say(closed, 'ben', 'A walrus');
  for (const type of ['notice', 'poll', 'offer']) await site.say(channel, 'ben', `The walrus ${type}`, { type });
  const mid = await site.say(channel, 'ben', 'Another walrus');
  await indexed('flo', 'walrus', 5);
  const page = await site.render('flo', 'open');
  await box(page).fill('walrus');
  await marks(page, 'walrus,walrus');
  await site.backend.deleteMessage(channel, mid);
  await indexed('flo', 'walrus', 4);
  await box(page).press('Enter');
  await marks(page, 'walrus');
  await result(page, /walrus offer/).waitFor();
});

test('on a phone, from right to left and in the dark, the way back leads to the result', async () => {
  const channel = await site.room('الاجتماع', 'pia');
  await site.say(channel, 'ben', 'متى يبدأ الاجتماع غداً؟');
  await site.say(channel, 'cy', 'The word الاجتماع means meeting.');
  await indexed('pia', 'الاجتماع', 2);
  const prepare = changing((payload) => payload.messages && Object.assign(payload, { partial: payload.more === undefined || undefined }));
  const page = await site.open('pia', 'plain', { theme: 'dark' }, { ...PHONE, dir: 'rtl', prepare });
  await box(page).fill('الاجتماع');
  await page.getByRole('status').getByText('some may be missing').waitFor();
  await audit(page, 'search-phone');
  await result(page, /غداً/).tap();
  await page.locator('[data-target=true]', { hasText: 'غداً' }).waitFor();
  await button(page, 'Back to the rooms').tap();
  await hasFocus(result(page, /غداً/));
});

test('without search, a chat has no field, and a room says that it can\'t be searched', async () => {
  await site.backend.setMembership('chat:plain', 'ole', {});
  const prepare = changing((payload) => payload.features &&= payload.features.filter((name) => name !== 'search'));
  for (const page of [await site.render('ole', 'plain', {}, { prepare }), await site.render('ole', 'plain', { search: false })]) {
    await joined(page);
    assert.equal(await box(page).count(), 0);
  }
  const page = await site.render('ole', 'search', { channel: 'chat:plain' });
  await box(page).fill('anything');
  await page.getByRole('alert').getByText("Messages can't be searched").waitFor();
});

test('the query and its results vanish at a sign-out', async () => {
  await site.say(await site.room('Secret plans', 'sam'), 'ben', 'A secret');
  await site.room('Lobby', 'eve');
  await indexed('sam', 'secret');
  const page = await site.render('sam', 'search');
  await box(page).fill('secret');
  await marks(page, 'Secret,secret');
  await page.evaluate(() => globalThis.starling.close());
  await gone(results(page));
  assert.equal(await box(page).inputValue(), '');
  await site.signIn(page, 'eve');
  await page.evaluate(() => globalThis.starling.connect());
  await until(() => page.evaluate(() => globalThis.starling.status.memberId), (id) => id === 'eve', 'the next member');
  await box(page).fill('secret');
  await results(page).getByText('Nothing found').waitFor();
});

test('a member with a hidden past reads, answers and clears a thread whose first message is hidden', async () => {
  const channel = await site.room('Order', 'ben');
  const mid = await site.say(channel, 'ben', 'Our margin is huge');
  const early = await site.say(channel, 'ben', 'A margin of half', { about: mid });
  await site.backend.setMembership(channel, 'sue', { hidePast: true, data: { title: 'Order' } });
  await site.say(channel, 'ben', 'Welcome');
  const notify = (text, type = 'message') => site.say(channel, 'ben', '', { type, about: mid, payload: { text, notify: ['sue'] } });
  await notify('> A quote\n\nWhen can you deliver?');
  const page = await site.render('sue', 'plain');
  await unreadMentions('sue', 1);
  await entry(page, /Order/).click();
  await button(page, 'A thread with news for you').click();
  await thread(page).getByText('The first message of this thread is not available.').waitFor();
  await message(thread(page), 'deliver').waitFor();
  await unreadMentions('sue', 0);
  await say(page, 'On Monday', 'Reply');
  const reply = await until(
    async () => (await site.backend.history(channel, { about: mid })).messages.find(({ from }) => from === 'sue'), Boolean, 'the reply');
  assert.deepEqual(reply.payload, { text: 'On Monday', notify: ['ben'] });
  await button(page, 'Close the thread').click();

  await indexed('sue', 'deliver');
  await box(page).fill('deliver');
  await result(page, /Thread in Order/).click();
  await thread(page).locator('[data-target=true]', { hasText: 'deliver' }).waitFor();
  await message(page, 'Welcome').waitFor();
  await audit(page, 'hidden-thread');
  await button(page, 'Close the thread').click();
  await message(page, 'Welcome').waitFor();
  assert.equal(await page.locator('.st-missing').count(), 0);
  await button(page, 'Clear the search').click();

  await notify('Thanks');
  await notify('👍', 'reaction');
  await unreadMentions('sue', 2);
  await button(page, /^Mentions/).click();
  await entry(page, /Reacted with/).click();
  await page.getByText('This message is not available.').waitFor();
  await unreadMentions('sue', 0);
  await audit(page, 'hidden-link');
  await button(page, 'Close').click();
  await gone(page.locator('.st-missing'));
  await hasFocus(message(page, 'Welcome'));

  const linked = await site.render('sue', 'bare', { channel, message: mid, thread: mid, reply: early });
  await thread(linked).getByText('This message is not available.').waitFor();
  await message(thread(linked), 'Thanks').waitFor();
  for (const one of [page, linked]) assert.doesNotMatch(await one.content(), /margin (is|of)/);
});

for (const [device, options] of Object.entries({ desktop: {}, phone: { ...PHONE, colorScheme: 'dark' } })) {
  test(`a room's header searches only that room, on a ${device}`, async () => {
    const [channel, other] = [await site.room('Launch plans', device), await site.room('Other', device)];
    await site.say(channel, 'ben', 'The walrus is here');
    await site.say(other, 'ben', 'The walrus is elsewhere');
    await site.sayMany(channel, 80, (i) => ({ text: `Filler ${i}` }));
    await indexed(device, 'walrus', 2);
    const page = await site[options.isMobile ? 'open' : 'render'](device, 'room', { channel }, options);
    const opener = button(page, 'Search this room');
    await opener.press('Enter');
    await hasFocus(box(page));
    await page.keyboard.press('Escape');
    await hasFocus(opener);
    await opener.press('Enter');
    await box(page).fill('filler');
    await result(page, /Filler 79/).waitFor();
    await audit(page, `room-search-${device}`);
    await box(page).fill('walrus');
    await result(page, /is here/).waitFor();
    assert.equal(await result(page, /elsewhere/).count(), 0);
    await box(page).press('ArrowDown');
    await page.keyboard.press('Enter');
    await gone(box(page));
    await page.locator('[data-target=true]').filter({ hasText: 'is here' }).waitFor();
  });
}

test("a room's header has no search if the app or the room's rule has none", async () => {
  await site.backend.setMembership('chat:plain-header', 'hal', {});
  for (const props of [{ channel: await site.room('Launch', 'hal'), search: false }, { channel: 'chat:plain-header' }]) {
    const page = await site.render('hal', 'room', props);
    await joined(page);
    assert.equal(await button(page, 'Search this room').count(), 0);
  }
});
