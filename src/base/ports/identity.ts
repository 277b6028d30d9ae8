/**
 * Identifies the file system client that this process uses, and the directories in which it ran its
 * local probes (single-host checks of the file operations that flockstep needs).
 */
import type { ErrorCode } from '../errors/errors.ts';
import type { FailureCause } from '../errors/failure-kinds.ts';
import type { LockKind } from '../records/lock-kinds.ts';

export interface ClientIdentity {
  /**
   * The kernel's boot id, followed by the device number of the coordination directory's mount. At
   * most 255 characters.
   */
  readonly client: string;
  /**
   * True if a test injected the identity. Every record that depends on the identity is then marked
   * accordingly.
   */
  readonly synthetic: boolean;
  /** This and the following fields are for diagnosis and are never compared. */
  readonly host: string;
  readonly pid: number;
  readonly kernel: string;
  readonly mount: { readonly type: string; readonly source: string; readonly options: string };
}

/** How the records of a job describe a master's process. */
export interface MemberProcess {
  readonly incarnation: string;
  readonly host: string;
  readonly pid: number;
}

export interface IdentityPort {
  /** Rereads the identity on each call, because a remount changes it. Throws on failure. */
  observe(): ClientIdentity;
}

/**
 * Identifies one of a job's two roots (its coordination and output directories) as one client saw
 * it. It is compared only with what the same client sees later.
 */
export interface RootIdentity {
  /**
   * The directory's name in messages: 'state root' for the coordination directory, or 'publication
   * root' for the output directory.
   */
  readonly label: string;
  readonly device: string;
  readonly inode: string;
  /** The type, source and options of its mount, or '' if they are unknown. */
  readonly mount?: string;
}

/**
 * The file operations that passed the local probes, and the directories in which they were probed.
 */
export interface Capability {
  readonly operations: readonly LocalOperation[];
  readonly roots: readonly RootIdentity[];
}

/** A failure on this master's own host, which it reports in the first phase of a lock proof. */
export interface LocalFailure {
  /** One line. */
  readonly text: string;
  readonly cause: FailureCause;
  readonly errno?: string | undefined;
}

/** What a master has found out about its own host, without involving the other masters. */
export interface LocalObservation {
  /** Null if it could not be established; `localError` then gives the reason. */
  readonly capability: Capability | null;
  readonly identity: ClientIdentity | null;
  /** All local failures so far, joined, or '' if there were none. */
  readonly localError: string;
  /** The cause of the first local failure. */
  readonly localCause?: FailureCause;
  /**
   * The error code with which this master exits because of `localError`. Default: E_NOT_QUALIFIED.
   */
  readonly localCode?: ErrorCode;
}

/** The nine local probes, in canonical order. */
export const LOCAL_OPERATIONS = [
  'file_fsync',
  'directory_fsync',
  'same_directory_replace',
  'cross_directory_replace',
  'publication_replace',
  'hard_link',
  'durable_unlink',
  'advisory_lock_exclusion',
  'advisory_lock_release',
] as const;

export type LocalOperation = (typeof LOCAL_OPERATIONS)[number];

/**
 * The probes that a lock type needs. `--lock names` makes no lock calls, so it skips the lock
 * probes.
 */
export const operationsFor = (kind: LockKind = 'flock'): readonly LocalOperation[] =>
  kind === 'names'
    ? LOCAL_OPERATIONS.filter((name) => !name.startsWith('advisory_lock'))
    : LOCAL_OPERATIONS;
