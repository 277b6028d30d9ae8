/**
 * The scheduler's hooks for an exploration. Each attempt writes its children to an {out} directory
 * that is local to this host. The attempt occupies its worker until their coverage has been
 * evaluated, so that the worker's next item can be one of those children.
 */
import { hasSpooledOutput } from '../commit/commit.ts';
import { batchNameOf, type Explorer } from '../explore/explorer.ts';
import type { Lease } from '../ledger/ledger.ts';
import type { CopiedInput, ChildrenPort } from '../../base/ports/children.ts';
import type { HybridPort } from '../../base/ports/hybrid.ts';
import { deferred, type Deferred } from '../../base/async/queues.ts';
import type { Assignment, CommandResult } from '../../base/ports/workers.ts';
import { findingOf } from './attempt.ts';
import type { WorkContext } from './context.ts';
import { mayStart, mayWrite } from './rules/gate.ts';
import { FEEDBACK, type RunningAttempt, type Workload, type WorkLoop } from './workload.ts';

interface ExplorationContext extends Pick<WorkContext, 'options' | 'ledger' | 'hasValidProof'> {
  readonly explorer: Explorer;
  readonly children: ChildrenPort;
  /** The connection to AFL++ fuzzers, which may add inputs at any time. Null if there are none. */
  readonly hybrid: HybridPort | null;
  /**
   * If the commands are killed now, how much longer the coverage of their children may be measured.
   */
  readonly measuringMs: () => number;
}

/** A command's result, and a promise for its final form once the children have been evaluated. */
interface PendingEvaluation {
  readonly result: CommandResult;
  readonly evaluated: Promise<CommandResult>;
}

export class Exploration implements Workload {
  readonly stagesOut = false;
  readonly claimsPerResult = true;
  /**
   * Converts a result's files to items. An exploration normally adds its children by other means.
   * It needs this only to finish publishing results that an interrupted `--feedback` run of the
   * same job had committed.
   */
  readonly itemsOf: Workload['itemsOf'];
  private readonly context: ExplorationContext;
  /** The attempts whose children are being evaluated, and which still hold their workers. */
  private readonly pending = new Map<RunningAttempt, PendingEvaluation>();
  /**
   * The items whose results have not yet been submitted to the ledger, each with a promise that
   * resolves when that happens.
   */
  private readonly unsubmitted = new Map<string, Deferred>();

  constructor(context: ExplorationContext) {
    this.context = context;
    this.itemsOf = context.options.feedback ? FEEDBACK.itemsOf : () => [];
    context.ledger.onMove = (lease) => this.noteSubmitted(lease);
  }

  get isIdle(): boolean {
    return !this.context.explorer.hasDeferred && this.context.hybrid === null;
  }

  get holdsClaims(): boolean {
    return this.context.explorer.seeds.holdsClaims;
  }

  outOf(lease: Lease): string {
    return this.context.children.outOf(batchNameOf(lease));
  }

  async copyInput(lease: Lease, path: string): Promise<CopiedInput> {
    return (await this.context.children.copyInput?.(batchNameOf(lease), path)) ?? {};
  }

  configure(worker: number, assignment: Assignment): Assignment {
    return this.context.children.equip(batchNameOf(assignment), worker, assignment);
  }

  evaluate(loop: WorkLoop, running: RunningAttempt, result: CommandResult): void {
    const hasCrashed = findingOf(result, this.context.options) !== null;
    const { acceptExit } = this.context.options;
    const listedStatuses =
      acceptExit === 'any' ? [] : acceptExit.filter((end) => typeof end === 'number');
    const evaluated = this.context.explorer.evaluate({
      ...running,
      result,
      hasCrashed,
      listedStatuses,
    });
    this.pending.set(running, { result, evaluated });
    loop.track(
      evaluated.then((ended) => {
        if (this.pending.delete(running)) loop.endAttempt(running, ended);
      }),
    );
  }

  submit(lease: Lease, result: CommandResult, store: () => Promise<void>): Promise<void> {
    // The next claim normally waits for this result (see `beforeClaim`). Skip that if the command's
    // output was long enough to be written to a file, because that file must be synced before the
    // result can be submitted.
    if (hasSpooledOutput(result)) return store();
    this.unsubmitted.set(lease.item, this.unsubmitted.get(lease.item) ?? deferred());
    return store().finally(() => this.noteSubmitted(lease));
  }

  private noteSubmitted({ item }: Pick<Lease, 'item'>): void {
    this.unsubmitted.get(item)?.resolve();
    this.unsubmitted.delete(item);
  }

  /**
   * Delays a claim until the result that freed its worker is submitted, so that both share a
   * transaction.
   */
  async beforeClaim(): Promise<void> {
    if (!this.context.hasValidProof()) return;
    await Promise.all([...this.unsubmitted.values()].map(({ promise }) => promise));
  }

  tick(loop: WorkLoop): void {
    const { explorer } = this.context;
    explorer.tick(loop.gate().holds.has('user'));
    const adopted = mayWrite(loop.gate()) ? explorer.adoptIfDue() : null;
    if (adopted !== null) loop.track(adopted);
    const measured = explorer.measureSeedsIfDue(mayStart(loop.gate()));
    if (measured !== null) loop.track(measured);
    this.freeWorkersIfUnproved(loop);
  }

  /**
   * Frees the workers while there is no valid lock proof. Children and results cannot be stored
   * until there is one, and workers must not wait for that.
   */
  private freeWorkersIfUnproved(loop: WorkLoop): void {
    if (this.pending.size + this.unsubmitted.size === 0 || this.context.hasValidProof()) return;
    for (const item of this.unsubmitted.keys()) this.noteSubmitted({ item });
    for (const [running, { result, evaluated }] of this.pending) {
      if (result.released === true) continue;
      this.pending.delete(running);
      loop.endAttempt(running, result, evaluated);
    }
  }

  drain(loop: WorkLoop): void {
    const { explorer, hybrid } = this.context;
    explorer.drain();
    if (hybrid !== null) loop.track(hybrid.stop());
  }

  stopSoon(): void {
    this.context.explorer.abortAfter(this.context.measuringMs());
  }

  abort(): void {
    this.context.explorer.abort();
  }
}
