// An import and an export, on the built-in database.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project, SLOW } from './lib.mjs';

test('import and export find the gateway of starling dev', SLOW, async (t) => {
  const app = new Project(t, { 'old.csv': 'id,channel,from,at,text\n1,chat:1,ann,2024-03-04 09:30:00+00,Lunch?\n' });
  await app.dev();
  for (const [args, output] of [
    [['import', 'old.csv'], /Imported .* 1 message /],
    [['export', 'backup'], /Exported 1 message/],
    [['import', 'backup'], /Imported .* 0 messages /],
  ]) {
    const program = app.starling(args);
    assert.equal(await program.ended, 0, program.output);
    assert.match(program.output, output);
  }
});
