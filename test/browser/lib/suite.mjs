// One browser per test file, and a fake gateway for each test. Pages must not report any problem.

import assert from 'node:assert/strict';
import { after, afterEach, before, beforeEach } from 'node:test';
import { address, connected, launch, newPage } from './browser.mjs';
import { FakeGateway } from './fake.mjs';

/** Hooks also run for subtests, which share the pages of their test. In together.mjs, a name begins with its file. */
export const isSubtest = (t) => t.fullName.replace(/^\S+\.mjs > /, '') !== t.name;

/** Call this once per test file. The fields of the returned object are reset for each test. */
export function suite() {
  const it = { browser: null, fake: null, pages: [] };

  before(async () => { it.browser = await launch(); });
  after(async () => { await it.browser?.close(); });
  beforeEach(async (t) => {
    if (!isSubtest(t)) it.fake = await FakeGateway.start();
  });
  afterEach(async (t) => {
    if (isSubtest(t)) return;
    const problems = it.pages.flatMap((page) => page.problems);
    for (const page of it.pages.splice(0)) await page.context().close();
    await it.fake.close();
    assert.deepEqual(problems, [], 'the browser reported problems');
  });

  /** Opens an empty page. */
  it.page = async (options) => {
    const page = await newPage(it.browser, options);
    it.pages.push(page);
    return page;
  };

  /** Opens a page that has joined a channel. Also returns the gateway's side of its connection. */
  it.joined = async ({ name = 'Ada', channel = 'lobby', ...options } = {}) => {
    const page = await it.page(options);
    const n = it.fake.conns.length;
    await page.goto(address(it.fake.origin, { name, channel }));
    await connected(page);
    return { page, conn: it.fake.conns[n] };
  };
  return it;
}
