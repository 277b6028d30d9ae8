/**
 * Checks the recorded history of a simulated group against four rules, without using any flockstep
 * code.
 *
 * 1. A collective returns a value only if it was computed from the members and the round that its
 *    caller expects.
 * 2. Recovery is a single step that the survivors take together. It reports the new ranks and the
 *    departed members.
 * 3. Messages and calls between two healthy members do not depend on a third.
 * 4. A value arrives unchanged, or is rejected at the sender. Its file is removed after delivery.
 *
 * In addition, no operation may block forever or fail without a cause.
 */
import { checkCollectives } from './check-collectives.ts';
import { checkPairs, type Answer } from './check-pairs.ts';
import { Facts, isGivenUp, OWN_END } from './facts.ts';
import type { History } from './history.ts';

/**
 * Whether no member died, no file was damaged, and no operation that carries a value was abandoned.
 */
export const isOrderly = ({ incidents, operations, damaged, mountRefusedAt }: History): boolean =>
  mountRefusedAt === undefined &&
  damaged.length === 0 &&
  incidents.every(({ kind }) => kind !== 'killed' && kind !== 'stalled-beyond-ttl') &&
  operations.every(
    (each) =>
      !OWN_END.includes(each.failure?.reason ?? '') &&
      (each.type === 'receive' || !isGivenUp(each)) &&
      (each.type !== 'call' || (each.result as Answer | undefined)?.kind !== 'unknown'),
  );

/** Returns the violations of the rules. */
export const check = (history: History): string[] => {
  const facts = new Facts(history);
  const { operations, incidents, views, leftFiles } = history;
  for (const each of operations) facts.demand(each.ended !== undefined, each, 'waits for ever');
  for (const member of new Set(views.map((view) => view.member))) {
    const end = incidents.find((each) => each.member === member && each.kind === 'ended');
    if (end !== undefined && facts.isHealthy(member, end.at))
      facts.violations.push(`${member} has ended without a cause`);
    if (end === undefined && facts.isDoomed(member)) facts.violations.push(`${member} never ends`);
  }
  checkCollectives(facts);
  checkPairs(facts);
  const left = leftFiles.filter((name) => name.includes('.value'));
  if (isOrderly(history) && left.length > 0)
    facts.violations.push(`files are left: ${left.join()}`);
  return facts.violations;
};
