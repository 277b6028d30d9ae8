/**
 * The transport for RPC messages (envelopes) between endpoints, such as 'rank-0'. The sender posts
 * an envelope under a name, and it stays announced (visible to the receiver) until the sender
 * withdraws it. A call is answered by either a reply or a refusal. A mailbox is the directory for
 * the message files between one caller and one callee.
 *
 * A read returns bytes that were written under that name, but possibly not all of them, so the
 * receiver verifies each envelope. An envelope may also arrive twice, out of order or never; an
 * announced name may be unreadable; and a withdrawn envelope may reappear.
 */

export type MailKind = 'call' | 'reply' | 'refusal';

export interface Announcement {
  /** The endpoint that sent the envelope. */
  readonly from: string;
  readonly kind: MailKind;
  /**
   * The envelope's name (a formatted `MailName`). A refusal has the name of the call that it
   * answers.
   */
  readonly name: string;
}

export interface EnvelopeText {
  readonly text: string;
  /** The parsed but unvalidated value of `text`, if it is already available. */
  readonly source?: object | undefined;
}

export type MailReading =
  | ({ readonly kind: 'text'; readonly bytes: number } & EnvelopeText)
  /** Not visible yet, or already removed. */
  | { readonly kind: 'absent' }
  /** The envelope exceeds the size limit, and was not read. */
  | { readonly kind: 'too-large'; readonly bytes: number }
  /** A symbolic link, directory, FIFO or unreadable file. It was not followed. */
  | { readonly kind: 'odd'; readonly reason: string };

/** The result of `MailPort.post`. 'conflict' means that the name already holds other bytes. */
export type Posting = 'posted' | 'conflict';

export interface MailPort {
  /** Our endpoint. */
  readonly endpoint: string;
  /**
   * Stores an envelope for `to` and announces it until it is withdrawn. If the name is taken,
   * nothing is overwritten: the result is 'posted' if the bytes are the same, and 'conflict'
   * otherwise. The exception is a refusal, which replaces an earlier refusal for the same RPC slot.
   */
  post(to: string, kind: MailKind, name: string, text: string): Promise<Posting>;
  /** Stops announcing the envelope and removes its file, if that still exists. */
  withdraw(to: string, kind: MailKind, name: string): Promise<void>;
  /**
   * All calls, replies and refusals that are currently announced to this endpoint, including those
   * that earlier calls of this method returned.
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

/** The transport of a callee, that is, an endpoint that answers calls. */
export interface ReplierMail extends MailPort {
  /**
   * Our answers in all mailboxes, from fresh listings. Used at startup to find the answers that a
   * previous process left behind.
   */
  answers(): readonly PostedAnswer[];
}
