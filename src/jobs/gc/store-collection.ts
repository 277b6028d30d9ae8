/**
 * The part of `gc` that handles stored results: it measures them, and frees those selected by
 * --replaced or --files.
 */
import { basename, dirname } from 'node:path';
import type { CollectionBudget } from '../../host/fs/collect.ts';
import { listNamesSync } from '../../host/fs/read.ts';
import { replaceBy } from '../../host/fs/user-files.ts';
import { JobReader } from '../reader/open.ts';
import { readListing } from '../reader/results/results.ts';
import { endRemoval } from '../store/removal-fence.ts';
import { retiredBytes } from '../reader/states/retired.ts';
import { FlockstepError, refuseUsage, wrapFileError } from '../../base/errors/errors.ts';
import { isDefiniteFailure } from '../../base/errors/expected-failures.ts';
import type { Collection } from '../../base/records/generated/collection.ts';
import { layout } from '../../base/records/layout.ts';
import { RECORD_BYTES_MAX } from '../../base/records/limits.ts';
import { VISIBILITY_TIMEOUT_MS } from '../../base/records/timing.ts';
import {
  outputLayout,
  parseStageName,
  STAGE_DIRECTORY,
  stageOwnerOf,
} from '../../base/records/output-layout.ts';
import { plural, shellWords } from '../../base/strings/words.ts';
import { checkIdle, Removal, type StorePorts, checkNoDownstreamReader } from './removal.ts';
import { StoreSurvey } from './store-survey.ts';
import type { Survey } from './survey.ts';
import { addUsage, noUsage, measureTree } from './usage.ts';
import { linkedFrom } from '../../host/fs/job-links.ts';
import { writeNewFile } from '../../host/fs/durable.ts';
import { FOR_PEOPLE } from '../../base/ports/log.ts';
import { inUseError, stillNeededError } from './retirement.ts';

interface StoreOptions {
  readonly isDry: boolean;
  /** `replaced`, `files` and `retire` are the command-line options of the same names. */
  readonly replaced: boolean;
  readonly files: boolean;
  readonly retire: boolean;
  /** Measures the results even if none are to be freed. */
  readonly measures: boolean;
  readonly warn: (text: string) => void;
}

/**
 * If the masters' last heartbeats are older than this, their results are assumed to be visible on
 * every client. The margin is wide, so that clock skew cannot make a run that has just ended look
 * this old.
 */
const SURELY_VISIBLE_MS = 3_600_000;

export class StoreCollection {
  /** The space that --replaced and --files have freed, or would free in a dry run. */
  private readonly freed = { ...noUsage(), linkedBytes: 0 };
  private readonly ports: StorePorts;
  private readonly options: StoreOptions;
  private store: StoreSurvey | undefined;

  constructor(ports: StorePorts, options: StoreOptions) {
    this.ports = ports;
    this.options = options;
  }

  /** Call this before the other steps of the collection, which may retire the ledger. */
  async perform(found: Survey, budget: CollectionBudget): Promise<void> {
    const { isDry, replaced, files, retire, measures, warn } = this.options;
    const warnOnFailure =
      (consequence: string) =>
      (thrown: unknown): void => {
        const error = wrapFileError(thrown);
        if (!isDefiniteFailure(error) || error.code === 'E_NO_SPACE') throw error;
        warn(`${consequence}: ${error.message}`);
      };
    if (replaced || files) await this.free(found, budget);
    else if (measures)
      await this.measure(found).catch(
        warnOnFailure('cannot measure the disk usage of the results'),
      );
    if (retire && !isDry)
      await this.recordCurrentResults(found).catch(
        warnOnFailure(
          'after retirement, `results` will also list old results, because gc cannot save the list ' +
            'of current results',
        ),
      );
  }

  private jobOf({ job, ledger }: Survey): JobReader | null {
    return job === null || ledger === null ? null : new JobReader(this.ports, job.view);
  }

  /**
   * Measures the stored results. None of an exploration's files are reported as removable, because
   * its stored coverage data also refers to them.
   */
  private async measure(found: Survey): Promise<void> {
    const store = await StoreSurvey.of(this.jobOf(found), this.ports.output);
    this.store = store;
    if (found.job?.isExploration() !== true) return;
    for (const { usage } of [store.files, store.replaced]) {
      addUsage(store.kept, usage);
      addUsage(usage, usage, -1);
    }
  }

  /**
   * Measures the results and frees the selected ones. Throws if results cannot safely be removed
   * now.
   */
  private async free(found: Survey, budget: CollectionBudget): Promise<void> {
    const { ports, options } = this;
    if (found.job?.isExploration() === true)
      refuseUsage(
        '--replaced and --files cannot be used on an exploration, because they would delete its corpus',
      );
    const requestLogEnd = await checkIdle(ports, found);
    if (options.files) await checkNoDownstreamReader(ports.directory);
    if (!options.isDry) await this.awaitVisible(found);
    const store = await StoreSurvey.of(
      this.jobOf(found),
      ports.output,
      options.files && !options.isDry,
    );
    this.store = store;
    this.checkOutputNotShared(found, store);
    if (options.replaced && store.unreadable > 0)
      throw new FlockstepError(
        'E_RECORD',
        'gc cannot tell which files are still needed, because the job has ' +
          `${plural(store.unreadable, 'missing or damaged result')}. To repair the job, ` +
          `run \`${shellWords(['flockstep', 'verify', ports.output.root, '--contents'])}\`, ` +
          'then run the job with --rerun changed',
      );
    const parts = (['replaced', 'files'] as const)
      .filter((name) => options[name])
      .map((name) => store[name]);
    this.freed.linkedBytes = parts.reduce((sum, { linkedBytes }) => sum + linkedBytes, 0);
    if (options.isDry) return parts.forEach(({ usage }) => addUsage(this.freed, usage));
    await this.removeOldBins();
    if (parts.every(({ entries, lines }) => entries.length + lines.length === 0)) return;
    const removal = new Removal(ports, budget);
    await removal.perform(parts, requestLogEnd);
    addUsage(this.freed, removal.freed);
    addUsage(store.kept, removal.directoriesFreed, -1);
  }

