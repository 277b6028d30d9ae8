/** The RPC messages that an endpoint has sent and not yet withdrawn, oldest first. */
import type { WaitingMail } from './rules/announcements.ts';
import type { MailKind } from '../../base/ports/mail.ts';
import { stemOf } from './mail-directories.ts';

export interface PostedMessage extends WaitingMail {
  /** The encoded message, including its digest. */
  readonly text: string;
  readonly postedAtMs: number;
  /** True once the message has been written to a file in the mailbox. */
  hasFile: boolean;
  /**
   * Keeps the message embedded in the sender's register instead of moving it to a file, even if
   * that leaves no space in the register for later messages.
   */
  staysInline?: boolean;
  /** True while the message's file is being written, or if writing it failed. */
  isStuck: boolean;
}

const keyOf = (peer: string, kind: MailKind, name: string): string =>
  `${peer} ${kind} ${stemOf(kind, name)}`;

export class PostedMail {
  /**
   * Keyed by peer, kind and file name. All refusals of calls in the same RPC slot share a file
   * name, so a new refusal replaces the old one.
   */
  private readonly byKey = new Map<string, PostedMessage>();

  get all(): readonly PostedMessage[] {
    return [...this.byKey.values()];
  }

  to(peer: string, kind: MailKind, name: string): PostedMessage | undefined {
    return this.byKey.get(keyOf(peer, kind, name));
  }

  /** Adds a message as the newest, replacing any with the same key. */
  add(mail: PostedMessage): void {
    this.delete(mail);
    this.byKey.set(keyOf(mail.peer, mail.kind, mail.name), mail);
  }

  delete({ peer, kind, name }: PostedMessage): void {
    this.byKey.delete(keyOf(peer, kind, name));
  }
}
