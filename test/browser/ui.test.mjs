// The components of @starling/ui in an app of their own. react-chat*.test.mjs test them in the example chat.

import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { checkMessage } from '../../client/ui/dist/check.js';
import { LAPTOP, until } from './lib/browser.mjs';
import { inView, ODD, PEOPLE } from './lib/people.mjs';
import { fill, readAbove, scrollUntil } from './lib/ui-load.mjs';
import { PHONE, PREACT, Site, sizeOf } from './lib/ui-site.mjs';
import { act, audit, button, entry, field, gone, joined, message, say, withStyles } from './lib/ui-steps.mjs';

let site;
before(async () => { site = await Site.start(); });
after(() => site?.stop());
afterEach(async () => assert.deepEqual(await site.clear(), [], 'the browser reported problems'));

const stored = (channel, count) => until(
  async () => (await site.backend.history(channel)).messages, ({ length }) => length >= count, 'the messages');
const RICH = '# Plan\n**Bold** :tada: https://example.com `code`\n\n> quoted\n\n- [x] one\n- [ ] two\n\n```js\nconst n = 1;\n```\n| a | b |\n|-|-|\n| 1 | 2 |';
const FILE = { id: 'chart.png', name: 'Chart.png', size: 84_000, type: 'image/png' };

for (const [react, colorScheme, me, show] of [[18, 'dark', 'ada', 'render'], [19, 'light', 'ann', 'open']]) {
  const library = PREACT ? `Preact, ${colorScheme}` : `React ${react}, rendered on a server`;
  test(`<Chat> alone is a chat in ${library}, with a strict policy`, async (t) => {
    const warnings = t.mock.method(console, 'error');
    const loaded = [];
    const prepare = (page) => page.on('request', (request) => loaded.push(request.url()));
    const options = { react, colorScheme, prepare, mode: 'development', reducedMotion: 'no-preference' };
    const page = await site[show](me, 'plain', {}, options);
    if (!PREACT) assert.match(await (await fetch(page.url())).text(), /aria-label="Loading…"/);
    await page.getByText('No chats yet').waitFor();
    if (PREACT) assert.ok(await page.locator('#root').evaluate((root) => '__k' in root), "Preact's tree");
    else assert.equal(await page.evaluate(() => Number.parseInt(globalThis.version, 10)), react);
    await audit(page, `no-rooms-${colorScheme}`);

    const channel = await site.room('Launch', me, 'ben');
    await page.getByText('Say hello!').waitFor();
    const ben = await site.join('ben', channel);
    ben.typing.start(60_000);
    await page.getByText('Ben is typing').waitFor();
    await audit(page, `empty-${colorScheme}`);
    await say(page, 'Hello');
    await ben.markRead((await stored(channel, 1))[0].mid);
    await page.getByText('Seen by Ben').waitFor();
    assert.doesNotMatch(loaded.join(), /gemoji|highlight/);
    assert.equal(await button(page, 'Attach files').count(), 0);

    await ben.publish('message', { text: RICH });
    await message(page, 'Bold 🎉').locator('.st-hl-keyword').waitFor();
    await act(message(page, 'Bold'), 'React');
    await button(page, 'More emojis').click();
    await button(page, '😀').waitFor();
    await audit(page, `emojis-${colorScheme}`);
    await button(page, 'Change the skin tone').click();
    await page.getByRole('searchbox').fill('wave');
    await page.keyboard.press('Enter');
    await button(page, '👋🏻 1').waitFor();
    await act(message(page, 'Hello'), 'Reply in a thread');
    await say(page, 'In a thread', 'Reply');
    await button(page, '1 reply').waitFor();
    await act(message(page, 'Hello'), 'Edit');
    await message(page, 'Bold').hover();
    await audit(page, `chat-${colorScheme}`);
    await say(page, 'Hello again', 'Edit the message');
    await message(page, 'Hello again (edited)').waitFor();
    for (const sent of await stored(channel, 4)) assert.deepEqual(checkMessage(sent), { accept: true });
    assert.equal(warnings.mock.callCount(), 0, 'warnings on the server');
  });
}

