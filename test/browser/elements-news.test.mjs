// The sound, quotes, reports and "Mark as unread" in the custom elements.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from './lib/browser.mjs';
import { badge, useApp } from './lib/elements-site.mjs';
import { listen, played, sounds } from './lib/sound.mjs';
import { act, button, entry, gone, joined, message, say } from './lib/ui-steps.mjs';

const app = useApp();

async function prepare(page) {
  await listen(page);
  await page.addInitScript(() => document.addEventListener('starling-incoming', (event) => {
    const { text } = event.detail.payload;
    globalThis.incoming.push(text);
    if (text === 'Hush') event.preventDefault();
  }));
}

const reported = (page, ...texts) => until(() => page.evaluate('incoming'), (all) => `${all}` === `${texts}`, 'the events');

test("a closed popup plays the sound for its room without the chat's file, unless the page prevents it", async () => {
  const { member, channel } = await app.member();
  const other = await app.site.room('Other', member);
  const popup = (more) => `<starling-popup token-url="/token" channel="${channel}" ${more}></starling-popup>`;
  const [page, quiet] = [await app.render(member, popup(''), { prepare }), await app.render(member, popup('sound="false"'), { prepare })];
  for (const one of [page, quiet]) await badge(one, 1).waitFor();
  await app.site.say(other, 'ben', 'Elsewhere');
  await app.site.say(channel, 'ben', 'Hush');
  for (const one of [page, quiet]) await reported(one, 'Hush');
  assert.equal(await sounds(page), 0);
  await app.site.say(channel, 'ben', 'Hello');
  await played(1, page);
  await reported(quiet, 'Hush', 'Hello');
  assert.deepEqual([await sounds(quiet), page.files], [0, ['starling-ui.js']]);
});

test('a chat quotes, marks its room as unread and searches it, and only reports what is out of view', async () => {
  const { member, channel } = await app.member();
  const other = await app.site.room('Other', member);
  const page = await app.render(member, `<starling-chat token-url="/token" channel="${channel}"></starling-chat>`, { prepare });
  await joined(page);
  await act(message(page, 'Welcome'), 'Quote');
  await say(page, 'Thanks');
  await message(page, 'Thanks').getByRole('button', { name: /Welcome/ }).click();
  await page.locator('[data-target=true]:focus').filter({ hasNotText: 'Thanks' }).waitFor();
  await app.site.say(channel, 'ben', 'In view');
  await message(page, 'In view').waitFor();
  await app.site.say(other, 'ben', 'Elsewhere');
  await reported(page, 'Elsewhere');
  await button(page, 'Settings').click();
  await button(page, 'Mark as unread').click();
  await page.getByText('Choose a chat').waitFor();
  await badge(entry(page, 'Launch'), 1).waitFor();

  await entry(page, 'Launch').click();
  const client = await app.site.connect(member);
  await until(() => client.search('welcome'), ({ messages }) => messages.length > 0, 'the index');
  await button(page, 'Search this room').click();
  await page.getByRole('searchbox', { name: 'Search this room' }).fill('welcome');
  await page.getByRole('dialog').getByRole('button', { name: /Welcome/ }).click();
  await gone(page.getByRole('dialog'));
});

test('a room reports a message, and <starling-reports> offers the page\'s ban, its place and the deletion', async () => {
  const { member, channel, mid } = await app.member();
  await app.site.backend.setMembership(channel, 'mo', { role: 'moderator' });
  const queue = await app.render('mo', `<starling-reports token-url="/token" channel="${channel}"></starling-reports>`);
  await queue.getByText('No open reports').waitFor();
  await queue.locator('starling-reports').evaluate((element) => {
    element.onBan = (offender) => void (globalThis.banned = offender);
  });
  const page = await app.render(member, `<starling-room token-url="/token" channel="${channel}"></starling-room>`);
  await joined(page);
  await act(message(page, 'Welcome'), 'Report');
  await page.keyboard.type('Too friendly');
  await button(page.getByRole('dialog'), 'Report').click();
  await queue.getByText('Too friendly').waitFor();

  assert.equal(await queue.getByText('Show in the room').count(), 0, 'without linkTo, it would lead nowhere');
  await queue.locator('starling-reports').evaluate((element) => {
    element.linkTo = (place) => `/chat/${place.message}`;
  });
  assert.equal(await queue.getByRole('link', { name: 'Show in the room' }).getAttribute('href'), `/chat/${mid}`);
  for (const [action, outcome] of [['Ban', 'Banned'], ['Delete', 'No open reports']]) {
    await button(queue, action).click();
    await button(queue.getByRole('alertdialog'), action).click();
    await queue.getByText(outcome).waitFor();
  }
  assert.equal(await queue.evaluate('banned.member'), 'ben');
  await page.getByText('This message was deleted.').waitFor();
});

test('a chat blocks the author of a message, and unblocks them', async () => {
  const { member, channel } = await app.member();
  await app.site.backend.addMemberships(['ben', 'cy'].map((other) => ({ channel, member: other })));
  await app.site.say(channel, 'cy', 'Rude');
  const page = await app.render(member, `<starling-chat token-url="/token" channel="${channel}"></starling-chat>`);
  await joined(page);
  await act(message(page, 'Rude'), 'Block Cy');
  await button(page.getByRole('alertdialog'), 'Block').click();
  await message(page, 'Blocked message').waitFor();
  await button(page, 'Blocked people').click();
  await button(page, 'Unblock Cy').click();
  await page.getByText('Nobody is blocked.').waitFor();
  await page.keyboard.press('Escape');
  await message(page, 'Rude').waitFor();
});
