/**
 * Transports mail (RPC calls and their answers, which are replies or refusals) between the masters
 * of a view. Each master has a register, a state file that its peers poll; each write of it is a
 * frame. The sender announces a message by listing it in its frames. A small message is embedded in
 * the frame, and a larger one is stored as a file in a mailbox directory (mail-directories.ts).
 *
 * A call is announced until the caller withdraws it. An answer is announced only for as long as its
 * call is, so it takes no space once it has been received. Announcements never displace other
 * fields of a frame, and malformed announcements from a peer are ignored.
 *
 * An instance serves one endpoint, that is, one address for mail. There are two kinds:
 * - A rank endpoint, such as `rank-2`, lasts for one view. It neither sends nor receives while
 *   `mayAct` is false, as during a suspension. It also accepts calls from processes outside the
 *   view, which it finds by listing directories periodically.
 * - A member endpoint is addressed by the master's id, and survives view changes. While `mayAct` is
 *   false, it only withholds new answers.
 */
import { FlockstepError, messageOf } from '../../base/errors/errors.ts';
import {
  announcementsText,
  chooseAnnouncements,
  readAnnouncements,
  readEnvelope,
  isCanonicalObject,
  isCrowded,
  type MailAnnouncement,
  type WaitingMail,
} from './rules/announcements.ts';
import { HEARTBEAT_MS } from '../../base/records/timing.ts';
import { isIncarnation } from '../../base/records/ids.ts';
import type { Frame } from '../../base/records/record-kinds.ts';
import type { Clock } from '../../base/ports/clock.ts';
import type { Log } from '../../base/ports/log.ts';
import type {
  Announcement,
  EnvelopeText,
  MailKind,
  MailReading,
  PostedAnswer,
  Posting,
  ReplierMail,
} from '../../base/ports/mail.ts';
import type { Wakeup } from '../../base/ports/wakeup.ts';
import { ignoreFailure, unlessFailing } from '../../base/errors/expected-failures.ts';
import type { PeerRegister, Peers } from '../members/peers.ts';
import type { OwnRegister } from '../members/register.ts';
import {
  endpointOfRank,
  MailDirectories,
  NoiseQuarantine,
  stemOf,
  mailFileName,
  type MailDirectoriesContext,
} from './mail-directories.ts';
import { MailWait } from './mail-wait.ts';
import type { Partners } from './partners.ts';
import { PostedMail, type PostedMessage } from './posted-mail.ts';

/** The default polling intervals, which suit a master whose program serves or makes calls. */
const DEFAULT_POLLING: MailPolling = { pollMs: HEARTBEAT_MS, outsideMs: 1_000, callers: null };

/**
 * After traffic with a process outside the view, poll every `pollMs` for `lastsMs`, because that
 * process is probably waiting for each answer.
 */
const OUTSIDE_CALL_POLLING = { lastsMs: 2_000, pollMs: 50 };

export interface MailPolling {
  /** The interval between register polls while no mail is expected. */
  readonly pollMs: number;
  /** The interval between listings for mail from outside the view. */
  readonly outsideMs: number;
  /** The ranks whose registers are polled for calls, or null for all. */
  readonly callers: readonly number[] | null;
}

/** The announcements for this endpoint in one peer's newest frame. */
interface PeerAnnouncements {
  readonly frame: Frame;
  readonly entries: ReadonlyMap<string, MailAnnouncement>;
}

/** Another master of the view, whose register announces its mail. */
export interface Sender {
  readonly rank: number;
  /** The newest frame that has been read from its register. */
  readonly frame: () => Frame | null;
  /** Reads its register again. */
  readonly poll: () => unknown;
}

/** The senders by endpoint. */
export type MailSenders = ReadonlyMap<string, Sender>;

export const sendersByRank = (peers: Peers): MailSenders =>
  new Map(
    peers.ranks.map((rank) => [
      endpointOfRank(rank),
      { rank, frame: () => peers.frame(rank), poll: () => peers.get(rank).poll() },
    ]),
  );

