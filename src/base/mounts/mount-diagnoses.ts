/**
 * Derives diagnoses from a mount's type, source and options, and the likely cause of a failed
 * proof.
 *
 * This is only diagnosis: the proof alone decides whether a lock is trusted. An option may be in
 * force although it is not listed, because FUSE daemons do not report theirs to the kernel.
 */
import { DIAGNOSES, severityOf, type Diagnosis, type DiagnosisCode } from './diagnoses.ts';
import { boundedText, TEXT_CHARACTERS_MAX } from '../strings/error-text.ts';
import { type LockOption } from '../records/lock-kinds.ts';
import { decodeMountEscapes } from './escapes.ts';
import { LOCK_TEXTS } from '../records/lock-texts.ts';
import { isSlow, type FailureKind } from '../errors/failure-kinds.ts';
import { decodeProofFailure, type DecodedFailure } from '../records/proof-failure.ts';

export type MountDescription = HostFacts['mount'];

/** The value of an option's last occurrence: '' if it has no value, and null if it is absent. */
export const mountOptionOf = (options: string, name: string): string | null => {
  let found: string | null = null;
  for (const option of options.split(',')) {
    const [key, ...rest] = option.split('=');
    if (key === name) found = decodeMountEscapes(rest.join('='));
  }
  return found;
};

type Diagnoser = (mount: MountDescription) => readonly Diagnosis[];

const when = (condition: boolean, code: DiagnosisCode, detail: string): Diagnosis[] =>
  condition ? [{ code, detail }] : [];

/** For a file system whose type alone implies the diagnosis `code`, whatever its options. */
const always =
  (code: DiagnosisCode): Diagnoser =>
  ({ type, source }) => [{ code, detail: source === '' ? type : `${type} ${source}` }];

/**
 * The NFS version as a number, such as 4.2. Without an option it is 4 for type nfs4, and 3 for type
 * nfs.
 */
const nfsVersion = ({ type, options }: MountDescription): number => {
  const value = mountOptionOf(options, 'vers') ?? mountOptionOf(options, 'nfsvers');
  return value === null ? (type === 'nfs4' ? 4 : 3) : Number.parseFloat(value);
};

const nfs: Diagnoser = (mount) => {
  const { options } = mount;
  const has = (name: string): boolean => mountOptionOf(options, name) !== null;
  const isBeforeV4 = nfsVersion(mount) < 4;
  const localLock = mountOptionOf(options, 'local_lock');
  const isLocal = localLock === 'flock' || localLock === 'all';
  const lookup = mountOptionOf(options, 'lookupcache');
  // The kernel lists actimeo=0 as these four options.
  const cacheTimeOptions = ['acregmin', 'acregmax', 'acdirmin', 'acdirmax'];
  const isUncached =
    has('noac') || cacheTimeOptions.every((name) => mountOptionOf(options, name) === '0');
  const cachesFailedLookups = lookup === null || lookup === 'all';
  return [
    ...when(isBeforeV4 && has('nolock'), 'nfs-nolock', 'nolock'),
    ...when(isLocal && !has('nolock'), 'nfs-local-lock', `local_lock=${localLock}`),
    ...when(isBeforeV4, 'nfs-v3', `vers=${nfsVersion(mount)}`),
    ...when(has('soft') || has('softerr'), 'nfs-soft', has('softerr') ? 'softerr' : 'soft'),
    ...when(has('nocto'), 'nfs-nocto', 'nocto'),
    ...when(isUncached, 'nfs-noac', has('noac') ? 'noac' : 'actimeo=0'),
    ...when(!isUncached && cachesFailedLookups, 'nfs-names-cached', 'lookupcache=all, the default'),
  ];
};

const smb: Diagnoser = ({ options }) => {
  const version = mountOptionOf(options, 'vers') ?? '';
  // Whether new hard links may be briefly unusable. An SMB client caches a file under a lease (a
  // caching grant from the server) that is tied to one path, and by default retains the lease for a
  // while after closing the file. During that time, it cannot open the file under a new name.
  // Either `nolease` or `closetimeo=0` avoids this.
  const keepsLeases =
    mountOptionOf(options, 'nolease') === null && mountOptionOf(options, 'closetimeo') !== '0';
  return [
    ...when(mountOptionOf(options, 'nobrl') !== null, 'smb-nobrl', 'nobrl'),
    ...when(mountOptionOf(options, 'cache') === 'loose', 'smb-cache-loose', 'cache=loose'),
    ...when(/^1(\.|$)/.test(version), 'smb-version', `vers=${version}`),
    ...when(keepsLeases, 'smb-linked-names', 'neither nolease nor closetimeo=0 is set'),
  ];
};

