/**
 * How a bulletin is written into a frame [P-314]. It is an announcement for an endpoint that no master
 * has, so masters before 0.3.0 ignore it.
 */
import type { ClusterKey } from '../../../base/records/cluster-key.ts';
import { isBulletin, type Bulletin } from '../../../base/records/generated/bulletin.ts';
import { readAnnouncements, type MailAnnouncement } from './announcements.ts';
import { isVerified, NO_VERIFIER, signed } from './authentication.ts';

const ENDPOINT = 'group';

/** The body itself, or the digest of its file. */
type Body = object | string;

/** `number` counts the member's bulletins, so that a reader recognizes a known one by its name. */
export const announcementOfBulletin = (
  { from, number, body }: { readonly from: string; readonly number: number; readonly body: Body },
  key: ClusterKey,
): MailAnnouncement => {
  const bulletin: Bulletin = { schema: 'flockstep-bulletin-v1', from, body, verifier: NO_VERIFIER };
  return {
    peer: ENDPOINT,
    kind: 'reply',
    name: `${from}.${number}`,
    envelope: signed(bulletin, key),
  };
};

/** The bulletin in the `calls` of a frame, not yet checked. */
export const announcedBulletin = (calls: unknown): MailAnnouncement | null =>
  readAnnouncements(calls, ENDPOINT).entries[0] ?? null;

/** Null unless the bulletin fits its schema, and the member `from` has signed it. */
export const bodyOf = (
  { envelope }: MailAnnouncement,
  from: string,
  key: ClusterKey,
): Body | null =>
  isBulletin(envelope) && envelope.from === from && isVerified(envelope, key)
    ? envelope.body
    : null;
