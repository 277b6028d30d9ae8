/**
 * Records what each attempt depended on, so that later runs can detect outdated results. This
 * covers the files that its command names, whether its input changed while it ran, and any programs
 * that differ from those stored with the revision (the current version of the job's command).
 *
 * Files and programs are checked for changes after the command exits. To limit the cost for short
 * commands, attempts that end close together share one check of the programs. This delays their
 * results by up to PROGRAM_CHECK_INTERVAL_MS.
 */
import type { Lease } from '../ledger/ledger.ts';
import type { Clock } from '../../base/ports/clock.ts';
import type { FindConflict, InputPort, DependenciesPort } from '../../base/ports/inputs.ts';
import {
  ABSENT_PROGRAM,
  SETUP_PROGRAM,
  CHANGED_PROGRAM_DIGEST,
  type AttemptDependencies,
} from '../../base/records/items/item.ts';
import type { Program } from '../../base/records/record-kinds.ts';
import type { RequiredMarker } from './dependency-marks.ts';
import { valuesOf } from '../../base/records/items/values.ts';
import { itemContentOf } from '../ledger/rules/requests.ts';

export interface DependenciesContext {
  readonly port: DependenciesPort;
  /** The programs of the current revision. */
  readonly programs: () => readonly Program[];
  /**
   * Writes a durable marker that lets later runs know which kinds of dependency records the job
   * contains (rerun-decisions.ts).
   */
  readonly mark: (kind: RequiredMarker) => Promise<void>;
  /**
   * Returns a function that checks whether an existing `--makes` path holds another item's result.
   * The check may have to wait for the input scan; `isOver` tells it that the attempt has been
   * abandoned, so that it can stop waiting.
   */
  readonly conflictOf?: (lease: Lease, isOver: () => boolean) => FindConflict;
  /** Whether any revision has `--makes` paths, so that there may be backups to protect. */
  readonly hadDeclaredPaths?: () => boolean;
  /** Resolves when it is known which results are outdated, or when the signal is aborted. */
  readonly beforeScan?: (signal: AbortSignal) => Promise<void>;
}

const RERUN_AFTERWARDS = {
  purpose: 'rerun',
  label: 'to update such results after this run',
  options: ['--rerun', 'changed'],
} as const;

export interface RecorderContext {
  readonly clock: Pick<Clock, 'now' | 'sleep'>;
  readonly corpus: Pick<InputPort, 'hasChanged'>;
  readonly warn?: (
    text: string,
    fields?: { readonly suggestions: (typeof RERUN_AFTERWARDS)[] },
  ) => void;
}

/**
 * Returns the attempt's dependencies. Call this when the command has ended, with `hasFailed` set if
 * it failed. With `mayWait`, the check for changed programs may be delayed so that several attempts
 * can share it.
 */
export type DependenciesAtEnd = (
  mayWait: boolean,
  hasFailed?: boolean,
) => Promise<AttemptDependencies>;

const PROGRAM_CHECK_INTERVAL_MS = 100;
const INPUT_WARNINGS_MAX = 3;

export class DependencyRecorder {
  private readonly context: RecorderContext;
  private readonly dependencies: DependenciesContext;
  private checkedAtMs = -Infinity;
  /**
   * The attempts that have ended since the last check of the programs, and wait for the next one.
   */
  private waiting: ((checked: Promise<void>) => void)[] = [];
  private isCheckScheduled = false;
  private readonly marked: Partial<Record<RequiredMarker, Promise<void>>> = {};
  private readonly reportedPrograms = new Set<string>();
  /** The program digests seen by the first command after `--setup`. */
  private afterSetup: readonly Program[] | undefined;
  private changedInputCount = 0;

  constructor(context: RecorderContext, dependencies: DependenciesContext) {
    this.context = context;
    this.dependencies = dependencies;
  }

