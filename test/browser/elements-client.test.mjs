// An app gives the elements its own client, of the latest release. client/js/test/follower.test.mjs has the details.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NEEDS_RELEASE, releasedMinified } from '../../client/js/test/lib/release.mjs';
import { until } from './lib/browser.mjs';
import { connections, emitted, hasValue, useApp } from './lib/elements-site.mjs';
import { field, gone, message, say } from './lib/ui-steps.mjs';

const app = useApp();

/** Runs in the page. Returns all that the app's storage has. */
async function readStorage() {
  const answer = (request) => new Promise((resolve) => { request.onsuccess = () => resolve(request.result); });
  const database = await answer(indexedDB.open('starling'));
  return JSON.stringify(await answer(database.transaction('items').objectStore('items').getAll()));
}

test("the elements follow the release's client: its storage, a change of member, close() and signOut()", NEEDS_RELEASE, async () => {
  const [ann, cy] = [await app.member('Private'), await app.member('Public')];
  const prepare = (page) => page.route('**/released.js', (route) => route.fulfill({ contentType: 'text/javascript', body: releasedMinified() }));
  const page = await app.open(ann.member, '<starling-chat></starling-chat>', { prepare });
  await page.evaluate(async (script) => {
    const { Starling } = await import('/released.js');
    const { indexedDBStorage } = await import(script.replace('.js', '/indexeddb.js'));
    const getToken = async () => (await (await fetch('/token')).text()) || null;
    const own = (globalThis.own = new Starling(new URL('ws', script), { getToken, storage: indexedDBStorage() }));
    await new Promise((resolve) => own.on('status', ({ phase }) => phase === 'online' && resolve()) && own.connect());
    document.querySelector('starling-chat').client = own;
  }, app.script);
  const stores = (text) => until(() => page.evaluate(readStorage), (all) => all.includes(text), text);
  await message(page, 'Private').waitFor();
  await say(page, 'Hello');
  assert.equal((await emitted(page, 'sent')).channel, ann.channel);
  await field(page).fill('Half a thought');
  await stores('Half a thought');

  await app.site.signIn(page, cy.member);
  await page.evaluate('own.connect()');
  await message(page, 'Public').waitFor();
  await hasValue(field(page), '');
  assert.equal(await page.getByText('Private').count(), 0);

  await page.evaluate('own.close()');
  await Promise.all([gone(message(page, 'Public')), connections(page, 0)]);
  await page.evaluate('own.connect()');
  await message(page, 'Public').waitFor();
  await field(page).fill('Secret');
  for (const text of ['Secret', 'Welcome to Public']) await stores(text);

  await page.context().clearCookies();
  await page.evaluate('own.signOut()');
  const left = await page.evaluate(readStorage) + await page.evaluate('JSON.stringify([sessionStorage, localStorage])');
  assert.doesNotMatch(left, /Secret|Public/);
  await Promise.all([gone(message(page, 'Public')), connections(page, 0)]);
});