const lustre: Diagnoser = ({ options }) => {
  const isLocal = mountOptionOf(options, 'localflock') !== null;
  const isGlobal = mountOptionOf(options, 'flock') !== null;
  return [
    ...when(isLocal, 'lustre-localflock', 'localflock'),
    ...when(!isLocal && !isGlobal, 'lustre-no-flock', 'the flock option is not set'),
  ];
};

const gfs2OrOcfs2: Diagnoser = ({ options }) => {
  const hasNoLockProtocol = mountOptionOf(options, 'lockproto') === 'lock_nolock';
  const detail = hasNoLockProtocol ? 'lockproto=lock_nolock' : 'localflocks';
  return when(
    hasNoLockProtocol || mountOptionOf(options, 'localflocks') !== null,
    'cluster-localflocks',
    detail,
  );
};

const moosefs: Diagnoser = ({ options }) => {
  const value = mountOptionOf(options, 'mfsnobsdlocks');
  return [
    ...when(value !== null && value !== '0', 'moosefs-no-bsd-locks', 'mfsnobsdlocks'),
    ...always('moosefs-session')({ type: 'MooseFS', source: '', options }),
  ];
};

/** WSL also mounts Windows drives as 9p. They are recognised by 'drvfs' or by a drive letter. */
const plan9: Diagnoser = (mount) =>
  /drvfs/.test(`${mount.source},${mount.options}`) || /^[A-Za-z]:/.test(mount.source)
    ? always('wsl-drive')(mount)
    : always('plan9-locks')(mount);

const entriesForTypes = (types: string, diagnoser: Diagnoser): (readonly [string, Diagnoser])[] =>
  types.split(' ').map((type) => [type, diagnoser]);

/** The key is the file system's type. A FUSE type is 'fuse.' and a subtype. */
const DIAGNOSERS: ReadonlyMap<string, Diagnoser> = new Map([
  ...entriesForTypes('nfs nfs4', nfs),
  ...entriesForTypes('cifs smb3 smb2', smb),
  ...entriesForTypes('lustre', lustre),
  ...entriesForTypes('gfs2 ocfs2', gfs2OrOcfs2),
  ...entriesForTypes('gpfs', always('gpfs-locks')),
  ...entriesForTypes('beegfs', always('beegfs-locks')),
  ...entriesForTypes('fuse.mfs fuse.moosefs fuse.mfsmount', moosefs),
  ...entriesForTypes('fuse.glusterfs glusterfs', always('gluster-cache')),
  ...entriesForTypes('ceph fuse.ceph fuse.ceph-fuse', always('ceph-late')),
  ...entriesForTypes('afs fuse.afs', always('afs-locks')),
  ...entriesForTypes('overlay fuse.fuse-overlayfs aufs', always('overlay')),
  ...entriesForTypes('tmpfs ramfs devtmpfs hugetlbfs', always('memory-file-system')),
  ...entriesForTypes(
    'ext2 ext3 ext4 xfs btrfs zfs f2fs jfs nilfs2 reiserfs bcachefs vfat exfat ntfs ntfs3 fuseblk hfsplus',
    always('local-file-system'),
  ),
  ...entriesForTypes('drvfs lxfs wslfs', always('wsl-drive')),
  ...entriesForTypes('9p', plan9),
  ...entriesForTypes(
    'vboxsf vmhgfs prl_fs fuse.vmhgfs-fuse fuse.prl_fsd',
    always('vm-shared-folder'),
  ),
]);

/** MooseFS may have the bare type "fuse", and is then recognised by its source or options. */
const effectiveTypeOf = ({ type, source, options }: MountDescription): string =>
  type === 'fuse' && (source.startsWith('mfs#') || mountOptionOf(options, 'mfsmaster') !== null)
    ? 'fuse.mfs'
    : type;

