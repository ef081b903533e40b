// The app stays in charge of the components, and none of its mistakes spreads.

import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { until } from './lib/browser.mjs';
import { onlyReact, PHONE, PREACT, Site } from './lib/ui-site.mjs';
import { act, audit, button, entry, field, gone, joined, message, say, withStyles } from './lib/ui-steps.mjs';

let site;
before(async () => { site = await Site.start({ scenes: 'app' }); });
after(() => site?.stop());
afterEach(async () => assert.deepEqual(await site.clear(), [], 'the browser reported problems'));

const FILE = { id: 'chart.png', name: 'Chart.png', size: 84_000, type: 'image/png' };
const errors = (page) => page.evaluate(() => [...new Set(globalThis.errors)].sort());
const update = (page, props) => page.evaluate((more) => globalThis.update(more), props);
const unread = async (member, channel) => (await site.backend.unread(member, [channel])).unread[channel] ?? 0;
const buttons = (within) => within.getByRole('button').evaluateAll(
  (all) => all.map((one) => one.getAttribute('aria-label') ?? one.textContent));

/** React logs what a boundary has caught. */
function excuse(page, pattern) {
  page.problems = page.problems.filter((text) => !pattern.test(text));
}

for (const [options, react, me] of [['throwing', 19, 'ada'], ['nonsense', 19, 'ann'], ['throwing', 18, 'amy']]) {
  const reason = react === 18 ? 'it repeats a test for React 18' : options === 'nonsense' && 'only React throws for an object as a child';
  const library = PREACT && !reason ? 'Preact' : `React ${react}`;
  test(`with ${options} in all options and parts, ${library} shows the usual chat, and reports each`, onlyReact(reason), async (t) => {
    t.mock.method(console, 'error', () => {});
    const channel = await site.room('Launch', me);
    await site.say(channel, 'ben', '', { payload: { text: 'Look', files: [FILE] } });
    await site.backend.publish(channel, { type: 'offer', payload: {} });
    const page = await site.render(me, 'chat', { options }, { react });
    await entry(page, 'Launch').click();
    await message(page, /Ben.*Look.*Chart.png/).hover();
    await message(page, "This message can't be shown.").waitFor();
    await field(page).pressSequentially('Hello @b');
    await button(page, 'Send').click();
    await message(page, 'Hello @b').and(page.locator('[data-status=sent]')).waitFor();
    const parts = ['Avatar', 'Composer', 'Message', 'MessageActions', 'Placeholder', 'RoomAvatar', 'RoomHeader', 'RoomListItem'];
    const expected = [
      ...parts.map((name) => `components.${name}`), 'children', 'fileUrl', 'findPeople', 'footer', 'header', 'labels.messageTo',
      'labels.send', 'linkTo', 'locale', 'mentionable', 'person', 'renderers.offer', 'room',
      ...options === 'throwing' ? ['onNavigate', 'onSent', 'payloadFields'] : [],
    ].sort();
    await until(() => errors(page), (found) => `${found}` === `${expected}`, `the errors ${expected}`);
    excuse(page, /broken|not valid as a React child|The above error|server could not finish|Switched to client rendering/);
  });
}

test('a part that fails until its data has loaded comes back, and so does a room with a wrong channel', async (t) => {
  t.mock.method(console, 'error', () => {});
  const channel = await site.room('Order', 'bea');
  const page = await site.render('bea', 'room', { channel, options: 'early' });
  await page.getByText('ORDER', { exact: true }).waitFor();
  await update(page, { channel: null });
  await page.getByText('Something went wrong').waitFor();
  await until(() => errors(page), (found) => found.includes('room'), 'the error');
  await update(page, { channel });
  await page.getByText('ORDER', { exact: true }).waitFor();
  excuse(page, /reading 'title'|channel must be a string/);
});

test("a part of the app is hydrated without a complaint, also in React 18", onlyReact('the elements never hydrate'), async () => {
  const channel = await site.room('Quiet', 'bo');
  // As on a busy device, the gateway answers before React's next task.
  const prepare = (page) => page.addInitScript(() => {
    const { postMessage } = MessagePort.prototype;
    MessagePort.prototype.postMessage = function late(data) {
      const isDue = () => ['idle', 'online', undefined].includes(globalThis.starling?.status.phase);
      const send = () => (isDue() ? postMessage.call(this, data) : setTimeout(send, 10));
      send();
    };
  });
  for (const react of [18, 19]) {
    const props = { header: 'Mine', footer: 'Also mine', place: { channel } };
    const page = await site.open('bo', 'chat', props, { react, prepare, mode: 'development' });
    await joined(page);
    await page.getByText('Also mine').waitFor();
  }
});

