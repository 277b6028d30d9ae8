/**
 * Predicts the items that a step will select once it reads the latest runs of its upstream steps.
 */
import type { FoundInput } from '../../base/ports/inputs.ts';
import { silentLog } from '../../base/ports/log.ts';
import type { Parameters } from '../../base/records/items/item.ts';
import { valuesOf } from '../../base/records/items/values.ts';
import { locateProgram } from '../../host/process/locate-program.ts';
import { exactEnvironment } from '../../host/process/raw-bytes.ts';
import { functionDefinition } from '../../host/workers/command/shell-functions.ts';
import { readAllRevisions } from '../../runner/ledger/selection/revisions.ts';
import { Selector } from '../../runner/ledger/selection/selector.ts';
import { enteredJob } from '../../runner/scheduler/input-import.ts';
import { JobReader } from '../reader/open.ts';
import { matchInputs, type Matching } from '../reader/states/input-matching.ts';
import { jobPathResolver } from '../reader/states/current-command.ts';
import type { StepRecord } from '../reader/step-record.ts';
import { readStoredLine } from '../reader/stored-line.ts';
import { StepScan } from './step-inputs.ts';
import { stepOfRecord } from './step.ts';
import { columnsMentionedIn, type UsesColumn } from './used-columns.ts';

export interface Prediction extends Matching {
  /** The current column values of the items whose results remain valid. */
  readonly values: ReadonlyMap<string, Parameters>;
  /** True if the upstream steps have no failed, unfinished or missing results. */
  readonly isComplete: boolean;
}

/** If the full command line was not stored, every column is assumed to be used. */
const usedColumnsOf = async (job: JobReader): Promise<UsesColumn> => {
  const commandLine = readStoredLine(job.directory, job.view.epoch)?.line.text;
  if (commandLine === undefined) return () => true;
  const { programs = [] } = (await readAllRevisions(job.ports, job.view.epoch)).at(-1) ?? {};
  const pathOf = jobPathResolver(job);
  const files = programs.flatMap(({ name }) => [
    pathOf(name),
    ...(name.includes('/')
      ? []
      : [locateProgram(name, exactEnvironment()['PATH']).file ?? []].flat()),
  ]);
  const functions = programs.map(({ name }) => functionDefinition(name, exactEnvironment()) ?? '');
  // In flockstep's own options (before `--`), only placeholders can refer to a column, so the rest
  // is not searched.
  const [options = '', ...command] = commandLine.split(' -- ');
  return columnsMentionedIn(
    [...(options.match(/\{[^{}]*\}/g) ?? []), ...command, ...functions],
    files,
  );
};

const readOnlySelector = async (job: JobReader): Promise<Selector> =>
  new Selector(
    {},
    {
      log: silentLog,
      logs: (await job.ledger()).states.map((state) => ({ state })),
      readAll: () => Promise.resolve(),
      submit: () =>
        Promise.reject(new Error('cannot write to the ledger: the job was opened read-only')),
    },
  );

/**
 * Lists the step's inputs without writing anything. The step must not have its own `:::` or table.
 */
export const predictStep = async (job: JobReader, record: StepRecord): Promise<Prediction> => {
  const scan = new StepScan(
    {
      directory: job.directory.root,
      step: stepOfRecord(job.directory, record),
      storage: null,
      earlierShell: {},
      isTouch: false,
      fileWords: () => null,
      job: enteredJob(await readOnlySelector(job)),
      log: silentLog,
      warn: () => undefined,
      share: { rank: 0, size: 1 },
      persist: (action) => action(),
    },
    {
      rows: async () => null,
      onValues: () => undefined,
      withKey: async (input) => input,
      findUsedColumns: () => usedColumnsOf(job),
      findWordsOfScripts: async () => () => false,
    },
  ).entries(false);
  const present = new Map<string, FoundInput>();
  let next = await scan.next();
  for (; next.done !== true; next = await scan.next())
    if (next.value.kind === 'input') present.set(next.value.input.id, next.value.input);
  const matching = await matchInputs(job, present, ({ item, input }) => input.content ?? item);
  const values = new Map(
    Array.from(matching.keys, ([item, key]) => [item, valuesOf(present.get(key)?.parameters)]),
  );
  return { ...matching, values, isComplete: next.value?.problems.length === 0 };
};
