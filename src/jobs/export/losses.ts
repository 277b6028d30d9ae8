/**
 * Detects results whose stored files are missing or damaged, so that --export and `results --print`
 * can skip and report them.
 */
import { join } from 'node:path';
import { freshStatusAsync } from '../../host/fs/file-stamp.ts';
import { findJob, type JobReader } from '../reader/open.ts';
import type { ExportTree } from './tree.ts';
import type { ItemResult } from '../reader/results/item-result.ts';
import { ContentIndex } from '../store/content-index.ts';
import { storedContentsOf, type StoredContent } from '../store/contents.ts';
import { verifyStoredFile, matchesRecordedStatus, type ContentFault } from '../store/damage.ts';
import { Losses, LOST_RECORD } from '../store/lost-results.ts';
import { remakeAdvice } from '../reader/states/suggested-commands.ts';
import type { Loss } from '../../base/ports/store.ts';
import type { ItemState } from '../../base/records/items/item.ts';
import { parseInlineResult, type Result } from '../../base/records/result.ts';
import { plural, printable } from '../../base/strings/words.ts';
import { ResultRecords } from '../store/records.ts';
import { shardOf } from '../../runner/ledger/rules/ledger.ts';
import type { ResultsDirs } from '../reader/locate.ts';
import { mapConcurrently } from '../../base/async/concurrency.ts';
import { lanesFor } from '../../host/fs/lanes.ts';
import { callsFor } from '../../host/fs/file-calls.ts';
import { SMALL_CONTENT_BYTES_MAX } from '../store/file-digests.ts';

const NAMES_SHOWN = 10;

/** Why a result cannot be used. An unreadable file may be intact, and a rerun would not replace it. */
type Obstacle = Loss | { readonly state: 'unreadable'; readonly reason: string };

type Source = ResultsDirs & { readonly epoch: string | null };

export class ExportLosses {
  /** The lost results found so far, each with its item's name. */
  readonly found: { readonly name: string; readonly loss: Obstacle }[] = [];
  private readonly source: Source;
  /** The destination of the export. Null if the results are only printed. */
  private readonly tree: ExportTree | null;
  private readonly losses: Losses;
  private readonly records: ResultRecords;
  /**
   * Whether any lost result belongs to a failed or non-current item. The final message then also
   * explains how to skip such items.
   */
  private hasSkippableLoss = false;
  /** Whether any lost result belongs to a current item, which a new run could recreate. */
  private hasCurrentLoss = false;
  private jobReader: Promise<JobReader | null> | undefined;

  constructor(source: Source, tree: ExportTree | null) {
    this.source = source;
    this.tree = tree;
    this.records = new ResultRecords(source.output);
    this.losses = new Losses(source.output);
  }

  async job(): Promise<JobReader | null> {
    const { dir, epoch } = this.source;
    return dir === null || epoch === null ? null : (this.jobReader ??= findJob(dir));
  }

  private async stateOf(job: JobReader, item: string): Promise<ItemState | undefined> {
    const { states, shards } = await job.ledger();
    const items = states[shardOf(item, shards)]?.items;
    return items?.retainedResult(item) ?? items?.get(item);
  }

  /**
   * Reads a result's record. A 'lost' record is added to `found`; an 'unread' record may be
   * readable on the next try.
   */
  async recordOf(result: ItemResult, records: ResultRecords): Promise<Result | 'lost' | 'unread'> {
    const found = await records.read(result);
    const isOtherAttempt =
      found?.epoch === this.source.epoch &&
      (result.startedAt ?? found.startedAt) !== found.startedAt;
    const record = found === null || isOtherAttempt ? await this.committedRecord(result) : found;
    if (record !== null) return record;
    if (!(await this.hasLostRecord(result))) return 'unread';
    this.note(result, LOST_RECORD);
    return 'lost';
  }

  /**
   * Reads a result's record from the ledger, which holds a copy of each small record until a master
   * publishes it in `results/`. Null if there is no copy for this attempt, or if the files that it
   * lists are not stored yet.
   */
  private async committedRecord({ item, status, startedAt }: ItemResult): Promise<Result | null> {
    const job = status === 'done' ? await this.job() : null;
    const sealed = job === null ? undefined : (await this.stateOf(job, item))?.sealed;
    const record = sealed === undefined ? null : parseInlineResult(sealed);
    return record?.startedAt === startedAt && this.records.isPublished(record) ? record : null;
  }

