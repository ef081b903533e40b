// The attributes, properties and events of the elements, and what they share on a page.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from './lib/browser.mjs';
import { badge, connections, emitted, hasValue, set, useApp } from './lib/elements-site.mjs';
import { ROOT } from './lib/ui-site.mjs';
import { act, audit, button, entry, field, gone, joined, message } from './lib/ui-steps.mjs';

const app = useApp();
const CHAT = '<starling-chat token-url="/token"></starling-chat>';
const tag = (name, channel, rest = '') => `<starling-${name} token-url="/token" channel="${channel}" ${rest}></starling-${name}>`;

test('attributes and properties change at any time, also before the script has loaded', async () => {
  const { member, channel } = await app.member();
  const other = await app.site.room('Other', member);
  await app.site.say(other, member, 'Elsewhere');
  const page = await app.render(member, tag('room', 'chat:unknown', 'threads="False"'), { script: '' });
  const room = page.locator('starling-room');
  await set(room, { channel, labels: { send: 'Go' } });
  await app.call(page, 'signIn');
  await button(page, 'Go').waitFor();
  await message(page, 'Welcome').hover();
  await button(page, 'React').waitFor();
  assert.equal(await button(page, 'Reply in a thread').count(), 0);
  await room.evaluate((node) => node.removeAttribute('threads'));
  await act(message(page, 'Welcome'), 'Reply in a thread');
  await field(page, 'Reply').waitFor();
  await room.evaluate((node, name) => node.setAttribute('channel', name), other);
  await message(page, 'Elsewhere').waitFor();
  await gone(field(page, 'Reply'));
  await set(room, { place: { channel }, labels: null });
  await message(page, 'Welcome').waitFor();
  await button(page, 'Send').waitFor();
});

test('a page learns which room is shown, whoever has opened it', async () => {
  const { member, channel: first } = await app.member('First');
  const latest = await app.site.room('Latest', member);
  await app.site.say(latest, 'ben', 'Hello');
  const page = await app.render(member, CHAT + tag('popup', first));
  const [chat, expected] = [page.locator('starling-chat'), []];
  const detailsOf = async (type) => (await page.evaluate('events')).filter(([name]) => name === type).map(([, detail]) => detail);
  async function shows(element, channel) {
    expected.push({ channel });
    await until(() => element.evaluate((node) => node.shownChannel), (now) => now === channel, 'shownChannel');
    assert.deepEqual(await detailsOf('shown'), expected);
  }

  await shows(chat, latest);
  assert.deepEqual([await chat.evaluate((node) => node.place), await detailsOf('navigate')], [undefined, []]);
  await entry(page, 'First').click();
  await shows(chat, first);
  await act(message(page, 'Welcome'), 'Reply in a thread');
  await set(chat, { place: null });
  await shows(chat, null);
  await set(chat, { channel: latest });
  await shows(chat, latest);
  for (const channel of [first, null]) {
    await button(page, 'Open the chat').click();
    await shows(page.locator('starling-popup'), channel);
  }
  await app.call(page, 'signOut');
  await shows(chat, null);
});

test('elements share a connection, which ends with the last one, and a draft outlasts it', async () => {
  const { member, channel } = await app.member();
  await app.site.say(await app.site.room('Other', member), 'ben', 'Unread');
  const page = await app.render(member, `<starling-badge></starling-badge>${tag('room', channel)}<starling-popup></starling-popup>`);
  await field(page).fill('Half a thought');
  await badge(page.locator('starling-badge'), 1).waitFor();
  await emitted(page, 'unread', ({ unread }) => unread === 1);
  await connections(page, 1);
  const copy = await page.locator('starling-room').evaluate((node) => node.cloneNode());
  await page.locator('main').evaluate((main) => main.replaceChildren());
  await page.clock.runFor(2_000);
  await connections(page, 0);
  await app.site.say(channel, 'ben', 'Meanwhile');
  await page.evaluate((node) => document.body.append(node), copy);
  await message(page, 'Meanwhile').waitFor();
  await hasValue(field(page), 'Half a thought');
  await connections(page, 1);
});

test('only the element of a refused room reports that', async () => {
  const page = await app.render((await app.member()).member, `<starling-badge></starling-badge>${tag('room', 'chat:private')}`);
  await page.getByText('This room is private').waitFor();
  await emitted(page, 'error');
  assert.equal((await page.evaluate('events')).filter(([type]) => type === 'error').length, 1);
});

test("the chat speaks the page's language", async () => {
  const { member } = await app.member();
  const page = await app.render(member, CHAT, { lang: 'de-AT' });
  await button(page, 'Senden').waitFor();
  assert.deepEqual(page.files.filter((name) => /\/..\.js/.test(name)), ['starling-ui/de.js']);
  for (const lang of ['fr', 'es', 'pt-BR', 'ja', 'zh-Hans', 'ar']) {
    const { labels } = await import(`${ROOT}client/ui/dist/languages/${lang.slice(0, 2)}.js`);
    await set(page.locator('html'), { lang, dir: lang === 'ar' ? 'rtl' : 'ltr' });
    await field(page, labels.message).waitFor();
  }
  await audit(page, 'element-arabic');
  await set(page.locator('starling-chat'), { lang: 'fi' });
  await button(page, 'Send').waitFor();
  for (const pair of ['zh zh-TW', 'zh-CN zh-Hant', 'zh-Hans-HK zh_HK']) {
    for (const [i, lang] of pair.split(' ').entries()) {
      await set(page.locator('starling-chat'), { lang });
      await button(page, ['发送', 'Send'][i]).waitFor();
    }
  }
});

test('configure and signOut apply if the script is loaded under two addresses', async () => {
  const page = await app.render((await app.member()).member, CHAT, { script: `${app.script}?ver=6.8` });
  await joined(page);
  await page.evaluate(async (script) => (await import(script)).configure({ labels: { send: 'Post' } }), app.script);
  await button(page, 'Post').waitFor();
  await connections(page, 1);
  await app.call(page, 'signOut');
  await page.getByText('Sign in to chat.').waitFor();
});
