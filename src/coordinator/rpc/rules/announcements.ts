/**
 * Chooses and parses announcements. An announcement is an entry in a master's register (its state
 * file) that contains one RPC message, or points to the message's file. Announcements are state
 * rather than events: each is repeated in every frame (write of the register) until its message is
 * withdrawn.
 *
 * As long as two announcements fit, the oldest call and the oldest answer are always included
 * [P-241]. No message starves, and two masters that call each other cannot deadlock. A malformed
 * announcement is ignored and does not invalidate its frame. Announcements are unordered.
 */
import {
  isMailAnnouncement,
  type MailAnnouncement,
} from '../../../base/records/generated/mail-announcement.ts';
import type { EnvelopeText } from '../../../base/ports/mail.ts';
import { parseJson, tryStringifyJson } from '../../../base/strings/json.ts';

export type { MailAnnouncement };

/** A message that is waiting to be announced. */
export interface WaitingMail {
  readonly peer: string;
  readonly kind: MailAnnouncement['kind'];
  readonly name: string;
  /** The encoded message if it may be embedded in a frame, or null if it needs a file. */
  readonly envelope: string | null;
  /** The size of the encoded message. */
  readonly bytes: number;
  /** Whether the message's file has been written, so that an announcement can point to it. */
  readonly hasFile: boolean;
  /**
   * Keeps the message inline even if that leaves later messages without space. Set once it has been
   * sent inline, or if its file cannot be written.
   */
  readonly staysInline?: boolean;
}

/** A frame with more announcements than this is treated as having none. */
export const ANNOUNCEMENTS_MAX = 4096;

/**
 * A frame with at least this many announcements may have run out of space for more. Up to this many
 * always fit in the register's space for RPC (`CALL_ROOM_BYTES`), even beside root's list of which
 * members are calling which.
 */
const CROWDED_ENTRIES = 80;

/** Whether a frame, given its `calls` field, may have had no space for some announcements. */
export const isCrowded = (calls: unknown): boolean =>
  Array.isArray(calls) && calls.length >= CROWDED_ENTRIES;

/** The size of an announcement's JSON without its values. */
const KEYS_BYTES = '{"peer":"","kind":"","name":"","envelope":},'.length;
const NO_ENVELOPE_BYTES = 'null'.length;
/** The brackets of the list. */
const LIST_BYTES = 2;

const entryBytes = (mail: WaitingMail, envelopeBytes: number): number =>
  KEYS_BYTES + mail.peer.length + mail.kind.length + mail.name.length + envelopeBytes;

/**
 * Whether the text is a JSON object in canonical form, meaning that parsing and reserializing it
 * yields the same text. Embedding any other text would make the whole frame invalid.
 */
export const isCanonicalObject = (text: string): boolean => {
  const value = parseJson(text);
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  return tryStringifyJson(value) === text;
};

/** Re-encodes a message (an envelope) that was parsed as part of a frame. */
export const envelopeText = (envelope: object): string => JSON.stringify(envelope);

const envelopeTextCache = new WeakMap<object, string>();

/**
 * Returns the text of a message that was parsed as part of a frame. The first call also returns the
 * parsed value as `source`, to save parsing it again. Later calls return only the original text,
 * because a procedure may have modified its arguments in that value.
 */
export const readEnvelope = (envelope: object): EnvelopeText => {
  const known = envelopeTextCache.get(envelope);
  if (known !== undefined) return { text: known };
  const text = envelopeText(envelope);
  envelopeTextCache.set(envelope, text);
  return { text, source: envelope };
};

/** An announcement whose envelope is already encoded. */
type OutgoingEntry = Pick<WaitingMail, 'peer' | 'kind' | 'name' | 'envelope'>;

const entryText = ({ peer, kind, name, envelope }: OutgoingEntry): string =>
  `${JSON.stringify({ peer, kind, name }).slice(0, -1)},"envelope":${envelope ?? 'null'}}`;

