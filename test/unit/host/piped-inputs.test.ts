/** Tests which masters can list inputs that come from a pipe. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { RealCorpus } from '../../../src/host/inputs/corpus.ts';
import { parseInputSources } from '../../../src/host/inputs/files/source.ts';
import { temporaryDirectory } from '../../support/fs.ts';

test('P-163: a master lacks the inputs of a pipe that it has consumed, or that another was reading', (t) => {
  const output = temporaryDirectory(t);
  const lacks = (typed: string, skipsPipes: boolean): boolean[] => {
    const input = parseInputSources(typed);
    const corpus = new RealCorpus({ epoch: '', directory: output, output, input, skipsPipes });
    return [false, true].map((isInherited) => corpus.lacksPipedInputs(isInherited));
  };
  const pipe = join(temporaryDirectory(t), 'pipe');
  execFileSync('mkfifo', [pipe]);
  assert.deepEqual(lacks(pipe, false), [false, true]);
  assert.deepEqual(lacks(pipe, true), [true, true]);
  assert.deepEqual(lacks(temporaryDirectory(t), true), [false, false]);
});
