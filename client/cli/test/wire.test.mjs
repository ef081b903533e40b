// Fuzzes the code that reads the messages of the database's clients.

import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { mapStatements } from '../dist/database/sql.js';
import { Statements } from '../dist/database/statements.js';
import { frame, messagesOf, split } from '../dist/database/wire.js';

const SESSION = [
  frame('-', '\0\x03\0\0user\0postgres\0\0').subarray(1), frame('p', 'secret\0'), frame('P', 's1\0SELECT 1\0\0\0'),
  frame('B', '\0s1\0\0\0\0\0\0\0'), frame('D', 'Ss1\0'), frame('S'), frame('Q', 'DEALLOCATE s1\0'), frame('X'),
];

function randomNumbers() {
  let seed = 1;
  return (n) => (seed = seed * 48271 % 2147483647) % n;
}

test('messages can arrive in any pieces, and damaged ones yield nothing without the password', async () => {
  const random = randomNumbers();
  for (let round = 0; round < 2000; round += 1) {
    const input = Buffer.concat(SESSION);
    for (let n = round % 4; n > 0; n -= 1) input[random(input.length)] = random(256);
    const pieces = [];
    for (let at = 0; at < input.length; at += pieces.at(-1).length) pieces.push(input.subarray(at, at + 1 + random(30)));
    const types = [];
    try {
      for await (const { type, bytes } of messagesOf(Object.assign(Readable.from(pieces), { write() {} }), 'secret')) {
        types.push(type);
        const result = new Statements('1:').rewrite(type, bytes);
        if (type !== 'startup') assert.equal(split(result).reduce((sum, message) => sum + 1 + message.readInt32BE(1), 0), result.length);
      }
    } catch (error) {
      assert.match(error.message, /^a message must have/);
    }
    if (round % 4 === 0) assert.equal(types.join(), 'startup,P,B,D,S,Q');
    if (!input.includes('secret')) assert.deepEqual(types, []);
  }
});

test('any SQL keeps its text, and statements are only found outside of strings and comments', () => {
  const random = randomNumbers();
  const hidden = ["'a;'';'", "E'\\';'", '"a;"";"', '$$;$a$;$$', '$a$;$$;$a$', '/*;/*;*/;*/', '--;\n', 'a$$', '$1', 'caf\xc3\xa0'];
  for (let round = 0; round < 2000; round += 1) {
    const statements = Array.from({ length: 1 + random(4) }, () => Array.from({ length: random(5) }, () => hidden[random(hidden.length)]).join(' '));
    const found = [];
    mapStatements(statements.join(';'), (statement) => found.push(statement));
    assert.deepEqual(found, statements);

    const damaged = statements.join(';').replace(/[^]/g, (character) => random(8) ? character : '');
    assert.equal(mapStatements(damaged, (statement, outline) => statement.length === outline.length ? statement : '?'), damaged);
  }
});
