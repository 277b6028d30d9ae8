/** The types that describe an item and its lease. The rules that change them are in ledger/rules. */
import type { Revision } from '../generated/revision.ts';
import type { Transaction } from '../generated/transaction.ts';
import type { ItemInput } from './item-input.ts';

export type Operation = Transaction['operations'][number];

export type OperationOf<K extends Operation['kind']> = Extract<Operation, { kind: K }>;

export type ItemOperation = Extract<Operation, { item: string }>;

export const isOnItem = (operation: Operation): operation is ItemOperation => 'item' in operation;

export type AttemptResult = OperationOf<'complete'>['result'];

export type Interruption = NonNullable<OperationOf<'release'>['interrupted']>;

export type Usage = NonNullable<AttemptResult['usage']>;

export const FAILURE_CAUSES = ['exit', 'signal', 'timeout', 'memory'] as const;

/** How a command has failed. */
export type FailureCause = (typeof FAILURE_CAUSES)[number];

/** The cause of an attempt in which no command ran, because `--touch` found its output. */
export const ADOPTED = 'adopted';

/** The `place` of an earlier step's edited output, which is compared although no word names it. */
export const EDITED_OUTPUT = 'edited output';

/** Part of a master's last message, from which `why` learns that `--touch` left items to run. */
export const AFTER_TOUCH = 'after --touch';
/** The last message of a master that has run all the items of `--only`. */
export const AFTER_ONLY = 'the items of --only have finished';

/** Decodes a master's stored last message: the option that kept it from running the remaining items. */
export const restrictionIn = (message: string): '--touch' | '--only' | null => {
  if (message === AFTER_ONLY) return '--only';
  return message.includes(AFTER_TOUCH) ? '--touch' : null;
};

/** With `--with`, an item's key ends with this many digits that identify the versions of those paths. */
export const WITH_TAG_DIGITS = 24;

export type Delay = NonNullable<OperationOf<'fail'>['delay']>;

export type NamedFile = NonNullable<AttemptResult['namedFiles']>[number];

/**
 * A path that an attempt has recorded. `isOfEarlierRelease` is never stored:
 * base/records/legacy/named-files.ts sets it when it converts an old record.
 */
export type ComparedPath = NonNullable<AttemptResult['paths']>[number] & {
  readonly isOfEarlierRelease?: true;
};

/** What an attempt has run on, beyond what its revision and its item say. */
export type AttemptDependencies = Pick<
  AttemptResult,
  'programs' | 'namedFiles' | 'paths' | 'made' | 'inputChanged'
>;

/** The digest of a program that changed while a command ran. It equals that of no content. */
export const UNKNOWN_VERSION = '0'.repeat(64);

/** The digest of a program that is not in PATH. */
export const ABSENT_PROGRAM = 'f'.repeat(64);

/** The name under which the digest of the text of `--setup` stands among the programs. */
export const SETUP_PROGRAM = '--setup';

/** Begins the name under which an exported Bash function stands among the programs. */
export const FUNCTION_PREFIX = 'function ';

/** Ends the name of a program that only the environment of the setup finds. */
export const FROM_SETUP = ' (from --setup)';

export type MadePath = NonNullable<AttemptResult['made']>[number];

export type Declarations = NonNullable<Revision['declared']>;

export type Phase = 'pending' | 'leased' | 'committing' | 'done' | 'failed' | 'withdrawn';

export type Parameters = NonNullable<OperationOf<'add'>['parameters']>;

/**
 * The ledger packs a done item into a small row (runner/ledger/rules/item-table.ts), so its name, size
 * and other input fields then read as empty. Its result has them.
 */
export interface ItemState extends ItemInput {
  readonly phase: Phase;
  /**
   * The number of grants, which is also the token of the last one. It decreases only when the item
   * returns to a retained result, by grants under which no command has started.
   */
  readonly grants: number;
  /** The grants that count against the attempt limit, which excludes released ones. */
  readonly attempts: number;
  /** The incarnation that got the last grant; '' while the item is pending. */
  readonly owner: string;
  /** SHA-256 of the sealed result once the item is committing, and '' before. */
  readonly record: string;
  /** While committing: the sealed result, if the ledger stores it. */
  readonly sealed?: string;
  /** Why the last attempt failed, or ''. */
  readonly reason: string;
  /**
   * The revision in which the item last started, under its stored name. Absent if it never started, or
   * started in format 1, which recorded no revisions.
   */
  readonly round?: number;
  /** The members that did not find the input. */
  readonly unseenBy?: readonly string[];
  /** How often the item was leased to a master that was lost. */
  readonly losses?: number;
  /** The last selection that named the item (runner/ledger/rules/selection.ts). Absent means 0. */
  readonly selection?: number;
  /** It keeps the result that it had before a rerun (runner/ledger/rules/retained.ts). */
  readonly retains?: true;
  readonly cancelled?: true;
  /** The stored request that cancelled it has ended a lease. */
  readonly wasLeased?: true;
  /** The position of the last stored request that cancelled or retried it. */
  readonly request?: number;
  /** How often its command was ended because a master stopped. */
  readonly interruptions?: number;
  /** How many of those attempts had the whole time of their master. */
  readonly overruns?: number;
  /** The wait that the last failure asked for, until the next grant. */
  readonly delay?: Delay;
  /** For each resource, how many values of its list the item has run out of. */
  readonly exhausted?: NonNullable<OperationOf<'fail'>['exhausted']>;
}

export interface Lease
  extends
    Pick<ItemState, 'losses' | 'interruptions' | 'overruns' | 'exhausted'>,
    Pick<ItemInput, 'origin' | 'byName' | 'position' | 'rank' | 'from'>,
    Pick<ItemInput, 'modifiedNs' | 'inode' | 'watchedNs' | 'unhashed'> {
  readonly item: string;
  readonly token: number;
  readonly name: string | null;
  readonly bytes: number;
  readonly adopted: boolean;
  /** Attempts including this one. */
  readonly attempts: number;
  /** SHA-256 of the content, if it differs from the item's key. */
  readonly content?: string;
  readonly stored?: boolean;
  readonly parent?: string | null;
  readonly parameters?: Parameters;
}

/** Why a request about a lease was refused. A refused request never counts as a completion. */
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
  /** Failed items that the selection inherited from an earlier run. */
  readonly failedBefore?: number;
  /** Pending items whose last failure asked for a wait, which may be over. */
  readonly delayed?: number;
}

/** A committed result whose publication must be replayed. */
export interface CommittingItem {
  readonly item: string;
  readonly token: number;
  readonly record: string;
  /** The sealed result. If it is absent, the result is in the stage. */
  readonly sealed?: string;
  readonly owner: string;
}
