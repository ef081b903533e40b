// What engines do differently: the focus, live regions, and styles that older ones lack.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout } from 'node:timers/promises';
import { until } from '../lib/browser.mjs';
import { APP, ENTRY, ROW, SIZES, inEngines, named, write } from '../lib/engines.mjs';
import { fill } from '../lib/ui-load.mjs';
import { ROOT } from '../lib/ui-site.mjs';

const ROOMS = {
  React: (tab, channel) => tab.openScene('bare', { channel }),
  elements: (tab, channel) => tab.openPage(`<starling-room token-url="/token" channel="${channel}"></starling-room>`),
};

/** Chats that work offline. Their client is the global `starling`. */
const STORING = {
  React: (tab) => tab.openScene('plain', { offlineAs: tab.member }),
  elements: (tab) => tab.openPage(`<script type="module">
    const { src } = document.querySelector('script[async]');
    // An automated WebKit has no HTTP cache, so its scripts don't take the line that is cut.
    const script = ${tab.engine === 'webkit'} ? '${tab.site.cluster.origin}/starling-ui.js' : src;
    const [{ Starling }, { indexedDBStorage }] = [await import(script), await import(script.replace('.js', '/indexeddb.js'))];
    const getToken = async () => (await fetch('/token')).text();
    const client = new Starling(new URL('ws', src), { member: '${tab.member}', getToken, storage: indexedDBStorage() });
    client.on('error', () => {});
    globalThis.starling = client;
    document.body.append(Object.assign(document.createElement('starling-chat'), { client }));
  </script>`),
};

const stored = () => new Promise((resolve) => {
  indexedDB.open('starling').onsuccess = ({ target: { result: database } }) => {
    const request = database.transaction('items').objectStore('items').getAll();
    request.transaction.oncomplete = () => resolve(request.result.join());
    database.close();
  };
});

