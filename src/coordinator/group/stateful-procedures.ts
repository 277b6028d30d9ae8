/**
 * Runs the program's stateful procedures, which belong to one of two effect classes
 * (docs/reference/calls.md#effect-classes). A `journal` procedure updates state that flockstep
 * stores. A `marked` procedure makes an external change and tags it with a mark unique to the call,
 * so that the change is not repeated after a crash.
 *
 * The program computes the result and the effect. The reply is sent only after the effect is
 * durable in the journal of this member's rank.
 */
import type { CallResult, ProcedureState } from '../rpc/index.ts';
import { SerialQueue } from '../../base/async/queues.ts';
import { within } from '../../base/async/waiting.ts';
import { FlockstepError, refuseUsage } from '../../base/errors/errors.ts';
import { parseJson } from '../../base/strings/json.ts';
import type { GroupContext } from './context.ts';
import type { DeclaredProcedure, ProcedureRequest, Response } from './served.ts';

/**
 * The maximum size of a state or effect, encoded as a JSON string. The record that wraps it must
 * fit in 1 MiB.
 */
const STATE_BYTES_MAX = 1_000_000;
/** How long a leaving member waits for running calls, so that their callers learn the outcome. */
const DRAIN_MS = 5_000;

/**
 * Forwards one step of a call to the program. `stepFields` holds the fields specific to that step.
 */
type Ask = (stepFields: Partial<ProcedureRequest>) => Promise<Response | null>;
/**
 * The program's response, or the result of a failed commit. Null if the call was aborted before its
 * commit, and so had no effect.
 */
type StatefulCallOutcome = Response | CallResult | null;

/**
 * The stored state that this member uses while it has one rank, and the calls that are running
 * against it. Each rank has its own journal, so a change of rank starts a new tenure.
 */
interface Tenure {
  readonly rank: number;
  readonly state: ProcedureState;
  readonly running: Set<Promise<unknown>>;
}

/** Adds the stored text if parsing changes it, as it does `1.0`. */
const storedFields = (kind: 'state' | 'effect', json: string): Partial<ProcedureRequest> => {
  const value: unknown = JSON.parse(json);
  return { [kind]: value, ...(JSON.stringify(value) !== json && { json }) };
};

export class StatefulProcedures {
  private readonly context: GroupContext;
  /**
   * Serializes the calls to each `journal` procedure, because each call reads the state that the
   * previous one wrote.
   */
  private readonly procedureQueues = new SerialQueue();
  private readonly closing = new AbortController();
  private tenure: Tenure | null = null;

  constructor(context: GroupContext) {
    this.context = context;
  }

  /**
   * Runs one call. For a `journal` procedure, the program computes the new state from the stored
   * one (the `decide` step). For a `marked` procedure, it describes the change to make (the
   * `prepare` step), and makes it later in `apply`.
   */
  async run(
    { procedure, effect }: DeclaredProcedure,
    mark: string,
    ask: Ask,
  ): Promise<StatefulCallOutcome> {
    const { state, running } = this.currentTenure();
    const decide = async (): Promise<StatefulCallOutcome> => {
      const json = await state.stateOf(procedure);
      const before = json === null ? {} : storedFields('state', json);
      const response = await ask({ step: 'decide', mark, ...before });
      return this.commit(state, 'state', { procedure, mark }, response);
    };
    const prepare = async (): Promise<StatefulCallOutcome> =>
      this.commit(state, 'effect', { procedure, mark }, await ask({ step: 'prepare', mark }));
    const ended = effect === 'journal' ? this.procedureQueues.run(decide, procedure) : prepare();
    running.add(ended);
    return ended.finally(() => running.delete(ended));
  }

  async drain(): Promise<void> {
    const running = [...(this.tenure?.running ?? [])];
    if (running.length > 0) await within(this.context.clock, DRAIN_MS, Promise.allSettled(running));
  }

  async close(): Promise<void> {
    this.closing.abort();
    await this.tenure?.state.close();
  }

  /**
   * Returns the stored state for this member's current rank. Calls that started under a previous
   * rank still commit to that rank's journal.
   */
  private currentTenure(): Tenure {
    const { link, rosters } = this.context;
    const before = this.tenure;
    if (before?.rank === rosters.rank && before.state.isOpen) return before;
    if (before !== null) void Promise.allSettled(before.running).then(() => before.state.close());
    const state = link.openProcedureState(rosters.rank, (entry) => this.apply(entry));
    this.tenure = { rank: rosters.rank, state, running: new Set() };
    return this.tenure;
  }

  /**
   * Stores the new state or the effect from the program's response, if it has one. Throws E_BUDGET
   * if that value is too large.
   */
  private async commit(
    state: ProcedureState,
    kind: 'state' | 'effect',
    call: { readonly procedure: string; readonly mark: string },
    response: Response | null,
  ): Promise<StatefulCallOutcome> {
    if (response?.[kind] === undefined && response?.json === undefined) return response;
    const json = response.json ?? JSON.stringify(response[kind]);
    if (response.json !== undefined && parseJson(json) === undefined)
      refuseUsage(`the \`json\` field of the response to "${call.procedure}" is not valid JSON`);
    const bytes = Buffer.byteLength(JSON.stringify(json));
    if (bytes > STATE_BYTES_MAX)
      throw new FlockstepError(
        'E_BUDGET',
        `the call to "${call.procedure}" was not applied, because the \`${kind}\` value ` +
          'that the procedure produced is too large to store ' +
          `(${bytes} bytes; the limit is ${STATE_BYTES_MAX})`,
      );
    const result = await state.commit(kind, { ...call, json });
    return result.kind === 'replied' && result.ok ? response : result;
  }

  /** Has the program make the external change that a `marked` call recorded in the journal. */
  private async apply(entry: { procedure: string; json: string; mark: string }): Promise<void> {
    const { procedure, json, mark } = entry;
    const effect = storedFields('effect', json);
    const from = `rank-${this.context.rosters.rank}`;
    const question = { procedure, arguments: {}, from, step: 'apply', ...effect, mark } as const;
    const response = await this.context.agent.served.ask(question, this.closing.signal);
    if (response?.ok !== true)
      throw new Error(
        response?.text ??
          `the member serving procedure "${procedure}" left the group while applying a ` +
            'call. That call is recorded and may still take effect, so check before you retry',
      );
  }
}
