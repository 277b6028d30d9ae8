/**
 * Tracks each call of a Python program from its submission until its outcome is delivered. Such a
 * call is "open".
 */
import { shardOf, type ShardState } from '../../runner/ledger/rules/ledger.ts';
import type { NewItem } from '../../runner/ledger/rules/requests.ts';
import {
  type EndedItem,
  type ItemChange,
  isFinishedState,
} from '../../runner/ledger/shard/follower.ts';
import {
  ARGUMENTS_PARAMETER,
  callKeyOf,
  FUNCTION_PARAMETER,
  generationIn,
  identityIn,
} from '../../base/records/items/python-call.ts';
import { ITEM_NUMBER } from '../../base/records/items/values.ts';
import type { Channel } from './channel.ts';
import type { ExecutorCall } from './call.ts';
import { CallHistory, isStale, type CallChoice } from './history.ts';
import type { ExecutorConfiguration } from './configuration.ts';
import { CheckWriter } from './check-writer.ts';
import type { EditedOutputs } from './edited-outputs.ts';
import { Outcomes, withoutDoubt, type ExecutorOutcome } from './outcomes.ts';
import { NamedCalls } from './named-calls.ts';
import { WrittenPaths } from './written-paths.ts';
import type { CallRequests } from './requests.ts';
import { CALLS_AT_ONCE, PythonFiles } from '../../jobs/reader/states/python-files.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { invariant } from '../../base/errors/assert.ts';
import type { ResultRecords } from '../../jobs/store/records.ts';
import { searchFinishedItems } from '../../runner/ledger/finished-items.ts';
import type { CompletionRecord } from '../../runner/ledger/completions.ts';
import type { ItemState } from '../../base/records/items/item.ts';
import { hasResult } from '../../runner/ledger/rules/selection.ts';
import { attemptIn } from '../../base/records/result.ts';

/**
 * How long to wait for a finished call's result record to become visible on this host, before
 * assuming that it was deleted. This exceeds the time for which an NFS client caches a directory.
 */
const RECORD_VISIBILITY_TIMEOUT_MS = 65_000;

interface OpenCall extends Pick<CallChoice, 'item' | 'failedToken'> {
  readonly call: ExecutorCall;
  /** The name shown to the user. Repeated names are numbered, as in "name (2)". */
  readonly name: string;
  /** The position, in the job's request log, of the request that added the call. */
  position?: number;
  isRunning?: true;
  /** Whether an earlier program submitted the item, so that it may have begun before this one. */
  isInherited?: boolean;
  /** Set if the call has a stored outcome, and this option keeps it from running again. */
  readonly withheldBy?: ExecutorOutcome['withheldBy'];
  /** False if `only=` excludes the call. */
  readonly isSelected: boolean;
}

/** A submitted call, before it is known whether it runs. */
export interface NamedCall extends Pick<OpenCall, 'call' | 'name'> {
  /** False if `only=` does not name the call. */
  readonly isNamed: boolean;
}

interface EndedCall extends OpenCall {
  readonly ended: EndedItem;
  /** When the call was first seen to be finished, by `performance.now()`. */
  readonly sinceMs: number;
}

interface StoredJob {
  readonly states: () => readonly ShardState[];
  /** The number of the last run's selection. */
  readonly selection: number;
  readonly edited: EditedOutputs;
}

/** Increments the count of `key`, and returns the new count. */
const incrementCount = (counts: Map<string, number>, key: string): number => {
  const times = (counts.get(key) ?? 0) + 1;
  counts.set(key, times);
  return times;
};

const itemOf = ({ call, item, name }: OpenCall): NewItem => ({
  item,
  name,
  bytes: call.arguments.length,
  parent: null,
  adopted: false,
  parameters: [
    { name: ITEM_NUMBER, value: String(call.id + 1) },
    { name: FUNCTION_PARAMETER, value: call.function },
    { name: ARGUMENTS_PARAMETER, value: call.arguments },
  ],
});

const doneItem = (epoch: string, item: string, state: ItemState): EndedItem => ({
  kind: 'ended',
  epoch,
  item,
  token: state.grants,
  status: 'done',
  isCurrent: true,
  state,
  ending: undefined,
});

