/**
 * The built-in RPC operations (steps) that create and destroy clients (registered callers) and
 * their sessions. They follow NFSv4.1's EXCHANGE_ID, CREATE_SESSION, DESTROY_SESSION and
 * DESTROY_CLIENTID (RFC 8881, sections 18.35 to 18.37 and 18.50).
 *
 * Each step returns its changes to the callee's table as one list, to be committed together. Client
 * and session ids are never reused, because they combine a counter with `table.life`, a number that
 * increases whenever the callee restarts.
 */
import { successResult } from './answers.ts';
import { createSession } from './create-session.ts';
import type { CallStep, StepResult } from '../envelope.ts';
import {
  hex8,
  samePrincipal,
  statusOnly,
  withoutChanges,
  endClients,
  endSessions,
  type ControlStepOutcome,
} from './clients.ts';
import { STEP_DESTROY_CLIENT } from '../../../../base/records/generated/step-destroy-client.ts';
import { STEP_DESTROY_SESSION } from '../../../../base/records/generated/step-destroy-session.ts';
import {
  STEP_EXCHANGE_ID,
  type StepExchangeId,
} from '../../../../base/records/generated/step-exchange-id.ts';
import { FREE_SLOT } from './slot-decision.ts';
import { chooseClientToEvict, idleMs, isClientBusy } from './leases.ts';
import { isApplyingFor, sessionsOf, type ReplierState, type RequestRun } from './state.ts';
import { STATUS } from '../status.ts';
import type { ClientRecord } from './table.ts';
import { successor } from '../sequence.ts';

/**
 * The EXCHANGE_ID flag that asks to update an existing, confirmed client instead of registering a
 * new one. A client is confirmed once it has created a session.
 */
const UPDATE_CONFIRMED = 1;

const exchangeIdResult = (step: CallStep, client: ClientRecord): StepResult =>
  successResult(step, {
    clientId: client.clientId,
    sequence: successor(client.creation.sequence),
    confirmed: client.confirmed,
  });

/**
 * Creates a client, which stays unconfirmed until it creates a session. Removes the clients in
 * `replaced`, and evicts another if the table is full.
 */
const newClient = (
  state: ReplierState,
  run: RequestRun,
  step: CallStep,
  args: StepExchangeId,
  replaced: readonly ClientRecord[],
  nowMs: number,
): ControlStepOutcome => {
  const { table } = state;
  const leaving = [...replaced];
  if (table.clients.size - leaving.length >= state.rules.clientsMax) {
    const evicted = chooseClientToEvict(state, nowMs);
    if (evicted === null) return statusOnly(step, STATUS.NOSPC, 'too many callers are registered');
    leaving.push(evicted);
  }
  const { changes, gone } = endClients(state, leaving);
  const client: ClientRecord = {
    clientId: hex8(table.life) + hex8(table.clientsMade + 1),
    owner: args.owner,
    verifier: args.verifier,
    principal: run.principal,
    confirmed: false,
    creation: FREE_SLOT,
  };
  state.leases.set(client.clientId, nowMs);
  return {
    result: exchangeIdResult(step, client),
    changes: [...changes, { kind: 'client', client }],
    gone,
  };
};

/** Whether the client has sessions, and either its lease is valid or a request is running. */
const hasActiveSessions = (
  state: ReplierState,
  { clientId }: ClientRecord,
  nowMs: number,
): boolean =>
  sessionsOf(state, clientId).length > 0 &&
  (idleMs(state, clientId, nowMs) <= state.rules.leaseMs || isClientBusy(state, clientId));

/**
 * Registers a caller as a client, or returns its existing client id. Implements the nine cases of
 * RFC 8881, section 18.35.4. A caller is described by its `owner`, a stable name; its `verifier`, a
 * random value that changes when it restarts; and its principal, its authenticated identity.
 */
