/**
 * Runs the steps (procedure calls) of an RPC request and handles their exceptions. How a procedure
 * is called depends on its effect class: `none`, `journal`, `marked` or `outside`
 * (docs/reference/calls.md).
 *
 * Once `runSteps` reaches a `journal` procedure or a step that manages sessions, it no longer
 * yields to the event loop. It is fully synchronous if no step is asynchronous. If an `outside`
 * step starts but produces no outcome, its effect may or may not have happened, so the request is
 * marked "in doubt" and never runs again.
 */
import { messageOf } from '../../base/errors/errors.ts';
import { assertNever } from '../../base/errors/assert.ts';
import type { Clock } from '../../base/ports/clock.ts';
import type { Log } from '../../base/ports/log.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import type { Procedure, ProcedureOutcome } from './rules/procedure.ts';
import {
  abandon,
  recordApplied,
  markInDoubt,
  feed,
  finish,
  nextStep,
  type FedStepOutcome,
} from './rules/replier/execution.ts';
import type { ReplierAnswer, ReplierState, RequestRun, StepToRun } from './rules/replier/state.ts';
import type { CallTableChange, PendingEffect } from './rules/replier/table.ts';
import type { ReplierGeneration } from './replier-generation.ts';
import type { ReplierPoint } from './replier-options.ts';
import { doublingPauses } from '../../base/async/waiting.ts';

/** The bounds of the backoff between attempts to apply a `marked` effect. */
const APPLY_MS_MIN = 100;
const APPLY_MS_MAX = 5_000;

export interface StepContext {
  /** The replier's state and journal, valid until the journal is closed or fails. */
  readonly generation: ReplierGeneration;
  readonly procedures: ReadonlyMap<string, Procedure>;
  readonly clock: Pick<Clock, 'now' | 'sleep'>;
  readonly log: Log;
  /** How many times a request may throw before it gets SERVERFAULT instead of being retried. */
  readonly attemptsMax: number;
  /** Records that a step of this request threw, and returns how often that has happened. */
  readonly threw: (run: RequestRun) => number;
  /** Notifies the test hook, if any, that processing has reached `point`. */
  readonly reach: (point: ReplierPoint) => void;
}

export type RequestRunOutcome =
  | { readonly kind: 'answer'; readonly answer: ReplierAnswer }
  /**
   * The request will be retried. If its slot was durably marked as running, `changes` undo that;
   * otherwise, they are empty.
   */
  | { readonly kind: 'again'; readonly changes: readonly CallTableChange[] }
  /** The session ended, or the journal was closed, while the request ran. */
  | { readonly kind: 'gone' };

const endWith = (answer: ReplierAnswer | null): RequestRunOutcome =>
  answer === null ? { kind: 'gone' } : { kind: 'answer', answer };

/** Validates a procedure's outcome. A result that violates its schema becomes SERVERFAULT. */
const outcomeOf = (
  procedure: Procedure,
  outcome: ProcedureOutcome,
  effect: object | null,
): FedStepOutcome => {
  const reason = outcome.ok ? procedure.checkResult(outcome.result) : '';
  return reason === ''
    ? { kind: 'outcome', outcome, effect }
    : {
        kind: 'fault',
        text: `procedure '${procedure.name}' returned an invalid result: ${reason}`,
      };
};

const withDeadline = async <T>(
  stepContext: StepContext,
  procedure: Procedure,
  running: Promise<T>,
): Promise<T> => {
  const { name, deadlineMs } = procedure;
  if (deadlineMs === undefined) return running;
  const timer = new AbortController();
  const timeout = stepContext.clock.sleep(deadlineMs, timer.signal).then((): never => {
    throw new Error(`procedure '${name}' did not return within ${deadlineMs} ms`);
  });
  try {
    return await Promise.race([running, timeout]);
  } finally {
    timeout.catch(ignoreFailure);
    timer.abort();
  }
};

const startStep = (
  stepContext: StepContext,
  run: RequestRun,
  step: StepToRun,
): FedStepOutcome | Promise<FedStepOutcome> => {
  const { generation, procedures } = stepContext;
  const procedure = procedures.get(step.procedure);
  if (procedure === undefined)
    return { kind: 'fault', text: `procedure '${step.procedure}' is not registered` };
  const context = { from: run.from, mark: step.mark, signal: generation.stopSignal };
  switch (procedure.effect) {
    case 'journal': {
      const state = generation.state.table.states.get(procedure.name) ?? procedure.initialState;
      const { outcome, effect } = procedure.decide(state, step.args, context);
      return outcomeOf(procedure, outcome, effect);
    }
    case 'marked':
      return withDeadline(stepContext, procedure, procedure.prepare(step.args, context)).then(
        ({ outcome, effect }) => outcomeOf(procedure, outcome, effect),
      );
    case 'none':
    case 'outside':
      return withDeadline(stepContext, procedure, procedure.run(step.args, context)).then(
        (outcome) => outcomeOf(procedure, outcome, null),
      );
    default:
      return assertNever(procedure, 'procedure effect class');
  }
};

