/**
 * Starts the command for a lease: opens the input, creates the staging directory, prepares the
 * `--makes` paths, and records the command's dependencies. attempt-outcome.ts takes over when the
 * command exits.
 */
import type { PreparedPaths, StartingAttempt } from '../../base/ports/inputs.ts';
import { DESPITE_QUIET } from '../../base/ports/log.ts';
import type { StartTurns } from '../../base/ports/workers.ts';
import type { Lease } from '../ledger/ledger.ts';
import { lossesAlone } from '../ledger/rules/lease.ts';
import { itemContentOf } from '../ledger/rules/requests.ts';
import type { ResourceAdmission } from './admission.ts';
import { createAssignmentBuilder, type AssignmentBuilder } from './assignment.ts';
import { DependencyRecorder } from '../changes/attempt-dependencies.ts';
import type { AttemptOutcome } from './attempt-outcome.ts';
import type { Backlog } from './backlog.ts';
import type { WorkContext } from './context.ts';
import type { LeaseQueue } from './lease-queue.ts';
import type { PendingContents } from './pending-contents.ts';
import { isDraining, mayStart, type Gate } from './rules/gate.ts';
import type { WorkerSlots } from './slots.ts';
import type { RunningAttempt } from './workload.ts';
import { onFailure } from '../../base/errors/expected-failures.ts';

/**
 * When command starts are staggered, how often a lease that is waiting its turn checks for a stop,
 * pause or cancellation.
 */
const TURN_POLL_MS = 250;

/** The parts of the scheduler (work.ts) that starting an attempt needs. */
interface Parts {
  readonly admission: ResourceAdmission | null;
  readonly backlog: Backlog;
  readonly contents: PendingContents;
  readonly outcome: AttemptOutcome;
  readonly queue: LeaseQueue;
  readonly slots: WorkerSlots;
  readonly gate: () => Gate;
  /** Lets the scheduler give a freed worker another item. */
  readonly tick: () => void;
  readonly isRunning: (lease: Lease) => boolean;
  /** Gives the command to its worker, without awaiting anything. */
  readonly assign: (running: RunningAttempt) => void;
}

export class AttemptStart {
  private readonly context: WorkContext;
  private readonly parts: Parts;
  private readonly assignmentOf: AssignmentBuilder;
  private readonly dependencies: DependencyRecorder | undefined;

  constructor(context: WorkContext, parts: Parts) {
    this.context = context;
    this.parts = parts;
    this.assignmentOf = createAssignmentBuilder(context, parts.admission);
    this.dependencies =
      context.dependencies && new DependencyRecorder(context, context.dependencies);
  }

  startIfAdmitted(worker: number, lease: Lease): Promise<void> {
    const { admission } = this.parts;
    if (admission === null) return this.start(worker, lease);
    if (!admission.admit(lease)) return this.cancelStart(worker, lease, false);
    return this.start(worker, lease).finally(() => {
      if (!this.parts.isRunning(lease)) admission.freeResources(lease);
    });
  }

  private async start(worker: number, lease: Lease): Promise<void> {
    const { corpus, options, pool, workload } = this.context;
    // Give up on an item if too many masters have died while running it and nothing else.
    const losses = lossesAlone(lease) ?? 0;
    if (losses >= options.maxAttempts) {
      this.parts.slots.giveBack(worker);
      return this.parts.outcome.failAfterLosses(lease, losses, worker);
    }
    const opened = await this.parts.contents.open(lease);
    // The input is missing, has changed, or is not yet visible on this host (`unseen`).
    if (!('path' in opened)) {
      this.parts.slots.giveBack(worker);
      if (!('unseen' in opened)) this.parts.backlog.noteFailure(0, false);
      if ('missing' in opened) return this.parts.outcome.recordMissingInput(lease, opened);
      if ('changed' in opened) return this.parts.outcome.replaceChangedInput(lease, opened.changed);
      this.parts.tick();
      return this.awaitContent(lease);
    }
    const out = workload.stagesOut ? await corpus.stage(lease.item, lease.token) : null;
    const isOver = (): boolean =>
      isDraining(this.parts.gate()) || this.context.ledger.wasRevoked(lease);
    // Put the item's upstream results (`from`) and the `--with` paths (`shared`) in place.
    const laidOut = (lease.from ?? options.shared) && (await corpus.layOut?.(lease, isOver));
    const copied = workload.copyInput && (await workload.copyInput(lease, opened.path));
    const found = { ...opened, ...laidOut, ...copied };
    const isWanted = (): boolean =>
      mayStart(this.parts.gate()) && !this.context.ledger.wasRevoked(lease);
    const prepared =
      'refusal' in found
        ? undefined
        : await this.prepareDeclared(lease, { ...found, out }, { isOver, isWanted });
    if (prepared === null) return this.cancelStart(worker, lease, out !== null);
    const input = { ...found, ...prepared };
    const { findDamage, edited } = laidOut && 'findDamage' in laidOut ? laidOut : {};
    const { declaredPaths, findMade, recordEnd } =
      prepared && !('refusal' in prepared) ? prepared : {};
    this.parts.contents.prefetch(this.parts.queue.leases.slice(0, pool.size));
    // A command must not start if this master may have been evicted, and so lost the lease. Any
    // file call can hang for long enough to cause that, so `awaitMayStart` runs both before and
    // after the file calls in `begin`.
    //
    // Even then, a synchronous file call for another item may block the event loop before this
    // function resumes. The loop condition therefore checks once more for missed heartbeats, and
    // nothing is awaited between that check and the assignment.
    let dependenciesAtEnd: RunningAttempt['dependenciesAtEnd'];
    const { turns } = this.parts.slots;
    do {
      if (turns !== undefined) await this.awaitTurn(turns, isOver);
      await this.context.awaitMayStart();
      dependenciesAtEnd = await this.dependencies?.begin(lease, opened, edited);
      await this.context.awaitMayStart();
    } while (this.context.isSilent?.() === true || (isWanted() && turns?.take(lease) === false));
    if (!isWanted()) {
      await recordEnd?.();
      const hasCleaned = options.clean === true && 'findMade' in input;
      return this.cancelStart(worker, lease, out !== null, hasCleaned);
    }
    const assignment = 'refusal' in input ? input : this.assignmentOf(lease, input, out);
    if ('refusal' in assignment) {
      await recordEnd?.();
      turns?.end(lease);
      this.parts.slots.giveBack(worker);
      this.parts.backlog.noteFailure(0, true);
      if (out !== null) await corpus.discard(lease.item, lease.token);
      return this.parts.outcome.fail(lease, assignment.refusal, { final: true });
    }
    this.parts.assign({
      worker,
      lease,
      assignment,
      dependenciesAtEnd,
      findDamage,
      declaredPaths,
      findMade,
      recordEnd,
    });
  }

