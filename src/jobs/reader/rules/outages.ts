/** Merges the file server outages that individual masters have logged into one list for the job. */
import type { Note } from '../../../base/records/generated/note.ts';
import { OUTAGE_MS_MIN } from '../../../base/records/timing.ts';

/** Times are Unix milliseconds by the clocks of the hosts, and serve only for display. */
export interface JobOutage {
  readonly beganAt: number;
  /** Null if no master has recorded a recovery. */
  readonly endedAt: number | null;
  readonly hosts: readonly string[];
  /** The first call that hung, with its path. */
  readonly call: string;
}

const outagesOfMaster = (notes: readonly Note[]): JobOutage[] =>
  notes.flatMap(({ kind, at, text, host = 'an unknown host' }, index) => {
    const next = notes[index + 1];
    const endedAt = next?.kind === 'recovered' ? next.at : null;
    return kind === 'outage' ? [{ beganAt: at, endedAt, hosts: [host], call: text }] : [];
  });

/**
 * `notes` has one list of log entries per master. Overlapping outages are merged, and the result is
 * oldest first.
 */
export const mergeOutages = (notes: readonly (readonly Note[])[]): JobOutage[] => {
  const merged: JobOutage[] = [];
  for (const outage of notes.flatMap(outagesOfMaster).sort((a, b) => a.beganAt - b.beganAt)) {
    const last = merged.at(-1);
    if (last === undefined || outage.beganAt > (last.endedAt ?? last.beganAt + OUTAGE_MS_MIN)) {
      merged.push(outage);
      continue;
    }
    const ends = [last.endedAt, outage.endedAt].filter((at) => at !== null);
    merged[merged.length - 1] = {
      ...last,
      endedAt: ends.length === 0 ? null : Math.max(...ends),
      hosts: [...new Set([...last.hosts, ...outage.hosts])],
    };
  }
  return merged;
};
