// What the list of rooms reminds of: drafts, and rooms that the member has marked as unread.

import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { until } from './lib/browser.mjs';
import { PHONE, Site } from './lib/ui-site.mjs';
import { audit, button, entry, field, gone, joined, message } from './lib/ui-steps.mjs';

let site;
before(async () => { site = await Site.start({ manifest: 'features.yaml' }); });
after(() => site?.stop());
afterEach(async () => assert.deepEqual(await site.clear(), [], 'the browser reported problems'));

test('the list shows the draft of a room that is not open, until it is sent', async () => {
  await site.say(await site.room('Other', 'ann'), 'ben', 'Elsewhere');
  await site.say(await site.room('Launch', 'ann'), 'ben', 'When?');
  const page = await site.render('ann', 'plain');
  await field(page).fill('On **Friday**');
  await entry(page, /Launch.*When/).waitFor();
  await entry(page, 'Other').click();
  await entry(page, /Launch.*Draft ?: On Friday/).waitFor();
  await page.reload();
  await entry(page, 'Draft').waitFor();
  await audit(page, 'draft');
  await entry(page, 'Draft').click();
  await field(page).press('Enter');
  await entry(page, 'Other').click();
  await entry(page, /You ?: On Friday/).waitFor();
  await gone(entry(page, 'Draft'));
});

test('marking a room as unread closes it and counts on all devices, until it is opened again', async () => {
  const channel = await site.room('Launch', 'bea');
  await site.say(channel, 'bea', 'My own note');
  const badge = (within) => within.getByRole('img', { name: '1 unread' });
  const [total, desktop] = [await site.render('bea', 'badge'), await site.render('bea', 'plain')];
  await message(desktop, 'My own note').click();
  const phone = await site.open('bea', 'plain', {}, { ...PHONE, colorScheme: 'dark' });
  await entry(phone, 'Launch').tap();
  await joined(phone);
  await button(phone, 'Settings').tap();
  await audit(phone, 'menu-phone');
  await button(phone, 'Mark as unread').press('Enter');
  await badge(entry(phone, 'Launch').and(phone.locator(':focus'))).waitFor();
  await badge(total).waitFor();

  // It was open there all the time, and does not open itself now.
  const address = desktop.url();
  await desktop.goto('about:blank');
  await desktop.goto(address);
  await badge(entry(desktop, 'Launch')).waitFor();
  await desktop.getByText('Choose a chat').waitFor();
  await entry(desktop, 'Launch').click();
  for (const page of [total, phone]) await gone(badge(page));
  const client = await site.connect('bea');
  await until(() => client.inbox(), ({ channels }) => !channels[0].markedUnread, 'the end of the mark');
});

test("a room that can't be closed is not offered to be marked", async () => {
  const page = await site.render('cy', 'room', { channel: await site.room('Launch', 'cy') });
  await button(page, 'Settings').click();
  await button(page, 'Mute').waitFor();
  assert.equal(await button(page, 'Mark as unread').count(), 0);
});
