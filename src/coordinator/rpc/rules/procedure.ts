/**
 * The types of RPC procedures. A procedure has a name, schemas for its arguments and result, and an
 * effect class, which determines the possible states after a crash (docs/reference/calls.md):
 *
 * - `none` only reads, so there is nothing to recover.
 * - `journal` changes the callee's state, in the same commit that stores the reply.
 * - `marked` changes something external, and records the request's mark (its unique id) there as
 *   evidence. The callee first commits a description of the effect, and then applies it. After a
 *   crash, it applies the effect unless it finds the mark.
 * - `outside` has an external effect without a mark. The callee durably records its intent, runs
 *   the procedure, and then commits. After a crash in between, the procedure never reruns, and its
 *   caller gets `unknown`.
 */
import type { SlotAddress } from './envelope.ts';

/**
 * The unique id of one procedure invocation (a step) within a request. It consists of the session,
 * slot, sequence id, step index and the digest of the request's content.
 */
export type Mark = string;

export const markOf = (
  { session, slot, sequence }: SlotAddress,
  step: number,
  workDigest: string,
): Mark => `${session}.${slot}.${sequence}.${step}.${workDigest}`;

export const addressOfMark = (mark: Mark): SlotAddress => {
  const [session = '', slot, sequence] = mark.split('.');
  return { session, slot: Number(slot), sequence: Number(sequence) };
};

/** The outcome that a procedure returns. */
export type ProcedureOutcome =
  | { readonly ok: true; readonly result: object }
  /** The procedure refuses the request. The refusal is cached like any other reply. */
  | { readonly ok: false; readonly text: string; readonly result?: object };

export interface CallContext {
  /** The caller's endpoint name, such as `rank-0`. */
  readonly from: string;
  readonly mark: Mark;
  /** Aborted when the callee starts to shut down, so that the procedure can finish early. */
  readonly signal: AbortSignal;
}

/** Returns '' for a valid value, otherwise the location and reason of the first error. */
export type Validate = (value: unknown) => string;

interface ProcedureBase {
  /**
   * Must match [a-z][a-z0-9.-]{0,63}, and must not be a name that the protocol reserves, such as
   * `create-session`.
   */
  readonly name: string;
  readonly checkArguments: Validate;
  readonly checkResult: Validate;
  /** A lower bound on the size of the result for these arguments, or 0 if unknown. */
  readonly resultBytesMin?: (args: object) => number;
  /** A run that takes longer counts as having thrown. Default: no limit. */
  readonly deadlineMs?: number;
}

export interface ReadingProcedure extends ProcedureBase {
  readonly effect: 'none';
  run(args: object, context: CallContext): Promise<ProcedureOutcome>;
}

export interface JournalProcedure extends ProcedureBase {
  readonly effect: 'journal';
  readonly initialState: unknown;
  /** Computes the outcome and the effect, or null for no effect. Must be pure. */
  decide(
    state: unknown,
    args: object,
    context: Pick<CallContext, 'from' | 'mark'>,
  ): { readonly outcome: ProcedureOutcome; readonly effect: object | null };
  /**
   * Returns the state after an effect. Must be pure, because recovery replays the effects through
   * it.
   */
  reduce(state: unknown, effect: object): unknown;
}

export interface MarkedProcedure extends ProcedureBase {
  readonly effect: 'marked';
  /** Computes the outcome and the effect, without acting. */
  prepare(
    args: object,
    context: CallContext,
  ): Promise<{ outcome: ProcedureOutcome; effect: object | null }>;
  /** Performs the effect and stores the mark with it, atomically. It must be safe to call again. */
  apply(effect: object, mark: Mark): Promise<void>;
  /** Whether `apply` has already stored this mark, in which case the effect is not repeated. */
  isApplied(effect: object, mark: Mark): Promise<boolean>;
}

export interface OutsideProcedure extends ProcedureBase {
  readonly effect: 'outside';
  run(args: object, context: CallContext): Promise<ProcedureOutcome>;
}

/**
 * A procedure that a master can serve, as returned by `defineProcedure`. Its `effect` is its effect
 * class, which determines the possible states after a crash (docs/reference/calls.md).
 */
export type Procedure = ReadingProcedure | JournalProcedure | MarkedProcedure | OutsideProcedure;
