/**
 * Transports RPC messages ("mail") for a process that is not a member of a view. It uses the same
 * files as the masters do (src/coordinator/rpc/mail.ts), but finds them by polling directories
 * instead of reading the masters' state files (registers).
 *
 * Delivery may be slow, and nothing guarantees that a mount shows a new name promptly
 * (docs/internals/protocol.md).
 */
import type { Clock } from '../../src/base/ports/clock.ts';
import type {
  Announcement,
  MailKind,
  MailReading,
  PostedAnswer,
  Posting,
  ReplierMail,
} from '../../src/base/ports/mail.ts';
import {
  MailDirectories,
  NoiseQuarantine,
  stemOf,
  mailFileName,
  type MailDirectoriesContext,
} from '../../src/coordinator/rpc/mail-directories.ts';

const POLL_MS_DEFAULT = 20;

export interface ListingMailContext extends MailDirectoriesContext {
  readonly clock: Pick<Clock, 'now' | 'sleep'>;
  readonly pollMs?: number;
}

export class ListingMail implements ReplierMail {
  readonly endpoint: string;
  private readonly context: ListingMailContext;
  private readonly folders: MailDirectories;
  private readonly noise: NoiseQuarantine;
  /**
   * The file name of each pending call. A peer that refuses a call answers with a refusal file, so
   * the key consists of the peer and the stem of that file's name.
   */
  private readonly calls = new Map<string, string>();

  constructor(context: ListingMailContext) {
    this.context = context;
    this.endpoint = context.endpoint;
    this.folders = new MailDirectories(context);
    this.noise = new NoiseQuarantine(this.folders);
  }

  /** The number of distinct files in our mailboxes that were not messages. */
  get noiseCount(): number {
    return this.noise.count;
  }

  async post(to: string, kind: MailKind, name: string, text: string): Promise<Posting> {
    if (kind === 'call') this.calls.set(`${to} ${stemOf('refusal', name)}`, name);
    return this.folders.write(to, kind, name, text);
  }

  async withdraw(to: string, kind: MailKind, name: string): Promise<void> {
    const key = `${to} ${stemOf('refusal', name)}`;
    if (kind === 'call' && this.calls.get(key) === name) this.calls.delete(key);
    await this.folders.remove(to, kind, name);
  }

  read(announcement: Announcement, maxBytes: number): MailReading {
    return this.folders.read(announcement, maxBytes);
  }

  announced(): readonly Announcement[] {
    const { mail, noise } = this.folders.list();
    this.noise.quarantine(noise);
    return mail.map((each) =>
      each.kind === 'refusal'
        ? { ...each, name: this.calls.get(`${each.from} ${each.name}`) ?? each.name }
        : each,
    );
  }

  answers(): readonly PostedAnswer[] {
    return this.folders.answers();
  }

  async setAside(announcement: Announcement): Promise<void> {
    await this.folders.setAside(announcement, mailFileName(announcement.kind, announcement.name));
  }

  wait(untilMs: number): Promise<void> {
    const { clock, pollMs = POLL_MS_DEFAULT } = this.context;
    return clock.sleep(Math.min(pollMs, untilMs - clock.now()));
  }

  /**
   * Resolves once every file that was found not to be a message has finished moving to quarantine.
   */
  settled(): Promise<void> {
    return this.noise.settled();
  }
}
