// The dashboard with a fake and a real cluster.

import assert from 'node:assert/strict';
import { after, afterEach, before, beforeEach, test } from 'node:test';
import { launch, newPage, say, screenshot, until } from './lib/browser.mjs';
import { Cluster } from './lib/cluster.mjs';
import { healthy, troubled } from './lib/dashboards.mjs';
import { FakeAdmin, gateway } from './lib/fakeadmin.mjs';
import { lowContrast, sticksOut } from './lib/layout.mjs';

const WIDE = { viewport: { width: 1280, height: 860 } };
const SMALLEST = { viewport: { width: 320, height: 568 }, isMobile: true, hasTouch: true };

let browser;
let fake;
let pages = [];

before(async () => { browser = await launch(); });
after(async () => { await browser?.close(); });
beforeEach(async () => { fake = await FakeAdmin.start(); });
afterEach(async () => {
  // The browser reports failed requests, which several tests cause on purpose.
  const problems = pages.flatMap((page) => page.problems).filter((text) => !/^Failed to load resource/.test(text));
  for (const page of pages.splice(0)) await page.context().close();
  await fake.close();
  assert.deepEqual(problems, [], 'the browser reported problems');
});

async function open({ address = fake.address, hash = '', state = 'live', ...options } = {}) {
  const page = await newPage(browser, { ...WIDE, ...options });
  pages.push(page);
  await page.goto(address + hash);
  await page.locator(`body[data-state="${state}"]`).waitFor();
  if (state === 'live') await page.locator('#channels li, #channels-empty:visible').first().waitFor();
  return page;
}

const text = (page, selector) => page.locator(selector).innerText();
const texts = (page, selector) => page.locator(selector).allInnerTexts();
const focused = (page) => page.evaluate(() => document.activeElement.id || document.activeElement.textContent);

const SCREENS = { laptop: WIDE, phone: SMALLEST };

for (const [name, options] of Object.entries(SCREENS)) {
  test(`a cluster with every kind of problem fits the page and is readable: ${name}`, async () => {
    troubled(fake);
    const page = await open({ ...options, hash: '#channel=lobby' });
    await page.locator('#members li').first().waitFor();
    await screenshot(page, `dashboard-${name}`, { fullPage: true });
    assert.deepEqual(await sticksOut(page), []);
    const fits = await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth);
    assert.ok(fits, 'the page must not scroll horizontally');
    for (const colorScheme of ['light', 'dark']) {
      await page.emulateMedia({ colorScheme });
      assert.deepEqual(await page.evaluate(lowContrast), [], colorScheme);
    }
    if (options.hasTouch) {
      const small = await page.evaluate(() => [...document.querySelectorAll('button, input')]
        .filter((node) => node.checkVisibility() && node.getBoundingClientRect().height < 44)
        .map((node) => node.textContent || node.id));
      assert.deepEqual(small, [], 'controls must be large enough for touch');
    }
  });
}

