// Blocking in the components.

import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { until } from './lib/browser.mjs';
import { Site } from './lib/ui-site.mjs';
import { act, audit, button, entry, field, gone, joined, message, say } from './lib/ui-steps.mjs';

let site;
before(async () => {
  site = await Site.start({ manifest: 'features.yaml' });
});
after(() => site?.stop());
afterEach(async () => assert.deepEqual(await site.clear(), [], 'the browser reported problems'));

const blocksOf = async (member) => (await site.backend.blocks(member)).blocks.map((block) => block.member);

test("a group folds a blocked person's messages and typing, until the list unblocks them", async () => {
  const channel = await site.room('Launch', 'ann', 'ben', 'cy');
  const rude = await site.say(channel, 'ben', 'Rude');
  await site.say(channel, 'ben', 'Ruder');
  const calm = await site.say(channel, 'cy', 'Calm down', { payload: { text: 'Calm down', quote: rude } });
  for (const from of ['ben', 'cy']) await site.say(channel, from, '👎', { type: 'reaction', about: calm });
  const page = await site.render('ann', 'chat', {});
  await entry(page, 'Launch').click();
  await joined(page);
  await button(page, '👎 2').waitFor();
  await act(message(page, 'Ruder'), 'Block Ben');
  await audit(page, 'block-question');
  await button(page.getByRole('alertdialog'), 'Block').click();
  await message(page, '2 blocked messages').waitFor();
  await page.locator('.st-pane :focus').waitFor();
  await message(page, 'Calm down').getByText('Blocked message').waitFor();
  await button(page, '👎 1').waitFor();

  const [ben, cy] = [await site.join('ben', channel), await site.join('cy', channel)];
  await site.say(channel, 'ben', 'Rudest');
  await entry(page, 'Launch').getByText('Blocked message').waitFor();
  ben.typing.start();
  await until(() => cy.typing.members.includes('ben'), Boolean, 'his typing');
  cy.typing.start();
  await page.getByText('Cy is typing').waitFor();
  assert.equal(await page.getByText(/Rude/).count(), 0);
  await audit(page, 'blocked');
  await button(message(page, '2 blocked messages'), 'Show').click();
  await message(page, 'Ruder').waitFor();
  await gone(message(page, 'Rudest'));

  await button(page, 'Blocked people').click();
  await audit(page, 'blocks');
  await button(page, 'Unblock Ben').click();
  await page.getByText('Nobody is blocked.').waitFor();
  await page.keyboard.press('Escape');
  await message(page, 'Rudest').waitFor();
  assert.deepEqual(await blocksOf('ann'), []);
});

test('in a room of two, neither writes, and both keep the history and delete their own', async () => {
  const channel = await site.room('Pair', 'dan', 'ed');
  await site.say(channel, 'ed', 'Sell it to me');
  const [dan, ed] = [await site.render('dan', 'room', { channel }), await site.render('ed', 'room', { channel })];
  await ed.getByText('2 here').waitFor();
  await button(dan, 'Settings').click();
  await button(dan, 'Block Ed').click();
  for (const page of [dan, ed]) {
    await page.getByText("You can't write in this room.").or(page.getByPlaceholder("You can't write")).waitFor();
    await page.getByText('1 here').waitFor();
    await message(page, 'Sell it to me').waitFor();
  }
  assert.equal(await ed.getByText(/block/i).count(), 0);
  await act(message(ed, 'Sell it to me'), 'Delete');
  await button(ed.getByRole('alertdialog'), 'Delete').click();
  await message(dan, 'This message was deleted.').waitFor();

  await button(dan, 'Settings').click();
  await button(dan, 'Unblock Ed').click();
  await ed.getByText('2 here').waitFor();
  await field(ed).click();
  await say(ed, 'Sorry');
  await message(dan, 'Sorry').waitFor();
});

