/**
 * Creates an RPC session, following the four phases of NFSv4.1's CREATE_SESSION: (1) find the
 * client (the registered caller), (2) check the sequence id, (3) confirm the client's registration,
 * and (4) create the session.
 *
 * So that a retry does not create a second session, each client has a dedicated slot that stores
 * the sequence id and reply of its last such request. The slot is unchanged if the request fails
 * because of a stale client id, invalid arguments or a misordered sequence id, or with DELAY ("try
 * again later"). Every other outcome is stored in the slot, in the same commit as the changes to
 * the client and the session.
 */
import { hash } from 'node:crypto';
import {
  hex8,
  samePrincipal,
  statusOnly,
  withoutChanges,
  endClients,
  endSessions,
  type ControlStepOutcome,
  type RemovalChanges,
} from './clients.ts';
import {
  bodyText,
  parseReplyBody,
  sortedText,
  type CallStep,
  type StepResult,
} from '../envelope.ts';
import { check } from '../../../../base/errors/assert.ts';
import {
  STEP_CREATE_SESSION,
  type StepCreateSession,
} from '../../../../base/records/generated/step-create-session.ts';
import { evaluateSlotRequest } from './slot-decision.ts';
import { chooseSessionToEvict, renewLease } from './leases.ts';
import { sessionsOf, type ReplierRules, type ReplierState, type RequestRun } from './state.ts';
import { grantSlots } from './resize.ts';
import { STATUS, type RpcStatus } from '../status.ts';
import type { ClientRecord, SessionLimits, SessionRecord } from './table.ts';
import { successResult } from './answers.ts';

/** The flag that asks for a session that survives a restart of the callee. */
const PERSIST = 1;
/**
 * The smallest size limits that a caller may request. No useful reply or request would fit in less.
 */
const REPLY_BYTES_MIN = 256;
const REQUEST_BYTES_MIN = 1024;

/** The limits of a client's dedicated slot for session creation. */
const CREATION_LIMITS = {
  operationsMax: 1,
  requestBytesMax: 0,
  replyBytesMax: 0,
  cachedReplyBytesMax: 0,
  slots: 1,
  enforcedHighest: 0,
} as const;

/**
 * The digest that identifies retries of a CREATE_SESSION. It covers the arguments but not the
 * caller's identity (RFC 8881, section 18.36.4, phase 2).
 */
const creationDigestOf = (args: object): string =>
  hash('sha256', `flockstep-call-creation-v1\0${sortedText(args)}`, 'hex');

const validateArguments = (args: StepCreateSession): RpcStatus | null => {
  if ((args.flags & ~PERSIST) !== 0) return STATUS.INVAL;
  const isTooSmall =
    args.requestBytes < REQUEST_BYTES_MIN ||
    args.replyBytes < REPLY_BYTES_MIN ||
    args.cachedReplyBytes < REPLY_BYTES_MIN ||
    args.operations < 1;
  return isTooSmall ? STATUS.TOOSMALL : null;
};

const limitsFor = (args: StepCreateSession, rules: ReplierRules): SessionLimits => {
  const replyBytesMax = Math.min(args.replyBytes, rules.replyBytesMax);
  return {
    slots: Math.max(1, Math.min(args.slots, rules.slotsMax)),
    operationsMax: Math.min(args.operations, rules.operationsMax),
    requestBytesMax: Math.min(args.requestBytes, rules.requestBytesMax),
    replyBytesMax,
    cachedReplyBytesMax: Math.min(args.cachedReplyBytes, rules.cachedReplyBytesMax, replyBytesMax),
  };
};

interface CreatedSession extends RemovalChanges {
  readonly record: SessionRecord;
}

/**
 * Phase 4: creates the session. If the client has reached its session limit, evicts an idle
 * session, or returns null if all are busy. `leaving` lists the sessions that the same commit will
 * end, whose slots therefore count as free.
 */
