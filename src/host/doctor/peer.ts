/**
 * The `doctor` probes that test one directory through two mounts on this host: whether a lock on
 * one mount excludes the other, and how soon each sees the other's writes.
 *
 * Every wait has a deadline. The probes prove nothing about other hosts. Two mounts may also share
 * one file system client, which can be detected only by comparing their superblocks (device
 * numbers).
 *
 * Each probe gets two paths to the probes' private directory: `own` on the first mount, and `peer`
 * on the second.
 */
import {
  existsSync,
  readFileSync,
  readdirSync,
  renameSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { deviceText } from '../fs/mount/identity.ts';
import { askUntilFree, createLockWitness, type LockWitness } from '../fs/locks/lock-witness.ts';
import { ROUND_DEADLINE_MS, formatRoundTrips, touch, measureWriteModes } from './write-modes.ts';
import {
  createDiagnosis,
  until,
  formatMilliseconds,
  ProbeFailure,
  type ProbeMeasurement,
} from './examination.ts';
import type { Probe } from './local.ts';
import { lockFailureCode, createLockProcess, withFlockHeld } from './locks.ts';
import { peerCreateOnce, peerFcntl, VISIBLE_MS_MAX, type PeerContext } from './other-lock-types.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { baseName, parentOf } from '../../base/strings/paths.ts';

/** Checks that the other mount lists the probes' directory, and a new file in it. */
const sameDirectory = async ({ own, peer }: PeerContext): Promise<ProbeMeasurement> => {
  const mark = `same-${process.pid}`;
  touch(`${own}/${mark}`);
  const isVisible = (): boolean =>
    // This client may not see the directory yet.
    unlessFailing(
      () =>
        readdirSync(parentOf(peer)).includes(baseName(peer)) && readdirSync(peer).includes(mark),
    ) ?? false;
  const seenMs = await until(isVisible, VISIBLE_MS_MAX);
  if (seenMs !== null)
    return { figure: `visible on the other mount after ${formatMilliseconds(seenMs)}` };
  const detail = `${baseName(peer)} did not appear on the other mount within ${VISIBLE_MS_MAX / 1000} s`;
  throw new ProbeFailure('peer-other-directory', detail);
};

/** Reports whether both mounts share one client, in which case they cannot test the server. */
const clients = ({ own, peer }: PeerContext): ProbeMeasurement => {
  const [here, there] = [own, peer].map((path) => deviceText(statSync(path, { bigint: true }).dev));
  const isOne = here === there;
  const figure = isOne
    ? `same client, device ${here}`
    : `separate clients, devices ${here} and ${there}`;
  return { figure, diagnoses: isOne ? [createDiagnosis('peer-same-client', figure)] : [] };
};

/**
 * Locks `holder` through one mount while `other`, a separate process, tries the same file through
 * the other mount. Throws unless that process is excluded until the release. Returns how long it
 * then took to get the lock, as text. `label` names the direction in messages.
 */
const crossLock = async (
  label: string,
  holder: string,
  other: LockWitness,
  timeoutMs: number,
): Promise<string> => {
  const held = await withFlockHeld(holder, () => other.ask(timeoutMs));
  if (held === 'acquired') {
    const detail = `${label}: both mounts acquired the lock at once`;
    throw new ProbeFailure('peer-lock-not-exclusive', detail, `${label}: not exclusive`);
  }
  if (held !== 'contended') throw new ProbeFailure(lockFailureCode(held.failed), held.failed);
  const startedMs = performance.now();
  const free = await askUntilFree(other, timeoutMs);
  if (free === 'acquired') return formatMilliseconds(performance.now() - startedMs);
  const text =
    free === 'contended'
      ? `the released lock was still unavailable after ${timeoutMs} ms`
      : free.failed;
  throw new ProbeFailure('peer-lock-not-released', text, `${label}: ${text}`);
};

const locking = async ({ own, peer, timeoutMs }: PeerContext): Promise<ProbeMeasurement> => {
  const name = 'peer.lock';
  touch(`${own}/${name}`);
  await until(() => readdirSync(peer).includes(name), VISIBLE_MS_MAX);
  const here = createLockProcess(own, timeoutMs);
  const there = createLockProcess(peer, timeoutMs);
  try {
    const out = await crossLock(
      'locked on this mount',
      `${own}/${name}`,
      createLockWitness(there, name),
      timeoutMs,
    );
    const back = await crossLock(
      'locked on the peer mount',
      `${peer}/${name}`,
      createLockWitness(here, name),
      timeoutMs,
    );
    return {
      figure: `a lock on either mount excludes the other; releases seen after ${out} and ${back}`,
    };
  } finally {
    there.close();
    here.close();
  }
};

/** Checks that the next holder of the lock reads what the previous one wrote under it. */
const dataUnderLock = async ({ own, peer }: PeerContext): Promise<ProbeMeasurement> => {
  const [lock, data] = ['data.lock', 'data'];
  touch(`${own}/${lock}`);
  writeFileSync(`${own}/${data}`, 'old', { flush: true });
  await until(() => readdirSync(peer).includes(data), VISIBLE_MS_MAX);
  // Prime the second mount's cache, without which a stale read could not occur.
  readFileSync(`${peer}/${data}`, 'latin1');
  await withFlockHeld(`${own}/${lock}`, async () => {
    writeFileSync(`${own}/${data}`, 'new!', { flush: true });
    writeFileSync(`${own}/${data}-fresh`, 'new!', { flag: 'wx', flush: true });
  });
  const [reopened, listed] = await withFlockHeld(`${peer}/${lock}`, async () => [
    readFileSync(`${peer}/${data}`, 'latin1') === 'new!',
    readdirSync(peer).includes(`${data}-fresh`) &&
      readFileSync(`${peer}/${data}-fresh`, 'latin1') === 'new!',
  ]);
  const ways = [
    ...(reopened ? ['reopening the file'] : []),
    ...(listed ? ['listing the directory'] : []),
  ];
  if (ways.length > 0) return { figure: `new data is visible by ${ways.join(' and by ')}` };
  const detail = 'new data was not visible after reopening the file or listing the directory';
  throw new ProbeFailure('peer-data-stale', detail, 'every read method returned stale data');
};

/**
 * If a change takes longer than this to become visible through the other mount, the probe reports a
 * problem.
 */
const LATE_MS = 250;

const probeWriteModes = async ({ own, peer }: PeerContext): Promise<ProbeMeasurement> => {
  // `kept` is the result of overwriting one file, and `fresh` of creating a new file each time.
  const { kept, fresh } = await measureWriteModes(own, peer);
  const figure = `overwritten file: ${formatRoundTrips(kept)}; new file: ${formatRoundTrips(fresh)}`;
  if (kept.isBlind && fresh.isBlind) throw new ProbeFailure('peer-blind', figure);
  const isLate = (writeMode: typeof kept): boolean =>
    writeMode.isBlind || writeMode.medianMs > LATE_MS;
  const better = !fresh.isBlind && (kept.isBlind || fresh.medianMs < kept.medianMs);
  return {
    figure: `${figure}; ${better ? 'writing a new file' : 'overwriting'} is faster`,
    diagnoses: [
      ...(isLate(kept) ? [createDiagnosis('peer-in-place-late', formatRoundTrips(kept))] : []),
      ...(isLate(fresh) ? [createDiagnosis('peer-listing-late', formatRoundTrips(fresh))] : []),
    ],
  };
};

const delayText = (ms: number | null): string =>
  ms === null ? `> ${ROUND_DEADLINE_MS / 1000} s` : formatMilliseconds(ms);

/**
 * Measures how long the other mount caches a failed lookup, and the content of a file replaced by a
 * rename.
 */
const names = async ({ own, peer }: PeerContext): Promise<ProbeMeasurement> => {
  // Look the name up before it exists, so that the second mount caches the failure.
  const early = existsSync(`${peer}/early`);
  touch(`${own}/early`);
  const byNameMs = await until(() => early || existsSync(`${peer}/early`), ROUND_DEADLINE_MS);
  writeFileSync(`${own}/replaced`, 'old', { flush: true });
  await until(() => readdirSync(peer).includes('replaced'), VISIBLE_MS_MAX);
  readFileSync(`${peer}/replaced`, 'latin1');
  writeFileSync(`${own}/replacing`, 'new!', { flush: true });
  renameSync(`${own}/replacing`, `${own}/replaced`);
  const isNew = (): boolean =>
    // The read may fail as long as the second mount still caches the replaced file's handle.
    unlessFailing(() => readFileSync(`${peer}/replaced`, 'latin1') === 'new!') ?? false;
  const replacedMs = await until(isNew, ROUND_DEADLINE_MS);
  const isLate = byNameMs === null || byNameMs > LATE_MS;
  const missing = `time to see a file created after a failed lookup: ${delayText(byNameMs)}`;
  return {
    figure: `${missing}; to see a file replaced by a rename: ${delayText(replacedMs)}`,
    diagnoses: isLate ? [createDiagnosis('peer-names-cached', missing)] : [],
  };
};

export const PEER_PROBES: readonly Probe<PeerContext>[] = [
  { name: 'peer_directory', run: sameDirectory },
  { name: 'peer_clients', run: clients, needs: ['peer_directory'] },
  { name: 'peer_lock', run: locking, needs: ['peer_directory', 'lock_exclusion'] },
  { name: 'peer_data', run: dataUnderLock, needs: ['peer_lock'] },
  { name: 'peer_fcntl', run: peerFcntl, needs: ['peer_directory', 'fcntl_lock'] },
  { name: 'peer_create_once', run: peerCreateOnce, needs: ['peer_directory', 'create_once'] },
  { name: 'peer_carriers', run: probeWriteModes, needs: ['peer_directory'] },
  { name: 'peer_names', run: names, needs: ['peer_directory'] },
];
