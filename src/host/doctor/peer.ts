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
  pollUntil,
  formatMilliseconds,
  ProbeFailure,
  type ProbeMeasurement,
} from './examination.ts';
import type { Probe } from './local.ts';
import { lockFailureCode, createLockProcess, withFlockHeld } from './locks.ts';
import {
  probePeerCreateOnce,
  probePeerFcntl,
  VISIBLE_MS_MAX,
  type PeerContext,
} from './other-lock-types.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { baseName, parentOf } from '../../base/strings/paths.ts';

/** Checks that the other mount lists the probes' directory, and a new file in it. */
const probeSameDirectory = async ({ own, peer }: PeerContext): Promise<ProbeMeasurement> => {
  const markerName = `same-${process.pid}`;
  touch(`${own}/${markerName}`);
  const isVisible = (): boolean =>
    // This client may not see the directory yet.
    unlessFailing(
      () =>
        readdirSync(parentOf(peer)).includes(baseName(peer)) &&
        readdirSync(peer).includes(markerName),
    ) ?? false;
  const seenMs = await pollUntil(isVisible, VISIBLE_MS_MAX);
  if (seenMs !== null)
    return {
      figure: `a file created here appeared on the other mount after ${formatMilliseconds(seenMs)}`,
    };
  const detail = `${baseName(peer)} did not appear on the other mount within ${VISIBLE_MS_MAX / 1000} s`;
  throw new ProbeFailure('peer-other-directory', detail);
};

/** Reports whether both mounts share one client, in which case they cannot test the server. */
const probeClients = ({ own, peer }: PeerContext): ProbeMeasurement => {
  const [here, there] = [own, peer].map((path) => deviceText(statSync(path, { bigint: true }).dev));
  const isSameClient = here === there;
  const figure = isSameClient
    ? `both paths use the same client (device ${here}), so locking between clients is not tested`
    : `separate clients, devices ${here} and ${there}`;
  return { figure, diagnoses: isSameClient ? [createDiagnosis('peer-same-client', figure)] : [] };
};

/**
 * Locks `lockPath` through one mount while `witness`, a separate process, tries the same file
 * through the other mount. Throws unless that process is excluded until the release. Returns how
 * long it then took to get the lock, as text. `label` names the direction in messages.
 */
const checkLockAcrossMounts = async (
  label: string,
  lockPath: string,
  witness: LockWitness,
  timeoutMs: number,
): Promise<string> => {
  const answerWhileHeld = await withFlockHeld(lockPath, () => witness.ask(timeoutMs));
  if (answerWhileHeld === 'acquired') {
    const detail = `a file that was ${label} could also be locked on the other`;
    throw new ProbeFailure('peer-lock-not-exclusive', detail, `${label}: not exclusive`);
  }
  if (answerWhileHeld !== 'contended')
    throw new ProbeFailure(lockFailureCode(answerWhileHeld.kind), answerWhileHeld.failed);
  const startedMs = performance.now();
  const answerAfterRelease = await askUntilFree(witness, timeoutMs);
  if (answerAfterRelease === 'acquired') return formatMilliseconds(performance.now() - startedMs);
  if (answerAfterRelease === 'contended')
    throw new ProbeFailure(
      'peer-lock-not-released',
      `a file was ${label} and then unlocked, ` +
        `but the other mount still could not lock it ${timeoutMs} ms later`,
    );
  const text = answerAfterRelease.failed;
  throw new ProbeFailure('peer-lock-not-released', text, `${label}: ${text}`);
};

const probeLocking = async ({ own, peer, timeoutMs }: PeerContext): Promise<ProbeMeasurement> => {
  const name = 'peer.lock';
  touch(`${own}/${name}`);
  await pollUntil(() => readdirSync(peer).includes(name), VISIBLE_MS_MAX);
  const here = createLockProcess(own, timeoutMs);
  const there = createLockProcess(peer, timeoutMs);
  try {
    const releaseDelayHere = await checkLockAcrossMounts(
      'locked on this mount',
      `${own}/${name}`,
      createLockWitness(there, name),
      timeoutMs,
    );
    const releaseDelayOnPeer = await checkLockAcrossMounts(
      'locked on the peer mount',
      `${peer}/${name}`,
      createLockWitness(here, name),
      timeoutMs,
    );
    return {
      figure:
        'a lock on either mount excludes the other; ' +
        `releases seen after ${releaseDelayHere} and ${releaseDelayOnPeer}`,
    };
  } finally {
    there.close();
    here.close();
  }
};

