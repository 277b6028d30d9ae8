/** Chooses the kind of lock that `doctor` recommends, from its probes and the mount's diagnoses. */
import { kindsToTry, LOCK_KINDS, type LockKind, type LockOption } from '../records/lock-kinds.ts';
import { severityOf, type Diagnosis, type DiagnosisCode } from './diagnoses.ts';
import { mountDiagnoses, type MountDescription } from './mount-diagnoses.ts';

export interface ExaminedMount {
  /** The outcome of each probe that `doctor` ran, such as 'passed' or 'failed'. */
  readonly readings: readonly { readonly probe: string; readonly outcome: string }[];
  readonly diagnoses: readonly Diagnosis[];
}

/**
 * For each lock type: the local probe that must pass, the probe between two mounts, and a pattern
 * for all the probes that must not fail.
 */
const PROBES: Readonly<Record<LockKind, { local: string; peer: string; all: RegExp }>> = {
  flock: { local: 'lock_exclusion', peer: 'peer_lock', all: /^(lock_.*|peer_lock)$/ },
  fcntl: { local: 'fcntl_lock', peer: 'peer_fcntl', all: /^(fcntl_lock|peer_fcntl)$/ },
  names: { local: 'create_once', peer: 'peer_create_once', all: /^(peer_)?create_once$/ },
};

/** Diagnoses that mean that neither flock nor fcntl locks work across hosts. */
const NO_SHARED_LOCKS: readonly DiagnosisCode[] = [
  'nfs-nolock',
  'smb-nobrl',
  'lustre-localflock',
  'lustre-no-flock',
  'cluster-localflocks',
  'beegfs-locks',
];
/** Diagnoses that mean that flock does not work across hosts, although fcntl locks may. */
const NO_SHARED_FLOCK: readonly DiagnosisCode[] = [
  'nfs-local-lock',
  'moosefs-no-bsd-locks',
  'gpfs-locks',
];

/**
 * Diagnoses that mean that flock is host-local or unavailable, in which case `--lock auto` tries
 * fcntl.
 */
export const LEADS_TO_FCNTL: ReadonlySet<DiagnosisCode> = new Set<DiagnosisCode>([
  ...NO_SHARED_FLOCK,
  'lock-unsupported',
  'lock-no-service',
  'lock-granted-twice',
  'lock-kept-here',
  'peer-lock-not-exclusive',
]);

/** Whether a diagnosis is about flock or fcntl locks, and so does not affect `--lock names`. */
const concernsKernelLocks = (code: DiagnosisCode): boolean =>
  /^(peer-)?lock-/.test(code) || NO_SHARED_LOCKS.includes(code) || NO_SHARED_FLOCK.includes(code);

/** Whether a diagnosis from the mount table says that this lock type does not span hosts. */
const isLocalByMount = (kind: LockKind, { code, detail }: Diagnosis): boolean => {
  if (kind === 'names') return false;
  if (NO_SHARED_LOCKS.includes(code) || detail === 'local_lock=all') return true;
  return kind === 'flock' && NO_SHARED_FLOCK.includes(code);
};

/**
 * Finds a mount option that makes locks host-local for every lock type that the `--lock` setting
 * `option` allows. Returns that mount option's diagnosis, or null. Only explicit mount options
 * count: a file system's default behaviour, or a missing option, is not conclusive.
 */
export const optionThatKeepsLocal = (
  mount: MountDescription,
  option: LockOption,
): Diagnosis | null =>
  mountDiagnoses(mount)
    .filter(({ code }) => severityOf(code) === 'unfit' && code !== 'lustre-no-flock')
    .find((diagnosis) => kindsToTry([option]).every((kind) => isLocalByMount(kind, diagnosis))) ??
  null;

const hasPassed = ({ readings }: ExaminedMount, probe: string): boolean =>
  readings.some((reading) => reading.probe === probe && reading.outcome === 'passed');

/** Whether a probe from a second client has shown that this lock type is exclusive. */
export const isConfirmedByPeer = (examined: ExaminedMount, kind: LockKind): boolean =>
  hasPassed(examined, PROBES[kind].peer) &&
  !examined.diagnoses.some(({ code }) => code === 'peer-same-client');

const lockWorks = (examined: ExaminedMount, kind: LockKind): boolean => {
  const { local, all } = PROBES[kind];
  const { readings, diagnoses } = examined;
  if (readings.some(({ probe, outcome }) => outcome === 'failed' && all.test(probe))) return false;
  if (!hasPassed(examined, local)) return false;
  return isConfirmedByPeer(examined, kind) || !diagnoses.some((each) => isLocalByMount(kind, each));
};

/**
 * The first lock type that works. Null if none does, or if the mount is unusable for another
 * reason.
 */
export const lockToUse = (examined: ExaminedMount): LockKind | null => {
  const isUnusable = examined.diagnoses.some(
    ({ code }) => severityOf(code) === 'unusable' && !concernsKernelLocks(code),
  );
  return isUnusable ? null : (LOCK_KINDS.find((kind) => lockWorks(examined, kind)) ?? null);
};

/** Whether the kernel's locks are the only reason why this mount cannot run a job across hosts. */
export const lacksOnlyLocks = (diagnoses: readonly { code: string; severity: string }[]): boolean =>
  diagnoses.every(
    ({ code, severity }) =>
      severity === 'note' || severity === 'remark' || concernsKernelLocks(code as DiagnosisCode),
  );
