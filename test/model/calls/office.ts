/**
 * An in-memory, lossy transport for the calls and answers of many endpoints. Messages have the
 * names that their files would have. After every change, it checks that the stored messages are
 * within their bounds.
 */
import assert from 'node:assert/strict';
import { stemOf } from '../../../src/coordinator/rpc/mail-directories.ts';
import { OPENING_REPLIES_MAX } from '../../../src/coordinator/rpc/publisher.ts';
import { parseMailName } from '../../../src/coordinator/rpc/rules/envelope.ts';
import { STRAY_REFUSALS_MAX } from '../../../src/coordinator/rpc/rules/replier/admission.ts';
import type { Clock } from '../../../src/base/ports/clock.ts';
import type {
  Announcement,
  MailKind,
  MailPort,
  ReplierMail,
} from '../../../src/base/ports/mail.ts';

/**
 * Limits the number and size of stored messages for each session, and for each sender's requests
 * outside any session.
 */
export interface Bounds {
  readonly slots: number;
  readonly requestBytes: number;
  /** The maximum size of a whole reply file. */
  readonly replyBytes: number;
}

interface Piece extends Announcement {
  readonly to: string;
  readonly text: string;
}

type Counts = Record<MailKind, number>;

/**
 * Returns the key of a message's mailbox. A callee has one mailbox for all calls, and a caller has
 * one for each peer's answers.
 */
const boxOf = ({ from, to, kind }: Pick<Piece, 'from' | 'to' | 'kind'>): string =>
  kind === 'call' ? to : `${to} ${from}`;

const never = (): Promise<never> => new Promise(() => undefined);

export class Office {
  private readonly bounds: Bounds;
  private readonly loses: (kind: MailKind) => boolean;
  /** The messages, keyed by mailbox, then by sender, kind and file name stem. */
  private readonly boxes = new Map<string, Map<string, Piece>>();
  private readonly counts = new Map<string, Counts>();
  private readonly waiting = new Map<string, Set<() => void>>();
  readonly peaks: Counts = { call: 0, reply: 0, refusal: 0 };
  changes = 0;
  losses = 0;
  pieces = 0;
  bytes = 0;
  bytesPeak = 0;

  constructor(bounds: Bounds, loses: (kind: MailKind) => boolean) {
    this.bounds = bounds;
    this.loses = loses;
  }

  /** Creates the transport through which `endpoint` calls `peer`. */
  requester(endpoint: string, peer: string, life: Life): MailPort {
    return new Port(this, endpoint, life, boxOf({ from: peer, to: endpoint, kind: 'reply' }));
  }

  replier(endpoint: string, life: Life): ReplierMail {
    return new Port(this, endpoint, life, boxOf({ from: '', to: endpoint, kind: 'call' }));
  }

  box(name: string): Map<string, Piece> {
    const known = this.boxes.get(name);
    if (known !== undefined) return known;
    const made = new Map<string, Piece>();
    this.boxes.set(name, made);
    return made;
  }

  put(piece: Piece): 'posted' | 'conflict' {
    const { from, kind, name, text } = piece;
    const box = this.box(boxOf(piece));
    const key = `${from} ${kind} ${stemOf(kind, name)}`;
    const before = box.get(key);
    if (before !== undefined && before.text !== text && kind !== 'refusal') return 'conflict';
    if (before?.text === text && before.name === name) return 'posted';
    if (this.loses(kind)) {
      this.losses += 1;
      return 'posted';
    }
    if (before !== undefined) this.count(before, -1);
    box.set(key, piece);
    this.count(piece, 1);
    this.wake(boxOf(piece));
    return 'posted';
  }

  take(from: string, to: string, kind: MailKind, name: string): void {
    const box = this.box(boxOf({ from, to, kind }));
    const key = `${from} ${kind} ${stemOf(kind, name)}`;
    const piece = box.get(key);
    if (piece === undefined) return;
    box.delete(key);
    this.count(piece, -1);
    // Wake the callee, so that it removes its answer to the withdrawn call.
    if (kind === 'call') this.wake(to);
  }

  /** Removes the old calls of an endpoint that is restarting. */
  clearCalls(endpoint: string): void {
    for (const box of this.boxes.values())
      for (const { from, to, kind, name } of box.values())
        if (from === endpoint && kind === 'call') this.take(from, to, kind, name);
  }

