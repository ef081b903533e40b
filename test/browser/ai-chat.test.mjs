// The chat in examples/ai-chat, with its backend and gateways, as `make ai-chat` starts them.

import assert from 'node:assert/strict';
import { after, afterEach, before, describe, test } from 'node:test';
import { PATIENCE_MS, launch, newPage, screenshot, until } from './lib/browser.mjs';
import { lowContrast, sticksOut } from './lib/layout.mjs';
import { HOST } from './lib/page.mjs';
import { Program } from './lib/program.mjs';

const ORIGIN = `http://${HOST}:3000`;
const PHONE = { viewport: { width: 360, height: 700 }, isMobile: true, hasTouch: true, deviceScaleFactor: 2 };
const ESSAY = /^Starlings fly .* like a wave\. 🐦\n\nThis answer .* keeps the text that it had\.$/s;

describe('the AI chat', { skip: !process.env.AI_CHAT_PATH && 'needs Node 22' }, () => {
  let browser, program;
  let seen = 0;
  const pages = [];

  before(async () => {
    program = new Program('node', ['start.mjs'], {
      cwd: new URL('../../examples/ai-chat/', import.meta.url),
      env: { ...process.env, HOST, PATH: process.env.AI_CHAT_PATH, AI_GATEWAY_API_KEY: '' },
    });
    browser = await launch();
    await until(() => program.output, (text) => text.includes(ORIGIN), 'the backend', 4 * PATIENCE_MS);
  });
  after(async () => {
    await browser?.close();
    assert.deepEqual(await program?.stop(), { code: 0, signal: null }, program?.output);
  });
  afterEach(async () => {
    seen = program.output.length;
    const problems = pages.flatMap((page) => page.problems);
    for (const page of pages.splice(0)) await page.context().close();
    assert.deepEqual(problems, [], 'the browser reported problems');
  });

  /** Signs in with a new browser, by keyboard. */
  async function signIn(name, url = ORIGIN, options = {}) {
    const page = await newPage(browser, options);
    pages.push(page);
    await page.goto(url);
    await page.getByLabel('Name').pressSequentially(name);
    await page.keyboard.press('Tab');
    await page.keyboard.type('a long password\n');
    await page.locator('header [role="status"]', { hasText: 'gateway' }).waitFor();
    return page;
  }

  const press = (page, name) => page.getByRole('button', { name, exact: true }).click();
  const text = async (page) => (await page.locator('.assistant .text').allTextContents()).join('|');
  const reaches = (page, words) => until(() => text(page), (shown) => shown.includes(words), words);
  const settles = (page, status = 'ready') => page.locator(`[data-status="${status}"]`).waitFor();
  /** Counts a text in what the example has printed during this test. */
  const printed = (line) => program.output.slice(seen).split(line).length - 1;
  const pidOf = (name) => Number([...program.output.matchAll(new RegExp(`${name} started, pid (\\d+)`, 'g'))].at(-1)[1]);

  async function checkLayout(page, name) {
    await screenshot(page, `ai-chat-${name}`);
    assert.deepEqual(await sticksOut(page), [], name);
    assert.deepEqual(await page.evaluate(lowContrast), [], name);
  }

  test('an answer survives a reload, another chat and a killed gateway, and is the same in a second browser', async () => {
    const page = await signIn('ann');
    const phone = await signIn('ann', page.url(), { ...PHONE, colorScheme: 'dark' });
    await checkLayout(phone, 'welcome');
    await page.keyboard.type('<b>Why</b>?\n');
    await reaches(page, 'Starlings');
    process.kill(pidOf(await page.locator('header [role="status"]').textContent()), 'SIGKILL');
    await page.reload();
    await reaches(page, 'thousands');
    await page.getByRole('link', { name: 'New chat' }).click();
    await page.locator('.welcome').waitFor();
    await press(page, 'Chats');
    await checkLayout(page, 'list');
    await page.getByRole('link', { name: '<b>Why</b>?' }).click();
    for (const on of [page, phone]) {
      await reaches(on, 'that it had.');
      await settles(on);
      assert.match(await text(on), ESSAY);
    }
    assert.equal(await text(page), await text(phone));
    assert.equal(printed('model called'), 1);
    await checkLayout(phone, 'phone');
  });

  test('a second browser stops an answer, and regenerates it', async () => {
    const page = await signIn('bob');
    const other = await signIn('bob', page.url());
    await page.getByLabel('Message').pressSequentially('A long one\n');
    await reaches(other, 'Starlings');
    await press(other, 'Stop');
    for (const on of [page, other]) await on.getByText('Stopped').waitFor();
    await until(() => printed(': stopped'), Boolean, 'the backend to learn of it');
    await until(async () => await text(page) === await text(other), Boolean, 'the same text');

    await press(other, 'Regenerate');
    await settles(page, 'streaming');
    await page.getByLabel('Message').press('Escape');
    await until(() => printed(': stopped'), (count) => count === 2, 'the second stop');
    for (const on of [page, other]) {
      await settles(on);
      assert.equal(await on.locator('article').count(), 2);
    }
    assert.equal(printed('model called'), 2);
  });

  test('each tool runs once, with reloads and a second browser', async () => {
    const page = await signIn('cat');
    const phone = await signIn('cat', page.url(), PHONE);
    const runs = [];
    for (const on of [page, phone]) {
      await on.exposeFunction('ran', () => runs.push(on === page ? 'asker' : 'other'));
      await on.addInitScript(() => { Date.prototype.toLocaleTimeString = () => (void window.ran(), 'noon'); });
      await on.reload();
    }
    await press(page, 'What time is it?');
    await reaches(page, 'Let');
    await page.reload();
    for (const on of [page, phone]) await reaches(on, 'Let me ask your browser.|It is noon where you are.');
    await settles(page);

    await page.getByLabel('Message').pressSequentially('Email me\n');
    await page.getByRole('button', { name: 'Approve' }).waitFor();
    await page.reload();
    await page.getByRole('button', { name: 'Approve' }).waitFor();
    await checkLayout(page, 'desktop');
    await checkLayout(phone, 'approval');
    await press(phone, 'Approve');
    for (const on of [page, phone]) await reaches(on, 'The email is on its way.');
    await phone.reload();

    await press(page, 'Regenerate');
    await press(page, 'Deny');
    for (const on of [page, phone]) await reaches(on, 'you are.|I need your approval for that.|All right, I have not done that.');
    assert.deepEqual([runs, printed('email ('), printed('model called')], [['asker'], 1, 6]);
  });

  test('the answer of a killed backend keeps its text, and the chat goes on', async () => {
    const page = await signIn('dan', ORIGIN, { colorScheme: 'dark' });
    await page.getByLabel('Message').pressSequentially('A long one\n');
    await reaches(page, 'Starlings fly');
    process.kill(pidOf('backend'), 'SIGKILL');
    await settles(page, 'error');
    await page.getByText('Interrupted', { exact: true }).waitFor();
    assert.match(await text(page), /^Starlings fly/);
    await checkLayout(page, 'lost');
    await until(() => printed('backend started'), Boolean, 'the next backend');
    await page.getByLabel('Message').pressSequentially('And the time?\n');
    await reaches(page, 'where you are.');
    await settles(page);
  });

  test('members only reach their own chats', async () => {
    const page = await signIn('eve');
    await press(page, 'Email me about starlings');
    await page.getByRole('button', { name: 'Approve' }).waitFor();
    const other = await signIn('fay', page.url());
    await other.locator('.welcome').waitFor();
    const owner = await (await page.request.get(`${ORIGIN}/api/session`)).json();
    const token = await (await other.request.get(`${ORIGIN}/api/token`)).json();
    for (const channel of [`ai:${owner}:${page.url().split('#')[1]}`, `chats:${owner}`]) {
      const response = await fetch(`http://${HOST}:8080/v1/events?channel=${channel}&presence=none`, {
        headers: { authorization: `Bearer ${token}` },
      });
      let events = '';
      for await (const chunk of response.body) if (/forbidden|joined/.test(events += Buffer.from(chunk))) break;
      assert.match(events, /forbidden/);
    }
    assert.equal((await fetch(`${ORIGIN}/api/chat`, { method: 'POST' })).status, 401);
    for (const data of [{}, { id: 'a:b' }, { id: 'a', messages: [1], turn: { message: 1, after: null, request: 'r', key: 'r' } }]) {
      assert.equal((await other.request.post(`${ORIGIN}/api/chat`, { data })).status(), 400);
    }
  });
});
