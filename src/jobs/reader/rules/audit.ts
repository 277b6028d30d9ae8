/**
 * The invariants that `verify` checks among a job's records: the chain of views, the log of each
 * shard, and the published results against the ledger. A shard's log consists of numbered
 * transactions. Compaction saves the shard's state as a snapshot, and removes old transactions.
 *
 * Guarantee: each violation is reported once, with the path of its record.
 *
 * Not guaranteed: that consistent records are authentic. The digests use no secret key, so they do
 * not detect deliberate tampering.
 */
import type { Transaction, View } from '../../../base/records/record-kinds.ts';
import type { Result } from '../../../base/records/generated/result.ts';
import { checkState } from '../../../runner/ledger/rules/invariants.ts';
import {
  applyTransaction,
  needsNoMember,
  type ShardState,
} from '../../../runner/ledger/rules/ledger.ts';
import type { ItemState } from '../../../base/records/items/item.ts';
import { describeDifference } from '../../../runner/ledger/rules/snapshot.ts';
import { validateViewTransition } from '../../../coordinator/members/rules/view-change.ts';
import {
  isRetirement,
  validateView,
  viewNumbersToRead,
} from '../../../coordinator/members/rules/view.ts';
import type { InspectionFinding } from '../../../base/records/inspection.ts';
import { collectedThrough } from '../../../base/records/collected.ts';
import { layout } from '../../../base/records/layout.ts';

export interface AuditedViews {
  readonly byNumber: ReadonlyMap<number, View>;
  /** Views up to this number may have been removed by `gc`, so no record is checked against them. */
  readonly collected: number;
}

interface ViewAudit {
  readonly views: AuditedViews;
  readonly retired: ReadonlySet<string>;
  readonly findings: readonly InspectionFinding[];
}

/**
 * Checks the views in a listing of `views/`, starting after the last `gc --retire`. Returns the
 * readable ones by number, the epochs of the retired jobs, and the violations.
 */
export const auditViews = (
  names: readonly string[],
  /** Returns the view, the reason why it is invalid, or null if it is absent. */
  read: (path: string) => View | string | null,
): ViewAudit => {
  const retired = new Set<string>();
  const views = new Map<number, View>();
  const findings: InspectionFinding[] = [];
  const lastViews = new Map<string, number>();
  let prior: View | null = null;
  let first = 1;
  const collected = collectedThrough(names);
  for (const number of viewNumbersToRead(names)) {
    const path = layout.view(number);
    const report = (text: string): void => void findings.push({ path, text });
    const view = read(path);
    // Of the views that `gc` has thinned out, only the retirements still decide anything.
    if (number <= collected) {
      if (view !== null && typeof view !== 'string' && isRetirement(view)) retired.add(view.epoch);
      continue;
    }
    if (view === null || typeof view === 'string') {
      report(
        view ??
          "is missing, leaving a gap in the job's membership history; restore it from a backup",
      );
      prior = null;
      continue;
    }
    if (isRetirement(view)) {
      [prior, first, findings.length] = [null, number + 1, 0];
      views.clear();
      retired.add(view.epoch);
      continue;
    }
    const problem = validateView(view, number);
    if (problem !== null) report(problem);
    if (number === first && view.previous !== '')
      report(
        "is corrupt (it is the job's first membership record, but refers to an earlier one); " +
          'restore it from a backup',
      );
    if (prior !== null && view.previous !== prior.digest)
      report(
        `has the wrong checksum for ${layout.view(number - 1)}, so one of the two files is ` +
          'corrupt; restore both from a backup',
      );
    else if (prior !== null && view.epoch !== prior.epoch)
      report(
        `this file and ${layout.view(number - 1)} belong to different jobs (this one has epoch ` +
          `${view.epoch}); restore the coordination directory from a backup`,
      );
    else if (prior !== null && problem === null) {
      const wrong = validateViewTransition(prior, view);
      if (wrong !== null) report(wrong);
    }
    for (const { incarnation } of view.members) {
      const earlier = lastViews.get(incarnation);
      // A dropped master always rejoins with a new incarnation (master ID).
      if (earlier !== undefined && earlier < number - 1)
        report(
          `is corrupt (it lists master ${incarnation.slice(0, 12)}, which had already left the ` +
            `job after view ${earlier}); restore it from a backup`,
        );
      lastViews.set(incarnation, number);
    }
    views.set(number, view);
    prior = view;
  }
  return { views: { byNumber: views, collected }, retired, findings };
};

/** Checks a transaction's writer and member list against the view that it names. */
const checkTransactionView = (transaction: Transaction, views: AuditedViews): string | null => {
  if (views.collected > 0 && transaction.view <= views.collected) return null;
  const view = views.byNumber.get(transaction.view);
  if (view === undefined)
    return (
      `this ledger entry cannot be fully checked, because ${layout.view(transaction.view)} is ` +
      'missing or damaged; restore that file from a backup'
    );
  const members = view.members.map(({ incarnation }) => incarnation);
  if (!members.includes(transaction.incarnation) && !needsNoMember(transaction))
    return (
      `this ledger entry may be corrupt: master ${transaction.incarnation.slice(0, 12)} wrote ` +
      `it, but was not a member of the job at the time (view ${transaction.view})`
    );
  const [first] = transaction.operations;
  if (first?.kind !== 'view') return null;
  const isSame =
    first.members.length === members.length && first.members.every((one) => members.includes(one));
  return isSame
    ? null
    : 'this ledger entry is corrupt: it lists different masters than ' +
        layout.view(transaction.view);
};

