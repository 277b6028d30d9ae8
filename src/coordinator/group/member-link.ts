/** What connects an agent to its master beyond items: calls that outlive views, and the views. */
import {
  KeptState,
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
  /** The master's incarnation. */
  readonly id: string;
  readonly epoch: string;
  readonly directory: SharedDirectory;
  readonly calls: MemberCalls;
  /** True if the loss or departure of one master ends all. */
  readonly isFailFast: boolean;
  /** Opens what the persistent procedures of a rank have stored. */
  readonly openKept: (rank: number, apply: ApplyEffect) => KeptState;
}

export interface MemberHooks {
  /** Called once, when the master has met the others. Returns the procedures that it serves. */
  readonly onJoined: (link: MemberLink, view: View) => readonly Procedure[];
  /** Called for each later view, before the calls to dropped members end. */
  readonly onView: (view: View) => void;
  /** Whether this master ends because a program has asked to leave. */
  readonly hasLeft: () => Promise<boolean>;
}

type Start = ViewMembership & {
  readonly ports: MemberPorts;
  readonly control: { readonly member?: MemberHooks };
};

/** Null if no agent drives this master. */
export const linkMember = (
  start: Start,
  shared: Pick<MemberCallContext, 'mayAct' | 'tally' | 'partners'>,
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
    openKept: (rank, apply) => new KeptState(context, rank, apply),
  };
  calls.serve(control.member.onJoined(link, view));
  return calls;
};
