/**
 * Handles watched input files that are rewritten, so that the latest version of each file is the
 * one that counts. An earlier version that failed, such as a partial upload, is withdrawn. If a
 * file reverts to an earlier version, that version runs again.
 *
 * A command that writes to its own input would cause an endless loop, and there is no way to
 * identify who wrote a file. So if a file keeps changing during or just after its own command, it
 * is rerun only a few times in a row.
 */
import type { Ledger } from '../ledger/ledger.ts';
import type { TakenLease } from '../ledger/rules/lease.ts';
import type { NewItem } from '../ledger/rules/requests.ts';
import { isSelected } from '../ledger/rules/selection.ts';
import { CorrectedInputs } from '../ledger/selection/corrected-inputs.ts';
import type { Clock } from '../../base/ports/clock.ts';

const CHANGES_IN_A_ROW_MAX = 3;
/**
 * A change detected this soon after a command may have been made by it. The time covers the two
 * polls needed to detect a change, and the shortest NFS attribute cache timeout.
 */
const JUST_AFTER_MS = 6_000;
const FILES_NAMED_MAX = 3;

interface Context {
  readonly ledger: Ledger;
  readonly clock: Pick<Clock, 'now' | 'wall'>;
  readonly warn?: (text: string) => void;
}

/**
 * A series of consecutive changes to one file, which the commands running on it may have caused.
 */
interface Series {
  /** The number of changes in the series so far. */
  changes: number;
  /** The item keys of the file's versions that are not yet known to have finished. */
  readonly open: Set<string>;
  /** When one of those versions was last observed to be running or to have just finished. */
  ranAtMs: number;
  /** The same moment by the wall clock, for comparison with modification times. */
  ranAtWallMs: number;
}

export class RewrittenInputs {
  private readonly context: Context;
  private readonly ledger: Ledger;
  private readonly series = new Map<string | null, Series>();
  /** The entries of `series` that have unfinished versions. */
  private readonly followed = new Set<Series>();
  private readonly warnedNames = new Set<string | null>();
  /** The latest version of each changed file, by file name. */
  private readonly latest = new Map<string | null, NewItem>();
  /** The number of failed items when they were last compared with `latest`. */
  private lastFailedCount = 0;

  constructor(context: Context) {
    this.context = context;
    this.ledger = context.ledger;
  }

  /** Reads the latest transactions, because some shards are tracked only by other masters. */
  private async refresh(): Promise<void> {
    if (this.ledger.owners.masters > 1) await this.ledger.refresh();
  }

  /**
   * Updates the series that have unfinished versions. Call this after each poll of the input
   * directory.
   */
  async follow(): Promise<void> {
    if (this.followed.size === 0) return;
    await this.refresh();
    for (const series of this.followed) this.update(series);
  }

  private update(series: Series): void {
    const { clock } = this.context;
    for (const key of series.open) {
      const phase = this.ledger.selector.stateOf(key)?.phase ?? 'pending';
      if (phase === 'pending') continue;
      series.ranAtMs = clock.now();
      series.ranAtWallMs = clock.wall();
      if (phase !== 'leased') series.open.delete(key);
    }
    if (series.open.size === 0) this.followed.delete(series);
  }

  /**
   * Returns false, and warns, if this version must not run because its file appears to be in a
   * rewrite loop. Call this before `note`.
   */
  admits(item: NewItem): boolean {
    const { selector } = this.ledger;
    const { name, watchedNs } = item;
    const key = selector.keyOf(item);
    const before = this.latest.get(name);
    if (before !== undefined && selector.keyOf(before) === key) return true;
    const series = this.series.get(name) ?? {
      changes: 0,
      open: new Set<string>(),
      ranAtMs: -Infinity,
      ranAtWallMs: -Infinity,
    };
    this.update(series);
    // Decide whether the file's own command may have made this change. With many files, a change
    // can be detected long after it happened, so the file's modification time is also compared with
    // when the command last ran.
    const mayBeSelfWrite =
      this.context.clock.now() - series.ranAtMs < JUST_AFTER_MS ||
      Number(watchedNs) / 1e6 <= series.ranAtWallMs;
    if (mayBeSelfWrite) series.changes += 1;
    else if (series.open.size === 0) series.changes = 1;
    if (series.changes > CHANGES_IN_A_ROW_MAX) {
      // No command is pending or running on the file, so any further change comes from another
      // writer and starts a new series.
      if (series.open.size === 0) this.series.delete(name);
      this.warnAboutLoop(item);
      return false;
    }
    series.open.add(key);
    this.series.set(name, series);
    this.followed.add(series);
    return true;
  }

  private warnAboutLoop({ name, item }: NewItem): void {
    if (this.warnedNames.has(name) || this.warnedNames.size === FILES_NAMED_MAX) return;
    this.warnedNames.add(name);
    const more =
      this.warnedNames.size === FILES_NAMED_MAX ? ' (further such warnings are suppressed)' : '';
    this.context.warn?.(
      `${name ?? item} changes whenever its command runs, so --watch ignores the latest change ` +
        `to avoid an endless loop; make the command write to {out}, not to its input${more}`,
    );
  }

  /**
   * Records the latest version of a file. Call this before the item is added. Resolves to the
   * number of items that run again.
   */
  async note(item: NewItem): Promise<number> {
    const { selector } = this.ledger;
    const before = this.latest.get(item.name);
    this.latest.set(item.name, item);
    this.lastFailedCount = 0;
    await this.refresh();
    const key = selector.keyOf(item);
    const known = selector.stateOf(key);
    if (known === undefined) return 0;
    // On a file's first change, `latest` has no entry for it yet. Its previous version is then the
    // one in the current selection.
    const isUnchanged =
      before === undefined ? isSelected(known, selector.selection) : selector.keyOf(before) === key;
    return isUnchanged ? 0 : (await selector.repeat(item)).again;
  }

  /**
   * Cancels the retry delays of superseded versions. Such a version is withdrawn only when its next
   * attempt finds that the file was replaced, or when it fails permanently, so a delay would only
   * postpone the withdrawal.
   */
  private endSupersededRetryDelays(): void {
    const { claims, selector } = this.ledger;
    claims.waits.endWhere(selector.states, (key, { name }) => {
      const latest = this.latest.get(name);
      return latest !== undefined && selector.keyOf(latest) !== key;
    });
  }

  /**
   * Withdraws superseded versions that have failed. Call this periodically, because an earlier
   * version may fail after the latest one was found.
   */
  async withdrawFailed(): Promise<TakenLease[]> {
    if (this.latest.size > 0) this.endSupersededRetryDelays();
    const { failed } = this.ledger.counts();
    if (this.latest.size === 0 || failed === this.lastFailedCount) return [];
    await this.refresh();
    const corrected = new CorrectedInputs(this.ledger.selector);
    const withdrawn = await corrected.withdrawFailed([...this.latest.values()]);
    this.lastFailedCount = failed - withdrawn.length;
    return withdrawn;
  }
}
