/** Decides what `--touch` does with each item. It changes nothing, so a dry run gets the same answers. */
import type { ListedValues } from '../../../base/ports/inputs.ts';
import type { AttemptResult, ItemState, MadePath } from '../../../base/records/items/item.ts';
import type { Result } from '../../../base/records/result.ts';
import { escapeRawBytes } from '../../../base/strings/bytes.ts';
import { declaredPathsOf, type DeclaredPaths } from '../../../base/template/declared-paths.ts';
import { presentMade } from '../../../host/inputs/paths/made-paths.ts';
import { OutputRecords } from '../../../host/inputs/paths/output-records.ts';
import { Losses } from '../../../jobs/store/lost-results.ts';
import { ResultRecords } from '../../../jobs/store/records.ts';
import { finishedState, whyOutdated } from '../../../runner/changes/rules/finished.ts';
import { visitEndings } from '../../../runner/changes/verdicts.ts';
import { hasResult } from '../../../runner/ledger/rules/selection.ts';
import type { MasterOptions } from '../../../runner/master/options.ts';
import type { JudgedJob } from '../preview.ts';
import type { OwnDirectories } from '../../../jobs/pipelines/step.ts';

export interface Taken {
  readonly action: 'accept' | 'accept-edit' | 'adopt';
  readonly reason: string;
  /** The item's values as its attempt had them. */
  readonly values: ListedValues;
  readonly made: MadePath[] | undefined;
  /** Absent for an adopted item. */
  readonly earlier?: { readonly result: AttemptResult; readonly record: Result | null };
}

interface Left {
  readonly action: 'leave';
  readonly reason: string;
}

const leave = (reason: string): Left => ({ action: 'leave', reason });

export class TouchDecisions {
  private readonly job: JudgedJob | null;
  private readonly pathsOf: DeclaredPaths;
  private readonly records: OutputRecords | null;
  private readonly output: string;
  private results: ResultRecords | undefined;
  private readonly losses: Losses;
  private attempts: Promise<Map<string, AttemptResult>> | undefined;

  /** `job` is null if the output directory holds none yet. */
  constructor(
    job: JudgedJob | null,
    options: MasterOptions,
    { directory, output }: OwnDirectories,
  ) {
    this.job = job;
    this.pathsOf = declaredPathsOf(options, process.cwd());
    this.output = output;
    this.losses = new Losses(output);
    this.records = job && new OutputRecords(directory, job.epoch);
  }

  /** Null if the item is up to date. */
  async decide(item: string, state: ItemState, values: ListedValues): Promise<Taken | Left | null> {
    if (hasResult(state) && this.job !== null) return this.ofDone(item, state, values, this.job);
    if (state.phase === 'failed') return leave(state.cancelled ? 'it was cancelled' : 'it failed');
    const { attempts, interruptions = 0, losses = 0 } = state;
    if (attempts + interruptions + losses > 0 || state.phase !== 'pending')
      return leave('it was interrupted');
    return this.ofNew(item, values);
  }

  private async ofNew(item: string, values: ListedValues): Promise<Taken | Left> {
    const made = await this.findMade(values, true);
    if ('reason' in made) return made;
    if (made.length === 0) return leave('it has not run, and has no --makes path');
    const conflictOf = this.job?.owners.conflictsOf({ ...values, item });
    for (const { template, name: path } of made) {
      const conflict = await conflictOf?.({ template, path });
      if (conflict && 'refusal' in conflict) return leave(conflict.refusal);
      if (conflict?.wasAttempted === true || (await this.records?.read(path)) !== undefined)
        return leave(`${escapeRawBytes(path)} is from another version of the input, or a failure`);
    }
    return { action: 'adopt', reason: 'its output exists', values, made };
  }

  private async ofDone(
    item: string,
    state: ItemState,
    found: ListedValues,
    job: JudgedJob,
  ): Promise<Taken | Left | null> {
    const { judgement, epoch } = job;
    const now = finishedState(item, state, judgement);
    if (now.state === 'up-to-date' || now.state === 'freed') return null;
    const isEdited = now.state === 'lost' && now.isEdited === true;
    const why = whyOutdated(item, state, judgement);
    if (!isEdited && now.state === 'lost') return leave(now.reason);
    if (why !== null && 'misfit' in why)
      return leave(isEdited ? 'it would end differently with the present options' : now.reason);
    const result = (await (this.attempts ??= this.readAttempts(job))).get(item);
    if (result === undefined) return leave('its attempt was not recorded');
    this.results ??= new ResultRecords(this.output);
    const record =
      state.record === '' ? null : this.results.ofAttempt({ epoch, item, token: state.grants });
    const loss = state.record === '' ? null : this.losses.ofRecord(record);
    if (loss !== null) return leave(`its stored result is ${loss.state}: ${loss.reason}`);
    const values = {
      ...found,
      id: result.content ?? item,
      ...(result.parameters && { parameters: result.parameters }),
    };
    const taken = { reason: now.reason, values, earlier: { result, record } };
    // A later step takes any other stamp for other output.
    if (!isEdited) return { ...taken, action: 'accept', made: result.made };
    const made = await this.findMade(values, false);
    if ('reason' in made) return made;
    for (const { name } of made) {
      // Only the record knows of a killed attempt, and only the ledger of one without `--makes`.
      const writers = [(await this.records?.read(name))?.item, await job.owners.lastItemAt(name)];
      if (writers.some((writer) => writer !== undefined && writer !== item))
        return leave(`${escapeRawBytes(name)} was written for another version of the input`);
    }
    return { ...taken, action: 'accept-edit', made };
  }

  /** The item's own declared paths as they are now. With `needsAll`, a path in `{out}` counts as missing. */
  private async findMade(values: ListedValues, needsAll: boolean): Promise<MadePath[] | Left> {
    const all: MadePath[] = [];
    for (const declared of this.pathsOf({ ...values, out: '{out}' })) {
      const { kind, path, refusal } = declared;
      if (refusal !== undefined) return leave(refusal);
      if (kind === 'common' || (kind === 'out' && !needsAll)) continue;
      const made = kind === 'own' ? await presentMade(declared) : null;
      if (made === null) return leave(`${escapeRawBytes(path)} is missing`);
      all.push(made);
    }
    return all;
  }

  /** The last attempts of the done items that are not up to date. */
  private async readAttempts({
    ports,
    states,
    judgement,
  }: JudgedJob): Promise<Map<string, AttemptResult>> {
    const attempts = new Map<string, AttemptResult>();
    const until = states.map(({ number }) => number);
    await visitEndings(ports, states, until, ({ ending: { item, result }, state }) => {
      if (state === null || !hasResult(state)) return;
      if (finishedState(item, state, judgement).state !== 'up-to-date') attempts.set(item, result);
    });
    return attempts;
  }
}
