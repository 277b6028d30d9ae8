/**
 * Determines why a job is stuck or slow, for `flockstep why`. The facts come from ../why/facts.ts,
 * and include each master's register (its state and heartbeat file) and notes (its log of notable
 * events).
 *
 * Guarantee: each cause is based on an observed fact, and claims no more than that fact shows.
 *
 * Not guaranteed: that the list is complete. Causes that cannot be observed from outside are
 * missing.
 */
import type { LedgerCounts } from '../../../base/records/items/item.ts';
import { ERRORS, knownCode } from '../../../base/errors/errors.ts';
import type { LockKind } from '../../../base/records/lock-kinds.ts';
import type { GroupStatus } from './group.ts';
import { slowClientsOf, type MeasuredDelays, type SlowClients } from './slow-clients.ts';
import { hasMasterExited } from '../../../coordinator/members/rules/register.ts';
import type { JobOutage } from './outages.ts';

/**
 * The state of a master's process:
 *
 * - 'absent': it has exited.
 * - 'stopped': a signal or debugger has stopped it.
 * - 'in-call': it is blocked in a system call.
 * - 'there': it is running or idle.
 * - 'unknown': it runs on another host, or may not be inspected.
 */
export type MasterProcessState = 'absent' | 'stopped' | 'in-call' | 'there' | 'unknown';

export interface MasterFacts {
  readonly rank: number;
  readonly host: string;
  readonly pid: number;
  /** Whether a heartbeat was observed. */
  readonly isAlive: boolean;
  /** The lifecycle state in its register. */
  readonly lifecycle: string | null;
  /** The time since its last heartbeat. */
  readonly silentMs: number;
  /** If the others are waiting for it beyond the member TTL, for how much longer. */
  readonly awaitedMs?: number | undefined;
  /** Number of items that it has leased. */
  readonly held: number;
  readonly process: MasterProcessState;
  /** The kernel function in which its process is blocked; '' if unknown. */
  readonly waitsIn: string;
  /**
   * A lock file of this job that its processes hold, according to this host's kernel; null if none.
   */
  readonly locks: string | null;
  /** All its commands fail immediately. */
  readonly isFailing: boolean;
  /** How its last command failed. */
  readonly lastFailure: string | null;
  /** The error that the master itself has reported, if any. */
  readonly failure: { readonly code: string; readonly text: string } | null;
}

/** A master that was dropped from the run, or rejected when it tried to join. */
export interface AbsentHost {
  readonly host: string;
  readonly pid: number;
  readonly cause: 'lost' | 'refused';
  readonly agoMs: number;
  /** The error message of a rejected master. */
  readonly said: string;
}

type PastOutage = JobOutage & { readonly agoMs: number };

/** One entry of a master's notes. */
export interface NoteFacts {
  readonly rank: number;
  readonly host: string;
  readonly kind: string;
  readonly text: string;
  readonly agoMs: number;
  /** The error code, or '' if the note is not about an error. */
  readonly code: string;
}

export interface RunningItem {
  readonly name: string;
  /** The argument to pass to `flockstep logs` to show this item. */
  readonly word: string;
  readonly rank: number;
  readonly host: string;
  /** How long its command has been running. */
  readonly runsMs: number;
}

/** An item that has failed and waits for another attempt. */
export interface DelayedItem {
  readonly name: string;
  /** The argument to pass to `flockstep logs` to show this item. */
  readonly word: string;
  readonly reason: string;
  readonly delayMs: number;
  /**
   * The remaining delay. Null if the attempt failed on another host, whose clock cannot be compared
   * with this one.
   */
  readonly leftMs: number | null;
}

export interface ProofTiming {
  readonly elapsedMs: number;
  readonly clients: number;
  /**
   * Whether this is the first proof of its view. A slow first proof is a one-time cost; only
   * renewals can keep slowing the job.
   */
  readonly isFirst?: boolean;
}