  /**
   * Starts tracking an attempt's dependencies. Await this before the command starts. `opened` is
   * the item's input. `editedOutput` lists the `--makes` paths of earlier pipeline steps that were
   * edited after their commands ran, which must be tracked like the paths in the command.
   */
  async begin(
    lease: Lease,
    opened: { readonly path: string },
    editedOutput?: readonly string[],
  ): Promise<DependenciesAtEnd> {
    const { clock, corpus } = this.context;
    const { port } = this.dependencies;
    if (clock.now() - this.checkedAtMs >= PROGRAM_CHECK_INTERVAL_MS) this.checkPrograms();
    const programsRun = await port.beginCommand();
    const item = { ...lease, id: itemContentOf(lease), path: opened.path };
    const fileTracker = await port.beginFiles(item, editedOutput);
    return async (mayWait, hasFailed = false) => {
      fileTracker?.end();
      const inputCheck = corpus.hasChanged?.(opened);
      await this.waitForProgramCheck(mayWait);
      const paths = (await fileTracker?.paths(hasFailed)) ?? [];
      // If a failed item has values, store `paths` even if the list is empty. Without that field,
      // `comparedPathsOf` would take the record for one from version 0.1.0, and treat each value as
      // the name of a file that did not exist when the command ran.
      const hasPaths =
        paths.length > 0 ||
        (hasFailed && fileTracker !== null && valuesOf(lease.parameters).length > 0);
      const programs = this.findDifferingPrograms(await programsRun());
      const hasChanged = (await inputCheck) === true;
      if (hasChanged) this.reportChangedInput(lease);
      if (hasChanged || hasPaths || programs.length > 0) await this.mark('dependencies');
      if (paths.some(({ directory }) => directory?.except !== undefined))
        await this.mark('patterns');
      return {
        ...(programs.length === 0 ? {} : { programs }),
        ...(hasPaths ? { paths } : {}),
        ...(hasChanged ? { inputChanged: true } : {}),
      };
    };
  }

  private mark(kind: RequiredMarker): Promise<void> {
    return (this.marked[kind] ??= this.dependencies.mark(kind));
  }

  private checkPrograms(): void {
    this.checkedAtMs = this.context.clock.now();
    const checked = this.dependencies.port.look();
    for (const resume of this.waiting.splice(0)) resume(checked);
  }

  private waitForProgramCheck(mayWait: boolean): Promise<void> {
    const { clock } = this.context;
    const checked = new Promise<void>((resolve) => this.waiting.push(resolve));
    const waitMs = this.checkedAtMs + PROGRAM_CHECK_INTERVAL_MS - clock.now();
    if (!mayWait || waitMs <= 0) this.checkPrograms();
    else if (!this.isCheckScheduled) {
      this.isCheckScheduled = true;
      void clock.sleep(waitMs).then(() => {
        this.isCheckScheduled = false;
        if (this.waiting.length > 0) this.checkPrograms();
      });
    }
    return checked;
  }

  /**
   * Returns the programs that the attempt must record because they differ from those of the
   * revision. Also warns, once per program, if one has changed during this run.
   */
  private findDifferingPrograms(usedPrograms: readonly Program[]): Program[] {
    const recorded = this.dependencies.programs();
    // The revision may have been recorded before `--setup` ran, and the setup can add or rebuild
    // programs.
    if (this.dependencies.port.setUp !== undefined)
      this.afterSetup ??= usedPrograms.filter(
        ({ name, sha256 }) => name !== SETUP_PROGRAM && sha256 !== CHANGED_PROGRAM_DIGEST,
      );
    const differingPrograms = usedPrograms.filter(({ name, sha256 }) => {
      const digest = recorded.find((program) => program.name === name)?.sha256;
      // The revision lacks the helpers that a script has gained since it was recorded.
      return sha256 !== (digest ?? ABSENT_PROGRAM);
    });
    for (const { name, sha256 } of differingPrograms) {
      const baseline = [...(this.afterSetup ?? []), ...recorded].find((each) => each.name === name);
      if ((baseline?.sha256 ?? sha256) === sha256 || this.reportedPrograms.has(name)) continue;
      this.reportedPrograms.add(name);
      this.context.warn?.(
        `${name} changed during the run, so any result of its earlier version is outdated`,
        { suggestions: [RERUN_AFTERWARDS] },
      );
    }
    return differingPrograms;
  }

  private reportChangedInput({ name, item }: Lease): void {
    this.changedInputCount += 1;
    if (this.changedInputCount > INPUT_WARNINGS_MAX) return;
    const more =
      this.changedInputCount === INPUT_WARNINGS_MAX
        ? ' (further such warnings are suppressed)'
        : '';
    this.context.warn?.(
      `${name ?? item} changed while its command ran, so its result may reflect either version; ` +
        `the next run uses the new content${more}`,
    );
  }
}
