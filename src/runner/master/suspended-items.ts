/**
 * Names the items whose commands were suspended, at the end of the run. A program that limits its
 * own running time by the wall clock may have given up early, and still exited with status 0.
 */
import { DESPITE_QUIET, type Log } from '../../base/ports/log.ts';
import type { Lease } from '../../base/records/items/item.ts';
import { outageDurationText } from '../../base/strings/outage-text.ts';
import { listFirstNames } from '../../base/strings/words.ts';
import { forcedRerun } from '../plan/advice.ts';

export class SuspendedItems {
  private readonly names = new Set<string>();
  private longestMs = 0;

  add({ item, name }: Lease, suspendedMs: number): void {
    this.names.add(name ?? item.slice(0, 12));
    this.longestMs = Math.max(this.longestMs, suspendedMs);
  }

  warn(log: Log): void {
    if (this.names.size === 0) return;
    const names = [...this.names];
    const duration = outageDurationText(this.longestMs);
    const subject =
      names.length === 1
        ? `the command for ${listFirstNames(names)} was suspended for ${duration}`
        : `the commands for ${listFirstNames(names)} were suspended for up to ${duration}`;
    log.warn(
      { ...DESPITE_QUIET, suggestions: [forcedRerun('if so', names)] },
      `${subject}. A program with a time limit of its own may have given up early`,
    );
  }
}
