/** Tests which masters can list inputs that come from a pipe. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { RealCorpus } from '../../../src/host/inputs/corpus.ts';
import { parseInputSources } from '../../../src/host/inputs/files/source.ts';
import { temporaryDirectory } from '../../support/fs.ts';

for (const watch of [false, true])
  test(`P-163: a pipe is recognized ${watch ? 'with' : 'without'} --watch, and is consumed after a rejoin`, (t) => {
    const output = temporaryDirectory(t);
    const statesOf = (typed: string): string[] =>
      [false, true].map((skipsPipes) => {
        const options = { input: parseInputSources(typed), watch, skipsPipes };
        return new RealCorpus({ epoch: '', directory: output, output, ...options }).pipeState();
      });
    const pipe = join(temporaryDirectory(t), 'pipe');
    execFileSync('mkfifo', [pipe]);
    assert.deepEqual(statesOf(pipe), ['available', 'consumed']);
    assert.deepEqual(statesOf(temporaryDirectory(t)), ['none', 'none']);
  });
