/**
 * Encodes root's list of which members are calling which. A member uses it to decide whose state
 * file to poll for calls [P-305].
 *
 * The list is formatted as an RPC message to an endpoint that does not exist.
 */
import {
  isMailAnnouncement,
  type MailAnnouncement,
} from '../../../base/records/generated/mail-announcement.ts';
import { isCallers } from '../../../base/records/generated/callers.ts';

/** The ranks of a caller and of the member that it calls. */
export type CallerCalleePair = readonly [caller: number, callee: number];

export const PAIRS_MAX = 256;
const ENDPOINT = 'all';

const entriesOf = (calls: unknown): readonly unknown[] => (Array.isArray(calls) ? calls : []);

/**
 * Encodes the list as an entry for the `calls` field of root's state. The entry's name is derived
 * from `root`.
 */
export const announcementOfPairs = (root: string, pairs: CallerCalleePair[]): MailAnnouncement => ({
  peer: ENDPOINT,
  kind: 'call',
  name: `${root}.0`,
  envelope: { pairs },
});

/**
 * Decodes an entry in the `calls` field of root's state. Returns null if the entry is not the list.
 */
export const announcedPairs = (entry: unknown): readonly CallerCalleePair[] | null =>
  isMailAnnouncement(entry) && entry.peer === ENDPOINT && isCallers(entry.envelope)
    ? (entry.envelope.pairs as readonly (readonly number[])[] as readonly CallerCalleePair[])
    : null;

/** The ranks that are calling member `rank`, according to the `calls` field of root's state. */
export const callersOf = (calls: unknown, rank: number): number[] =>
  entriesOf(calls)
    .flatMap((entry) => announcedPairs(entry) ?? [])
    .filter(([, callee]) => callee === rank)
    .map(([caller]) => caller);

/** The endpoints that a member is calling, according to the `calls` field of its state. */
export const calledEndpoints = (calls: unknown): string[] =>
  entriesOf(calls).flatMap((entry) =>
    isMailAnnouncement(entry) && entry.kind === 'call' ? entry.peer : [],
  );