/** FUSE file systems that keep flock local to each mount by default. */
const LOCAL_LOCK_FUSE_TYPES =
  /^(fuse|virtiofs|fuse\.(bindfs|mergerfs|sshfs|unionfs|rclone|s3fs|gcsfuse|goofys|encfs|gocryptfs|portal|virtiofs))$/;

const anyFileSystem: Diagnoser = ({ options }) => [
  ...when(mountOptionOf(options, 'ro') !== null, 'mount-read-only', 'ro'),
  ...when(mountOptionOf(options, 'noexec') !== null, 'mount-noexec', 'noexec'),
];

/**
 * Whether the file system type is FUSE-based. FUSE locks are often local to one host, but the type
 * alone does not prove that. Only a probe can confirm it, with the diagnosis `lock-kept-here`.
 */
export const isFuse = (type: string): boolean => type === 'virtiofs' || /^fuse(\.|$)/.test(type);

export const mountDiagnoses = (mount: MountDescription): Diagnosis[] => {
  if (mount.type === 'unknown' || mount.type === '')
    return [{ code: 'mount-unknown', detail: 'no matching entry in /proc/self/mountinfo' }];
  const diagnoser =
    DIAGNOSERS.get(effectiveTypeOf(mount)) ??
    (isFuse(mount.type) ? null : always('unknown-file-system'));
  return [...(diagnoser?.(mount) ?? []), ...anyFileSystem(mount)];
};

/** The protocol version in a mount's options, such as "4.2" or "3.1.1"; '' if there is none. */
export const versionOf = (mount: MountDescription): string =>
  mountOptionOf(mount.options, 'vers') ?? mountOptionOf(mount.options, 'nfsvers') ?? '';

const RELEVANT_OPTIONS: ReadonlySet<string> = new Set(
  [
    'ro noexec sync errors size nr_inodes',
    'vers nfsvers proto hard soft softerr timeo lock nolock local_lock nocto noac actimeo acregmin acregmax',
    'acdirmin acdirmax lookupcache sharecache nosharecache sec addr clientaddr fsc',
    'brl nobrl cache nosharesock serverino noserverino uid gid forceuid mfsymlinks',
    'flock noflock localflock localflocks lockproto locktable mfsmaster mfsbsdlocks mfsnobsdlocks',
    'trans aname access allow_other default_permissions upperdir lowerdir workdir',
  ].flatMap((line) => line.split(' ')),
);

/** The options that affect sharing, in the mount's order. */
export const optionsThatMatter = ({ options }: MountDescription): string[] =>
  options.split(',').filter((option) => RELEVANT_OPTIONS.has(option.split('=')[0] ?? ''));

/**
 * The likely cause of a failed proof on this mount, or null. A definite cause takes precedence over
 * a guess based on the file system's type.
 */
const likelyCauseOnMount = (mount: MountDescription): Diagnosis | null => {
  const found = mountDiagnoses(mount);
  const unsuitable = found.find(({ code }) => ['unusable', 'unfit'].includes(severityOf(code)));
  if (unsuitable !== undefined) return unsuitable;
  if (LOCAL_LOCK_FUSE_TYPES.test(effectiveTypeOf(mount)))
    return { code: 'fuse-locks', detail: `${mount.type} ${mount.source}`.trim() };
  return found.find(({ code }) => /^(gpfs|beegfs|plan9|afs)-locks$/.test(code)) ?? null;
};

/** The diagnoses that follow from the kind of a failure alone. */
export const DIAGNOSIS_OF_FAILURE: Readonly<Partial<Record<FailureKind, DiagnosisCode>>> = {
  'no-lock-service': 'lock-no-service',
  'lock-unsupported': 'lock-unsupported',
  'lock-call-hung': 'lock-hangs',
};

/**
 * The maximum length of a diagnosis's `detail` when it is appended to a failure message. Messages
 * have a size limit, and the failure itself must still fit.
 */
const DETAIL_CHARACTERS_MAX = 80;

/** The likely cause of a failed proof. */
export interface Suspicion {
  readonly code: DiagnosisCode;
  /** The mount that is to blame. Absent if only the text of the failure points to the cause. */
  readonly mount?: { readonly rank: number; readonly host: string; readonly detail: string };
}

/**
 * Finds the likely cause of a failure. `facts` describes each master's host, by rank. The result is
 * deterministic, so all masters report the same cause.
 */
