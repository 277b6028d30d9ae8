/** Chooses the kind of lock that `doctor` recommends, from its probes and the mount's findings. */
import { kindsToTry, LOCK_KINDS, type LockKind, type LockOption } from '../records/lock-kinds.ts';
import { severityOf, type Finding, type FindingCode } from './diagnoses.ts';
import { mountDiagnoses, type MountDescription } from './mount-diagnoses.ts';

export interface Examined {
  readonly readings: readonly { readonly probe: string; readonly outcome: string }[];
  readonly findings: readonly Finding[];
}

/** For each kind: the probe that must pass, the one between two mounts, and all that must not fail. */
const PROBES: Readonly<Record<LockKind, { local: string; peer: string; all: RegExp }>> = {
  flock: { local: 'lock_exclusion', peer: 'peer_lock', all: /^(lock_.*|peer_lock)$/ },
  fcntl: { local: 'fcntl_lock', peer: 'peer_fcntl', all: /^(fcntl_lock|peer_fcntl)$/ },
  names: { local: 'create_once', peer: 'peer_create_once', all: /^(peer_)?create_once$/ },
};

/** Mounts on which neither kernel lock spans hosts, although both work on one. */
const BOTH_LOCAL: readonly FindingCode[] = [
  'nfs-nolock',
  'smb-nobrl',
  'lustre-localflock',
  'lustre-no-flock',
  'cluster-localflocks',
  'beegfs-locks',
];
const FLOCK_LOCAL: readonly FindingCode[] = [
  'nfs-local-lock',
  'moosefs-no-bsd-locks',
  'gpfs-locks',
];

/** Findings that say that flock is local or missing, in which case `--lock auto` tries fcntl. */
export const LEADS_TO_FCNTL: ReadonlySet<FindingCode> = new Set<FindingCode>([
  ...FLOCK_LOCAL,
  'lock-unsupported',
  'lock-no-service',
  'lock-granted-twice',
  'lock-kept-here',
  'peer-lock-not-exclusive',
]);

const isOfKernelLocks = (code: FindingCode): boolean =>
  /^(peer-)?lock-/.test(code) || BOTH_LOCAL.includes(code) || FLOCK_LOCAL.includes(code);

const isLocalByMount = (kind: LockKind, { code, detail }: Finding): boolean => {
  if (kind === 'names') return false;
  if (BOTH_LOCAL.includes(code) || detail === 'local_lock=all') return true;
  return kind === 'flock' && FLOCK_LOCAL.includes(code);
};

/**
 * The mount option that keeps every kind of `option` on its host, or null. What a type of file system
 * does by default, and an option that is merely absent, are not certain enough.
 */
export const optionThatKeepsLocal = (mount: MountDescription, option: LockOption): Finding | null =>
  mountDiagnoses(mount)
    .filter(({ code }) => severityOf(code) === 'unfit' && code !== 'lustre-no-flock')
    .find((finding) => kindsToTry([option]).every((kind) => isLocalByMount(kind, finding))) ?? null;

const hasPassed = ({ readings }: Examined, probe: string): boolean =>
  readings.some((reading) => reading.probe === probe && reading.outcome === 'passed');

/** Whether a second client has shown that this kind excludes. */
export const isShownByPeer = (examined: Examined, kind: LockKind): boolean =>
  hasPassed(examined, PROBES[kind].peer) &&
  !examined.findings.some(({ code }) => code === 'peer-same-client');

const works = (examined: Examined, kind: LockKind): boolean => {
  const { local, all } = PROBES[kind];
  const { readings, findings } = examined;
  if (readings.some(({ probe, outcome }) => outcome === 'failed' && all.test(probe))) return false;
  if (!hasPassed(examined, local)) return false;
  return isShownByPeer(examined, kind) || !findings.some((each) => isLocalByMount(kind, each));
};

/** The first kind that works; null if none does, or if no kind of lock would make a job run. */
export const lockToUse = (examined: Examined): LockKind | null => {
  const isUnusable = examined.findings.some(
    ({ code }) => severityOf(code) === 'unusable' && !isOfKernelLocks(code),
  );
  return isUnusable ? null : (LOCK_KINDS.find((kind) => works(examined, kind)) ?? null);
};

/** Whether the kernel's locks are the only reason why this mount cannot run a job across hosts. */
export const lacksOnlyLocks = (findings: readonly { code: string; severity: string }[]): boolean =>
  findings.every(
    ({ code, severity }) =>
      severity === 'note' || severity === 'remark' || isOfKernelLocks(code as FindingCode),
  );
