// The main paths of the chat in each engine.

import assert from 'node:assert/strict';
import { until } from '../lib/browser.mjs';
import { APP, ENTRY, ROW, SIZES, inEngines, named, write } from '../lib/engines.mjs';
import { fill } from '../lib/ui-load.mjs';
import { ROOT } from '../lib/ui-site.mjs';

/** How each kind of app shows a chat and a popup. */
const APPS = {
  React: {
    chat: (tab, size) => tab.openScene('plain', {}, size),
    popup: (tab, size, channel) => tab.openScene('popup', { channel }, size),
  },
  elements: {
    chat: (tab, size) => tab.openPage('<starling-chat token-url="/token" style="height: 100dvh"></starling-chat>', size),
    popup: (tab, size, channel) => tab.openPage(`<starling-popup token-url="/token" channel="${channel}"></starling-popup>`, size),
  },
};

/** Each path runs on one device, and on the other one with the other kind of app. */
const [FIRST, SECOND] = APP === 'elements' ? ['laptop', 'phone'] : ['phone', 'laptop'];

inEngines((test) => {
  /** Opens a chat with two rooms, and in it the one with 120 messages. */
  async function enter(tab, device) {
    await tab.site.room('Design', tab.member);
    const channel = await tab.site.room('Team', tab.member, 'ben');
    fill(channel, 120);
    const mid = await tab.site.say(channel, 'ben', 'The invoice is ready');
    await APPS[APP].chat(tab, SIZES[device]);
    await tab.click(ENTRY, 'Team');
    await tab.reaches(ROW, 'The invoice is ready');
    return { channel, mid };
  }

  test(`read and scroll, on a ${FIRST}`, async (tab) => {
    const { channel } = await enter(tab, FIRST);
    await isRead(tab, channel);
    for (const number of [90, 60, 30, 1]) {
      await tab.until((text) => {
        $('[role=log]').scrollTop -= 600;
        return Boolean($('[role=article]', text));
      }, `No. ${number}:`);
    }
    await tab.site.say(channel, 'ben', 'Are you there?');
    await tab.click('button', '1 new message');
    await tab.reaches(ROW, 'Are you there?');
    await isRead(tab, channel);
  });

  test(`write, edit and follow, on a ${FIRST}`, async (tab) => {
    const { channel, mid } = await enter(tab, FIRST);
    let count = 0;
    async function follows() {
      count += 1;
      await tab.site.say(channel, 'cai', `Next ${count}.`);
      await tab.reaches(ROW, `Next ${count}.`);
      await tab.until(() => toEnd() < 4);
    }
    await tab.site.backend.editMessage(channel, mid, { text: 'The invoice is paid' });
    await tab.sees(ROW, 'is paid');
    await follows();

    const answer = await tab.site.backend.open(channel, { type: 'message' });
    for (const [i, end] of [' ', '\n\n', ' ', ' :tada:\n\n', ' '].entries()) {
      answer.add(`Part ${i}.${end}`);
      await tab.sees(ROW, `Part ${i}.`);
    }
    await answer.end();
    await follows();

    await tab.click('textarea');
    await tab.type('One');
    await tab.press('Shift+Enter');
    await tab.type('Two');
    await tab.until(() => $('textarea').offsetHeight > 50);
    await follows();
    await tab.press('Enter');
    await tab.reaches(`${ROW}[data-mid]`, 'One\nTwo');

    await tab.press('ArrowUp');
    await tab.type(' and three');
    await tab.press('Enter');
    await tab.reaches(ROW, 'Two and three (edited)');
    await follows();
    await isRead(tab, channel);
  });

  test(`reply in a thread, and search, on a ${SECOND}`, async (tab) => {
    await enter(tab, SECOND);
    await tab.hover(ROW, 'The invoice is ready');
    await tab.click(named('Reply in a thread'));
    await tab.reaches('[part~=thread] [part~=header]', 'Team');
    await write(tab, 'Thanks, Ben', 'Reply');
    await tab.reaches(`[part~=thread] ${ROW}[data-mid]`, 'Thanks, Ben');
    await tab.click(named('Close the thread'));
    await tab.reaches('button', '1 reply');

    const back = () => SECOND === 'phone' && tab.click(named('Back to the rooms'));
    await back();
    const client = await tab.site.connect(tab.member);
    await until(() => client.search('invoice'), ({ messages }) => messages.length > 0, 'the index');
    await tab.click('[part~=search]');
    await tab.type('invoice');
    await tab.misses(ENTRY);
    await tab.click('[role=search] .st-entry', 'is ready');
    await tab.reaches(`${ROW}[data-target=true]`, 'is ready');
    await back();
    await tab.click(named('Clear the search'));
    await tab.reaches(ENTRY, 'Design');
  });

  test(`the popup, on a ${SECOND}`, async (tab) => {
    const channel = await tab.site.room('Help', tab.member, 'ben');
    await tab.site.say(channel, 'ben', 'How can I help?');
    await APPS[APP].popup(tab, SIZES[SECOND], channel);
    await tab.sees(named('1 unread'));
    await tab.click('[part~=launcher]');
    await tab.reaches(ROW, 'How can I help?');
    assert.equal(await tab.run(() => $('[part~=panel]').offsetWidth === innerWidth), SECOND === 'phone');
    await write(tab, 'Hello');
    await tab.reaches(`${ROW}[data-mid]`, 'Hello');
    await tab.type('My order');
    await tab.press('Shift+Enter');
    await tab.type('is late');
    await tab.click(named('Close the chat'));
    await tab.misses('textarea');
    await tab.click('[part~=launcher]');
    await tab.until(() => $('textarea')?.value === 'My order\nis late' && $('textarea').offsetHeight > 50);
  });

  test(`attach, and write offline, on a ${SECOND}`, async (tab) => {
    const { channel } = await enter(tab, SECOND);
    await tab.attach(`${ROOT}docs/images/dashboard-light.png`);
    await tab.sees(named('Remove dashboard-light.png'));
    await write(tab, 'A chart');
    await tab.until(() => $('[data-mid] img.st-image')?.naturalWidth);

    await tab.setOnline(false);
    await tab.sees('[role=status]', 'You are offline');
    await write(tab, 'From the tunnel');
    await tab.until(() => $('[aria-label="Not sent yet"]') && !overlap($('[aria-label="Not sent yet"]'), $('.st-face')));
    await tab.site.say(channel, 'ben', 'Meanwhile');
    await tab.setOnline(true);
    await tab.reaches(`${ROW}[data-mid]`, 'From the tunnel');
    await tab.reaches(ROW, 'Meanwhile');
    const { messages } = await tab.site.backend.history(channel, { limit: 3 });
    assert.deepEqual(messages.map(({ payload }) => payload.text), ['A chart', 'Meanwhile', 'From the tunnel']);
  });
});

function isRead({ site, member }, channel) {
  return until(() => site.backend.unread(member, [channel]), ({ unread }) => !unread[channel], 'the unread messages');
}
