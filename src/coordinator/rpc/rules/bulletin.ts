/**
 * Encodes a bulletin: a value that a member posts in its state file for any peer to read [P-314].
 * It is formatted as an RPC message to an endpoint that does not exist.
 */
import type { ClusterKey } from '../../../base/records/cluster-key.ts';
import { isBulletin, type Bulletin } from '../../../base/records/generated/bulletin.ts';
import { readAnnouncements, type MailAnnouncement } from './announcements.ts';
import { isVerified, NO_VERIFIER, signEnvelope } from './authentication.ts';

const ENDPOINT = 'group';

/** The bulletin's value or, if the value is stored in a separate file, that file's digest. */
type Body = object | string;

/**
 * Signs a bulletin and wraps it in an announcement, an entry for the `calls` field of the member's
 * state. `number` increases with each of the member's bulletins and is part of the name, so that a
 * reader can recognize a bulletin that it has already seen.
 */
export const announcementOfBulletin = (
  { from, number, body }: { readonly from: string; readonly number: number; readonly body: Body },
  key: ClusterKey,
): MailAnnouncement => {
  const bulletin: Bulletin = { schema: 'flockstep-bulletin-v1', from, body, verifier: NO_VERIFIER };
  return {
    peer: ENDPOINT,
    kind: 'reply',
    name: `${from}.${number}`,
    envelope: signEnvelope(bulletin, key),
  };
};

/** Finds the bulletin in the `calls` field of a member's state, without validating it. */
export const announcedBulletin = (calls: unknown): MailAnnouncement | null =>
  readAnnouncements(calls, ENDPOINT).entries[0] ?? null;

/**
 * Returns the bulletin's body, or null unless it matches its schema and was signed by the member
 * `from`.
 */
export const verifiedBulletinBody = (
  { envelope }: MailAnnouncement,
  from: string,
  key: ClusterKey,
): Body | null =>
  isBulletin(envelope) && envelope.from === from && isVerified(envelope, key)
    ? envelope.body
    : null;