test('all problems of a cluster are shown', async () => {
  troubled(fake);
  const page = await open({ hash: '#channel=lobby' });
  assert.deepEqual((await texts(page, '.notice')).map((line) => line.replace(/started \d+ s/, 'started N s').replace(/deleted at .*?\. To/, 'deleted at T. To')), [
    'The history rules keep fewer messages\nkeep of "chat:*" is shortened from 8760h to 87h. About 49,003 messages will be deleted at T. '
      + 'To cancel, restore history.rules. To delete them now, run: UPDATE starling.retention SET due = now()',
    'chat-gateway-4 did not respond\nno answer within 2 s',
    'chat-gateway-2 is draining\nreason: new kernel, started N s ago, 1,310 of 4,102 connections left, 2,792 moved',
    'chat-gateway-3 cannot keep messages in the database\n'
      + 'for 3 min: preparing the database: password authentication failed for user "chat" (28P01)',
    'Webhooks to shop.example fail\nfor 2 h: endpoint returned 503 Service Unavailable',
    'Checks by app.example fail on chat-gateway-3\nfor 3 min: no answer within 2s',
  ]);
  assert.equal(await text(page, '#t-gateways'), '2 of 4');
  assert.equal(await text(page, '#t-members'), '9,214');
  assert.equal(await text(page, '#t-stored'), '84,210\nusing 17 of 64 MiB, database 3 min behind');
  assert.equal(await text(page, '#detail-facts'), '2,418 members, 2 typing, 100 messages in the history');
  assert.equal(await text(page, '#links-text'),
    'chat-gateway-4 did not respond; chat-gateway-3 is not connected to chat-gateway-2.');
  assert.equal(await page.locator('#graph .edge.cut').count(), 4);
  const [first, second, third] = await texts(page, '#gateways tr');
  assert.match(first, /chat-gateway-1\s+Ready\s+4,\d+\s+\d+\s+[\d,]+\s+\d\.\d ms\s+3 h\s+v0\.2\.0/);
  assert.match(second, /Draining\s+moving: 1,310 of 4,102 left/);
  assert.match(third, /lacks messages of the history\s+not connected to chat-gateway-2$/m);
  assert.match(await text(page, '#slow'), /Grace Hopper\n206 KiB queued\nfor 8 s · 10\.1\.4\.22 · chat-gateway-1/);
  assert.match(await text(page, '#errors'), /Warning\s+peer does not answer × 4 · chat-gateway-1\npeer=chat-gateway-4/);
  assert.deepEqual((await texts(page, '#members li')).slice(0, 2), ['Grace Hopper\ntyping', 'Мария\ntyping']);
  assert.equal(await text(page, '#members-more'), 'and 2,118 more');
  assert.ok((await texts(page, '#members li')).includes('Mary (member-0)'), 'names from their data');
  assert.ok((await texts(page, '#members li')).includes('<img src=x onerror=alert(1)>'), 'names must stay text');
  assert.match(await page.locator('#c-connections svg').getAttribute('aria-label'),
    /^Connections: 13,\d+, between 1\d,\d+ and 1\d,\d+ in the last ten minutes$/);

  // Neighboring figures, empty bars and the lines of a chart can be told apart.
  const style = (selector, name) => page.locator(selector).first().evaluate((node, key) => getComputedStyle(node)[key], name);
  assert.equal(await style('#t-stored small', 'display'), 'block');
  assert.equal(await style('.load progress', 'backgroundColor'), 'rgba(0, 0, 0, 0)');
  for (const name of ['stroke', 'strokeDasharray']) {
    assert.notEqual(await style('.line.second', name), await style('.line:not(.second)', name), name);
  }
});

