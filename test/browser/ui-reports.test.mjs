// Reporting a message, and the moderators' queue.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, afterEach, before, test } from 'node:test';
import { report } from '../../client/js/dist/esm/reports.js';
import { until } from './lib/browser.mjs';
import { FILES_POLICY, PHONE, ROOT, Site } from './lib/ui-site.mjs';
import { act, audit, button, field, gone, joined, message } from './lib/ui-steps.mjs';

let site;
before(async () => {
  site = await Site.start({ scenes: 'reports', manifest: 'features.yaml', policy: FILES_POLICY });
});
after(() => site?.stop());
afterEach(async () => assert.deepEqual(await site.clear(), [], 'the browser reported problems'));

const entry = (page, text) => page.locator('[part=report]').filter({ hasText: text });
const callsOf = (page) => page.evaluate(() => globalThis.calls ?? []);
const complain = async (member, channel, mid, reason) => report((await site.connect(member)).channel(channel), mid, reason);

async function moderated(title, ...moderators) {
  const channel = await site.room(title, 'ann', 'ben', 'cy');
  for (const member of moderators) await site.backend.setMembership(channel, member, { role: 'moderator', data: { title } });
  return channel;
}

async function confirm(row, action) {
  await button(row, action).click();
  await button(row.page().getByRole('alertdialog'), action).click();
}

test('a member reports a message of somebody else, where the rule allows that', async () => {
  const channel = await moderated('Market');
  const mid = await site.say(channel, 'ben', 'Pay me outside the app');
  await site.say(channel, 'ann', 'No, thanks');
  const page = await site.render('ann', 'room', { channel }, { ...PHONE, colorScheme: 'dark' });
  await joined(page);
  await message(page, 'No, thanks').focus();
  await button(page, 'Edit').waitFor();
  assert.equal(await button(page, 'Report').count(), 0);
  await message(page, 'Pay me').focus();
  await audit(page, 'report-toolbar-phone-dark');
  await button(page, 'Report').click();
  await field(page, 'What is wrong with it?').fill('A scam \u0007');
  await audit(page, 'report-dialog-phone-dark');
  await button(page.getByRole('dialog'), 'Report').click();
  await page.getByText('Reported. Thank you.').waitFor();
  const [stored] = (await site.backend.reports({ channel })).reports;
  assert.deepEqual([stored.message.mid, stored.reasons[0].member, stored.reasons[0].text], [mid, 'ann', 'A scam']);

  await site.backend.setMembership('chat:plain', 'ann', {});
  await site.say('chat:plain', 'ben', 'Pay me here, too');
  for (const props of [{ channel: 'chat:plain' }, { channel, reporting: false }]) {
    const other = await site.render('ann', 'room', props);
    await joined(other);
    await message(other, 'Pay me').hover();
    await button(other, 'Reply in a thread').waitFor();
    assert.equal(await button(other, 'Report').count(), 0);
  }
});

test('the form says why a report has failed, and keeps the reason', async () => {
  const channel = await site.room('Flood', 'flo');
  const messages = Array.from({ length: 50 }, () => ({ channel, type: 'vote', from: 'ben', payload: 1 }));
  const room = (await site.connect('flo')).channel(channel);
  for (const { mid } of (await site.backend.publishBatch(messages)).results) await report(room, mid);
  await site.say(channel, 'ben', 'One more');
  const page = await site.render('flo', 'room', { channel });
  await joined(page);
  await act(message(page, 'One more'), 'Report');
  await page.keyboard.type('Spam');
  await button(page.getByRole('dialog'), 'Report').click();
  await page.getByText('Not reported: You have made too many reports today.').waitFor();
  assert.equal(await field(page, 'What is wrong with it?').inputValue(), 'Spam');
});