test('all components take className, style and ref', async () => {
  const channel = await site.room('Styled', 'cai');
  const props = { channel, mid: await site.say(channel, 'ben', 'First') };
  for (const react of [18, 19]) {
    const page = await site.render('cai', 'styled', props, { react });
    await page.locator('.badge').waitFor();
    const found = await page.evaluate(() => Object.entries(globalThis.refs).map(([name, node]) => (
      [name, node.matches(`#root > .${name}`), node.style.order, document.querySelectorAll(`.${name}`).length].join())));
    assert.deepEqual(found, ['chat', 'room', 'rooms', 'thread', 'composer', 'badge'].map((name) => `${name},true,7,1`));
  }
});

test('the app switches features off, and pauses read marks', async () => {
  const channel = await site.room('Desk', 'dee');
  await site.say(channel, 'ben', '👍', { type: 'reaction', about: await site.say(channel, 'dee', 'Mine') });
  const page = await site.render('dee', 'chat', { markRead: false });
  await message(page, 'Mine').focus();
  const offers = (wanted) => until(() => buttons(message(page, 'Mine')), (found) => `${found}` === wanted, 'the buttons');
  await offers('👍 1,React,Reply in a thread,Edit,Delete');
  await button(page, 'Hidden chats').waitFor();
  await update(page, { edits: false, deletions: false, reactions: false, muting: false, hiding: false, sound: false });
  await offers('Reply in a thread');
  await field(page).press('ArrowUp');
  await button(page, 'Settings').click();
  await page.getByRole('dialog').waitFor();
  assert.deepEqual(await buttons(page.getByRole('dialog')), ['Members']);
  await page.keyboard.press('Escape');
  assert.equal(await button(page, 'Hidden chats').or(field(page, 'Edit the message')).count(), 0);

  await site.say(channel, 'ben', 'News');
  await message(page, 'News').waitFor();
  await entry(page, 'Desk').getByLabel('1 unread').waitFor();
  assert.equal(await unread('dee', channel), 1);
  await update(page, { markRead: true });
  await until(() => unread('dee', channel), (count) => count === 0, 'the unread messages');
});

test("a promise of a file's address is awaited once, and one that rejects costs only the link", async () => {
  const channel = await site.room('Files', 'eli');
  await site.say(channel, 'ben', '', { payload: { text: '', files: [FILE, { ...FILE, id: 'gone', name: 'Gone.png' }] } });
  let requests = 0;
  const prepare = (page) => page.route('**/sign/*', (route) => {
    requests += 1;
    return route.request().url().endsWith('gone') ? route.abort() : route.fulfill({ body: '/files/chart.png' });
  });
  const page = await site.render('eli', 'signed', { channel }, { prepare });
  await page.locator('img[src="/files/chart.png"]').waitFor();
  await page.locator('a:not([href])', { hasText: 'Gone.png' }).waitFor();
  const before = requests;
  await page.evaluate(() => globalThis.render());
  await site.say(channel, 'ben', 'Later');
  await message(page, 'Later').waitFor();
  assert.equal(requests, before);
  excuse(page, /ERR_FAILED/);
});

test('the theme "page" follows the page, whatever the system prefers', async () => {
  await site.say(await site.room('Colours', 'fay'), 'ben', 'Hello');
  const page = await site.open('fay', 'chat', { theme: 'page' }, { colorScheme: 'dark' });
  await button(page, 'Settings').click();
  const colors = () => page.locator('.starling').evaluateAll((all) => [...new Set(all.map((node) => getComputedStyle(node).color))]);
  const [LIGHT, DARK] = ['rgb(29, 27, 34)', 'rgb(236, 235, 240)'];
  const has = (text) => until(colors, (found) => `${found}` === text, 'the colours of the text');
  await has(LIGHT);
  for (const [scheme, text] of [['dark', DARK], ['light', LIGHT], ['light dark', DARK]]) {
    await page.evaluate((value) => { document.documentElement.style.colorScheme = value; }, scheme);
    await has(text);
  }
  await page.emulateMedia({ colorScheme: 'light' });
  await has(LIGHT);
});

