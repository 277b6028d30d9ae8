/**
 * Helpers for removing RPC clients and sessions on the callee side. Here, a client is a registered
 * caller, which expires unless it renews its lease.
 *
 * The helpers are shared by the expiry code (leases.ts) and the control steps (control-steps.ts),
 * the built-in RPCs that register clients and create or destroy their sessions.
 */
import { sortedText, type Principal, type StepResult, type CallStep } from '../envelope.ts';
import { sessionsOf, type GoneSession, type ReplierState } from './state.ts';
import type { CallTableChange, ClientRecord } from './table.ts';
import { statusResult } from './answers.ts';
import type { RpcStatus } from '../status.ts';

/** The result of a control step, and the changes that it makes. */
export interface ControlStepOutcome {
  readonly result: StepResult;
  readonly changes: readonly CallTableChange[];
  /** The sessions that the step ends, whose messages must be removed. */
  readonly gone: readonly GoneSession[];
}

export const withoutChanges = (stepResult: StepResult): ControlStepOutcome => ({
  result: stepResult,
  changes: [],
  gone: [],
});

export const statusOnly = (step: CallStep, status: RpcStatus, text = ''): ControlStepOutcome =>
  withoutChanges(statusResult(step.step, status, text.slice(0, 512)));

export const samePrincipal = (a: Principal, b: Principal): boolean =>
  a.flavor === b.flavor && a.id === b.id && sortedText(a.groups) === sortedText(b.groups);

export const hex8 = (value: number): string => value.toString(16).padStart(8, '0');

export type RemovalChanges = Omit<ControlStepOutcome, 'result'>;

/** Ends sessions. Returns the changes to apply, and the sessions whose messages must be removed. */
export const endSessions = (state: ReplierState, sessions: readonly string[]): RemovalChanges => {
  for (const session of sessions) state.live.delete(session);
  const gone = sessions.map((session) => ({
    session,
    requester: state.table.sessions.get(session)?.record.requester ?? '',
  }));
  return { changes: sessions.map((session) => ({ kind: 'session-gone', session })), gone };
};

/** Removes clients with their leases and all their sessions. */
export const endClients = (
  state: ReplierState,
  clients: readonly ClientRecord[],
): RemovalChanges => {
  const changes: CallTableChange[] = [];
  const gone: GoneSession[] = [];
  for (const { clientId } of clients) {
    const ended = endSessions(state, sessionsOf(state, clientId));
    state.leases.delete(clientId);
    changes.push(...ended.changes, { kind: 'client-gone', clientId });
    gone.push(...ended.gone);
  }
  return { changes, gone };
};
