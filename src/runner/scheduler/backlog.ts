/**
 * Queues the finished attempts whose outcomes are not yet stored. They no longer occupy a worker,
 * so they accumulate while there is no valid lock proof [P-194].
 *
 * Guarantee: memory use is bounded, because no command starts while the backlog is full. Only a
 * limited number of attempts are stored concurrently, so that their file calls cannot delay the
 * heartbeat.
 */
import { FAILURES_MIN, QUICK_MS } from '../ledger/rules/host-health.ts';
import type { CommandResult } from '../../base/ports/workers.ts';
import { limitTo } from '../../base/async/queues.ts';

const STORING_MAX = 256;
const BYTES_MAX = 64 * 1024 * 1024;
/** The estimated memory per attempt, excluding its output: the lease, result and promises. */
const ATTEMPT_BYTES = 4 * 1024;
/**
 * The estimated additional memory for an attempt in an exploration, which holds the coverage
 * measurements of its children.
 */
const CHILDREN_BYTES = 256 * 1024;

type Output = Pick<
  CommandResult,
  'stdoutBase64' | 'stderrBase64' | 'stdoutTailBase64' | 'stderrTailBase64'
>;

const bytesOf = (output: Output): number =>
  [output.stdoutBase64, output.stderrBase64, output.stdoutTailBase64, output.stderrTailBase64]
    .map((text) => text?.length ?? 0)
    .reduce((sum, length) => sum + length, ATTEMPT_BYTES);

export interface BacklogContext {
  readonly hasValidProof: () => boolean;
  /** True with `--max-failures`. */
  readonly limitsFailures: boolean;
}

export class Backlog {
  private readonly context: BacklogContext;
  private bytes = 0;
  private count = 0;
  private readonly withStoringSlot = limitTo(STORING_MAX);
  /**
   * The failures that occurred since the lock proof was last valid. They cannot be written to the
   * ledger yet.
   */
  private unrecordedFailures = { quickInARow: 0, hasFinal: false };

  constructor(context: BacklogContext) {
    this.context = context;
  }

  /**
   * True if some attempts are waiting for their turn to be stored. Ledger writes must then be made
   * at once, because delaying them to form batches would hold up the queue.
   */
  get isQueuing(): boolean {
    return this.count > STORING_MAX;
  }

  /**
   * True if no command may start, either because the backlog is full or because of failures that
   * cannot be written to the ledger yet. A series of quick failures may indicate a faulty host
   * [P-137], and an item's final failure may trigger `--max-failures`. Neither can be evaluated
   * until the failures are recorded.
   */
  get blocksStarts(): boolean {
    const { hasValidProof, limitsFailures } = this.context;
    if (hasValidProof()) this.unrecordedFailures = { quickInARow: 0, hasFinal: false };
    const { quickInARow, hasFinal } = this.unrecordedFailures;
    return this.bytes >= BYTES_MAX || quickInARow >= FAILURES_MIN || (limitsFailures && hasFinal);
  }

  noteSuccess(): void {
    this.unrecordedFailures.quickInARow = 0;
  }

  noteFailure(durationMs: number, isFinal: boolean): void {
    if (durationMs < QUICK_MS) this.unrecordedFailures.quickInARow += 1;
    if (isFinal) this.unrecordedFailures.hasFinal = true;
  }

  /**
   * Queues an attempt and runs `store` when its turn comes. `output` and `hasChildren` (true in an
   * exploration) serve to estimate the memory that the attempt occupies meanwhile.
   */
  async add(output: Output, store: () => Promise<void>, hasChildren = false): Promise<void> {
    const bytes = bytesOf(output) + (hasChildren ? CHILDREN_BYTES : 0);
    this.bytes += bytes;
    this.count += 1;
    try {
      await this.withStoringSlot(store);
    } finally {
      this.bytes -= bytes;
      this.count -= 1;
    }
  }
}
