/**
 * Removes results, for `gc --replaced` and `gc --files` [P-280].
 *
 * Stored files are named by their content, so a new run that produces the same bytes reuses the
 * name. Because `gc` may stall between deciding to remove a file and removing it, it never unlinks
 * such a name directly. It first renames the file into a private directory, the bin, which a new
 * run deletes in order to fence off a stalled `gc`:
 *
 * 1. Check that every master that the ledger still accepts has exited, so that none can wake up and
 *    publish a result.
 * 2. Remove the previous bin, which stops any earlier `gc`, and create a new one.
 * 3. Record the bin in the request log, directly after the last entry that was read. The root
 *    master of each later view removes the bin before anything is published.
 * 4. Durably record which results are being freed.
 * 5. Rename each file into the bin and unlink it. If the bin is gone, the rename fails.
 *
 * Bin names are never reused. If `gc` is killed, some results recorded as freed still have files,
 * which the next `gc` removes.
 */
import { realpathSync } from 'node:fs';
import { dirname } from 'node:path';
import { StoredSubmission } from '../batch/submission.ts';
import type { CollectionBudget } from '../../host/fs/collect.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { fsyncDirectory, writeNewFile } from '../../host/fs/durable.ts';
import type { JobPorts } from '../reader/open.ts';
import { readFreedLines } from '../store/freed.ts';
import { endRemoval, IN_BIN } from '../store/removal-fence.ts';
import { noteItem } from '../../base/async/reading-progress.ts';
import { capabilityMark } from '../../base/records/capabilities.ts';
import type { FlockstepError } from '../../base/errors/errors.ts';
import { isExpectedFailure } from '../../base/errors/expected-failures.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import {
  appendRequest,
  listedPosition,
  readAt,
  type RequestEntry,
  type LogEnd,
} from '../../runner/steering/log.ts';
import type { RequestState } from '../../runner/steering/rules/state.ts';
import type { CollectionPorts } from './plan.ts';
import type { Removable, RemovableFile } from './store-survey.ts';
import { type Survey, hasWaitingRequest, endedMasters, oldestAcceptedView } from './survey.ts';
import { addUsage, noUsage, measureTree } from './usage.ts';
import { checkNoneLive, inUseError, stillNeededError } from './retirement.ts';
import { laterSteps } from '../batch/later-steps.ts';
import { olderReaders } from '../../host/process/start-marks.ts';
import { jobDisplayPath } from '../../host/fs/job-links.ts';
import { createMark } from '../../base/async/marks.ts';

export interface StorePorts extends JobPorts, Pick<CollectionPorts, 'removeTree'> {
  readonly output: RealDirectory;
}

const FILES_PER_BIN_CHECK = 256;

const concurrentRunError = (): FlockstepError =>
  inUseError('gc did not finish, because a run or another gc started on this job');

/**
 * Step 1. Throws E_IN_USE unless the job is idle. Resolves to the current end of the request log,
 * which step 3 uses to detect a run or request that has arrived since this check.
 */
export const checkIdle = async (ports: StorePorts, found: Survey): Promise<LogEnd> => {
  const { directory } = ports;
  checkNoneLive(directory.root, found);
  if ((await StoredSubmission.open(directory))?.isClosed === false)
    throw inUseError(
      'gc cannot remove results from a submitted job until it finishes ' +
        'or is stopped with `flockstep stop`',
      null,
    );
  if (hasWaitingRequest(found))
    throw stillNeededError(
      'gc cannot remove results, because a request (such as add or cancel) has not been applied ' +
        'yet; resume the job to apply it',
    );
  const ended = endedMasters(found);
  const latest = found.views.at(-1)?.view ?? 0;
  const oldest = oldestAcceptedView(found);
  const silent = found.views
    .filter(({ epoch, view }) => epoch === found.job?.view.epoch && view >= oldest)
    .flatMap(({ members }) => members)
    .find((member) => !ended.has(member.incarnation) && !ports.isMissing(member));
  if (silent !== undefined)
    throw stillNeededError(
      `the master on ${silent.host} did not exit cleanly and could still store results, ` +
        'so gc cannot safely remove any. To lock that master out, resume the job ' +
        '(you can stop the run as soon as it starts)',
    );
  const end = await readAt(ports, await listedPosition(directory));
  if (end.state.view > latest) throw concurrentRunError();
  return end;
};

/**
 * Prevents `--files` from freeing the inputs of a downstream step that is submitted, or is running
 * on this host.
 */
export const checkNoDownstreamReader = async (directory: RealDirectory): Promise<void> => {
  const submitted = (await laterSteps(directory)).map(
    ({ submission }) => submission.directory.root,
  );
  const reader = olderReaders(realpathSync(directory.root))[0]?.dir ?? submitted[0];
  if (reader !== undefined)
    throw inUseError(
      'gc cannot remove result files, because the later step ' +
        `${jobDisplayPath(reader)} has not finished and may still need them`,
      'Run gc again when that step has finished.',
    );
};

export class Removal {
  /** The disk usage of everything removed so far. */
  readonly freed = noUsage();
  /** The part of `freed` that came from empty directories. */
  readonly directoriesFreed = noUsage();
  private readonly ports: StorePorts;
  private readonly budget: CollectionBudget;
  private readonly binName: string;
  private readonly bin: string;
  /** The directories from which files were removed. */
  private readonly directories = new Set<string>();