test('names from clients and gateways stay text', async () => {
  const attacks = [
    '<img src=x onerror="window.pwned=1">', '"><script>window.pwned=1</script>', "' onmouseover='window.pwned=1",
    '</title></textarea><svg/onload=window.pwned=1>', 'javascript:window.pwned=1',
    '{{constructor.constructor("window.pwned=1")()}}', '${window.pwned=1}', '&lt;b&gt;&#60;',
    '__proto__', 'constructor', 'toString', '\u202Egnp.exe\u202C', '\u2028\u2029', 'a\\b%2e%2e%2f..',
    '\ud83e\udd9c'.repeat(50), '#channel=lobby', '-->', ']]>',
  ];
  healthy(fake);
  fake.overview.actions = true;
  fake.overview.cluster = attacks[0];
  fake.overview.answered = attacks[1];
  attacks.forEach((attack, i) => {
    const one = gateway(i, {
      node: attack, version: attack, ready: false, reason: attack, draining: true, unseen: [attack],
      drain: {
        phase: 'moving', reason: attack, connections: 1, atStart: 2, moved: 1, forced: 0, windowSeconds: 30,
        startedAt: new Date().toISOString(),
      },
      slow: [{ conn: attack, member: attack, address: attack, queuedBytes: 1, behindMs: 1000 }],
      slowTotal: 1, slowCloses: 0,
      errors: [{ at: new Date().toISOString(), level: attack, message: attack, detail: attack, count: 2 }],
    });
    fake.overview.gateways.push(one);
  });
  fake.overview.missing = attacks.map((attack) => ({ node: attack, boot: attack, reason: attack }));
  fake.channels = attacks.map((name) => ({ name, members: 3, typing: 1, connections: 1 }));
  for (const name of attacks) {
    fake.details.set(name, {
      memberCount: attacks.length, members: attacks, typing: [attacks[0]],
      messages: attacks.map((text, n) => ({ mid: `${name}${n}`, type: text, from: text, payload: text, ts: n })),
    });
  }
  const page = await open();
  assert.deepEqual(await texts(page, '#channels .name'), attacks);
  for (const [i, name] of attacks.entries()) {
    await page.locator('#channels button').nth(i).click();
    await until(() => page.locator('#detail-title').textContent(), (title) => title === name, 'the channel');
    await until(() => page.locator('#members li').count(), (n) => n === attacks.length, 'its members');
    assert.deepEqual(await page.locator('#messages small').allTextContents(), attacks.toReversed());
  }
  await page.getByRole('button', { name: /^Disconnect <img/ }).click();
  assert.match(await text(page, '#ask-title'), /<img src=x onerror="window\.pwned=1">/);
  await page.keyboard.press('Escape');
  await page.goto(`${fake.address}#channel=${encodeURIComponent(attacks[1])}`);
  const title = () => page.locator('#detail-title').textContent();
  await until(title, (now) => now === attacks[1], 'the channel in the address');
  assert.deepEqual(await page.evaluate(() => {
    const strange = 'img:not([src="icon.svg"]), iframe, object, body script, [onerror], [onload], [onmouseover]';
    const isScript = (node) => /^javascript:/i.test(node.getAttribute('href') ?? node.getAttribute('src'));
    return {
      pwned: window.pwned, polluted: {}.polluted, strange: document.querySelectorAll(strange).length,
      links: [...document.querySelectorAll('[href], [src]')].filter(isScript).length,
    };
  }), { pwned: undefined, polluted: undefined, strange: 0, links: 0 });
});

test('an empty cluster is explained', async () => {
  const page = await open();
  await screenshot(page, 'dashboard-empty', { fullPage: true });
  assert.equal(await text(page, '#channels-empty'), 'No channels yet. A channel appears when someone joins it.');
  assert.equal(await text(page, '#slow-empty'), 'No slow connections.');
  assert.equal(await text(page, '#errors-empty'), 'None since the gateways started.');
  assert.equal(await text(page, '#links-text'), 'chat-gateway-1 is the only gateway.');
  assert.equal(await page.locator('.chart .none').count(), 3);
  assert.ok(await page.locator('#notices').isHidden());
  assert.ok(await page.locator('#t-stored').isHidden(), 'no channel has history');
});

test('channels can be searched, opened and closed with the keyboard', async () => {
  healthy(fake);
  const page = await open();
  await page.keyboard.press('/');
  assert.equal(await focused(page), 'search');
  await page.keyboard.type('ROOM:1');
  await until(() => texts(page, '#channels .name'), (list) => list.length === 11, 'matching channels');
  assert.equal(await text(page, '#channels-count'), '11');
  await page.keyboard.press('Tab');
  assert.equal(await page.evaluate(() => document.activeElement.querySelector('.name').textContent), 'room:1');
  assert.equal(await page.evaluate(() => getComputedStyle(document.activeElement).outlineStyle), 'solid');
  fake.details.set('room:1', { memberCount: 2, members: ['ann', 'bob'], typing: ['bob'] });
  await page.keyboard.press('Enter');
  await until(() => texts(page, '#members li'), (list) => list.join() === 'bob\ntyping,ann', 'members');
  assert.equal(new URL(page.url()).hash, '#channel=room%3A1');
  fake.details.set('room:1', { memberCount: 1, members: ['ann'], typing: [] });
  await until(() => texts(page, '#members li'), (list) => list.join() === 'ann', 'updated members');
  await page.keyboard.press('Escape');
  await page.locator('#detail-empty').waitFor();
  const inList = () => page.evaluate(() => document.activeElement.closest('#channels') !== null);
  await until(inList, Boolean, 'focus in the list');
  await page.locator('#search').fill('nothing like it');
  await until(() => text(page, '#channels-empty'), (line) => line === 'No channels match “nothing like it”.', 'no match');
  await page.goBack();
  await until(() => text(page, '#detail-title'), (title) => title === 'room:1', 'the channel again');
});