export interface FailedProof {
  readonly generation: string;
  /** The distinct hosts of its masters. */
  readonly hosts: readonly string[];
  readonly lock: LockKind;
  /** The path of its evidence record on this host. */
  readonly evidence: string;
}

export interface FreeSpace {
  readonly path: string;
  readonly freeBytes: number;
  /** Null if the file system does not count inodes. */
  readonly freeFiles: number | null;
}

export interface JobDiagnosis {
  readonly masters: readonly MasterFacts[];
  /** Present if the masters are the members of a group. */
  readonly group?: GroupStatus;
  /**
   * True if items have failed but none failed because of its command, so that there is no point in
   * suggesting `flockstep logs`.
   */
  readonly lacksLogs?: boolean;
  /** The last stored round of an unfinished `iterate` computation. */
  readonly storedRound?: number | undefined;
  /** The number of rounds of the last computation, if it finished. */
  readonly rounds?: number | undefined;
  /** Describes the exception that ended the last computation, and which member raised it. */
  readonly exception?: string | undefined;
  /** Newest first. */
  readonly absent?: readonly AbsentHost[];
  /** Null if the masters have not created the ledger yet. */
  readonly items: LedgerCounts | null;
  /** A master is still listing inputs. */
  readonly isImporting: boolean;
  /** The run uses --watch, so it waits for new files instead of ending. */
  readonly isWatching: boolean;
  readonly isPaused?: boolean;
  /**
   * The job may have more items than are counted, for example because the root master died while
   * listing the inputs.
   */
  readonly isCutShort: boolean;
  readonly memberTtlMs: number | null;
  /** How many items finished in the last `ms` milliseconds, a window of up to one minute. */
  readonly recent: { readonly ended: number; readonly ms: number } | null;
  /** Running commands, longest first. */
  readonly running: readonly RunningItem[];
  /** One of the items that are waiting for their retry delay to pass, as an example. */
  readonly delayed?: DelayedItem | undefined;
  /** Median duration of recent commands; null if none has ended. */
  readonly usualMs: number | null;
  /** Newest first. */
  readonly notes: readonly NoteFacts[];
  /** Oldest first. */
  readonly outages?: readonly PastOutage[];
  readonly proof: ProofTiming | null;
  /** The delays measured in the latest view's recent proofs, newest first. */
  readonly delays?: readonly MeasuredDelays[];
  /** Present if the last proof of the latest view has failed. */
  readonly failedProof?: FailedProof | undefined;
  readonly abort: { readonly rank: number; readonly code: string; readonly text: string } | null;
}

export interface WhyFacts {
  /** Median time of several small reads in the coordination directory. */
  readonly readMs: number;
  readonly spaces: readonly FreeSpace[];
  /**
   * Live masters that are waiting to join a view. `size` is the number of masters that each
   * expects.
   */
  readonly arrived: readonly { readonly host: string; readonly size: number }[];
  readonly job: JobDiagnosis | null;
  /** `gc --retire` has removed the job, and left only its results. */
  readonly isRetired?: boolean;
}

/**
 * One explanation of the job's state. In all variants, `said` is the error message that a master
 * recorded, or '', and `left` is the number of unfinished items.
 */
