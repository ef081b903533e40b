// Takes the pictures of docs/components.md and the README:
//
//   test/browser/run.sh ui-pictures.mjs

import { readFileSync } from 'node:fs';
import { until } from './lib/browser.mjs';
import { FILES_POLICY, PHONE, ROOT, Site } from './lib/ui-site.mjs';

const AVATARS = { ada: 2, edsger: 4, grace: 5 };
const site = await Site.start({ manifest: 'features.yaml', policy: FILES_POLICY });
const { backend, infoOf } = site;
site.infoOf = (id) => ({ ...infoOf(id), avatar: `/avatars/${AVATARS[id]}.svg` });

/** Opens a scene, and takes its picture once it has these texts. */
async function picture(name, [width, height], scene, props, texts, { member = 'ada', act, ...options } = {}) {
  const page = await site.open(member, scene, props, { ...options, viewport: { width, height }, deviceScaleFactor: 2 });
  await page.locator('#root').evaluate(({ style }) => Object.assign(style, {
    boxSizing: 'border-box', border: '1px solid #8886', borderRadius: '12px', overflow: 'hidden', background: '#fff padding-box',
  }));
  await act?.(page);
  for (const text of texts) await page.getByText(text).last().waitFor();
  await page.waitForFunction(() => [...document.images].every(({ complete }) => complete));
  await page.screenshot({ path: `${ROOT}docs/images/ui-${name}.png`, omitBackground: true, animations: 'disabled' });
  await page.close();
}

try {
  const room = (title) => site.room(title, ...Object.keys(AVATARS));
  const [lunch, bike, design, direct, launch] = [
    await room('Lunch'), await room('Road bike, 56 cm'), await room('Design'), await room('Ada'), await room('Launch'),
  ];
  await backend.setMembership(lunch, 'ada', { muted: true });
  await backend.setMembership(direct, 'ada', { data: { title: 'Grace', avatar: '/avatars/5.svg' } });
  await site.say(lunch, 'edsger', 'Pizza at noon?');
  await site.say(bike, 'ada', 'Is it still available? I could pick it up today.');
  await site.say(bike, 'grace', 'It is! Here is my best price.');
  await backend.publish(bike, { type: 'offer', payload: { price: 420, text: 'An offer of €420' } });
  await backend.markRead('ada', bike);
  await site.say(design, 'edsger', 'I have uploaded them.');
  await site.say(design, 'edsger', '', { payload: { text: '@Ada do you like the new icons?', mentions: [{ id: 'ada', name: 'Ada' }] } });
  await site.say(direct, 'grace', 'Got a minute later?');
  const mid = await site.say(launch, 'ada', 'Hi all! Is the **rollout** done?');
  const done = await site.say(launch, 'grace', 'Yes, and I only had to change this:\n```yaml\nreplicas: 5 # was 3\n```');
  await site.say(launch, 'edsger', '', {
    payload: {
      text: '@Ada here are the numbers.', mentions: [{ id: 'ada', name: 'Ada' }],
      files: [{ id: '1', name: 'Load test.pdf', size: 284_000, type: 'application/pdf' }],
    },
  });
  for (const [from, text] of [['ada', '🎉'], ['edsger', '🎉'], ['edsger', '🚀']]) await site.say(launch, from, text, { type: 'reaction', about: done });
  await site.say(launch, 'grace', 'One gateway at a time, in four minutes.', { about: mid });
  await site.say(launch, 'edsger', 'I was on the train, and did not even notice it 😎', { about: mid });
  for (const member of ['ada', 'grace']) await backend.markRead(member, launch);
  for (const channel of [launch, bike]) await site.join('grace', channel);
  (await site.join('edsger', launch)).typing.start(600_000);

  const texts = ['Seen by', 'is typing'];
  await picture('chat', [1180, 640], 'chat', { place: { channel: launch, thread: mid } }, [...texts, 'on the train']);
  await picture('phone', [360, 640], 'chat', { place: { channel: launch }, theme: 'dark' }, texts, PHONE);
  await picture('room', [480, 440], 'room', { channel: bike, labels: { backend: 'Market' } }, ['€420', 'Road bike']);
  await picture('rooms', [340, 360], 'rooms', { selected: launch }, ['Pizza']);
  await picture('thread', [420, 380], 'thread', { channel: launch, mid }, ['Hi all', 'on the train']);
  await picture('badge', [340, 58], 'badge', {}, ['3']);
  await site.say(direct, 'ada', 'Sure! How about three?');
  await site.say(direct, 'ada', '👍', { type: 'reaction', about: await site.say(direct, 'grace', 'Perfect, see you then.') });
  await picture('bubbles', [480, 440], 'room', { channel: direct, layout: 'bubbles' }, ['Perfect']);
  await picture('popup', [540, 560], 'popup', { channel: direct, layout: 'bubbles', open: true }, ['Perfect']);
  await site.say(launch, 'grace', '', { about: mid, payload: { text: 'Shall we do the same in Tokyo tomorrow?', notify: ['ada'] } });
  await picture('mentions', [340, 330], 'mentions', {}, ['Tokyo', 'Design']);
  await site.say(design, 'grace', 'The launch page needs the new icons, too.');
  await site.say(launch, 'edsger', '', { about: mid, payload: { text: 'For Friday.', files: [{ id: '2', name: 'Launch plan.pdf', size: 9_000, type: '' }] } });
  const client = await site.connect('ada');
  await until(() => client.search('launch'), ({ messages, partial }) => messages.length === 2 && !partial, 'the index');
  await picture('search', [340, 400], 'search', {}, ['For Friday', 'Design'], { act: (page) => page.getByRole('searchbox').fill('launch') });
  await picture('composer', [480, 162], 'composer', { channel: bike }, ['KB'], {
    async act(page) {
      await page.getByRole('textbox').fill('Here is the receipt. Thank you!');
      await page.locator('input').setInputFiles({ name: 'Receipt.pdf', mimeType: 'application/pdf', buffer: Buffer.alloc(48_000) });
    },
  });
  const report = await room('Load test');
  const share = async (from, text, name, bytes, size) => site.say(report, from, '', {
    payload: { text, files: [{ ...await backend.upload(report, bytes, { name, from }), ...size }] },
  });
  const chart = readFileSync(`${ROOT}docs/images/dashboard-light.png`);
  await share('grace', 'All three are ready.', 'Dashboard.png', chart, { width: chart.readUInt32BE(16), height: chart.readUInt32BE(20) });
  await share('ada', 'Thanks! Here is the report.', 'Load test.pdf', Buffer.from('%PDF-'.padEnd(284_000)));
  await backend.markRead('ada', report);
  await picture('files', [480, 600], 'bare', { channel: report }, ['KB'], { act: (page) => page.locator('.st-picture img[src]').waitFor() });
} finally {
  await site.stop();
}