test('a key can be entered, is kept in the tab and can be forgotten', async () => {
  healthy(fake);
  fake.key = 'sk_right';
  const page = await open({ state: 'locked' });
  await screenshot(page, 'dashboard-locked');
  assert.equal(await focused(page), 'key');
  assert.ok(await page.locator('#board').isHidden());
  await page.keyboard.type('with space');
  await page.keyboard.press('Enter');
  await page.getByText('Keys must not contain spaces').waitFor();
  await page.locator('#key').fill('sk_wrong');
  await page.keyboard.press('Enter');
  await page.getByText('The gateway rejected this key.').waitFor();
  await page.locator('#key').fill('sk_right');
  await page.keyboard.press('Enter');
  await page.locator('body[data-state="live"]').waitFor();
  await page.reload();
  await page.locator('body[data-state="live"]').waitFor();
  assert.ok(fake.asked.every((address) => !address.includes('sk_')), 'the key must not be in any address');
  const stored = await page.evaluate(() => [sessionStorage.length, localStorage.length, document.cookie]);
  assert.deepEqual(stored, [1, 0, '']);
  await page.getByRole('button', { name: 'Forget key' }).click();
  await page.locator('body[data-state="locked"]').waitFor();
  assert.equal(await page.evaluate(() => sessionStorage.length), 0);
});

test('missing permissions are explained', async () => {
  fake.refusal = { status: 403, detail: 'this gateway has no API keys' };
  const page = await open({ state: 'stale' });
  await page.getByText('This gateway has no API keys.').waitFor();
  await screenshot(page, 'dashboard-refused');
  assert.deepEqual(await page.evaluate(lowContrast), []);
});

test('draining and disconnecting need a confirmation and are only offered if enabled', async () => {
  healthy(fake);
  const page = await open({ hash: '#channel=lobby' });
  await page.locator('#members li').first().waitFor();
  assert.equal(await page.getByRole('button', { name: /^(Drain|Disconnect)/ }).count(), 0);
  fake.overview.actions = true;
  await page.getByRole('button', { name: 'Drain chat-gateway-2' }).click();
  assert.equal(await text(page, '#ask-title'), 'Drain chat-gateway-2?');
  await screenshot(page, 'dashboard-confirm');
  assert.deepEqual(await page.evaluate(lowContrast), []);
  assert.equal(await focused(page), 'ask-no', 'the default must be to cancel');
  await page.keyboard.press('Enter');
  await page.locator('#ask').waitFor({ state: 'hidden' });
  assert.deepEqual(fake.changes, []);
  await page.getByRole('button', { name: 'Drain chat-gateway-2' }).press('Enter');
  await page.keyboard.press('Tab');
  fake.refusal = { status: 409, detail: 'it is too late' };
  await page.keyboard.press('Enter');
  await page.getByText('it is too late').waitFor();
  fake.refusal = null;
  await page.locator('#ask-yes').click();
  await page.locator('#ask').waitFor({ state: 'hidden' });
  fake.overview.gateways[1].draining = true;
  await page.getByRole('button', { name: 'Cancel drain of chat-gateway-2' }).click();
  await page.locator('#ask-yes').click();
  await page.locator('#ask').waitFor({ state: 'hidden' });
  await page.getByRole('button', { name: 'Disconnect Grace Hopper' }).click();
  await page.locator('#ask-yes').click();
  await page.locator('#ask').waitFor({ state: 'hidden' });
  assert.deepEqual(fake.changes, [
    { method: 'POST', path: '/ui/api/drain', body: { boot: 'boot-2', cancel: false } },
    { method: 'POST', path: '/ui/api/drain', body: { boot: 'boot-2', cancel: true } },
    { method: 'POST', path: '/ui/api/disconnect', body: { member: 'Grace Hopper' } },
  ]);
});

