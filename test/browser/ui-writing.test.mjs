// What a person writes in the components: messages with uploads, edits, and whose they are.

import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { signToken } from '../../client/js/dist/esm/backend.js';
import { SECRET, taggedMovie } from '../../client/js/test/lib/pictures.mjs';
import { until } from './lib/browser.mjs';
import { PHONE, Site } from './lib/ui-site.mjs';
import { act, audit, button, entry, field, gone, joined, message, say } from './lib/ui-steps.mjs';

let site;
before(async () => { site = await Site.start({ scenes: 'writing' }); });
after(() => site?.stop());
afterEach(async () => assert.deepEqual(await site.clear(), [], 'the browser reported problems'));

const payloads = (channel, count) => until(
  async () => (await site.backend.history(channel)).messages.map(({ payload }) => payload),
  ({ length }) => length >= count, 'the messages');
async function attach(page, ...names) {
  await page.locator('input[type=file]').first().setInputFiles(names.map((name) => ({ name, mimeType: 'text/plain', buffer: Buffer.from('Hi') })));
  for (const name of names.filter((one) => !/^(null|seven|throws)/.test(one))) await begun(page, name);
}
async function ending(page, name, end) {
  await begun(page, name);
  await page.evaluate(end, name);
  await page.evaluate((id) => { globalThis.uploads[id].hasEnded = true; }, name);
}
/** The app's `upload` is only called once the file has been read. */
const begun = (page, name) => until(() => page.evaluate((id) => globalThis.uploads[id] && !globalThis.uploads[id].hasEnded, name), Boolean, name);
const finish = (page, name) => ending(page, name, (id) => globalThis.uploads[id].resolve({ id }));
const refuse = (page, name) => ending(page, name, (id) => globalThis.uploads[id].reject(new Error('The disk is full.')));
const logged = (page, count) => until(() => page.evaluate(() => globalThis.log), ({ length }) => length >= count, 'the log');
const storage = (page) => page.evaluate(() => JSON.stringify([sessionStorage, localStorage]));
const editor = (page) => field(page, 'Edit the message');

async function open(scene, props, show = 'render') {
  const channel = await site.room('Support', 'ann');
  return [await site[show]('ann', scene, { channel, ...props }), channel];
}

test('a message waits for its upload in the list, and is sent with later ones after the popup is closed', async () => {
  const [page, channel] = await open('popup');
  await joined(page);
  await attach(page, 'receipt.txt');
  await say(page, 'My receipt');
  assert.equal(await field(page).inputValue(), '');
  await say(page, 'Is it enough?');
  await page.evaluate(() => globalThis.uploads['receipt.txt'].onProgress(0.4));
  await message(page, 'My receipt').locator('progress[value="0.4"]').waitFor();
  await message(page, 'My receipt').getByText('It is sent when the upload is done.').waitFor();
  await audit(page, 'waiting');
  await button(page, 'Toggle').click();
  await gone(field(page));
  await finish(page, 'receipt.txt');
  assert.deepEqual(await payloads(channel, 2), [
    { order: `${channel} 1`, text: 'My receipt', files: [{ id: 'receipt.txt', name: 'receipt.txt', size: 2, type: 'text/plain' }] },
    { order: `${channel} 0`, text: 'Is it enough?' },
  ]);
  assert.deepEqual(await logged(page, 2), ['sent My receipt string', 'sent Is it enough? string']);
  await until(() => storage(page), (all) => !/receipt|enough/.test(all), 'an empty storage');
});