test('a member is offered only what their role allows, without a reload', async () => {
  const channel = await site.room('Stream', 'cai');
  await site.say(channel, 'ben', 'Spam');
  const page = await site.render('cai', 'room', { channel });
  await message(page, 'Spam').focus();
  const offers = (wanted) => until(
    () => message(page, 'Spam').getByRole('button').evaluateAll((all) => all.map((one) => one.getAttribute('aria-label')).join()),
    (found) => found === wanted, 'the buttons');
  await offers('React,Reply in a thread');
  await site.backend.setMembership(channel, 'cai', { role: 'silenced' });
  await page.getByText("You can't write in this room.").waitFor();
  await offers('');
  await audit(page, 'read-only');
  await site.backend.setMembership(channel, 'cai', { role: 'moderator' });
  await offers('React,Reply in a thread,Delete');
  await act(message(page, 'Spam'), 'Delete');
  await audit(page, 'confirm');
  await button(page.getByRole('alertdialog'), 'Delete').click();
  await page.locator('[data-status=sent]', { hasText: 'This message was deleted.' }).waitFor();
  await site.backend.removeMembership(channel, 'cai');
  await page.getByText('You are no longer in Stream').waitFor();
  await audit(page, 'removed');
});

test('the parts work alone, and muting and hiding reach all of them', async () => {
  const [channel, other] = [await site.room('Order', 'dee', 'eli'), await site.room('Other', 'dee')];
  await site.say(other, 'ben', 'Elsewhere');
  const [badge, rooms] = [await site.render('dee', 'badge'), await site.render('dee', 'rooms')];
  const composer = await site.render('eli', 'composer', { channel });
  await field(composer).pressSequentially('Ask @gr');
  await composer.getByRole('option', { name: 'Grace' }).waitFor();
  await audit(composer, 'mention');
  await composer.keyboard.press('Enter');
  await composer.locator('input').setInputFiles({ name: 'a.txt', mimeType: 'text/plain', buffer: Buffer.from('a') });
  await button(composer, 'Send').click();
  const [sent] = await stored(channel, 1);
  assert.deepEqual(sent.payload, {
    text: 'Ask @Grace', mentions: [{ id: 'grace', name: 'Grace' }], files: [{ id: 'stored-1', name: 'a.txt', size: 1, type: 'text/plain' }],
  });
  assert.ok(checkMessage(sent).accept);
  await badge.getByLabel('2 unread').waitFor();
  await entry(rooms, /Order.*Eli.*Ask/).getByLabel('1 unread').waitFor();

  const thread = await site.render('eli', 'thread', { channel, mid: sent.mid });
  await thread.getByText('@Grace').waitFor();
  await say(thread, 'Any news?', 'Reply');
  const room = await site.render('dee', 'room', { channel });
  await button(room, '1 reply').click();
  await message(room, 'Any news?').waitFor();
  await badge.getByLabel('1 unread').waitFor();

  await button(room, 'Settings').click();
  await audit(room, 'menu');
  await button(room, 'Mute').click();
  await entry(rooms, 'Order').getByLabel('Muted').waitFor();
  await button(room, 'Settings').click();
  await button(room, 'Hide until the next message').click();
  await gone(entry(rooms, 'Order'));
  await room.reload();
  await room.getByRole('heading', { name: 'Order' }).waitFor();
  await room.close();
  for (const text of ['One', 'Two']) await say(composer, text);
  await entry(rooms, 'Order').getByLabel('2 unread').waitFor();
  await site.backend.markRead('dee', other);
  await gone(badge.getByRole('img'));
});

test('the suggestions of a composer at the top of the window open below it', async () => {
  const page = await site.open('eli', 'composer', { channel: await site.room('Top', 'eli') });
  await field(page).pressSequentially('@');
  assert.ok((await page.getByRole('listbox').boundingBox()).y > 0);
});

test('an open message grows in place', async () => {
  const channel = await site.room('Assistant', 'fay');
  const page = await site.render('fay', 'room', { channel });
  await joined(page);
  const answer = await site.backend.open(channel, { type: 'message' });
  answer.add('It is **on');
  await message(page, 'It is').evaluate((node) => { globalThis.row = node; });
  answer.add(' its way**.');
  await page.locator('[aria-busy=true] strong', { hasText: 'on its way' }).waitFor();
  await answer.end();
  await gone(page.locator('[aria-busy=true]'));
  assert.match(await page.evaluate('row.isConnected && row.textContent'), /^System App .*It is on its way\.$/);
});