export interface RegisterMailContext extends MailDirectoriesContext {
  /** This master's register. */
  readonly own: OwnRegister;
  readonly senders: MailSenders;
  readonly clock: Pick<Clock, 'now'>;
  readonly wakeup: Wakeup;
  readonly log: Log;
  /** False while this master must not start work or publish anything. */
  readonly mayAct: () => boolean;
  /** True if reading a register needs no request to a server. Default: true. */
  readonly readsQuickly?: () => boolean;
  /** Returns the current polling intervals. Default: `DEFAULT_POLLING`. */
  readonly pollIntervals?: () => MailPolling;
  /** Chooses the registers to read. Without it, the ranks in `MailPolling.callers` are read. */
  readonly partners?: Partners | null;
  /** Called whenever the newest frames are searched for mail. */
  readonly onCollect?: () => void;
  /**
   * Whether other code is waiting for a value in a peer's frame, such as the outcome of a
   * collective, and needs fast polling too.
   */
  readonly isWaiting?: () => boolean;
}

const entryKey = ({ kind, name }: { readonly kind: MailKind; readonly name: string }): string =>
  `${kind} ${name}`;

const keyOf = (each: Announcement): string => `${each.from} ${entryKey(each)}`;

/** Whether both list the same keys in the same order. */
const areSame = (a: Iterable<string>, b: Iterable<string>): boolean =>
  [...a].join() === [...b].join();

const pollUnlessFailing = (register: PeerRegister): unknown => unlessFailing(() => register.poll());

export class RegisterMail implements ReplierMail {
  readonly endpoint: string;
  private readonly context: RegisterMailContext;
  private readonly directories: MailDirectories;
  /** Quarantines files in the mailboxes whose names are not valid mail names. */
  private readonly noise: NoiseQuarantine;
  private readonly isMemberEndpoint: boolean;
  private senders: MailSenders;
  private readonly posted = new PostedMail();
  private readonly incoming = new Map<string, PeerAnnouncements>();
  /**
   * Mail that was quarantined as invalid or obsolete. It is hidden until its sender stops
   * announcing it.
   */
  private readonly ignored = new Set<string>();
  /** Answers that are being withheld because they were posted while this member was suspended. */
  private readonly withheldAnswers = new Set<PostedMessage>();
  private readonly pendingFileWrites = new Set<Promise<void>>();
  /** The mail from processes outside the view, as of the last listing. */
  private outsideMail: readonly Announcement[] = [];
  private outsideListedAtMs = Number.NEGATIVE_INFINITY;
  /** When mail was last sent to a process outside the view, or the mail from one last changed. */
  private outsideChangedAtMs = Number.NEGATIVE_INFINITY;
  /**
   * Whether the last listing showed a mailbox addressed to a rank other than root. If so, masters
   * other than root may have mail from outside the view, and must check for it too.
   */
  hasNonRootMailboxes = false;
  /** The mail that the last frame announced. */
  private lastAnnounced: ReadonlySet<WaitingMail> = new Set();
  /** Whether some mail did not fit into the last frame. */
  private isFrameFull = false;
  readonly waiting: MailWait;
  private hasWarnedOfMalformed = false;
  /** Whether the mail directories are known to exist. */
  private hasFoundDirectories = false;
  private isClosed = false;

  constructor(context: RegisterMailContext) {
    this.context = context;
    this.endpoint = context.endpoint;
    this.directories = new MailDirectories(context);
    this.noise = new NoiseQuarantine(this.directories);
    this.isMemberEndpoint = isIncarnation(context.endpoint);
    this.senders = context.senders;
    const { partners } = context;
    this.waiting = new MailWait({
      clock: context.clock,
      wakeup: context.wakeup,
      readRegisters: (sinceMs) =>
        partners ? this.readDue(partners, sinceMs) : this.pollRegisters(),
      ...(partners && {
        notified: {
          coversAll: () => partners.unnotified.length === 0,
          hasChanges: () => partners.changed.length > 0,
          poll: () => this.readRegisters(partners, partners.changed),
        },
      }),
      isClosed: () => this.isClosed,
      hasCalls: () =>
        context.isWaiting?.() === true || this.posted.all.some(({ kind }) => kind === 'call'),
      idleMs: () => this.shortenDuringOutsideCalls(this.pollIntervals.pollMs),
      readsQuickly: () => context.readsQuickly?.() ?? true,
    });
    context.own.setCallAnnouncer((roomBytes) => this.encodeAnnouncements(roomBytes), this.endpoint);
  }

  private shortenDuringOutsideCalls(intervalMs: number): number {
    const hasRecentOutsideTraffic =
      this.context.clock.now() - this.outsideChangedAtMs < OUTSIDE_CALL_POLLING.lastsMs;
    return hasRecentOutsideTraffic ? Math.min(intervalMs, OUTSIDE_CALL_POLLING.pollMs) : intervalMs;
  }