export type WhyCause =
  /** A group is held up if a member is silent or its program is suspended. */
  | { readonly kind: 'deadlock' | 'held-up-group' | 'working-group'; readonly group: GroupStatus }
  | {
      readonly kind: 'interrupted-group';
      readonly group: GroupStatus;
      readonly gone: readonly MasterFacts[];
    }
  | {
      readonly kind: 'finished';
      readonly done: number;
      readonly failed: number;
      readonly rounds: number | undefined;
      readonly lacksLogs: boolean;
    }
  | { readonly kind: 'disk-full'; readonly path: string; readonly said: string }
  | {
      readonly kind: 'nobody-works';
      readonly left: number;
      readonly code: string;
      readonly said: string;
      /** Masters whose process died without recording its exit. */
      readonly gone: readonly MasterFacts[];
      readonly isCutShort: boolean;
      /** The ledger has no items at all, as in a group whose programs only communicate. */
      readonly hasNoItems?: boolean;
      readonly isRetired?: boolean;
      readonly storedRound?: number | undefined;
      readonly exception?: string | undefined;
      /** Present if a failed lock proof ended the run. */
      readonly failedProof?: FailedProof | undefined;
    }
  /** Only `arrived` of the `size` expected masters have started. */
  | { readonly kind: 'masters-missing'; readonly arrived: number; readonly size: number }
  /** All new masters have started, and are waiting to confirm that the previous run is over. */
  | { readonly kind: 'earlier-run'; readonly arrived: number }
  | {
      readonly kind: 'dead-master' | 'silent-master' | 'sleeping-master' | 'hanging-master';
      readonly master: MasterFacts;
      /** Time until its items are given to other masters; null if unknown. */
      readonly backMs: number | null;
    }
  | { readonly kind: 'hanging-call' | 'lock-held'; readonly note: NoteFacts }
  | {
      readonly kind: 'slow-proof';
      readonly proof: ProofTiming | null;
      /**
       * How long the masters have been waiting for a proof in progress; null if unknown, or if
       * `proof` describes a finished one.
       */
      readonly forMs: number | null;
    }
  | ({ readonly kind: 'slow-client'; readonly masters: readonly MasterFacts[] } & SlowClients)
  /**
   * All of this master's commands fail. `isOnly` means that some other live master is not affected.
   */
  | { readonly kind: 'failing-host'; readonly master: MasterFacts; readonly isOnly: boolean }
  | {
      readonly kind: 'long-item';
      readonly item: RunningItem;
      /** The number of other leased items. */
      readonly others: number;
      readonly usualMs: number | null;
    }
  | { readonly kind: 'retry-delay'; readonly item: DelayedItem; readonly count: number }
  | { readonly kind: 'lost-hosts' | 'refused-hosts'; readonly hosts: readonly AbsentHost[] }
  | { readonly kind: 'outage'; readonly latest: PastOutage; readonly count: number }
  | { readonly kind: 'slow-files'; readonly readMs: number }
  | { readonly kind: 'no-new-files'; readonly done: number }
  | { readonly kind: 'waits-for-inputs'; readonly items: number }
  /** `stop` is present if the masters were told to stop before the work is done. */
  | { readonly kind: 'ending'; readonly stop?: { readonly running: number } }
  | { readonly kind: 'paused'; readonly running: number }
  | {
      readonly kind: 'goes-well';
      readonly left: number;
      readonly running: number;
      readonly perMinute: number | null;
      readonly leftMs: number | null;
      /** The job has not run long enough to have a rate. */
      readonly isYoung: boolean;
    };

/** Causes that need no action: the job is done, is working, or waits as the user asked. */
const HARMLESS: ReadonlySet<WhyCause['kind']> = new Set([
  'finished',
  'goes-well',
  'long-item',
  'retry-delay',
  'no-new-files',
  'outage',
  'ending',
  'paused',
  'waits-for-inputs',
  'working-group',
]);

export const needsAction = (kind: WhyCause['kind']): boolean => !HARMLESS.has(kind);

/** A disk with less free space than this cannot hold a few results and a transaction. */
const FREE_BYTES_MIN = 64 * 1024;
/** A job younger than this may not have a completion rate yet. */
const RECENT_MS = 60_000;
/**
 * How long a note stays valid. While the problem lasts, a master repeats the note: at least every
 * two heartbeats for a slow file operation, and on every transaction for a held lock. An older note
 * means that the problem is over.
 */
const NOTE_VALID_MS = { 'late-call': 12_000, 'lock-held': 5_000 };
/**
 * The minimum period for computing a rate. A shorter one could reflect a burst, such as results
 * that were held back during a lock proof and then published together.
 */
