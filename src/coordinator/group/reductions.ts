/**
 * Lets rank 0 reduce the values of a large allreduce once, on behalf of all members [P-307].
 *
 * This is only an optimization. The collective has already completed, and its inputs are retained
 * until every member is done. A member that gets no result from rank 0 reduces the inputs itself,
 * so the collective still completes for all survivors or for none.
 */
import type { Procedure } from '../rpc/index.ts';
import {
  GROUP_REDUCTION,
  type GroupReduction,
} from '../../base/records/generated/group-reduction.ts';
import type { GroupRequest } from '../../base/records/generated/group-request.ts';
import { Condition } from '../../base/async/waiting.ts';
import { defineRepeatableProcedure, type GroupContext } from './context.ts';
import type { Carried } from './value-store.ts';
import { traitsOf } from './collective-kinds.ts';

/** One member's contribution to a collective. */
type Part = Extract<GroupRequest, { type: 'give' }>['part'];

const REDUCTION_PROCEDURE = 'flockstep.reduction';
/**
 * The smallest group that uses this optimization. With only two members, fetching rank 0's result
 * costs more than reading the other member's value and reducing it locally.
 */
const MEMBERS_MIN = 3;
/**
 * How long a member waits for rank 0, whose program may be computing something else: `leastMs`,
 * plus the time to process the inputs at `bytesPerMs`.
 */
const TIMEOUT = { leastMs: 5_000, bytesPerMs: 10_000 };

/**
 * Encodes the digest of the reduce function, which is sent as the second value of an allreduce
 * contribution.
 */
export const reducerValue = (digest: string): Carried => ({ text: JSON.stringify(digest) });

const reducerOf = ({ values: [, reducer] }: Part): string | null =>
  reducer !== undefined && 'text' in reducer ? reducer.text : null;

const isReduction = ({ kind }: Part): boolean => traitsOf(kind).values === 'reduced';

export const reductionInputs = (parts: readonly Part[]): Carried[] =>
  parts.flatMap(({ values }) => values.slice(0, 1));

/**
 * Whether rank 0 reduces for everyone. All members agree on this, because it depends only on the
 * collective's shared outcome.
 */
export const isReducedOnce = (parts: readonly Part[]): boolean => {
  const reducers = new Set(parts.map(reducerOf));
  return (
    parts.length >= MEMBERS_MIN &&
    parts.every(isReduction) &&
    reducers.size === 1 &&
    !reducers.has(null) &&
    reductionInputs(parts).some((value) => 'file' in value)
  );
};

/**
 * Removes the digests of the reduce function from the contributions, unless rank 0 reduces for
 * everyone. They serve no other purpose, and in an allreduce of small values they would make up
 * most of the data that root publishes.
 */
export const withoutUnusedReducers = (parts: readonly Part[]): readonly Part[] =>
  parts[0] !== undefined && isReduction(parts[0]) && !isReducedOnce(parts)
    ? parts.map((part) => ({ ...part, values: part.values.slice(0, 1) }))
    : parts;

export class Reductions {
  readonly procedure: Procedure;
  private readonly context: GroupContext;
  private readonly published = new Condition();
  /**
   * The latest result. Older results are no longer needed, because every member has since
   * contributed to a later collective.
   */
  private last: GroupReduction = { round: 0 };

  constructor(context: GroupContext) {
    this.context = context;
    this.procedure = defineRepeatableProcedure(
      REDUCTION_PROCEDURE,
      GROUP_REDUCTION,
      async ({ round }, { signal }) => {
        while (this.last.round < round && !signal.aborted) await this.published.wait(signal);
        return this.last.round === round ? this.last : { round };
      },
    );
  }

  /**
   * Publishes rank 0's result for the collective with the sequence number `round`. A null value
   * makes the others reduce the inputs themselves.
   */
  publish(round: number, value: Carried | null): void {
    // Remove the previous result's file. The last member to finish normally removes it, but not if
    // that member reduced the inputs itself.
    if (this.last.value !== undefined) void this.context.store.release(this.last.value);
    this.last = value === null ? { round } : { round, value };
    this.published.notifyAll();
  }

  /**
   * Fetches the result from member `id`. Returns null if that member has no result, is gone or
   * times out, or if `signal` aborts.
   */
  async fetch(
    id: string,
    { round, parts }: { readonly round: number; readonly parts: readonly Part[] },
    signal: AbortSignal,
  ): Promise<Carried | null> {
    const bytes = reductionInputs(parts).reduce(
      (sum, each) => sum + ('file' in each ? each.bytes : 0),
      0,
    );
    const deadlineMs = TIMEOUT.leastMs + bytes / TIMEOUT.bytesPerMs;
    const options = { guarded: true, signal, deadlineMs };
    const answer = await this.context.link.calls.call(id, REDUCTION_PROCEDURE, { round }, options);
    if (answer.kind !== 'replied' || !answer.ok || !GROUP_REDUCTION.is(answer.result)) return null;
    return answer.result.value ?? null;
  }
}
