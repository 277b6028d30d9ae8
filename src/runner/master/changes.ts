/**
 * A master's part in finding the results that are lost, or of other versions of the command and its
 * files.
 */
import type { Ledger } from '../ledger/ledger.ts';
import type { JobRevision } from '../ledger/rules/revisions.ts';
import type { RerunVerdict } from '../ledger/rules/rerun-verdict.ts';
import { hasUnfinished, isMarked, markDependencies, readVerdicts } from '../changes/verdicts.ts';
import { doubtsTexts, doubtsIn } from '../changes/rules/doubts.ts';
import { newerNeighbours } from '../changes/newer-neighbours.ts';
import { messageOf, isProgrammingError } from '../../base/errors/errors.ts';
import type { Program } from '../../base/records/record-kinds.ts';
import { presentPrograms, type DependenciesContext } from '../changes/attempt-dependencies.ts';
import { warningsOfRun } from '../plan/advice.ts';
import { changeEvents } from '../plan/events.ts';
import { noticesOfPlan } from '../plan/notices.ts';
import { mayHaveChanges, type PlanFacts } from '../plan/plan.ts';
import { findPredecessors } from '../plan/versions.ts';
import type { Membership } from './membership.ts';
import { rerunVerdicts, type FinishedFacts } from '../changes/rules/finished.ts';
import { isResident } from '../../base/template/resident.ts';
import type { ConflictOf, ListedValues, OutputChanges } from '../../base/ports/inputs.ts';
import type { Lease } from '../../base/records/items/item.ts';
import { notComparedTexts } from '../changes/rules/path-classes.ts';
import { changedOutputText, examinePaths, sampleOf, timeMarksOf } from '../changes/path-notices.ts';
import { sharedTargetText } from '../../base/template/redirections.ts';
import { lineLimitsOf } from '../scheduler/attempt-limits.ts';
import { DeclaredOwners } from '../changes/declared-owners.ts';
import { judgeResults, type Judgement } from '../changes/judgement.ts';
import { WrittenPaths, restoredText } from '../changes/undeclared-outputs.ts';
import { FOR_PEOPLE, DESPITE_QUIET } from '../../base/ports/log.ts';
import { usesNumber } from '../../base/template/expansion.ts';
import type { RerunRule } from '../ledger/rules/selection.ts';
import { lastListedSelection } from '../ledger/selection/selections.ts';
import { plural } from '../../base/strings/words.ts';
import { visitEnded } from '../ledger/ended-items.ts';
import { numberIn, valuesOf } from '../../base/records/items/values.ts';

const LISTING_POLL_MS = 250;
/** Bounds the wait for all inputs to be listed, because the listing of a watched directory never ends. */
const LISTING_TIMEOUT_MS = 600_000;

/** What root knows of a run once all inputs are listed. */
export interface Listed {
  /** The first items of the run. */
  readonly first: readonly ListedValues[];
  readonly hasNothingToDo: boolean;
  readonly isWatching: boolean;
}

export class Changes {
  /** With `--rerun changed`, filled before any input is selected. */
  private readonly verdicts = new Map<string, RerunVerdict>();
  /** The `{#}` of each done item. Filled before any input is selected, in a rerun whose commands use it. */
  private numbers: Map<string, number> | undefined;
  private readonly firstMembership: Membership;
  private readonly fatal: (error: unknown) => void;
  private readonly revision: () => JobRevision;
  /** The last transaction of each shard before this master began to work. */
  private until: readonly number[] = [];
  private ledger: Ledger | null = null;
  private afterSetup: readonly Program[] | undefined;
  private reloaded: Promise<void> | undefined;
  /** Which results of earlier runs are outdated or lost. Null until they have been read. */
  private earlier: Judgement | null = null;
  private owners: DeclaredOwners | undefined;
  /** Null with `--makes`, and until the results of earlier runs have been read. */
  private written: WrittenPaths | null = null;
  private readonly outputs: OutputChanges | undefined;
  /** An item had started and not ended when this master began. */
  private wasInterrupted = false;
  private isWatching = false;
  /** The events and the warnings that were emitted. */
  private readonly reported = { events: new Set<string>(), warnings: new Set<string>() };

  constructor(
    firstMembership: Membership,
    fatal: (error: unknown) => void,
    revision: () => JobRevision,
  ) {
    this.firstMembership = firstMembership;
    this.fatal = fatal;
    this.revision = revision;
    const {
      ports: { versions, directory },
      view,
    } = firstMembership;
    this.outputs = versions?.outputChanges?.(timeMarksOf(directory, view.epoch, view.view));
  }