  answersOf(endpoint: string): readonly Piece[] {
    return [...this.boxes.values()].flatMap((box) =>
      [...box.values()].filter(({ from, kind }) => from === endpoint && kind !== 'call'),
    );
  }

  listen(box: string, wake: () => void): () => void {
    const all = this.waiting.get(box) ?? new Set();
    this.waiting.set(box, all.add(wake));
    return () => all.delete(wake);
  }

  private wake(box: string): void {
    for (const wake of this.waiting.get(box) ?? []) wake();
  }

  private count(piece: Piece, by: 1 | -1): void {
    const { from, to, kind, name, text } = piece;
    const { slots, requestBytes, replyBytes } = this.bounds;
    const parsed = parseMailName(name);
    const isOpening = parsed?.kind !== 'slot';
    const key = `${from} ${to} ${isOpening ? '' : parsed.session}`;
    const counts = this.counts.get(key) ?? { call: 0, reply: 0, refusal: 0 };
    counts[kind] += by;
    const bytes = Buffer.byteLength(text);
    this.changes += 1;
    this.pieces += by;
    this.bytes += by * bytes;
    this.bytesPeak = Math.max(this.bytesPeak, this.bytes);
    if (counts.call + counts.reply + counts.refusal === 0) this.counts.delete(key);
    else this.counts.set(key, counts);
    const most = {
      call: isOpening ? 1 : slots,
      reply: isOpening ? OPENING_REPLIES_MAX : slots,
      refusal: isOpening ? STRAY_REFUSALS_MAX : slots,
    }[kind];
    assert.ok(counts[kind] <= most, `${counts[kind]} of ${kind} from ${from} to ${to}`);
    const bytesMax = kind === 'call' ? requestBytes : replyBytes;
    assert.ok(bytes <= bytesMax, `${kind} of ${bytes} bytes from ${from} to ${to}`);
    if (!isOpening) this.peaks[kind] = Math.max(this.peaks[kind], counts[kind]);
  }
}

/** The clock and liveness of one simulated process. */
export interface Life {
  readonly clock: Clock;
  readonly isAlive: () => boolean;
}

class Port implements ReplierMail {
  readonly endpoint: string;
  private readonly office: Office;
  private readonly life: Life;
  private readonly box: string;

  constructor(office: Office, endpoint: string, life: Life, box: string) {
    this.office = office;
    this.endpoint = endpoint;
    this.life = life;
    this.box = box;
  }

  async post(
    to: string,
    kind: MailKind,
    name: string,
    text: string,
  ): Promise<'posted' | 'conflict'> {
    if (!this.life.isAlive()) return never();
    return this.office.put({ from: this.endpoint, to, kind, name, text });
  }

  async withdraw(to: string, kind: MailKind, name: string): Promise<void> {
    if (!this.life.isAlive()) return never();
    this.office.take(this.endpoint, to, kind, name);
  }

  announced(): readonly Announcement[] {
    if (!this.life.isAlive()) return [];
    return [...this.office.box(this.box).values()];
  }

  read({ from, kind, name }: Announcement): ReturnType<MailPort['read']> {
    const piece = this.office.box(this.box).get(`${from} ${kind} ${stemOf(kind, name)}`);
    if (piece === undefined || piece.name !== name) return { kind: 'absent' };
    return { kind: 'text', text: piece.text, bytes: Buffer.byteLength(piece.text) };
  }

  answers(): ReturnType<ReplierMail['answers']> {
    return this.office
      .answersOf(this.endpoint)
      .map(({ to, kind, name }) => ({ to, kind: kind as 'reply' | 'refusal', name }));
  }

  async setAside({ from, kind, name }: Announcement): Promise<void> {
    this.office.take(from, this.endpoint, kind, name);
  }

  async wait(untilMs: number): Promise<void> {
    if (!this.life.isAlive()) return never();
    const { clock } = this.life;
    const early = new AbortController();
    const unlisten = this.office.listen(this.box, () => early.abort());
    try {
      await clock.sleep(Math.min(untilMs - clock.now(), 60_000), early.signal);
    } finally {
      unlisten();
    }
  }
}
