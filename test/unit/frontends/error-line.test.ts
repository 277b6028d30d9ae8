import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FlockstepError } from '../../../src/base/errors/errors.ts';
import { errorLine } from '../../../src/frontends/terminal/output.ts';

test('an error line adds a period only if the message has no final punctuation', () => {
  const lineOf = (message: string) => errorLine(new FlockstepError('E_DIRECTORY', message));
  assert.equal(lineOf('out is missing'), 'flockstep: out is missing. [E_DIRECTORY]');
  assert.equal(lineOf('out is missing.'), 'flockstep: out is missing. [E_DIRECTORY]');
  assert.equal(lineOf('is out mounted?'), 'flockstep: is out mounted? [E_DIRECTORY]');
});
