/** The mail of an endpoint that only calls itself. It touches no file. */
import type { Clock } from '../../base/ports/clock.ts';
import type {
  Announcement,
  MailKind,
  MailReading,
  Posting,
  ReplierMail,
} from '../../base/ports/mail.ts';

export class LocalMail implements ReplierMail {
  readonly endpoint: string;
  private readonly clock: Clock;
  private readonly posted = new Map<string, Announcement & { readonly text: string }>();
  private changed = new AbortController();

  constructor(endpoint: string, clock: Clock) {
    this.endpoint = endpoint;
    this.clock = clock;
  }

  async post(_to: string, kind: MailKind, name: string, text: string): Promise<Posting> {
    this.posted.set(`${kind} ${name}`, { from: this.endpoint, kind, name, text });
    this.wake();
    return 'posted';
  }

  async withdraw(_to: string, kind: MailKind, name: string): Promise<void> {
    this.posted.delete(`${kind} ${name}`);
  }

  announced(): readonly Announcement[] {
    return [...this.posted.values()];
  }

  read({ kind, name }: Announcement): MailReading {
    const text = this.posted.get(`${kind} ${name}`)?.text;
    if (text === undefined) return { kind: 'absent' };
    return { kind: 'text', text, bytes: Buffer.byteLength(text) };
  }

  answers(): readonly never[] {
    return [];
  }

  setAside({ from, kind, name }: Announcement): Promise<void> {
    return this.withdraw(from, kind, name);
  }

  wait(untilMs: number): Promise<void> {
    return this.clock.sleep(Math.max(0, untilMs - this.clock.now()), this.changed.signal);
  }

  /** Ends all waits. */
  wake(): void {
    this.changed.abort();
    this.changed = new AbortController();
  }
}