/**
 * Handles an exception from a step. Returns the request's outcome if it must be retried or is in
 * doubt. Otherwise, records the step as failed and returns null, so that the caller goes on to
 * build the reply.
 */
const handleStepError = (
  stepContext: StepContext,
  run: RequestRun,
  step: StepToRun,
  error: unknown,
): RequestRunOutcome | null => {
  const { generation, log, attemptsMax } = stepContext;
  const { state } = generation;
  const { from, name } = run;
  log.warn(
    { from, name, procedure: step.procedure, error: messageOf(error) },
    `a call from ${from} to procedure '${step.procedure}' failed`,
  );
  if (run.hasStartedOutsideStep) return endWith(markInDoubt(state, run));
  // Never retry a `journal` step. Its `decide` function, which computes the new state and the
  // reply, is pure, so it would only throw again. Besides, a request that has reached such a step
  // must finish without yielding to the event loop.
  if (!run.mustFinishSynchronously && stepContext.threw(run) < attemptsMax)
    return { kind: 'again', changes: abandon(state, run) };
  feed(state, run, step, { kind: 'fault', text: `${step.procedure} broke` });
  return null;
};

/** Waits for an asynchronous step, records its outcome, and runs the remaining steps. */
const continueAfter = async (
  stepContext: StepContext,
  run: RequestRun,
  step: StepToRun,
  stepOutcome: Promise<FedStepOutcome>,
): Promise<RequestRunOutcome> => {
  const { generation } = stepContext;
  try {
    const outcome = await stepOutcome;
    if (generation.hasEnded) return { kind: 'gone' };
    feed(generation.state, run, step, outcome);
  } catch (error) {
    if (generation.hasEnded) return { kind: 'gone' };
    const end = handleStepError(stepContext, run, step, error);
    if (end !== null) return end;
  }
  return runSteps(stepContext, run);
};

/** Runs the remaining steps of a request. Returns synchronously if no step is asynchronous. */
export const runSteps = (
  stepContext: StepContext,
  run: RequestRun,
): RequestRunOutcome | Promise<RequestRunOutcome> => {
  const { generation, clock } = stepContext;
  const { state } = generation;
  for (;;) {
    const step = nextStep(state, run, clock.now());
    if (step === null) return endWith(finish(state, run, clock.now()));
    try {
      const outcome = startStep(stepContext, run, step);
      if (outcome instanceof Promise) return continueAfter(stepContext, run, step, outcome);
      feed(state, run, step, outcome);
    } catch (error) {
      const end = handleStepError(stepContext, run, step, error);
      if (end !== null) return end;
    }
  }
};

/**
 * Returns the effects that this request's `marked` procedures have committed, and that are still to
 * be applied. A `marked` effect is an external change tagged with a unique mark, so that it is not
 * repeated after a crash. A request in doubt has no such effects.
 */
export const pendingEffectsOf = (state: ReplierState, run: RequestRun): readonly PendingEffect[] =>
  run.prepared.flatMap((change) =>
    change.kind === 'pending' && state.table.pending.has(change.pending.mark)
      ? [change.pending]
      : [],
  );

/**
 * Applies a committed `marked` effect, retrying until it succeeds. Its request is answered only
 * afterwards.
 */
export const applyPending = async (
  stepContext: StepContext,
  pending: PendingEffect,
): Promise<void> => {
  const { generation, procedures, clock, log, reach } = stepContext;
  const { mark, procedure: name, effect } = pending;
  const procedure = procedures.get(name);
  const nextPauseMs = doublingPauses(APPLY_MS_MIN, APPLY_MS_MAX);
  while (!generation.hasEnded) {
    try {
      if (procedure?.effect !== 'marked')
        throw new Error(`'${name}' is not registered as a procedure with effect 'marked'`);
      reach('apply.begin');
      if (!(await procedure.isApplied(effect, mark))) await procedure.apply(effect, mark);
      reach('apply.end');
      if (!generation.hasEnded) void generation.commit(recordApplied(generation.state, mark));
      return;
    } catch (error) {
      log.warn(
        { mark, procedure: name, error: messageOf(error) },
        `retrying the 'apply' phase of a call to procedure '${name}' until it ` +
          'succeeds; the latest attempt failed',
      );
      await clock.sleep(nextPauseMs(), generation.signal);
    }
  }
};
