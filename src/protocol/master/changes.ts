/**
 * A master's part in finding the results that are lost, or of other versions of the command and its
 * files.
 */
import type { Ledger } from '../ledger/ledger.ts';
import type { JobRound } from '../ledger/rules/rounds.ts';
import { changesIn, doubtsIn } from '../ledger/rules/counts.ts';
import type { Verdict } from '../ledger/rules/dependencies.ts';
import { isMarked, markDependencies, readVerdicts } from '../ledger/selection/verdicts.ts';
import { doubtsTexts } from '../../base/records/items/doubts.ts';
import { newerNeighbours } from './newer-neighbours.ts';
import { messageOf, isProgrammingError } from '../../base/records/errors.ts';
import type { Program } from '../../base/records/record-kinds.ts';
import { presentPrograms, type DependenciesContext } from '../scheduler/attempt-dependencies.ts';
import type { Membership } from './membership.ts';
import { withRetry } from '../../base/ports/retry-policy.ts';
import type { LostAttempts } from '../../base/ports/store.ts';
import { withLost } from '../ledger/rules/finished.ts';
import { finishedItems, lostText, withLostRemedy } from '../ledger/selection/lost-items.ts';
import { declaredByAttempts } from '../../base/template/declared-paths.ts';
import { isResident } from '../../base/template/resident.ts';
import { withDeclaredLosses } from './declared-losses.ts';
import { MissingOutputs, restoredText } from './undeclared-outputs.ts';

export class Changes {
  /** With `--rerun changed`, filled before any input is selected. */
  readonly verdicts = new Map<string, Verdict>();
  private readonly start: Membership;
  private readonly fatal: (error: unknown) => void;
  private readonly round: () => JobRound;
  /** How far each shard went before this master began to work. */
  private until: readonly number[] = [];
  private ledger: Ledger | null = null;
  private afterSetup: readonly Program[] | undefined;
  private reloaded: Promise<void> | undefined;
  /** The verdicts on the results of earlier runs, once they have been read. */
  private earlier: ReadonlyMap<string, Verdict> | null = null;
  /** Null with `--makes`, and until the results of earlier runs have been read. */
  private missing: MissingOutputs | null = null;
  private readonly reported = new Set<string>();

  constructor(start: Membership, fatal: (error: unknown) => void, round: () => JobRound) {
    this.start = start;
    this.fatal = fatal;
    this.round = round;
  }

  get recording(): DependenciesContext | undefined {
    const { ports, view, options } = this.start;
    const awaitsSetup = options.rerun === 'changed' && ports.versions?.setUp !== undefined;
    return (
      ports.versions && {
        port: ports.versions,
        programs: () => this.round().rounds.at(-1)?.programs ?? [],
        mark: (kind) => markDependencies(ports, view.epoch, kind),
        ...(awaitsSetup && { beforeScan: (signal: AbortSignal) => this.reloadAfterSetup(signal) }),
      }
    );
  }

  /** Call this once the ledger is recovered. */
  async load(ledger: Ledger): Promise<void> {
    const reruns = this.start.options.rerun === 'changed';
    if (reruns) await ledger.recoverDeferred();
    this.until = ledger.states().map(({ number }) => number);
    this.ledger = ledger;
    if (reruns) await this.fill(ledger);
  }

  private async awaitSetup(): Promise<void> {
    const { versions } = this.start.ports;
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
    const verdicts = withLost(await this.read(ledger), await this.findLosses(ledger));
    this.verdicts.clear();
    for (const [item, verdict] of verdicts) {
      // A master that joins must not repeat what the others have run since they began.
      const isOfRun = !ledger.isFounder && ledger.item(item)?.round === this.round().round;
      if (!isOfRun) this.verdicts.set(item, verdict);
    }
  }

  /** Root only, once all inputs are listed: tells of the lost and outdated results that this run keeps. */
  async report(ledger: Ledger): Promise<void> {
    const { options, ports } = this.start;
    // A Python executor judges each call itself.
    if (isResident(options.command)) return;
    if (options.rerun === 'changed') await this.reportNeighbours(ledger);
    if (options.rerun !== undefined) return this.reportUndeclared(ledger);
    await this.reportLosses(ledger);
    const verdicts = await this.read(ledger);
    await this.reportUndeclared(ledger);
    if (this.round().changes.size + verdicts.size > 0) {
      await ledger.catchUp(ledger.owners.knownPositions());
      this.tell(ledger, verdicts);
    }
    if (ports.versions?.setUp === undefined) return;
    // Not awaited, because a run that has nothing to do ends without its setup.
    this.awaitSetup()
      .then(async () => this.tell(ledger, await this.read(ledger)))
      .catch((error: unknown) =>
        isProgrammingError(error) ? this.fatal(error) : ports.log.warn({}, messageOf(error)),
      );
  }