  private get pollIntervals(): MailPolling {
    return this.context.pollIntervals?.() ?? DEFAULT_POLLING;
  }

  /** Creates this endpoint's directories, and removes the call files left by a previous process. */
  async open(): Promise<void> {
    const isNew = !this.directories.exist();
    await this.directories.open();
    this.hasFoundDirectories = true;
    if (isNew) return;
    for (const { to, name } of this.directories.ownCalls())
      if (this.posted.to(to, 'call', name) === undefined)
        await this.directories.remove(to, 'call', name);
  }

  /**
   * Moves a member endpoint to the next view. Call `pollRegisters` first, to collect the last
   * answers from departing members.
   */
  setSenders(senders: MailSenders): void {
    this.senders = senders;
    for (const endpoint of this.incoming.keys())
      if (!senders.has(endpoint)) this.incoming.delete(endpoint);
    this.waiting.noteNewMail();
  }

  /** Announces the answers that were held back. */
  releaseHeld(): void {
    if (this.withheldAnswers.size === 0) return;
    this.withheldAnswers.clear();
    this.waiting.noteNewMail();
    this.context.own.update({});
  }

  /** Whether the registers read so far announce a call to this endpoint. */
  hasIncomingCall(): boolean {
    return this.announced().some(({ kind }) => kind === 'call');
  }

  /** Resolves when the callers have received all answers, or at `untilMs`. */
  async delivered(untilMs: number): Promise<void> {
    const { clock } = this.context;
    const isAwaited = (): boolean => {
      this.collectAnnouncements();
      const answersOutsideCall = ({ peer, name }: PostedMessage): boolean =>
        this.outsideMail.some((call) => call.from === peer && call.name === name);
      return this.posted.all.some(
        (mail) => mail.kind !== 'call' && (this.shouldAnnounce(mail) || answersOutsideCall(mail)),
      );
    };
    while (!this.isClosed && clock.now() < untilMs && isAwaited()) await this.wait(untilMs);
  }

  async post(to: string, kind: MailKind, name: string, text: string): Promise<Posting> {
    this.checkMayAct();
    const previous = this.posted.to(to, kind, name);
    if (previous !== undefined && previous.name === name && previous.text === text)
      // A retry: write the file again, in case it was lost.
      return previous.hasFile ? this.directories.write(to, kind, name, text) : 'posted';
    if (previous !== undefined && kind !== 'refusal') return 'conflict';
    const bytes = Buffer.byteLength(text);
    const isToSelf = to === this.endpoint;
    // Discard mail to a member that has left, because it will never be read.
    if (this.isMemberEndpoint && !isToSelf && !this.senders.has(to)) return 'posted';
    const fits = this.senders.has(to) && bytes <= this.context.own.capacity / 2;
    // A message can be embedded in a frame only if it is canonical JSON, meaning that parsing and
    // reserializing it yields the same text. Any other text would make the whole frame invalid.
    // Whether this needs checking depends on where the message's values come from:
    // - On a member endpoint, they were parsed from the JSON that the program sent to its agent, so
    //   they always serialize to canonical text.
    // - On a rank endpoint, they are the program's own objects. A Proxy or JSON.rawJSON among them
    //   may produce non-canonical text.
    const envelope = fits && (this.isMemberEndpoint || isCanonicalObject(text)) ? text : null;
    const postedAtMs = this.context.clock.now();
    const mail = {
      peer: to,
      kind,
      name,
      text,
      envelope,
      bytes,
      postedAtMs,
      hasFile: false,
      isStuck: false,
    };
    if (envelope === null && !isToSelf) {
      if ((await this.directories.write(to, kind, name, text)) === 'conflict') return 'conflict';
      mail.hasFile = true;
      this.checkMayAct();
    } else if (previous?.hasFile === true) await this.directories.remove(to, kind, previous.name);
    this.posted.add(mail);
    this.noteTrafficWith(to);
    if (kind !== 'call') this.waiting.answeredAfter(0);
    if (kind !== 'call' && !this.context.mayAct()) this.withheldAnswers.add(mail);
    this.waiting.expect();
    if (!isToSelf && !this.senders.has(to)) this.outsideChangedAtMs = this.context.clock.now();
    if (!isToSelf) this.announce();
    else {
      this.waiting.noteNewMail();
      this.context.wakeup.nudge('mail');
    }
    return 'posted';
  }

