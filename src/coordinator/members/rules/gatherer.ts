/**
 * Chooses the gatherer among the candidates (masters waiting to form a view). The gatherer polls
 * every candidate's state file, and the others poll only the gatherer's [P-190]. This is only an
 * optimization. It is safe for candidates to disagree on the gatherer, because each view can be
 * created only once.
 */

/**
 * A candidate's observed liveness. It is `unknown` until the candidate either writes an update or
 * times out.
 */
export type Presence = 'unknown' | 'advancing' | 'silent' | 'ended';

/**
 * Selects the candidates to poll in search of the gatherer. `preceding` lists, in order, the
 * candidates that take precedence over this master, and the first live one is the gatherer. An
 * empty result means that all of them are dead, so this master is the gatherer.
 *
 * The list may start with many dead candidates from earlier runs, and each takes a timeout to
 * recognize. To avoid waiting for them one by one, the number polled at once grows with the number
 * found dead, and so doubles with each timeout.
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
    // Keep polling a silent candidate, because it may be stalled rather than dead.
    if (presence !== 'ended') polled.push(incarnation);
    if (presence === 'advancing') return polled;
    if (presence === 'unknown') unknown += 1;
    else dead += 1;
    if (unknown > dead) break;
  }
  return unknown === 0 ? [] : polled;
};

/**
 * Finds the silent candidates that belong to this run, rather than being left over from an earlier
 * one [P-21]. A candidate acknowledges another by listing the other's id in its own state file
 * (`hasAnswered`). A silent candidate belongs to this run if it has acknowledged either:
 * - a live candidate, or
 * - another silent candidate that belongs to this run.
 *
 * The second case matters if the gatherer has died. Suppose that A acknowledged only the gatherer
 * G, that G acknowledged the live candidate B, and that A and G then fell silent. G belongs to the
 * run through B, and A belongs to it through G.
 */
export const findSilentCandidatesOfRun = (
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
