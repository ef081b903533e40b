// What is typed and attached arrives as it was meant.

import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { SECRET, taggedMovie } from '../../../client/js/test/lib/pictures.mjs';
import { OUT, until } from '../lib/browser.mjs';
import { APP, ROW, SIZES, inEngines, named } from '../lib/engines.mjs';

const ROOMS = {
  React: (tab, channel) => tab.openScene('bare', { channel, theme: 'dark' }, SIZES.phone),
  elements: (tab, channel) => tab.openPage(`<starling-room token-url="/token" channel="${channel}" theme="dark"></starling-room>`, SIZES.phone),
};
const has = (tab, text) => tab.until((wanted) => $('textarea')?.value === wanted, text);
/** WebKitGTK leaves this key to its application. */
const undo = (tab) => (tab.engine === 'webkit' ? tab.run(() => document.execCommand('undo')) : tab.press('Control+z'));
const sent = async (tab, channel) => (await until(
  async () => (await tab.site.backend.history(channel)).messages.find(({ from }) => from === tab.member), Boolean, 'the message')).payload;

inEngines((test) => {
  test('a name and an emoji can be undone, and a draft goes on at its end', async (tab) => {
    const channel = await tab.site.room('Team', tab.member, 'ben', 'meyer');
    await tab.site.say(channel, 'ben', 'Hello');
    await tab.site.say(channel, 'meyer', 'Hi', { info: { name: 'Ben Me\u0301yer ' } });
    await ROOMS[APP](tab, channel);
    await tab.sees(ROW, 'Hi');
    await tab.click('textarea');
    await tab.type('For @me');
    await tab.click('[role=option]');
    await has(tab, 'For @Ben Méyer ');
    await undo(tab);
    await has(tab, 'For @me');

    await tab.run(() => $('textarea').select());
    await tab.click(named('Add an emoji'));
    await tab.click('.st-emoji-grid button', '😃');
    await has(tab, '😃');
    await undo(tab);
    await has(tab, 'For @me');

    await ROOMS[APP](tab, channel);
    await has(tab, 'For @me');
    await tab.run(() => $('textarea').focus());
    await tab.type('y');
    await tab.click('[role=option]');
    await tab.type('and @Ben');
    await tab.sees('[role=option]', 'Ben');
    await tab.press('Enter');
    await has(tab, 'For @Ben Méyer and @Ben ');
    await tab.type('https://x.example/@be');
    await tab.press('Enter');
    const { text, mentions } = await sent(tab, channel);
    assert.deepEqual([text, mentions.map(({ id }) => id)], ['For @Ben Méyer and @Ben https://x.example/@be', ['meyer', 'ben']]);
  });

  test('a video loses its location, and a long name keeps its extension in view', async (tab) => {
    const channel = await tab.site.room('Team', tab.member);
    mkdirSync(`${OUT}engines`, { recursive: true });
    const path = `${OUT}engines/A walk from our house to the lake, and back again in the evening.mp4`;
    writeFileSync(path, taggedMovie());
    await ROOMS.elements(tab, channel);
    await tab.attach(path);
    await tab.until(() => {
      const [name, range] = [$('.st-file-name'), document.createRange()];
      if (name) range.selectNode(name.lastChild);
      return `${range}` === '.mp4' && range.getBoundingClientRect().right <= name.getBoundingClientRect().right + 1;
    });
    await tab.click(named('Send'));
    const bytes = Buffer.from(await tab.site.backend.download(channel, (await sent(tab, channel)).files[0].id));
    assert.deepEqual([bytes.length, bytes.includes(SECRET), bytes.includes('frames')], [taggedMovie().length, false, true]);
  });
});
