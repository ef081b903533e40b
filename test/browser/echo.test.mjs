// The chat in examples/laravel-echo, with Laravel Echo and Pusher's server SDK.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { after, before, test } from 'node:test';
import { launch, newPage, screenshot, until } from './lib/browser.mjs';
import { Cluster } from './lib/cluster.mjs';
import { ODD } from './lib/people.mjs';

const EXAMPLE = 'examples/laravel-echo';

let browser;
let cluster;
let backend;
let origin;

before(async () => {
  browser = await launch();
  cluster = await Cluster.start(['-f', `${EXAMPLE}/cluster.yaml`, '--secrets', `${EXAMPLE}/secrets`]);
  backend = spawn('node', ['server.mjs'], {
    cwd: new URL(`../../${EXAMPLE}`, import.meta.url), stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, PORT: '0', STARLING_ADDRESS: new URL(cluster.origin).host },
  });
  let output = '';
  backend.stdout.on('data', (data) => { output += data; });
  [origin] = await until(() => output.match(/http:\/\/127\.0\.0\.1:\d+/), Boolean, 'the address of the backend');
});
after(async () => {
  backend?.kill();
  await cluster?.stop();
  await browser?.close();
});

test('Laravel Echo: two people chat', async () => {
  const pages = [await newPage(browser), await newPage(browser)];
  const text = (page, id) => page.locator(`#${id}`).textContent();
  const both = /^here: guest-\w+, guest-\w+$/;
  for (const page of pages) await page.goto(origin);
  for (const page of pages) await until(() => text(page, 'people'), (people) => both.test(people), 'both people');

  const [ada, ben] = pages;
  const lines = (page) => page.locator('#log li').allTextContents();
  const say = async (from, to, message) => {
    const n = (await lines(to)).length;
    await from.locator('#text').pressSequentially(message);
    await until(() => text(to, 'typing'), (typing) => typing.endsWith('is typing'), 'the typing indicator');
    await from.locator('#text').press('Enter');
    await until(() => lines(to), (all) => all.length === n + 1 && all.at(-1).endsWith(`: ${message}`), message);
    assert.deepEqual(await lines(from), await lines(to));
  };
  await say(ada, ben, 'hello');
  await say(ben, ada, 'hi');
  await screenshot(ada, 'laravel-echo');

  // No whisper breaks the other page. They are paced for the rate limit.
  await ben.evaluate(async (odd) => {
    const room = window.Pusher.instances[0].channel('presence-chat');
    for (const whisper of [...odd, ...odd.map((user) => ({ user })), { user: '<b>eve</b>' }]) {
      room.trigger('client-typing', whisper);
      await new Promise((resume) => { setTimeout(resume, 110); });
    }
  }, ODD);
  await ada.getByText('<b>eve</b> is typing').waitFor();
  await say(ben, ada, '<i>still here</i>');
  assert.deepEqual(pages.flatMap(({ problems }) => problems), []);
});
