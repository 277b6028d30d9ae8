/**
 * Builds the input directory that `{}` refers to in a pipeline step, from the upstream results. It
 * is created in the attempt's private staging directory and removed with it. Nothing is synced,
 * because every attempt builds its own copy.
 */
import { basename, dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { removeGradually } from '../../host/fs/remove-gradually.ts';
import { isCoordination } from '../reader/locate.ts';
import { findJob } from '../reader/open.ts';
import { fitsBelow } from '../export/tree.ts';
import { ResultRecords } from '../store/records.ts';
import type { LayoutOutcome } from '../../base/ports/inputs.ts';
import { VISIBILITY_TIMEOUT_MS } from '../../base/records/timing.ts';
import type { Result } from '../../base/records/result.ts';
import { escapeRawBytes } from '../../base/strings/bytes.ts';
import { CutStreams } from './cut-streams.ts';
import { DamageCheck, FileHistories } from './damage.ts';
import { declaredOutputsOpener } from './declared-outputs.ts';
import { InputTree } from './input-tree.ts';
import { subdirectoryNamesOf, type ResultGroupMember, type References } from './items.ts';
import { readStepList, type StepStorage } from './lists.ts';
import { layoutOf, type LinkTargets } from './output.ts';
import { goneError, type EarlierJob, type ResolvedStep } from './step.ts';
import { FREED_BUT_NEEDED } from '../store/lost-results.ts';
import type { Loss } from '../../base/ports/store.ts';
import {
  requestFreedResults,
  hasStoredFiles,
  lossOf,
  readLinkTargets,
  withRemakeAdvice,
} from './earlier-files.ts';
import { mapConcurrently } from '../../base/async/concurrency.ts';
import { batchesOf } from '../../base/records/collections.ts';
import { SerialQueue } from '../../base/async/queues.ts';
import {
  writeUpstreamResults,
  Refusal,
  type InputDestination,
  type UpstreamPart,
  type ResolvedPart,
} from './input-files.ts';
import { NOT_RUN } from '../../base/records/items/failure-reasons.ts';

const POLL_INTERVAL_MS = 200;

/** Thrown when an item needs an upstream result whose files are gone. */
class LostInput extends Refusal {
  readonly job: EarlierJob;
  readonly loss: Loss;

  constructor(name: string, job: EarlierJob, loss: Loss) {
    super(name);
    this.job = job;
    this.loss = loss;
  }
}

/**
 * The input directory, or the reason why the item cannot run (`refusal`). The directory comes with
 * two checks to run after a command. Each returns a reason to fail the attempt, or null.
 *
 * - `findCutRead` detects whether the command read an upstream stdout that --max-output had
 *   truncated. It may be called repeatedly.
 * - `findDamage` does the same, and also detects modified upstream files. It removes the dummy file
 *   that stands in for truncated output, so the directory must not be used afterwards.
 */
type CreatedDirectory =
  | (Exclude<LayoutOutcome, { refusal: string }> & { readonly findCutRead: () => string | null })
  | { readonly refusal: string };

/**
 * Polls for a file that another host has already seen, and which should therefore become visible
 * here soon. `poll` returns null until then, and is told when it is called for the last time. On
 * timeout, throws a `Refusal` that names the file as `what`.
 */
export const awaitVisible = async <T>(
  what: string,
  poll: (isLast: boolean) => Promise<T | null> | T | null,
): Promise<T> => {
  for (let waitedMs = 0; waitedMs < VISIBILITY_TIMEOUT_MS; waitedMs += POLL_INTERVAL_MS) {
    const found = await poll(waitedMs + POLL_INTERVAL_MS >= VISIBILITY_TIMEOUT_MS);
    if (found !== null) return found;
    await sleep(POLL_INTERVAL_MS);
  }
  throw new Refusal(`${what} is missing or damaged`);
};

/**
 * Finds an attempt's result record. The usual locations are tried asynchronously first. The final
 * search is synchronous, and also finds a record that has moved or that this client has cached as
 * absent.
 */
const findRecord = async (
  records: ResultRecords,
  attempt: Parameters<ResultRecords['ofAttempt']>[0],
): Promise<Result | null> => {
  const [known] = await records.readFinished([attempt]);
  if (known) return known;
  records.expireTables();
  const [appended] = await records.readFinished([attempt]);
  return appended ?? records.ofAttempt(attempt);
};

/**
 * On a network file system, upstream results are processed in batches of this size: their records
 * are read concurrently, and then their files are written.
 */
const RESULTS_PER_BATCH = 128;

export class InputDirectories {
  private readonly step: Pick<ResolvedStep, 'from'>;
  private readonly storage: StepStorage;
  /** The name of each upstream job's subdirectory. Empty if there is only one job. */
  private readonly labels: readonly string[];
  private readonly records = new Map<EarlierJob, ResultRecords>();
  private readonly declaredIn = declaredOutputsOpener();
  private readonly histories = new FileHistories();

  constructor(step: Pick<ResolvedStep, 'from'>, storage: StepStorage) {
    this.step = step;
    this.storage = storage;
    this.labels = subdirectoryNamesOf(step);
  }

  /**
   * Builds an item's input directory at `path`, from the upstream results that `from` refers to.
   * Stops early, leaving the directory incomplete, once `shouldStop` returns true. Throws
   * E_EARLIER_GONE.
   */
  async create(
    path: string,
    from: References,
    shouldStop: () => boolean,
  ): Promise<CreatedDirectory> {
    await removeGradually(path);
    const target: InputDestination = {
      tree: new InputTree(dirname(path)),
      damage: new DamageCheck(this.histories),
      cut: new CutStreams(),
      largeCopies: new SerialQueue(),
      files: [],
      edited: [],
    };
    await target.tree.makeDirectory(basename(path));
    const written: UpstreamPart[] = [];
    try {
      const { tree } = target;
      const all = this.partsOf(await this.membersOf(from), basename(path));
      for (const batch of batchesOf(all, tree.calls.isQuick ? 1 : RESULTS_PER_BATCH)) {
        if (shouldStop()) break;
        const parts = await mapConcurrently(batch, tree.lanes, (part) =>
          this.resolve(part, tree.root),
        );
        await writeUpstreamResults(parts, target, shouldStop);
        written.push(...batch);
        target.edited.push(...parts.flatMap(({ edited }) => edited));
      }
      if (shouldStop()) return { refusal: 'the command was not started' };
    } catch (error) {
      target.cut.end();
      if (error instanceof Refusal) return { refusal: NOT_RUN + (await this.explain(error, from)) };
      throw error;
    }
    const findDamage = async (): Promise<string | null> => {
      const cut = target.cut.end();
      const damage = (await target.damage.afterCommand()) ?? cut;
      return damage ?? this.findNewEdit(written, new Set(target.edited));
    };
    return {
      path,
      files: target.files,
      edited: target.edited,
      findDamage,
      findCutRead: () => target.cut.checkForRead(),
    };
  }

  /**
   * Builds the failure message. If the item needs upstream results whose files `gc` has freed, also
   * asks their jobs to regenerate all of them, not only the first one found, so that one rerun of
   * each upstream job is enough.
   */
  private async explain(refusal: Refusal, from: References): Promise<string> {
    if (!(refusal instanceof LostInput)) return refusal.message;
    const members = [...(await this.membersOf(from))];
    let { loss } = refusal;
    for (const [at, job] of this.step.from.entries()) {
      const attempts = members.flatMap((member) => {
        const { epoch, item, token } = member.from[at] ?? {};
        return epoch === undefined || item === undefined || token === undefined
          ? []
          : [{ epoch, item, token }];
      });
      const isRequestRecorded = await requestFreedResults(job, attempts);
      if (isRequestRecorded && job === refusal.job && loss.state === 'freed')
        loss = FREED_BUT_NEEDED;
    }
    const text = `${refusal.message} in ${refusal.job.name} is ${loss.state}: ${loss.reason}`;
    return withRemakeAdvice(text, refusal.job, loss.state);
  }

  /**
   * Reads the upstream results that make up an item. With --gather or --group-by, an item combines
   * a group of results. An ordinary item counts as a group of one.
   */
  private async membersOf(from: References): Promise<Iterable<ResultGroupMember>> {
    const list = from[0]?.list;
    if (list === undefined) return [{ folder: '', from }];
    return awaitVisible('the list of its group', () =>
      readStepList<ResultGroupMember>(this.storage, list),
    );
  }

  /**
   * Waits until an upstream result's record and files are visible, and returns the record with the
   * targets of its symbolic links. Null if the item produced no output and so has no record.
   */
  private async recordOf(
    job: EarlierJob,
    { epoch, item, token }: References[number],
  ): Promise<{ record: Result; targets: LinkTargets } | null> {
    if (item === undefined || token === undefined) return null;
    const { name, directory, output } = job;
    if (!this.records.has(job) && !isCoordination(directory.root)) throw goneError(name);
    const records = this.records.get(job) ?? new ResultRecords(output);
    this.records.set(job, records);
    return awaitVisible(`the result ${item.slice(0, 12)} of ${name}`, async (isLast) => {
      const record = await findRecord(records, { epoch, item, token });
      const hasAllFiles = record !== null && (await hasStoredFiles(records, record, output));
      const targets = hasAllFiles ? await readLinkTargets(record, output) : null;
      if (record !== null && targets !== null) return { record, targets };
      if (!isCoordination(directory.root)) throw goneError(name);
      if ((await findJob(directory))?.view.epoch !== epoch)
        throw goneError(
          name,
          'was replaced by a new job while this step was reading its results',
          'Run this step again to use the new results.',
        );
      const loss = record && lossOf(job, record, !isLast);
      if (loss !== null) throw new LostInput(record?.name ?? 'a result', job, loss);
      return null;
    });
  }

  /**
   * Checks the upstream item's --makes paths. Resolves to those that were edited, and throws if one
   * is missing.
   */
  private async checkDeclared(job: EarlierJob, { item }: References[number]): Promise<string[]> {
    if (item === undefined) return [];
    const declared = await this.declaredIn(job);
    return awaitVisible(`the output of ${job.name}`, async (isLast) => {
      const found = (await declared?.examine(item)) ?? [];
      if (Array.isArray(found)) return found;
      if (found.mayAppear && !isLast) return null;
      const reason = `${escapeRawBytes(found.path)} is missing`;
      throw new LostInput(found.name, job, { state: found.isAccepted ? 'freed' : 'lost', reason });
    });
  }

  /**
   * Returns a reason to fail the attempt if one of these upstream items' --makes paths has been
   * edited, apart from those in `editedBefore`. A deletion can be accepted, but after an edit, the
   * two steps would outdate each other for ever.
   */
  private async findNewEdit(
    parts: Iterable<UpstreamPart>,
    editedBefore: ReadonlySet<string>,
  ): Promise<string | null> {
    for (const { job, reference } of parts) {
      const declared = await this.declaredIn(job);
      const found = reference.item === undefined ? null : await declared?.examine(reference.item);
      const path = Array.isArray(found) ? found.find((each) => !editedBefore.has(each)) : undefined;
      if (path !== undefined)
        return (
          `${escapeRawBytes(path)}, a result of ${job.name}, changed while the command ran; write ` +
          'to another path, or declare only the files of that step instead of their directory'
        );
    }
    return null;
  }

  private *partsOf(members: Iterable<ResultGroupMember>, top: string): Generator<UpstreamPart> {
    for (const member of members)
      for (const [at, reference] of member.from.entries()) {
        const job = this.step.from[at];
        if (job === undefined)
          throw new Refusal(
            'this master has fewer --from options than the one that added the item',
          );
        yield {
          job,
          reference,
          folder: [top, member.folder, this.labels[at]].filter(Boolean).join('/'),
        };
      }
  }

  private async resolve(part: UpstreamPart, root: string): Promise<ResolvedPart> {
    const { folder, job, reference } = part;
    const { record = null, targets } = (await this.recordOf(job, reference)) ?? {};
    const edited = await this.checkDeclared(job, reference);
    const { files, directories } = layoutOf(record, job.output, folder, targets);
    if (![...files.keys(), ...directories.keys()].every((path) => fitsBelow(root, path)))
      throw new Refusal(`a path in its result of ${job.name} is too long`);
    return { ...part, record, edited, files, directories };
  }
}
