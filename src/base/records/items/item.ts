/**
 * Types that describe an item and its lease. The state transitions are in runner/ledger/rules. A
 * grant is the issuing of one lease, and a revision is one version of the job's command.
 */
import type { Revision } from '../generated/revision.ts';
import type { Transaction } from '../generated/transaction.ts';
import type { ItemInput } from './item-input.ts';

/** One change to the ledger. A transaction is a list of these. */
export type Operation = Transaction['operations'][number];

export type OperationOf<K extends Operation['kind']> = Extract<Operation, { kind: K }>;

export type ItemOperation = Extract<Operation, { item: string }>;

export const isOnItem = (operation: Operation): operation is ItemOperation => 'item' in operation;

export type AttemptResult = OperationOf<'complete'>['result'];

export type Interruption = NonNullable<OperationOf<'release'>['interrupted']>;

export type AttemptUsage = NonNullable<AttemptResult['usage']>;

export const FAILURE_CAUSES = ['exit', 'signal', 'timeout', 'memory'] as const;

/** The way in which a command failed. */
export type FailureCause = (typeof FAILURE_CAUSES)[number];

/**
 * The `cause` recorded for an attempt in which no command ran, because `--touch` adopted existing
 * output.
 */
export const ADOPTED = 'adopted';

/**
 * A special value for `ComparedPath.place`, which normally records where in the command a path
 * appears. It marks an output of an upstream step that was edited after it was produced. Such a
 * path is checked for changes even though it does not appear in the command.
 */
export const EDITED_OUTPUT = 'edited output';

/**
 * Appears in a master's final message if `--touch` left items to run. `flockstep why` checks for
 * it.
 */
export const AFTER_TOUCH = 'after --touch';
/** The final message of a master that has run all the items selected by `--only`. */
export const AFTER_ONLY = 'the items of --only have finished';
/**
 * The last message that a master records when its run finishes. It may no longer be true, because
 * items can be added later.
 */
export const NOTHING_LEFT = 'nothing is left';

interface FinalMessage {
  /** The option, if any, that prevented the master from running the remaining items. */
  readonly restriction: '--touch' | '--only' | null;
  readonly wasNothingLeft: boolean;
}

/** A master's final message is stored only as text, so the three texts above must not change. */
export const decodeFinalMessage = (message: string): FinalMessage => {
  if (message === AFTER_ONLY) return { restriction: '--only', wasNothingLeft: false };
  if (message.includes(AFTER_TOUCH)) return { restriction: '--touch', wasNothingLeft: false };
  return { restriction: null, wasNothingLeft: message === NOTHING_LEFT };
};

/**
 * With `--with`, the last hex digits of an item's key identify the versions of the `--with` paths.
 * This is the number of those digits.
 */
export const WITH_TAG_DIGITS = 24;

/** The wait before a failed attempt is retried. */
export type Delay = NonNullable<OperationOf<'fail'>['delay']>;

/** The form in which version 0.1.0 recorded a file for change detection. See `ComparedPath`. */
export type NamedFile = NonNullable<AttemptResult['namedFiles']>[number];

/**
 * A path that an attempt has recorded for change detection. `isOfEarlierRelease` is never stored:
 * base/records/legacy/named-files.ts sets it when it converts an old record. Nor is `matchOf`,
 * the pattern that a file has come to match since the attempt.
 */
export type ComparedPath = NonNullable<AttemptResult['paths']>[number] & {
  readonly isOfEarlierRelease?: true;
  readonly matchOf?: string;
};

/**
 * The programs and paths that an attempt depended on, beyond those recorded in its revision and
 * item.
 */
export type AttemptDependencies = Pick<
  AttemptResult,
  'programs' | 'namedFiles' | 'paths' | 'made' | 'inputChanged'
>;

/**
 * A sentinel digest for a program that changed while a command was running. It never matches real
 * content.
 */
export const CHANGED_PROGRAM_DIGEST = '0'.repeat(64);

/** The digest of a program that is not in PATH. */
export const ABSENT_PROGRAM = 'f'.repeat(64);

/** The name under which the digest of the `--setup` script is stored in the list of programs. */
export const SETUP_PROGRAM = '--setup';

/** The name prefix of an exported Bash function in the list of programs. */
export const FUNCTION_PREFIX = 'function ';

/** The name prefix of an environment variable in the list of programs. */
export const VARIABLE_PREFIX = '$';
/** The digest of a variable that is not set, which is the SHA-256 of `unset`. */
export const UNSET_VARIABLE = '6cbf83e080936a8f15fc9acf8777b21dd8ed68c88be41e29f33ed5b5e1adbe52';

/** The digest of a variable that `--setup` sets, which makes its value irrelevant. */
export const SET_BY_SETUP = 'e'.repeat(64);

/** The name suffix of a program that is found only in the environment created by `--setup`. */
export const FROM_SETUP = ' (from --setup)';

/** A `--makes` path, as an attempt left it. */
export type MadePath = NonNullable<AttemptResult['made']>[number];

/** The declarations, such as `--makes`, that are stored with a revision. */
export type Declarations = NonNullable<Revision['declared']>;

/**
 * An item is 'committing' once the ledger has accepted its result, until that result is published.
 * A 'withdrawn' item was given up without counting as failed, for example because its input was
 * replaced.
 */
