// The chat in examples/ai-chat, with its backend and gateways, as `make ai-chat` starts them.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, afterEach, before, describe, test } from 'node:test';
import { isDeepStrictEqual, promisify } from 'node:util';
import { PATIENCE_MS, launch, newPage, screenshot, until } from './lib/browser.mjs';
import { lowContrast, sticksOut } from './lib/layout.mjs';
import { HOST } from './lib/page.mjs';
import { confirmLikeSafari } from './lib/people.mjs';
import { Program } from './lib/program.mjs';

const EXAMPLE = new URL('../../examples/ai-chat/', import.meta.url);
const ORIGIN = `http://${HOST}:3000`;
const PASSWORD = 'a long password';
const PHONE = { viewport: { width: 360, height: 700 }, isMobile: true, hasTouch: true, deviceScaleFactor: 2 };
const ESSAY = /^Starlings fly .* like a wave\. 🐦\n\nThis answer .* keeps the text that it had\.$/s;

describe('the AI chat', () => {
  let browser, program, Starling, data;
  let seen = 0;
  const pages = [];

  before(async () => {
    data = mkdtempSync(join(tmpdir(), 'starling-ai-'));
    program = new Program('node', ['start.mjs'], {
      cwd: EXAMPLE,
      env: { ...process.env, HOST, DATA: data, AI_GATEWAY_API_KEY: '' },
    });
    ({ Starling } = await import('../../client/js/dist/esm/index.js'));
    browser = await launch();
    await until(() => program.output, (text) => text.includes(ORIGIN), 'the backend', 4 * PATIENCE_MS);
  });
  after(async () => {
    await browser?.close();
    assert.deepEqual(await program?.stop(), { code: 0, signal: null }, program?.output);
    rmSync(data, { recursive: true });
  });
  afterEach(async () => {
    seen = program.output.length;
    // Chromium reports each refused request, which several tests cause on purpose.
    const isRefusal = (problem) => /Failed to load resource.*(40[13]|413|ERR_(INTERNET|CONNECTION))/.test(problem);
    const problems = pages.flatMap((page) => page.problems).filter((problem) => !isRefusal(problem));
    for (const page of pages.splice(0)) await page.context().close();
    assert.deepEqual(problems, [], 'the browser reported problems');
  });

  async function newBrowser(options) {
    const page = await newPage(browser, options);
    pages.push(page);
    return page;
  }

  async function signIn(name, url = ORIGIN, options = {}) {
    const page = await newBrowser(options);
    // The backend waits for its gateways.
    const post = () => page.request.post(`${ORIGIN}/api/session`, { data: { name, password: PASSWORD } });
    await until(async () => (await post()).status(), (status) => status === 200, 'the sign-in');
    await page.goto(url);
    await online(page);
    return page;
  }

  async function ask(page, question) {
    await page.getByLabel('Message').fill(question);
    await page.getByLabel('Message').press('Enter');
  }

  /** Returns all that the gateways have of a page's chat, and of the list of chats, as text. */
  async function stored(page, id = page.url().split('#')[1]) {
    const get = async (path) => (await page.request.get(`${ORIGIN}/api/${path}`)).json();
    const client = new Starling(`ws://${HOST}:8080/ws`, { getToken: () => get('token') });
    const user = await get('session');
    const read = async (name) => {
      await client.channel(name).join({ presence: 'none' });
      return client.channel(name).history();
    };
    const histories = Promise.all([`ai:${user}:${id}`, `chats:${user}`].map(read));
    return JSON.stringify(await histories.finally(() => client.close()));
  }

  const online = (page) => page.locator('header [role="status"][data-phase="online"]').waitFor();
  const questions = (page) => page.locator('.user .text').allTextContents();
  const titles = (page) => page.locator('nav a').allTextContents();
  const becomes = (get, wanted) => until(get, (value) => isDeepStrictEqual(value, wanted), JSON.stringify(wanted));
  const press = (page, name) => page.getByRole('button', { name, exact: true }).click();
  const text = async (page) => (await page.locator('.assistant .text').allTextContents()).join('|');
  const reaches = (page, words) => until(() => text(page), (shown) => shown.includes(words), words);
  const settles = (page, status = 'ready') => page.locator(`[data-status="${status}"]`).waitFor();
  /** Counts a text in what the example has printed during this test. */
  const printed = (line) => program.output.slice(seen).split(line).length - 1;
  const pidOf = (name) => Number([...program.output.matchAll(new RegExp(`${name} started, pid (\\d+)`, 'g'))].at(-1)[1]);

  async function checkLayout(page, name) {
    await screenshot(page, `ai-chat-${name}`);
    assert.deepEqual(await sticksOut(page, 'pre, table'), [], name);
    assert.deepEqual(await page.evaluate(lowContrast), [], name);
  }

  test('an answer survives a reload, another chat and a killed gateway, and is the same in a second browser', async () => {
    const page = await signIn('ann');
    const phone = await signIn('ann', page.url(), { ...PHONE, colorScheme: 'dark' });
    await checkLayout(phone, 'welcome');
    await page.keyboard.type('<b>Why</b>?\n');
    await reaches(page, 'Starlings');
    process.kill(pidOf((await page.locator('header [role="status"]').getAttribute('title')).split(' ').at(-1)), 'SIGKILL');
    await page.reload();
    await reaches(page, 'thousands');
    await page.getByRole('link', { name: 'New chat' }).click();
    await page.locator('.welcome').waitFor();
    await press(phone, 'Chats');
    await checkLayout(phone, 'list');
    await phone.getByRole('link', { name: '<b>Why</b>?' }).click();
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
    for (const on of [page, phone]) {
      // The storage counts the runs, because a call to the test can be lost in a reload.
      await on.addInitScript(() => {
        Date.prototype.toLocaleTimeString = () => {
          localStorage.runs = Number(localStorage.runs ?? 0) + 1;
          return 'noon';
        };
      });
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
    const runs = await Promise.all([page, phone].map((on) => on.evaluate(() => Number(localStorage.runs ?? 0))));
    assert.deepEqual([runs, printed('email ('), printed('model called')], [[1, 0], 1, 6]);
  });

  test('the answer of a killed backend keeps its text, and the chat goes on', async () => {
    const page = await signIn('dan', ORIGIN, { colorScheme: 'dark' });
    await page.getByLabel('Message').pressSequentially('A long one\n');
    await reaches(page, 'Starlings fly');
    process.kill(pidOf('backend'), 'SIGKILL');
    await settles(page, 'error');
    await page.getByText('Interrupted', { exact: true }).waitFor();
    assert.match(await text(page), /^Starlings fly/);
    assert.match(await page.getByRole('alert').textContent(), /^The server stopped in the middle of this answer/);
    await checkLayout(page, 'lost');
    await until(() => printed('backend started'), Boolean, 'the next backend');
    await page.getByLabel('Message').pressSequentially('And the time?\n');
    await reaches(page, 'where you are.');
    await settles(page);
  });

  test('Markdown is tidy while it is written, and can be copied', async () => {
    const page = await signIn('gil');
    const phone = await signIn('gil', page.url(), { ...PHONE, colorScheme: 'dark' });
    await page.evaluate(() => {
      window.versions = new Set();
      new MutationObserver(() => window.versions.add(document.querySelector('.markdown')?.textContent ?? ''))
        .observe(document.body, { subtree: true, childList: true, characterData: true });
    });
    await press(page, 'Show me the code');
    for (const on of [page, phone]) {
      await reaches(on, 'and repeat.');
      await settles(on);
    }
    const versions = await page.evaluate(() => [...window.versions]);
    assert.match(versions.at(-1), /^A flock/);
    assert.deepEqual(versions.filter((version) => /[#*`|[]/.test(version)), []);
    assert.equal(await page.locator('.markdown h2').textContent(), 'A flock in three rules');
    assert.deepEqual(await page.locator('.markdown th').allTextContents(), ['Rule', 'A bird steers', 'Weight']);
    assert.equal(await page.locator('pre .hljs-keyword').first().textContent(), 'function');
    await checkLayout(page, 'markdown');
    await checkLayout(phone, 'markdown-phone');

    const field = page.getByLabel('Message');
    const copies = { 'Copy code': /^function steer.*\n\n.*}\n$/s, 'Copy answer': /^## A flock.*repeat\*\.$/s };
    for (const [label, copied] of Object.entries(copies)) {
      await press(page, label);
      await field.clear();
      await field.press('ControlOrMeta+v');
      assert.match(await field.inputValue(), copied);
    }
    await page.reload();
    assert.match(await field.inputValue(), /^## A flock/, 'the draft stays');
  });

  test('no answer runs a script, loads an address, or hides text', async () => {
    const page = await signIn('hal', ORIGIN, { ...PHONE, bypassCSP: true });
    const requests = [];
    page.on('request', (request) => requests.push(request.url()));
    const asTyped = [
      '<script>window.ran=1</script>', '<img/src=/loaded/onerror=window.ran=1>', '<!--comment-->', '[INFO]: started',
      '[^1]: note', '2*3*4', '42.', '20~25,30~35', '|a|\n|-|\n|1|surplus|', `${'>'.repeat(3_000)}deep`, 'x'.repeat(300),
      '![a'.repeat(200) + '](b)'.repeat(200),
    ];
    const others = [
      `![picture](${ORIGIN}/loaded)`, '[click](javascript:window.ran=1)',
      '1. one\n\n   ```\n   a\n\n   b\n   ```\n\n1. two\n7. seven',
      Array.from({ length: 160 }, () => '-\t**bold**').join('\n'),
      '````md\n```\n\n#\tinner\n```\n````', `|${'wide|'.repeat(20)}\n|${'-|'.repeat(20)}`,
      `\`\`\`\n${'y'.repeat(300)}\n\nEnd`,
    ];
    await ask(page, `Repeat:${[...asTyped, ...others].join('\n\n')}`);
    await reaches(page, 'End');
    await settles(page);
    const shown = await text(page);
    for (const typed of [...asTyped, 'click (javascript:window.ran=1)']) assert.ok(shown.includes(typed), typed);
    const links = await page.locator('.markdown a').evaluateAll((all) => all.map((a) => [a.text, a.href, a.rel]));
    assert.deepEqual(links, [['picture', `${ORIGIN}/loaded`, 'noreferrer']]);
    assert.deepEqual([await page.locator('.markdown ol').count(), await page.locator('li strong').count()], [1, 160]);
    assert.deepEqual(await page.locator('li[value]').evaluateAll((all) => all.map((li) => li.value)), [7]);
    assert.deepEqual((await page.locator('pre').allTextContents()).slice(0, 2), ['a\n\nb\n', '```\n\n#\tinner\n```\n']);
    assert.deepEqual([requests, await page.evaluate(() => window.ran)], [[`${ORIGIN}/api/chat`], undefined]);
    await checkLayout(page, 'odd');
  });

  test('a long answer only parses its end again, and leaves the reader in place', async () => {
    const page = await signIn('ida');
    // Only spaces slow the simulated model down.
    await ask(page, `Repeat:${'**Some**\u00a0words.\n\n'.repeat(200)}${'and on '.repeat(2_000)}`);
    await reaches(page, 'and on');
    await page.locator('.scroller').evaluate((node) => node.scrollBy(0, -1_000));
    // The parser reads a text with charCodeAt.
    await page.evaluate(() => {
      const { charCodeAt } = String.prototype;
      window.parsed = new Set();
      String.prototype.charCodeAt = function (index) {
        window.parsed.add(this.slice(0, 6));
        return charCodeAt.call(this, index);
      };
    });
    const top = async () => Math.round((await page.locator('.markdown p').first().boundingBox()).y);
    const before = await top();
    await reaches(page, 'and on '.repeat(20) + (await text(page)).split('\n').at(-1).trim());
    assert.ok(Math.abs(await top() - before) <= 2, 'the text stays in place');
    const parsed = await page.evaluate(() => ['and on', '**Some'].filter((start) => window.parsed.has(start)));
    assert.deepEqual(parsed, ['and on']);
    await press(page, 'Stop');
  });

  test('an edit replaces what follows on all devices, and a deletion removes every turn', async () => {
    const page = await signIn('joe');
    await ask(page, 'Repeat: kept');
    await reaches(page, 'kept');
    await page.getByRole('link', { name: 'New chat' }).click();
    await page.locator('.welcome').waitFor();
    const phone = await signIn('joe', page.url(), PHONE);
    for (const word of ['secret-1', 'secret-2']) {
      await ask(page, `Repeat: ${word}`);
      await reaches(page, word);
      await settles(page);
    }
    await page.keyboard.press('ArrowUp');
    await checkLayout(page, 'edit');
    await page.keyboard.type('b\n');
    await becomes(() => text(phone), 'secret-1|secret-2b');
    await phone.getByRole('button', { name: 'Edit' }).first().click();
    await phone.getByLabel('Edit the question').fill('A long secret');
    await checkLayout(phone, 'edit-phone');
    await press(phone, 'Save');
    await reaches(page, 'Starlings');
    assert.deepEqual(await questions(page), ['A long secret']);
    await becomes(() => titles(page), ['A long secret', 'Repeat: kept']);

    const id = page.url().split('#')[1];
    assert.match(await stored(page), /secret-2b/);
    await ask(page, 'A secret draft');
    await press(page, 'Delete chat');
    await checkLayout(page, 'delete');
    await press(page, 'Delete');
    for (const on of [page, phone]) {
      await on.locator('.welcome').waitFor();
      await becomes(() => titles(on), ['Repeat: kept']);
    }
    await until(() => printed(': stopped'), Boolean, 'the model to stop');
    assert.doesNotMatch(await stored(page, id), /secret|Starlings/);
    await until(() => page.url(), (url) => !url.includes(id), 'a new chat');
    assert.doesNotMatch(await page.evaluate(() => JSON.stringify(sessionStorage)), /secret/);
  });

  test('the Enter that confirms a word in Safari sends nothing, and a draft belongs to its user', async () => {
    const page = await signIn('quin');
    await page.locator('.welcome button').first().waitFor();
    await page.getByLabel('Message').fill('東京');
    await confirmLikeSafari(page.getByLabel('Message'));
    await page.reload();
    assert.deepEqual([await page.getByLabel('Message').inputValue(), await questions(page)], ['東京', []]);
    await page.request.post(`${ORIGIN}/api/session`, { data: { name: 'rex', password: PASSWORD } });
    await page.reload();
    assert.equal(await page.getByLabel('Message').inputValue(), '');
  });

  test('a chat is listed once, also after its deletion, without reading the other chats', async () => {
    const page = await signIn('sue');
    const url = page.url();
    for (const word of ['one', 'two']) {
      await ask(page, `Repeat: ${word}`);
      await reaches(page, word);
      await settles(page);
    }
    assert.equal((await stored(page)).split('"title"').length - 1, 1);
    await page.request.delete(`${ORIGIN}/api/chat/${url.split('#')[1]}`);
    await page.locator('.welcome').waitFor();
    await ask(page, 'Repeat: again');
    await becomes(() => titles(page), ['Repeat: again']);

    const code = `const [{ backend }, { listChat }] = [await import("./services.ts"), await import("./chats.ts")];
      backend.history = async (_, query) => (console.log(query.about), { messages: [{ payload: "mid" }], next: "more" });
      await listChat("sue", "this", "Why?", false)`;
    const env = { PATH: process.env.PATH, HOST, STARLING_URL: `http://${HOST}:8080`, STARLING_KEY: 'k'.repeat(32), SECRET: '' };
    const args = ['--input-type=module', '--eval', code];
    const { stdout } = await promisify(execFile)('node', args, { cwd: EXAMPLE, env });
    assert.equal(stdout, 'this\n');
  });

  test('a question is sent once the gateways and the backend can be reached, also after a reload', async () => {
    const page = await signIn('kim');
    const waits = () => page.getByText('No connection. This is sent as soon as it is back.').waitFor();
    let [isCutOff, socket] = [false];
    await page.routeWebSocket(/./, (route) => (isCutOff ? route.close() : (socket = route).connectToServer()));
    await page.reload();
    // A question that is asked before the chat has loaded would be shown at once after the reload.
    await page.locator('.welcome button').first().waitFor();
    await online(page);
    isCutOff = true;
    await socket.close();
    await page.getByText('Offline', { exact: true }).waitFor();
    await ask(page, 'Repeat: one');
    await waits();
    await checkLayout(page, 'offline');
    assert.equal(await page.locator('header [role="status"]').textContent(), 'Offline');
    await page.reload();
    await page.getByText('This chat appears once you are online.').waitFor();
    isCutOff = false;
    await page.evaluate(() => dispatchEvent(new Event('online')));
    await reaches(page, 'one');
    await settles(page);

    await page.route('**/api/chat', (route) => route.abort('internetdisconnected'));
    await ask(page, 'Repeat: two');
    await waits();
    await page.getByRole('link', { name: 'New chat' }).click();
    await page.locator('.welcome').waitFor();
    await page.unroute('**/api/chat');
    await until(() => printed('model called'), (count) => count === 2, 'the second question');
    await page.goBack();
    await becomes(() => text(page), 'one|two');
    await settles(page);
    assert.deepEqual([await questions(page), printed('model called')], [['Repeat: one', 'Repeat: two'], 2]);
  });

  test('a reload keeps a waiting approval, and the waiting question of a chat that is not open', async () => {
    const page = await signIn('pam');
    const waits = () => page.getByText('No connection.').waitFor();
    await press(page, 'Email me about starlings');
    await page.getByRole('button', { name: 'Approve' }).waitFor();
    await page.route('**/api/chat', (route) => route.abort('internetdisconnected'));
    await press(page, 'Approve');
    await waits();
    await page.getByRole('link', { name: 'New chat' }).click();
    await page.locator('.welcome').waitFor();
    await ask(page, 'Repeat: later');
    await waits();
    await page.getByRole('link', { name: 'New chat' }).click();
    await page.locator('.welcome').waitFor();
    await page.reload();
    await page.unroute('**/api/chat');
    await page.getByRole('link', { name: 'Repeat: later' }).click();
    await becomes(() => text(page), 'later');
    await page.getByRole('link', { name: 'Email me' }).click();
    await reaches(page, 'The email is on its way.');
    assert.deepEqual([printed('email ('), printed('model called')], [1, 3]);
  });

  test('a reload keeps the result of a tool that is on its way', async () => {
    const page = await signIn('quy');
    const devTools = await page.context().newCDPSession(page);
    await devTools.send('Emulation.setCPUThrottlingRate', { rate: 6 }); // so that renders lag behind the chat
    let requests = 0;
    await page.route('**/api/chat', (route) => (++requests === 2 ? undefined : route.continue()));
    await press(page, 'What time is it?');
    await becomes(() => requests, 2);
    await page.locator('[data-status="submitted"]').waitFor();
    await devTools.send('Emulation.setCPUThrottlingRate', { rate: 1 });
    await page.reload();
    await reaches(page, 'where you are.');
    await settles(page);
    assert.equal(printed('model called'), 2);
  });

  test('a question that waits does not bring a deleted chat back', async () => {
    const page = await signIn('rex');
    await ask(page, 'Repeat: first');
    await reaches(page, 'first');
    await settles(page);
    const held = [];
    await page.route('**/api/chat', (route) => held.push(route), { times: 1 });
    await ask(page, 'Repeat: waiting');
    await becomes(() => held.length, 1);
    await press(page, 'Delete chat');
    await press(page, 'Delete');
    await page.locator('.welcome').waitFor();
    await held[0].abort('internetdisconnected');
    // This one fails later, so its retry comes after any of the deleted chat.
    await page.route('**/api/chat', (route) => route.abort('internetdisconnected'), { times: 1 });
    await ask(page, 'Repeat: next');
    await reaches(page, 'next');
    await settles(page);
    assert.deepEqual([await titles(page), printed('model called')], [['Repeat: next'], 2]);
  });

  test('errors say what has happened, and the chat goes on', async () => {
    const page = await signIn('lou');
    const alert = () => page.getByRole('alert').allTextContents();
    await ask(page, 'Please fail');
    await becomes(alert, ['The assistant could not finish this answer.']);
    await checkLayout(page, 'failed');
    // The route's request is what matters, and the browser would be slow with so much text.
    await page.route('**/api/chat', (route) => {
      const postData = route.request().postData().replaceAll('Too much', 'x'.repeat(600_000));
      return route.continue({ postData });
    }, { times: 1 });
    await ask(page, 'Too much');
    await becomes(alert, ['This is too long. Shorten it, or start a new chat.']);
    await checkLayout(page, 'refused');
    await page.keyboard.press('ArrowUp');
    await page.getByLabel('Edit the question').fill('Repeat: less');
    await press(page, 'Save');
    await reaches(page, 'less');
    assert.deepEqual([await questions(page), await alert()], [['Please fail', 'Repeat: less'], []]);
    await settles(page);
    await page.route('**/api/chat', (route) => route.fulfill({ status: 403, body: '<html>A proxy</html>' }));
    await ask(page, 'Refused');
    await becomes(alert, ['The server has refused this.']);
  });

  test('the model gets the question that is stored, and neither files nor instructions', async () => {
    const page = await signIn('max');
    const question = (words) => ({ id: 'q', role: 'user', parts: [{ type: 'text', text: `Repeat: ${words}` }] });
    const turn = { message: question('stored'), after: null, request: 'r', key: 'r', replaces: [] };
    const data = { id: page.url().split('#')[1], messages: [question('other')], turn };
    const file = { type: 'file', mediaType: 'image/png', url: 'data:image/png;base64,AA==' };
    for (const earlier of [{ id: 'e', role: 'user', parts: [file] }, { ...question('this'), id: 'e', role: 'system' }]) {
      const messages = [earlier, ...data.messages];
      assert.equal((await page.request.post(`${ORIGIN}/api/chat`, { data: { ...data, messages } })).status(), 400);
    }
    await page.request.post(`${ORIGIN}/api/chat`, { data });
    await becomes(() => text(page), 'stored');
  });

  test('signing in asks before it creates an account, and signing out leaves nothing in any tab', async () => {
    const page = await newBrowser();
    async function enter(name, password) {
      await page.getByLabel('Name').fill(name);
      await page.keyboard.press('Tab');
      await page.keyboard.type(`${password}\n`);
    }
    await page.goto(ORIGIN);
    await enter('Ned', PASSWORD);
    await page.getByText('Nobody is called Ned yet.').waitFor();
    await checkLayout(page, 'sign-in');
    await page.keyboard.press('Enter');
    await ask(page, 'Repeat: secret');
    await reaches(page, 'secret');
    await page.getByLabel('Message').fill('A secret draft');
    const tab = await page.context().newPage();
    await tab.goto(page.url());
    await reaches(tab, 'secret');
    await tab.route('**/api/chat', (route) => route.abort('internetdisconnected'));
    await ask(tab, 'An unsent secret');

    await press(page, 'Sign out');
    await tab.getByText('You have signed out in another tab.').waitFor();
    await enter('ned', 'another password');
    await page.getByText('This name is taken, and has another password.').waitFor();
    assert.equal((await page.request.get(`${ORIGIN}/api/token`)).status(), 401);
    await enter('Oda', PASSWORD);
    await press(page, 'Create account');
    for (const on of [page, tab]) {
      await on.locator('.welcome').waitFor();
      const left = await on.evaluate(() => JSON.stringify([sessionStorage, localStorage, document.body.innerHTML]));
      assert.doesNotMatch(left, /secret|Ned/);
    }
    assert.equal(printed('model called'), 1);
  });

  test('a waiting question is not asked as somebody who has signed in meanwhile', async () => {
    const page = await signIn('Pia');
    await page.route('**/api/chat', (route) => route.abort('internetdisconnected'));
    await Promise.all([page.waitForEvent('requestfailed'), ask(page, 'A secret')]);
    await page.request.post(`${ORIGIN}/api/session`, { data: { name: 'Quentin', password: PASSWORD } });
    const [response] = await Promise.all([page.waitForResponse('**/api/chat'), page.unroute('**/api/chat')]);
    assert.equal(response.status(), 401);
    await page.getByText('Quentin').first().waitFor();
    assert.deepEqual([await questions(page), printed('model called')], [[], 0]);
  });

  test('members only reach their own chats', async () => {
    const page = await signIn('eve');
    await press(page, 'Email me about starlings');
    await page.getByRole('button', { name: 'Approve' }).waitFor();
    const other = await signIn('fay', page.url());
    await other.locator('.welcome').waitFor();
    await other.request.delete(`${ORIGIN}/api/chat/${page.url().split('#')[1]}`);
    assert.match(await stored(page), /I need your approval/);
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
