// The marks in search results.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { excerptOf, hasAll, matchesIn, partsOf } from '../dist/found/words.js';

const show = (parts) => parts.map((part, i) => (i % 2 ? `[${part}]` : part)).join('');
const marked = (text, query, options) => show(excerptOf(partsOf(text, matchesIn(text, query, options))));

test('the words that a gateway finds are marked, and no others', () => {
  for (const [query, expected] of [
    ['zurich CAFE', '[Café] in [Zürich]'], ['march invoi', 'Two [invoi]ces for [March], no reinvoice'],
    ['invoi march', 'invoices [March]es'], ['in', '[in] inn'], ['q3.pdf', 'Report_[Q3].[pdf]'],
    ['strasse', '[Straße] [STRAẞE]'], ['resume', '[Re\u0301sume\u0301]'], ['οδός', '[ΟΔΟΣ]'], ['istanbul', '[İstanbul] [ıstanbul]'],
    ['lodz oeuvre', '[Łódź] [Œuvre]'], ['file', '[ﬁle] [ＦＩＬＥ] [fi\u00adle]'], ['اهلا', '[أَهْلاً]'], ['שלום', '[שָׁלוֹם]'],
    ['发票', '请把[发票]发给我'], ['pdf 会議', '明日の[会議PDF]'], ['が', 'か[か\u3099]'], ['ガス', '[ｶﾞｽ]'], ['ทำ', 'มีประชุม[ทำ]งาน'],
    ['회의', '내일 [회의]가'], ['회', `[${'회'.normalize('NFD')}]`], ['(.*) 🎉', 'a (.*) 🎉'], ['𠮷', '🎉[𠮷]野家'],
  ]) assert.equal(marked(expected.replace(/[[\]]/g, ''), query), expected);
});

test('a title matches beginnings of any length, but needs all words', () => {
  assert.equal(marked('Launch plan', 'l p', { isTitle: true }), '[L]aunch [p]lan');
  for (const query of ['launch party', '?']) assert.ok(!hasAll(matchesIn('Launch plan', query, { isTitle: true })));
});

test('an excerpt begins at a word shortly before the first match, and is short', () => {
  assert.match(marked(`${'before '.repeat(99)}needle${' after'.repeat(99)}`, 'needle'), /^…(before ){3}\[needle\][ a-z]{200,240}…$/);
  assert.match(marked(`${'𠮷'.repeat(99)}发票`, '发票'), /^…𠮷{24}\[发票\]$/u);
});

test('any text keeps all its characters, and finds itself', () => {
  const letters = [...'aB ß.İé\u0301\u00ad发ｶﾞทำ회🎉𠮷ﬁ½\\(\0', '\ud800'];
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