  /**
   * Returns the advice to append to "N results could not be read". Retrying helps only if a master
   * is alive to finish publishing them.
   */
  async adviceForUnread(action: 'export' | 'print' = 'export'): Promise<string> {
    const liveness = await (await this.job())?.members();
    return liveness?.members.some(({ alive }) => alive) === false
      ? ', and no master is alive: repeat the command that ran the job to finish saving the ' +
          `results, then ${action} them again`
      : '; try again';
  }

  /**
   * Whether a record that was not found is really lost. False if a run may be writing or replacing
   * it.
   */
  private async hasLostRecord({ item }: ItemResult): Promise<boolean> {
    const job = await this.job();
    if (job === null) return true;
    const { phase, grants: token = 0 } = (await this.stateOf(job, item)) ?? {};
    if (phase !== 'done') return phase === 'failed';
    return this.records.ofFinished({ epoch: job.view.epoch, item, token }) === null;
  }

  note({ name, item, status, current }: ItemResult, loss: Obstacle): void {
    if (status === 'failed' || !current) this.hasSkippableLoss = true;
    this.hasCurrentLoss ||= current && loss.state !== 'unreadable';
    this.found.push({ name: name ?? item, loss });
  }

  /**
   * Returns why the record's stored files are unusable, or null if they are intact. Each file is
   * verified by reading it, unless it will be hard-linked and its size and modification time match
   * the record.
   */
  async check(record: Result): Promise<Obstacle | null> {
    const { output } = this.source;
    const faults = await mapConcurrently(
      storedContentsOf(record, output),
      lanesFor(callsFor(output)),
      async (content) => {
        const problem = await this.findProblem(content);
        return problem && { ...content, ...problem };
      },
    );
    const lost = faults.find((each) => each !== null && each.kind !== 'unreadable');
    if (lost) return this.losses.explain(record, `${lost.label} ${lost.text}`);
    const unread = faults.find((each) => each !== null);
    if (!unread) return null;
    const path = join(output, unread.path);
    return {
      state: 'unreadable',
      reason: `${unread.label} ${unread.text}; check the permissions of ${path}`,
    };
  }

  /**
   * Whether the job still has the result's record and files. Unless `verifies` is set, the files are
   * not read. Nothing is added to `found`.
   */
  async isStored(result: ItemResult, verifies: boolean): Promise<boolean> {
    if (result.path === null) return true;
    const record = await this.records.read(result);
    if (record === null) return false;
    return (verifies ? await this.check(record) : this.losses.checkRecord(record)) === null;
  }

  private async findProblem(content: StoredContent): Promise<ContentFault | null> {
    const path = join(this.source.output, content.path);
    // A small file is never hard-linked, so it must be read in any case. Verify it at once, which
    // saves the stat call below. If that fails, this client may just have cached the file as
    // missing. The stat call clears that cache entry, so continue and verify the file again.
    const isSmall = (content.bytes ?? Infinity) <= SMALL_CONTENT_BYTES_MAX;
    if (isSmall && (await verifyStoredFile(path)) === null) return null;
    const status = await freshStatusAsync(path);
    const isLinked =
      status !== null &&
      matchesRecordedStatus(status, content) &&
      this.tree?.links(path, status, content) === true;
    return isLinked ? null : verifyStoredFile(path);
  }

  /**
   * Returns messages that list the lost results and explain how to recreate them. If a record was
   * lost, also discards the job's index of stored files. Otherwise the next run would trust that
   * index instead of reading the records, and would not notice the loss.
   */
  async conclude(verb: 'exported' | 'printed' = 'exported'): Promise<string[]> {
    const { found } = this;
    if (found.length === 0) return [];
    const job = await this.job();
    if (job !== null && found.some(({ loss }) => loss === LOST_RECORD))
      await new ContentIndex(job.directory, job.view.epoch).discard();
    const lines = found
      .map(({ name, loss }) =>
        printable(`the result of ${name} is ${loss.state} and was not ${verb}: ${loss.reason}`),
      )
      .toSorted();
    const more = lines.splice(NAMES_SHOWN).length;
    if (more > 0)
      lines.push(
        `${plural(more, 'more result')} could not be ${verb}; ` +
          '`flockstep results` shows the state of each result',
      );
    if (this.hasSkippableLoss)
      lines.push(
        `some results that could not be ${verb} belong to failed items or to items outside the ` +
          'latest selection; use --done and --current to skip those items',
      );
    if (!this.hasCurrentLoss) return lines;
    const state = found.some(({ loss }) => loss.state === 'freed') ? 'freed' : 'lost';
    const advice = remakeAdvice(job, 'the job', state);
    return [
      ...lines,
      `to remake the missing ${found.length === 1 ? 'result' : 'results'}, ${advice}`,
    ];
  }
}
