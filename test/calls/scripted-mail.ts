/**
 * Wraps the mailbox of the callee of remote calls, so that tests can falsify its directory listings
 * and file reads.
 */
import type {
  Announcement,
  MailKind,
  MailReading,
  PostedAnswer,
  ReplierMail,
} from '../../src/base/ports/mail.ts';

export class ScriptedMail implements ReplierMail {
  readonly endpoint: string;
  private readonly inner: ReplierMail;
  /** How many times each message appears in a listing, by name. 0 hides the message. */
  readonly times = new Map<string, number>();
  /** Messages that are listed but do not exist. */
  readonly ghosts: Announcement[] = [];
  /** The sizes of simulated sparse files, which have no readable content, by name. */
  readonly sparse = new Map<string, number>();
  /** How many times each file has been read, by name. */
  readonly reads = new Map<string, number>();

  constructor(inner: ReplierMail) {
    this.inner = inner;
    this.endpoint = inner.endpoint;
  }

  announced(): readonly Announcement[] {
    const found = [...this.inner.announced(), ...this.ghosts];
    return found.flatMap((each) =>
      Array.from({ length: this.times.get(each.name) ?? 1 }, () => each),
    );
  }

  read(announcement: Announcement, maxBytes: number): MailReading {
    const { name } = announcement;
    this.reads.set(name, (this.reads.get(name) ?? 0) + 1);
    const bytes = this.sparse.get(name);
    if (bytes === undefined) return this.inner.read(announcement, maxBytes);
    return bytes > maxBytes
      ? { kind: 'too-large', bytes }
      : { kind: 'text', text: '\0'.repeat(bytes), bytes };
  }

  async post(
    to: string,
    kind: MailKind,
    name: string,
    text: string,
  ): Promise<'posted' | 'conflict'> {
    return this.inner.post(to, kind, name, text);
  }

  async withdraw(to: string, kind: MailKind, name: string): Promise<void> {
    return this.inner.withdraw(to, kind, name);
  }

  answers(): readonly PostedAnswer[] {
    return this.inner.answers();
  }

  setAside(announcement: Announcement): Promise<void> {
    return this.inner.setAside(announcement);
  }

  wait(untilMs: number): Promise<void> {
    return this.inner.wait(untilMs);
  }
}
