/**
 * Manages a shard's snapshot files: writes them, loads the newest valid one, and retires (removes)
 * the segments that they cover. A segment is a directory of transactions. For example, with
 * snapshot-1200.jsonl and snapshot-2400.jsonl:
 *
 * - `<shard>/1-…/` (transactions 1 to 1200) is retired, because both snapshots cover it.
 * - `<shard>/1201-…/` (1201 to 2400) is retained in case snapshot 2400 is damaged.
 * - `<shard>/2401-…/` is the current segment.
 *
 * A segment is durably renamed before any file in it is removed, and its name is never reused. So
 * no writer can create a transaction number a second time, however stale its state is.
 *
 * Snapshots are best effort: only the length of the log depends on them.
 */
import { pacer } from '../../../base/async/pacer.ts';
import { damagedRecord, listEvenIfNew } from '../../../base/async/record-reader.ts';
import { FlockstepError, isFlockstepError } from '../../../base/errors/errors.ts';
import { capabilityMark } from '../../../base/records/capabilities.ts';
import { decodeRecordFault } from '../../../base/records/envelope.ts';
import { layout } from '../../../base/records/layout.ts';
import { type ShardState } from '../rules/ledger.ts';
import { segmentStart, snapshotNumber } from '../../../base/records/segment.ts';
import { SNAPSHOT_BYTES_MAX } from '../../../base/records/limits.ts';
import { decodeSnapshot, encodeSnapshot, type CapturedShard } from '../rules/snapshot.ts';
import { saveCompletions } from '../completions.ts';
import type { ReaderContext } from '../types.ts';
import { withRetry } from '../../../base/async/retry-policy.ts';
import { createMark, removeMark } from '../../../base/async/marks.ts';

/** Work on a large snapshot yields to timers at this interval. */
const SLICE_MS = 10;

/** The prefix that a segment's directory gets when it is renamed for removal. */
const RETIRED = 'retired-';

type Context = Pick<ReaderContext, 'ports' | 'epoch' | 'shards' | 'ended'>;

export class Snapshots {
  readonly #context: Context;
  readonly #shard: number;
  /** The reason why each damaged snapshot is unusable, by file name. */
  readonly #damaged = new Map<string, string>();

  constructor(context: Context, shard: number) {
    this.#context = context;
    this.#shard = shard;
  }

