/**
 * Tests that an unusable directory is left untouched, and causes exit status 69 with a one-line
 * error that names the path.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, chownSync, existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { golden } from '../../support/golden.ts';
import {
  assertComplete,
  assertExecutedOnce,
  assertRefused,
  directoryOf,
  makePaths,
  masterWords,
} from '../bad-input-helpers.ts';
import { masterHere, mastersHere } from '../masters-here.ts';
import { makeFixture, type Fixture } from '../cli-helpers.ts';
import { CLI } from '../../support/processes.ts';
import { mountSmall } from '../../support/mounts.ts';

test('every master reports the path of a missing coordination or output directory @gate', async (t) => {
  const fixture = makeFixture(t, 2);
  makePaths(fixture);
  for (const path of [directoryOf(fixture), fixture.output]) {
    rmSync(path, { recursive: true });
    for (const ended of await mastersHere(t, fixture, { size: 2 })) {
      assertRefused(ended, 'E_DIRECTORY', path);
      golden(t, ended.stderr);
    }
    assert.ok(!existsSync(path), 'nothing was written');
    mkdirSync(path);
  }
  assertComplete(await masterHere(t, fixture), fixture.output, 2);
  assertExecutedOnce(fixture, 2);
});

const NOBODY = 65_534;
const canBecomeNobody = (): boolean =>
  process.getuid?.() === 0 &&
  spawnSync('setpriv', [
    ...['--reuid', `${NOBODY}`, '--regid', `${NOBODY}`, '--clear-groups'],
    ...[process.execPath, '-e', '0'],
  ]).status === 0;

const asNobody = (fixture: Fixture): { status: number | null; stderr: string; stdout: string } => {
  return spawnSync(
    'setpriv',
    [
      ...['--reuid', `${NOBODY}`, '--regid', `${NOBODY}`, '--clear-groups'],
      ...[process.execPath, CLI, ...masterWords(fixture)],
    ],
    { encoding: 'utf8' },
  );
};

test(
  'a directory that is not writable or belongs to another user is rejected with E_DIRECTORY',
  {
    skip: canBecomeNobody() ? false : 'becoming another user needs root and setpriv',
  },
  async (t) => {
    const fixture = makeFixture(t, 1);
    makePaths(fixture);
    chmodSync(fixture.path, 0o755);
    chownSync(join(fixture.path, 'marks'), NOBODY, NOBODY);
    for (const path of [fixture.output, directoryOf(fixture)]) {
      for (const each of [fixture.output, directoryOf(fixture)]) chownSync(each, NOBODY, NOBODY);
      chownSync(path, 0, 0);
      chmodSync(path, 0o755);
      assertRefused(
        asNobody(fixture),
        'E_DIRECTORY',
        path,
        /belongs to another user \(uid 0; yours/,
      );
      chownSync(path, NOBODY, NOBODY);
      chmodSync(path, 0o500);
      assertRefused(asNobody(fixture), 'E_DIRECTORY', path, /chmod u\+rwx/);
      chmodSync(path, 0o700);
    }
    chmodSync(fixture.path, 0o700);
    assertRefused(asNobody(fixture), 'E_USAGE', fixture.input, /--input .*(EACCES|permission)/);
    chmodSync(fixture.path, 0o755);
    assertComplete(asNobody(fixture), fixture.output, 1);
  },
);

test('coordination and output directories on different file systems are rejected', async (t) => {
  const small = mountSmall(t, 'size=16m');
  if (small === null) return;
  const fixture = makeFixture(t, 2);
  makePaths(fixture);
  const other = join(small, 'out');
  mkdirSync(other);
  for (const ended of await mastersHere(t, fixture, { size: 2, output: other }))
    assertRefused(ended, 'E_NOT_QUALIFIED', /publication_replace/, /on one file system/);
  assert.deepEqual(readdirSync(other), ['.flockstep-dir']);
  const ended = await masterHere(t, fixture);
  assertComplete(ended, fixture.output, 2);
  assert.ok(!existsSync(join(other, 'results')));
});