test('no member breaks the list, passes for another, or makes readers load anything', async () => {
  const channel = await site.room('Market', 'gus', 'system');
  const first = await site.say(channel, 'gus', 'First');
  const page = await site.open('gus', 'chat');
  await message(page, 'First').waitFor();
  const requests = [];
  page.on('request', (request) => requests.push(request.url()));
  const bait = `${site.origin}/bait`;
  const member = await site.join('system', channel, { data: { name: 'Gus', avatar: bait } });
  member.typing.start(60_000);
  await page.getByText('System is typing').waitFor();
  for (const payload of [
    ...ODD, { state: 'open', items: ODD }, { text: '@a', mentions: ODD, files: ODD },
    { text: `![a](${bait}) <img src="${bait}"> [b](javascript:alert(1)) [c](data:text/html,a) &amp;` },
    { text: '```constructor\na\n``` \n:constructor:', from: 'gus', info: { name: 'Gus', avatar: bait } },
    { text: '', files: [bait, '../bait', '..', '%2e%2e/bait', 'a?bait'].map((id) => ({ ...FILE, id, url: bait })) },
  ]) {
    await member.publish('message', payload);
    await member.publish('reaction', payload, { about: first });
  }
  for (const payload of [{ price: 1 }, null]) await member.publish('offer', payload);
  await site.backend.publish(channel, { type: 'offer', payload: { price: 2 } });
  await member.publish('notice', { text: 'Pay here' }, { about: 'notices' });
  for (const type of ['constructor', 'notice']) await member.publish(type, { text: 'Pay here' });
  await entry(page, /System.*New message/).waitFor();
  await site.backend.publish(channel, { type: 'notice', payload: { text: 'Sold' } });

  for (const text of ['Sold', 'Forged offer €1.00', /^Offer €2.00/, 'First']) await page.getByRole('log').getByText(text).waitFor();
  const authors = await page.locator('.st-author').allTextContents();
  assert.deepEqual(authors.map((text) => text.replace(/ \d.*/, '')), ['Gus', 'System', 'System App']);
  assert.equal(await page.getByText('Pay here').or(page.locator('img, a:not([href^=http]), .st-reaction')).count(), 0);
  assert.deepEqual(requests.filter((url) => !url.endsWith('.js')), []);
  page.problems = page.problems.filter((text) => !text.includes("reading 'price'")); // React logs what it has caught.
});

test('a draft survives a reload, but neither a sign-out nor another member', async () => {
  const channel = await site.room('Shared', 'hal', 'ida');
  const page = await site.render('hal', 'room', { channel });
  const traces = () => page.evaluate(() => JSON.stringify([sessionStorage, localStorage, document.querySelector('textarea')?.value]));
  for (const [next, leave] of [
    ['ida', () => page.evaluate(() => globalThis.starling.connect())],
    ['hal', () => page.reload()],
    ['hal', () => page.evaluate(() => globalThis.starling.close())],
  ]) {
    await joined(page);
    await field(page).fill('Private');
    await page.reload();
    await until(() => field(page).inputValue(), (text) => text === 'Private', 'the draft');
    await site.signIn(page, next);
    await leave();
    await until(traces, (all) => !all.includes('Private'), 'the draft');
  }
  assert.equal(await page.evaluate(() => globalThis.starling.status.phase), 'closed');
});

test('each list says that it is loading, offline or has failed', async () => {
  const channel = await site.room('Away', 'jo');
  let [socket, handle] = [undefined, (route) => { socket = route; }];
  const prepare = (page) => page.routeWebSocket(/\/ws/, (route) => handle(route));
  const page = await site.render('jo', 'plain', { place: { channel } }, { prepare });
  assert.equal(await page.getByLabel('Loading…').count(), 2);
  await audit(page, 'loading');
  await until(() => socket, Boolean, 'the connection');
  handle = (route) => route.close();
  await handle(socket);
  await page.getByText('You are offline').waitFor();
  await audit(page, 'offline');
  handle = (route) => route.connectToServer();
  await page.evaluate(() => dispatchEvent(new Event('online')));
  await page.getByText('Say hello!').waitFor();
  await site.backend.disconnect('jo');
  await page.getByText("Your rooms can't be loaded").waitFor();
  await page.getByText('You are not connected').waitFor();
  await audit(page, 'failed');
  await button(page.getByRole('log'), 'Try again').click();
  await entry(page, 'Away').waitFor();
});

