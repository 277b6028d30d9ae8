/**
 * Checks rules 1 and 2 of checker.ts: a collective combines the values of the expected members and
 * round, and recovery reports the membership accurately.
 *
 * A recovery is a call of `recover()`. `view` is the reason with which an operation fails when the
 * membership has changed.
 */
import { isDeepStrictEqual } from 'node:util';
import { endOf, hasReturned, isGivenUp, type Facts } from './facts.ts';
import type { Collective, Recover, Tagged } from './history.ts';

interface Recovery {
  readonly rank: number;
  readonly size: number;
  readonly members: readonly string[];
  readonly gone: readonly { readonly id: string; readonly rank: number }[];
  readonly joined: readonly string[];
}

const recoveryOf = ({ result }: Recover): Recovery => result as Recovery;

const stepsOf = (facts: Facts, member?: string): (Collective | Recover)[] =>
  [...facts.all('collective', member), ...facts.all('recover', member)].toSorted(
    (a, b) => a.id - b.id,
  );

/**
 * Returns the members that the program expects: those reported by its last recovery or `view`
 * failure. Before either, it expects every member seen up to the time it last read the membership,
 * including any that had left.
 */
const seenBefore = (facts: Facts, { member, began }: Collective): readonly string[] => {
  const steps = stepsOf(facts, member);
  const telling = steps.findLast(
    (each) =>
      endOf(each) < began.at &&
      (each.type === 'recover' ? hasReturned(each) : each.failure?.reason === 'view'),
  );
  if (telling?.type === 'recover') return recoveryOf(telling).members;
  const lookedAt = facts.lookedAt(member, steps[0]?.began.at ?? began.at);
  return telling?.ended?.members ?? [...new Set(facts.seen(member, lookedAt).flat())];
};

/** Returns the values in a result, keyed by sender rank, or null if the result is malformed. */
const arrivalsOf = (
  operation: Collective,
  notified: readonly string[],
): Map<number, Tagged> | null => {
  const { kind, root, result, member } = operation;
  if (kind === 'barrier') return new Map();
  if (kind === 'broadcast' || kind === 'scatter')
    return result === null ? null : new Map([[root ?? 0, result as Tagged]]);
  if (kind === 'gather' && notified[root ?? 0] !== member)
    return result === null ? new Map() : null;
  if (!Array.isArray(result) || result.length !== notified.length) return null;
  return result.includes(null) ? null : new Map((result as Tagged[]).entries());
};

const checkResult = (facts: Facts, operation: Collective, used: Set<string>): void => {
  const notified = seenBefore(facts, operation);
  const { kind, root, round, member } = operation;
  const isPartner = (other: Collective): boolean =>
    other.began.at < endOf(operation) &&
    other.kind === kind &&
    other.root === root &&
    (other.round === round || other.round === null || round === null) &&
    other.failure?.reason !== 'E_USAGE' &&
    // If one survivor completes a round, no other may fail that round for these reasons.
    !(
      ['view', 'broken', 'mismatch'].includes(other.failure?.reason ?? '') &&
      other.ended?.members.includes(member) === true
    ) &&
    isDeepStrictEqual(seenBefore(facts, other), notified);
  for (const id of notified)
    facts.demand(
      facts.all('collective', id).some(isPartner),
      operation,
      `has returned, although ${id} has not taken part in round ${round} of these members`,
    );
  const arrivals = arrivalsOf(operation, notified);
  facts.demand(
    arrivals !== null,
    operation,
    `is not made of the ${notified.length} expected members`,
  );
  for (const [rank, value] of arrivals ?? []) {
    const source = facts.history.operations[value.op];
    const isRight = source?.type === 'collective' && source.member === notified[rank];
    facts.demand(isRight, operation, `has another member's value at rank ${rank}`);
    if (!isRight) continue;
    const key = `${member} ${source.id}`;
    const isNew = !used.has(key);
    used.add(key);
    facts.demand(isPartner(source) && isNew, operation, `is paired with operation ${source.id}`);
    const sent = source.values[kind === 'scatter' ? notified.indexOf(member) : 0];
    facts.demand(isDeepStrictEqual(value, sent), operation, `has a changed value at rank ${rank}`);
  }
};

