/**
 * What becomes of an item whose command has ended, or which could not be begun: published, completed
 * without a result, tried again, failed, or replaced by what its input holds now.
 *
 * Order: staged files durable, with those of other items -> commit, which holds the sealed result -> published ->
 * children added -> filed with many others (filing.ts). A large result stands in the stage instead. An item
 * without output is completed at once.
 */
import { FlockstepError, boundedText, isFlockstepError } from '../errors.ts';
import { contentDigest } from '../protocol/content.ts';
import { REPLACED } from '../protocol/lease.ts';
import type { NewItem } from '../protocol/ledger-requests.ts';
import { buildResult } from '../protocol/result.ts';
import type { FoundInput, MissingContent, OutputFile } from '../ports/corpus.ts';
import type { CommandResult, Settlement } from '../ports/workers.ts';
import {
  STOPPED,
  attemptOf,
  failureOf,
  findingOf,
  noResult,
  saidBy,
  type WorkCounters,
} from './attempt.ts';
import type { Company } from './company.ts';
import type { Filing } from './filing.ts';
import { newItemOf } from './input-import.ts';
import type { AttemptResult, Lease, Moved } from './ledger.ts';
import type { Shown } from './shown.ts';
import type { WorkContext } from './work-context.ts';

/** A larger result would make the ledger long for all who read it. */
const HELD_BYTES_MAX = 16 * 1024;

interface Parts {
  readonly filing: Filing;
  readonly shown: Shown;
  /** Of staged files that are to be synced. */
  readonly staged: Company;
  readonly counters: WorkCounters;
  /** Each attempt has an {out} directory. */
  readonly needsOut: boolean;
  readonly isDraining: () => boolean;
  readonly release: (leases: readonly Lease[]) => Promise<void>;
}

export class Finishing {
  private readonly context: WorkContext;
  private readonly parts: Parts;

  constructor(context: WorkContext, parts: Parts) {
    this.context = context;
    this.parts = parts;
  }

  private async add(items: readonly NewItem[]): Promise<number> {
    return items.length === 0 ? 0 : (await this.context.ledger.add(items)).added;
  }

  /** This host does not see the input: another one may. */
  async miss(lease: Lease, { missing: reason, isOfOthers }: MissingContent): Promise<void> {
    const moved = await this.context.ledger.miss(lease, reason, isOfOthers);
    if (moved.ok && moved.phase === 'failed') await this.failed(lease, reason);
    else if (!moved.ok) this.parts.counters.staleRefused += 1;
  }

  /**
   * Under its name stands another content here, which is an item of its own. Other hosts may still see this
   * one, and not that: it is withdrawn when no member sees it, else two hosts could drop both.
   */
  async replace(lease: Lease, changed: FoundInput): Promise<void> {
    const { ledger, corpus } = this.context;
    const { parameters } = lease;
    const place = parameters === undefined ? {} : { parameters };
    const added = await this.add([newItemOf({ ...place, ...changed })]);
    this.parts.counters.imported += added;
    const moved = await ledger.miss(lease, REPLACED);
    if (!moved.ok) this.parts.counters.staleRefused += 1;
    else if (moved.phase === 'withdrawn') await corpus.supersede?.(lease.item, lease.token);
  }

  async finish(lease: Lease, result: CommandResult): Promise<void> {
    const { corpus, options } = this.context;
    if (result.released === true) return this.giveBack(lease, result);
    const reason = failureOf(result, options, this.parts.isDraining());
    if (reason !== null) {
      if (reason !== STOPPED) await this.checkRoom(lease, reason, result);
      await this.fail(lease, reason, { final: false, result });
      return;
    }
    this.context.ledger.claims.hasSucceeded();
    let files: OutputFile[] = [];
    if (this.parts.needsOut) {
      const inventory = await corpus.inventory(lease.item, lease.token);
      if ('refused' in inventory) {
        await this.fail(lease, inventory.refused, { final: false, result });
        return;
      }
      files = inventory.files;
    }
    const leftSomething = files.length > 0 || result.stdout.bytes > 0;
    const isPublished = leftSomething || findingOf(result, options) !== null;
    const isFiled = isPublished && (await this.publish(lease, result, files));
    if (!isPublished) await this.complete(lease, result);
    if (!isFiled && this.hasStage(result)) await corpus.discard(lease.item, lease.token);
  }

