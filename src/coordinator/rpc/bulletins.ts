/**
 * Posts and reads bulletins [P-314]. A bulletin is a value that a member publishes in its register,
 * the state file that its peers poll. The value is repeated in every write (frame) of the register
 * until the member replaces it. Collectives use bulletins for their requests and outcomes.
 *
 * Unlike a call, a bulletin needs no RPC session, and any number of members can read it. However, a
 * reader may miss a bulletin that is replaced, or see one twice. Code that sends requests as
 * bulletins must therefore number the requests itself.
 */
import { SerialQueue } from '../../base/async/queues.ts';
import { ignoreFailure, onFailure, unlessFailing } from '../../base/errors/expected-failures.ts';
import type { SharedPath } from '../../base/ports/directory.ts';
import type { ClusterKey } from '../../base/records/cluster-key.ts';
import { contentDigest } from '../../base/records/content.ts';
import type { RecordKind } from '../../base/records/envelope.ts';
import { layout } from '../../base/records/layout.ts';
import {
  CALL_ROOM_BYTES,
  RECORD_BYTES_MAX,
  VISIBILITY_DEADLINE_MS,
} from '../../base/records/limits.ts';
import type { Frame } from '../../base/records/record-kinds.ts';
import { parseJson } from '../../base/strings/json.ts';
import type { OwnRegister } from '../members/register.ts';
import type { MailSenders } from './mail.ts';
import {
  announcedBulletin,
  announcementOfBulletin,
  verifiedBulletinBody,
} from './rules/bulletin.ts';
import type { ControlPorts } from '../../base/ports/master.ts';

/**
 * The name under which bulletins reserve space in the register. Several components share the
 * register's space for RPC messages, and are served in reverse alphabetical order of their names.
 * The first one served is offered half of the space, and this name is chosen to make bulletins
 * first.
 */
const ANNOUNCER = 'without-session';
/**
 * The largest bulletin that is stored in the register itself. It is slightly less than half the
 * space for RPC messages, because the master's work status may use some of that space.
 */
const INLINE_BYTES_MAX = CALL_ROOM_BYTES / 2 - 1024;

interface BulletinsContext extends Pick<ControlPorts, 'directory' | 'clock'> {
  /** This member's unique id. */
  readonly incarnation: string;
  readonly own: Pick<OwnRegister, 'setCallAnnouncer'>;
  readonly clusterKey: ClusterKey;
  /** Schedules a register write at the end of this event loop turn. */
  readonly announce: () => void;
}

/** The cached result of the last attempt to read one member's bulletin. */
interface Reading {
  readonly frame: Frame | null;
  /** The name in the bulletin's announcement, which tells one bulletin from the next. */
  readonly name: string | undefined;
  /** Null if there is no valid, readable bulletin. */
  readonly body: unknown;
  /** When the body's file was first found unreadable, or null. */
  readonly missedAtMs: number | null;
}

export class Bulletins {
  private readonly context: BulletinsContext;
  private readonly readings = new Map<string, Reading>();
  private readonly fileOperations = new SerialQueue();
  private senders: MailSenders = new Map();
  /** The sequence number of this member's latest bulletin. */
  private number = 0;
  /** This member's bulletin, encoded as a one-element JSON list, or '' if it has none. */
  private text = '';
  /** The file that holds the body of this member's bulletin, or null if it needs none. */
  private file: SharedPath | null = null;

  constructor(context: BulletinsContext) {
    this.context = context;
    const encode = (roomBytes: number): string =>
      Buffer.byteLength(this.text) <= roomBytes ? this.text : '';
    context.own.setCallAnnouncer(encode, ANNOUNCER);
  }

  setSenders(senders: MailSenders): void {
    this.senders = senders;
    for (const member of this.readings.keys())
      if (!senders.has(member)) this.readings.delete(member);
  }

  /**
   * Replaces this member's bulletin with a small one, or clears it, without scheduling a write. The
   * next frame carries the change.
   */
  note(body: object | null): void {
    this.number += 1;
    this.setCurrent(body === null ? '' : this.encode(body));
  }

