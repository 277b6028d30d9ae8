/**
 * Tests archived jobs of the kinds introduced in release 0.3.0: one with a user's correction saved
 * as a `.yours` file, and one with a rerun that was stopped and undone.
 */
import assert from 'node:assert/strict';
import { appendFileSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { print, RECENT_ARCHIVES, unpack } from './support.ts';

const ARCHIVES = ['state-f7d93e7.tgz', ...RECENT_ARCHIVES];

const attemptsOf = async (...line: Parameters<typeof print>): Promise<number> =>
  (JSON.parse(await print(...line)) as { attempts: number }).attempts;

for (const archive of ARCHIVES)
  test(`rerunning a job from ${archive} overwrites its own output but backs up the user's edits`, async (context) => {
    const cwd = unpack(context, archive, 'yours');
    const read = (name: string): string => readFileSync(join(cwd, 'made', name), 'utf8');
    const line = 'run --output out --json --clean --makes made/{}.txt --rerun changed -- sh -c';
    const run = (script: string): Promise<number> =>
      attemptsOf(cwd, line, script, 'sh', '{}', ':::', 'a', 'b', 'c');
    const correction = read('a.txt.yours');
    assert.equal(await run('mkdir -p made; echo "$1" >"made/$1.txt"'), 0);
    appendFileSync(join(cwd, 'made/b.txt'), 'checked\n');
    assert.equal(await run('echo new >"made/$1.txt"'), 3);
    assert.deepEqual(
      readdirSync(join(cwd, 'made')).filter((name) => !name.endsWith('.txt')),
      ['a.txt.yours', 'b.txt.yours'],
    );
    assert.deepEqual([read('a.txt.yours'), read('b.txt.yours')], [correction, 'b\nchecked\n']);
  });

for (const archive of ARCHIVES)
  test(`after a stopped and reverted rerun in ${archive}, only the item that had started runs again`, async (context) => {
    const cwd = unpack(context, archive, 'undone');
    assert.equal(
      await attemptsOf(cwd, 'run --output out --json -- ./step.sh {} ::: 1 2 3 4 5 6'),
      1,
    );
    await print(cwd, 'verify --output out');
  });
