/**
 * Gives an agent's group operations access to the underlying master: notification of view changes,
 * and calls that survive them.
 */
import {
  ProcedureState,
  MemberCallService,
  type ApplyEffect,
  type MemberCallContext,
  type MemberCalls,
  type Procedure,
} from '../rpc/index.ts';
import type { ViewMembership } from '../members/membership.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import type { MemberPorts } from '../../base/ports/master.ts';
import type { View } from '../../base/records/record-kinds.ts';

export interface MemberLink {
  /** The master's random id (its incarnation). */
  readonly id: string;
  readonly epoch: string;
  readonly directory: SharedDirectory;
  readonly calls: MemberCalls;
  /** True if the loss or departure of any master terminates the whole group. */
  readonly isFailFast: boolean;
  /** Asks the directory whether this member's view is still the latest. False if unknown. */
  readonly isViewLatest: () => boolean;
  /** Opens the stored state of the stateful procedures that the given rank serves. */
  readonly openProcedureState: (rank: number, apply: ApplyEffect) => ProcedureState;
}

export interface MemberHooks {
  /** Called once, when the master enters its first view. Returns the procedures to serve. */
  readonly onJoined: (link: MemberLink, view: View) => readonly Procedure[];
  /** Called for each later view, before pending calls to dropped members are failed. */
  readonly onView: (view: View) => void;
  /** Whether this master is shutting down because a program asked to leave. */
  readonly hasLeft: () => Promise<boolean>;
}

/** The state of a master that has just entered its first view. */
type MasterStart = ViewMembership & {
  readonly ports: MemberPorts;
  readonly control: { readonly member?: MemberHooks };
};

/** Sets up the link. Returns null if this master is not an agent. */
export const linkMember = (
  start: MasterStart,
  {
    isViewLatest,
    ...shared
  }: Pick<MemberCallContext, 'mayAct' | 'tally' | 'partners'> & Pick<MemberLink, 'isViewLatest'>,
): MemberCallService | null => {
  const { control, ports, view, incarnation, own, peers, observation, options } = start;
  if (control.member === undefined) return null;
  const { epoch } = view;
  const host = observation.identity?.host ?? '';
  const context = {
    epoch,
    incarnation,
    host,
    own,
    ...shared,
    ports: { ...ports, ...ports.calls },
  };
  const calls = new MemberCallService(context);
  calls.enter(view, peers);
  const link: MemberLink = {
    id: incarnation,
    epoch,
    directory: ports.directory,
    calls,
    isFailFast: options.failFast === true,
    isViewLatest,
    openProcedureState: (rank, apply) => new ProcedureState(context, rank, apply),
  };
  calls.serve(control.member.onJoined(link, view));
  return calls;
};