test('a failed upload lets later messages pass, and can be repeated, left out or taken back', async () => {
  const [page, channel] = await open('room', { layout: 'bubbles' });
  await joined(page);
  await attach(page, 'a.txt');
  await say(page, 'Repeated');
  await say(page, 'Passing');
  await refuse(page, 'a.txt');
  await message(page, 'Repeated').getByText('The disk is full.').waitFor();
  await payloads(channel, 1);
  await audit(page, 'upload-failed');
  await button(message(page, 'Repeated'), 'Try again').click();
  await finish(page, 'a.txt');
  await payloads(channel, 2);

  await attach(page, 'b.txt', 'c.txt');
  await say(page, 'Taken back');
  await finish(page, 'b.txt');
  await button(message(page, 'Taken back'), 'Discard').click();
  await gone(message(page, 'Taken back'));
  assert.deepEqual((await logged(page, 5)).filter((line) => /\.txt/.test(line)), ['discarded b.txt', 'aborted c.txt']);

  await attach(page, 'd.txt', 'e.txt');
  await say(page, 'Reloaded');
  await finish(page, 'd.txt');
  await page.reload();
  await message(page, 'Reloaded').getByText('Not uploaded. Attach it again.').waitFor();
  await button(page, 'Remove e.txt').click();
  assert.deepEqual((await payloads(channel, 3)).map(({ text, files = [] }) => `${text} ${files.map(({ id }) => id)}`),
    ['Passing ', 'Repeated a.txt', 'Reloaded d.txt']);
});

test('a composer alone shows what waits or has failed, and nonsense from upload costs only its file', async () => {
  const [page, channel] = await open('composer');
  await attach(page, 'null.txt', 'seven.txt', 'throws.txt', 'slow.txt');
  await page.getByText('The upload has failed.').nth(1).waitFor();
  assert.deepEqual(await logged(page, 1), ['error upload']);
  await page.evaluate(() => globalThis.uploads['slow.txt'].onProgress(globalThis));
  await say(page, 'Files');
  await page.getByText('Not sent: a file is not uploaded.').waitFor();
  for (const name of ['null.txt', 'throws.txt']) await button(page, `Remove ${name}`).click();
  await field(page).press('Enter');
  await page.getByText('It is sent when the upload is done.').waitFor();
  await audit(page, 'composer-waiting');
  await refuse(page, 'slow.txt');
  await button(page, 'Try again').click();
  await finish(page, 'slow.txt');
  assert.deepEqual((await payloads(channel, 1))[0].files.map(({ id }) => id), ['7', 'slow.txt']);
});

test('a new message leads from an old one to the latest', async () => {
  const channel = await site.room('Long', 'ann');
  const first = await site.say(channel, 'ben', 'Number 0.');
  await site.sayMany(channel, 79, (i) => ({ text: `Number ${i + 1}.` }));
  const page = await site.render('ann', 'room', { channel, message: first });
  await message(page, 'Number 0.').waitFor();
  await say(page, 'Mine');
  await message(page, 'Number 79.').waitFor();
  await page.locator('.st-message[data-status=sent]', { hasText: 'Mine' }).waitFor();
});

test('an unfinished edit survives another room, scrolling and a reload, but not a sign-out', async () => {
  const [, channel] = [await site.room('Other', 'eve'), await site.room('Edits', 'eve')];
  await site.sayMany(channel, 150, (i) => ({ text: `Number ${i}.` }));
  await site.say(channel, 'eve', '', { payload: { text: 'At ten', order: 9 } });
  const page = await site.render('eve', 'chat');
  const isKept = () => until(() => editor(page).inputValue(), (text) => text === 'At noon', 'the edit');
  await act(message(page, 'At ten'), 'Edit');
  await editor(page).fill('At noon');
  for (const room of [/Other/, /Edits/]) await entry(page, room).click();
  await isKept();
  await field(page).focus();
  await until(async () => {
    await page.getByRole('log').evaluate((log) => { log.scrollTop -= 1500; });
    return editor(page).count();
  }, (count) => count === 0, 'the row to leave the document');
  await button(page, 'Latest messages').click();
  await isKept();
  assert.equal(await editor(page).evaluate((element) => element.matches(':focus')), false);
  await page.reload();
  await isKept();
  await editor(page).press('Enter');
  await until(async () => (await payloads(channel, 1)).at(-1), ({ text, order }) => text === 'At noon' && order === 9, 'the edit');
  await gone(editor(page));

  await act(message(page, 'At noon'), 'Edit');
  await editor(page).fill('Private');
  await attach(page, 'private.txt');
  await say(page, 'Private, too');
  await page.evaluate(() => globalThis.starling.close());
  assert.deepEqual(await logged(page, 1), ['aborted private.txt']);
  assert.doesNotMatch(await storage(page) + await page.content(), /private/i);
});

