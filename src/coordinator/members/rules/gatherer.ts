/**
 * Decides which candidate gathers the others: it polls all registers, and they poll only its own
 * [P-190]. The choice affects only the cost. Candidates may disagree on it, because views are
 * create-once.
 */

/** What an observer knows of a candidate. It is `unknown` until it advances or stays silent. */
export type Presence = 'unknown' | 'advancing' | 'silent' | 'ended';

/**
 * The candidates that an observer polls, of those that precede it. The list is empty if none of them
 * may be alive, so that the observer gathers. Each dead one lets it try one more at a time, which
 * passes the records of earlier starts in a logarithmic number of steps.
 */
export const possibleGatherers = (
  preceding: readonly string[],
  presenceOf: (incarnation: string) => Presence,
): string[] => {
  const polled: string[] = [];
  let unknown = 0;
  let dead = 0;
  for (const incarnation of preceding) {
    const presence = presenceOf(incarnation);
    // A silent candidate may only be stalled.
    if (presence !== 'ended') polled.push(incarnation);
    if (presence === 'advancing') return polled;
    if (presence === 'unknown') unknown += 1;
    else dead += 1;
    if (unknown > dead) break;
  }
  return unknown === 0 ? [] : polled;
};

/**
 * The silent candidates that have answered a live one, or another that is returned. A follower answers
 * only its gatherer, so a later gatherer has no other evidence that it belongs to this start [P-21].
 */
export const gatheredEarlier = (
  live: readonly string[],
  silent: readonly string[],
  hasAnswered: (candidate: string, other: string) => boolean,
): string[] => {
  const counted = new Set(live);
  for (const other of counted)
    for (const candidate of silent)
      if (!counted.has(candidate) && hasAnswered(candidate, other)) counted.add(candidate);
  return [...counted].slice(live.length);
};