  get recording(): DependenciesContext | undefined {
    const { ports, view, options } = this.firstMembership;
    const awaitsSetup = options.rerun === 'changed' && ports.versions?.setUp !== undefined;
    return (
      ports.versions && {
        port: ports.versions,
        programs: () => this.revision().revisions.at(-1)?.programs ?? [],
        mark: (kind) => markDependencies(ports, view.epoch, kind),
        conflictOf: (lease, isOver) => this.conflictOf(lease, isOver),
        ...(awaitsSetup && { beforeScan: (signal: AbortSignal) => this.reloadAfterSetup(signal) }),
      }
    );
  }

  private get isNewJob(): boolean {
    return this.until.every((number) => number === 0);
  }

  /** The parts of the rule that `load` fills. Call this once, before `load`. */
  rerunRule({ revisions }: JobRevision): Pick<RerunRule, 'verdicts' | 'numbers'> {
    const { options } = this.firstMembership;
    // An earlier command counts too, because the user may return to it.
    const wasNumbered = revisions.some(({ command }) => command.includes('{#}'));
    if (options.rerun !== undefined && (wasNumbered || usesNumber(options)))
      this.numbers = new Map();
    return { verdicts: this.verdicts, numbers: this.numbers };
  }

  /** Call this once the ledger is recovered. */
  async load(ledger: Ledger): Promise<void> {
    const reruns = this.firstMembership.options.rerun === 'changed';
    if (reruns || this.numbers !== undefined) await ledger.recoverDeferred();
    this.until = ledger.states().map(({ number }) => number);
    this.ledger = ledger;
    const { pending, leased, setAside = 0 } = ledger.counts();
    this.wasInterrupted = pending + leased + setAside > 0 && ledger.states().some(hasUnfinished);
    if (reruns) await this.fill(ledger);
    if (this.numbers === undefined) return;
    // The row of a done item lacks its number. A damaged ending must not prevent the rerun that replaces it.
    await visitEnded(this.firstMembership.ports, ledger.states(), ({ ending, state }) => {
      if (state !== null) this.numbers?.set(ending.item, numberIn(ending.result.parameters));
    });
  }

  private async awaitSetup(): Promise<void> {
    const { versions } = this.firstMembership.ports;
    if (versions === undefined) return;
    await versions.setUp;
    this.afterSetup = await presentPrograms(versions);
  }