const RATE_MS_MIN = 5_000;
const SLOW_READ_MS = 50;
/**
 * A command counts as long once it has run for at least `LONG_MS`, and for at least `LONG_TIMES`
 * times the median duration.
 */
const LONG_MS = 10_000;
const LONG_TIMES = 5;
/** The threshold for a long command if none has finished yet, so that there is no median. */
const LONG_WITHOUT_MEDIAN_MS = 600_000;
/** A proof normally takes from a fraction of a second to a few seconds. */
const SLOW_PROOF_MS = 5_000;

export const openCount = ({ pending, leased, committing }: LedgerCounts): number =>
  pending + leased + committing;

const fullDisks = ({ spaces, job }: WhyFacts): WhyCause[] => {
  const said =
    job?.masters.find(({ failure }) => failure?.code === 'E_NO_SPACE')?.failure?.text ??
    job?.notes.find(({ code }) => code === 'E_NO_SPACE')?.text ??
    '';
  const full = spaces.find(
    ({ freeBytes, freeFiles }) =>
      freeBytes < FREE_BYTES_MIN || (freeFiles !== null && freeFiles < 1),
  );
  if (full !== undefined) return [{ kind: 'disk-full', path: full.path, said }];
  const isOver = job !== null && !job.masters.some(({ isAlive }) => isAlive);
  return isOver && said !== '' ? [{ kind: 'disk-full', path: '', said }] : [];
};

const startupWaits = ({ arrived, job }: WhyFacts): WhyCause[] => {
  const [first] = arrived;
  const isRunning = job?.masters.some(({ isAlive }) => isAlive) ?? false;
  if (first === undefined || isRunning) return [];
  return arrived.length < first.size
    ? [{ kind: 'masters-missing', arrived: arrived.length, size: first.size }]
    : [{ kind: 'earlier-run', arrived: arrived.length }];
};

const CAUSE_BY_PROCESS_STATE = {
  absent: 'dead-master',
  stopped: 'sleeping-master',
  'in-call': 'hanging-master',
  there: 'silent-master',
  unknown: 'silent-master',
} as const;

/** Whether a master has stopped sending heartbeats without recording an exit. */
export const isSilentMaster = (master: MasterFacts): boolean =>
  !master.isAlive && !hasMasterExited(master);

const silentMasters = ({ masters, memberTtlMs }: JobDiagnosis): WhyCause[] =>
  masters
    .filter(isSilentMaster)
    .toSorted((a, b) => b.held - a.held || Number(b.locks !== null) - Number(a.locks !== null))
    .map((master) => ({
      kind: CAUSE_BY_PROCESS_STATE[master.process],
      master,
      backMs: memberTtlMs === null ? null : Math.max(0, memberTtlMs - master.silentMs),
    }));

const isAwaited = (cause: WhyCause): boolean =>
  'master' in cause && cause.master.awaitedMs !== undefined;

const NEVER_STARTED = { left: 0, code: '', said: '', gone: [], isCutShort: false };

/**
 * Whether the error ends a run with exit status 70. Simply running again does not fix such errors.
 */
export const isFatal = (code: string): boolean =>
  code !== '' && ERRORS[knownCode(code)].exitCode === ERRORS.E_CONTROL.exitCode;

/**
 * The error codes with which a failed lock proof ends a run. If the run ended with another code,
 * the proof merely timed out and was not the cause.
 */
const PROOF_CODES: ReadonlySet<string> = new Set(['E_CONTROL', 'E_LOCK', 'E_NOT_QUALIFIED']);

/**
 * Whether the error that aborted a run means that the job has failed, even if no item is
 * unfinished. This applies to fatal errors and failed lock proofs. It also applies to any abort of
 * a job without items, such as a group whose programs only communicate.
 */