export type ItemPhase = 'pending' | 'leased' | 'committing' | 'done' | 'failed' | 'withdrawn';

export type Parameters = NonNullable<OperationOf<'add'>['parameters']>;

/**
 * An item's state in the ledger. Done items are stored as compact rows
 * (runner/ledger/rules/item-table.ts), so their name, size and other input fields read as empty.
 * Read those from the item's result instead.
 */
export interface ItemState extends ItemInput {
  readonly phase: ItemPhase;
  /**
   * The number of leases granted, which is also the token of the latest lease. It normally only
   * grows. The exception is when a rerun is abandoned and the previous result restored: the rerun's
   * leases, which never started a command, are then subtracted.
   */
  readonly grants: number;
  /**
   * The number of leases that count against the attempt limit. A lease that its master gave back
   * (released) does not count.
   */
  readonly attempts: number;
  /** The ID (incarnation) of the master that got the latest lease; '' while the item is pending. */
  readonly owner: string;
  /**
   * SHA-256 of the serialized result record, or '' until the item reaches the phase `committing`,
   * in which the ledger has accepted its result but the result is not yet published.
   */
  readonly record: string;
  /** While committing: the serialized result record, if it is stored inline in the ledger. */
  readonly sealed?: string;
  /** Why the last attempt failed, or ''. */
  readonly reason: string;
  /**
   * The revision under which the item last started (`round` is the stored name for a revision).
   * Absent if it never started, or started in format 1, which recorded no revisions.
   */
  readonly round?: number;
  /** The members that did not find the input. */
  readonly unseenBy?: readonly string[];
  /** How many times a master was lost while holding the item's lease. */
  readonly losses?: number;
  /**
   * The number of the last selection that included the item (runner/ledger/rules/selection.ts).
   * Absent means 0.
   */
  readonly selection?: number;
  /**
   * `--rerun` has made the item pending again, but it retains its old result until the new command
   * starts (runner/ledger/rules/retained.ts).
   */
  readonly retains?: true;
  readonly cancelled?: true;
  /** The item was leased when a `cancel` request cancelled it. */
  readonly wasLeased?: true;
  /** The position, in the request log, of the last request that cancelled or retried the item. */
  readonly request?: number;
  /** How many times the item's command was killed because its master stopped. */
  readonly interruptions?: number;
  /**
   * How many of those interruptions were caused by the master's time limit, even though the command
   * had nearly all of that time to run. This suggests that the item cannot finish within the limit.
   */
  readonly overruns?: number;
  /** The retry delay set by the last failure. Cleared by the next lease. */
  readonly delay?: Delay;
  /**
   * `--timeout` and `--memory-per-item` can give a list of increasing limits for successive
   * attempts. For each of them, this counts how many of the limits the item has exceeded so far.
   */
  readonly exhausted?: NonNullable<OperationOf<'fail'>['exhausted']>;
}

/** A master's right to run an item, with the details of the item's input. */
export interface Lease
  extends
    Pick<ItemState, 'losses' | 'interruptions' | 'overruns' | 'exhausted'>,
    Pick<ItemInput, 'origin' | 'byName' | 'position' | 'rank' | 'from'>,
    Pick<ItemInput, 'modifiedNs' | 'inode' | 'watchedNs' | 'unhashed'> {
  readonly item: string;
  readonly token: number;
  readonly name: string | null;
  readonly bytes: number;
  /** True if the input is an output file of another item. Unrelated to `ADOPTED`. */
  readonly adopted: boolean;
  /** Attempts including this one. */
  readonly attempts: number;
  /** SHA-256 of the content, if it differs from the item's key. */
  readonly content?: string;
  /** True if the input was copied into the job's input store. */
  readonly stored?: boolean;
  /** The key of the item whose command produced this input, if any. */
  readonly parent?: string | null;
  readonly parameters?: Parameters;
}

/**
 * Why the ledger refused an operation on a lease, such as committing its result. A refused
 * operation never counts as completing the item.
 * - stale: the token is outdated, another master holds the lease, or it was revoked;
 * - duplicate: the lease is already completed;
 * - conflict: the lease already has a different outcome;
 * - unknown: the item was never added.
 */
export type LeaseRefusal = 'stale' | 'duplicate' | 'conflict' | 'unknown';

export interface LedgerCounts {
  readonly items: number;
  readonly pending: number;
  readonly leased: number;
  readonly committing: number;
  readonly done: number;
  readonly failed: number;
  /** Pending or failed items outside the selection, which the counts above omit. */
  readonly setAside?: number;
  /** Items among `done` and `committing` that are outside the selection. */
  readonly earlier?: number;
  /** Items in the selection that had already failed in an earlier run. */
  readonly failedBefore?: number;
  /** Pending items that have a retry delay, whether or not it has elapsed. */
  readonly delayed?: number;
}

/**
 * An item whose result is committed in the ledger, but may not have been published yet. Its
 * publication must be repeated.
 */
export interface CommittingItem {
  readonly item: string;
  readonly token: number;
  /** SHA-256 of the serialized result record. */
  readonly record: string;
  /** The serialized result record. If absent, the record is in the attempt's staging directory. */
  readonly sealed?: string;
  readonly owner: string;
}
