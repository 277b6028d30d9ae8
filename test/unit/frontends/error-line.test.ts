import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ERRORS, FlockstepError, type ErrorDetails } from '../../../src/base/errors/errors.ts';
import { errorLine } from '../../../src/frontends/terminal/output.ts';

test('an error line adds a period only if the message has no final punctuation', () => {
  const lineOf = (message: string) => errorLine(new FlockstepError('E_DIRECTORY', message));
  assert.equal(lineOf('out is missing'), 'flockstep: out is missing. [E_DIRECTORY]');
  assert.equal(lineOf('out is missing.'), 'flockstep: out is missing. [E_DIRECTORY]');
  assert.equal(lineOf('is out mounted?'), 'flockstep: is out mounted? [E_DIRECTORY]');
});

test('an error about a damaged record gets no general advice, which would contradict its own', () => {
  const error = new FlockstepError('E_RECORD', 'invalid JSON; move the file away');
  assert.equal(errorLine(error), 'flockstep: invalid JSON; move the file away. [E_RECORD]');
});

test("an error's own advice replaces or suppresses the general advice of its code", () => {
  const lineOf = (details: ErrorDetails) =>
    errorLine(new FlockstepError('E_IN_USE', 'out is busy', { details }));
  assert.equal(lineOf({}), `flockstep: out is busy. ${ERRORS.E_IN_USE.remedy} [E_IN_USE]`);
  assert.equal(lineOf({ remedy: 'Try later.' }), 'flockstep: out is busy. Try later. [E_IN_USE]');
  assert.equal(lineOf({ remedy: null }), 'flockstep: out is busy. [E_IN_USE]');
});
