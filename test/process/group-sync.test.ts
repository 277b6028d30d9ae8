/** The files that quick items leave are synced together. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { GroupSync } from '../../src/fs/group-sync.ts';
import { isTraceable } from '../support/losses/trace.ts';
import { makeGround } from './cli-helpers.ts';
import { recordsIn, runWords } from './job-files.ts';
import { cliArgv } from './targets/support.ts';

const ITEMS = 300;
/** Usual are 0.8, of which 0.45 belong to the start and the end. One by one an item needs 4 more. */
const SYNCS_AN_ITEM_MAX = 2.2;
const TRACE = ['-f', '--seccomp-bpf', '-e', 'trace=fsync,fdatasync,syncfs', '-o'];

const notHere = (): string | false => {
  if (!isTraceable()) return 'strace traces nothing here';
  return !new GroupSync(tmpdir()).isWhole && 'this file system cannot be synced as a whole';
};

for (const [what, command] of [
  ['a file in {out}', ['sleep 0.005; cp "$1" "$2"', 'sh', '{}', '{out}']],
  ['output too long for the ledger', ['sleep 0.005; yes "$1" | head -c 20000', 'sh', '{}']],
] as const)
  test(`quick items with ${what} share their syncs`, { skip: notHere() }, (context) => {
    const ground = makeGround(context, ITEMS);
    const told = join(ground.path, 'syncs');
    const words = cliArgv(runWords(ground, ['--', 'sh', '-c', ...command]));
    const { status, stderr } = spawnSync('strace', [...TRACE, told, ...words], {
      encoding: 'utf8',
    });
    assert.equal(status, 0, stderr);
    assert.equal(recordsIn(ground.output, 'results').length, ITEMS);
    const syncs = readFileSync(told, 'utf8').match(/sync(fs)?\(/g)?.length ?? Number.NaN;
    context.diagnostic(`${syncs} syncs`);
    assert.ok(syncs <= SYNCS_AN_ITEM_MAX * ITEMS, `${syncs} syncs`);
  });
