/**
 * Tests two flockstep releases in one directory. The one that arrives second must be refused, and
 * neither may report the other's records as damaged.
 */
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, rmdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { sealRecord } from '../../../src/base/records/envelope.ts';
import {
  assertComplete,
  assertExecutedOnce,
  assertRefused,
  directoryOf,
  makePaths,
  resealed,
} from '../bad-input-helpers.ts';
import { masterHere } from '../masters-here.ts';
import { makeFixture, waitUntil } from '../cli-helpers.ts';
import { command } from '../../support/command.ts';

test('a master cannot join a run of a different release, and that run continues @gate', async (t) => {
  const fixture = makeFixture(t, 2);
  makePaths(fixture);
  const job = { command: [fixture.patient, '{}'] };
  // With --fail-fast, this master admits no joiners, just like a master of another release.
  const first = masterHere(t, fixture, { ...job, more: ['--fail-fast'] });
  await waitUntil(() => fixture.executions().length === 1, 'the first one to work');
  const roster = join(directoryOf(fixture), 'roster', 'one');
  const [name = ''] = readdirSync(roster);
  const path = join(roster, name);
  const record = readFileSync(path);
  for (const schema of ['flockstep-roster-v1', 'flockstep-roster-v8', 'flockstep-roster-v10']) {
    writeFileSync(path, resealed(record, { schema }));
    const late = ['one', 'two'].map((run) => masterHere(t, fixture, { ...job, run }));
    for (const refused of await Promise.all(late)) {
      const code = refused.stderr.includes('[E_RECORD]') ? 'E_RECORD' : 'E_IN_USE';
      assertRefused(refused, code, /another release of flockstep/, directoryOf(fixture));
      assert.equal(refused.status, 69);
      assert.doesNotMatch(refused.stderr, /it is damaged|move the file away|move it away/);
    }
  }
  writeFileSync(path, record);
  fixture.allow();
  assertComplete(await first, fixture.output, 2);
  assertExecutedOnce(fixture, 2);
});

const namesAndTimes = (root: string): string[] =>
  readdirSync(root, { recursive: true, encoding: 'utf8' })
    .map((name) => `${name} ${statSync(join(root, name)).mtimeMs}`)
    .toSorted();

test('every command rejects a job that requires an unknown capability, and modifies nothing', async (t) => {
  const { input, output, quick } = makeFixture(t, 2);
  const run = ['run', '--input', input, '--output', output, '--quiet', '--', quick, '{}'];
  assert.equal((await command(run)).status, 0);
  const required = join(output, '.flockstep', 'requires.steps');
  mkdirSync(required);
  const before = namesAndTimes(output);
  const plain = ['status', 'results', 'why', 'verify', 'report', 'wait', 'pause', 'resume', 'stop'];
  for (const words of [
    run,
    run.toSpliced(1, 0, '--dry-run'),
    ...plain.map((name) => [name, output]),
    ['logs', output, '0.txt'],
    ['findings', output],
    ['cancel', output, '0.txt'],
    ['add', output, '--input', quick],
    ['leases', 'list', output],
    ['gc', output, '--retire', '--yes'],
  ]) {
    const { status, stderr } = await command(words);
    assert.equal(status, 69, `${words[0]}: ${stderr}`);
    assert.match(stderr, /^flockstep: .*another release .* requires "steps".*\[E_RECORD\]\n$/);
  }
  assert.deepEqual(namesAndTimes(output), before);
  rmdirSync(required);
  assert.equal((await command(run)).status, 0);
});

test('status rejects a stored submission for an unknown batch system', async (t) => {
  const { input, output, quick } = makeFixture(t, 1);
  await command(['run', '--input', input, '--output', output, '--', quick, '{}']);
  const path = join(output, '.flockstep');
  mkdirSync(join(path, 'submissions/1/closed'), { recursive: true });
  const record = {
    schema: 'flockstep-submission-v2',
    number: 1,
    system: 'Slurm',
    name: 'job',
    user: 0,
    options: [],
    work: 'a'.repeat(64),
    replacementsMax: 0,
    view: 0,
    path,
    inode: '1',
    identity: 'b'.repeat(32),
    nodes: 2,
    inputs: [{ name: 'list.txt', sha256: 'c'.repeat(64), bytes: 4 }],
  };
  const withRecord = (name: string, more: object) => {
    writeFileSync(join(path, 'submissions/1/submission.json'), sealRecord({ ...record, ...more }));
    return command([name, output]);
  };
  assert.equal((await withRecord('status', {})).status, 0);
  assert.equal((await withRecord('status', { system: 'PBS', cluster: 'far' })).status, 0);
  assert.equal((await withRecord('status', { system: 'LSF', requires: ['lsf'] })).status, 0);
  assertRefused(await withRecord('status', { system: 'OAR' }), 'E_RECORD', 'submission.json');
});
