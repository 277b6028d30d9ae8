/**
 * Warns about executor runs that ended early but do not count as failures, and so would not appear
 * in the summary.
 */
import type { CommandResult } from '../../base/ports/workers.ts';
import { printable } from '../../base/strings/words.ts';

/** A master gives each warning once, and names the first affected input as an example. */
export class ExecutorNotices {
  private readonly warn: (text: string) => void;
  private readonly warned = new Set<string>();
  private crashes = 0;

  constructor(warn: (text: string) => void) {
    this.warn = warn;
  }

  private warnOnce(subject: 'memory' | 'crash' | 'unmeasured', text: string): void {
    if (!this.warned.has(subject)) this.warn(text);
    this.warned.add(subject);
  }

  noteMemoryLimit(): void {
    this.warnOnce(
      'memory',
      'an executor exceeded --memory-limit and was killed, but the inputs that it generated are still used; ' +
        '`flockstep results` shows which executions were killed',
    );
  }

  /** Records that the executor has crashed on an input that the coverage build runs without a crash. */
  noteCrash(name: string, { signal, exitStatus }: CommandResult): void {
    this.crashes += 1;
    this.warnOnce(
      'crash',
      `the executor crashed on ${printable(name)} (${signal ?? `exit status ${exitStatus}`}), ` +
        'but the coverage build did not, so this is not a finding. ' +
        'The inputs that the executor generated before it crashed are still used',
    );
  }

  noteUnmeasured(name: string): void {
    this.warnOnce(
      'unmeasured',
      `the shutdown grace period expired before all children of ${printable(name)} were ` +
        'measured, so that input will run again. Raise --shutdown-grace, or lower --timeout so ' +
        'that each input has fewer children',
    );
  }

  /**
   * Prints the total number of executor crashes if there were several, because only the first was
   * reported. Call this when the master has no work left.
   */
  report(): void {
    if (this.crashes < 2) return;
    this.warn(
      `on this master, the executor crashed on ${this.crashes} inputs that do not crash the coverage build; ` +
        '`flockstep results --columns input,exit,signal` shows them',
    );
  }
}