/** Checks that the next holder of the lock reads what the previous one wrote under it. */
const probeDataUnderLock = async ({ own, peer }: PeerContext): Promise<ProbeMeasurement> => {
  const [lock, data] = ['data.lock', 'data'];
  touch(`${own}/${lock}`);
  writeFileSync(`${own}/${data}`, 'old', { flush: true });
  await pollUntil(() => readdirSync(peer).includes(data), VISIBLE_MS_MAX);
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
  throw new ProbeFailure(
    'peer-data-stale',
    detail,
    'the second mount still sees old data after a write on this one',
  );
};

/**
 * If a change takes longer than this to become visible through the other mount, the probe reports a
 * problem.
 */
const LATE_MS = 250;

const probeWriteModes = async ({ own, peer }: PeerContext): Promise<ProbeMeasurement> => {
  // `kept` is the result of overwriting one file, and `fresh` of creating a new file each time.
  const { kept, fresh } = await measureWriteModes(own, peer);
  const figure =
    `a message round trip takes ${formatRoundTrips(kept)} through an overwritten file, ` +
    `and ${formatRoundTrips(fresh)} through new files`;
  if (kept.hasTimedOut && fresh.hasTimedOut) throw new ProbeFailure('peer-blind', figure);
  const isLate = (writeMode: typeof kept): boolean =>
    writeMode.hasTimedOut || writeMode.medianMs > LATE_MS;
  const detailOf = (writeMode: typeof kept): string =>
    `a round trip between the mounts took ${formatRoundTrips(writeMode)}`;
  return {
    figure,
    diagnoses: [
      ...(isLate(kept) ? [createDiagnosis('peer-in-place-late', detailOf(kept))] : []),
      ...(isLate(fresh) ? [createDiagnosis('peer-listing-late', detailOf(fresh))] : []),
    ],
  };
};

const delayText = (ms: number | null): string =>
  ms === null ? `> ${ROUND_DEADLINE_MS / 1000} s` : formatMilliseconds(ms);

/**
 * Measures how long the other mount caches a failed lookup, and the content of a file replaced by a
 * rename.
 */
const probeNameCache = async ({ own, peer }: PeerContext): Promise<ProbeMeasurement> => {
  // Look the name up before it exists, so that the second mount caches the failure.
  const existedAlready = existsSync(`${peer}/early`);
  touch(`${own}/early`);
  const createdVisibleMs = await pollUntil(
    () => existedAlready || existsSync(`${peer}/early`),
    ROUND_DEADLINE_MS,
  );
  writeFileSync(`${own}/replaced`, 'old', { flush: true });
  await pollUntil(() => readdirSync(peer).includes('replaced'), VISIBLE_MS_MAX);
  readFileSync(`${peer}/replaced`, 'latin1');
  writeFileSync(`${own}/replacing`, 'new!', { flush: true });
  renameSync(`${own}/replacing`, `${own}/replaced`);
  const isNew = (): boolean =>
    // The read may fail as long as the second mount still caches the replaced file's handle.
    unlessFailing(() => readFileSync(`${peer}/replaced`, 'latin1') === 'new!') ?? false;
  const replacedVisibleMs = await pollUntil(isNew, ROUND_DEADLINE_MS);
  const isLate = createdVisibleMs === null || createdVisibleMs > LATE_MS;
  const lookupText =
    'a file that the second mount had found missing appears there ' +
    `${delayText(createdVisibleMs)} after it is created`;
  return {
    figure: `${lookupText}; a rename is visible after ${delayText(replacedVisibleMs)}`,
    diagnoses: isLate ? [createDiagnosis('peer-names-cached', lookupText)] : [],
  };
};

export const PEER_PROBES: readonly Probe<PeerContext>[] = [
  { name: 'peer_directory', run: probeSameDirectory },
  { name: 'peer_clients', run: probeClients, needs: ['peer_directory'] },
  { name: 'peer_lock', run: probeLocking, needs: ['peer_directory', 'lock_exclusion'] },
  { name: 'peer_data', run: probeDataUnderLock, needs: ['peer_lock'] },
  { name: 'peer_fcntl', run: probePeerFcntl, needs: ['peer_directory', 'fcntl_lock'] },
  { name: 'peer_create_once', run: probePeerCreateOnce, needs: ['peer_directory', 'create_once'] },
  { name: 'peer_carriers', run: probeWriteModes, needs: ['peer_directory'] },
  { name: 'peer_names', run: probeNameCache, needs: ['peer_directory'] },
];