export const hasRunFailed = (
  abort: { readonly code: string } | null,
  items: LedgerCounts | null,
): boolean =>
  abort !== null && (isFatal(abort.code) || PROOF_CODES.has(abort.code) || items?.items === 0);

const noLiveMaster = (job: JobDiagnosis, left: number): WhyCause => {
  const ended = job.notes.find(({ kind }) => kind === 'ended');
  const failed = job.masters.find(({ failure }) => failure !== null)?.failure;
  const { code = '', text = '' } = job.abort ?? failed ?? ended ?? {};
  const gone = job.masters.filter(
    (master) => master.process === 'absent' && !hasMasterExited(master),
  );
  const { isCutShort, failedProof, group, storedRound, exception } = job;
  if (group?.interrupted === true && left === 0 && exception === undefined)
    return { kind: 'interrupted-group', group, gone };
  const isCausedByProof = failedProof !== undefined && PROOF_CODES.has(code);
  const known = { left, code, said: text, gone, isCutShort, hasNoItems: job.items?.items === 0 };
  const cause = { kind: 'nobody-works', ...known, storedRound, exception } as const;
  return isCausedByProof ? { ...cause, failedProof } : cause;
};

const lateCalls = (notes: readonly NoteFacts[]): WhyCause[] => {
  const findValidNote = (wanted: keyof typeof NOTE_VALID_MS): NoteFacts | undefined =>
    notes.find(({ kind, agoMs }) => kind === wanted && agoMs < NOTE_VALID_MS[wanted]);
  const note = findValidNote('late-call');
  const held = findValidNote('lock-held');
  return [
    ...(note === undefined ? [] : [{ kind: 'hanging-call' as const, note }]),
    ...(held === undefined ? [] : [{ kind: 'lock-held' as const, note: held }]),
  ];
};

/**
 * Reports a job whose live masters are all waiting for a lock proof, during which no result is
 * published.
 */
const blockingProofs = ({ masters, notes }: JobDiagnosis): WhyCause[] => {
  const alive = masters.filter(({ isAlive }) => isAlive);
  const isProving = ({ lifecycle }: MasterFacts): boolean =>
    lifecycle === 'qualifying' || lifecycle === 'suspended';
  if (!alive.every(isProving)) return [];
  // A suspended master lost its proof some time after the view began, and has not recorded when.
  const isFirstProof = alive.every(({ lifecycle }) => lifecycle === 'qualifying');
  const began = notes.find(({ kind }) => kind === 'begins' || kind === 'view');
  return [{ kind: 'slow-proof', proof: null, forMs: isFirstProof ? (began?.agoMs ?? null) : null }];
};

/** A renewal of the proof blocks no master, but is worth reporting if it is slow. */
const slowProofs = ({ proof }: JobDiagnosis): WhyCause[] =>
  proof !== null && proof.isFirst !== true && proof.elapsedMs >= SLOW_PROOF_MS
    ? [{ kind: 'slow-proof', proof, forMs: null }]
    : [];

const slowClients = ({ delays = [], masters }: JobDiagnosis): WhyCause[] => {
  const slow = slowClientsOf(delays);
  return slow === null ? [] : [{ kind: 'slow-client', masters, ...slow }];
};

const failingHosts = ({ masters }: JobDiagnosis): WhyCause[] => {
  const alive = masters.filter(({ isAlive }) => isAlive);
  const failing = alive.filter(({ isFailing }) => isFailing);
  const isOnly = failing.length < alive.length;
  return failing.slice(0, 1).map((master) => ({ kind: 'failing-host', master, isOnly }));
};

/** A long command holds up the job only if no item is pending. */
const longItems = ({ running, usualMs, items }: JobDiagnosis): WhyCause[] => {
  const [item] = running;
  if (item === undefined || items === null || items.pending > 0) return [];
  const isLong =
    usualMs === null
      ? item.runsMs >= LONG_WITHOUT_MEDIAN_MS
      : item.runsMs >= Math.max(LONG_MS, LONG_TIMES * usualMs);
  return isLong ? [{ kind: 'long-item', item, others: items.leased - 1, usualMs }] : [];
};