/**
 * Yields the finished items of a shard, using only its current state.
 *
 * That state lacks each item's completion record (`ending`), which has details such as the exit
 * status and host. Finding those records in the ledger would mean reading every transaction, and
 * only failed items need them. They are therefore loaded on first access: from the item's result
 * file if possible, and otherwise by searching the ledger.
 */
function* finishedItemsIn(
  shard: ShardState,
  directory: SharedDirectory,
  records: Pick<ResultRecords, 'ofAttempt'>,
): Generator<EndedItem> {
  let searched: Map<string, CompletionRecord> | undefined;
  const completionOf = ({ epoch, item, token, state }: EndedItem): CompletionRecord | undefined => {
    if (state.cancelled === true) return undefined;
    const record = records.ofAttempt({ epoch, item, token }, 'failed');
    if (record !== null) return { item, token, reason: state.reason, result: attemptIn(record) };
    searched ??= new Map(
      Array.from(searchFinishedItems(directory, shard, { mentioning: [] }), ({ ending }) => [
        `${ending.item} ${ending.token}`,
        ending,
      ]),
    );
    return searched.get(`${item} ${token}`);
  };
  for (const [item, state] of shard.items.started()) {
    if (!isFinishedState(state)) continue;
    const ended = doneItem(shard.epoch, item, state);
    let read: Pick<EndedItem, 'ending'> | undefined;
    yield state.phase === 'failed'
      ? {
          ...ended,
          status: 'failed',
          get ending() {
            return (read ??= { ending: completionOf(ended) }).ending;
          },
        }
      : ended;
  }
}

export class OpenCalls {
  private readonly states: () => readonly ShardState[];
  private readonly channel: Channel;
  private readonly requests: CallRequests;
  private readonly files: PythonFiles;
  private readonly outcomes: Outcomes;
  private readonly history: CallHistory;
  private readonly nameCounts = new Map<string, number>();
  private readonly byId = new Map<number, OpenCall>();
  private readonly byItem = new Map<string, OpenCall>();
  /**
   * Unfinished calls that an earlier program submitted to batch jobs. Maps each call's identity, a
   * digest of its function name and arguments, to the key of its latest item.
   */
  private readonly inherited = new Map<string, string>();
  /** Finished calls whose records are not yet visible on this host. */
  private readonly undelivered: EndedCall[] = [];
  private readonly named: NamedCalls | null;
  private readonly touches: boolean;
  private readonly isRerunRequested: boolean;
  private readonly edited: EditedOutputs;
  /** The edited files, if a call that `readAhead` has prepared may overwrite one. */
  private editedFiles: ReadonlySet<string> = new Set();
  /** `only="*"`, with which `touch=True` accepts even a changed output of another call. */
  private readonly namesEverything: boolean;
  /** With `only=` or `touch=True`, the outputs of the selected calls that have ended so far. */
  readonly written = new WrittenPaths();
  readonly checks: CheckWriter;
  private acceptedCount = 0;
  /** The names of the calls that have no outcome, and that `only=` or `touch=` kept from running. */
  readonly withheld: string[] = [];

  constructor(
    { output, values, only, touches, isRerunRequested }: ExecutorConfiguration,
    channel: Channel,
    requests: CallRequests,
    { states, selection, edited }: StoredJob,
  ) {
    this.states = states;
    this.channel = channel;
    this.requests = requests;
    this.files = new PythonFiles(output, states, selection);
    this.outcomes = new Outcomes(output, this.files);
    this.named = only && new NamedCalls(only, states);
    this.touches = touches;
    this.isRerunRequested = isRerunRequested;
    this.edited = edited;
    this.checks = new CheckWriter(output, (item) => this.isInLedger(item));
    this.namesEverything = only?.includes('*') === true;
    this.history = new CallHistory(values, {
      acceptedVersion: (item) => this.outcomes.accepted.versionOf(item),
      has: (item) => this.inherited.get(identityIn(item)) === item || this.isInLedger(item),
      done: (item) => this.doneItemOf(item),
      read: (ended, call) => this.outcomes.ofStored(ended, call),
    });
  }

  get isEmpty(): boolean {
    return !this.awaitsJob && this.undelivered.length === 0;
  }