inEngines((test) => {
  test('with a storage, a chat starts offline, catches up, and is erased at a sign-out', async (tab) => {
    const channel = await tab.site.room('Team', tab.member, 'ben');
    const [edited, deleted] = [await tab.site.say(channel, tab.member, 'A typo'), await tab.site.say(channel, 'ben', 'A secret')];
    await STORING[APP](tab);
    await tab.sees(ROW, 'A secret');
    await tab.click('textarea');
    await tab.type('Half a thought');
    await until(() => tab.run(stored), (all) => /A typo/.test(all) && /Half a thought/.test(all), 'the storage');
    await tab.setOnline(false);
    await tab.leave();
    await tab.run(() => sessionStorage.clear());
    await tab.site.backend.editMessage(channel, edited, { text: 'Corrected' });
    await tab.site.backend.deleteMessage(channel, deleted);

    await STORING[APP](tab);
    await tab.sees(ENTRY, 'Team');
    await tab.sees('[data-own=true]', 'A typo');
    await tab.until(() => $('textarea')?.value === 'Half a thought');
    await tab.setOnline(true);
    await tab.sees(ROW, 'Corrected');
    await tab.misses(ROW, 'A secret');
    await tab.click('textarea');
    await tab.press('Enter');
    await tab.sees(`${ROW}[data-mid]`, 'Half a thought');
    await until(() => tab.run(stored), (all) => !/A secret|"people"/.test(all), 'the storage');
    await tab.run(() => globalThis.starling.signOut());
    assert.match(await tab.run(stored), /^\d+$/, "only the storage's generation, a time, may stay");
  });

  test('a page that is left while it writes to the storage does not block the next one', async (tab) => {
    const script = `${tab.site.cluster.origin}/starling-ui/indexeddb.js`;
    for (const page of ['first', 'second']) {
      await tab.openPage(`<script type="module">
        const storage = (await import('${script}')).indexedDBStorage('${tab.member}');
        await storage.setItem('page', '${page}');
        addEventListener('pagehide', () => storage.setItem('draft', 'Last words'));
        globalThis.storedPage = await storage.getItem('page');
      </script>`);
      await tab.until((wanted) => globalThis.storedPage === wanted, page);
    }
  });

  async function enter(tab) {
    const channel = await tab.site.room('Team', tab.member, 'ben');
    fill(channel, 30);
    await ROOMS[APP](tab, channel);
    await tab.sees(ROW, 'No. 1:');
    await tab.reaches(ROW, 'No. 30:');
    return channel;
  }

  test('a screen reader hears new messages after reading earlier ones', async (tab) => {
    const channel = await enter(tab);
    await tab.click('textarea');
    await tab.press('Shift+Tab', ...Array(20).fill('ArrowUp'));
    await tab.sees('button', 'Latest messages');
    await tab.run(() => {
      globalThis.heard = [];
      new MutationObserver((changes) => {
        const live = changes.filter(({ target }) => target.closest('[aria-live]')?.getAttribute('aria-live') === 'polite');
        globalThis.heard.push(...live.flatMap(({ addedNodes }) => [...addedNodes].map((node) => node.textContent)));
      }).observe($('.starling-room'), { subtree: true, childList: true });
    });
    await tab.site.say(channel, 'ben', 'Are you **there**?');
    await tab.sees('button', '1 new message');
    assert.deepEqual(await tab.until(() => globalThis.heard[0] && globalThis.heard), ['Ben: Are you there?']);

    await tab.press('Tab');
    await tab.run(() => $('button', '1 new message').focus());
    await tab.press('Enter');
    await tab.until(() => focused() === $('[role=article]', 'Are you there?') && toEnd() < 4);
  });

  test('the focus stays in the chat when its control vanishes', async (tab) => {
    const channel = await enter(tab);
    async function use(...element) {
      await tab.sees(...element);
      await tab.press('Tab'); // The keyboard is in use.
      // The list first leads a keyboard to its last message.
      await tab.until((...what) => ($(...what).focus(), focused() === $(...what)), ...element);
      await tab.press('Enter');
      await tab.misses(...element);
    }
    await tab.attach(`${ROOT}docs/images/dashboard-light.png`);
    await use(named('Remove dashboard-light.png'));
    await tab.until(() => focused() === $('textarea'));

    const mid = await tab.site.say(channel, 'ben', 'Lunch?');
    await tab.site.say(channel, tab.member, '👍', { type: 'reaction', about: mid });
    await use('[part~=reaction]');
    await tab.until(() => focused() === $('[role=article]', 'Lunch?'));

    await tab.click('textarea');
    await tab.site.backend.removeMembership(channel, tab.member);
    await tab.misses('textarea');
    await tab.until(() => $('.starling-room').contains(focused()));
  });

  test('an editor keeps what is typed right after it appears', async (tab) => {
    await enter(tab);
    await write(tab, 'Typo');
    await tab.sees(`${ROW}[data-mid]`, 'Typo');
    await tab.run(() => {
      new MutationObserver((_, observer) => {
        const field = $('.st-editor textarea');
        if (!field) return;
        observer.disconnect();
        field.focus();
        field.select();
        document.execCommand('insertText', false, 'Corrected');
      }).observe($('[role=log]'), { subtree: true, childList: true });
    });
    await tab.press('ArrowUp');
    await tab.sees('.st-editor');
    await tab.type(' at once');
    await tab.press('Enter');
    await tab.sees(ROW, 'Corrected at once (edited)');
  });

  test('a short list follows again after a long edit, unless the reader has scrolled up', async (tab) => {
    const channel = await enter(tab);
    await tab.run(() => { $('.starling-room').style.height = '300px'; }); // as above a phone's keyboard
    for (const scrolls of [false, true]) {
      await write(tab, `Scrolls: ${scrolls}`);
      await tab.reaches(`${ROW}[data-mid]`, `Scrolls: ${scrolls}`);
      await tab.press('ArrowUp');
      await tab.until(() => focused() === $('.st-editor textarea'));
      for (let i = 0; i < 8; i += 1) await tab.press('Shift+Enter', 'x');
      await tab.sees('button', 'Latest messages');
      if (scrolls) await tab.run(() => { $('[role=log]').scrollTop -= 20; });
      await tab.site.say(channel, 'ben', `Meanwhile: ${scrolls}`);
      await tab.sees(ROW, `Meanwhile: ${scrolls}`);
      await tab.sees('button', '1 new message');
      await tab.press('Enter');
      await tab.misses('.st-editor');
      if (!scrolls) await tab.misses('button', '1 new message');
      await tab.site.say(channel, 'ben', `Later: ${scrolls}`);
      await (scrolls ? tab.sees('button', '2 new messages') : tab.reaches(ROW, 'Later: false'));
    }
  });

  test('the list follows after layouts that are never painted', async (tab) => {
    const channel = await enter(tab);
    // Measuring shrinks the rows, or lets the list grow, for a moment.
    for (const selector of ['[role=article]', '.starling-composer']) {
      await tab.run(async (hidden) => {
        const element = $(hidden);
        element.style.display = 'none';
        toEnd();
        element.style.display = '';
        for (let i = 0; i < 3; i += 1) await new Promise(requestAnimationFrame);
      }, selector);
      await tab.site.say(channel, 'ben', `After ${selector}`);
      await tab.reaches(ROW, `After ${selector}`);
      await tab.until(() => toEnd() < 4);
    }
  });

  test("an element starts after the page's slow modules, and before its slow pictures", async (tab) => {
    const channel = await tab.site.room('Team', tab.member, 'ben');
    await tab.site.say(channel, 'ben', 'Hello');
    const server = createServer(async ({ url }, response) => {
      if (url !== '/app.js') return; // The picture never arrives.
      await setTimeout(3_000);
      response.writeHead(200, { 'content-type': 'text/javascript', 'access-control-allow-origin': '*' }).end(`
        document.querySelector('starling-chat').markRead = false;
        addEventListener('starling-shown', ({ detail }) => globalThis.shown = detail.channel);
        addEventListener('starling-unread', ({ detail }) => globalThis.unread = detail.unread);`);
    }).listen(0, '127.0.0.1').unref();
    await once(server, 'listening');
    const slow = `http://127.0.0.1:${server.address().port}`;
    await tab.openFrame(`<starling-chat token-url="/token" channel="${channel}"></starling-chat>
      <script type="module" src="${slow}/app.js"></script><img src="${slow}">`);
    await tab.until((wanted) => frames[0].shown === wanted && frames[0].unread === 1, channel);
    server.close().closeAllConnections();
  });

  test('the chat works without the styles that Safari 16 lacks, and without :has()', async (tab) => {
    const channel = await tab.site.room('Team', tab.member);
    const other = await tab.site.room('Design', tab.member);
    const older = `<script>for (const [owner, name] of [[CSSStyleSheet.prototype, 'replaceSync'], [CSS, 'supports']]) {
      const usual = owner[name];
      owner[name] = function (...texts) {
        return usual.apply(this, texts.map((text) => text.replace(/contain-intrinsic|field-sizing|has(?=\\()/g, 'unknown')));
      };
    }</script>`;
    const chat = '<starling-chat token-url="/token"></starling-chat>';
    for (const [page, height] of [[`<div style="height: 400px">${chat}</div>`, 400], [chat, 640]]) {
      await tab.openPage(older + page, SIZES.phone);
      await tab.reaches(ENTRY, 'Team');
      assert.deepEqual(await tab.run(() => ['starling-chat', '[part~=sidebar]'].map((one) => $(one).offsetHeight)), [height, height]);
    }
    await tab.click('[part~=search]');
    await tab.type('tea');
    await tab.misses(ENTRY);
    await tab.click('[role=search] .st-entry', 'Team');
    await tab.site.say(other, 'ben', 'News');
    await tab.until(() => $('.st-back') && getComputedStyle($('.st-back'), '::after').width === '8px');

    // A text that fits into one line needs two in a narrower field.
    await tab.click('textarea');
    await tab.type('One line, and then two of them');
    await tab.run(() => { $('starling-chat').style.width = '300px'; });
    await tab.until(() => $('textarea').offsetHeight > 50);
    await tab.press('Enter');
    await tab.reaches(`${ROW}[data-mid]`, 'One line');
    assert.equal((await tab.site.backend.history(channel)).messages.length, 1);
  });
});