/** Whether anything since the member's last recovery could have put the members out of step. */
const hasCauseToBreak = (facts: Facts, operation: Collective | Recover): boolean => {
  const { member, began } = operation;
  const recovery = facts
    .all('recover', member)
    .findLast((each) => hasReturned(each) && endOf(each) < began.at);
  // If a member abandons a recovery, it learns the outcome only on its next attempt.
  const sinceAt = facts
    .all('collective', member)
    .findLast((each) => each.began.at < (recovery?.began.at ?? 0))?.began.at;
  const hasChanged = facts.history.views.some((view) =>
    facts.all('collective', view.member).some((each) => each.began.at < view.at),
  );
  const isCause = (other: Collective | Recover): boolean => {
    if (other.type === 'recover') return !hasReturned(other) || endOf(other) > began.at;
    if (other.flaw === 'unfit-for-all') return hasChanged || facts.hasSeenLoss(member, 0, Infinity);
    const isOwn = isGivenUp(other) || other.failure?.reason === 'E_RECORD';
    // Root fails the round if the outcome file is damaged while it is being written.
    const isHit = other.failure !== undefined && facts.history.damaged.includes(other.id);
    return isOwn || isHit || other.flaw !== null || other.round === null;
  };
  return stepsOf(facts).some(
    (other) => other.began.at < endOf(operation) && endOf(other) > (sinceAt ?? 0) && isCause(other),
  );
};

const isExplained = (facts: Facts, operation: Collective | Recover): boolean => {
  const { member, failure } = operation;
  if (facts.isExcused(operation)) return true;
  if (failure?.reason === 'mismatch') return hasCauseToBreak(facts, operation);
  if (operation.type === 'recover') return false;
  if (failure?.reason === 'broken') return hasCauseToBreak(facts, operation);
  if (failure?.reason === 'E_USAGE') return operation.flaw?.startsWith('unfit') === true;
  if (failure?.reason === 'E_RECORD')
    return facts.history.damaged.some((id) => facts.history.operations[id]?.type === 'collective');
  // Members that joined before the program last read the membership must not make its first
  // collective fail.
  if (stepsOf(facts, member)[0] === operation && operation.round !== null) {
    const notified = seenBefore(facts, operation);
    const seen = facts.seen(member, endOf(operation));
    const hasChanged =
      seen.flat().some((id) => !notified.includes(id)) ||
      facts.hasSeenLoss(member, 0, endOf(operation));
    // A round that has failed for one member fails for the others too.
    const hasFailedElsewhere = facts
      .all('collective')
      .some(
        (each) =>
          each.failure?.reason === 'view' &&
          each.member !== member &&
          endOf(each) < endOf(operation),
      );
    return failure?.reason === 'view' && (hasChanged || hasFailedElsewhere);
  }
  const isNewcomer = operation.round === null;
  const sizes = new Set(facts.seen(member, endOf(operation)).map((members) => members.join()));
  return failure?.reason === 'view' && (sizes.size > 1 || isNewcomer);
};

const checkRecovery = (facts: Facts, operation: Recover): void => {
  const { member, began, round } = operation;
  const { rank, size, members, gone, joined } = recoveryOf(operation);
  const isSeen = facts
    .seen(member, endOf(operation))
    .some((each) => isDeepStrictEqual(each, members));
  facts.demand(
    isSeen && members[rank] === member && size === members.length,
    operation,
    'has wrong ranks',
  );
  const earlier = stepsOf(facts, member).filter((each) => endOf(each) < began.at);
  const last = earlier.findLast(hasReturned);
  const news = ({ gone: lost, joined: added }: Omit<Recovery, 'rank' | 'size'>): string =>
    `${lost.map((each) => `${each.rank}:${each.id}`).join()} gone, ${added.join()} joined`;
  const notified = news({ members, gone, joined });
  if (last !== undefined) {
    const before = last.type === 'recover' ? recoveryOf(last).members : seenBefore(facts, last);
    const truth = news({
      members,
      gone: before.map((id, at) => ({ id, rank: at })).filter(({ id }) => !members.includes(id)),
      joined: members.filter((id) => !before.includes(id)),
    });
    facts.demand(notified === truth, operation, `says ${notified}, instead of ${truth}`);
  }
  // Attempts that the member abandoned count as part of the same recovery.
  const sinceAt = earlier.findLast((each) => each.type !== 'recover' || !isGivenUp(each))?.began.at;
  const agrees = (other: Recover): boolean =>
    !hasReturned(other) ||
    (isDeepStrictEqual(recoveryOf(other).members, members) &&
      news(recoveryOf(other)) === notified &&
      (other.round ?? round) === (round ?? other.round));
  for (const id of members) {
    const partners = facts
      .all('recover', id)
      .filter((other) => other.began.at < endOf(operation) && endOf(other) > (sinceAt ?? 0));
    facts.demand(
      partners.some(agrees),
      operation,
      `says ${notified} in round ${round}, unlike ${id}`,
    );
  }
};

export const checkCollectives = (facts: Facts): void => {
  const used = new Set<string>();
  for (const operation of stepsOf(facts)) {
    if (operation.failure !== undefined)
      facts.demand(isExplained(facts, operation), operation, 'has failed without a cause');
    else if (operation.ended === undefined) continue;
    else if (operation.type === 'recover') checkRecovery(facts, operation);
    else checkResult(facts, operation, used);
  }
};