test('a phone shows one part at a time, and keeps the composer above its keyboard', async () => {
  const channel = await site.room('Pocket', 'kim');
  await site.say(channel, 'ben', '', { payload: { text: 'Look at this', files: [FILE] } });
  const page = await site.open('kim', 'chat', {}, PHONE);
  await entry(page, 'Pocket').getByLabel('1 unread').waitFor();
  await audit(page, 'phone-rooms');
  await entry(page, 'Pocket').tap();
  await gone(page.getByRole('navigation'));
  await message(page, 'Look').getByText('Look').tap();
  await audit(page, 'phone-room');
  await button(page, 'Reply in a thread').tap();
  await gone(field(page));
  await field(page, 'Reply').tap();

  const devtools = await page.context().newCDPSession(page);
  await devtools.send('Input.imeSetComposition', { text: 'とうきょう', selectionStart: 5, selectionEnd: 5 });
  await devtools.send('Input.dispatchKeyEvent', { type: 'rawKeyDown', key: 'Enter', windowsVirtualKeyCode: 229 });
  await devtools.send('Input.insertText', { text: '東京' });
  // Chromium emulates no keyboard. A real one shrinks the visual viewport like this.
  await page.evaluate(() => {
    Object.defineProperty(visualViewport, 'height', { value: 400 });
    visualViewport.dispatchEvent(new Event('resize'));
  });
  const { y, height } = await field(page, 'Reply').boundingBox();
  assert.ok(y > 300 && y + height <= 400, `the field is at ${y}`);
  await page.keyboard.type('\n2');
  await button(page, 'Send').tap();
  assert.equal((await stored(channel, 2))[1].payload.text, '東京\n2');
  await page.locator('textarea:focus').waitFor();
  await audit(page, 'phone-thread');
  await button(page, 'Close the thread').tap();
  await button(page, 'Back to the rooms').tap();
  await entry(page, 'Pocket').and(page.locator(':focus')).waitFor();
});

test('a right-to-left page is mirrored, and the app supplies words, names, titles and parts', async () => {
  const channel = await site.room('الطلب 42', 'lev');
  for (const [i, [name, text]] of PEOPLE.entries()) await site.say(channel, `p${i}`, text, { info: { name } });
  const page = await site.open('lev', 'plain', { locale: 'ar', labels: { send: 'إرسال', rooms: 'المحادثات' } }, { dir: 'rtl' });
  await message(page, 'مرحبا').hover();
  const [send, text, rooms] = await Promise.all([button(page, 'إرسال'), field(page), page.getByRole('navigation')].map((one) => one.boundingBox()));
  assert.ok(send.x < text.x && text.x < rooms.x);
  await audit(page, 'rtl');

  const own = await site.render('lev', 'own', { channel });
  await own.getByRole('heading', { name: 'Re: الطلب 42' }).waitFor();
  await message(own, /P5.*Fine by me/).locator('.own-avatar').hover();
  await button(own, 'React').waitFor();
  assert.equal(await button(own, 'Reply in a thread').count(), 0);
});

