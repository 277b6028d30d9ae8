/**
 * Runs a job across two real clients with each value of `--lock`, and checks that it finishes or is
 * refused as expected.
 */
import assert from 'node:assert/strict';
import type { LockKind, LockOption } from '../../src/base/records/lock-kinds.ts';
import { doctor, lastWords, reportIn, startMasters, treeJob, verify, type Job } from './jobs.ts';
import type { Expectation, Rig } from './rig.ts';

/**
 * For each value of `--lock`, the lock type with which the job finished, or else its exit status.
 * `doctor` is the type that `flockstep doctor` recommends.
 */
export type LockKindsRecord = Readonly<Record<LockOption | 'doctor', string>>;

const REFUSED = 65;

/**
 * The lock type expected for each kind of mount and value of `--lock`. Null means that the job must
 * be refused.
 */
const EXPECTED: Readonly<Record<Expectation['kind'], Record<LockOption, LockKind | null>>> = {
  qualifies: { auto: 'flock', flock: 'flock', fcntl: 'fcntl', names: 'names' },
  'needs-fcntl': { auto: 'fcntl', flock: null, fcntl: 'fcntl', names: 'names' },
  refused: { auto: null, flock: null, fcntl: null, names: 'names' },
};

const tryOption = async (
  rig: Rig,
  tree: Job,
  { option, expected }: { option: LockOption; expected: Expectation },
): Promise<string> => {
  // On a busy machine, clients that run as guest kernels can take minutes for work that normally
  // takes a second.
  const patient = ['--cluster-timeout', '240', '--member-ttl', '240', '--join-timeout', '240'];
  const times = rig.isSlow ? patient : ['--renew-interval', '1'];
  const options = [...tree.options, '--lock', option, ...times];
  const job = { ...tree, name: `lock-${option}`, options };
  const masters = await startMasters(rig.clients, job, option);
  const ends = await Promise.all(masters.map(({ ended }) => ended));
  const reported = `--lock ${option}: ${ends.map(lastWords).join(' | ')}`;
  const statuses = ends.map(({ status }) => status);
  const kind = EXPECTED[expected.kind][option];
  if (kind === null) {
    assert.deepEqual(statuses, [REFUSED, REFUSED], reported);
    if ('cause' in expected) assert.match(reported, expected.cause);
    if (option === 'auto') assert.match(reported, /--lock names/);
    return `exit ${REFUSED}`;
  }
  assert.deepEqual(statuses, [0, 0], reported);
  const report = ends[0] === undefined ? null : reportIn(ends[0]);
  assert.deepEqual(
    [report?.lock, report?.verified, report?.clients, report?.published],
    [kind, true, 2, job.items],
  );
  const { exitCode, findings } = await verify(rig.clients[0], job);
  assert.deepEqual([exitCode, findings], [0, []], 'all records hold');
  return kind;
};

/**
 * Asserts that `doctor` recommends the lock type that `auto` selects, or `names` if `auto` is
 * refused.
 */
const askDoctor = async (rig: Rig, expected: Expectation): Promise<string> => {
  const { lock, findings } = await doctor(rig.clients[0]);
  const kind = EXPECTED[expected.kind].auto ?? 'names';
  assert.equal(lock, kind, `doctor names ${lock}: ${JSON.stringify(findings)}`);
  return kind;
};

export const seeLockKinds = async (
  rig: Rig,
  expected: Expectation,
  directory: string,
): Promise<LockKindsRecord> => {
  const tree = treeJob(directory);
  const run = (option: LockOption): Promise<string> => tryOption(rig, tree, { option, expected });
  return {
    names: await run('names'),
    auto: await run('auto'),
    flock: await run('flock'),
    fcntl: await run('fcntl'),
    doctor: await askDoctor(rig, expected),
  };
};
