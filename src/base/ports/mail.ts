/**
 * Carries envelopes between the endpoints of calls, and announces them to the receiver.
 *
 * A read returns bytes that were written under that name, but possibly not all of them; the
 * receiver verifies each envelope. The caller must also expect that an envelope arrives twice, out
 * of order or never, that an announced name cannot be read, and that a withdrawn envelope
 * reappears.
 */

export type MailKind = 'call' | 'reply' | 'refusal';

export interface Announcement {
  /** The endpoint that sent the envelope. */
  readonly from: string;
  readonly kind: MailKind;
  /** A MailName as text. A refusal has the name of the call that it answers. */
  readonly name: string;
}

export interface EnvelopeText {
  readonly text: string;
  /** The parsed value of which `text` is the canonical form, if known. It is not validated yet. */
  readonly source?: object | undefined;
}

export type MailReading =
  | ({ readonly kind: 'text'; readonly bytes: number } & EnvelopeText)
  /** Not visible yet, or already removed. */
  | { readonly kind: 'absent' }
  /** Decided by the file's size, without reading it. */
  | { readonly kind: 'too-large'; readonly bytes: number }
  /** A symbolic link, directory, FIFO or unreadable file. It was not followed. */
  | { readonly kind: 'odd'; readonly reason: string };

export type Posting = 'posted' | 'conflict';

export interface MailPort {
  /** Our endpoint. */
  readonly endpoint: string;
  /**
   * Stores an envelope for `to` and announces it until it is withdrawn. If the name is taken,
   * nothing is overwritten: the result is 'posted' for the same bytes and 'conflict' for others.
   * Only a refusal replaces an earlier refusal of the same slot.
   */
  post(to: string, kind: MailKind, name: string, text: string): Promise<Posting>;
  /** Stops announcing the envelope and removes its file, if that still exists. */
  withdraw(to: string, kind: MailKind, name: string): Promise<void>;
  /**
   * All calls, replies and refusals that are currently announced to us. This is state, not events.
   */
  announced(): readonly Announcement[];
  read(announcement: Announcement, maxBytes: number): MailReading;
  /** Moves an invalid file out of the mailbox or removes it. A bounded number of them are kept. */
  setAside(announcement: Announcement): Promise<void>;
  /** Resolves when something may have been announced, or at `untilMs`. */
  wait(untilMs: number): Promise<void>;
}

/** An answer in the mailbox of `to`. For a refusal, `name` is the name of its file. */
export interface PostedAnswer {
  readonly to: string;
  readonly kind: 'reply' | 'refusal';
  readonly name: string;
}

export interface ReplierMail extends MailPort {
  /**
   * Our answers in all mailboxes, from fresh listings. A replier uses this to find what an earlier
   * life posted.
   */
  answers(): readonly PostedAnswer[];
}
