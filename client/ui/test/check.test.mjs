// What `checkMessage` accepts from a member.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ODD } from '../../../test/browser/lib/people.mjs';
import { checkMessage, filesOf } from '../dist/check.js';

const FILE = { id: 'chart.png', name: 'Chart.png', size: 84_000, type: 'image/png' };

test('the check refuses all that the components never send', () => {
  const text = '@Ann';
  for (const check of [
    ...ODD.map((payload) => ({ payload })), { type: 'notice' }, { type: 'offer' }, { store: false }, { about: 'notices' },
    { type: 'reaction', about: 'a' }, { type: 'reaction', payload: { text: '👍' } }, { payload: { text: ' ' } },
    ...[...ODD, { ...FILE, id: '../a' }, { ...FILE, url: 'a' }, { ...FILE, size: -1 }].map((file) => ({ payload: { text, files: [file] } })),
    ...[...ODD, { id: 'ben', name: 'Ben' }].map((mention) => ({ payload: { text, mentions: [mention] } })),
    { payload: { text, files: Array.from({ length: 11 }, () => FILE) } }, { payload: { text, state: 'open', items: [] } },
  ]) {
    const { accept, reason } = checkMessage({ type: 'message', payload: { text }, ...check });
    assert.ok(!accept && reason, JSON.stringify(check).slice(0, 200));
  }
});

test("checkMessage accepts a picture's size and preview, and filesOf drops wrong ones", () => {
  const file = { id: 'a', name: 'a.png', size: 1, type: 'image/png' };
  const messageWith = (fields) => ({ type: 'message', payload: { text: '', files: [{ ...file, ...fields }] } });
  assert.ok(checkMessage(messageWith({ width: 4, height: 3, preview: 'b' })).accept);
  for (const wrong of [{ width: 0 }, { width: '4' }, { height: 1.5 }, { height: 1e9 }, { width: null }, { preview: '../b' }, { preview: 7 }]) {
    assert.deepEqual([checkMessage(messageWith(wrong)).accept, filesOf(messageWith(wrong))], [false, [file]]);
  }
});

test('checkMessage accepts up to 50 ids in notify', () => {
  const accepts = (value, options) => checkMessage({ type: 'message', payload: { text: 'Hi', notify: value } }, options).accept;
  const wrong = ['ann', [7], [{ id: 'ann' }], Array(51).fill('ann'), ['a'.repeat(256)]];
  assert.deepEqual([accepts(Array(50).fill('ann')), ...wrong.map((value) => accepts(value))], [true, ...wrong.map(() => false)]);
  assert.ok(accepts(true, { fields: ['notify'] }), "an app's own field of that name");
  assert.ok(accepts(null), 'as in a message that was imported from SQL');
});