test('nobody can write before a slow first token, which brings the stored draft back', async () => {
  const [page] = await open('room');
  await field(page).fill('A long draft');
  const asked = new Promise((resolve) => page.route('**/token', resolve, { times: 1 }));
  await page.reload();
  const route = await asked;
  await page.locator('.starling-composer').getByText('Loading…').waitFor();
  assert.equal(await field(page).count(), 0);
  await route.continue();
  await until(() => field(page).inputValue(), (text) => text === 'A long draft', 'the draft');
});

for (const scene of ['chat', 'room']) {
  test(`a ${scene} says that nobody is signed in, and does not seem to load`, async () => {
    const [page] = await open(scene);
    await field(page).waitFor();
    await page.route('**/token', (route) => route.fulfill({ body: '' }));
    await page.reload();
    await page.getByText('Sign in to chat.').first().waitFor();
    assert.equal(await page.locator('.st-skeleton').count(), 0);
  });
}

for (const [device, options] of [['a computer', {}], ['a phone', PHONE]]) {
  test(`after the Back button, ${device} fills in no earlier text, also not for the next member`, async () => {
    const channel = await site.room('Shared', 'max', 'ned');
    const page = await site.open('max', 'room', { channel }, options);
    await joined(page);
    await field(page).fill('Secret');
    // Android's keyboards would suggest no words.
    if (options.isMobile) assert.equal(await field(page).getAttribute('autocomplete'), null);
    for (const [member, draft] of [['max', 'Secret'], ['ned', '']]) {
      await page.goto(`${site.origin}/page.css`);
      await site.signIn(page, member);
      await page.goBack();
      await joined(page);
      assert.equal(await field(page).inputValue(), draft);
    }
  });
}

test('a draft is shown and stored once there is a token, although no gateway answers', async () => {
  const [page] = await open('room', {}, 'open');
  await joined(page);
  await field(page).fill('Before');
  await page.addInitScript(() => { globalThis.WebSocket = class extends EventTarget { close() {} }; });
  await page.clock.install();
  await page.clock.pauseAt(Date.now() + 60_000);
  await page.reload();
  // Preact's effects need frames, but the attempt to connect must not time out.
  for (let frames = 0; frames < 50 && !await page.evaluate('document.querySelector("textarea")?.value'); frames++) await page.clock.runFor(16);
  await until(() => field(page).inputValue(), (text) => text === 'Before', 'the draft');
  await field(page).fill('After');
  assert.match(await storage(page), /After/);
});

test('a chat stays in its room when a client that had given up connects as the same member', async () => {
  const [latest] = [await site.room('Latest', 'kim'), await site.room('Chosen', 'kim')];
  await site.say(latest, 'ben', 'News');
  const page = await site.render('kim', 'chat');
  await entry(page, /Chosen/).click();
  await field(page).fill('Unfinished');
  await joined(page);
  await site.backend.disconnect('kim');
  await button(page.locator('.starling-composer'), 'Try again').click();
  await until(() => field(page).inputValue(), (text) => text === 'Unfinished', 'the draft');

  await joined(page);
  await site.backend.disconnect('kim');
  await site.backend.setMembership(latest, 'lou', {});
  await site.signIn(page, 'lou');
  await button(page.locator('.starling-composer'), 'Try again').click();
  await message(page, 'News').waitFor();
});

test('a draft stays stored while a client that had given up gets no token, until a reload or a sign-out', async () => {
  const page = await site.render('pam', 'room', { channel: await site.room('Ended', 'pam') });
  await field(page).fill('Unfinished');
  async function loseSession() {
    await joined(page);
    await page.route('**/token', (route) => route.abort());
    await site.backend.disconnect('pam');
    await button(page.locator('.starling-composer'), 'Try again').click();
    await page.locator('.starling-composer').getByText('Loading…').waitFor();
  }
  await loseSession();
  await page.unroute('**/token');
  await page.reload();
  await until(() => field(page).inputValue(), (text) => text === 'Unfinished', 'the draft');
  await loseSession();
  await page.evaluate('starling.close()');
  assert.doesNotMatch(await storage(page), /Unfinished/);
  page.problems = page.problems.filter((text) => !text.startsWith('Failed to load resource'));
});