  /** Describes the damaged snapshots for a message; null if there are none. */
  get damage(): string | null {
    return (
      [...this.#damaged].map(([name, reason]) => `${name} is unusable too: ${reason}`).join('; ') ||
      null
    );
  }

  /** A fresh listing of the shard's directory; null if the directory is not visible. */
  async list(): Promise<string[] | null> {
    const { ports, epoch } = this.#context;
    const path = layout.shard(epoch, this.#shard);
    return withRetry(ports.directory, () => {
      const names = listEvenIfNew(ports.directory, path);
      // Some file system clients cache a failed lookup of a new shard's directory until its parent
      // is listed again.
      if (names === null) ports.directory.listFresh(layout.ledger(epoch));
      return names;
    });
  }

  /** The state in the newest valid snapshot beyond `number`; null if there is none. */
  async newest(number: number): Promise<ShardState | null> {
    const names = ((await this.list()) ?? [])
      .filter((name) => snapshotNumber(name) > number && !this.#damaged.has(name))
      .toSorted((a, b) => snapshotNumber(b) - snapshotNumber(a));
    for (const name of names) {
      const state = await this.#load(name);
      if (state !== null) return state;
    }
    return null;
  }

  async #load(name: string): Promise<ShardState | null> {
    const { ports, epoch, shards } = this.#context;
    const path = layout.snapshot(epoch, this.#shard, snapshotNumber(name));
    let reason: string;
    try {
      const read = () => ports.directory.readFresh(path, SNAPSHOT_BYTES_MAX);
      const bytes = await withRetry(ports.directory, read);
      // The file was removed or is not visible yet. A later listing finds it or a newer one.
      if (bytes === null) return null;
      const expected = { epoch, shard: this.#shard, shards };
      const restored = await this.inSlices(decodeSnapshot(bytes, expected));
      if (restored.ok && restored.header.number === snapshotNumber(name)) return restored.state;
      reason = restored.ok ? 'its sequence number does not match its file name' : restored.reason;
    } catch (error) {
      if (!isFlockstepError(error) || error.code !== 'E_RECORD') throw error;
      reason = error.message;
    }
    // A snapshot that needs an unknown format extension comes from a newer release. It is not
    // damaged, so do not fall back to an older one.
    if (decodeRecordFault(reason) === 'missing-capability')
      throw damagedRecord(ports.directory, path, reason);
    this.#damaged.set(name, reason);
    const fields = { path: ports.directory.hostPath(path), reason };
    ports.log.warn(
      fields,
      'loading the job from older ledger records, because this snapshot is damaged',
    );
    return null;
  }

  async write(captured: CapturedShard, incarnation: string): Promise<void> {
    const { ports, epoch } = this.#context;
    const path = layout.snapshot(epoch, this.#shard, captured.header.number);
    const bytes = await this.inSlices(encodeSnapshot(captured, incarnation));
    if (bytes.length > SNAPSHOT_BYTES_MAX)
      throw new FlockstepError(
        'E_BUDGET',
        `${ports.directory.hostPath(path)} would take ${Math.ceil(bytes.length / 2 ** 20)} MiB, ` +
          `but a snapshot is limited to ${SNAPSHOT_BYTES_MAX / 2 ** 20} MiB. ` +
          `For future jobs this large, set --shards higher than ${this.#context.shards}`,
      );
    for (const capability of captured.header.requires ?? [])
      await createMark(ports.directory, capabilityMark(capability));
    await ports.directory.createOnce(path, bytes, { maxBytes: SNAPSHOT_BYTES_MAX });
  }

  /** The last transaction that two snapshots cover, or 0. */
  async coveredTwice(): Promise<number> {
    const numbers = ((await this.list()) ?? []).map(snapshotNumber).filter((number) => number > 0);
    return numbers.toSorted((a, b) => b - a)[1] ?? 0;
  }

  /**
   * Retires all segments that end at or before `number`, and removes older snapshots. If it is
   * interrupted, any master can run it again.
   */
  async retire(number: number): Promise<void> {
    const { ports, epoch } = this.#context;
    const { directory } = ports;
    const shard = this.#shard;
    const yieldIfDue = this.pacer();
    for (const name of (await this.list()) ?? []) {
      const start = segmentStart(name);
      if (start === 0 || start > number) continue;
      const path = layout.segment(epoch, shard, name);
      // Save the records of finished attempts, which outlive the segment, before renaming it.
      if (await saveCompletions(directory, { epoch, shard, segment: name }, yieldIfDue))
        await directory.retire(path, layout.retiredSegment(epoch, shard, name));
      // The segment appears to be empty. Removing it is safe even if the listing was stale, because
      // the server refuses to remove a non-empty directory.
      else await removeMark(directory, path);
    }
    for (const name of (await this.list()) ?? []) {
      const snapshotAt = snapshotNumber(name);
      if (snapshotAt > 0 && snapshotAt < number)
        await directory.remove(layout.snapshot(epoch, shard, snapshotAt));
      const segment = name.startsWith(RETIRED) ? name.slice(RETIRED.length) : '';
      if (segmentStart(segment) === 0) continue;
      const path = layout.retiredSegment(epoch, shard, segment);
      for (const fileName of directory.listFresh(path) ?? []) {
        await directory.remove(`${path}/${fileName}`);
        await yieldIfDue();
        if (this.#context.ended() !== null) return;
      }
      await directory.removeDirectory(path);
    }
  }

  /**
   * Returns a function that yields to the event loop if `SLICE_MS` has passed since it last did so.
   */
  pacer(): () => Promise<void> {
    return pacer(this.#context.ports.clock, SLICE_MS);
  }

  /**
   * Runs a generator to completion, periodically yielding to the event loop. Throws if the ledger
   * stops or fails in the meantime.
   */
  async inSlices<T>(steps: Generator<void, T>): Promise<T> {
    const yieldIfDue = this.pacer();
    for (;;) {
      const step = steps.next();
      if (step.done === true) return step.value;
      await yieldIfDue();
      const ended = this.#context.ended();
      if (ended !== null) throw ended;
    }
  }
}
