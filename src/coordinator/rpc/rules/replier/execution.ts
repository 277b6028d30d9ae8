/**
 * Executes an admitted RPC request, from its first step to its answer. A step calls a procedure, or
 * is a built-in control step that manages sessions. The driver (coordinator/rpc/replier.ts) gets
 * the next step, runs it and feeds back its outcome. All of the request's changes to the session
 * table are committed atomically.
 *
 *   run = admit(…)                 marks the slot as running
 *   while (step = nextStep(run))   runs control steps, and returns procedures for the driver
 *     feed(run, outcome)           records the procedure's outcome
 *   answer = finish(run)           records the slot's new state, the effects and the reply
 *
 * A run that cannot finish ends with `abandon` or `markInDoubt` instead.
 *
 * How a procedure is handled depends on its effect class (docs/reference/calls.md#effect-classes).
 * A `journal` procedure changes state that is stored in the table. A `marked` procedure prepares an
 * external effect, which is applied after the commit. An `outside` procedure has an external effect
 * while it runs, and so must never run twice.
 *
 * `journal` procedures and control steps modify the table immediately, so the driver must not yield
 * between the first such step and `finish`. Only steps of those two kinds may therefore follow one;
 * any other fails with NOT_ONLY_OP.
 */
import {
  bodyText,
  type CallStep,
  type Principal,
  type ReplyBody,
  type StepResult,
} from '../envelope.ts';
import { check } from '../../../../base/errors/assert.ts';
import { refuseInBody, refuseAsInDoubt, statusResult, buildReply } from './answers.ts';
import { CONTROL_STEPS } from './control-steps.ts';
import type { StepSequence } from '../../../../base/records/generated/step-sequence.ts';
import { markOf, type ProcedureOutcome } from '../procedure.ts';
import {
  liveSession,
  applyAndCollect,
  type ReplierAnswer,
  type ReplierState,
  type RequestRun,
  type StepToRun,
  type Addressee,
} from './state.ts';
import { resizeAfterRequest } from './resize.ts';
import { STATUS, type RpcStatus } from '../status.ts';
import type { CallTableChange } from './table.ts';
import type { ControlStepOutcome } from './clients.ts';
import { renewLease } from './leases.ts';

/**
 * Space reserved in the reply's body while steps remain, so that there is always room to report
 * that the next step failed.
 */
const REFUSED_STEP_BYTES = 160;
/** The maximum length of a step's error message, in characters. */
const TEXT_MAX = 512;
const EMPTY_BODY_BYTES = bodyText({ status: STATUS.OK, results: [] }).length;
/** Space for a comma and the digits of the body's status. */
const SPARE_BYTES = 6;

/** The outcome of a step that the driver ran. */
export type FedStepOutcome =
  | {
      readonly kind: 'outcome';
      readonly outcome: ProcedureOutcome;
      /** The effect of a `journal` or `marked` step, or null. */
      readonly effect: object | null;
    }
  /** The procedure failed and is not retried. */
  | { readonly kind: 'fault'; readonly text: string };

/**
 * Creates the in-memory state of a request that is about to execute, and registers it as running in
 * its slot. `header` is null for a request outside any session.
 */
export const beginRun = (
  state: ReplierState,
  addressee: Addressee,
  principal: Principal,
  steps: readonly CallStep[],
  header: StepSequence | null,
): RequestRun => {
  const run: RequestRun = {
    principal,
    address: header,
    highest: header === null ? 0 : Math.max(header.highest, header.slot),
    cacheThis: header?.cacheThis ?? true,
    acknowledgedGeneration: header?.acknowledgedGeneration ?? 0,
    steps,
    results: [],
    changes: [],
    prepared: [],
    gone: [],
    bytes: EMPTY_BODY_BYTES,
    hasEnded: false,
    mustFinishSynchronously: false,
    hasStartedOutsideStep: false,
    before: null,
    // Keep the spread last: V8 builds a large object literal much more slowly if it begins with
    // one.
    ...addressee,
  };
  if (run.address !== null) liveSession(state, run.address.session).runs.set(run.address.slot, run);
  return run;
};

/**
 * Whether the session ended during the run, because it was forcibly destroyed or its caller
 * restarted.
 */
const hasSessionEnded = (state: ReplierState, run: RequestRun): boolean =>
  run.address !== null && state.live.get(run.address.session)?.runs.get(run.address.slot) !== run;

/**
 * The maximum size of the reply's body after the next step, and the status to return if it is
 * exceeded.
 */
