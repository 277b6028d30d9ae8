/**
 * Expires idle RPC clients (registered callers), and chooses clients and sessions to evict. As in
 * NFSv4.1, each client has a lease that its requests renew; these are unrelated to leases on items.
 *
 * Leases use only the callee's monotonic clock, never wall time or file times, and a restart gives
 * every client a full lease. A client is never removed while one of its requests is executing.
 */
import { endClients, type RemovalChanges } from './clients.ts';
import {
  isSessionBusy,
  applyAndCollect,
  sessionsOf,
  liveSession,
  type ReplierState,
} from './state.ts';
import type { ClientRecord, SessionRecord } from './table.ts';

export const idleMs = (state: ReplierState, clientId: string, nowMs: number): number =>
  nowMs - (state.leases.get(clientId) ?? nowMs);

export const isClientBusy = (state: ReplierState, clientId: string): boolean =>
  sessionsOf(state, clientId).some((session) => isSessionBusy(state, session));

/** Records a use of the session, which renews the lease of its client. */
export const renewLease = (state: ReplierState, record: SessionRecord, nowMs: number): void => {
  state.leases.set(record.clientId, nowMs);
  liveSession(state, record.session).usedAtMs = nowMs;
};

/**
 * Removes the clients whose leases have expired. `Replier` commits the returned `changes`, and then
 * removes the messages of the sessions in `gone`.
 */
export const expire = (state: ReplierState, nowMs: number): RemovalChanges => {
  const idleMsMax = state.rules.leaseMs + state.rules.graceMs;
  const overdue = [...state.table.clients.values()].filter(
    ({ clientId }) => idleMs(state, clientId, nowMs) > idleMsMax && !isClientBusy(state, clientId),
  );
  const { changes, gone } = endClients(state, overdue);
  return { changes: applyAndCollect(state, changes), gone };
};

/**
 * Chooses the client to evict. Prefers unconfirmed clients (those that never created a session),
 * then clients whose leases have expired, and in each case the one that has been idle longest.
 * Returns null if no client qualifies.
 */
export const chooseClientToEvict = (state: ReplierState, nowMs: number): ClientRecord | null => {
  const candidates = [...state.table.clients.values()].filter(
    (client) =>
      !isClientBusy(state, client.clientId) &&
      (!client.confirmed || idleMs(state, client.clientId, nowMs) > state.rules.leaseMs),
  );
  const byEvictionOrder = (a: ClientRecord, b: ClientRecord): number =>
    Number(a.confirmed) - Number(b.confirmed) ||
    idleMs(state, b.clientId, nowMs) - idleMs(state, a.clientId, nowMs);
  return candidates.toSorted(byEvictionOrder)[0] ?? null;
};

/** Chooses the least recently used of these sessions that has no running request. */
export const chooseSessionToEvict = (
  state: ReplierState,
  sessions: readonly string[],
): string | null => {
  const usedAtMs = (session: string): number => state.live.get(session)?.usedAtMs ?? 0;
  const idle = sessions.filter((session) => !isSessionBusy(state, session));
  return idle.toSorted((a, b) => usedAtMs(a) - usedAtMs(b))[0] ?? null;
};
