// examples/next, as `next build` makes it, with `starling dev`.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { freePort } from '../../../client/cli/dist/ports.js';
import { Program, Project } from '../../../client/cli/test/lib.mjs';
import { Starling } from '../../../client/js/dist/esm/index.js';
import { files, read, root } from '../../manual/pages.mjs';
import { launch, newPage, screenshot } from '../lib/browser.mjs';

const next = (args, env) => new Program('node_modules/.bin/next', args, {
  cwd: `${root}examples/next`, env: { ...process.env, NEXT_TELEMETRY_DISABLED: '1', SMTP_URL: '', ...env },
});
const message = (window, text) => window.locator('.st-message', { hasText: text });
const press = (window, name) => window.getByRole('button', { name, exact: true }).click();

async function say(window, text) {
  await window.getByText(/\d here/).waitFor(); // the server's HTML has the input before React handles it
  await window.getByLabel('Message', { exact: true }).fill(text);
  await press(window, 'Send');
}

test('the code that concerns Starling has under 150 lines', () => {
  const use = /starling|@\/chat|<\/?(Room|Chat|UnreadBadge|Provider)|announce|openRoom|sessionChanged/i;
  const lines = files('examples/next/*.ts', 'examples/next/*.tsx').flatMap((file) => (
    read(file).trim().split('\n').filter((line) => /\/(chat|starling)\//.test(file) || use.test(line))));
  assert.ok(lines.length > 50 && lines.length < 150, `${lines.length} lines`);
});

test('the marketplace', async (t) => {
  const build = next(['build']);
  assert.equal(await build.ended, 0, build.output);

  const port = await freePort();
  const site = `http://127.0.0.1:${port}`;
  const manifest = read('examples/next/cluster.yaml').replaceAll(':3000', `:${port}`).replace(/^( +)events:/m, '$1unreadAfter: 5s\n$&');
  const project = new Project(t, { 'cluster.yaml': manifest });
  await project.dev();
  const server = next(['start', '--hostname', '127.0.0.1', '--port', `${port}`], project.env);
  t.after(() => server.stop());
  await server.prints(/Ready/);
  const browser = await launch();
  t.after(() => browser.close());

  async function signIn(window, name) {
    await window.goto(`${site}/sign-in`);
    await press(window, name);
    await window.getByRole('heading', { name: 'For sale' }).waitFor();
    return window;
  }
  async function connectAs(window) {
    const token = await (await window.request.get(`${site}/starling/token`)).text();
    const client = new Starling(`${project.env.STARLING_URL}/ws`, { token });
    client.on('error', () => {});
    t.after(() => client.close());
    return client.channel('chat:bike:ben');
  }
  const ann = await signIn(await newPage(browser), 'Ann');
  const ben = await signIn(await newPage(browser), 'Ben');
  const badge = ann.getByRole('navigation', { name: 'Site' }).getByLabel('1 unread');

  await t.test("a question beside a listing reaches the seller's badge, e-mail and inbox", async () => {
    await ben.getByText('City bike').click();
    await press(ben, 'Chat with Ann');
    await say(ben, 'Is it still there?');
    await badge.waitFor();
    await server.prints(/ann@example.com.*1 unread: City bike · Ben.*Is it still there\?/s);
    await ann.getByRole('link', { name: 'Inbox' }).click();
    await ann.getByRole('navigation', { name: 'Rooms' }).getByText('City bike · Ben').click();
    await badge.waitFor({ state: 'hidden' });
    await say(ann, 'Yes, it is');
    await message(ben, 'Yes, it is').waitFor();
  });

  await t.test('only the backend sends offers, and the seller can accept the latest one', async () => {
    const room = await connectAs(ben);
    await room.join();
    await assert.rejects(room.publish('offer', { text: 'Ben offers $1' }), { code: 'rejected' });
    const offer = (window, price) => window.locator('form.offer', { hasText: `Ben offers $${price}` });
    for (const price of ['150', '165']) {
      await ben.reload(); // React resets the form some time after an offer
      await ben.getByLabel('Price').fill(price);
      await press(ben, 'Make an offer');
      await offer(ben, price).waitFor();
    }
    assert.equal(await ben.getByRole('button', { name: 'Accept' }).count(), 0);
    await press(offer(ann, 150), 'Accept');
    await ann.getByText('No longer open').waitFor();
    await screenshot(ann, 'marketplace-inbox');
    await press(offer(ann, 165), 'Accept');
    await ben.getByText('Sold for $165').first().waitFor();
    await screenshot(ben, 'marketplace-listing');
    assert.deepEqual([...ann.problems, ...ben.problems], []);
  });

  await t.test('signing out ends both tabs, and the next person gets nothing of the chat', async () => {
    const second = await ben.context().newPage();
    await second.goto(`${site}/listings/bike`);
    await message(second, 'Yes, it is').waitFor();
    await second.getByLabel('Message', { exact: true }).fill('A private draft');
    await press(ben, 'Sign out Ben');
    for (const tab of [ben, second]) {
      await tab.getByRole('link', { name: 'Sign in' }).waitFor();
      assert.equal(await tab.getByText('Yes, it is').count(), 0);
      assert.doesNotMatch(await tab.evaluate(() => JSON.stringify([localStorage, sessionStorage])), /private draft/);
    }
    assert.equal((await second.request.get(`${site}/starling/token`)).status(), 401);

    await signIn(ben, 'Cleo');
    await second.getByRole('button', { name: 'Sign out Cleo' }).waitFor();
    await assert.rejects((await connectAs(second)).join(), { code: 'forbidden' });
  });
});