  /** Whether any call has yet to finish in the job. */
  get awaitsJob(): boolean {
    return this.byId.size > 0;
  }

  /** Records the unfinished items that an earlier program submitted to batch jobs. */
  inherit(items: readonly string[]): void {
    for (const item of items) this.inherited.set(identityIn(item), item);
  }

  /**
   * Loads the items that have already finished. Call this after the ledger is first read, because
   * `note` is only called for later changes.
   */
  loadFinished(directory: SharedDirectory): void {
    for (const shard of this.states()) {
      for (const ended of finishedItemsIn(shard, directory, this.outcomes)) this.note(ended);
      for (const [item, state] of shard.items.started())
        if (state.grants > 0 && !hasResult(state)) this.history.noteUnsuccessful(item);
    }
  }

  /**
   * Clears the cached metadata of the files that calls read or wrote, because the script or another
   * program may have changed them.
   */
  expireFiles(): void {
    this.files.expire();
  }

  /** Gives a call its name. Call this once for each, in the order of submission. */
  identify(call: ExecutorCall): NamedCall {
    const times = incrementCount(this.nameCounts, call.name);
    const name = times === 1 ? call.name : `${call.name} (${times})`;
    return { call, name, isNamed: this.named?.includes(call, name) ?? true };
  }

  /** Concurrently prefetches the stored outcomes that `add` will need for these calls. */
  async readAhead(calls: readonly NamedCall[]): Promise<void> {
    await this.outcomes.prefetchStored(this.reusableItemsOf(calls));
    const protectsEdits = !this.isRerunRequested && !this.touches;
    const needsSearch = protectsEdits && calls.some(({ call }) => this.mayRewriteFiles(call));
    this.editedFiles = needsSearch ? await this.edited.find() : new Set();
  }

  /**
   * Whether everything that `add` needs has been prefetched. This can be false after `readAhead`,
   * if an earlier program's call finished in the meantime.
   */
  canAdd(calls: readonly NamedCall[]): boolean {
    return this.reusableItemsOf(calls).every((ended) => this.outcomes.hasPrefetched(ended));
  }

  /** Returns a promise only if the call's result has to be accepted first. */
  add({ call, name, isNamed }: NamedCall): Promise<void> | void {
    const isDependent = !isNamed && !this.touches && this.isDependent(call);
    const isSelected = isNamed || isDependent;
    if (!call.isVariant)
      for (const item of this.history.otherVersionsOf(call)) this.checks.noteResult(item, 'code');
    const mayRun = isSelected && !this.touches;
    const chosen = mayRun ? this.history.choose(call) : this.history.chooseStored(call);
    const withheldBy = mayRun ? undefined : isNamed ? 'touch' : 'only';
    if (chosen === null) {
      this.withheld.push(name);
      return this.send({ call, name, withheldBy }, { line: '' });
    }
    const { kept, outcome, isOlder, replaces, ...choice } = chosen;
    const open: OpenCall = { call, name, isSelected, withheldBy, ...choice };
    if (replaces !== undefined) return this.replace(open, replaces);
    if (kept === undefined) return this.run(open);
    if (isOlder === true) this.requests.markVersionReused(kept.epoch, call.version);
    this.keep(open, kept);
    if (
      this.touches &&
      isNamed &&
      kept.status === 'done' &&
      outcome?.doubt !== undefined &&
      !this.missesCorrection(kept)
    ) {
      this.written.add(this.outcomes.outputsOf(outcome));
      const wasRerun = this.history.hasLaterAttempt(kept.item) || this.inherited.has(call.identity);
      return this.outcomes.accept(kept, call, outcome, wasRerun).then((accepted) => {
        if (accepted.doubt === undefined) this.acceptedCount += 1;
        this.send(open, accepted);
      });
    }
    if (outcome) this.send(open, outcome);
    else this.undelivered.push({ ...open, ended: kept, sinceMs: performance.now() });
  }

  /** Stores what `touch=True` has accepted, and resolves to the number of those results. */
  async storeAccepted(): Promise<number> {
    await this.outcomes.accepted.store((item) => this.isInLedger(item));
    return this.acceptedCount;
  }