  private async reloadAfterSetup(signal: AbortSignal): Promise<void> {
    const { ledger } = this;
    if (ledger === null || signal.aborted) return;
    this.reloaded ??= this.awaitSetup().then(() => this.fill(ledger));
    await Promise.race([
      this.reloaded,
      new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true })),
    ]);
  }

  private async fill(ledger: Ledger): Promise<void> {
    const judgement = await this.judge(ledger);
    const verdicts = judgement === null ? [] : rerunVerdicts(judgement);
    this.verdicts.clear();
    for (const [item, verdict] of verdicts) {
      // A master that joins must not repeat what the others have run since they began.
      const isOfRun = !ledger.isFounder && ledger.item(item)?.round === this.revision().revision;
      if (!isOfRun) this.verdicts.set(item, verdict);
    }
  }

  /** Root only, once all inputs are listed: tells of the lost and outdated results that this run keeps. */
  async report(ledger: Ledger, listed: Listed): Promise<void> {
    const { options, ports } = this.firstMembership;
    // A Python executor judges each call itself.
    if (isResident(options.command)) return;
    const shared = listed.hasNothingToDo
      ? null
      : sharedTargetText(ports.versions?.findTargets?.(listed.first) ?? []);
    if (shared !== null) ports.log.warn(DESPITE_QUIET, shared);
    if (options.rerun === 'changed') await this.reportNeighbours(ledger);
    this.isWatching = listed.isWatching;
    if (options.rerun === undefined) await this.judge(ledger, listed);
    await this.reportPlan(ledger, this.earlier, await this.editedRows(ledger, listed));
    await this.reportUndeclared(ledger);
    await this.reportLeftBehind(ledger);
    await this.reportNotCompared(ledger, listed);
    if (options.rerun !== undefined) return;
    if (ports.versions?.setUp === undefined) return;
    // Not awaited, because a run that has nothing to do ends without its setup.
    this.awaitSetup()
      .then(async () => this.reportPlan(ledger, await this.judge(ledger)))
      .catch((error: unknown) =>
        isProgrammingError(error) ? this.fatal(error) : ports.log.warn({}, messageOf(error)),
      );
  }

  /** Root only, when no item is left: tells of the paths that have changed while commands ran. */
  async reportDoubts(ledger: Ledger): Promise<void> {
    const { ports, view } = this.firstMembership;
    if (ports.versions === undefined) return;
    const all = [this.earlier?.verdicts ?? new Map<string, RerunVerdict>()];
    if (await isMarked(ports, view.epoch, 'doubts')) {
      await ledger.catchUp();
      // The files were compared when the run began, or when their commands ended.
      const comparison = {
        revisions: this.revision().revisions,
        programs: this.afterSetup,
        ...ports.versions.compare(),
        differing: async () => [],
      };
      const { verdicts: own } = await readVerdicts(ports, ledger.states(), comparison);
      const isNew = ([item, { token, doubted }]: [string, RerunVerdict]): boolean =>
        doubted !== undefined && this.earlier?.verdicts.get(item)?.token !== token;
      const verdicts = new Map([...own].filter(isNew));
      if ([...verdicts.values()].some(({ edited }) => edited.length > 0)) {
        const before = this.earlier ?? {
          ...this.revision(),
          verdicts,
          losses: new Map(),
          misfits: new Map(),
        };
        await this.reportPlan(ledger, {
          ...before,
          verdicts: new Map([...before.verdicts, ...verdicts]),
        });
      }
      all.push(own);
    }
    for (const text of doubtsTexts(doubtsIn(ledger.states(), ...all)))
      ports.log.warn(DESPITE_QUIET, text);
  }

  private async reportUndeclared(ledger: Ledger): Promise<void> {
    const { options, ports } = this.firstMembership;
    if (this.written === null || this.isNewJob) return;
    await ledger.catchUp();
    const states = ledger.states();
    // With feedback, items that commands have left may share a name without being contents of one input.
    const restored = options.feedback ? null : await restoredText(ports, states);
    for (const text of [this.written.missingText(states), restored])
      if (text !== null) ports.log.warn(DESPITE_QUIET, text);
  }

  /** Counts the results that the previous run selected and this one does not. */
  private async reportLeftBehind(ledger: Ledger): Promise<void> {
    const { ports, view } = this.firstMembership;
    if ((ledger.counts().earlier ?? 0) === 0) return;
    await ledger.catchUp();
    const previous = await lastListedSelection(ports.directory, view.epoch, view.view);
    let count = 0;
    for (const { items, selection } of ledger.states()) {
      const isLeft = (entry: number): boolean =>
        items.done.selection(entry) >= previous && items.done.selection(entry) < selection;
      for (const _ of items.doneWhere(isLeft)) count += 1;
    }
    if (count > 0)
      ports.log.info(
        FOR_PEOPLE,
        `kept: ${plural(count, 'result')} of inputs that changed or were dropped since the last run`,
      );
  }

  private async reportNeighbours(ledger: Ledger): Promise<void> {
    const { ports } = this.firstMembership;
    if (this.isNewJob) return;
    const files = (await ports.versions?.besideScripts?.()) ?? [];
    if (files.length === 0) return;
    await ledger.catchUp();
    const text = await newerNeighbours(ports, ledger.states(), this.until, files);
    if (text !== null) ports.log.warn({}, text);
  }

  /** Names the paths that were not compared for the kept results. `reportDoubts` names the large directories. */
  private async reportNotCompared(
    ledger: Ledger,
    { first, hasNothingToDo }: Listed,
  ): Promise<void> {
    const {
      ports: { versions, log },
      options,
    } = this.firstMembership;
    const { done, failed, earlier = 0 } = ledger.counts();
    if (this.earlier === null || this.isNewJob || done === earlier || options.feedback) return;
    if (versions === undefined || this.outputs === undefined) return;
    const { paths } = this.earlier;
    // Only the results of today's command have been compared.
    const areCurrent = this.reported.events.size === 0;
    const sample = await sampleOf(first, versions, hasNothingToDo && areCurrent && failed === 0);
    const { inputs, changed } = await examinePaths(sample, paths, this.outputs);
    if (options.rerun === 'changed' || hasNothingToDo) {
      const all = paths
        .classify(inputs, areCurrent)
        .filter(({ reason }) => reason !== 'large-directory');
      const skipsSetup = versions.setUp !== undefined && options.rerun === undefined;
      for (const text of notComparedTexts(all, { skipsSetup })) log.info(FOR_PEOPLE, text);
    }
    const recorded = (this.written?.changed ?? []).filter((name) => paths.isOutput(name));
    const text = changedOutputText([...changed, ...recorded]);
    // A command that was killed may have written after the last line of its log.
    if (text !== null && (hasNothingToDo || !this.wasInterrupted)) log.info(FOR_PEOPLE, text);
  }

  /** The predecessors of the rows that this run computes for the first time. */
  private async editedRows(
    ledger: Ledger,
    { first, hasNothingToDo }: Listed,
  ): Promise<PlanFacts['predecessors']> {
    const { ports, options } = this.firstMembership;
    const hasColumns = first.some(({ parameters }) => valuesOf(parameters).length > 0);
    const isRequested = options.rerun === 'all' || options.scope !== undefined;
    if (this.isNewJob || hasNothingToDo || !hasColumns || isRequested) return new Map();
    await ledger.catchUp();
    return findPredecessors(ports, ledger.states(), this.until);
  }

  private async reportPlan(
    ledger: Ledger,
    found: FinishedFacts | null,
    predecessors: PlanFacts['predecessors'] = new Map(),
  ): Promise<void> {
    const { ports, options, control } = this.firstMembership;
    if (found === null || options.scope !== undefined) return;
    const facts = { ...this.revision(), ...found, predecessors, states: ledger.states() };
    if (!mayHaveChanges(facts)) return;
    await ledger.catchUp();
    facts.states = ledger.states();
    const mayName = !options.feedback && options.explore === undefined && !this.isWatching;
    const notices = await noticesOfPlan(ports, facts, { mayName, isRunning: true });
    const { events, warnings } = this.reported;
    for (const event of notices.length === 0 ? [] : changeEvents(facts)) {
      const key = JSON.stringify([event.edited, event.misfits]);
      if (!events.has(key)) control.onEvent(event);
      events.add(key);
    }
    const line = {
      isSubmitted: options.submission !== undefined,
      hasRerun: options.rerun !== undefined,
      isRunning: true,
    };
    for (const text of warningsOfRun(
      notices.filter((each) => !warnings.has(each.text)),
      line,
    ))
      ports.log.warn({ ...DESPITE_QUIET, ...FOR_PEOPLE }, text);
    for (const { text } of notices) warnings.add(text);
  }

  /** Null if the ports cannot compare files, as those of an agent. */
  private async judge(ledger: Ledger, listed?: Listed): Promise<Judgement | null> {
    const { ports, options, view } = this.firstMembership;
    const { versions, store } = ports;
    if (versions === undefined) return null;
    const { faultOfMade } = versions;
    if (options.makes === undefined && this.outputs) this.written = new WrittenPaths(this.outputs);
    // A run that will see the setup's programs does not infer them from the results.
    const awaitsSetup = versions.setUp !== undefined && listed?.hasNothingToDo !== true;
    this.earlier = await judgeResults(ports, ledger.states(), {
      epoch: view.epoch,
      revisions: this.revision().revisions,
      files: versions.compare(),
      faultOfMade,
      store,
      limits: lineLimitsOf(options),
      programs: this.afterSetup ?? (awaitsSetup ? this.recording?.programs() : undefined),
      until: this.until,
      onAttempt: ledger.owners.rank === 0 ? this.written?.note : undefined,
    });
    return this.earlier;
  }

  private conflictOf(lease: Lease, isOver: () => boolean): ConflictOf {
    const { ledger, firstMembership } = this;
    const { versions, clock } = firstMembership.ports;
    // In a new job, the scan has compared the paths of all items.
    if (ledger === null || versions === undefined || this.isNewJob) return async () => null;
    this.owners ??= new DeclaredOwners({
      ports: firstMembership.ports,
      revisions: this.revision().revisions,
      faultOfMade: versions.faultOfMade,
      absolute: versions.compare().absolute,
      readStates: () => ledger.refresh().then(() => ledger.states()),
    });
    return this.owners.conflictsOf(lease, async () => {
      const untilMs =
        clock.now() + (firstMembership.options.rerun === undefined ? 0 : LISTING_TIMEOUT_MS);
      while (ledger.owners.viewReport?.imported !== true && clock.now() < untilMs && !isOver())
        await clock.sleep(LISTING_POLL_MS);
    });
  }
}