  /** Of a command that has ended: its {out} directory, or long output. */
  private hasStage(result?: CommandResult): boolean {
    return this.parts.needsOut || hasSpool(result);
  }

  /** A command that found no room has not failed: its item waits until there is some. */
  private async checkRoom(lease: Lease, reason: string, result: CommandResult): Promise<void> {
    const { corpus } = this.context;
    const full = await corpus.lacksRoom();
    if (full === '') return;
    await this.parts.release([lease]);
    if (this.hasStage(result)) await corpus.discard(lease.item, lease.token);
    const on = `the command on ${lease.name ?? lease.item}`;
    throw new FlockstepError('E_NO_SPACE', `${on} failed (${reason}) and ${full}`);
  }

  /** Given back, or ended by ourselves: its item waits for whoever takes it next. */
  private async giveBack(lease: Lease, result?: CommandResult): Promise<void> {
    await this.parts.release([lease]);
    this.settle(lease, 'released');
    if (this.hasStage(result)) await this.context.corpus.discard(lease.item, lease.token);
  }

  private settle(lease: Lease, settlement: Settlement): void {
    this.context.pool.settled?.(lease, settlement);
  }

  private async complete(lease: Lease, result: CommandResult): Promise<void> {
    await this.context.permit();
    const moved = await this.context.ledger.complete(lease, this.attemptOf(lease, result));
    if (moved.ok) await this.context.corpus.supersede?.(lease.item, lease.token);
    this.account(lease, moved);
  }

  private attemptOf(lease: Lease, result: CommandResult): AttemptResult {
    const { host = '', options, pool } = this.context;
    // A pool may have several places for a worker.
    const worker = ((result.worker - 1) % pool.size) + 1;
    return attemptOf({ ...result, worker }, lease, { host, finding: findingOf(result, options) });
  }

  /** Its record, with what a worker has put beside it. */
  private async recordOf(
    lease: Lease,
    result: CommandResult,
    about: { readonly files: readonly OutputFile[]; readonly reason?: string },
  ): Promise<{ readonly record: Uint8Array; readonly attempt: AttemptResult }> {
    const { corpus, epoch } = this.context;
    const streams = hasSpool(result) ? await corpus.spooled?.(lease.item, lease.token) : undefined;
    const attempt = this.attemptOf(lease, result);
    const kept = streams === undefined ? {} : { streams };
    return { record: buildResult({ epoch, lease, result, attempt, ...kept, ...about }), attempt };
  }

  /** False when it came to nothing: its stage serves nobody any more. */
  private async publish(
    lease: Lease,
    result: CommandResult,
    files: OutputFile[],
  ): Promise<boolean> {
    const { corpus, ledger } = this.context;
    const { item, token } = lease;
    const { record, attempt } = await this.recordOf(lease, result, { files });
    const isHeld = record.length <= HELD_BYTES_MAX;
    const hasStage = this.hasStage(result) || !isHeld;
    if (files.length > 0 || hasSpool(result) || !isHeld) await this.parts.staged.wait();
    try {
      if (hasStage) await corpus.seal(item, token, files, record, isHeld);
    } catch (error) {
      // What a command does to its own files is no failure of this master.
      if (!isFlockstepError(error) || error.details['isOfCommand'] !== true) throw error;
      await this.fail(lease, error.message, { final: false, result });
      return false;
    }
    const digest = contentDigest(record);
    await this.context.permit();
    const about = isHeld ? { sealed: textOf(record) } : { result: attempt };
    const decision = await ledger.beginCommit(lease, digest, about);
    if (!decision.ok) {
      this.account(lease, decision);
      if (hasStage) await corpus.discard(item, token);
      return false;
    }
    await this.context.permit();
    const visible = await corpus.publish(item, token, digest, isHeld ? record : undefined);
    if (visible === 'missing')
      throw new FlockstepError('E_CONTROL', `item ${item}: its sealed result disappeared`);
    await this.adopt(item, files);
    this.parts.filing.add(lease, hasStage);
    this.account(lease, visible === 'duplicate' ? { ok: false, refusal: 'duplicate' } : decision);
    return true;
  }

