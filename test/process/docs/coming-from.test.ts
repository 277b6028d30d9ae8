/**
 * Tests the commands in docs/coming-from.md, except for its console blocks, which manual.test.ts
 * runs.
 */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from '../../../src/library/options/parse.ts';
import { setUp } from '../submit-fixture.ts';
import { repository } from '../targets/support.ts';

const page = readFileSync(join(repository, 'docs/coming-from.md'), 'utf8');
const blocks = [...page.matchAll(/^```sh\n([^]*?)```/gm)].map(([, text = '']) => text);
const blockWith = (word: string): string =>
  blocks.find((text) => text.includes(word)) ?? assert.fail(`no block has ${word}`);

test('run accepts every option that the manual lists as a GNU parallel equivalent', () => {
  const cells = [...page.matchAll(/\| `(-[^`]+)` +\|$/gm)];
  assert.ok(cells.length >= 10, 'the table is found');
  for (const [, options = ''] of cells)
    assert.equal(parse(['run', ...options.split(' '), 'true'], {}).kind, 'command');
});

for (const output of ['array', 'script'])
  test(`the manual's example with --output ${output} runs every row on a mock Slurm`, async (context) => {
    const { root, run, call, lines } = setUp(context);
    writeFileSync(join(root, 'params.txt'), '0.1  10\n0.5  20\n');
    writeFileSync(join(root, 'array.sh'), blockWith('#SBATCH'));
    writeFileSync(join(root, 'simulate'), '#!/bin/sh\necho "$1/$2" >>ran\n', { mode: 0o755 });
    run(blockWith(`--output ${output}`).replace('seq 1000', 'seq 2'));
    run('begin-listed 1');
    assert.deepEqual(lines('ran').toSorted(), ['0.1/10', '0.5/20']);
    const { stdout } = await call(`flockstep status ${output}`);
    assert.match(stdout, /^ {2}line +flockstep submit --nodes 4 --time 2h /m);
  });