test('a room without the rule neither folds nor offers a block', async () => {
  await site.backend.block('flo', 'ben');
  await site.backend.addMemberships(['flo', 'cy'].map((member) => ({ channel: 'chat:plain-blocks', member })));
  await site.say('chat:plain-blocks', 'ben', 'Allowed');
  await site.say('chat:plain-blocks', 'cy', 'Fine');
  const plain = await site.render('flo', 'room', { channel: 'chat:plain-blocks' });
  await message(plain, 'Allowed').waitFor();
  await message(plain, 'Fine').focus();
  await button(plain, 'React').first().waitFor();
  assert.equal(await plain.getByRole('button', { name: /Block/ }).count(), 0);
  await site.say('chat:plain-blocks', 'ben', 'In the list');
  await entry(await site.render('flo', 'chat', {}), 'In the list').waitFor();
});

test('the place of an erased message names neither its author nor the app', async () => {
  const channel = await site.room('Leaving', 'jo', 'leaver');
  await site.say(channel, 'leaver', 'Bye');
  const page = await site.render('jo', 'room', { channel });
  await message(page, 'Bye').getByText('Leaver').waitFor();
  await site.backend.deleteMember('leaver');
  const place = message(page, 'This message was deleted.');
  await place.getByText('Someone').waitFor();
  assert.doesNotMatch(await place.textContent(), /Leaver|App/);
});

test('what a blocked person has written in a group stays folded when only the two remain', async () => {
  const channel = await site.room('Shrinks', 'gil', 'ben', 'cy');
  await site.say(channel, 'ben', 'Earlier');
  await site.backend.block('gil', 'ben');
  const [{ since }] = (await site.backend.blocks('gil')).blocks;
  await until(Date.now, (now) => now > since, 'a later time');
  await site.say(channel, 'ben', 'Rude');
  await site.backend.removeMembership(channel, 'cy');
  const page = await site.render('gil', 'room', { channel });
  await message(page, 'Earlier').waitFor();
  await message(page, 'Blocked message').waitFor();
});

/** Keeps the page's requests for its blocks from the gateway, and returns a function that passes them on. */
async function withholdBlocks(page) {
  const { promise, resolve } = Promise.withResolvers();
  await page.routeWebSocket(/\/ws/, (socket) => {
    const server = socket.connectToServer();
    socket.onMessage(async (text) => {
      if (JSON.parse(text).type === 'blocks') await promise;
      server.send(text);
    });
  });
  return resolve;
}

/** Runs in the page, which then never stops waiting for its blocks, and notes whether it has ever shown "Rude". */
function watchPatiently() {
  const usual = setTimeout;
  globalThis.setTimeout = (run, ms, ...rest) => usual(run, ms === 3_000 ? 600_000 : ms, ...rest);
  globalThis.wasRude = false;
  const look = () => (globalThis.wasRude ||= Boolean(document.body?.textContent.includes('Rude')));
  new MutationObserver(look).observe(document, { subtree: true, childList: true, characterData: true });
}

test("a blocked person's message never shows before the list of blocks arrives", async () => {
  const channel = await site.room('Slow', 'hal', 'ben', 'cy');
  await site.say(channel, 'cy', 'Fine');
  await site.say(channel, 'ben', 'Rude');
  await site.backend.block('hal', 'ben');
  let release;
  const prepare = async (page) => {
    release = await withholdBlocks(page);
    await page.addInitScript(watchPatiently);
  };
  const page = await site.open('hal', 'chat', { offlineAs: 'hal' }, { prepare });
  await entry(page, 'Slow').click();
  await joined(page);
  release();
  await message(page, 'Fine').waitFor();
  await message(page, 'Blocked message').waitFor();
  assert.equal(await page.evaluate('wasRude'), false);
});

test('messages show after all if the list of blocks does not arrive', async () => {
  const channel = await site.room('Stuck', 'ivy', 'cy');
  await site.say(channel, 'cy', 'Fine');
  await message(await site.render('ivy', 'room', { channel }, { prepare: withholdBlocks }), 'Fine').waitFor();
});
