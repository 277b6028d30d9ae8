/** State and helpers shared by an agent's collectives, messages and calls. */
import type { RecordKind } from '../../base/records/envelope.ts';
import type { CallContext, ReadingProcedure, CallResult } from '../rpc/index.ts';
import type { MemberLink } from './member-link.ts';
import type { Clock } from '../../base/ports/clock.ts';
import { groupFailure } from '../wire/wait.ts';
import type { Recoveries } from './recoveries.ts';
import { describeRosterMember, type Roster, type Rosters } from './rosters.ts';
import type { ValueStore, ClientTraits } from './value-store.ts';
import type { ServedProcedures } from './served.ts';
import type { ProgramActivity, ProgramObserver } from './activity.ts';

/** The services that an agent provides to its group. */
export interface AgentHooks {
  readonly clock: Clock;
  /** The procedures that the program serves to other members. */
  readonly served: ServedProcedures;
  /** The forms of a value that the agent's client, the program, can read. */
  readonly client: ClientTraits;
  readonly isLeaving: () => boolean;
  /** Calls a built-in procedure on this master. */
  readonly callBuiltIn: (procedure: string, args: object) => Promise<CallResult>;
  readonly program: ProgramObserver;
  /** Shows the user a notice, such as the round from which `iterate` resumes. */
  readonly notify: (text: string) => void;
  /** Gives the program new ranks. Absent unless the client has set `keepsRanks`. */
  readonly showRanks?: (roster: Roster) => void;
  readonly leave: () => void;
}

export interface GroupContext {
  readonly agent: AgentHooks;
  readonly link: MemberLink;
  readonly clock: Clock;
  /** The group's member lists, current and past. */
  readonly rosters: Rosters;
  readonly recoveries: Recoveries;
  /** Transfers values between members, through files if they are large. */
  readonly store: ValueStore;
  readonly activity: ProgramActivity;
}

/**
 * Defines a procedure that may run more than once for one call, so its callers must tolerate
 * repeats. `is` validates the arguments, and `why` explains its last rejection.
 */
export const defineRepeatableProcedure = <Arguments>(
  name: string,
  { is, why }: Pick<RecordKind<Arguments>, 'is' | 'why'>,
  run: (args: Arguments, context: CallContext) => Promise<object>,
): ReadingProcedure => ({
  name,
  effect: 'none',
  checkArguments: (value) => (is(value) ? '' : why()),
  checkResult: () => '',
  run: async (args, context) => ({ ok: true, result: await run(args as Arguments, context) }),
});

/**
 * Calls a procedure that is safe to repeat. Resolves to null if the callee is gone or `signal`
 * aborts. Any other failure throws E_EXCHANGE. If this member shuts down first, the promise never
 * settles, and the agent rejects the program's request instead.
 */
export const callMember = async (
  { link, rosters }: GroupContext,
  id: string,
  procedure: string,
  args: object,
  signal?: AbortSignal,
): Promise<object | null> => {
  const result = await link.calls.call(id, procedure, args, { guarded: true, signal });
  if (result.kind === 'replied' && result.ok) return result.result;
  if (!rosters.has(id) || signal?.aborted === true) return null;
  if (link.calls.isClosed) return new Promise(() => {});
  const text = result.kind === 'unknown' ? result.text : `${result.text} (status ${result.status})`;
  throw groupFailure(
    'unknown',
    'the operation failed because this member cannot communicate with ' +
      `${describeRosterMember(rosters.current, id)}, which may be running a different ` +
      `release of flockstep. Details: ${text}`,
  );
};
