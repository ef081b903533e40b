// The custom elements in plain HTML.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { until } from './lib/browser.mjs';
import { badge, emitted, hasValue, set, useApp } from './lib/elements-site.mjs';
import { inView } from './lib/people.mjs';
import { fill, frames } from './lib/ui-load.mjs';
import { PHONE, ROOT } from './lib/ui-site.mjs';
import { act, audit, button, entry, field, gone, joined, message, say } from './lib/ui-steps.mjs';

const app = useApp();
const CHAT = '<starling-chat token-url="/token"></starling-chat>';
const tag = (name, channel, rest = '') => `<starling-${name} token-url="/token" channel="${channel}" ${rest}></starling-${name}>`;
const styleOf = (locator, name) => locator.evaluate((node, property) => getComputedStyle(node)[property], name);
const hasFocus = (locator) => locator.and(locator.page().locator(':focus')).waitFor();

test('one tag is a whole chat, under a strict policy', async () => {
  const { member, channel, mid } = await app.member();
  const [, snippet] = /```html\n(.*?)```/s.exec(readFileSync(`${ROOT}docs/elements.md`, 'utf8'));
  const page = await app.open(member, snippet.replace('https://chat.example.com', app.site.cluster.origin).replace('/api', ''));
  await message(page, 'Welcome').waitFor();
  assert.deepEqual(page.files, ['starling-ui.js', 'starling-ui/chat.js']);
  assert.equal((await page.locator('.starling-chat').boundingBox()).height, 640);
  await say(page, 'Thanks :tada:');
  await message(page, 'Thanks 🎉').waitFor();
  assert.equal((await emitted(page, 'sent')).channel, channel);
  await page.locator('input[type=file]').setInputFiles(`${ROOT}docs/images/ui-room.png`);
  await say(page, 'A picture');
  await message(page, 'A picture').getByRole('img', { name: 'ui-room.png' }).waitFor();
  await act(message(page, 'Welcome'), 'Reply in a thread');
  assert.equal((await emitted(page, 'navigate')).place.thread, mid);
  await say(page, 'An answer', 'Reply');
  await emitted(page, 'sent', ({ thread }) => thread === mid);
  await audit(page, 'element-chat');
});

test('a moved element keeps its draft, the focus, and its place in the list', async () => {
  const { member, channel } = await app.member();
  fill(channel, 40);
  await app.site.say(channel, member, 'The end');
  const page = await app.open(member, tag('room', channel));
  await field(page).fill('Half a thought');
  await until(() => inView(message(page, 'The end')), Boolean, 'the end in view');
  await frames(page);
  const dialed = page.sockets.length;
  await page.locator('starling-room').evaluate((node) => document.body.prepend(node));
  await app.site.say(channel, 'ben', 'Later');
  await until(() => inView(message(page, 'Later')), Boolean, 'the new message in view');
  await hasFocus(field(page));
  await hasValue(field(page), 'Half a thought');
  assert.equal(page.sockets.length, dialed);
});

test('a popup counts while it is closed, and loads the chat when it is opened', async () => {
  const { member, channel } = await app.member('Support');
  const page = await app.open(member, `<input aria-label="Name">${tag('popup', channel, 'layout="bubbles"')}`);
  await badge(page, 1).waitFor();
  await audit(page, 'element-popup-closed');
  assert.deepEqual(page.files, ['starling-ui.js']);
  await button(page, 'Open the chat').click();
  await hasFocus(field(page));
  await gone(badge(page, 1));
  await say(page, 'Where is my order?');
  await emitted(page, 'sent');
  await audit(page, 'element-popup');
  await field(page, 'Name').fill('The page still works');
  await button(page, 'Settings').click();
  await button(page, 'Mute').press('Escape');
  await field(page).fill('And also');
  await field(page).press('Escape');
  await hasFocus(button(page, 'Open the chat'));
  await emitted(page, 'toggle', ({ open }) => !open);
  await app.site.say(channel, 'ben', 'On its way');
  await badge(page, 1).waitFor();
  await set(page.locator('starling-popup'), { open: true });
  await hasValue(field(page), 'And also');
  await hasFocus(button(page, 'Open the chat'));
  // Turbo would cache the attribute, and remove it when it morphs the page.
  assert.equal(await page.locator('starling-popup').getAttribute('open'), null);
  await act(message(page, 'Welcome'), 'Reply in a thread');
  await button(page, 'Close the chat').click();
  await button(page, 'Open the chat').click();
  await hasFocus(field(page));
});

test("a popup fills a phone's screen, and lists all rooms without a channel", async () => {
  const { member, channel } = await app.member('Support');
  const page = await app.open(member, tag('popup', ''), { browser: PHONE });
  await button(page, 'Open the chat').tap();
  await entry(page, 'Support').tap();
  await message(page, 'Welcome').waitFor();
  assert.deepEqual(await page.getByRole('dialog').boundingBox(), { x: 0, y: 0, ...PHONE.viewport });
  await until(() => app.site.backend.unread(member, [channel]), ({ unread }) => !unread[channel], 'the read position');
  await audit(page, 'element-popup-phone');
  const [popup, modal] = [page.locator('starling-popup'), page.locator(':modal')];
  await popup.evaluate((node) => document.body.prepend(node));
  await modal.waitFor();
  await set(popup, { hidden: true });
  await page.getByRole('heading', { name: 'App' }).tap();
  await set(popup, { hidden: false });
  await modal.waitFor();
  await button(page, 'Close the chat').tap();
  await gone(page.getByRole('dialog'));
});