/** The files in a shard's directory. */
export interface ShardFiles {
  /** Numbers of its snapshots, ascending. */
  readonly snapshots: readonly number[];
  /** Returns the state in a snapshot, or the reason why it is invalid. */
  readonly restore: (number: number) => ShardState | string;
  /**
   * The highest transaction number in a segment (a subdirectory of the shard's log); 0 if the
   * segment is empty or missing.
   */
  readonly highest: (segment: string) => number;
  /** Returns the transaction, the reason why it is invalid, or null if it is absent. */
  readonly read: (path: string) => Transaction | string | null;
}

/**
 * Replays what remains of a shard's log, and compares each snapshot with the replayed state. Stops
 * at the first invalid transaction, because later ones cannot be checked.
 */
export class ShardAudit {
  readonly findings: InspectionFinding[] = [];
  state: ShardState;
  private readonly files: ShardFiles;
  private readonly views: AuditedViews;

  constructor(state: ShardState, files: ShardFiles, views: AuditedViews) {
    this.state = state;
    this.files = files;
    this.views = views;
  }

  private report(path: string, text: string): void {
    this.findings.push({ path, text });
  }

  /**
   * Continues the replay from the next readable snapshot, when the transactions that lead to it are
   * missing. Returns false if there is no such snapshot.
   *
   * `problem` is the finding to report for this gap, or null for none. It is reported only if the
   * snapshot is the newest. A gap before an older snapshot is legitimate: a compaction may have
   * removed the transactions, and been interrupted before it removed that snapshot.
   */
  private skipToSnapshot(problem: string | null): boolean {
    for (const number of this.files.snapshots) {
      if (number <= this.state.number) continue;
      const path = layout.snapshot(this.state.epoch, this.state.shard, number);
      const restored = this.files.restore(number);
      if (typeof restored === 'string') this.report(path, restored);
      else {
        const hasLaterSnapshot = this.files.snapshots.some((other) => other > number);
        if (problem !== null && !hasLaterSnapshot) this.report(path, problem);
        this.state = restored;
        return true;
      }
    }
    return false;
  }

  /** Applies the next transaction; returns false if the log cannot be followed any further. */
  private applyNextTransaction(): boolean {
    const path = layout.transaction(this.state.epoch, this.state, this.state.number + 1);
    const transaction = this.files.read(path);
    if (transaction === null || typeof transaction === 'string') {
      this.report(
        path,
        transaction ??
          'is missing, so later entries in this part of the ledger cannot be replayed; ' +
            'restore it from a backup',
      );
      return false;
    }
    const applied = applyTransaction(this.state, transaction);
    if (!applied.ok) {
      this.report(path, applied.invalid);
      return false;
    }
    const refusal = checkTransactionView(transaction, this.views);
    if (refusal !== null) this.report(path, refusal);
    this.compareWithSnapshot();
    return true;
  }

  /** A snapshot must equal the state that the transactions before it produce. */
  private compareWithSnapshot(): void {
    const { epoch, shard, number } = this.state;
    if (!this.files.snapshots.includes(number)) return;
    const restored = this.files.restore(number);
    const problem =
      typeof restored === 'string' ? restored : describeDifference(this.state, restored);
    if (problem !== null) this.report(layout.snapshot(epoch, shard, number), problem);
  }

  walk(): void {
    // Compaction may have removed the log's first segment.
    if (this.files.highest(this.state.segment) === 0) this.skipToSnapshot(null);
    do
      while (this.state.number < this.files.highest(this.state.segment))
        if (!this.applyNextTransaction()) return;
    while (
      this.skipToSnapshot(
        'this saved summary of the ledger cannot be checked, because some of the transactions ' +
          'that it summarizes are missing',
      )
    );
    const broken = checkState(this.state);
    const { epoch, number } = this.state;
    if (broken !== null) this.report(layout.transaction(epoch, this.state, number), broken);
  }
}

/**
 * Returns how a published result contradicts the ledger, or null if it does not. `known` holds the
 * item under which the result was found, that item's state in the ledger, and the digest of the
 * record.
 */
export const validateResult = (
  result: Result,
  known: { readonly item: string; readonly state: ItemState | undefined; readonly sha256: string },
): string | null => {
  const { item, state, sha256 } = known;
  if (result.item !== item)
    return (
      `should hold the result of ${state?.name ?? item}, but holds that of ` +
      `${result.name ?? result.item} instead; do not rely on this file`
    );
  if (state === undefined)
    return (
      `is a stray result for ${result.name ?? item}, which is not an item of this job; ` +
      'move it out of this directory'
    );
  if (state.record === '')
    return (
      `holds a result for ${result.name ?? item} that the job never recorded ` +
      `(the item's state is '${state.phase}'); do not rely on this file`
    );
  if (state.record !== sha256)
    return (
      `the result of ${result.name ?? item} is stale or was altered; to recreate it, run ` +
      '`verify --contents`, then run the job with --rerun changed'
    );
  if (result.token !== state.grants)
    return (
      `holds the result of the wrong attempt for ${result.name ?? item} ` +
      `(token ${result.token} instead of ${state.grants}); do not rely on this file`
    );
  return null;
};
