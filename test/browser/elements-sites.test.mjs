// The custom elements on ordinary sites: beside other libraries' bars, dialogs, shortcuts and uploads.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { build } from 'esbuild';
import { OUT, until } from './lib/browser.mjs';
import { hasValue, useApp } from './lib/elements-site.mjs';
import { ROOT } from './lib/ui-site.mjs';
import { button, drop, entry, field, gone, joined, message } from './lib/ui-steps.mjs';

const app = useApp();
const CHAT = '<starling-chat token-url="/token"></starling-chat>';
const BOOTSTRAP = '<link rel="stylesheet" href="/bootstrap.css"><script src="/bootstrap.js"></script>';
const modal = (body) => `<button data-bs-toggle="modal" data-bs-target="#modal">Open</button>
  <div id="modal" class="modal" tabindex="-1"><div class="modal-dialog modal-xl"><div class="modal-content">
  <button data-bs-dismiss="modal">Done</button>${body}</div></div></div>`;
const unread = async (member, channel) => (await app.site.backend.unread(member, [channel])).unread[channel] ?? 0;
const isRead = (member, channel) => until(() => unread(member, channel), (count) => count === 0, 'the unread messages');
const isFocused = (locator) => locator.evaluate((node) => node.matches(':focus'));
const isOnTop = (locator) => locator.evaluate((node) => {
  const { x, y, width, height } = node.getBoundingClientRect();
  return node.contains(node.getRootNode().elementFromPoint(x + width / 2, y + height / 2));
});

test("a popup lies above Bootstrap's bars, and below its modal", async () => {
  const { member } = await app.member();
  const bars = ['sticky-top', 'fixed-bottom'].map((name) => `<div class="navbar ${name}" style="height: 99px"></div>`);
  const body = `<starling-popup token-url="/token"></starling-popup>${bars.join('')}${modal('')}`;
  const page = await app.open(member, body, { head: `${BOOTSTRAP}<style>h1 { display: none }</style>` });
  await button(page, 'Open the chat').click();
  await entry(page, 'Launch').click();
  for (const name of ['Back to the rooms', 'Close the chat']) assert.ok(await isOnTop(button(page, name)), name);
  await button(page, 'Open').click();
  await button(page, 'Done').waitFor();
  assert.equal(await isOnTop(field(page)), false);
});

test("messages stay unread behind Bootstrap's modal, but not beside a banner that only claims to be one", async () => {
  const { member, channel } = await app.member();
  const banner = '<div role="dialog" aria-modal="true" class="fixed-bottom">We use cookies.</div>';
  const page = await app.open(member, modal('') + CHAT + banner, { head: BOOTSTRAP });
  await field(page).click();
  await isRead(member, channel);
  await button(page, 'Open').click();
  await button(page, 'Done').waitFor();
  await app.site.say(channel, 'ben', 'Behind');
  await message(page, 'Behind').waitFor();
  // The client reports what was read every two seconds.
  await page.waitForTimeout(2500);
  assert.equal(await unread(member, channel), 1);
  await button(page, 'Done').click();
  await isRead(member, channel);
});

const DIALOGS = {
  "Bootstrap's modal": () => [modal(`${CHAT}<span tabindex="0"></span>`), BOOTSTRAP],
  'focus-trap': () => [
    `<button onclick="box.hidden = false; trap.activate()">Open</button>
    <div id="box" hidden><button>Done</button>${CHAT}</div><button>Outside</button>
    <script>
      const trap = focusTrap.createFocusTrap('#box', {
        tabbableOptions: { getShadowRoot: true }, onDeactivate: () => { box.hidden = true; },
      });
    </script>`,
    '<script src="/tabbable.js"></script><script src="/focus-trap.js"></script>',
  ],
  async "Radix's dialog"() {
    await build({
      entryPoints: [`${ROOT}test/browser/elements/radix.jsx`], outfile: `${OUT}elements/radix.js`, bundle: true,
      jsx: 'automatic', nodePaths: [`${ROOT}test/browser/ui/node_modules`],
    });
    return ['<div id="app"></div><button>Outside</button>', '<script type="module" src="/radix.js"></script>'];
  },
};
for (const [name, make] of Object.entries(DIALOGS)) {
  test(`in ${name}, the keyboard reaches the chat from both sides, and leaves it`, async () => {
    const [{ member, channel }, [body, head]] = [await app.member(), await make()];
    const page = await app.open(member, body, { head });
    await button(page, 'Open').click();
    await joined(page);
    await button(page, 'Done').focus();
    for (const key of ['Tab', 'Shift+Tab']) {
      for (const stop of [field(page), button(page, 'Done')]) {
        await until(() => page.keyboard.press(key).then(() => isFocused(stop)), Boolean, `${key} to ${stop}`);
      }
    }
    await isRead(member, channel);
    await field(page).press('Escape');
    await gone(field(page));
  });
}

test("the page's shortcuts leave those for editing to the composer, and keep the others", async () => {
  const page = await app.open((await app.member()).member, CHAT);
  await page.evaluate(() => document.addEventListener('keydown', (event) => {
    if (!event.ctrlKey || /^(Control|Shift)$/.test(event.key) || event.target.matches('input, textarea')) return;
    event.preventDefault();
    (globalThis.taken ??= []).push(event.code);
  }));
  await field(page).pressSequentially('Hello');
  for (const key of ['Control+a', 'Delete']) await page.keyboard.press(key);
  await hasValue(field(page), '');
  await page.keyboard.press('Control+z');
  await hasValue(field(page), 'Hello');
  for (const key of ['Control+Shift+Z', 'Control+ArrowLeft', 'Control+k']) await page.keyboard.press(key);
  await field(page).dispatchEvent('keydown', { key: 'я', code: 'KeyZ', ctrlKey: true });
  assert.deepEqual(await page.evaluate('taken'), ['KeyK']);
});

test('a file that is dropped on the chat does not reach the page', async () => {
  const page = await app.open((await app.member()).member, CHAT);
  await button(page, 'Attach files').waitFor();
  await page.evaluate(() => {
    for (const type of ['dragenter', 'dragover', 'drop']) {
      document.addEventListener(type, (event) => {
        event.preventDefault();
        (globalThis.seen ??= new Set()).add(`${type} ${event.target.localName}`);
      });
    }
  });
  for (const target of [entry(page, 'Launch'), page.getByRole('log'), page.locator('h1')]) {
    await drop(target, `${ROOT}docs/images/ui-room.png`);
  }
  await button(page, 'Remove ui-room.png').waitFor();
  assert.deepEqual(await page.evaluate('[...seen]'), ['dragenter h1', 'dragover h1', 'drop h1']);
});

test('configure and signOut apply if the script is loaded under two addresses', async () => {
  const page = await app.open((await app.member()).member, CHAT, { script: `${app.script}?ver=6.8` });
  await joined(page);
  await page.evaluate(async (script) => (await import(script)).configure({ labels: { send: 'Post' } }), app.script);
  await button(page, 'Post').waitFor();
  assert.equal(page.sockets.length, 1);
  await app.call(page, 'signOut');
  await page.getByText('Sign in to chat.').waitFor();
});
