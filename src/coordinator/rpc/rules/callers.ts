/**
 * Root's list of who calls whom, from which a member learns whose register it must read [P-305].
 *
 * The list travels as an announcement for an endpoint that no master has. Masters before 0.2.0 ignore
 * such an announcement, whereas they would take a frame with a new field for damaged.
 */
import {
  isMailAnnouncement,
  type MailAnnouncement,
} from '../../../base/records/generated/mail-announcement.ts';
import { isCallers } from '../../../base/records/generated/callers.ts';

/** The ranks of a caller and of the member that it calls. */
export type Pair = readonly [caller: number, callee: number];

export const PAIRS_MAX = 256;
const ENDPOINT = 'all';

const entriesOf = (calls: unknown): readonly unknown[] => (Array.isArray(calls) ? calls : []);

export const announcementOfPairs = (root: string, pairs: Pair[]): MailAnnouncement => ({
  peer: ENDPOINT,
  kind: 'call',
  name: `${root}.0`,
  envelope: { pairs },
});

/** Null unless this entry of a frame's `calls` is root's list. */
export const announcedPairs = (entry: unknown): readonly Pair[] | null =>
  isMailAnnouncement(entry) && entry.peer === ENDPOINT && isCallers(entry.envelope)
    ? (entry.envelope.pairs as readonly (readonly number[])[] as readonly Pair[])
    : null;

/** The ranks that call the member `rank`, by the `calls` of root's frame. */
export const callersOf = (calls: unknown, rank: number): number[] =>
  entriesOf(calls)
    .flatMap((entry) => announcedPairs(entry) ?? [])
    .filter(([, callee]) => callee === rank)
    .map(([caller]) => caller);

/** The endpoints for which the `calls` of a member's frame announce a call. */
export const calledEndpoints = (calls: unknown): string[] =>
  entriesOf(calls).flatMap((entry) =>
    isMailAnnouncement(entry) && entry.kind === 'call' ? entry.peer : [],
  );
