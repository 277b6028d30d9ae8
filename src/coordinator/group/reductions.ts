/**
 * Lets rank 0 reduce the values of a large allreduce for all members [P-307].
 *
 * The round is complete before, and its values stay until every member is done. So a member that gets
 * no result reduces them itself, and the round still completes for all survivors or for none.
 */
import type { Procedure } from '../rpc/index.ts';
import {
  GROUP_REDUCTION,
  type GroupReduction,
} from '../../base/records/generated/group-reduction.ts';
import type { GroupRequest } from '../../base/records/generated/group-request.ts';
import { Condition } from '../../base/async/waiting.ts';
import { procedureOf, type GroupContext } from './context.ts';
import type { Carried } from './value-store.ts';

type Part = Extract<GroupRequest, { type: 'give' }>['part'];

const REDUCTION = 'flockstep.reduction';
/** In a smaller group, fetching rank 0's result costs more than reading the other member's value. */
const MEMBERS_MIN = 3;
/** How long a member waits for rank 0, whose program may be computing something else. */
const TIMEOUT = { leastMs: 5_000, bytesPerMs: 10_000 };

/** The second value of a contribution to an allreduce. Agents before 0.2.0 ignore it. */
export const reducerValue = (digest: string): Carried => ({ text: JSON.stringify(digest) });

const reducerOf = ({ values: [, reducer] }: Part): string | null =>
  reducer !== undefined && 'text' in reducer ? reducer.text : null;

export const inputsOf = (parts: readonly Part[]): Carried[] =>
  parts.flatMap(({ values }) => values.slice(0, 1));

/** Every member finds the same answer, because it depends only on the outcome. */
export const isReducedOnce = (parts: readonly Part[]): boolean => {
  const reducers = new Set(parts.map(reducerOf));
  return (
    parts.length >= MEMBERS_MIN &&
    parts.every(({ kind }) => kind === 'allreduce') &&
    reducers.size === 1 &&
    !reducers.has(null) &&
    inputsOf(parts).some((value) => 'file' in value)
  );
};

/** The digests are most of the outcome of a small allreduce, where no member needs them. */
export const withoutUnusedReducers = (parts: readonly Part[]): readonly Part[] =>
  parts[0]?.kind === 'allreduce' && !isReducedOnce(parts)
    ? parts.map((part) => ({ ...part, values: part.values.slice(0, 1) }))
    : parts;

export class Reductions {
  readonly procedure: Procedure;
  private readonly context: GroupContext;
  private readonly published = new Condition();
  /** The newest result. No member needs an older one, because all have contributed to a later round. */
  private last: GroupReduction = { round: 0 };

  constructor(context: GroupContext) {
    this.context = context;
    this.procedure = procedureOf(REDUCTION, GROUP_REDUCTION, async ({ round }, { signal }) => {
      while (this.last.round < round && !signal.aborted) await this.published.wait(signal);
      return this.last.round === round ? this.last : { round };
    });
  }

  /** On rank 0. Null tells the others to reduce the values themselves. */
  publish(round: number, value: Carried | null): void {
    // The previous result's file is still there if its last reader reduced the values itself.
    if (this.last.value !== undefined) void this.context.store.release(this.last.value);
    this.last = value === null ? { round } : { round, value };
    this.published.notifyAll();
  }

  /** Asks the member `id` for the result. Null if it has none, is gone or is late, and on abort. */
  async fetch(
    id: string,
    { round, parts }: { readonly round: number; readonly parts: readonly Part[] },
    signal: AbortSignal,
  ): Promise<Carried | null> {
    const bytes = inputsOf(parts).reduce((sum, each) => sum + ('file' in each ? each.bytes : 0), 0);
    const deadlineMs = TIMEOUT.leastMs + bytes / TIMEOUT.bytesPerMs;
    const options = { guarded: true, signal, deadlineMs };
    const answer = await this.context.link.calls.call(id, REDUCTION, { round }, options);
    if (answer.kind !== 'replied' || !answer.ok || !GROUP_REDUCTION.is(answer.result)) return null;
    return answer.result.value ?? null;
  }
}
