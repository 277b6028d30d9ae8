/**
 * Defines the types of the procedures that a member's program serves, and runs them for incoming
 * calls.
 */
import { messageOf, refuseUsage } from '../../base/errors/errors.ts';
import type { AgentConnection } from './lines.ts';
import type { AgentMessageOf, AgentRequestOf } from '../../coordinator/wire/messages.ts';
import { REASON_CHARACTERS_MAX, withoutMiddle } from '../../coordinator/wire/reasons.ts';
import { partsOf, describePath } from '../../coordinator/wire/values/pack.ts';
import type { Transfer } from '../../coordinator/wire/values/transfer.ts';

/**
 * A procedure without a stored state. Its arguments and its result may be any value that members
 * can exchange. If it returns nothing, its caller gets an empty object.
 */
export interface ServedProcedure<Arguments = object, Result = unknown> {
  /**
   * Use `none` if the procedure only reads. Use `outside` if it has side effects; a crash may then
   * leave the call's outcome unknown.
   */
  readonly effect: 'none' | 'outside';
  /**
   * The time limit for `run`. When it expires, a procedure with the effect `none` is retried,
   * whereas a call with the effect `outside` ends with the outcome `unknown`. Default: no limit.
   */
  readonly deadlineMs?: number;
  /**
   * Returns the result. If it throws, the caller gets the status SERVERFAULT with the error's
   * message. `from` is the caller's rank, as in 'rank-1', and `caller` is its id.
   */
  run(args: Arguments, from: string, caller: string): Promise<Result> | Result;
}

/**
 * The return value of `JournalProcedure.decide` and `MarkedProcedure.prepare`: the reply for the
 * caller, and a description of the change to make.
 */
export interface Decision<Result = unknown, Effect = unknown> {
  /**
   * The reply. With `ok: false`, the caller gets the status `REFUSED_BY_PROCEDURE` and the text.
   */
  readonly outcome:
    | { readonly ok: true; readonly result: Result }
    | { readonly ok: false; readonly text: string; readonly result?: object };
  /** The value passed to `reduce` or `apply`, or null if the call changes nothing. */
  readonly effect: Effect | null;
}

/** Describes a call of a `journal` or `marked` procedure. */
export interface PersistentCall {
  /** The caller's rank, as in 'rank-1'. */
  readonly from: string;
  /** The unique id of the call. */
  readonly mark: string;
}

/**
 * A procedure with a state that outlives the program. The state is stored before the caller gets
 * its reply, and belongs to this member's rank. It is JSON of up to 1 MB.
 *
 * @example
 * const take: JournalProcedure<{ count: number }, number, number, number> = {
 *   effect: 'journal',
 *   initialState: 0,
 *   decide: (next, { count }) => ({
 *     outcome: { ok: true, result: next },
 *     effect: count,
 *   }),
 *   reduce: (next, count) => next + count,
 * };
 */
export interface JournalProcedure<
  Arguments = object,
  Result = unknown,
  State = unknown,
  Effect = unknown,
> {
  /** The effect class (docs/reference/calls.md#effect-classes). */
  readonly effect: 'journal';
  /** The state before the first call. */
  readonly initialState: State;
  /** Computes the reply and the effect. It must be pure. */
  decide(state: State, args: Arguments, call: PersistentCall): Decision<Result, Effect>;
  /** Returns the state after an effect. It must be pure. */
  reduce(state: State, effect: Effect): State;
}

/**
 * A procedure that changes something outside flockstep exactly once. Its effect, a JSON description
 * of the change, is stored before it is applied. After a crash, the next member with this rank
 * applies the effect on its first call, unless `isApplied` finds the call's mark (its unique id).
 */
export interface MarkedProcedure<Arguments = object, Result = unknown, Effect = unknown> {
  /** The effect class (docs/reference/calls.md#effect-classes). */
  readonly effect: 'marked';
  /**
   * The time limit of `prepare`, which is tried up to three times in total.
   * Default: no limit.
   */
  readonly deadlineMs?: number;
  /** Computes the reply and the effect, without acting. */
  prepare(
    args: Arguments,
    call: PersistentCall,
  ): Promise<Decision<Result, Effect>> | Decision<Result, Effect>;
  /**
   * Performs the effect and stores the mark with it, atomically. If it throws, it is called again.
   */
  apply(effect: Effect, mark: string): Promise<void> | void;
  /** Returns whether this mark is stored. If so, `apply` is not called. */
  isApplied(effect: Effect, mark: string): Promise<boolean> | boolean;
}

/** Any procedure whose arguments have this type. */
type ProcedureTaking<Arguments> =
  ServedProcedure<Arguments> | JournalProcedure<Arguments> | MarkedProcedure<Arguments>;

/**
 * The option `procedures` of `join`: an object with a `ServedProcedure`, `JournalProcedure` or
 * `MarkedProcedure` under each name. A name begins with a letter, and has up to 64 letters, digits,
 * dots, hyphens and underscores.
 */
export type Procedures = Readonly<Record<string, ProcedureTaking<object>>>;

type ResultOfDecision<D> = D extends { readonly outcome: infer Outcome }
  ? Outcome extends { readonly ok: true; readonly result: infer Result }
    ? Result
    : never
  : never;