const allocateSession = (
  state: ReplierState,
  run: RequestRun,
  client: ClientRecord,
  args: StepCreateSession,
  leaving: readonly string[],
): CreatedSession | null => {
  const clientSessions = sessionsOf(state, client.clientId);
  const evicted: string[] = [];
  if (clientSessions.length >= state.rules.sessionsPerClientMax) {
    const session = chooseSessionToEvict(state, clientSessions);
    if (session === null) return null;
    evicted.push(session);
  }
  const { changes, gone } = endSessions(state, evicted);
  const limits = limitsFor(args, state.rules);
  const granted = grantSlots(state, limits.slots, [...leaving, ...evicted]);
  const { table } = state;
  const record: SessionRecord = {
    session: hex8(table.life) + hex8(table.sessionsMade + 1) + state.rules.random(),
    clientId: client.clientId,
    requester: run.from,
    persistent: state.rules.persistent && (args.flags & PERSIST) !== 0,
    limits,
    enforcedHighest: granted.count - 1,
    targetHighest: granted.count - 1,
    resizeGeneration: 0,
    acknowledgedGeneration: 0,
    dead: false,
  };
  return { record, changes: [...changes, ...granted.changes, { kind: 'session', record }], gone };
};

const createdResult = (
  step: CallStep,
  args: StepCreateSession,
  record: SessionRecord,
): StepResult =>
  successResult(step, {
    session: record.session,
    sequence: args.sequence,
    flags: record.persistent ? PERSIST : 0,
    slots: record.limits.slots,
    highest: record.enforcedHighest,
    operations: record.limits.operationsMax,
    requestBytes: record.limits.requestBytesMax,
    replyBytes: record.limits.replyBytesMax,
    cachedReplyBytes: record.limits.cachedReplyBytesMax,
  });

/** Phases 3 and 4. Their outcome is cached, even if it is a failure. */
const confirmAndCreate = (
  state: ReplierState,
  run: RequestRun,
  step: CallStep,
  client: ClientRecord,
  args: StepCreateSession,
  nowMs: number,
): ControlStepOutcome => {
  if (!samePrincipal(client.principal, run.principal))
    return statusOnly(
      step,
      STATUS.CLID_INUSE,
      "the caller's identity differs from the one that it first connected with",
    );
  // Confirming a client removes any previous client with the same owner (the caller's stable name),
  // in the same commit.
  const replacedClients = client.confirmed
    ? []
    : [...state.table.clients.values()].filter(
        (other) => other.confirmed && other.owner === client.owner,
      );
  const leaving = replacedClients.flatMap(({ clientId }) => sessionsOf(state, clientId));
  const created = allocateSession(state, run, client, args, leaving);
  if (created === null)
    return statusOnly(step, STATUS.NOSPC, 'too many sessions are open, and none is idle');
  const ended = endClients(state, replacedClients);
  renewLease(state, created.record, nowMs);
  return {
    result: createdResult(step, args, created.record),
    changes: [...ended.changes, ...created.changes],
    gone: [...ended.gone, ...created.gone],
  };
};

export const createSession = (
  state: ReplierState,
  run: RequestRun,
  step: CallStep,
  nowMs: number,
): ControlStepOutcome => {
  const args: unknown = step.arguments;
  if (!STEP_CREATE_SESSION.is(args))
    return statusOnly(step, STATUS.BADXDR, STEP_CREATE_SESSION.why());
  const client = state.table.clients.get(args.clientId);
  if (client === undefined) return statusOnly(step, STATUS.STALE_CLIENTID);
  const problem = validateArguments(args);
  if (problem !== null) return statusOnly(step, problem);
  const workDigest = creationDigestOf(args);
  const decision = evaluateSlotRequest(client.creation, CREATION_LIMITS, {
    slot: 0,
    sequence: args.sequence,
    highest: 0,
    cacheThis: true,
    workDigest,
    operations: 1,
    bytes: 0,
    replyBytesMin: 0,
  });
  if (decision.kind === 'refused') return statusOnly(step, decision.status);
  if (decision.kind === 'replay') {
    const cached = parseReplyBody(decision.body)?.results[0];
    check(cached !== undefined, 'the cached reply to a create-session request must be valid');
    return withoutChanges(cached);
  }
  check(
    decision.kind === 'new',
    'a create-session request must complete synchronously and have its reply cached',
  );
  // DELAY neither advances the slot nor is cached, so the same request may be sent again.
  if (state.isDelaying) return statusOnly(step, STATUS.DELAY);
  const outcome = confirmAndCreate(state, run, step, client, args, nowMs);
  const body = bodyText({ status: outcome.result.status, results: [outcome.result] });
  const updatedClient: ClientRecord = {
    ...client,
    confirmed: client.confirmed || outcome.result.status === STATUS.OK,
    creation: { ...decision.next, state: 'done', body },
  };
  return { ...outcome, changes: [...outcome.changes, { kind: 'client', client: updatedClient }] };
};
