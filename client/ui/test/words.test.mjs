// The marks in search results.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { excerptOf, hasAll, matchesIn, partsOf } from '../dist/found/words.js';

const show = (parts) => parts.map((part, i) => (i % 2 ? `[${part}]` : part)).join('');
const marked = (text, query) => show(excerptOf(partsOf(text, matchesIn(text, query))));

// Gateways are tested with the same cases. A text without marks is not found.
const cases = JSON.parse(readFileSync(new URL('../../../gateway/words/testdata/cases.json', import.meta.url)));
for (const [promise, list] of Object.entries(cases)) {
  test(`what a gateway finds is marked: ${promise}`, () => {
    for (const [query, expected] of list.flatMap(([query, ...texts]) => texts.map((text) => [query, text]))) {
      const text = expected.replace(/[[\]]/g, '');
      const matches = matchesIn(text, query);
      assert.equal(hasAll(matches), text !== expected, `${query} in ${text}`);
      if (text !== expected) assert.equal(show(partsOf(text, matches)), expected, query);
    }
  });
}

test('an excerpt begins at a word shortly before the first match, and is short', () => {
  assert.match(marked(`${'before '.repeat(99)}needle${' after'.repeat(99)}`, 'needle'), /^…(before ){3}\[needle\][ a-z]{200,240}…$/);
  assert.match(marked(`${'𠮷'.repeat(99)}发票`, '发票'), /^…𠮷{24}\[发票\]$/u);
});

test('any text keeps all its characters, and finds itself', () => {
  const letters = [...'aB ß.12,-+#الבİé\u0301\u00ad发ｶﾞทำ회🎉𠮷ﬁ½\\(\0', '\ud800', '%', '%20', '%C3%BC', '\u200b'];
  let seed = 1;
  const next = (below) => (seed = seed * 48271 % 0x7fffffff) % below;
  const random = (length) => Array.from({ length: next(length) }, () => letters[next(letters.length)]).join('');
  for (let i = 0; i < 3_000; i++) {
    const [text, query] = [random(30), random(4)];
    const parts = partsOf(text, matchesIn(text, query));
    assert.equal(parts.join(''), text);
    assert.ok(parts.every((part, at) => (at % 2 === 0 || part) && (part.isWellFormed() || !text.isWellFormed())), text);
    assert.ok(matchesIn(text, text).every(({ length }) => length > 0), text);
  }
});