const exchangeId = (
  state: ReplierState,
  run: RequestRun,
  step: CallStep,
  nowMs: number,
): ControlStepOutcome => {
  const args: unknown = step.arguments;
  if (!STEP_EXCHANGE_ID.is(args)) return statusOnly(step, STATUS.BADXDR, STEP_EXCHANGE_ID.why());
  if ((args.flags & ~UPDATE_CONFIRMED) !== 0)
    return statusOnly(step, STATUS.INVAL, 'undefined flag');
  const clientsOfOwner = [...state.table.clients.values()].filter(
    ({ owner }) => owner === args.owner,
  );
  const confirmed = clientsOfOwner.find((client) => client.confirmed);
  const unconfirmed = clientsOfOwner.filter((client) => !client.confirmed);
  const isSamePrincipal =
    confirmed !== undefined && samePrincipal(confirmed.principal, run.principal);
  if ((args.flags & UPDATE_CONFIRMED) !== 0) {
    if (confirmed === undefined) return statusOnly(step, STATUS.NOENT, 'nothing confirmed');
    if (confirmed.verifier !== args.verifier)
      return statusOnly(step, STATUS.NOT_SAME, 'another life');
    if (!isSamePrincipal) return statusOnly(step, STATUS.PERM, 'another principal');
    return withoutChanges(exchangeIdResult(step, confirmed));
  }
  // The caller is new or has restarted. Its new client replaces any unconfirmed clients with the
  // same owner.
  if (confirmed === undefined || (isSamePrincipal && confirmed.verifier !== args.verifier))
    return newClient(state, run, step, args, unconfirmed, nowMs);
  if (isSamePrincipal) return withoutChanges(exchangeIdResult(step, confirmed));
  if (hasActiveSessions(state, confirmed, nowMs))
    return statusOnly(
      step,
      STATUS.CLID_INUSE,
      'a caller with a different identity is already connected under this name',
    );
  return newClient(state, run, step, args, [confirmed, ...unconfirmed], nowMs);
};

const destroySession = (
  state: ReplierState,
  run: RequestRun,
  step: CallStep,
): ControlStepOutcome => {
  const args: unknown = step.arguments;
  if (!STEP_DESTROY_SESSION.is(args))
    return statusOnly(step, STATUS.BADXDR, STEP_DESTROY_SESSION.why());
  const { session, force } = args;
  const isOwnSession = run.address?.session === session;
  if (isOwnSession && run.results.length + 1 < run.steps.length)
    return statusOnly(
      step,
      STATUS.NOT_ONLY_OP,
      'the caller broke the protocol by sending more operations after the one that ' +
        'closes its session',
    );
  const record = state.table.sessions.get(session)?.record;
  if (record?.requester !== run.from) return statusOnly(step, STATUS.BADSESSION);
  const runs = [...(state.live.get(session)?.runs.values() ?? [])];
  const isBusy = runs.some((other) => other !== run) || isApplyingFor(state, session);
  if (!force && isBusy)
    return statusOnly(step, STATUS.DELAY, 'a call in this session is still running');
  return { result: successResult(step, {}), ...endSessions(state, [session]) };
};

const destroyClient = (
  state: ReplierState,
  run: RequestRun,
  step: CallStep,
): ControlStepOutcome => {
  const args: unknown = step.arguments;
  if (!STEP_DESTROY_CLIENT.is(args))
    return statusOnly(step, STATUS.BADXDR, STEP_DESTROY_CLIENT.why());
  const client = state.table.clients.get(args.clientId);
  if (client === undefined || !samePrincipal(client.principal, run.principal))
    return statusOnly(step, STATUS.STALE_CLIENTID);
  if (sessionsOf(state, client.clientId).length > 0)
    return statusOnly(step, STATUS.CLIENTID_BUSY, 'the caller still has open sessions');
  return { result: successResult(step, {}), ...endClients(state, [client]) };
};

type ControlStep = (
  state: ReplierState,
  run: RequestRun,
  step: CallStep,
  nowMs: number,
) => ControlStepOutcome;

export const CONTROL_STEPS: ReadonlyMap<string, ControlStep> = new Map([
  ['exchange-id', exchangeId],
  ['create-session', createSession],
  ['destroy-session', destroySession],
  ['destroy-client', destroyClient],
]);