  /**
   * Waits until the last run's records are visible. Its masters have exited, but on a network file
   * system this client's directory listings may still be stale.
   */
  private async awaitVisible({ job }: Survey): Promise<void> {
    const { directory, output, clock, log } = this.ports;
    if (directory.keepsOwnTime() && output.keepsOwnTime()) return;
    const isLongOver = job?.view.members.every(({ incarnation }) => {
      const reading = directory.examine(layout.register(incarnation), RECORD_BYTES_MAX);
      return reading.kind === 'bytes' && (reading.ageMs ?? 0) > SURELY_VISIBLE_MS;
    });
    if (isLongOver === true) return;
    log.info(
      FOR_PEOPLE,
      `waiting ${VISIBILITY_TIMEOUT_MS / 1000} s for the latest results to become visible on this host`,
    );
    await clock.sleep(VISIBILITY_TIMEOUT_MS);
  }

  /**
   * Rejects an output directory that is shared with a job that has a different coordination
   * directory. Before removing results, `gc` announces itself in this job's request log, so that a
   * new run can stop it (removal.ts). Runs of the other job do not read that log, so they would be
   * unprotected.
   */
  private checkOutputNotShared({ views, staged }: Survey, store: StoreSurvey): void {
    const { directory, output } = this.ports;
    const own = new Set(views.map(({ epoch }) => stageOwnerOf(epoch)));
    const stage = staged.find((path) => {
      const owner = parseStageName(basename(path))?.owner;
      return owner !== undefined && owner !== '' && !own.has(owner);
    });
    if (stage !== undefined)
      throw inUseError(
        `gc cannot remove results, because a job with a different --dir may also be writing to ` +
          `${output.root}. Once that job has ended, remove its temporary files in ` +
          `${output.hostPath(STAGE_DIRECTORY)} and run gc again`,
        null,
      );
    // Jobs can share an output directory only if one of them has used `--dir` to put its
    // coordination directory elsewhere. Check whether this job has, or whether the last run in this
    // output directory did. Such a run leaves a file that points to its coordination directory.
    const hasExternalCoordination =
      dirname(directory.root) !== output.root || linkedFrom(output.root, 'output') !== null;
    if (hasExternalCoordination && [...store.epochs].some((epoch) => !own.has(stageOwnerOf(epoch))))
      throw stillNeededError(
        `${output.root} also holds results of a job with a different --dir, so gc removes no results`,
      );
  }

  /**
   * Removes the bins (temporary removal directories, see removal.ts) left by killed `gc` processes.
   * This is always safe.
   */
  private async removeOldBins(): Promise<void> {
    const { output, clock } = this.ports;
    for (const name of listNamesSync(output.root) ?? [])
      if (name === outputLayout.bin(name.slice(-32)))
        await endRemoval(output, clock, name.slice(-32));
  }

  /**
   * Records in the output directory which results are current, because retiring the job removes the
   * ledger, which would otherwise tell.
   */
  private async recordCurrentResults(found: Survey): Promise<void> {
    const { directory, output } = this.ports;
    const job = this.jobOf(found);
    if (job === null) return;
    const options = {
      output: output.root,
      dir: directory.root,
      lastLines: false,
      storedRowsMin: Infinity,
      // If an input has changed, do not record its previous version's result as current. Once
      // retirement has removed the ledger, nothing would show that this result is outdated.
      retained: false,
    };
    const bytes = retiredBytes(job.view.epoch, (await readListing(options, job)).rows());
    if (bytes === null) return;
    await replaceBy(output.hostPath(outputLayout.retired), (temporary) =>
      writeNewFile(temporary.toString(), bytes, { durable: true, isOwn: true }),
    );
  }

  /** The job's current disk usage, if it was measured, and the amount freed. */
  async summarizeUsage(): Promise<Pick<Collection, 'space' | 'freed'>> {
    const { store, ports } = this;
    if (store === undefined) return {};
    const { directory, output } = ports;
    const [logs, current] = [noUsage(), { ...store.kept }];
    for (const epoch of directory.listFresh(layout.epochs) ?? [])
      addUsage(logs, await measureTree(directory.hostPath(layout.logs(epoch))));
    const bookkeeping = await measureTree(directory.root, (path) =>
      /^\/epochs\/[^/]+\/logs$/.test(path),
    );
    addUsage(current, store.files.usage);
    const attempts = await measureTree(output.hostPath(STAGE_DIRECTORY));
    const space = {
      current,
      files: store.files.usage,
      replaced: store.replaced.usage,
      attempts,
      logs,
      bookkeeping,
    };
    return { space, freed: this.freed };
  }
}
