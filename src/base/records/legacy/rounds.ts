/** Rounds of version 1, which do not record the programs of their command. */
import type { Round } from '../generated/round.ts';

type Programs = NonNullable<Round['programs']>;

/**
 * Gives each round that lacks programs those of the next round with the same command line, or none.
 * `rounds` are all rounds of a job, oldest first.
 */
export const upgradeRounds = <T extends Pick<Round, 'sha256' | 'programs'>>(
  rounds: readonly T[],
): (T & { programs: Programs })[] => {
  const byCommand = new Map<string, Programs>();
  const newestFirst = rounds.toReversed().map((round) => {
    const programs = round.programs ?? byCommand.get(round.sha256) ?? [];
    byCommand.set(round.sha256, programs);
    return { ...round, programs };
  });
  return newestFirst.toReversed();
};