  constructor(ports: StorePorts, budget: CollectionBudget) {
    this.ports = ports;
    this.budget = budget;
    this.binName = ports.random.hex(16);
    this.bin = outputLayout.bin(this.binName);
  }

  /**
   * Performs steps 2 to 5 for the files in `parts`, each of which holds the files that one `gc`
   * option removes. `end` is the end of the request log, as returned by `checkIdle`. The size of
   * each removed file is subtracted from its part's disk usage.
   */
  async perform(parts: readonly Removable[], end: LogEnd): Promise<void> {
    const { output, clock } = this.ports;
    // Old result records in `history/`, and the saved {out} directories of failed attempts
    // (`*.out`), have names that no later run reuses, so they can be unlinked without the bin. They
    // are removed first, because creating the bin and the log entry needs disk space.
    const needsNoFence = (path: string): boolean =>
      path.startsWith(outputLayout.history) || path.endsWith('.out');
    for (const part of parts)
      for (const entry of part.entries)
        if (needsNoFence(entry.path)) await this.unlink(entry.path, entry, part);
    try {
      await this.fence(end);
      await this.record(parts.flatMap(({ lines }) => lines));
      for (const part of parts)
        for (const [count, entry] of part.entries.entries()) {
          if (needsNoFence(entry.path) || !this.budget.take()) continue;
          noteItem('removing results', count, part.entries.length);
          if (count % FILES_PER_BIN_CHECK === 0) this.checkBin();
          const binned = `${this.bin}/${IN_BIN.file}`;
          if (await this.move(entry.path, binned)) await this.unlink(binned, entry, part);
        }
      await this.removeEmptyDirectories();
      this.checkBin();
    } finally {
      await endRemoval(output, clock, this.binName).catch((error: unknown) => {
        if (!isExpectedFailure(error)) throw error;
        this.budget.noteFailure(output.hostPath(this.bin), error);
      });
    }
  }

  /** Steps 2 and 3. Throws E_IN_USE if the request log has changed since `end` was read. */
  private async fence(end: LogEnd): Promise<void> {
    const { ports, binName: removal } = this;
    await createMark(ports.directory, capabilityMark('freed-results'));
    await endRemoval(ports.output, ports.clock, end.state.removal);
    await ports.output.makeDirectory(this.bin);
    const entry = (state: RequestState): RequestEntry => {
      if (JSON.stringify(state) !== JSON.stringify(end.state)) throw concurrentRunError();
      return { request: { kind: 'open' }, facts: { ...state, removal } };
    };
    const { record } = await appendRequest(ports, { epoch: null, entry });
    if (record.position !== end.position + 1) throw concurrentRunError();
  }

  /**
   * Step 4: adds `lines` to the stored list of freed results. The new list is written in the bin
   * and then renamed into place, so that a stalled `gc` whose bin is gone cannot overwrite a newer
   * list.
   */
  private async record(lines: readonly string[]): Promise<void> {
    const { output } = this.ports;
    const before = readFreedLines(output);
    const all = new Set([...before, ...lines]);
    if (all.size === before.length) return;
    const temporary = `${this.bin}/${IN_BIN.list}`;
    const bytes = Buffer.from([...all].join(''));
    await writeNewFile(output.hostPath(temporary), bytes, { durable: true, isOwn: true }).catch(
      (error: unknown) => {
        this.checkBin();
        throw error;
      },
    );
    await output.move(temporary, outputLayout.freed);
    await fsyncDirectory(output.root);
    if (readFreedLines(output).length !== all.size) throw concurrentRunError();
  }

  private checkBin(): void {
    if (this.ports.output.listFresh(this.bin) === null) throw concurrentRunError();
  }

  /** On failure, records the error in the budget and resolves to false. */
  private async move(path: string, target: string): Promise<boolean> {
    const { output } = this.ports;
    try {
      await output.move(path, target);
      return true;
    } catch (error) {
      if (!isExpectedFailure(error) || error.code === 'E_NO_SPACE') throw error;
      this.budget.noteFailure(output.hostPath(path), error);
      return false;
    }
  }

  private async unlink(path: string, entry: RemovableFile, part: Removable): Promise<void> {
    const { budget, ports } = this;
    const before = budget.removed;
    await ports.removeTree(ports.output.hostPath(path), budget);
    if (budget.removed - before < entry.inodes) return;
    addUsage(this.freed, entry);
    addUsage(part.usage, entry, -1);
    this.directories.add(dirname(entry.path));
  }

  /**
   * Removes the directories that have become empty. They also go through the bin, so that a stalled
   * `gc` cannot remove one during a new run: a master creates each directory once and then assumes
   * that it exists.
   */
  private async removeEmptyDirectories(): Promise<void> {
    const { output } = this.ports;
    const binned = `${this.bin}/${IN_BIN.folder}`;
    for (const folder of this.directories) {
      if (!folder.includes('/') || output.listFresh(folder)?.length !== 0 || !this.budget.take())
        continue;
      const usage = await measureTree(output.hostPath(folder));
      if (!(await this.move(folder, binned))) continue;
      if (!(await output.removeDirectory(binned))) return output.move(binned, folder);
      this.budget.removed += 1;
      addUsage(this.freed, usage);
      addUsage(this.directoriesFreed, usage);
    }
  }
}
