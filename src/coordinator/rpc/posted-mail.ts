/** The mail that an endpoint has posted and not yet withdrawn, oldest first. */
import type { WaitingMail } from './rules/announcements.ts';
import type { MailKind } from '../../base/ports/mail.ts';
import { stemOf } from './folders.ts';

export interface Posted extends WaitingMail {
  /** The sealed envelope. */
  readonly text: string;
  readonly postedAtMs: number;
  hasFile: boolean;
  staysInline?: boolean;
  /** Its file is being written, or could not be written. */
  isStuck: boolean;
}

const keyOf = (peer: string, kind: MailKind, name: string): string =>
  `${peer} ${kind} ${stemOf(kind, name)}`;

export class PostedMail {
  /** Keyed by peer, kind and file name, so a new refusal replaces the old one of its slot. */
  private readonly byKey = new Map<string, Posted>();

  get all(): readonly Posted[] {
    return [...this.byKey.values()];
  }

  to(peer: string, kind: MailKind, name: string): Posted | undefined {
    return this.byKey.get(keyOf(peer, kind, name));
  }

  /** Adds mail as the newest, replacing any with the same key. */
  add(mail: Posted): void {
    this.delete(mail);
    this.byKey.set(keyOf(mail.peer, mail.kind, mail.name), mail);
  }

  delete({ peer, kind, name }: Posted): void {
    this.byKey.delete(keyOf(peer, kind, name));
  }
}
