/**
 * A run that does not continue an interrupted `--rerun all` keeps the results that the rerun has not
 * reached. No change need show them as outdated, so that run says how many there are.
 */
import { plural } from '../../../base/strings/words.ts';
import type { ShardState } from '../rules/ledger.ts';
import type { RoundRequest } from '../rules/rounds.ts';
import { isSelected } from '../rules/selection.ts';
import type { LedgerPorts } from '../types.ts';
import { hasRoundEnded } from './rounds.ts';

/** The number of the last round with `--rerun all`, if another round has followed before its end. */
export const abandonedRound = async (
  ports: Pick<LedgerPorts, 'directory' | 'clock'>,
  epoch: string,
  rounds: readonly RoundRequest[],
): Promise<number | null> => {
  const round = rounds.findLastIndex(({ rerun }) => rerun === 'all') + 1;
  if (round === 0 || round === rounds.length) return null;
  return (await hasRoundEnded(ports, epoch, round)) ? null : round;
};

/** Null if no result of the selection is older than that round. */
export const abandonedText = (states: readonly ShardState[], round: number): string | null => {
  let count = 0;
  for (const { items, selection } of states)
    for (const [, state] of items.doneWhere())
      if ((state.round ?? 0) < round && isSelected(state, selection)) count += 1;
  if (count === 0) return null;
  return (
    `this line keeps ${plural(count, 'result')} that the interrupted --rerun all has not replaced; ` +
    '--rerun all runs every item again'
  );
};