  /** Replaces this member's bulletin and writes a frame. Returns false if the body does not fit. */
  postInline(body: object): boolean {
    this.number += 1;
    const text = this.encode(body);
    if (Buffer.byteLength(text) > INLINE_BYTES_MAX) return false;
    this.setCurrent(text);
    this.context.announce();
    return true;
  }

  /**
   * Like `postInline`, but stores a large body in a separate file and puts only its digest in the
   * register. If the file cannot be written, the bulletin is cleared.
   */
  post(body: object): void {
    if (this.postInline(body)) return;
    const { directory, incarnation, announce } = this.context;
    const { number } = this;
    const bytes = Buffer.from(`${JSON.stringify(body)}\n`);
    const digest = contentDigest(bytes);
    const path = layout.payload(incarnation, digest);
    void this.fileOperations.run(async () => {
      if (number !== this.number) return;
      const options = { durable: false, alone: true };
      const created = await directory.createOnce(path, bytes, options).catch(onFailure(null));
      if (number !== this.number) return this.removeUnlessCurrent(path);
      this.setCurrent(created === null ? '' : this.encode(digest), path);
      announce();
    });
  }

  /** Resolves when no file is being written or removed. */
  settled(): Promise<void> {
    return this.fileOperations.idle();
  }

  /**
   * Returns the bulletin in the latest frame read from a member. Returns null if the member is
   * gone, or has no valid, readable bulletin of this kind. An unchanged bulletin is returned as the
   * same object.
   */
  read<T>(member: string, kind: Pick<RecordKind<T>, 'is'>): T | null {
    const sender = this.senders.get(member);
    if (sender === undefined) return null;
    const frame = sender.frame();
    const known = this.readings.get(member);
    if (known?.frame === frame && known.missedAtMs === null) return known.body as T | null;
    const entry = announcedBulletin(frame?.calls);
    const sameBulletin = known?.name === entry?.name ? known : undefined;
    if (sameBulletin !== undefined && sameBulletin.body !== null) {
      this.readings.set(member, { ...sameBulletin, frame });
      return sameBulletin.body as T;
    }
    const { clusterKey, clock, directory } = this.context;
    const bodyOrDigest = entry && verifiedBulletinBody(entry, member, clusterKey);
    const isFile = typeof bodyOrDigest === 'string';
    // Listing the directory invalidates the "file not found" result that the last attempt left in
    // the client's cache.
    if (isFile && sameBulletin !== undefined)
      unlessFailing(() => directory.listFresh(layout.payloads));
    const value = isFile ? this.readFile(member, bodyOrDigest) : bodyOrDigest;
    const body = kind.is(value) ? value : null;
    const missedAtMs = isFile && body === null ? (sameBulletin?.missedAtMs ?? clock.now()) : null;
    this.readings.set(member, { frame, name: entry?.name, body, missedAtMs });
    return body;
  }

  /**
   * Whether the last `read` found a reference to a file that is not visible on this host yet, but
   * may still appear.
   */
  mayAppear(member: string): boolean {
    const missedAtMs = this.readings.get(member)?.missedAtMs ?? null;
    return missedAtMs !== null && this.context.clock.now() - missedAtMs < VISIBILITY_DEADLINE_MS;
  }

  private readFile(member: string, digest: string): unknown {
    const path = layout.payload(member, digest);
    const bytes = unlessFailing(() => this.context.directory.readFresh(path, RECORD_BYTES_MAX));
    if (bytes === null || contentDigest(bytes) !== digest) return null;
    return parseJson(Buffer.from(bytes).toString('utf8'));
  }

  private encode(body: object | string): string {
    const { incarnation: from, clusterKey } = this.context;
    return JSON.stringify([
      announcementOfBulletin({ from, number: this.number, body }, clusterKey),
    ]);
  }

  private setCurrent(text: string, file: SharedPath | null = null): void {
    if (this.file !== null) this.removeUnlessCurrent(this.file);
    this.text = text;
    this.file = file;
  }

  /**
   * Removes a file unless the current bulletin refers to it. Errors are ignored, because `gc`
   * removes leftover files.
   */
  private removeUnlessCurrent(path: SharedPath): void {
    void this.fileOperations.run(async () => {
      if (path !== this.file) await this.context.directory.remove(path).catch(ignoreFailure);
    });
  }
}