const roomFor = (
  state: ReplierState,
  run: RequestRun,
): { readonly bytes: number; readonly status: RpcStatus } => {
  const entry = run.address === null ? undefined : state.table.sessions.get(run.address.session);
  if (entry === undefined) return { bytes: Infinity, status: STATUS.REP_TOO_BIG };
  const { replyBytesMax, cachedReplyBytesMax } = entry.record.limits;
  const isLast = run.results.length + 1 >= run.steps.length;
  const reserved = isLast ? 0 : REFUSED_STEP_BYTES;
  return run.cacheThis && cachedReplyBytesMax < replyBytesMax
    ? { bytes: cachedReplyBytesMax - reserved, status: STATUS.REP_TOO_BIG_TO_CACHE }
    : { bytes: replyBytesMax - reserved, status: STATUS.REP_TOO_BIG };
};

const bytesOf = (stepResult: StepResult): number => Buffer.byteLength(JSON.stringify(stepResult));

/**
 * Appends a step's result. If it does not fit, appends the size error instead and returns false.
 */
const addResult = (state: ReplierState, run: RequestRun, added: StepResult): boolean => {
  const room = roomFor(state, run);
  const separator = run.results.length === 0 ? 0 : 1;
  // The reply's body repeats the status code of its last step, so count that code's digits a second
  // time.
  const bytes = run.bytes + separator + bytesOf(added) + String(added.status).length - 1;
  const fits = bytes <= room.bytes;
  const stepResult = fits ? added : statusResult(added.step, room.status);
  run.results.push(stepResult);
  run.bytes = bytes - String(added.status).length + 1;
  if (!fits || added.status !== STATUS.OK || run.results.length === run.steps.length)
    run.hasEnded = true;
  return fits;
};

/**
 * Sanitizes a procedure's message for a reply: truncates it, and replaces NULs and lone surrogates.
 */
const sanitizeText = (text: string): string =>
  Buffer.from(text.replaceAll('\0', ' ').slice(0, TEXT_MAX)).toString();

/** Fails the next step. The text is dropped if it does not fit, because the status matters more. */
const refuseStep = (state: ReplierState, run: RequestRun, status: RpcStatus, text = ''): void => {
  const step = run.steps[run.results.length]?.step ?? '';
  const stepResult = statusResult(step, status, sanitizeText(text));
  const bytes = run.bytes + bytesOf(stepResult) + SPARE_BYTES;
  addResult(
    state,
    run,
    bytes <= roomFor(state, run).bytes ? stepResult : statusResult(step, status),
  );
};

/** Applies a control step's changes to the table, and appends its result. */
const applyControlOutcome = (
  state: ReplierState,
  run: RequestRun,
  controlOutcome: ControlStepOutcome,
): void => {
  run.mustFinishSynchronously = true;
  run.changes.push(...applyAndCollect(state, controlOutcome.changes));
  run.gone.push(...controlOutcome.gone);
  addResult(state, run, controlOutcome.result);
};

/** Returns the next step for the driver to run, or null when the run is ready for `finish`. */
export const nextStep = (state: ReplierState, run: RequestRun, nowMs: number): StepToRun | null => {
  while (!run.hasEnded && !hasSessionEnded(state, run)) {
    const step = run.steps[run.results.length];
    if (step === undefined) break;
    const shape = state.rules.shape(step.step);
    const control = CONTROL_STEPS.get(step.step);
    if (control !== undefined) applyControlOutcome(state, run, control(state, run, step, nowMs));
    else if (step.step === 'sequence') refuseStep(state, run, STATUS.SEQUENCE_POS);
    else if (shape === null || run.address === null)
      refuseStep(state, run, STATUS.OP_ILLEGAL, `no such procedure: ${step.step}`);
    else {
      const reason = shape.checkArguments(step.arguments);
      if (reason !== '') refuseStep(state, run, STATUS.BADXDR, reason);
      else if (run.mustFinishSynchronously && shape.effect !== 'journal')
        refuseStep(
          state,
          run,
          STATUS.NOT_ONLY_OP,
          "one call cannot run a 'journal' procedure and then a procedure of another " +
            'effect class; send two separate calls',
        );
      else {
        if (shape.effect === 'outside') run.hasStartedOutsideStep = true;
        if (shape.effect === 'journal') run.mustFinishSynchronously = true;
        return {
          procedure: step.step,
          effect: shape.effect,
          args: step.arguments,
          mark: markOf(run.address, run.results.length, run.workDigest),
        };
      }
    }
  }
  return null;
};

