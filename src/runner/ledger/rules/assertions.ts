/**
 * Asserts the ledger's invariants (docs/internals/protocol.md) independently of the rules that
 * should keep them, so that a wrong transition stops at its cause.
 */
import { check } from '../../../base/errors/assert.ts';
import type { Transaction } from '../../../base/records/generated/transaction.ts';
import type { ItemState } from '../../../base/records/items/item.ts';
import type { Actor, Items } from './lease.ts';

/** Checks an operation that its item has accepted. */
export const checkTransition = (
  before: ItemState,
  operation: Transaction['operations'][number],
  after: ItemState,
  actor: Actor,
): void => {
  check(after.grants >= before.grants, 'the token of an item never falls');
  if (before.phase === 'committing')
    check(
      (after.phase === 'committing' || after.phase === 'done') && after.record === before.record,
      'a commit is never undone',
    );
  if (operation.kind === 'claim') {
    check(before.phase === 'pending', 'an item has at most one lease');
    check(
      after.grants === before.grants + (operation.resumes === true ? 0 : 1),
      'a new attempt gets a new token, and a resumed one keeps the latest',
    );
    check(after.grants === operation.token, 'a lease has the token that its holder claimed');
  }
  if (operation.kind === 'commit' || operation.kind === 'complete')
    check(
      before.phase === 'leased' &&
        before.owner === actor.incarnation &&
        before.grants === operation.token,
      'only the current holder commits, with the current token',
    );
};

/** Checks a shard after the first transaction of a view. */
export const checkFence = (state: {
  readonly leased: Iterable<string>;
  readonly items: Items;
  readonly members: ReadonlySet<string>;
}): void => {
  for (const item of state.leased)
    check(
      state.members.has(state.items.get(item)?.owner ?? ''),
      'an evicted master holds no lease in a fenced shard',
    );
};