/** Retry delays hold up the job only if no other item is pending. */
const retryDelays = ({ delayed: item, items }: JobDiagnosis): WhyCause[] =>
  item !== undefined && items !== null && items.delayed === items.pending
    ? [{ kind: 'retry-delay', item, count: items.pending }]
    : [];

const pauses = ({ isPaused }: JobDiagnosis, running = 0): WhyCause[] =>
  isPaused === true ? [{ kind: 'paused', running }] : [];

const stops = ({ masters, running }: JobDiagnosis): WhyCause[] =>
  masters.some(({ isAlive, lifecycle }) => isAlive && lifecycle === 'draining')
    ? [{ kind: 'ending', stop: { running: running.length } }]
    : [];

const goesWell = ({ items, recent, running }: JobDiagnosis): WhyCause => {
  // Items whose results are still being committed count as done.
  const left = items === null ? 0 : items.pending + items.leased;
  const hasRate = recent !== null && recent.ended > 0 && recent.ms >= RATE_MS_MIN;
  const rate = hasRate ? recent.ended / recent.ms : null;
  return {
    kind: 'goes-well',
    left,
    running: Math.max(running.length, items?.leased ?? 0),
    perMinute: rate === null ? null : rate * 60_000,
    leftMs: rate === null ? null : left / rate,
    isYoung: recent === null || recent.ms < RECENT_MS,
  };
};

/** Describes what a running job is doing when nothing is holding it up. */
const normalActivity = (job: JobDiagnosis): WhyCause => {
  const { items, isImporting, isWatching } = job;
  if (items === null) return { kind: 'waits-for-inputs', items: 0 };
  if (openCount(items) > 0) return goesWell(job);
  if (isWatching) return { kind: 'no-new-files', done: items.done + items.failed };
  return isImporting ? { kind: 'waits-for-inputs', items: items.items } : { kind: 'ending' };
};

/**
 * Reports rejected and lost hosts. These causes are listed last, because the job continues without
 * those hosts.
 */
const absences = ({ absent = [] }: JobDiagnosis): WhyCause[] =>
  (['refused', 'lost'] as const).flatMap((wanted) => {
    const hosts = absent.filter(({ cause }) => cause === wanted);
    return hosts.length === 0 ? [] : { kind: `${wanted}-hosts` as const, hosts };
  });

const hasOperationsOpen = ({ members }: GroupStatus): boolean =>
  members.some(({ waits }) => waits.some(({ type }) => type !== 'claim'));

/**
 * A silent member is reported here only if a group operation is pending. Otherwise `silentMasters`
 * gives a more specific cause.
 */
const stuckGroups = ({ group }: JobDiagnosis): WhyCause[] => {
  if (group === undefined) return [];
  if (group.deadlock !== undefined) return [{ kind: 'deadlock', group }];
  const has = (wanted: string): boolean => group.members.some(({ state }) => state === wanted);
  const isHeldUp = has('stopped') || (has('silent') && hasOperationsOpen(group));
  return isHeldUp ? [{ kind: 'held-up-group', group }] : [];
};

const hasOpenItems = ({ items }: JobDiagnosis): boolean => items !== null && openCount(items) > 0;

/**
 * Omits the group if its members are only processing items, because the items' progress already
 * describes that.
 */
const workingGroups = (job: JobDiagnosis): WhyCause[] => {
  const { group } = job;
  if (group === undefined || stuckGroups(job).length > 0) return [];
  const computes = group.members.some(({ state }) => state === 'computes');
  const isShown = hasOperationsOpen(group) || (computes && !hasOpenItems(job));
  return isShown ? [{ kind: 'working-group', group }] : [];
};