test("bubbles put one's own messages on the other side, on a desktop, on a phone and in Arabic", async () => {
  const channel = await site.room('Grace', 'gus', 'grace');
  const mid = await site.say(channel, 'grace', 'Is the bike still there? I could come by **today**.');
  await site.say(channel, 'gus', '👍', { type: 'reaction', about: mid });
  await site.say(channel, 'gus', 'It is!');
  await site.say(channel, 'gus', 'Here is the address, and `4711` opens the gate: https://example.com/where');
  await site.say(channel, 'grace', 'مرحبا، سأكون هناك في السادسة\n- الدراجة\n- الخوذة');
  await site.say(channel, 'grace', '🎉');
  await site.say(channel, 'gus', '', { payload: { text: '', files: [{ ...FILE, name: 'Receipt.pdf', type: 'application/pdf' }] } });
  for (const layout of ['bubbles', 'rows']) {
    for (const [name, options] of Object.entries({ desktop: {}, phone: { ...PHONE, colorScheme: 'dark' }, arabic: { dir: 'rtl' } })) {
      const page = await site.render('gus', 'chat', { layout, place: { channel }, locale: options.dir && 'ar' }, options);
      await message(page, 'Receipt').waitFor();
      const list = (await withStyles(page)).getByRole('log');
      const [own, other] = await Promise.all(['It is!', '🎉'].map((text) => list.getByText(text).boundingBox()));
      assert.equal(Math.abs(own.x - other.x) > 100, layout === 'bubbles', `${layout} ${name}`);
      await audit(page, `${layout}-${name}`);
      await page.close();
    }
  }
});

test('on a phone, the emojis to react with cover no message', async () => {
  const channel = await site.room('Pocket', 'hal');
  for (const text of ['One', 'Two', 'Three']) await site.say(channel, 'ben', text);
  const page = await site.open('hal', 'room', { channel }, PHONE);
  await page.getByText('Two').tap();
  await button(page, 'React').tap();
  const [two, emoji, three] = await Promise.all([page.getByText('Two'), button(page, '🎉'), page.getByText('Three')].map((one) => one.boundingBox()));
  assert.ok(two.y + two.height <= emoji.y && emoji.y + emoji.height <= three.y);
  await audit(page, 'phone-reacting');
  await button(page, '🎉').tap();
  await button(page, '🎉 1').waitFor();
});

test('a muted room never opens by itself, and a hidden one is found again', async () => {
  const [quiet, loud] = [await site.room('Quiet', 'ida'), await site.room('Loud', 'ida')];
  await site.say(loud, 'ben', 'Noise');
  await site.backend.setMembership(loud, 'ida', { muted: true });
  const page = await site.render('ida', 'chat');
  await page.getByRole('heading', { name: 'Quiet' }).waitFor();
  await button(page, 'Settings').click();
  await button(page, 'Hide until the next message').click();
  await gone(entry(page, 'Quiet'));
  await page.reload();
  await page.getByText('Choose a chat').waitFor();
  assert.equal(await unread('ida', loud), 1);

  await button(page, 'Hidden chats').click();
  await entry(page, 'Quiet').click();
  await audit(page, 'hidden');
  await button(page, 'Settings').click();
  await button(page, 'Show in the list').click();
  await page.getByText('No chat is hidden.').waitFor();
  await entry(page, 'Quiet').waitFor();

  for (const channel of [quiet, loud]) await (await site.join('ida', channel)).updateMembership({ hidden: true });
  await page.reload();
  await button(page, 'Hidden chats').click();
  await entry(page, 'Loud').waitFor();
});

