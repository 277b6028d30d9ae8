/** Plans the removal of the stored states of `iterate`. */
import { layout } from '../../base/records/layout.ts';
import { keyOf, listIterations, newestRecords } from '../../coordinator/group/iterate/records.ts';
import type { Plan } from './plan.ts';

/** Removes the computations in whose place another program has computed since. No member may be alive. */
export const planReplacedIterations = (plan: Plan, epoch: string): void => {
  const { directory } = plan.ports;
  const listed = listIterations(directory, epoch);
  const positions = new Set<number>();
  for (const { program } of newestRecords(directory, epoch)) {
    const key = keyOf(program);
    const { numbers = [], values = [] } = positions.has(program.position)
      ? (listed.get(key) ?? {})
      : {};
    positions.add(program.position);
    // The newest record goes last, because a later collection finds the other files by it.
    for (const file of values) plan.remove(layout.iterationValue(epoch, key, file));
    for (const number of numbers.toReversed()) plan.remove(layout.iteration(epoch, key, number));
  }
};