const causesWhileRunning = ({ readMs }: WhyFacts, job: JobDiagnosis): WhyCause[] => {
  const allSilent = silentMasters(job);
  const awaited = allSilent.filter(isAwaited);
  const silent = allSilent.filter((cause) => !isAwaited(cause));
  const hasKnownReason = ({ kind }: WhyCause): boolean => kind !== 'silent-master';
  // No proof can succeed without an awaited master, so that master is the cause.
  const proof = awaited.length === 0 ? blockingProofs(job) : [];
  const slow = proof.length === 0 ? slowProofs(job) : [];
  const troubles: WhyCause[] = [
    ...awaited,
    ...stuckGroups(job),
    ...silent.filter(hasKnownReason),
    ...proof,
    ...lateCalls(job.notes),
    // Masters that are silent for no known reason come after the slow file operations, which may
    // explain the silence.
    ...silent.filter((cause) => !hasKnownReason(cause)),
    // If the proof is slow, list slow clients before it, as the likely cause. Otherwise they do not
    // hold up the job, and are listed after the main causes.
    ...(slow.length > 0 ? [...slowClients(job), ...slow] : []),
    ...failingHosts(job),
    ...stops(job),
    ...pauses(job, job.running.length),
    ...longItems(job),
    ...retryDelays(job),
    ...(readMs >= SLOW_READ_MS ? [{ kind: 'slow-files' as const, readMs }] : []),
  ];
  const working = workingGroups(job);
  const isExplained = troubles.length > 0 || (working.length > 0 && !hasOpenItems(job));
  const main = [...troubles, ...(isExplained ? [] : [normalActivity(job)]), ...working];
  return [...main, ...(slow.length > 0 ? [] : slowClients(job)), ...absences(job)];
};

const currentCauses = (facts: WhyFacts): readonly WhyCause[] => {
  const { job, isRetired = false } = facts;
  const leadingCauses = [...fullDisks(facts), ...startupWaits(facts)];
  if (job === null)
    return leadingCauses.length > 0
      ? leadingCauses
      : [{ kind: 'nobody-works', ...NEVER_STARTED, isRetired }];
  const { items, masters, rounds, lacksLogs = false } = job;
  if (masters.some(({ isAlive }) => isAlive))
    return [...leadingCauses, ...causesWhileRunning(facts, job)];
  const isAborted = hasRunFailed(job.abort, items);
  const isOver = items !== null && openCount(items) === 0 && !job.isCutShort && !isAborted;
  const isInterrupted =
    job.group?.interrupted === true || (job.storedRound ?? job.exception) !== undefined;
  if (isOver && !isInterrupted && startupWaits(facts).length === 0) {
    const { done, earlier = 0, failed } = items;
    return [{ kind: 'finished', done: done - earlier, failed, rounds, lacksLogs }];
  }
  const unresponsive = silentMasters(job).filter(({ kind }) => kind !== 'dead-master');
  if (leadingCauses.length > 0) return [...leadingCauses, ...unresponsive];
  // A master whose process still exists may resume, so do not advise a new run.
  const mayResume = masters.some(
    (it) => !hasMasterExited(it) && !['absent', 'unknown'].includes(it.process),
  );
  return [
    ...unresponsive,
    ...(mayResume ? [] : [noLiveMaster(job, items === null ? 0 : items.pending + items.leased)]),
    ...(isAborted ? slowClients(job) : []),
    ...pauses(job),
    ...absences(job),
  ];
};

const pastOutages = (outages: readonly PastOutage[] = []): WhyCause[] =>
  outages.slice(-1).map((latest) => ({ kind: 'outage', latest, count: outages.length }));

/** Returns at least one cause, the main one first. */
export const causesOf = (facts: WhyFacts): readonly WhyCause[] => [
  ...currentCauses(facts),
  ...pastOutages(facts.job?.outages),
];