test('the queue shows the evidence with its files, and two moderators never handle one report', async () => {
  const channel = await moderated('Bikes for sale', 'mo', 'pat');
  const mo = await site.open('mo', 'reports', {}, { viewport: { width: 900, height: 900 } });
  const pat = await site.render('pat', 'reports', { channel }, { ...PHONE, colorScheme: 'dark' });
  for (const page of [mo, pat]) await page.getByText('No open reports').waitFor();
  const picture = readFileSync(`${ROOT}docs/images/ui-rooms.png`);
  const file = await site.backend.upload(channel, picture, { name: 'proof.png', from: 'ben' });
  const rude = await site.say(channel, 'ben', 'You are **all** fools');
  const photo = await site.say(channel, 'ben', '', { payload: { text: 'Look at this', files: [file] } });
  const odd = await site.say(channel, 'cy', '', { type: 'offer', payload: { price: '<b>1</b>' } });
  await complain('ann', channel, rude, 'Insults <everybody>');
  await complain('cy', channel, rude, 'Second time today');
  await complain('ann', channel, photo, 'Not mine to share');
  await site.backend.editMessage(channel, rude, { text: 'Have a nice day' });
  await site.backend.deleteMessage(channel, photo);
  await complain('ann', channel, odd);
  for (const page of [mo, pat]) await entry(page, 'offer: {"price":"<b>1</b>"}').waitFor();
  const first = entry(mo, 'You are all fools');
  for (const text of ['Bikes for sale', 'Reported by 2 people', 'Insults <everybody>', 'has been edited since']) {
    await first.getByText(text).waitFor();
  }
  const image = entry(mo, 'has been deleted since').getByRole('img', { name: 'proof.png' });
  await until(() => image.evaluate((node) => node.naturalWidth), Boolean, 'the picture');
  assert.doesNotMatch(await mo.locator('.starling-reports').innerText(), /ann/i);
  await audit(mo, 'reports-light');
  await audit(pat, 'reports-phone-dark');

  await button(first, 'Show in the room').click();
  await mo.evaluate(() => (globalThis.refusal = 'Your session has ended'));
  await button(first, 'Silence').click();
  await first.getByText('Not done: Your session has ended.').waitFor();
  await mo.evaluate(() => delete globalThis.refusal);
  await button(first, 'Silence').click();
  await button(first, 'Silenced').waitFor();
  await confirm(entry(pat, 'fools'), 'Ban');
  await pat.getByText('Another moderator has already taken that report.').waitFor();
  const [{ id }] = (await site.backend.reports({ channel })).reports;
  assert.deepEqual([await callsOf(mo), await callsOf(pat)], [
    [['show', { channel, message: rude }], ['silence', { member: 'ben', channel, mid: rude, report: id }]],
    [],
  ]);

  await confirm(first, 'Delete');
  await gone(entry(pat, 'fools'));
  await button(entry(pat, 'Look at this'), 'Close the report').click();
  await gone(entry(mo, 'Look at this'));
  await button(mo, 'Dismiss').click();
  await pat.getByText('No open reports').waitFor();
  const { reports } = await site.backend.reports({ channel, state: 'closed' });
  assert.deepEqual(reports.map(({ outcome, closedBy }) => `${outcome} ${closedBy}`), ['deleted mo', 'deleted pat', 'dismissed mo']);
  assert.deepEqual((await site.backend.history(channel)).messages.map(({ mid }) => mid), [odd]);

  await complain('ben', channel, odd);
  await entry(pat, 'offer').waitFor();
  await site.backend.updateMembership(channel, 'pat', { role: 'member' });
  await pat.getByText('Only moderators get reports.').waitFor();
});

test('no payload and no reason hides the evidence or the buttons', async () => {
  const channel = await moderated('Tricks', 'mo');
  const padded = { text: 'Hello', pad: 'x'.repeat(3000), title: 'Pay me' };
  await complain('ann', channel, await site.say(channel, 'ben', '', { type: 'offer', payload: padded }), 'a\n'.repeat(500));
  const deep = `${'{"1":'.repeat(9000)}1${'}'.repeat(9000)}`;
  const response = await fetch(`${site.cluster.origin}/v1/channels/${channel}/publish`, {
    method: 'POST',
    headers: { authorization: `Bearer ${process.env.STARLING_KEY}`, 'content-type': 'application/json' },
    body: `{"type":"deep","from":"ben","payload":${deep}}`,
  });
  await complain('ben', channel, (await response.json()).mid, 'Try to close this');
  const mo = await site.open('mo', 'reports', { channel }, { viewport: { width: 900, height: 900 } });
  await button(entry(mo, 'Try to close this'), 'Dismiss').click();
  await gone(entry(mo, 'Try to close this'));
  assert.ok((await entry(mo, 'Hello').boundingBox()).height < 900);
  await button(mo, 'Show more').click();
  await entry(mo, '"title":"Pay me"').waitFor();
});
