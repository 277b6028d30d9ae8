/**
 * Routes the program's `iterate` requests to the running computation, and prevents other group
 * operations from interfering with it.
 */
import { contentDigest } from '../../../base/records/content.ts';
import { FlockstepError, refuseUsage, hasCode } from '../../../base/errors/errors.ts';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';
import type { MemberState } from '../../../base/records/generated/member-state.ts';
import type { GroupOperation } from '../activity.ts';
import type { AgentMessageOf } from '../../wire/messages.ts';
import type { OperationWait } from '../../wire/wait.ts';
import { Computation } from './computation.ts';
import type { ComputationContext, Instruction, IterateReport } from './computation.ts';
import { readNewestRecords } from './records.ts';
import { UsedValueCheck } from './used-values.ts';

interface RunningComputation {
  readonly computation: Computation;
  readonly dialogue: AsyncGenerator<Instruction, Instruction, IterateReport>;
  /**
   * The action that the agent has instructed the program to perform, such as running `step` or
   * `until`. Null while the program waits for its next instruction.
   */
  action: Instruction['action'] | null;
}

export class Iterations {
  private readonly context: ComputationContext;
  private running: RunningComputation | null = null;
  /**
   * The count and digest of the computations that this program has finished. They are part of the
   * next computation's identity, because it may use their final states.
   */
  private finished = { count: 0, digest: '' };
  /** How many times the program has called `iterate`, including calls that failed. */
  private callCount = 0;

  constructor(context: ComputationContext) {
    this.context = context;
  }

  /** The progress shown by `status`. Available only on rank 0. */
  get progress(): MemberState['iteration'] {
    if (this.running === null) return undefined;
    const { leader, state } = this.running.computation;
    if (leader.newestStored === undefined) return undefined;
    const { state: stored, at } = leader.newestStored;
    return { round: state.round + 1, members: leader.members, storedRound: stored.round, at };
  }

  /**
   * Returns the program's next instruction. A request with a `program` field starts a computation;
   * any other request reports the result of the previous instruction.
   */
  async answer(request: IterateReport, wait: OperationWait): Promise<AgentMessageOf<'iterated'>> {
    const { program } = request;
    const running = program ? this.begin(program, request, wait) : this.running;
    if (running === null || (program === undefined && running.action === null))
      return refuseUsage(
        'iterate: no computation is waiting for this request; to start one, include the ' +
          '`program` field, which identifies the computation',
      );
    running.action = null;
    running.computation.wait = wait;
    try {
      const { value: instruction, done } = await running.dialogue.next(request);
      running.action = instruction.action;
      if (done === true) this.end(running);
      if (instruction.action === 'return')
        this.finished = { count: this.finished.count + 1, digest: instruction.digest };
      return { type: 'iterated', id: request.id, instruction };
    } catch (error) {
      this.end(running);
      throw error;
    }
  }

  /**
   * Called when the program leaves `iterate` before the computation has ended, for example after
   * Ctrl-C.
   */
  abandon(): void {
    this.running?.computation.cancelOperations();
    this.running = null;
  }

  /** Runs a group operation. Throws E_USAGE if it would interfere with a running `iterate`. */
  async runOperation<T>(
    { type }: GroupOperation,
    wait: OperationWait,
    perform: () => Promise<T>,
  ): Promise<T> {
    const { running } = this;
    if (running === null && type === 'exchange' && !this.context.rosters.isFounder)
      return perform().catch((error: unknown) => this.explainFailedCollective(error));
    // Lock requests bypass `runStepOperation`, which cancels pending operations when a round is
    // repeated. Locks are independent of rounds, so their requests must survive that.
    if (running === null || type === 'iterate' || type === 'lock') return perform();
    if (type === 'recover')
      refuseUsage(
        'do not call recover() inside iterate; if a collective fails in the step function, ' +
          'let its error propagate, and iterate recovers automatically',
      );
    if (running.action !== 'step')
      return type === 'exchange'
        ? refuseUsage(
            'while iterate is running, collectives may be called only from the step function',
          )
        : perform();
    return running.computation.runStepOperation(wait, perform);
  }

  /**
   * Rethrows the error, with a specific message if this member joined while the others were in
   * `iterate`. The usual advice to recover would not help in that case.
   */
  private explainFailedCollective(error: unknown): never {
    if (!hasCode(error, 'E_EXCHANGE')) throw error;
    const { link, rosters } = this.context;
    const [newest] = unlessFailing(() => readNewestRecords(link.directory, link.epoch)) ?? [];
    const isRunning =
      newest?.isLast === false && newest.failure === undefined && rosters.has(newest.incarnation);
    // The message below says that the collective comes before `iterate`. That would be wrong if
    // this member has already made an `iterate` call that did not finish.
    if (!isRunning || this.callCount > this.finished.count) throw error;
    throw new FlockstepError(
      error.code,
      'this member joined while the others were already in iterate, so it cannot run a ' +
        'collective that comes before iterate. Move the collective into the step ' +
        'function, or have each member compute that data itself',
      { details: error.details },
    );
  }

  private begin(
    requestedProgram: NonNullable<IterateReport['program']>,
    request: IterateReport,
    wait: OperationWait,
  ): RunningComputation {
    if (this.running !== null) refuseUsage('iterate: this member is already running iterate');
    const { storeIntervalMs = 0, canHold = false, compareCode, legacy, used, firstParts } = request;
    const { count, digest } = this.finished;
    const earlier = contentDigest(Buffer.from(`${digest} ${requestedProgram.earlier ?? ''}`));
    const { first, step, version } = requestedProgram;
    const program = { position: count + 1, first, step, version, earlier };
    this.callCount += 1;
    // The agent protocol lets a client omit all of these fields.
    const caller =
      (compareCode ?? legacy ?? used) === undefined
        ? undefined
        : {
            first,
            step,
            compareCode: compareCode ?? true,
            ...(legacy && { legacy }),
            ...(firstParts && { firstParts }),
          };
    const iterateCall = {
      program,
      ...(caller && { caller }),
      used: new UsedValueCheck(caller, request),
      canHold,
      storeIntervalMs,
      call: this.callCount,
    };
    const computation = new Computation(this.context, iterateCall, wait);
    this.running = { computation, dialogue: computation.run(), action: null };
    return this.running;
  }

  private end(running: RunningComputation): void {
    if (this.running === running) this.running = null;
  }
}