  async withdraw(to: string, kind: MailKind, name: string): Promise<void> {
    const mail = this.posted.to(to, kind, name);
    // All refusals in the same RPC slot are stored under one key, so the lookup may have found the
    // refusal of a later call. Leave that one in place.
    if (mail !== undefined && mail.name !== name && name !== stemOf(kind, name)) return;
    if (mail !== undefined) this.posted.delete(mail);
    if (mail !== undefined) this.withheldAnswers.delete(mail);
    if (mail?.kind === 'call')
      this.waiting.answeredAfter(this.context.clock.now() - mail.postedAtMs);
    this.ignored.delete(keyOf({ from: to, kind, name }));
    // The next heartbeat removes the announcement, which is normally soon enough. Rewrite the
    // register at once only if that frees space for which other mail may be waiting:
    // - This master's frame is full.
    // - The peer's frame may be full. The peer keeps announcing its answer until it sees that this
    //   call has been withdrawn.
    const isPeerFull = kind === 'call' && isCrowded(this.incoming.get(to)?.frame.calls);
    if (this.isFrameFull || isPeerFull) this.context.own.update({});
    // Remove the message's file if it has one. On a rank endpoint, even a message that this process
    // never posted may have a file, left by a previous process.
    if (!(mail?.hasFile ?? !this.isMemberEndpoint)) return;
    const removed = this.directories.remove(to, kind, name);
    // A member endpoint removes a reply's file in the background. The next reply in the same RPC
    // slot is posted only after this method returns. If the method waited for the removal, that
    // reply would miss the upcoming register write, and need an extra write of its own.
    if (this.isMemberEndpoint && kind === 'reply') removed.catch(ignoreFailure);
    else await removed;
  }

  announced(): readonly Announcement[] {
    if (this.isStopped) return [];
    this.collectAnnouncements();
    const found: Announcement[] = [];
    for (const [from, { entries }] of this.incoming)
      for (const { kind, name } of entries.values()) found.push({ from, kind, name });
    for (const mail of this.posted.all)
      if (mail.peer === this.endpoint && !this.withheldAnswers.has(mail))
        found.push({ from: mail.peer, kind: mail.kind, name: mail.name });
    found.push(...this.outsideMail);
    return found.filter((each) => !this.ignored.has(keyOf(each)));
  }

  read(announcement: Announcement, maxBytes: number): MailReading {
    const inline = this.inlineText(announcement);
    if (inline === null) {
      const reading = this.directories.read(announcement, maxBytes);
      if (reading.kind === 'absent') this.waiting.noteMissingFile();
      return reading;
    }
    const bytes = Buffer.byteLength(inline.text);
    return bytes > maxBytes ? { kind: 'too-large', bytes } : { kind: 'text', bytes, ...inline };
  }

  answers(): readonly PostedAnswer[] {
    return this.isMemberEndpoint ? [] : this.directories.answers();
  }

  async setAside(announcement: Announcement): Promise<void> {
    const key = keyOf(announcement);
    const { from } = announcement;
    if (from === this.endpoint || this.senders.has(from)) this.ignored.add(key);
    this.outsideMail = this.outsideMail.filter((each) => keyOf(each) !== key);
    if (this.inlineText(announcement) !== null) return;
    await this.directories.setAside(
      announcement,
      mailFileName(announcement.kind, announcement.name),
    );
  }

  wait(untilMs: number): Promise<void> {
    return this.waiting.until(untilMs);
  }

  /**
   * Stops announcing mail and removes this endpoint's files. With `keepsAnswers`, answers that have
   * not been received stay in the register, where the caller finds them when it sees this master
   * leave.
   */
  async close({ keepsAnswers = false } = {}): Promise<void> {
    if (this.isClosed) return;
    this.isClosed = true;
    const ended = this.posted.all.filter(
      (mail) => !keepsAnswers || mail.kind === 'call' || !this.shouldAnnounce(mail),
    );
    const files = ended.filter(({ hasFile }) => hasFile);
    for (const mail of ended) this.posted.delete(mail);
    if (!keepsAnswers) this.context.own.setCallAnnouncer(null, this.endpoint);
    await Promise.all(this.pendingFileWrites);
    for (const { peer, kind, name } of files) await this.directories.remove(peer, kind, name);
    await Promise.all([this.directories.settled(), this.noise.settled()]);
  }