test("authors keep their names, namesakes are told apart, and a room's menu lists its members", async (t) => {
  const { infoOf } = site;
  t.mock.method(site, 'infoOf', (id) => (id.startsWith('kim') ? { name: 'Kim' } : infoOf(id)));
  const channel = await site.room('Team', 'jo', 'kim1', 'kim2', 'ben', 'silent');
  await site.backend.deleteMessage(channel, await site.say(channel, 'ben', 'Oops'));
  await site.say(channel, 'ben', 'Next');
  await site.say(channel, 'kim1', 'First');
  const page = await site.render('jo', 'room', { channel });
  const authors = () => page.locator('.st-author bdi').allTextContents();
  await until(authors, (found) => `${found}` === 'Ben,Ben,Kim', 'the authors');
  (await site.join('kim2', channel)).typing.start(60_000);
  const second = (await page.getByText(/Kim #\d{4} is typing/).textContent()).replace(' is typing', '');
  await until(authors, (found) => /Kim #/.test(found[2]), 'the author whose namesake is present');
  await site.say(channel, 'kim2', 'Second');
  const [, , first, last] = await until(authors, (found) => found.length === 4, 'the authors');
  assert.ok(/^Kim #\d{4}$/.test(first) && last === second && first !== second, `${first} and ${last}`);

  await button(page, 'Settings').click();
  await button(page, 'Members').click();
  const members = () => page.getByRole('dialog', { name: 'Members' }).getByRole('listitem').allTextContents();
  await until(members, (found) => `${found}` === `Johere,${second}here,Ben,${first},1 other`, 'the members');
  await audit(page, 'members');
  await page.keyboard.press('Escape');
  await button(page, 'Settings').and(page.locator(':focus')).waitFor();

  await site.say(channel, 'kim2', 'Renamed', { info: { name: 'Lee' } });
  await page.getByText('Lee is typing').waitFor();
});

test('with another client in the provider, nothing of the previous person is ever shown', async () => {
  const channel = await site.room('Secret title', 'lev');
  await site.say(channel, 'lev', 'Secret text');
  const page = await site.render('lev', 'replaced', { channel });
  await page.waitForFunction(() => globalThis.replace);
  await page.evaluate(() => globalThis.replace());
  await until(() => message(page, 'Secret text').count(), (count) => count === 2, 'the messages');
  await field(page).first().fill('Secret draft');
  await site.signIn(page, 'max');
  await page.evaluate(() => {
    const look = () => { globalThis.leak ||= document.getElementById('root').innerHTML.match(/Secret \w+/)?.[0]; };
    new MutationObserver(look).observe(document.body, { childList: true, subtree: true });
    globalThis.replace();
  });
  await page.getByText('This room is private').waitFor();
  await page.getByText('No chats yet').waitFor();
  assert.equal(await page.evaluate(() => globalThis.leak), undefined);
  excuse(page, /permission denied/);
});

test('a page that the browser has translated stays current', async () => {
  const channel = await site.room('Words', 'ned', 'ben');
  const ben = await site.join('ben', channel);
  const { mid } = await ben.publish('message', { text: 'Meet at **noon** today' });
  await ben.publish('reaction', { text: '👍' }, { about: mid });
  const page = await site.render('ned', 'chat');
  await button(page, '👍 1').waitFor();
  // Like Chrome, this replaces each text node, also those that appear later.
  await page.evaluate(() => {
    const translate = () => {
      const [walker, texts] = [document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), []];
      while (walker.nextNode()) texts.push(walker.currentNode);
      for (const text of texts.filter((one) => one.data.trim() && !one.parentElement.closest('font, textarea'))) {
        text.replaceWith(Object.assign(document.createElement('font'), { textContent: text.data }));
      }
    };
    new MutationObserver(translate).observe(document.body, { childList: true, subtree: true });
    translate();
  });
  await button(page, '👍 1').click();
  await button(page, '👍 2').waitFor();
  for (const count of ['1 reply', '2 replies']) {
    await ben.publish('message', { text: 'A reply' }, { about: mid });
    await button(page, count).waitFor();
  }
  await ben.edit(mid, { text: 'Meet at **six** tomorrow' });
  await message(page, 'Meet at six tomorrow (edited)').waitFor();
  await entry(page, 'Meet at six tomorrow').waitFor();
  await say(page, 'Fine');
  await entry(page, /You\s*:\s*Fine/).waitFor();
  await act(message(page, 'Fine'), 'Delete');
  await button(page.getByRole('alertdialog'), 'Delete').click();
  await ben.delete(mid);
  await until(() => page.locator('#root').textContent(), (text) => !/Meet|Fine/.test(text), 'the deleted texts');
  await button(page, 'Settings').click();
  await button(page, 'Mute').click();
  await entry(page, 'Words').getByLabel('Muted').waitFor();
  assert.deepEqual(await errors(page), []);
});

test('the rooms show a date after midnight, and say when they are offline or slow', async () => {
  const channel = await site.room('Night', 'oda');
  await site.say(channel, 'ben', 'Late');
  let handle = (route) => route.connectToServer();
  const sockets = [];
  async function prepare(page) {
    await page.clock.install();
    await page.routeWebSocket(/\/ws/, (route) => sockets.push(route) && handle(route));
  }
  const page = await site.open('oda', 'chat', { place: null }, { prepare });
  const time = entry(page, 'Night').locator('time');
  assert.match(await time.textContent(), /\d:\d\d/);
  handle = (route) => route.close();
  await sockets[0].close();
  await page.clock.fastForward('24:00:02');
  await time.getByText(/^[A-Z][a-z]{2} \d+$/).waitFor();
  await page.getByText('Connecting…').waitFor();

  const hanging = await site.open('oda', 'room', { channel }, {
    async prepare(other) {
      await other.clock.install();
      await other.routeWebSocket(/\/ws/, (route) => {
        const server = route.connectToServer();
        route.onMessage((frame) => frame.includes('"history"') || server.send(frame));
      });
    },
  });
  await joined(hanging);
  await hanging.clock.fastForward(5_000);
  await hanging.getByText('This takes longer than usual').waitFor();
});