  /** Throws E_USAGE if a value of `only=` has matched no call. */
  checkNames(): void {
    this.named?.checkAllMatched();
  }

  /** Records the position, in the job's request log, of the request that added these items. */
  noteAdded(items: readonly NewItem[], position: number): void {
    for (const open of items.flatMap(({ item }) => this.byItem.get(item) ?? []))
      open.position = position;
  }

  cancel(ids: readonly number[]): void {
    for (const open of ids.flatMap((id) => this.byId.get(id) ?? [])) {
      this.forget(open);
      this.requests.cancel(open.item, this.inherited.get(identityIn(open.item)) === open.item);
    }
  }

  /**
   * Applies a change from the ledger. If it finishes an open call, queues that call for delivery.
   */
  note(change: ItemChange): void {
    const identity = identityIn(change.item);
    if (change.kind === 'ended' && this.inherited.get(identity) === change.item)
      this.inherited.delete(identity);
    const open = this.byItem.get(change.item);
    if (open === undefined) return this.history.note(change);
    if (change.kind !== 'ended') return;
    // Ignore a failure or cancellation from before this call was submitted. The request that adds
    // the call resets its item, but the ledger shows the old outcome until a master has applied
    // that request.
    const { cancelled = false, request = 0 } = change.state;
    if (cancelled ? request < (open.position ?? Infinity) : change.token === open.failedToken)
      return;
    this.forget(open);
    this.undelivered.push({ ...open, ended: change, sinceMs: performance.now() });
  }

  /**
   * Notifies the program of calls that have started. The ledger shows only leases, and a master may
   * lease more items than it can run at once. It starts them in order, so its first `workers`
   * leases are assumed to be running.
   */
  reportRunningCalls(workers: number): void {
    const leasedCalls = this.states().flatMap(({ leased, items }) =>
      [...leased].flatMap((item) => {
        const open = this.byItem.get(item);
        return open === undefined ? [] : [{ open, owner: items.get(item)?.owner ?? '' }];
      }),
    );
    const counts = new Map<string, number>();
    for (const { open, owner } of leasedCalls.toSorted((a, b) => a.open.call.id - b.open.call.id)) {
      if (incrementCount(counts, owner) > workers || open.isRunning === true) continue;
      open.isRunning = true;
      this.channel.send({ type: 'running', id: open.call.id });
    }
  }

  async deliverEnded(): Promise<void> {
    const waiting = this.undelivered.splice(0);
    for (let at = 0; at < waiting.length; at += CALLS_AT_ONCE) {
      const calls = waiting.slice(at, at + CALLS_AT_ONCE);
      const outcomes = await this.outcomes.readNew(calls);
      for (const [index, call] of calls.entries()) this.deliver(call, outcomes[index] ?? null);
    }
  }

  private reusableItemsOf(calls: readonly NamedCall[]): EndedItem[] {
    const { history, touches } = this;
    return calls.flatMap(({ call, isNamed }) => {
      const stored = isNamed && !touches ? undefined : history.storedItemOf(call);
      return stored ?? history.predictReusedItem(call) ?? [];
    });
  }

  /** Whether the call has written files, and its result is stale. */
  private mayRewriteFiles(call: ExecutorCall): boolean {
    const { history, outcomes } = this;
    const stored = history.predictReusedItem(call);
    if (stored === undefined || !outcomes.hasPrefetched(stored)) return false;
    const hasOutputs = outcomes.storedOutputsOf(stored).length > 0;
    return hasOutputs && isStale(outcomes.previewStored(stored, call));
  }

  /** Runs a call whose result is stale, unless that would overwrite the user's edit unasked. */
  private replace(open: OpenCall, { ended, outcome }: NonNullable<CallChoice['replaces']>): void {
    const { identity, isVariant } = open.call;
    if (!isVariant) this.checks.noteResult(ended.item, outcome?.doubt);
    // What an unfinished rerun has left cannot be told from an edit, so it only gets a backup.
    const wasRerun = this.history.hasUnsuccessfulRerun(ended.item) || this.inherited.has(identity);
    const outputs = this.outcomes.storedOutputsOf(ended);
    const editedOutput = outputs.find((path) => this.editedFiles.has(path));
    if (editedOutput !== undefined && !wasRerun) {
      const refused = { ...open, item: ended.item };
      this.keep(refused, ended);
      return this.send(refused, { line: '', ...outcome, editedOutput });
    }
    if (!this.isRerunRequested && !isVariant && outcome?.doubt !== undefined) {
      const { doubt, file, functions } = outcome;
      this.channel.send({
        type: 'rerun',
        doubt,
        ...(file && { file }),
        ...(functions && { functions }),
      });
    }
    this.run(open);
  }