  private get isStopped(): boolean {
    return this.isClosed || (!this.isMemberEndpoint && !this.context.mayAct());
  }

  /**
   * Schedules one register write at the end of this event loop turn, for all mail posted during the
   * turn.
   */
  announce(): void {
    const beganMs = this.context.clock.now();
    if (this.context.partners?.hasLongBurst() === true) this.context.own.markBurst();
    this.context.own.update({});
    queueMicrotask(() => this.waiting.noteWrite(beganMs));
  }

  private checkMayAct(): void {
    if (this.isStopped)
      throw new FlockstepError(
        'E_EVICTED',
        this.isMemberEndpoint
          ? 'this member is shutting down'
          : 'this master is not currently an active member of the run',
      );
  }

  /**
   * The text of mail that came inside a frame or from this endpoint itself. Null if it is in a
   * file.
   */
  private inlineText(announcement: Announcement): EnvelopeText | null {
    const { from, kind, name } = announcement;
    if (from === this.endpoint) {
      const mail = this.posted.to(from, kind, name);
      return mail?.name === name ? { text: mail.text } : null;
    }
    const envelope = this.incoming.get(from)?.entries.get(entryKey(announcement))?.envelope ?? null;
    return envelope === null ? null : readEnvelope(envelope);
  }

  /**
   * Whether to announce this mail: a call until it is withdrawn, an answer only while its call is
   * announced.
   */
  private shouldAnnounce(mail: PostedMessage): boolean {
    const { peer, kind, name } = mail;
    if (!this.senders.has(peer) || this.withheldAnswers.has(mail)) return false;
    return kind === 'call' || this.incoming.get(peer)?.entries.has(`call ${name}`) === true;
  }

  /**
   * Encodes as many announcements for the next frame as fit in `roomBytes`, and starts writing the
   * messages that cannot be embedded to files.
   */
  private encodeAnnouncements(roomBytes: number): string {
    const wanted = this.posted.all.filter((mail) => this.shouldAnnounce(mail));
    const { announced, needsFile, waiting } = chooseAnnouncements(wanted, roomBytes);
    this.isFrameFull = waiting.length > 0;
    this.lastAnnounced = new Set(announced.map(({ mail }) => mail));
    for (const { mail, entry } of announced) if (entry.envelope !== null) mail.staysInline = true;
    for (const mail of needsFile) this.spillToFile(mail);
    return announced.length === 0 ? '' : announcementsText(announced.map(({ entry }) => entry));
  }

  /**
   * Writes a message that does not fit in the frame to a file. The register is rewritten only after
   * the last pending file is complete, because each extra frame costs every reader a read.
   */
  private spillToFile(mail: PostedMessage): void {
    if (mail.isStuck || this.isClosed) return;
    mail.isStuck = true;
    const { peer, kind, name, text } = mail;
    const write = async (): Promise<void> => {
      const outcome = await this.directories.write(peer, kind, name, text);
      if (outcome === 'conflict')
        throw new FlockstepError(
          'E_RECORD',
          `the file '${name}' already holds a different message`,
        );
      mail.hasFile = true;
      mail.isStuck = false;
      if (this.posted.to(peer, kind, name) !== mail)
        await this.directories.remove(peer, kind, name);
    };
    // If the file cannot be written, the message stays posted, and is announced once it fits into
    // the frame itself.
    const running = write().catch((error: unknown) => {
      ignoreFailure(error);
      mail.staysInline = true;
      this.context.log.warn(
        { peer, kind, name, error: messageOf(error) },
        `a message to ${peer} is delayed until it fits in this master's heartbeat, ` +
          'because sending it as a separate file failed',
      );
    });
    this.pendingFileWrites.add(running);
    void running.then(() => {
      this.pendingFileWrites.delete(running);
      if (this.pendingFileWrites.size === 0 && this.hasUnannouncedMail())
        this.context.own.update({});
    });
  }

  /** Reads the registers that may have mail, without relying on change notifications. */
  pollRegisters(): void {
    const { partners } = this.context;
    if (partners) return this.readRegisters(partners, partners.all);
    const { callers } = this.pollIntervals;
    const called = new Set(this.posted.all.map(({ peer }) => peer));
    for (const [endpoint, { rank, poll }] of this.senders) {
      if (callers?.includes(rank) === false && !called.has(endpoint)) continue;
      // The main loop handles unreadable registers.
      unlessFailing(poll);
    }
    this.collectAnnouncements();
  }