test('a sign-out erases the draft of a client that has given up', async () => {
  const page = await site.render('quin', 'room', { channel: await site.room('Ended', 'quin') });
  await joined(page);
  await field(page).fill('Secret');
  await site.backend.disconnect('quin');
  await button(page.locator('.starling-composer'), 'Try again').waitFor();
  await page.evaluate('starling.close()');
  assert.doesNotMatch(await storage(page), /Secret/);
});

test('two clients of a page keep their own drafts, and a new client gets nothing of the previous one', async () => {
  const channel = await site.room('Shared', 'hal', 'ida', 'joe');
  const prepare = (page) => page.exposeFunction('tokenOf', (sub) => signToken(process.env.TOKEN_SECRET, { sub }));
  const page = await site.render('hal', 'clients', { channel }, { prepare });
  const drafts = (...expected) => until(
    () => field(page).evaluateAll((all) => all.map(({ value }) => value)), (all) => `${all}` === `${expected}`, 'the drafts');
  async function show(...members) {
    await until(() => page.evaluate(() => 'show' in globalThis), Boolean, 'the script');
    await page.evaluate((all) => globalThis.show(...all), members);
  }
  await show('hal', 'ida');
  await field(page).first().fill('By Hal');
  await field(page).last().fill('By Ida');
  await attach(page, 'hal.txt');
  await until(() => storage(page), (all) => /By Hal/.test(all) && /By Ida/.test(all), 'the storage');
  await page.reload();
  await show('hal', 'ida');
  await drafts('By Hal', 'By Ida');
  await show('joe', 'ida');
  await until(() => storage(page), (all) => !/Hal|hal\.txt/.test(all), 'the storage');
  await drafts('', 'By Ida');
  assert.equal(await page.getByText('hal.txt').count(), 0);
});

test('a draft and an upload outlast a client that gives up, if the same member returns', async () => {
  const [page, channel] = await open('room');
  await joined(page);
  await attach(page, 'contract.txt');
  await say(page, 'The contract');
  await field(page).fill('Unfinished');
  await site.backend.disconnect('ann');
  await button(page.locator('.starling-composer'), 'Try again').click();
  await until(() => field(page).inputValue(), (text) => text === 'Unfinished', 'the draft');
  await finish(page, 'contract.txt');
  await button(message(page, 'The contract'), 'Try again').click();
  assert.deepEqual((await payloads(channel, 1)).map(({ files }) => files[0].id), ['contract.txt']);

  await site.backend.disconnect('ann');
  await site.backend.setMembership(channel, 'ben', {});
  await site.signIn(page, 'ben');
  await button(page.locator('.starling-composer'), 'Try again').click();
  await page.waitForFunction(() => globalThis.starling.status.memberId === 'ben');
  assert.deepEqual([await field(page).inputValue(), (await storage(page)).includes('Unfinished')], ['', false]);
});

test("cancelling the file chooser does not reach the app's dialog, and a refused reaction is forgotten", async () => {
  const [page, channel] = await open('room', {}, 'open');
  await site.say(channel, 'ben', 'Hello');
  await act(message(page, 'Hello'), 'React');
  const hasBubbled = await page.locator('input[type=file]').evaluate((input) => {
    let heard = false;
    document.addEventListener('cancel', () => { heard = true; });
    input.dispatchEvent(new Event('cancel', { bubbles: true }));
    return heard;
  });
  assert.equal(hasBubbled, false);
  await page.context().setOffline(true);
  await page.getByText('You are offline').waitFor();
  await button(page, '🎉').click();
  await until(() => storage(page), (all) => all.includes('🎉'), 'the reaction');
  await site.backend.setMembership(channel, 'ann', { role: 'silenced' });
  await page.context().setOffline(false);
  await until(() => storage(page), (all) => !all.includes('🎉'), 'an empty storage');
});

test("an app's upload gets a video without its location, unless it keeps that", async () => {
  for (const keepLocation of [false, true]) {
    const page = await site.render('val', 'room', { channel: await site.room('Places', 'val'), keepLocation });
    await joined(page);
    await page.locator('input[type=file]').setInputFiles({ name: 'a.mp4', buffer: taggedMovie(), mimeType: 'video/mp4' });
    const text = await until(() => page.evaluate(() => globalThis.uploads['a.mp4']?.file.text()), Boolean, 'the upload');
    assert.equal(text.includes(SECRET), keepLocation);
  }
});