test('a channel shows new messages, and test events can be sent if enabled', async () => {
  healthy(fake);
  const message = (n, more) => ({ mid: `m${n}`, type: 'message', payload: `{"n":${n}}`, ts: Date.now(), ...more });
  const lobby = { memberCount: 1, members: ['ann'], typing: [], messages: [message(1, { from: 'ann' })] };
  fake.details.set('lobby', lobby);
  const page = await open({ hash: '#channel=lobby' });
  const shown = () => texts(page, '#messages .what');
  await until(shown, (list) => list.join() === 'message from ann\n{"n":1}', 'the first message');
  lobby.messages.push(message(2));
  await until(shown, (list) => list.join() === 'message\n{"n":2},message from ann\n{"n":1}', 'the newest message first');
  assert.ok(await page.locator('#send').isHidden());

  fake.overview.actions = true;
  await page.locator('#send').waitFor();
  await page.getByLabel('Payload').fill('{text');
  await page.keyboard.press('Enter');
  await page.getByText('The payload must be JSON').waitFor();
  await page.getByLabel('Payload').fill('{"text": "hi"}');
  await page.getByRole('button', { name: 'Send test event' }).click();
  await page.locator('#send-error').waitFor({ state: 'hidden' });
  assert.deepEqual(fake.changes, [
    { method: 'POST', path: '/ui/api/publish', body: { channel: 'lobby', type: 'message', payload: { text: 'hi' } } },
  ]);
});

test('the theme follows the system until somebody chooses one', async () => {
  const page = await open({ colorScheme: 'dark' });
  const background = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  const dark = await background();
  await page.getByRole('button', { name: 'Dark theme' }).click();
  const light = await background();
  assert.notEqual(light, dark);
  await page.reload();
  assert.equal(await background(), light);
});

test('the dashboard reconnects when its gateway is back', async () => {
  healthy(fake);
  const page = await open();
  const resume = await fake.pause();
  await page.locator('body[data-state="stale"]').waitFor();
  assert.equal(await text(page, '#live'), 'Reconnecting');
  await until(() => text(page, '#live-detail'), (line) => /^last updated \d+ s ago$/.test(line), 'age of what is shown');
  assert.equal(await text(page, '#t-gateways'), '3 of 3', 'what was known stays');
  await screenshot(page, 'dashboard-stale');
  fake.overview.gateways = [gateway(1, { boot: 'another', connections: 7 })];
  await resume();
  await page.locator('body[data-state="live"]').waitFor();
  assert.equal(await text(page, '#t-connections'), '7');
});

test('each gateway of a real cluster shows the whole cluster', async () => {
  const cluster = await Cluster.start();
  try {
    const started = /msg="gateway started".* admin=(\S+)/;
    const admin = await until(() => cluster.output.match(started)?.[1], Boolean, 'admin address');
    const page = await open({ address: `http://${admin}/ui/` });
    await until(() => text(page, '#t-gateways'), (line) => line === '3 of 3', 'three gateways');
    await until(() => text(page, '#links-text'), (line) => line === 'All 3 gateways are connected.', 'links');
    const chat = await newPage(browser);
    pages.push(chat);
    await chat.goto(`${cluster.origin}/#channel=lobby&name=Ada`);
    await until(() => texts(page, '#channels .name'), (list) => list.join() === 'lobby', 'channel');
    await page.locator('#channels button').click();
    await until(() => texts(page, '#members li'), (list) => list.join() === 'Ada', 'member');
    await say(chat, 'Hello from Ada');
    await until(() => text(page, '#messages'), (all) => /from Ada\n.*Hello from Ada/.test(all), 'her message');
    await until(() => text(page, '#c-messages figcaption b'), (line) => /[1-9]/.test(line), 'messages a second');
    await screenshot(page, 'dashboard-real', { fullPage: true });
  } finally {
    await cluster.stop();
  }
});