  /** With --feedback the files of a result become items, once per content. */
  async adopt(parent: string, files: readonly OutputFile[]): Promise<void> {
    if (!this.context.options.feedback) return;
    const added = await this.add(
      files.map((file) => ({
        item: file.sha256,
        name: file.name,
        bytes: file.bytes,
        parent,
        adopted: true,
      })),
    );
    this.parts.counters.adopted += added;
  }

  private account(lease: Lease, moved: Pick<Moved, 'ok'> & { readonly refusal?: string }): void {
    const refusal = moved.refusal === 'duplicate' ? 'duplicate' : 'stale';
    if (moved.ok) this.parts.counters.published += 1;
    else if (refusal === 'duplicate') this.parts.counters.duplicatesRefused += 1;
    else this.parts.counters.staleRefused += 1;
    this.settle(lease, moved.ok ? 'published' : refusal);
  }

  async fail(
    lease: Lease,
    reason: string,
    { final, result }: { final: boolean; result?: CommandResult },
  ): Promise<void> {
    const { ledger, corpus, emit } = this.context;
    // A command that we ended ourselves has not failed: its item waits for the next run.
    if (this.parts.isDraining() && reason === STOPPED) return this.giveBack(lease, result);
    const attempt =
      result === undefined ? {} : { result: this.attemptOf(lease, result), said: saidBy(result) };
    const moved = await ledger.fail(lease, boundedText(reason), { final, ...attempt });
    const isFinal = moved.ok && moved.phase === 'failed';
    if (isFinal) await this.failed(lease, reason, result);
    else if (!moved.ok) this.parts.counters.staleRefused += 1;
    else emit({ kind: 'attempt-failed', ...lease, reason, final: false });
    if (!isFinal) this.settle(lease, moved.ok ? 'retried' : 'stale');
    if (this.hasStage(result)) await corpus.discard(lease.item, lease.token);
  }

  /** Each time that it ran alone its master died: it is not run again. */
  async giveUp(lease: Lease, losses: number, worker: number): Promise<void> {
    const reason = `its master died ${losses} time${losses === 1 ? '' : 's'}`;
    const moved = await this.context.ledger.fail(lease, reason, { final: true });
    if (!moved.ok) {
      this.parts.counters.staleRefused += 1;
      return;
    }
    await this.failed(lease, reason);
    await this.publishFailure(lease, reason, noResult(lease, worker));
  }

  private async failed(lease: Lease, reason: string, result?: CommandResult): Promise<void> {
    await this.context.corpus.supersede?.(lease.item, lease.token);
    if (result !== undefined && result.stdout.bytes + result.stderr.bytes > 0)
      await this.publishFailure(lease, reason, result);
    this.parts.counters.failed += 1;
    this.parts.shown.hasFailed(lease, reason, result === undefined ? '' : saidBy(result));
    this.context.emit({ kind: 'attempt-failed', ...lease, reason, final: true });
    this.settle(lease, 'failed');
  }

  /** For people: what the last attempt said, where they look for results. */
  private async publishFailure(lease: Lease, reason: string, result: CommandResult): Promise<void> {
    const { corpus } = this.context;
    const { item, token } = lease;
    if (corpus.publishFailure === undefined) return;
    const about = { files: [], reason: boundedText(reason) };
    const { record } = await this.recordOf(lease, result, about);
    await corpus.publishFailure(item, token, record);
  }
}

const hasSpool = (result?: CommandResult): boolean =>
  (result?.spooled?.stdout ?? result?.spooled?.stderr ?? null) !== null;

/** As the ledger holds it: without its newline. */
const textOf = (record: Uint8Array): string =>
  Buffer.from(record.buffer, record.byteOffset, record.byteLength - 1).toString('utf8');