  /** Root only, when no item is left: tells of the paths that have changed while commands ran. */
  async reportDoubts(ledger: Ledger): Promise<void> {
    const { ports, view } = this.start;
    if (ports.versions === undefined) return;
    const all = [this.earlier ?? new Map<string, Verdict>()];
    if (await isMarked(ports, view.epoch, 'doubts')) {
      await ledger.catchUp(ledger.owners.knownPositions());
      // The files were compared when the run began, or when their commands ended.
      const { rounds } = this.round();
      const comparison = {
        rounds,
        programs: this.afterSetup,
        declared: declaredByAttempts(rounds),
        ...ports.versions.compare(),
        differing: async () => [],
      };
      const own = await readVerdicts(ports, ledger.states(), comparison);
      const isNew = ([item, { token, doubted }]: [string, Verdict]): boolean =>
        doubted !== undefined && this.earlier?.get(item)?.token !== token;
      this.tell(ledger, new Map([...own].filter(isNew)), new Map());
      all.push(own);
    }
    for (const text of doubtsTexts(doubtsIn(ledger.states(), ...all)))
      ports.log.warn({ overridesQuiet: true }, text);
  }

  private async reportUndeclared(ledger: Ledger): Promise<void> {
    const { options, ports } = this.start;
    if (this.missing === null || this.until.every((number) => number === 0)) return;
    await ledger.catchUp(ledger.owners.knownPositions());
    const states = ledger.states();
    // With feedback, items that commands have left may share a name without being contents of one input.
    const restored = options.feedback ? null : await restoredText(ports, states);
    for (const text of [this.missing.text(states), restored])
      if (text !== null) ports.log.warn({ overridesQuiet: true }, text);
  }

  private async reportNeighbours(ledger: Ledger): Promise<void> {
    const { ports } = this.start;
    if (this.until.every((number) => number === 0)) return;
    const files = (await ports.versions?.besideScripts?.()) ?? [];
    if (files.length === 0) return;
    await ledger.catchUp(ledger.owners.knownPositions());
    const text = await newerNeighbours(ports, ledger.states(), this.until, files);
    if (text !== null) ports.log.warn({}, text);
  }

  private async findLosses(ledger: Ledger): Promise<LostAttempts> {
    const { ports, view } = this.start;
    const { store } = ports;
    if (store === undefined || this.until.every((number) => number === 0)) return new Map();
    const stored = await withRetry(ports.directory, () =>
      store.findLosses(view.epoch, finishedItems(ledger.states())),
    );
    if (ports.versions === undefined) return stored;
    const search = { ...this.round(), faultOf: ports.versions.faultOfMade, until: this.until };
    return withDeclaredLosses(stored, ports, ledger.states(), search);
  }

  private async reportLosses(ledger: Ledger): Promise<void> {
    const { ports } = this.start;
    const losses = await this.findLosses(ledger);
    if (losses.size === 0) return;
    await ledger.catchUp(ledger.owners.knownPositions());
    const text = await withRetry(ports.directory, () => lostText(ports, ledger.states(), losses));
    if (text !== null) ports.log.warn({ overridesQuiet: true }, withLostRemedy(text));
  }

  private tell(
    ledger: Ledger,
    verdicts: ReadonlyMap<string, Verdict>,
    changes = this.round().changes,
  ): void {
    for (const change of changesIn(ledger.states(), { ...this.round(), changes }, verdicts)) {
      const key = JSON.stringify(change.edited);
      if (!this.reported.has(key))
        this.start.control.onEvent({ kind: 'command-changed', ...change });
      this.reported.add(key);
    }
  }

  private async read(ledger: Ledger): Promise<ReadonlyMap<string, Verdict>> {
    const { ports, options } = this.start;
    if (ports.versions === undefined) return new Map();
    const { rounds } = this.round();
    if (options.makes === undefined) this.missing = new MissingOutputs(ports.versions.faultOfMade);
    this.earlier = await readVerdicts(ports, ledger.states(), {
      rounds,
      declared: declaredByAttempts(rounds),
      ...ports.versions.compare(),
      programs: this.afterSetup,
      until: this.until,
      onAttempt: ledger.owners.rank === 0 ? this.missing?.note : undefined,
    });
    return this.earlier;
  }
}
