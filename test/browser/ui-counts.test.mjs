// The components count the reactions and readers of crowds.

import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { until } from './lib/browser.mjs';
import { Site } from './lib/ui-site.mjs';
import { button, joined, message, say } from './lib/ui-steps.mjs';

let site;
before(async () => { site = await Site.start({ scenes: 'counts' }); });
after(() => site?.stop());
afterEach(async () => assert.deepEqual(await site.clear(), [], 'the browser reported problems'));

const times = (count, make) => Array.from({ length: count }, (_, i) => make(i));
const fans = (count) => times(count, (i) => `fan-${String(i).padStart(4, '0')}`);
const asked = (page) => page.evaluate(() => globalThis.asked.size);

/** Publishes the same event about a message for each of some members. */
async function react(channel, about, members, text, type = 'reaction') {
  for (let i = 0; i < members.length; i += 100) {
    await site.backend.publishBatch(members.slice(i, i + 100).map((from) => ({ channel, about, type, from, payload: { text } })));
  }
}

async function each(members, action) {
  for (let i = 0; i < members.length; i += 25) await Promise.all(members.slice(i, i + 25).map(action));
}

/** Opens a room. `sent` returns the payloads of the page's requests of one type, and `received` has its frames. */
async function open(scene, channel) {
  const [frames, received] = [[], []];
  const prepare = (page) => page.on('websocket', (socket) => {
    socket.on('framesent', ({ payload }) => frames.push(JSON.parse(payload)));
    socket.on('framereceived', ({ payload }) => received.push(JSON.parse(payload)));
  });
  const page = await site.render('ada', scene, { channel }, { prepare });
  return { page, received, sent: (wanted) => frames.filter(({ type }) => type === wanted).map(({ payload }) => payload) };
}

async function latest(channel, text) {
  const last = async () => (await site.backend.history(channel)).messages.at(-1);
  return (await until(last, (one) => one?.payload.text === text, 'the message')).mid;
}

test('a message counts up to 1,000 reactions, and neither floods nor replies push earlier ones out', async () => {
  const channel = await site.room('All', 'ada');
  const [popular, viral, vote, discussed] = [
    await site.say(channel, 'ben', 'Popular'), await site.say(channel, 'ben', 'Viral'),
    await site.say(channel, 'ben', 'Vote'), await site.say(channel, 'ben', 'Discussed'),
  ];
  await react(channel, popular, ['ada', ...fans(149)], '👍');
  await react(channel, viral, fans(1_200), '🎉');
  for (const about of [vote, discussed]) await react(channel, about, fans(5), '👍');
  await react(channel, vote, times(300, () => 'milo'), '👎');
  await react(channel, discussed, fans(120), 'Indeed', 'message');

  const { page } = await open('named', channel);
  for (const [text, name] of [['Viral', '🎉 1000'], ['Vote', '👍 5'], ['Vote', '👎 1'], ['Discussed', '👍 5'], ['Discussed', '120 replies']]) {
    await button(message(page, text), name).waitFor();
  }
  const likes = (count, pressed) => message(page, 'Popular').getByRole('button', { name: `👍 ${count}`, exact: true, pressed });
  await likes(150, true).click();
  await likes(149, false).waitFor();
  await react(channel, popular, ['cy'], '👍');
  await likes(150, false).waitFor();
  await until(() => likes(150).getAttribute('title'), (title) => /^FAN-0000, FAN-0001, FAN-0002,? and 147 others$/.test(title), 'the names');
  assert.ok(await asked(page) < 50, 'the app is asked about a few people');
});

test('earlier reactions are only loaded for a message that lacks some, once it is in view', async () => {
  const channel = await site.room('All', 'ada');
  const popular = await site.say(channel, 'ben', 'Popular');
  await react(channel, popular, fans(150), '👍');
  await site.sayMany(channel, 30, (i) => ({ from: i % 2 ? 'ben' : 'cy', text: `Line ${i}` }));
  await react(channel, await site.say(channel, 'ben', 'Ordinary'), fans(5), '👍');
  const { page, sent } = await open('room', channel);
  await button(message(page, 'Ordinary'), '👍 5').waitFor();
  await say(page, 'Hello');
  await latest(channel, 'Hello');
  const loads = () => sent('history').filter(({ about, related }) => about && about !== 'notices' && related === undefined);
  assert.deepEqual(loads(), []);
  await until(async () => {
    await page.getByRole('log').evaluate((log) => { log.scrollTop -= log.scrollHeight; });
    return button(message(page, 'Popular'), '👍 150').count();
  }, Boolean, 'all reactions');
  assert.deepEqual(loads().map(({ about }) => about), [popular]);
});

test('"Seen by" counts the readers of a room of 300, also while over 100 are present', async () => {
  const members = fans(299);
  const channel = await site.room('All', 'ada');
  await site.backend.addMemberships(members.map((member) => ({ channel, member })));
  const mid = await site.say(channel, 'ada', 'News');
  await each(members.slice(40, -1), (member) => site.backend.markRead(member, channel, mid));
  const { page } = await open('named', channel);
  await page.getByText(/^Seen by FAN-0040, FAN-0041, FAN-0042,? and 255 others$/).waitFor();
  await site.backend.markRead(members.at(-1), channel, mid);
  await page.getByText(/^Seen by .* 256 others$/).waitFor();
  assert.ok(await asked(page) < 20, 'the app is asked about a few people');

  await each(members.slice(0, 110), (member) => site.join(member, channel, { presence: 'none' }));
  await page.getByText('111 here').waitFor();
  await say(page, 'More news');
  await site.backend.markRead(members.at(-1), channel, await latest(channel, 'More news'));
  await page.getByText('Seen by FAN-0298').waitFor();
});

test('a room of over 500 has no "Seen by", and loads its members only once', async () => {
  const members = fans(500);
  const channel = await site.room('All', 'ada');
  await site.backend.addMemberships(members.map((member) => ({ channel, member })));
  await site.backend.markRead(members[0], channel, await site.say(channel, 'ada', 'News'));
  const { page, sent, received } = await open('room', channel);
  await joined(page);
  // The gateway may announce the additions above only now, which makes the page ask again until it has an answer.
  const answers = () => received.filter(({ payload }) => payload?.memberships).length;
  await until(answers, (count) => count > 0 && count === sent('memberships').length, 'the members');
  await say(page, 'Hello');
  const mid = await latest(channel, 'Hello');
  const ben = await site.join(members[0], channel);
  await page.getByText('2 here').waitFor();
  const requests = sent('memberships').length;
  const announced = new Promise((resume) => ben.on('starling:memberships', resume));
  await site.backend.addMembership(channel, 'late');
  await Promise.all([announced, ben.markRead(mid)]);
  await ben.publish('reaction', { text: '👍' }, { about: mid });
  await button(page, '👍 1').waitFor();
  assert.equal(await page.getByText('Seen by').count(), 0);
  assert.equal(sent('memberships').length, requests, 'later changes cause no request');
  assert.deepEqual(sent('memberships').filter(({ cursor }) => cursor), [], 'no further page is loaded');
});
