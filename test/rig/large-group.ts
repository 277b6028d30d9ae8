/**
 * Runs a group as an unprivileged user with a process limit, with half of its members on each of
 * two clients. One member is killed with all of its processes, and the others recover.
 *
 * The clients share a kernel, so the limit applies to all members together.
 */
import assert from 'node:assert/strict';
import { chmodSync, chownSync, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { threadsOf, treeOf } from '../../bench/processes.ts';
import { repository } from '../process/targets/support.ts';
import type { MemberReport } from './large-group-member.ts';
import { run } from './processes.ts';
import { waitFor, type Rig, type Running } from './rig.ts';

/**
 * A user ID reserved for process limit tests, so that unrelated processes do not count towards the
 * limit.
 */
const USER = 61_236;
const AS_LIMITED_USER = [
  ...['bash', '-c', 'ulimit -u 4096 && exec "$@"', 'bash'],
  ...['setpriv', `--reuid=${USER}`, `--regid=${USER}`, '--clear-groups'],
];
const MEMBER = relative(repository, join(import.meta.dirname, 'large-group-member.js'));
/** The rank to kill. Removing it renumbers nearly all the others. */
const VICTIM = 1;
const TIMEOUT_MS = 900_000;
const SAMPLE_MS = 500;

export interface LargeGroupRecord {
  /** The duration of each step, measured until the last survivor completes it. */
  readonly seconds: Readonly<Record<'start' | 'sum' | 'notice' | 'recovery', number>>;
  readonly peakThreads: number;
}

const threadsOfUser = (): number =>
  threadsOf(
    readdirSync('/proc')
      .filter((name) => /^[0-9]+$/.test(name))
      .filter((pid) => statSync(`/proc/${pid}`, { throwIfNoEntry: false })?.uid === USER)
      .map(Number),
  );

const makeUserDirectory = (path: string): void => {
  mkdirSync(path);
  chownSync(path, USER, USER);
};

const startMembers = (rig: Rig, place: string, gate: string, size: number): Promise<Running[]> => {
  const [a, b] = rig.clients;
  // Bind-mount the repository, because the user may lack access to its parent directories.
  const checkout = join(place, 'checkout');
  chmodSync(place, 0o755);
  mkdirSync(checkout);
  run('mount', '--bind', repository, checkout);
  makeUserDirectory(join(a.directory, 'group'));
  return Promise.all(
    Array.from({ length: size }, (_, rank) => {
      const client = rank < size / 2 ? a : b;
      const directory = join(client.directory, 'group');
      return client.start([
        ...[...AS_LIMITED_USER, 'env', '-i', `--chdir=${directory}`, 'PATH=/usr/bin:/bin'],
        ...[process.execPath, join(checkout, MEMBER)],
        ...[rank, size, directory, gate, VICTIM].map(String),
      ]);
    }),
  );
};

/** Waits for the condition, and fails as soon as a member ends with an error. */
const waitForMembers = async (
  members: readonly Running[],
  condition: () => boolean,
  what: string,
): Promise<void> => {
  const check = async (): Promise<boolean> => {
    for (const { ended } of members.filter(({ isOver }) => isOver())) {
      const { status, stderr } = await ended;
      assert.equal(status, 0, `a member ended with ${status} before ${what}: ${stderr}`);
    }
    return condition();
  };
  await waitFor(check, what, TIMEOUT_MS);
};

const checkedReports = async (survivors: readonly Running[]): Promise<MemberReport[]> => {
  const ends = await Promise.all(survivors.map(({ ended }) => ended));
  for (const { status, stderr } of ends)
    assert.deepEqual({ status, stderr }, { status: 0, stderr: '' });
  const reports = ends.map(({ stdout }) => JSON.parse(stdout) as MemberReport);
  const all = (1n << BigInt(survivors.length + 1)) - 1n;
  for (const { results } of reports)
    assert.deepEqual(results, {
      sums: [all, all - (1n << BigInt(VICTIM))].map((sum) => sum.toString(2)),
      failure: { code: 'E_EXCHANGE', reason: 'view' },
      goneRanks: [VICTIM],
      size: survivors.length,
    });
  return reports;
};

const sumKillAndRecover = async (
  rig: Rig,
  place: string,
  size: number,
): Promise<LargeGroupRecord['seconds']> => {
  const gate = join(place, 'gate');
  makeUserDirectory(gate);
  const startedAtMs = Date.now();
  const members = await startMembers(rig, place, gate, size);
  const victimPid = (): number => Number(readFileSync(join(gate, `${VICTIM}`), 'utf8'));
  const haveSummed = (): boolean => readdirSync(gate).length === size && victimPid() > 0;
  await waitForMembers(members, haveSummed, 'the first sum');

  // Suspend all of the victim's processes before killing them, so that none can report another's
  // death.
  const processes = treeOf(victimPid());
  for (const signal of ['SIGSTOP', 'SIGKILL'])
    for (const pid of processes.toReversed()) process.kill(pid, signal);
  const killedAtMs = Date.now();
  const survivors = members.toSpliced(VICTIM, 1);
  await waitForMembers(survivors, () => survivors.every(({ isOver }) => isOver()), 'the end');

  const reports = await checkedReports(survivors);
  const last = (step: keyof MemberReport['atMs']): number =>
    Math.max(...reports.map(({ atMs }) => atMs[step]));
  return {
    start: (last('met') - startedAtMs) / 1_000,
    sum: (last('summed') - last('met')) / 1_000,
    notice: (last('failed') - killedAtMs) / 1_000,
    recovery: (last('recovered') - last('failed')) / 1_000,
  };
};

/** `place` is a directory that all clients see. */
export const runLargeGroup = async (
  rig: Rig,
  place: string,
  size: number,
): Promise<LargeGroupRecord> => {
  let peakThreads = 0;
  const sampler = setInterval(
    () => (peakThreads = Math.max(peakThreads, threadsOfUser())),
    SAMPLE_MS,
  );
  try {
    const seconds = await sumKillAndRecover(rig, place, size);
    return { seconds, peakThreads };
  } finally {
    clearInterval(sampler);
  }
};