  private readRegisters(partners: Partners, registers: readonly PeerRegister[]): void {
    partners.read(registers, pollUnlessFailing);
    this.collectAnnouncements();
  }

  private async readDue(partners: Partners, sinceMs: number): Promise<void> {
    await partners.readDue(sinceMs, pollUnlessFailing);
    if (!this.isClosed) this.collectAnnouncements();
  }

  private noteTrafficWith(endpoint: string): void {
    const sender = this.senders.get(endpoint);
    if (sender !== undefined) this.context.partners?.noteTraffic(sender.rank);
  }

  /**
   * Collects the announcements from the newest frames, including frames that other code has read.
   */
  private collectAnnouncements(): void {
    this.context.onCollect?.();
    let hasChanged = false;
    for (const [endpoint, { frame }] of this.senders)
      if (this.updateAnnouncements(endpoint, frame())) hasChanged = true;
    for (const [endpoint, { entries }] of this.incoming)
      if (entries.size > 0) this.noteTrafficWith(endpoint);
    for (const { peer } of this.posted.all) this.noteTrafficWith(peer);
    if (!this.isMemberEndpoint) this.listOutsideIfDue(this.context.clock.now());
    if (!hasChanged) return;
    this.waiting.noteNewMail();
    this.forgetIgnored();
    if (this.hasUnannouncedMail()) this.context.own.update({});
  }

  /** Returns true if the peer's announcements for this endpoint have changed. */
  private updateAnnouncements(endpoint: string, frame: Frame | null): boolean {
    const before = this.incoming.get(endpoint);
    if (frame === null || frame === before?.frame) return false;
    const { entries, malformed } = readAnnouncements(frame.calls, this.endpoint);
    if (malformed > 0 && !this.hasWarnedOfMalformed) {
      this.hasWarnedOfMalformed = true;
      this.context.log.warn(
        { peer: endpoint, malformed },
        `ignoring malformed calls or replies from ${endpoint}; check that all masters run ` +
          'the same release of flockstep',
      );
    }
    const incoming = { frame, entries: new Map(entries.map((entry) => [entryKey(entry), entry])) };
    this.incoming.set(endpoint, incoming);
    return !areSame(incoming.entries.keys(), before?.entries.keys() ?? []);
  }

  /**
   * Whether any mail should be announced but is missing from the last frame, either because it did
   * not fit or because it answers a call that has reappeared.
   */
  private hasUnannouncedMail(): boolean {
    return this.posted.all.some(
      (mail) => !this.lastAnnounced.has(mail) && !mail.isStuck && this.shouldAnnounce(mail),
    );
  }

  /** Forgets the quarantined mail that its sender no longer announces. */
  private forgetIgnored(): void {
    const announced = new Set<string>();
    for (const [from, { entries }] of this.incoming)
      for (const key of entries.keys()) announced.add(`${from} ${key}`);
    for (const key of this.ignored)
      if (!key.startsWith(`${this.endpoint} `) && !announced.has(key)) this.ignored.delete(key);
  }

  private listOutsideIfDue(now: number): void {
    if (now - this.outsideListedAtMs < this.shortenDuringOutsideCalls(this.pollIntervals.outsideMs))
      return;
    this.outsideListedAtMs = now;
    try {
      this.hasFoundDirectories ||= this.directories.exist();
      if (!this.hasFoundDirectories) return;
      const isOutside = (from: string): boolean =>
        from !== this.endpoint && !this.senders.has(from) && !isIncarnation(from);
      const { mail, noise, repliers } = this.directories.list(isOutside);
      this.noise.quarantine(noise);
      this.hasNonRootMailboxes = repliers.some(
        (replier) => replier !== endpointOfRank(0) && !isIncarnation(replier),
      );
      if (!areSame(mail.map(keyOf), this.outsideMail.map(keyOf))) {
        this.outsideChangedAtMs = now;
        this.waiting.noteNewMail();
      }
      this.outsideMail = mail;
    } catch (error) {
      ignoreFailure(error);
      this.context.log.warn(
        { error: messageOf(error) },
        'calls from programs outside the job may be delayed. This master will keep ' +
          'looking for them, but its latest attempt failed',
      );
    }
  }
}
