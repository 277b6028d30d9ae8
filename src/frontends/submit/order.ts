/** Turns the description of a job into what is asked of the batch system and of each master. */
import { randomBytes } from 'node:crypto';
import { drawName } from '../../jobs/batch/names.ts';
import { basename, join } from 'node:path';
import type { AllocationPlan, BatchJobs, BatchSystem } from '../../jobs/batch/batch-system.ts';
import { batchScript } from '../../jobs/batch/script.ts';
import { referenceTo, type CheckedInput } from '../../jobs/batch/stored-inputs.ts';
import { chosenSystem } from '../../jobs/batch/systems/known.ts';
import { ALLOCATION_LOGS, SUBMISSION_FILES } from '../../jobs/batch/submission.ts';
import { exactEnvironment, workingDirectory } from '../../host/process/raw-bytes.ts';
import { isCoordination } from '../../jobs/reader/locate.ts';
import { refuseUsage } from '../../base/errors/errors.ts';
import { layout } from '../../base/records/layout.ts';
import type { Parsed } from '../../library/options/parse.ts';
import { checkExport } from '../run/final-export.ts';
import { warningsOfHiddenBuilds } from '../../host/fuzzing/coverage/hidden-builds.ts';
import { withExploration } from '../run/explore.ts';
import { itemNeedsOf, noticeOfMemoryFlag } from '../../library/options/item-needs.ts';
import { requestedOutput } from '../run/outputs.ts';
import { settingsOf, sourcesOfItems, type Settings } from '../../library/options/settings.ts';
import { selfWords } from '../../host/process/spawn-self.ts';
import { readLists } from './lists.ts';
import { planOf } from './plan.ts';
import { stepOf } from '../../library/api/master.ts';
import type { Step } from '../../jobs/pipelines/step.ts';
import { flagArguments, type JobSpec } from '../../library/options/job-spec.ts';
import { digestOfWork, masterSpecOf } from './work.ts';

/** The login node can check the columns of the items' needs, but not whether they fit a node. */
const ANY_HOST = { processors: Infinity, memory: Infinity, devices: Infinity, masters: 1 };

/** The command line, or a program that uses the library. */
export interface Submitter {
  /** As they were at a program's call, which may have changed them since. Default: the present ones. */
  readonly directory?: string;
  readonly variables?: NodeJS.ProcessEnv;
  /** Gets each line for people. */
  readonly warn: (text: string) => void;
  /** Replaces the standard input of this process. */
  readonly standardInput?: Buffer;
}

export interface Order extends Pick<Submitter, 'warn'> {
  /** As `warn`, but silent with `--quiet`. */
  readonly say: Submitter['warn'];
  /** The working directory and the variables at the time of the call. A program may change its own. */
  readonly directory: string;
  readonly environment: NodeJS.ProcessEnv;
  /** As each master will have them, except for what depends on its host. */
  readonly settings: Settings;
  /** Null unless the job reads the results of others. */
  readonly step: Step | null;
  readonly identity: string;
  readonly nodes: number;
  readonly replacementsMax: number;
  readonly system: BatchSystem;
  readonly plan: AllocationPlan;
  /** Has a newly drawn name for the batch jobs. */
  readonly jobs: BatchJobs;
  readonly logs: string;
  /** The job as each master gets it. */
  readonly spec: JobSpec;
  /** The lists and tables, which `settings` read instead of the files. */
  readonly inputs: readonly CheckedInput[];
  /** Equal for two command lines that differ only in their allocations. */
  readonly work: string;
  /** `work` as a submission of version 1 has stored it. That digest covers no list but standard input. */
  readonly workOfVersion1: string;
}

const settingsOfNode = (parsed: Parsed, directory: string): Promise<Settings> => {
  const host = {
    directory,
    processors: 1,
    randomRun: '',
    variables: Object.keys(process.env),
    holdsJob: isCoordination,
  };
  const joining = { ...parsed, values: { ...parsed.values, join: true } };
  const settings = settingsOf(joining, { kind: 'none', run: null }, host);
  const { setup } = parsed.values;
  return withExploration({ ...settings, equipment: setup === undefined ? {} : { setup } }, parsed);
};

/** Throws E_USAGE. */
export const orderOf = async (
  parsed: Parsed,
  { warn, standardInput, directory = workingDirectory(), variables }: Submitter,
): Promise<Order> => {
  const { values } = parsed;
  if (values['fail-fast'] === true)
    refuseUsage('--fail-fast cannot be used with submit, whose nodes come and go');
  requestedOutput({ ...values, json: false }, false);
  const environment = { ...(variables ?? exactEnvironment()), PWD: directory };
  const explored = await settingsOfNode(parsed, directory);
  if (explored.exportTo !== null) checkExport(explored.exportTo, explored);
  for (const text of await warningsOfHiddenBuilds(explored.master.explore?.coverage)) warn(text);
  const say = explored.quiet ? () => undefined : warn;
  const bareMemory = noticeOfMemoryFlag(parsed);
  if (bareMemory !== null) say(bareMemory);
  const needs = itemNeedsOf(values, ANY_HOST, { allProcessors: Infinity, siblings: 1 });
  const { settings, inputs } = await readLists(
    { ...explored, master: { ...explored.master, ...(needs && { needs }) } },
    sourcesOfItems(parsed).inputs,
    standardInput,
  );
  const { nodes = 1, 'max-replacements': replacementsMax = 0 } = values;
  const logs = join(settings.output, ALLOCATION_LOGS);
  const system = chosenSystem(values['batch-system']);
  const plan = await planOf(system, { settings, values, logs });
  if (plan.notice !== undefined) say(plan.notice);
  const jobs = {
    name: drawName(plan.name ?? basename(settings.output), settings.dir),
    user: process.getuid?.() ?? 0,
    options: [...plan.options],
    ...(plan.cluster === undefined ? {} : { cluster: plan.cluster }),
  };
  const spec = masterSpecOf(parsed);
  const work = { directory, spec, replacementsMax };
  return {
    warn,
    say,
    directory,
    environment,
    settings,
    step: await stepOf(settings, settings.master),
    identity: randomBytes(16).toString('hex'),
    nodes,
    replacementsMax,
    system,
    plan,
    jobs,
    logs,
    spec,
    inputs,
    work: digestOfWork(work, inputs.map(({ sha256 }) => sha256).join()),
    workOfVersion1: digestOfWork(work, inputs.find(({ name }) => name === '-')?.content ?? ''),
  };
};

export const scriptOf = (order: Order, submission: number): string => {
  const folder = join(order.settings.dir, layout.submission(submission));
  return batchScript({
    system: order.system,
    submitCommand: order.system.submitCommand(order.jobs, join(folder, SUBMISSION_FILES.script), {
      ticket: 'TICKET',
    }),
    identity: order.identity,
    replacementsMax: order.replacementsMax,
    directory: order.directory,
    program: selfWords(),
    options: flagArguments({
      ...order.spec.flags,
      'stored-input': order.inputs.map((input) => referenceTo(submission, input)),
    }),
    command: order.spec.operands,
    logs: order.plan.scriptOpensLog ? order.logs : null,
  });
};
