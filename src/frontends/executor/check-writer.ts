/** Keeps the record of the script's checks (call-checks.ts) current while the script runs. */
import { SerialQueue } from '../../base/async/queues.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { CallChecks, type SourceFile } from '../../jobs/reader/states/call-checks.ts';
import type { ExecutorOutcome } from './outcomes.ts';

/** The record is replaced as a whole, so a burst of changes is written together. */
const WRITE_DELAY_MS = 1_000;

export class CheckWriter {
  private readonly checks: CallChecks;
  private readonly isStored: (item: string) => boolean;
  private readonly queue = new SerialQueue();
  private timer: NodeJS.Timeout | undefined;

  constructor(output: string, isStored: (item: string) => boolean) {
    this.checks = new CallChecks(output);
    this.isStored = isStored;
  }

  /** Records the script's doubt about a result, unless the reading commands can see it themselves. */
  noteResult(item: string, doubt: ExecutorOutcome['doubt']): void {
    this.checks.noteResult(item, doubt === 'file' || doubt === 'failure' ? undefined : doubt);
    this.storeSoon();
  }

  async noteSources(version: string, files: readonly SourceFile[]): Promise<void> {
    await this.checks.noteSources(version, files);
    this.storeSoon();
  }

  store(): Promise<void> {
    clearTimeout(this.timer);
    this.timer = undefined;
    return this.queue.run(() => this.checks.store(this.isStored));
  }

  /** A failure is left to the last `store`, which reports it to the script. */
  private storeSoon(): void {
    if (!this.checks.hasUnsavedChanges) return;
    this.timer ??= setTimeout(() => void this.store().catch(ignoreFailure), WRITE_DELAY_MS).unref();
  }
}
