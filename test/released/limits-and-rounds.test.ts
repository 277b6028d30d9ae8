/**
 * Tests archived jobs of the kinds introduced in release d545acc: an item that counts as done after
 * reaching its time limit, and the stored state of `iterate`.
 */
import assert from 'node:assert/strict';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { linesIn } from '../support/fs.ts';
import { print, RECENT_ARCHIVES, runMember, unpack } from './support.ts';

const ARCHIVES = ['state-d545acc.tgz', ...RECENT_ARCHIVES];

for (const archive of ARCHIVES)
  test(`a timed-out item that counts as done in ${archive} stays done until its --makes file is deleted`, async (context) => {
    const cwd = unpack(context, archive, 'limits');
    const run = async (...flags: string[]): Promise<Record<string, unknown>> => {
      const line = 'run --output out --timeout 1 --accept-exit timeout --clean --makes made/{}.txt';
      const script = 'echo "$1" >>ran; mkdir -p made; echo "$1" >"made/$1.txt"; sleep "$1"';
      const words = ['--json', '--', 'sh', '-c', script, 'sh', '{}', ':::', '0', '0.1', '30'];
      return JSON.parse(await print(cwd, line, ...flags, ...words)) as Record<string, unknown>;
    };
    for (const flags of [[], ['--rerun', 'changed']]) {
      const { items, published, failed, attempts } = await run(...flags);
      assert.deepEqual([items, published, failed, attempts], [3, 3, 0, 0]);
    }
    assert.equal(existsSync(join(cwd, 'ran')), false);
    const rows = await print(cwd, 'results out --csv --columns input,status,exit,signal,cause');
    assert.deepEqual(rows.trim().split(/\r?\n/).slice(1).toSorted(), [
      '0,done,0,,',
      '0.1,done,0,,',
      '30,done,,SIGTERM,timeout',
    ]);
    // `--clean` must not remove the files of items that are not rerun.
    for (const name of ['0', '0.1', '30'])
      assert.deepEqual(linesIn(join(cwd, `made/${name}.txt`)), [name]);
    await print(cwd, 'verify --output out');
    rmSync(join(cwd, 'made/30.txt'));
    const { commands } = await run('--rerun', 'changed', '--dry-run');
    assert.deepEqual(
      (commands as { name: string }[]).map(({ name }) => name),
      ['30'],
    );
  });

for (const archive of ARCHIVES)
  test(`iterate resumes from the round stored in ${archive}`, async (context) => {
    const cwd = unpack(context, archive, 'rounds');
    const storedRound = async (): Promise<number | undefined> => {
      const status = await print(cwd, 'status job --json');
      return (JSON.parse(status) as { iteration?: { storedRound: number } }).iteration?.storedRound;
    };
    assert.equal(await storedRound(), 12);
    // 190 is the sum of 0 to 19. The first twelve terms come from the stored array.
    assert.equal(runMember(cwd, 20), '190\n');
    assert.equal(linesIn(join(cwd, 'ran')).join(' '), '12 13 14 15 16 17 18 19');
    assert.equal(await storedRound(), 20);
    await print(cwd, 'verify job --output out');
  });