/** The canonical text of a list of announcements. */
export const announcementsText = (entries: readonly OutgoingEntry[]): string =>
  `[${entries.map(entryText).join(',')}]`;

export interface AnnouncementChoice<M extends WaitingMail> {
  readonly announced: readonly { readonly mail: M; readonly entry: OutgoingEntry }[];
  /**
   * Messages that will be announced once their files are written. Space for their announcements is
   * reserved.
   */
  readonly needsFile: readonly M[];
  /** Messages whose announcements do not fit. */
  readonly waiting: readonly M[];
}

/**
 * Orders messages by priority: the oldest call, then the answers, then the other calls. Answers
 * come early because they free their space as soon as they are read, whereas a call holds its space
 * until it is answered.
 */
const byPriority = <M extends WaitingMail>(mail: readonly M[]): readonly M[] => {
  const calls = mail.filter(({ kind }) => kind === 'call');
  const answers = mail.filter(({ kind }) => kind !== 'call');
  return [...calls.slice(0, 1), ...answers, ...calls.slice(1)];
};

/**
 * Chooses the messages to announce in `roomBytes` of a frame. `mail` must be ordered oldest first.
 * The choice is recomputed for each frame, so newer messages never block older ones.
 */
export const chooseAnnouncements = <M extends WaitingMail>(
  mail: readonly M[],
  roomBytes: number,
): AnnouncementChoice<M> => {
  const announced: { mail: M; entry: OutgoingEntry }[] = [];
  const needsFile: M[] = [];
  const waiting: M[] = [];
  let remainingBytes = roomBytes - LIST_BYTES;
  // An embedded (inline) message may take at most half the space. Otherwise, the oldest call, which
  // is placed first, could leave no room to announce the oldest answer.
  const inlineBytesMax = Math.floor(remainingBytes / 2);
  // Embedding one message should not crowd out those after it, so reserve enough space to announce
  // each of them as a reference to a file. This may force a message into a file, but writing a file
  // is faster than waiting for space, which is freed only when another message is withdrawn.
  let reservedBytes = mail.reduce((sum, each) => sum + entryBytes(each, NO_ENVELOPE_BYTES), 0);
  for (const each of byPriority(mail)) {
    const { peer, kind, name, envelope } = each;
    const inlineBytes = entryBytes(each, each.bytes);
    const referenceBytes = entryBytes(each, NO_ENVELOPE_BYTES);
    reservedBytes -= referenceBytes;
    const freeBytes = each.staysInline === true ? remainingBytes : remainingBytes - reservedBytes;
    if (envelope !== null && inlineBytes <= Math.min(inlineBytesMax, freeBytes)) {
      remainingBytes -= inlineBytes;
      announced.push({ mail: each, entry: { peer, kind, name, envelope } });
    } else if (referenceBytes > remainingBytes || announced.length >= ANNOUNCEMENTS_MAX)
      waiting.push(each);
    else {
      remainingBytes -= referenceBytes;
      if (each.hasFile) announced.push({ mail: each, entry: { peer, kind, name, envelope: null } });
      else needsFile.push(each);
    }
  }
  return { announced, needsFile, waiting };
};

export interface ReceivedAnnouncements {
  /** The announcements for one endpoint, without duplicates. */
  readonly entries: readonly MailAnnouncement[];
  /** The number of malformed entries. */
  readonly malformed: number;
}

/** Extracts the announcements for the endpoint `to` from the `calls` field of a peer's frame. */
export const readAnnouncements = (calls: unknown, to: string): ReceivedAnnouncements => {
  if (calls === null || calls === undefined) return { entries: [], malformed: 0 };
  if (!Array.isArray(calls) || calls.length > ANNOUNCEMENTS_MAX)
    return { entries: [], malformed: 1 };
  const entries = new Map<string, MailAnnouncement>();
  let malformed = 0;
  for (const each of calls as readonly unknown[])
    if (!isMailAnnouncement(each)) malformed += 1;
    else if (each.peer === to) entries.set(`${each.kind} ${each.name}`, each);
  return { entries: [...entries.values()], malformed };
};
