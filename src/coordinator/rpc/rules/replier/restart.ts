/** Resolves the requests that a restart of the replier has interrupted. */
import { liveSession, newReplierState, type ReplierRules, type ReplierState } from './state.ts';
import { applyChanges, type CallTable, type Change } from './table.ts';

/**
 * Builds the state from a recovered table. A slot that is still `running` had begun an `outside`
 * effect, so it becomes in doubt and its session dead. `changes` must be durable before any mail is
 * read.
 */
export const restarted = (
  table: CallTable,
  rules: ReplierRules,
  nowMs: number,
): { readonly state: ReplierState; readonly changes: readonly Change[] } => {
  const changes: Change[] = [];
  for (const { record, slots } of table.sessions.values()) {
    const { session } = record;
    let isInDoubt = false;
    for (const [slot, kept] of slots.entries()) {
      if (kept.state === 'running')
        changes.push({
          kind: 'slot',
          session,
          slot,
          record: { ...kept, state: 'in-doubt', body: '' },
        });
      isInDoubt ||= kept.state === 'running' || kept.state === 'in-doubt';
    }
    if (!record.dead && (isInDoubt || rules.afterRestart === 'dead'))
      changes.push({ kind: 'session', record: { ...record, dead: true } });
  }
  applyChanges(table, changes, rules.reduce);
  const state = newReplierState(table, rules);
  // The replier's downtime must not count against its clients, so each gets a full lease.
  for (const clientId of table.clients.keys()) state.leases.set(clientId, nowMs);
  for (const session of table.sessions.keys()) liveSession(state, session).usedAtMs = nowMs;
  return { state, changes };
};