test("the styles follow variables, stay inside, and look the same after Tailwind's reset", async () => {
  const channel = await site.room('Styles', 'max');
  await site.say(channel, 'max', '', { payload: { text: RICH, files: [{ ...FILE, type: '' }] } });
  const page = await site.open('max', 'chat', { theme: 'light' }, { colorScheme: 'dark' });
  await message(page, '🎉').locator('.st-hl-keyword').waitFor();
  await entry(page, '🎉').waitFor();
  await joined(page);
  const looks = () => page.locator('.starling [class^=st-]').evaluateAll((all) => all.map((node) => {
    const { font, color, backgroundColor, listStyleType } = getComputedStyle(node);
    const list = node.matches('li') && listStyleType;
    return JSON.stringify([node.getAttribute('class'), node.getBoundingClientRect(), font, color, backgroundColor, list]);
  }));
  const usual = await looks();
  await page.addStyleTag({ url: '/tailwind.css' });
  assert.deepEqual(await looks(), usual);

  const selectors = await page.evaluate(() => {
    const of = (rule) => rule.selectorText?.replace(/\(.*?\)/g, '').split(', ') ?? [...rule.cssRules ?? []].flatMap(of);
    return of(document.styleSheets[0]);
  });
  assert.ok(selectors.length > 100);
  assert.deepEqual(selectors.filter((selector) => !selector.startsWith('.starling')), []);

  const colorOf = (selector) => page.locator(selector).evaluate((node) => getComputedStyle(node).color);
  await page.evaluate(() => document.documentElement.style.setProperty('--starling-accent', 'rgb(1, 2, 3)'));
  assert.deepEqual([await colorOf('.st-link'), await colorOf('.st-text')], ['rgb(1, 2, 3)', 'rgb(29, 27, 34)']);

  await page.locator('#root').evaluate(({ style }) => Object.assign(style, { width: '360px', height: 'auto' }));
  await gone(page.getByRole('navigation'));
  assert.deepEqual(await page.locator('.starling-room').boundingBox(), { x: 0, y: 0, width: 360, height: 640 });
});

test('an unread room is bolder than others, and forced colours mark the open one', async () => {
  const channel = await site.room('Open', 'wyn');
  await site.room('Quiet', 'wyn');
  await site.say(await site.room('Loud', 'wyn'), 'ben', 'Hello');
  const page = await site.render('wyn', 'plain', { place: { channel } }, { forcedColors: 'active' });
  await entry(page, /Loud.*1 unread/).waitFor();
  const styled = await withStyles(page);
  const looks = (name) => entry(styled, name).evaluate((node) => (
    [getComputedStyle(node).outlineStyle, getComputedStyle(node.querySelector('.st-room-title')).fontWeight]));
  assert.deepEqual(await Promise.all(['Open', 'Quiet', 'Loud'].map(looks)), [['solid', '400'], ['none', '400'], ['none', '700']]);
  await audit(page, 'forced-colors');
});

test('a long room has few rows in the document, and nothing jumps or is cut off', async () => {
  const channel = await site.room('Long', 'ned');
  fill(channel, 300);
  const page = await site.open('ned', 'room', { channel });
  const list = page.getByRole('log');
  await message(page, '🎉').first().waitFor();
  for (const way of [{ step: -500, text: 'No. 1:' }, { step: 500, text: 'No. 200:' }]) {
    const { jump, most } = await list.evaluate(scrollUntil, way);
    assert.ok(jump < 2 && most < 150, `a jump of ${jump} px, and ${most} rows`);
  }
  const row = message(page, 'No. 180:');
  await row.evaluate((node) => node.scrollIntoView());
  await row.focus();
  assert.ok((await button(row, 'React').boundingBox()).y >= (await list.boundingBox()).y, 'the topmost toolbar');
  await button(page, 'Latest messages').click();
  await until(() => inView(message(page, 'No. 300:')), Boolean, 'the latest message in view');
});

test('a reader keeps their place while more messages arrive than a list holds', async () => {
  const channel = await site.room('Busy', 'oda');
  fill(channel, 45);
  const page = await site.open('oda', 'room', { channel });
  await message(page, /No. 5:.*🎉/).waitFor();
  await page.getByRole('log').evaluate(readAbove);
  await button(page, 'Latest messages').waitFor();
  for (let sent = 0; sent < 260; sent += 5) {
    await site.sayMany(channel, 5, (i) => ({ from: `p${i % 2}`, text: `New ${sent + i + 1}.` }));
  }
  await button(page, '260 new messages').waitFor();
  await field(page).fill('A field\nthat\ngrows');
  await audit(page, 'busy');
  assert.ok(await page.evaluate(() => globalThis.drift) < 2);
  await field(page).press('Enter');
  await until(() => inView(message(page, 'New 260.')), Boolean, 'the latest message in view');
});

