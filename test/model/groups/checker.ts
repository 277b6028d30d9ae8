/**
 * Judges a history by the four rules of a group. It uses no code of the product.
 *
 * 1. A collective returns a value only if it was made from the members and the round that its caller expects.
 * 2. Recovery is one step that the survivors take together. It gives the new ranks, and says who is gone.
 * 3. What two healthy members have between them does not depend on a third.
 * 4. A value arrives as it was sent, or is refused at the sender. Its file is removed when it has arrived.
 *
 * Besides, nothing waits for ever, and nothing fails without a cause.
 */
import { checkCollectives } from './check-collectives.ts';
import { checkPairs, type Answer } from './check-pairs.ts';
import { Facts, isGivenUp, OWN_END } from './facts.ts';
import type { History } from './history.ts';

/** Whether nobody has died, no file was damaged, and nothing that carries a value was given up. */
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