  /** Adds a finished item to this run's selection. */
  private keep(open: OpenCall, { state }: EndedItem): void {
    if (state.phase === 'done') this.requests.reuse(open.item, open.name);
    else this.requests.select(itemOf(open));
  }

  /**
   * Whether a call depends on a selected one: it reads a file of such a call, or it has new arguments
   * and the script has read such a result.
   */
  private isDependent(call: ExecutorCall): boolean {
    const stored = this.history.storedItemOf(call);
    if (stored === undefined) return call.followsSelected === true;
    return this.outcomes.inputsOf(stored, 'all').some((path) => this.written.affects(path));
  }

  /** Whether accepting the result would hide a change in the output of a selected call. */
  private missesCorrection(stored: EndedItem): boolean {
    const changed = this.namesEverything ? [] : this.outcomes.inputsOf(stored, 'changed');
    return changed.some((path) => this.written.affects(path));
  }

  private forget({ call, item }: OpenCall): void {
    this.byId.delete(call.id);
    this.byItem.delete(item);
  }

  private run(open: OpenCall): void {
    const older = this.inherited.get(identityIn(open.item));
    open.isInherited = older === open.item;
    if (older !== undefined && !open.isInherited) this.requests.cancel(older, true);
    this.byId.set(open.call.id, open);
    this.byItem.set(open.item, open);
    this.requests.run(itemOf(open));
  }

  private shardOf(item: string): ShardState | undefined {
    const states = this.states();
    return states[shardOf(item, states.length)];
  }

  private isInLedger(item: string): boolean {
    return this.shardOf(item)?.items.has(item) === true;
  }

  private doneItemOf(item: string): EndedItem {
    const shard = this.shardOf(item);
    const state = shard?.items.get(item);
    invariant(shard !== undefined && state !== undefined, 'the ledger has an item that has ended');
    return doneItem(shard.epoch, item, state);
  }

  /**
   * Sends a finished call's outcome to the program. If `outcome` is null, the record is not yet
   * visible, so the call is queued again until RECORD_VISIBILITY_TIMEOUT_MS has passed.
   */
  private deliver(open: EndedCall, outcome: ExecutorOutcome | null): void {
    const { call, name, item, isSelected, sinceMs } = open;
    if (outcome === null && performance.now() - sinceMs < RECORD_VISIBILITY_TIMEOUT_MS)
      return void this.undelivered.push(open);
    if (outcome?.doubt === undefined || open.withheldBy !== undefined)
      return this.send(open, outcome ?? { line: '' });
    // A call that has just run saw its files as they were then, like any function call. A later
    // change to them concerns only the next run.
    if (outcome.doubt !== 'argv' && open.isInherited !== true)
      return this.send(open, outcome.doubt === 'code' ? outcome : withoutDoubt(outcome));
    // The item was added by an earlier script, and ran with that script's command-line arguments or
    // with the files of that time. Run the call again as a new item.
    const next = callKeyOf(call.identity, call.version, generationIn(item) + 1);
    this.run({ call, name, isSelected, item: next });
  }

  private send(
    {
      call,
      name,
      item,
      isSelected,
      withheldBy,
    }: Pick<OpenCall, 'call' | 'name'> & Partial<OpenCall>,
    outcome: ExecutorOutcome,
  ): void {
    if (item !== undefined && !outcome.failure) this.checks.noteResult(item, outcome.doubt);
    const isFollowed = isSelected === true && (this.named !== null || this.touches);
    if (isFollowed) this.written.add(this.outcomes.outputsOf(outcome));
    const marked = isFollowed && !this.touches && { isSelected };
    const withheld = withheldBy && { withheldBy };
    this.channel.send({ type: 'ended', id: call.id, name, ...marked, ...withheld, ...outcome });
  }
}
