/**
 * Tests `flockstep qualify` as users and launchers start it, with real processes on a real
 * directory.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { test, type TestContext } from 'node:test';
import {
  isQualification,
  type Qualification,
} from '../../../src/base/records/generated/qualification.ts';
import { golden, maskRun } from '../../support/golden.ts';
import { flockstep, makeFixture, type Ended } from '../cli-helpers.ts';
import { capture } from '../../support/processes.ts';
import { command } from '../../support/command.ts';

const CLIENT_MASTER = resolve(import.meta.dirname, '../../support/qualify-master.js');

const recordIn = ({ stdout, stderr }: Ended): Qualification => {
  const value: unknown = JSON.parse(stdout);
  if (!isQualification(value)) throw new Error(`no record: ${stdout} ${stderr}`);
  return value;
};

/** Runs a master with a fake client identity. */
const asClient = (
  context: TestContext,
  client: string,
  words: readonly string[],
): Promise<Ended> => {
  const child = spawn(process.execPath, [CLIENT_MASTER, ...words], {
    env: { PATH: process.env['PATH'], CLIENT: client },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  context.after(() => child.kill('SIGKILL'));
  return capture(child).ended;
};

test('qualify on a single host assigns ranks automatically and exits with 1 on every master', async (context) => {
  const { path } = makeFixture(context, 0);
  const words = ['qualify', '--create', '--dir', join(path, 'q'), '--size', '2', '--json'];
  const ends = await Promise.all(
    [0, 1].map(() => flockstep(context, [...words, '--renew', '2']).ended),
  );
  const ranks = new Set<number | null>();
  for (const end of ends) {
    assert.equal(end.status, 1, end.stderr);
    const record = recordIn(end);
    ranks.add(record.rank);
    assert.deepEqual(
      [record.verified, record.clients, record.scope, record.syntheticTopology, record.visibility],
      [false, 1, 'same-client-v1', false, null],
    );
    assert.match(end.stderr, /unverified: 2 masters on one client/);
  }
  assert.deepEqual(ranks, new Set([0, 1]));
});

test('qualify on two clients exits with 0 on both, reports the same transcript and stores all evidence', async (context) => {
  const { path } = makeFixture(context, 0);
  const dir = join(path, 'q');
  const words = ['qualify', '--create', '--dir', dir, '--size', '2', '--json', '--renew', '12'];
  const ends = await Promise.all(
    ['a', 'b'].map((client, rank) => asClient(context, client, [...words, '--rank', `${rank}`])),
  );
  const records = ends.map(recordIn);
  for (const [rank, record] of records.entries()) {
    assert.deepEqual([ends[rank]?.status, record.exitCode, record.error], [0, 0, null]);
    assert.deepEqual(
      [record.verified, record.clients, record.generation, record.scope, record.rank],
      [true, 2, '12', 'cross-client-files-v1', rank],
    );
    assert.equal(record.syntheticTopology, true, 'an injected identity is no evidence');
    assert.match(
      ends[rank]?.stderr ?? '',
      /hosts were simulated, so locking between real hosts was not tested/,
    );
    assert.equal(record.transcript, records[0]?.transcript);
    assert.equal(record.generations.length, 13);
    assert.ok(record.generations.every(({ verified }) => verified));
    assert.deepEqual(record.counts, {
      rounds: 2,
      contentionChecks: 2,
      releaseChecks: 2,
      visibilityChecks: 2,
      identityChecks: 2,
    });
    assert.equal(record.phases.length, 9);
    assert.deepEqual(
      record.members.map(({ client }) => client),
      ['a', 'b'],
    );
    assert.ok(record.members.every(({ kernel, mount }) => kernel !== '' && mount.type !== ''));
    assert.equal(record.visibility?.verdict, 'seen');
    assert.equal(record.visibility?.measurements.length, 6);
  }
  const verified = await command(['verify', dir, '--json']);
  assert.equal(verified.status, 0, verified.stdout);
  const epoch = records[0]?.epoch ?? '';
  assert.equal(readdirSync(join(dir, 'epochs', epoch, 'evidence')).length, 13);
  assert.deepEqual(readdirSync(join(dir, 'epochs', epoch, 'litmus')), []);
});

test('qualify takes its ranks from the launcher, and only root prints the report', async (context) => {
  const { path } = makeFixture(context, 0);
  const ends = await Promise.all(
    [0, 1].map(
      (rank) =>
        flockstep(context, ['qualify', '--create', '--dir', join(path, 'q'), '--json'], {
          environment: {
            SLURM_JOB_ID: '7',
            SLURM_STEP_ID: '0',
            SLURM_PROCID: String(rank),
            SLURM_STEP_NUM_TASKS: '2',
          },
        }).ended,
    ),
  );
  assert.deepEqual(
    ends.map(({ status }) => status),
    [1, 1],
  );
  const [root, peer] = ends;
  assert.ok(root && peer);
  assert.deepEqual([recordIn(root).rank, recordIn(root).run], [0, '7.0']);
  assert.equal(peer.stdout, '');
  assert.match(peer.stderr, /unverified/);
});

test('qualify rejects invalid arguments with a one-line error', async (context) => {
  const { path } = makeFixture(context, 0);
  const foreign = join(path, 'foreign');
  mkdirSync(foreign);
  writeFileSync(join(foreign, 'x'), '');
  const cases: readonly (readonly [readonly string[], number])[] = [
    [['--size', '2'], 2],
    [['--dir', join(path, 'q')], 2],
    [['--dir', join(path, 'q'), '--size', '2', '--rank', '2'], 2],
    [['--dir', join(path, 'absent'), '--size', '1'], 69],
    [['--dir', foreign, '--size', '1'], 69],
  ];
  for (const [words, status] of cases) {
    const end = await command(['qualify', ...words]);
    assert.equal(end.status, status, end.stderr);
    golden(context, maskRun(end.stderr));
  }
  const words = ['--create', '--dir', join(path, 'q'), '--size', '2', '--rank', '0'];
  const alone = await command(['qualify', ...words, '--join-timeout', '0.5']);
  assert.equal(alone.status, 69, alone.stderr);
  assert.match(alone.stderr, /1 of 2 .*E_RENDEZVOUS/);
});