/** Records the outcome of the step that `nextStep` returned. */
export const feed = (
  state: ReplierState,
  run: RequestRun,
  step: StepToRun,
  fed: FedStepOutcome,
): void => {
  if (hasSessionEnded(state, run)) return;
  if (fed.kind === 'fault') return refuseStep(state, run, STATUS.SERVERFAULT, fed.text);
  const { outcome, effect } = fed;
  const fits = addResult(state, run, {
    step: step.procedure,
    status: outcome.ok ? STATUS.OK : STATUS.REFUSED_BY_PROCEDURE,
    result: outcome.result ?? null,
    text: outcome.ok ? '' : sanitizeText(outcome.text),
  });
  // If the result does not fit into the reply, the step is reported as failed, so its effect must
  // not be committed. This cannot undo the effect of an `outside` procedure, which has already
  // happened.
  if (!fits || effect === null) return;
  const { procedure, mark } = step;
  if (step.effect === 'journal')
    run.changes.push(...applyAndCollect(state, [{ kind: 'effect', procedure, effect }]));
  else run.prepared.push({ kind: 'pending', pending: { mark, procedure, effect } });
};

const unregisterRun = (state: ReplierState, run: RequestRun): void => {
  if (run.address !== null) state.live.get(run.address.session)?.runs.delete(run.address.slot);
};

/**
 * Completes a run: updates the slot, commits the effects and builds the reply. Returns null if the
 * session has ended in the meantime, in which case the request is discarded.
 */
export const finish = (
  state: ReplierState,
  run: RequestRun,
  nowMs: number,
): ReplierAnswer | null => {
  const status = run.results.at(-1)?.status ?? STATUS.OK;
  const body: ReplyBody = { status, results: run.results };
  if (run.address === null) {
    if (status === STATUS.OK) return buildReply(state, run, null, body, run.changes, run.gone);
    return { ...refuseInBody(state, run, body), changes: run.changes, gone: run.gone };
  }
  const { session, slot, sequence } = run.address;
  const endsOwnSession = run.gone.some((gone) => gone.session === session);
  // The request has destroyed its own session, so there is no slot in which to cache the reply.
  if (endsOwnSession) {
    const changes = [...run.changes, ...applyAndCollect(state, run.prepared)];
    return buildReply(state, run, run.address, body, changes, run.gone);
  }
  const entry = hasSessionEnded(state, run) ? undefined : state.table.sessions.get(session);
  if (entry === undefined) return null;
  const text = bodyText(body);
  const isCached = Buffer.byteLength(text) <= entry.record.limits.cachedReplyBytesMax;
  const record = {
    sequence,
    state: isCached ? ('done' as const) : ('uncached' as const),
    workDigest: run.workDigest,
    body: isCached ? text : '',
  };
  unregisterRun(state, run);
  const changes = applyAndCollect(state, [
    ...run.prepared,
    ...resizeAfterRequest(state, entry, run),
    { kind: 'slot', session, slot, record },
  ]);
  renewLease(state, entry.record, nowMs);
  const all = run.changes.length === 0 ? changes : [...run.changes, ...changes];
  return buildReply(state, run, run.address, body, all, run.gone);
};

/**
 * Cancels a run whose procedure threw before it had any effect, so that the request can be retried.
 * If the slot was durably marked as running, returns the changes that undo that.
 */
export const abandon = (state: ReplierState, run: RequestRun): readonly CallTableChange[] => {
  check(
    !run.hasStartedOutsideStep,
    'a call must not be restarted once it may have had external side effects',
  );
  check(
    !run.mustFinishSynchronously,
    'a call must not be restarted once it has changed journaled state',
  );
  if (run.address === null || hasSessionEnded(state, run)) return [];
  unregisterRun(state, run);
  if (run.before === null) return [];
  const { session, slot } = run.address;
  return applyAndCollect(state, [{ kind: 'slot', session, slot, record: run.before }]);
};

/**
 * Ends a run whose `outside` effect may or may not have happened. Marks the slot as in doubt, so
 * that the request never reruns, and the session as dead, so that it accepts no new requests.
 */
export const markInDoubt = (state: ReplierState, run: RequestRun): ReplierAnswer | null => {
  if (run.address === null || hasSessionEnded(state, run)) return null;
  const { session, slot, sequence } = run.address;
  const entry = state.table.sessions.get(session);
  if (entry === undefined) return null;
  unregisterRun(state, run);
  const record = { sequence, state: 'in-doubt' as const, workDigest: run.workDigest, body: '' };
  const changes = applyAndCollect(state, [
    { kind: 'slot', session, slot, record },
    { kind: 'session', record: { ...entry.record, dead: true } },
  ]);
  return refuseAsInDoubt(state, run, run.address, changes);
};

/**
 * Records that the effect of a `marked` procedure has been applied. `mark` is the unique id of the
 * step that produced it.
 */
export const recordApplied = (state: ReplierState, mark: string): readonly CallTableChange[] =>
  applyAndCollect(state, [{ kind: 'applied', mark }]);
