/**
 * Tests archived jobs of the kinds introduced in release 399451b: a job with "kept" items (finished
 * items reselected in bulk by the ledger's `keep` operation), and a group with a map and a call
 * journal.
 */
import assert from 'node:assert/strict';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { linesIn } from '../support/fs.ts';
import { print, RECENT_ARCHIVES, runMember, unpack } from './support.ts';

const ARCHIVES = ['state-399451b.tgz', 'state-d545acc.tgz', ...RECENT_ARCHIVES];

for (const archive of ARCHIVES)
  test(`finished items from ${archive} stay current and rerun only if their --makes file is deleted`, async (context) => {
    const cwd = unpack(context, archive, 'kept');
    const run = async (...flags: string[]): Promise<unknown[]> => {
      const line = 'run --output out --each-line list --makes made/{}.txt --json';
      const script = 'echo "$1" >>ran; echo "$1" >"made/$1.txt"';
      const report = await print(cwd, line, ...flags, '--', 'sh', '-c', script, 'sh', '{}');
      const { items, published, attempts } = JSON.parse(report) as Record<string, unknown>;
      return [items, published, attempts];
    };
    // Only the `keep` operation records that these items belong to the latest run.
    const current = await print(cwd, 'results out --current --jsonl --columns input,status');
    assert.deepEqual(
      current.trim().split('\n').toSorted(),
      linesIn(join(cwd, 'list'))
        .map((input) => JSON.stringify({ input, status: 'done' }))
        .toSorted(),
    );
    assert.deepEqual(await run(), [300, 300, 0]);
    assert.equal(existsSync(join(cwd, 'ran')), false);
    rmSync(join(cwd, 'made/7.txt'));
    assert.deepEqual(await run('--rerun', 'changed'), [300, 300, 1]);
    assert.deepEqual(linesIn(join(cwd, 'ran')), ['7']);
    await print(cwd, 'verify --output out');
  });

for (const archive of ARCHIVES)
  test(`a group member resuming ${archive} runs only new map calls and continues its journal`, async (context) => {
    const cwd = unpack(context, archive, 'group');
    assert.equal(runMember(cwd, 20), '2470 2\n');
    assert.equal(linesIn(join(cwd, 'ran')).toSorted().join(' '), '12 13 14 15 16 17 18 19');
    await print(cwd, 'verify job --output out');
  });
