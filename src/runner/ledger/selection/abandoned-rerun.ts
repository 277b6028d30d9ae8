/**
 * A run that does not continue a `--rerun all` keeps the results that the rerun has not replaced. No
 * change need show them as outdated, so that run says how many there are. A later run says it again
 * only if it keeps more of them, as does the whole line after a trial on a few inputs.
 */
import { withRetry } from '../../../base/async/retry-policy.ts';
import { layout } from '../../../base/records/layout.ts';
import type { Round } from '../../../base/records/record-kinds.ts';
import { plural } from '../../../base/strings/words.ts';
import type { Ledger } from '../ledger.ts';
import type { ShardState } from '../rules/ledger.ts';
import { hasRetained } from '../rules/retained.ts';
import type { JobRound, RoundRequest } from '../rules/rounds.ts';
import { isSelected } from '../rules/selection.ts';
import type { LedgerPorts } from '../types.ts';
import { endRound, openRound } from './rounds.ts';

type Ports = Pick<LedgerPorts, 'directory' | 'clock'>;

interface AbandonedRound {
  readonly round: number;
  /** The most kept results that a run has reported. */
  readonly reported: number;
}

/** The last round with `--rerun all`, if another round has followed before its end. */
export const abandonedRound = async (
  { directory }: Ports,
  epoch: string,
  rounds: readonly RoundRequest[],
): Promise<AbandonedRound | null> => {
  const round = rounds.findLastIndex(({ rerun }) => rerun === 'all') + 1;
  if (round === 0 || round === rounds.length) return null;
  const names = (await withRetry(directory, () => directory.listFresh(layout.rounds(epoch)))) ?? [];
  if (names.includes(`${round}.ended`)) return null;
  const mark = new RegExp(`^${round}\\.kept\\.([0-9]+)$`);
  return {
    round,
    reported: Math.max(0, ...names.map((name) => Number(mark.exec(name)?.[1] ?? 0))),
  };
};

interface KeptResults {
  /** The results of the selection that are older than the round. */
  readonly count: number;
  /** Whether the job has such results outside the selection. */
  readonly hasOthers: boolean;
  /** Null if there is nothing new to report. */
  readonly text: string | null;
}

export const keptResults = (
  states: readonly ShardState[],
  { round, reported }: AbandonedRound,
): KeptResults => {
  let count = 0;
  let hasOthers = false;
  for (const { items, selection } of states)
    for (const [, state] of items.doneWhere()) {
      if ((state.round ?? 0) >= round) continue;
      if (isSelected(state, selection)) count += 1;
      else hasOthers = true;
    }
  const text =
    `this line keeps ${plural(count, 'result')} that the last --rerun all has not replaced; ` +
    '--rerun all runs every item again';
  return { count, hasOthers, text: count > reported ? text : null };
};

export const markReported = async (
  ports: Ports,
  epoch: string,
  { round }: AbandonedRound,
  { count, hasOthers, text }: KeptResults,
): Promise<void> => {
  if (!hasOthers) await endRound(ports, epoch, round);
  else if (text !== null)
    await ports.directory.makeDirectory(layout.roundKept(epoch, round, count));
};

/**
 * Ends the round of a rerun that has no open item left. If failed items of a `--rerun all` retain their
 * results, a plain round follows instead, so that the rerun counts as abandoned and is not continued.
 */
export const endRerun = async (
  ports: Ports,
  writer: Pick<Round, 'epoch' | 'incarnation'>,
  { round, rounds }: JobRound,
  ledger: Ledger,
): Promise<void> => {
  const last = rounds.at(-1);
  const mayRetain = last?.rerun === 'all' && ledger.counts().failed > 0;
  if (mayRetain) await ledger.catchUp(ledger.owners.knownPositions());
  if (!mayRetain || !ledger.states().some(hasRetained)) return endRound(ports, writer.epoch, round);
  const { command, sha256, programs = [], declared } = last;
  await openRound(ports, writer, {
    command,
    sha256,
    programs,
    rerun: null,
    ...(declared && { declared }),
  });
};
