/**
 * Tests jobs from release eefef21, which stored an item's files only after committing its result.
 * Each archived job has one item, and its master was killed between those two steps, while creating
 * `files/`. The record of the job `long` is too large to be stored in the ledger.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { command } from '../support/command.ts';
import { temporaryDirectory } from '../support/fs.ts';
import { folder } from './support.ts';

const SCRIPT =
  'echo "$1" >>ran; cd "$2"; mkdir sub; echo "$1" >sub/file; ln -s "$2/sub/file" link; [ "$1" = short ] || seq 30000';

for (const [name, lines] of [
  ['short', 0],
  ['long', 30_000],
] as const)
  test(`a result with ${name} output that an older release committed but did not publish is published without a rerun`, async (t) => {
    const root = temporaryDirectory(t);
    execFileSync('tar', ['xzf', join(folder, 'state-eefef21-committing.tgz'), '-C', root, name]);
    const cwd = join(root, name);
    assert.ok(!existsSync(join(cwd, 'out/files')));
    const early = await command(['results', 'out', '--export', 'exported'], { cwd });
    assert.equal(early.status, 1);
    assert.match(early.stderr, /1 result could not be read, and no master is alive: repeat/);
    const run = 'run --output out --workers 1 --member-ttl 2 -- sh -c'.split(' ');
    for (const words of [
      ['gc', 'out', '--yes'],
      [...run, SCRIPT, 'sh', '{}', '{out}', ':::', name],
      ['verify', 'out', '--contents'],
      ['results', 'out', '--export', 'exported'],
    ]) {
      const ended = await command(words, { cwd });
      assert.equal(ended.status, 0, ended.stderr);
    }
    const read = (path: string): string => readFileSync(join(cwd, path), 'utf8');
    assert.deepEqual([read('ran'), read(`exported/${name}/link`)], [`${name}\n`, `${name}\n`]);
    assert.equal(readlinkSync(join(cwd, 'exported', name, 'link')), 'sub/file');
    assert.equal(read(`exported/${name}/stdout`).split('\n').length - 1, lines);
    assert.ok(!existsSync(join(cwd, 'out/.flockstep-stage')));
  });