type ArgumentsOfOne<P> = P extends {
  decide(state: never, args: infer A, ...rest: never[]): unknown;
}
  ? A
  : P extends { prepare(args: infer A, ...rest: never[]): unknown }
    ? A
    : P extends { run(args: infer A, ...rest: never[]): unknown }
      ? A
      : never;

type ResultOfOne<P> = P extends { decide(...all: never[]): infer D }
  ? ResultOfDecision<D>
  : P extends { prepare(...all: never[]): infer D }
    ? ResultOfDecision<Awaited<D>>
    : P extends { run(...all: never[]): infer R }
      ? Awaited<R>
      : never;

/**
 * True if the procedure table `P` is known at compile time to contain `Name`. It may not, because a
 * program can call a procedure that only other members serve.
 */
type Defines<P, Name> = string extends keyof P ? false : Name extends keyof P ? true : false;

/**
 * `ArgumentsOf<P, Name>` is the type of the arguments of the procedure `Name`, or `object` if `P`
 * lacks it.
 */
export type ArgumentsOf<P, Name> =
  Defines<P, Name> extends true ? ArgumentsOfOne<P[Name & keyof P]> : object;

/**
 * `ResultOf<P, Name>` is the type of the result of the procedure `Name`, or `object` if `P` lacks
 * it.
 */
export type ResultOf<P, Name> =
  Defines<P, Name> extends true ? ResultOfOne<P[Name & keyof P]> : object;

const NAME = /^[A-Za-z][A-Za-z0-9._-]{0,63}$/;

/** Throws E_USAGE if the name is invalid. */
export const checkProcedureName = (name: string): void => {
  if (!NAME.test(name))
    refuseUsage(
      `${JSON.stringify(name)} is not a valid procedure name: use a letter followed by up to 63 letters, ` +
        'digits, dots, hyphens and underscores',
    );
};

type Request = AgentMessageOf<'request'>;
/**
 * The reply of a procedure, with what the agent must store: the new `state` of a `journal`
 * procedure, or the `effect` that a `marked` procedure has prepared.
 */
type ProcedureResult = Pick<Decision, 'outcome'> & Partial<Record<'state' | 'effect', unknown>>;

/** Throws E_USAGE unless the value is plain JSON, which is all that the call journal can store. */
const requirePlainJson = (name: string, what: string, value: unknown): unknown => {
  const { json, marks } = partsOf(value);
  // `marks` lists the parts of the value that need special encoding. It is unrelated to the mark of
  // a call.
  const unsupported = marks.find(({ bytes, number }) => (bytes ?? number) !== undefined);
  if (unsupported !== undefined)
    refuseUsage(
      `the ${what} returned by procedure "${name}" is stored as JSON, so ` +
        `${describePath(unsupported.path, what)} ` +
        'cannot be a typed array, NaN, an infinity or a bigint',
    );
  return json;
};

const run = async (
  procedure: Procedures[string],
  request: Request,
  args: object,
): Promise<ProcedureResult> => {
  const { from, caller = '', mark = '', step } = request;
  if (procedure.effect === 'journal') {
    const state = 'state' in request ? request.state : structuredClone(procedure.initialState);
    const { outcome, effect } = procedure.decide(state, args, { from, mark });
    if ((effect ?? null) === null) return { outcome };
    return {
      outcome,
      state: requirePlainJson(request.procedure, 'state', procedure.reduce(state, effect)),
    };
  }
  if (procedure.effect !== 'marked')
    return { outcome: { ok: true, result: await procedure.run(args, from, caller) } };
  // The agent invokes a `marked` procedure twice: first to prepare the effect, and then, once the
  // effect is stored, to apply it.
  if (step === 'apply') {
    if (!(await procedure.isApplied(request.effect, mark)))
      await procedure.apply(request.effect, mark);
    return { outcome: { ok: true, result: {} } };
  }
  const { outcome, effect } = await procedure.prepare(args, { from, mark });
  return (effect ?? null) === null
    ? { outcome }
    : { outcome, effect: requirePlainJson(request.procedure, 'effect', effect) };
};

/** Runs the procedure of a request, and responds. Never rejects. */
export const serve = async (
  request: Request,
  procedures: Procedures,
  lines: AgentConnection,
  transfer: Transfer,
): Promise<void> => {
  const { id, procedure: name } = request;
  const shorten = (text: string): string => withoutMiddle(text, REASON_CHARACTERS_MAX);
  try {
    const procedure = Object.hasOwn(procedures, name) ? procedures[name] : undefined;
    if (procedure === undefined) throw new Error(`${name} is not served`);
    const args = await transfer.read({ json: request.arguments, packed: request.packed });
    const { outcome, ...fieldsToStore } = await run(procedure, request, args as object);
    const value =
      outcome.result === undefined ? null : await transfer.prepareObject(outcome.result)();
    const response = {
      type: 'respond',
      id,
      ok: outcome.ok,
      ...(value && { result: value.json }),
      ...(value?.packed && { packed: value.packed }),
      ...(outcome.ok ? {} : { text: shorten(outcome.text) }),
      ...fieldsToStore,
    };
    lines.send(response as AgentRequestOf<'respond'>);
  } catch (error) {
    lines.send({ type: 'respond', id, ok: false, thrown: true, text: shorten(messageOf(error)) });
  }
};