  /**
   * Prepares the item's `--makes` paths for the command. Resolves to undefined if the job has never had
   * any, and to null if the command is not going to start.
   */
  private async prepareDeclared(
    lease: Lease,
    { path, shared, out }: Pick<StartingAttempt, 'path' | 'shared' | 'out'>,
    { isOver, isWanted }: Readonly<Record<'isOver' | 'isWanted', () => boolean>>,
  ): Promise<PreparedPaths | null | undefined> {
    const { corpus, options, dependencies, awaitMayStart, warn, inform } = this.context;
    if (options.makes === undefined && dependencies?.hadDeclaredPaths?.() !== true)
      return undefined;
    // If command starts are staggered, wait for this lease's turn before preparing the paths, so
    // that the old output stays in place until the command is about to run.
    const { turns } = this.parts.slots;
    if (turns !== undefined) await this.awaitTurn(turns, isOver);
    const attempt = { ...lease, id: itemContentOf(lease), path, shared, out };
    const isTakeover = (lease.losses ?? 0) > 0;
    return corpus.prepareDeclared?.(attempt, dependencies?.conflictOf?.(lease, isOver), {
      item: lease.item,
      isTakeover,
      isWanted: async () => {
        // `awaitMayStart` rejects if this master was evicted. Return false instead of throwing,
        // so that the changes already made to the `--makes` paths are still undone.
        const mayStart = await awaitMayStart().then(() => true, onFailure(false));
        return mayStart && isWanted();
      },
      warn: (text, isRoutine) => (isRoutine ? inform?.(text) : warn?.(text, DESPITE_QUIET)),
    });
  }

  private async awaitTurn(turns: StartTurns, isOver: () => boolean): Promise<void> {
    for (
      let ms = turns.waitMs();
      ms > 0 && !isOver() && !this.parts.gate().holds.has('user');
      ms = turns.waitMs()
    )
      await this.context.clock.sleep(Math.min(ms, TURN_POLL_MS));
  }

  /** Waits for an input that is not yet visible on this host, without occupying a worker. */
  private async awaitContent(lease: Lease): Promise<void> {
    const { ledger } = this.context;
    const isOver = (): boolean => isDraining(this.parts.gate()) || ledger.wasRevoked(lease);
    const visibility = await this.parts.contents.awaitVisible(lease, isOver);
    if (typeof visibility === 'object')
      return this.parts.outcome.fail(lease, visibility.lost, { final: true });
    if (visibility === 'seen' && !isOver()) this.parts.queue.addFirst(lease);
    else if (!ledger.wasRevoked(lease)) await this.parts.queue.release([lease]);
  }

  /**
   * Releases a lease whose command will not start. If `--clean` has already removed the output, the
   * item's previous result can no longer be restored.
   */
  private async cancelStart(
    worker: number,
    lease: Lease,
    hasStagingDirectory: boolean,
    hasCleaned = false,
  ): Promise<void> {
    const { ledger } = this.context;
    this.parts.slots.giveBack(worker);
    if (!ledger.wasRevoked(lease))
      await (hasCleaned ? ledger.release(lease) : this.parts.queue.release([lease]));
    if (hasStagingDirectory) await this.context.corpus.discard(lease.item, lease.token);
  }
}