export const suspicionOf = (
  facts: ReadonlyMap<number, HostFacts>,
  { kind }: DecodedFailure,
): Suspicion | null => {
  const hosts = new Set([...facts.values()].map(({ host }) => host));
  const byRank = [...facts].toSorted(([a], [b]) => a - b);
  const suspects = byRank.flatMap(([rank, { host, mount }]) => {
    const found = likelyCauseOnMount(mount);
    if (found === null || (hosts.size < 2 && SINGLE_HOST_DIAGNOSES.has(found.code))) return [];
    return [{ code: found.code, mount: { rank, host, detail: found.detail } }];
  });
  // An explicit mount option is stronger evidence than the file system's type.
  const byOption = suspects.find(({ code }) => !DIAGNOSES_BY_TYPE.has(code));
  if (byOption !== undefined) return byOption;
  const code = DIAGNOSIS_OF_FAILURE[kind];
  if (code !== undefined) return { code };
  // Blame the file system's type only if a lock was actually granted twice.
  return kind === 'granted-twice' ? (suspects[0] ?? null) : null;
};

const masterOn = (host: string, rank: number): string =>
  host === '' ? `master ${rank}` : `master ${rank} on ${host}`;

const causeWithRemedy = (code: DiagnosisCode, evidence: string): string =>
  `${LOCK_TEXTS.likelyCause}${DIAGNOSES[code].cause}${evidence} ${DIAGNOSES[code].remedy}`;

const shortDetail = (detail: string): string => boundedText(detail).slice(0, DETAIL_CHARACTERS_MAX);

/**
 * Formats the cause and its remedy, or returns null. `place` formats the location of the suspected
 * mount.
 */
export const suspicionText = (suspicion: Suspicion | null, place = masterOn): string | null => {
  if (suspicion === null) return null;
  const { code, mount } = suspicion;
  const evidence = mount && ` (${shortDetail(mount.detail)}; ${place(mount.host, mount.rank)})`;
  return causeWithRemedy(code, evidence ?? '');
};

/** Why a master may never see masters on other hosts or mounts; null if no cause is known. */
export const explainIsolation = (mount: MountDescription): string | null => {
  const found = mountDiagnoses(mount).find(({ code }) => code === 'overlay');
  return found === undefined
    ? null
    : causeWithRemedy(found.code, ` (${shortDetail(found.detail)})`);
};

/**
 * File systems of a single host. They explain a failure only if the masters run on several hosts.
 */
const SINGLE_HOST_DIAGNOSES: ReadonlySet<DiagnosisCode> = new Set<DiagnosisCode>([
  'local-file-system',
  'memory-file-system',
  'overlay',
]);
/** Diagnoses that follow from a file system's type, not from a mount option. */
const DIAGNOSES_BY_TYPE: ReadonlySet<DiagnosisCode> = new Set<DiagnosisCode>([
  ...SINGLE_HOST_DIAGNOSES,
  'wsl-drive',
  'vm-shared-folder',
  'fuse-locks',
  'gpfs-locks',
  'beegfs-locks',
  'plan9-locks',
  'afs-locks',
]);

/**
 * Appends the likely cause to a lock failure's message, and returns any other message unchanged.
 * The cause is omitted if the result would exceed the message size limit.
 */
export const withLikelyCause = (text: string, facts: ReadonlyMap<number, HostFacts>): string => {
  const failure = decodeProofFailure(text);
  const isUnrelated = isSlow(failure) || failure.kind === 'lock-process-lost';
  if (!failure.concernsLocks || failure.hasLikelyCause || isUnrelated) return text;
  const cause = suspicionText(suspicionOf(facts, failure));
  if (cause === null) return text;
  const whole = `${boundedText(text)}; ${cause}`;
  return whole.length > TEXT_CHARACTERS_MAX ? text : whole;
};

/**
 * A description of a master's host, used to explain failures. The host name, kernel and mount do
 * not affect whether a proof passes.
 */
export interface HostFacts {
  readonly host: string;
  readonly kernel: string;
  readonly mount: { readonly type: string; readonly source: string; readonly options: string };
  /** The duration of one poll of the shared directory. */
  readonly roundTripMs?: number;
  /** The kind of lock that the host's master asks for. Default: flock. */
  readonly lock?: LockOption;
}