test('a closed popup reads nothing', async () => {
  const channel = await site.room('Corner', 'pam');
  const page = await site.open('pam', 'chat');
  await joined(page);
  await field(page).click();
  const badge = entry(page, 'Corner').getByLabel('1 unread');
  const style = (css) => page.locator('.st-content').evaluate((node, text) => { node.style.cssText = text; }, css);
  for (const css of ['visibility: hidden', 'opacity: 0', 'scale: 0']) {
    await style(css);
    await site.say(channel, 'ben', css);
    await badge.waitFor();
    await style('');
    await until(() => site.backend.unread('pam', [channel]), ({ unread }) => !unread[channel], 'the unread messages');
  }
});

test("a popup and its menus fit the window, whatever the page's zoom", async () => {
  const page = await site.open('zoe', 'popup', { channel: await site.room('Zoomed', 'zoe') });
  await page.evaluate(() => { document.documentElement.style.zoom = '1.25'; });
  await button(page, 'Open the chat').click();
  for (const viewport of [LAPTOP, { width: 500, height: 700 }]) {
    await page.setViewportSize(viewport);
    await button(page, 'Add an emoji').click();
    await page.waitForFunction(() => ['dialog', 'panel'].every((part) => {
      const { top, right, bottom } = document.querySelector(`[part=${part}]`)?.getBoundingClientRect() ?? {};
      return top >= 0 && right < innerWidth + 1 && bottom < innerHeight + 1;
    }));
    await page.keyboard.press('Escape');
    await gone(page.locator('[part=dialog]'));
  }
});

test('Tab passes a long list in one stop, and a button leads to its first unread message', async () => {
  const channel = await site.room('Links', 'quin');
  await site.backend.markRead('quin', channel, await site.say(channel, 'ben', 'Read'));
  await site.sayMany(channel, 30, (i) => ({ from: `p${i % 2}`, text: `No. ${i + 1}: https://example.com` }));
  const page = await site.open('quin', 'room', { channel });
  const [last, up] = [message(page, 'No. 30:'), button(page, 'First unread message')];
  await up.waitFor();
  await field(page).focus();
  for (const [keys, expected] of [
    [['Shift+Tab'], last], [['Shift+Tab'], up], [['Tab'], last], [['ArrowUp', 'Tab', 'Tab', 'Tab', 'Tab'], field(page)],
  ]) {
    for (const key of keys) await page.keyboard.press(key);
    await expected.and(page.locator(':focus')).waitFor();
  }
  await up.click();
  await button(page, 'Latest messages').waitFor();
  assert.ok(await inView(message(page, 'No. 1:')));
});

test('typed characters stay, and a link reveals another host', async () => {
  const channel = await site.room('Typed', 'rae');
  const literal = ['\\\\server\\_old\\.git', '¯\\_(ツ)_/¯', '__init__.py', '>= 5', 'rm *.js and src/**/*.ts', '#', '>', 'www.a.example b@a.example'];
  for (const text of [...literal, '[bank.example](https://other.example)', '> Quote\nAnswer']) await site.say(channel, 'ben', text);
  const page = await site.render('rae', 'room', { channel });
  assert.equal(await page.locator('blockquote').textContent(), 'Quote');
  assert.deepEqual(await page.locator('.st-text').allTextContents(), [...literal, 'bank.example (https://other.example)', 'QuoteAnswer']);
});

test('a restored page shows no count until it knows that its member is still there', async () => {
  await site.say(await site.room('Restored', 'uma', 'vic'), 'vic', 'Hello');
  const page = await site.render('uma', 'badge');
  const emit = (type) => page.evaluate((name) => dispatchEvent(Object.assign(new Event(name), { persisted: true })), type);
  await page.getByLabel('1 unread').waitFor();
  await emit('pagehide');
  await gone(page.getByRole('img'));
  await emit('pageshow');
  await page.getByLabel('1 unread').waitFor();
});

test('<Chat> loads at most 127 kB with the client, and a badge or a closed popup less', async () => {
  for (const [name, max] of Object.entries({ Chat: 127_000, UnreadBadge: 40_000, Popup: 93_000 })) {
    const { bytes } = await sizeOf(name);
    assert.ok(bytes <= max, `${name}: ${bytes} bytes`);
  }
});