test("the page's styles don't reach the chat, nor its styles the page", async () => {
  const { member, channel } = await app.member();
  await app.site.say(channel, 'ben', '# Title\n- a [link](https://example.com)\n\n```js\nlet x = 1;\n```');
  const head = '<style>starling-chat { position: fixed; top: 0; left: 0; width: 900px; height: 500px }</style>';
  const page = await app.open(member, `${CHAT}<b class="starling starling-badge">Ours</b>`, { head });
  await message(page, 'let x').waitFor();
  await joined(page);
  assert.equal(await styleOf(page.getByText('Ours'), 'display'), 'inline');
  const content = `html { font-size: 62.5% }
    * { color: red !important; font: italic small-caps 900 9px/4 serif !important; letter-spacing: 4px; word-spacing: 9px;
      text-transform: uppercase; text-align: center; text-indent: 2em; white-space: nowrap; text-shadow: 1px 1px red }
    div, button, textarea, a, svg { border: 5px solid lime !important; padding: 20px !important }`;
  await page.addStyleTag({ url: '/bootstrap.css' });
  await page.addStyleTag({ url: '/tailwind.css' });
  await page.addStyleTag({ content });
  async function picture(isStyled) {
    await page.evaluate((on) => [...document.styleSheets].slice(1).forEach((sheet) => { sheet.disabled = !on; }), isStyled);
    return page.locator('starling-chat').screenshot();
  }
  await until(async () => (await picture(true)).equals(await picture(false)), Boolean, 'equal pictures');
});

test('a room has the size that the page gives it, and stays inside its container', async () => {
  const { member, channel } = await app.member();
  const page = await app.open(member, `<div class="row"><div class="col"><h2>Chat</h2>${tag('room', channel)}</div></div>
    <div class="d-flex">${tag('room', channel, 'style="width: 360px; height: 300px"')}</div>
    <div style="height: 400px">${tag('room', channel)}</div>`, { head: '<link rel="stylesheet" href="/bootstrap.css">' });
  const boxes = await Promise.all([0, 1, 2].map((n) => page.locator('.starling-room').nth(2).waitFor()
    .then(() => page.locator('.starling-room').nth(n).boundingBox())));
  assert.deepEqual([boxes.map(({ height }) => height), boxes[1].width], [[640, 300, 400], 360]);
});

test("the chat follows the page's color-scheme, variables and parts", async () => {
  const { member } = await app.member();
  const head = '<style>:root { --starling-text: teal } ::part(message own), ::part(sidebar) { background: gold }</style>';
  const page = await app.open(member, CHAT, { head, browser: { colorScheme: 'dark' } });
  await say(page, 'Mine');
  await emitted(page, 'sent');
  const background = (locator) => styleOf(locator, 'backgroundColor');
  assert.equal(await background(page.locator('.starling-chat')), 'rgb(255, 255, 255)');
  assert.equal(await styleOf(message(page, 'Mine'), 'color'), 'rgb(0, 128, 128)');
  for (const part of [message(page, 'Mine'), page.locator('.st-side')]) assert.equal(await background(part), 'rgb(255, 215, 0)');
  assert.notEqual(await background(message(page, 'Welcome')), 'rgb(255, 215, 0)');
  await page.evaluate(() => { document.documentElement.style.colorScheme = 'dark'; });
  await until(() => background(page.locator('.starling-chat')), (color) => color === 'rgb(23, 24, 28)', 'the dark look');
});

test("the app's nodes have the page's styles, keep their state, and fail alone", async () => {
  const { member, channel } = await app.member();
  const { mid } = await app.site.backend.publish(channel, { type: 'offer', payload: { price: 9 } });
  await app.site.backend.publish(channel, { type: 'broken', payload: {} });
  const body = CHAT.replace('></', '><b slot="header">My inbox</b></');
  const page = await app.open(member, body, { head: '<style>.offer { color: green }</style>' });
  await page.locator('starling-chat').evaluate((chat) => {
    const node = (name, fields) => Object.assign(document.createElement(name), fields);
    chat.renderers = {
      offer: ({ payload }) => node('input', { className: 'offer', ariaLabel: 'Price', value: payload.price }),
      broken: () => ({}),
    };
    chat.components = {
      RoomListItem: ({ room }) => `<i>${room.title}`,
      Message({ children }) {
        const section = node('section', { title: 'Around' });
        section.append(children);
        return section;
      },
    };
  });
  await page.getByText('My inbox').waitFor();
  await page.getByText('<i>Launch').waitFor();
  await page.getByTitle('Around').getByText('Welcome').waitFor();
  assert.match(await page.getByTitle('Around').first().textContent(), /Ben.*Welcome/);
  await page.getByText("This message can't be shown.").waitFor();
  assert.match(await emitted(page, 'error'), /^renderers.broken: must return a DOM node/);
  assert.equal(await styleOf(field(page, 'Price'), 'color'), 'rgb(0, 128, 0)');
  await field(page, 'Price').fill('8');
  await app.site.say(channel, 'ben', '👍', { type: 'reaction', about: mid });
  await page.getByRole('button', { name: /👍/ }).waitFor();
  // Morphing removes the children that the server's HTML lacks.
  await page.locator('starling-chat').evaluate((chat) => chat.replaceChildren());
  await hasValue(field(page, 'Price'), '8');
  await page.getByRole('heading', { name: 'Rooms' }).waitFor();
  await app.site.backend.editMessage(channel, mid, { price: 7 });
  await hasValue(field(page, 'Price'), '7');
});
