/**
 * Runs AFL++ alongside an exploration (implements base/ports/hybrid.ts). While its lock proof is
 * valid, root exports the corpus to the AFL++ sync directory and imports the fuzzers' files. Every
 * master runs its own fuzzers. Each of these tasks has a separate loop, so that none delays
 * another.
 */
import { dirname } from 'node:path';
import { makeDirectoryDurable } from '../../fs/durable.ts';
import type { HybridContext, HybridPort } from '../../../base/ports/hybrid.ts';
import type { ExploreOptions, HybridOptions } from '../../../runner/findings/options.ts';
import { FlockstepError, messageOf } from '../../../base/errors/errors.ts';
import type { View } from '../../../base/records/record-kinds.ts';
import { Exporter } from './exporter.ts';
import { Fuzzers } from './fuzzers.ts';
import { Importer } from './importer.ts';
import { isProgrammingError } from '../../../base/errors/expected-failures.ts';
import { exists } from '../../fs/file-stamp.ts';

const PAUSE_MS = { fuzzers: 250, exporter: 500, importer: 1_000, afterError: 10_000 };
/**
 * The import interval grows by this much per fuzzer in the job, because each adds directories to
 * scan.
 */
const IMPORT_MS_PER_FUZZER = 50;
/** The number of heartbeats sent to the fuzzers' watchdog in each `--member-ttl` period. */
const BEATS_PER_TTL = 10;

interface Settings extends HybridOptions, Pick<ExploreOptions, 'coverage'> {
  readonly memberTtlMs: number;
}

/** Creates the directory, but not its parent, which may be a missing mount. Throws E_DIRECTORY. */
export const openSyncDirectory = async (sync: string): Promise<void> => {
  const refuse = (why: string): never => {
    throw new FlockstepError('E_DIRECTORY', `--afl-sync: ${why}`);
  };
  if (exists(`${sync}/queue`) && exists(`${sync}/fuzzer_stats`))
    refuse(
      `${sync} belongs to a single afl-fuzz instance; ` +
        `pass its parent, ${dirname(sync)} (the directory given to afl-fuzz -o)`,
    );
  if (!exists(`${sync}/.`))
    await makeDirectoryDurable(sync).catch((error: unknown) => refuse(messageOf(error)));
};

export class Hybrid implements HybridPort {
  readonly #settings: Settings;
  readonly #context: HybridContext;
  readonly #importer: Importer;
  readonly #stop = new AbortController();
  #exporter: Exporter | null = null;
  #fuzzers: Fuzzers | null = null;
  #view: View | null = null;
  #syncing: Promise<unknown> = Promise.resolve();
  #fuzzing: Promise<unknown> = Promise.resolve();
  #stopped: Promise<void> | null = null;

  constructor(settings: Settings, context: HybridContext) {
    this.#settings = settings;
    this.#context = context;
    this.#importer = new Importer(settings.sync, settings.coverage?.digest ?? '', context);
  }

  readonly #isStopping = (): boolean => this.#stop.signal.aborted;

  get #isRoot(): boolean {
    return this.#view?.members[0]?.incarnation === this.#context.incarnation;
  }

  readonly #maySync = (): boolean =>
    this.#isRoot && !this.#isStopping() && this.#context.hasValidProof();

  /** Records the current members. The first call also starts the loops. */
  enterView(view: View): void {
    const isFirst = this.#view === null;
    this.#view = view;
    if (!isFirst || this.#isStopping()) return;
    const { fuzzers: count, coverage: build, memberTtlMs } = this.#settings;
    const importPauseMs = (): number =>
      Math.max(PAUSE_MS.importer, IMPORT_MS_PER_FUZZER * count * (this.#view?.members.length ?? 1));
    this.#syncing = Promise.all([
      this.#repeat(
        () => PAUSE_MS.exporter,
        () => this.#export(),
      ),
      this.#repeat(importPauseMs, async () => {
        if (this.#maySync()) await this.#importer.run(this.#maySync);
      }),
    ]);
    if (count === 0 || build === null) return;
    const fuzzers = new Fuzzers({ ...this.#settings, build }, this.#context);
    this.#fuzzers = fuzzers;
    this.#fuzzing = Promise.all([
      this.#repeat(
        () => PAUSE_MS.fuzzers,
        () => fuzzers.adjust(this.#view ?? view, this.#isStopping),
      ),
      this.#repeat(
        () => memberTtlMs / BEATS_PER_TTL,
        () => (this.#context.isSilent() ? undefined : fuzzers.watchdog.beat()),
      ),
    ]);
  }

  async #export(): Promise<void> {
    if (!this.#maySync()) return;
    const exporter = this.#exporter ?? new Exporter(this.#settings.sync, this.#context);
    // An exporter cannot be reused after an error, so store it again only if `run` succeeds.
    this.#exporter = null;
    await exporter.run(this.#maySync);
    this.#exporter = exporter;
  }

  /**
   * Runs `step` repeatedly until stopped. An error only causes a warning, because the exploration
   * can continue without the sync directory.
   */
  async #repeat(pauseMs: () => number, step: () => Promise<void> | void): Promise<void> {
    const { clock, warn, fatal } = this.#context;
    let hasFailed = false;
    while (!this.#isStopping()) {
      try {
        await step();
        hasFailed = false;
      } catch (error) {
        if (isProgrammingError(error)) return fatal(error);
        if (!hasFailed && !this.#isStopping())
          warn(`--afl-sync: ${messageOf(error)}; trying again`);
        hasFailed = true;
      }
      await clock.sleep(hasFailed ? PAUSE_MS.afterError : pauseMs(), this.#stop.signal);
    }
  }

  stop(): Promise<void> {
    this.#stop.abort();
    this.#stopped ??= (async () => {
      await this.#fuzzing;
      await this.#fuzzers?.close();
      await this.#syncing;
      if (this.#isRoot && this.#context.hasValidProof()) await this.#importer.offerLastCrashes();
    })().catch((error: unknown) => {
      if (isProgrammingError(error)) this.#context.fatal(error);
      else this.#context.warn(`--afl-sync: ${messageOf(error)}`);
    });
    return this.#stopped;
  }
}
