/**
 * Stores a Python executor's calls and cancellations as requests in the job. Any that arrive while
 * a request is being written are batched into the next one.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ShardState } from '../../runner/ledger/rules/ledger.ts';
import { finishedItemOf, type NewItem } from '../../runner/ledger/rules/requests.ts';
import type { Appended, WritingPorts } from '../../runner/steering/log.ts';
import { storeAdd, storeCancel } from '../../runner/steering/store.ts';
import { ReusedCalls } from './reused-calls.ts';
import type { Runner, RunnerEvents } from './runner.ts';
import { layout } from '../../base/records/layout.ts';
import { createMark } from '../../base/async/marks.ts';

/**
 * Keeps a request within its size limit, even if every call has arguments of the maximum length.
 */
const ITEMS_PER_REQUEST = 10_000;

/** Removes and returns the oldest entries of the queue, as many as fit in one request. */
const takeFrom = <T>(queue: Map<string, T>): T[] => {
  const taken: T[] = [];
  for (const [key, value] of queue) {
    queue.delete(key);
    if (taken.push(value) === ITEMS_PER_REQUEST) break;
  }
  return taken;
};

export interface RequestEvents extends RunnerEvents {
  /** Awaited before these items are added. */
  readonly beforeRun: (items: readonly string[]) => Promise<void>;
  readonly onAdded: (items: readonly NewItem[], position: number) => void;
  readonly states: () => readonly ShardState[];
}

/** The job and selection that a request addresses. */
type Target = NonNullable<Awaited<ReturnType<Runner['open']>>>;

export class CallRequests {
  /** True while requests are being stored, or the masters are being notified of them. */
  isBusy = false;
  /**
   * Calls that reuse a stored result are batched until `flushReused` is called. This is true from
   * then until the batch has been stored and the masters notified.
   */
  isFlushingReused = false;
  private readonly ports: WritingPorts;
  private readonly runner: Runner;
  private readonly events: RequestEvents;
  private readonly toRun = new Map<string, NewItem>();
  private readonly toSelect: NewItem[] = [];
  private readonly toCancel: string[] = [];
  /** The paths of the markers that `markVersionReused` has queued, and that do not exist yet. */
  private readonly toMark = new Set<string>();
  /** Every path that has been queued in `toMark`, so that none is created twice. */
  private readonly marked = new Set<string>();
  private readonly reusedCalls: ReusedCalls;
  private isFlushDue = false;

  constructor(ports: WritingPorts, runner: Runner, events: RequestEvents) {
    this.ports = ports;
    this.runner = runner;
    this.events = events;
    this.reusedCalls = new ReusedCalls(events.states, () => this.flushReused());
  }

  run(item: NewItem): void {
    this.toRun.set(item.item, item);
    this.reusedCalls.noteSelected(item.item);
    this.startStoring();
  }

  /** Adds a finished item to this run's selection, without rerunning it. */
  select(item: NewItem): void {
    this.toSelect.push(item);
    this.reusedCalls.noteSelected(item.item);
    this.startStoring();
  }

  /**
   * Adds a done item, whose stored result the script reuses, to this run's selection. In a large
   * job, such items are batched into one compact request, which `flushReused` stores.
   */
  reuse(item: string, name: string): void {
    if (!this.reusedCalls.tryAdd(item)) this.select(finishedItemOf(item, name));
  }

  flushReused(): void {
    if (this.reusedCalls.isEmpty) return;
    this.isFlushDue = true;
    this.isFlushingReused = true;
    this.startStoring();
  }

  /**
   * Marks the results of an older code version as in use again, so that `gc --replaced` does not
   * remove them.
   */
  markVersionReused(epoch: string, version: string): void {
    const path = layout.reusedVersion(epoch, version);
    if (this.marked.has(path)) return;
    this.marked.add(path);
    this.toMark.add(path);
    this.startStoring();
  }

  /**
   * Cancels a call. If its request has not been stored yet, removing it from the local queue is
   * enough, unless an earlier program also added the item (`isInJob`).
   */
  cancel(item: string, isInJob: boolean): void {
    if (!this.toRun.delete(item) || isInJob) this.toCancel.push(item);
    this.startStoring();
  }

  /** Starts storing the queued requests, unless that is already in progress. */
  private startStoring(): void {
    if (this.isBusy) return;
    this.isBusy = true;
    this.storeAll().then(this.events.onNews, this.events.onFailure);
  }

  private async storeReusedCalls(target: Target): Promise<void> {
    this.isFlushDue = false;
    for (const kept of this.reusedCalls.take()) {
      const options = { ...target, retryFailed: false, kept };
      const { record } = await storeAdd(this.ports, target.epoch, [], options);
      await this.runner.announce(record, false);
    }
    this.isFlushingReused = this.isFlushDue;
    this.events.onNews();
  }

  private async storeAll(): Promise<void> {
    const { ports, runner, toRun, toSelect, toCancel } = this;
    await nextTurn();
    while (
      toRun.size + toSelect.length + toCancel.length + this.toMark.size > 0 ||
      this.isFlushDue
    ) {
      const target = await runner.open(toRun.size + toCancel.length > 0);
      for (const path of this.toMark) {
        await createMark(ports.directory, path);
        this.toMark.delete(path);
      }
      if (target === null) break;
      const { epoch } = target;
      let last: Appended | null = null;
      if (toCancel.length > 0)
        last = await storeCancel(ports, epoch, toCancel.splice(0, ITEMS_PER_REQUEST));
      const items = takeFrom(toRun);
      if (items.length > 0) await this.events.beforeRun(items.map(({ item }) => item));
      if (items.length > 0) {
        last = await storeAdd(ports, epoch, items, { ...target, retryFailed: true });
        this.events.onAdded(items, last.record.position);
      }
      const ended = toSelect.splice(0, ITEMS_PER_REQUEST);
      if (ended.length > 0)
        last = await storeAdd(ports, epoch, ended, { ...target, retryFailed: false });
      if (last !== null) await runner.announce(last.record, items.length > 0);
      if (this.isFlushDue) await this.storeReusedCalls(target);
    }
    this.isBusy = false;
  }
}
