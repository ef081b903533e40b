// The sound for new messages, and its event.

import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { until } from './lib/browser.mjs';
import { AUTOPLAY, listen, played, rested, sounds } from './lib/sound.mjs';
import { Site } from './lib/ui-site.mjs';
import { button, entry, joined, message } from './lib/ui-steps.mjs';

let site;
before(async () => { site = await Site.start({ scenes: 'sound', manifest: 'features.yaml', flags: [AUTOPLAY] }); });
after(() => site?.stop());
afterEach(async () => assert.deepEqual(await site.clear(), [], 'the browser reported problems'));

const reported = (page, ...texts) => until(() => page.evaluate('incoming'), (all) => `${all}` === `${texts}`, 'onIncoming');
const rooms = (member, ...titles) => Promise.all(titles.map((title) => site.room(title, member)));

test("a blocked person's message makes no sound", async () => {
  const [channel, loud, other] = await rooms('zoe', 'Open', 'Loud', 'Other');
  await site.backend.block('zoe', 'ben');
  const page = await site.render('zoe', 'parts', { channel }, { prepare: listen });
  await button(page, 'Blocked people').waitFor();
  await site.say(loud, 'ben', 'Noise');
  await entry(page, 'Blocked message').waitFor();
  await site.say(other, 'cy', 'Hello');
  await reported(page, 'Hello');
  await played(1, page);
});

test('only a new message of somebody else that is neither in view nor muted makes a sound', async () => {
  const [open, other, muted, mine] = await rooms('ann', 'Open', 'Other', 'Muted', 'Mine');
  await site.backend.setMembership(muted, 'ann', { muted: true });
  await site.say(other, 'ben', 'Earlier');
  await site.say(mine, 'ben', 'Unread');
  const page = await site.render('ann', 'parts', { channel: open }, { prepare: listen });
  await Promise.all([joined(page), entry(page, 'Earlier').waitFor()]);
  await site.say(open, 'ben', 'In view');
  await site.say(muted, 'ben', 'Noise');
  await site.say(mine, 'ann', 'Own');
  for (const text of ['In view', 'Noise', 'Own']) await entry(page, text).waitFor();
  const mid = await site.say(other, 'ben', 'Hush');
  await reported(page, 'Hush');
  await site.backend.deleteMessage(other, mid);
  await entry(page, 'Earlier').waitFor();
  assert.equal(await sounds(page), 0);

  await site.say(other, 'ben', 'Hello');
  await played(1, page);
  await reported(page, 'Hush', 'Hello');
});

test('one of several hidden tabs plays, and none while one has just done so, or shows the message', async () => {
  const [open, other] = await rooms('bea', 'Open', 'Other');
  const first = await site.open('bea', 'parts', { channel: open }, { prepare: listen });
  const tabs = [first, await first.context().newPage(), await first.context().newPage()];
  for (const tab of tabs.slice(1)) await tab.goto(first.url());
  for (const tab of tabs) await Promise.all([joined(tab), entry(tab, 'Other').waitFor()]);
  for (const tab of tabs.slice(1)) await tab.evaluate(() => void Object.defineProperty(document, 'hidden', { value: true }));
  await site.say(open, 'ben', 'In view');
  for (const tab of tabs.slice(1)) await reported(tab, 'In view');
  await site.say(other, 'ben', 'One');
  for (const tab of tabs.slice(1)) await reported(tab, 'In view', 'One');
  await reported(first, 'One');
  await played(1, ...tabs);
  await rested(first);

  // This keeps the pause after a sound from ending.
  await first.evaluate(() => new Promise((held) => {
    void navigator.locks.request('starling-sound', () => new Promise((release) => held(void (globalThis.release = release))));
  }));
  await site.say(other, 'ben', 'Two');
  await site.say(open, 'ben', 'Three');
  for (const tab of tabs.slice(1)) await until(() => tab.evaluate('incoming.length'), (count) => count === 4, 'onIncoming');
  assert.equal(await sounds(...tabs), 1);
});

test('messages that were missed while offline make no sound', async () => {
  const [open, other, third] = await rooms('cy', 'Open', 'Other', 'Third');
  let [isOnline, socket] = [true];
  const prepare = async (page) => {
    await listen(page);
    await page.routeWebSocket(/\/ws/, (ws) => (isOnline ? (socket = ws).connectToServer() : ws.close()));
  };
  const page = await site.render('cy', 'parts', { channel: open }, { prepare });
  await joined(page);
  await page.evaluate('starling.setInFront(false)');
  isOnline = false;
  await socket.close();
  for (const channel of [open, other]) await site.say(channel, 'ben', `Missed in ${channel}`);
  await page.getByText('You are offline').waitFor();
  isOnline = true;
  await Promise.all([message(page, 'Missed').waitFor(), entry(page, `Missed in ${other}`).waitFor()]);
  await site.say(third, 'ben', 'New');
  await reported(page, 'New');
  await played(1, page);
});

test('the member can turn the sound off, and so can the app, and the event stays', async () => {
  const [open, other] = await rooms('di', 'Open', 'Other');
  const page = await site.render('di', 'chat', { place: { channel: open } }, { prepare: listen });
  const quiet = await site.render('di', 'chat', { place: { channel: open }, sound: false }, { prepare: listen });
  await button(page, 'Settings').click();
  await button(page, 'Turn all sounds off').click();
  await page.reload();
  for (const one of [page, quiet]) await entry(one, 'Other').waitFor();
  await site.say(other, 'ben', 'One');
  await reported(page, 'One');
  await button(page, 'Settings').click();
  await button(page, 'Turn sounds on').click();
  assert.equal(await sounds(page), 0);
  await site.say(other, 'ben', 'Two');
  await played(1, page);

  await reported(quiet, 'One', 'Two');
  await button(quiet, 'Settings').click();
  await button(quiet, 'Mute').waitFor();
  assert.deepEqual([await sounds(quiet), await quiet.getByText(/sounds/).count()], [0, 0]);
});

test('a page with only the hooks gets the same sound', async () => {
  const [channel] = await rooms('ed', 'Room');
  const page = await site.open('ed', 'hooks', {}, { prepare: listen });
  await until(() => page.evaluate('globalThis.starling?.status.phase'), (phase) => phase === 'online', 'the connection');
  await site.say(channel, 'ben', 'Hello');
  await reported(page, 'Hello');
  await played(1, page);
});
