/**
 * Converts the options of `submit` into an order: everything needed to submit the batch jobs and to
 * start a master in each.
 */
import { createHash, randomBytes } from 'node:crypto';
import { generateBatchJobName } from '../../jobs/batch/names.ts';
import { basename, join } from 'node:path';
import type {
  AllocationPlan,
  BatchJobSelector,
  BatchSystem,
} from '../../jobs/batch/batch-system.ts';
import { batchScript } from '../../jobs/batch/script.ts';
import { referenceTo, type CheckedInput } from '../../jobs/batch/stored-inputs.ts';
import { chosenSystem } from '../../jobs/batch/systems/known.ts';
import { ALLOCATION_LOGS, SUBMISSION_FILES } from '../../jobs/batch/submission.ts';
import { exactEnvironment, workingDirectory } from '../../host/process/raw-bytes.ts';
import { isCoordination } from '../../jobs/reader/locate.ts';
import { refuseUsage } from '../../base/errors/errors.ts';
import { layout } from '../../base/records/layout.ts';
import { withEarlierPreviews } from '../run/earlier-previews.ts';
import { NoticeFormatter } from '../run/notices.ts';
import { resolveOnlyScope } from '../../library/api/only/scope.ts';
import type { Parsed } from '../../library/options/parse.ts';
import { checkExport } from '../run/final-export.ts';
import { withExploration } from '../run/explore.ts';
import { itemNeedsOf, noticeOfMemoryFlag } from '../../library/options/item-needs.ts';
import { exportLines, omitFlags, secretFlagsOf } from '../../library/options/secrets.ts';
import { isStream, readLists } from '../run/lists.ts';
import { requestedOutput } from '../run/outputs.ts';
import { settingsOf, sourcesOfItems, type Settings } from '../../library/options/settings.ts';
import { selfWords } from '../../host/process/spawn-self.ts';
import { planAllocation } from './plan.ts';
import { resolvePipelineStep } from '../../library/api/master.ts';
import type { ResolvedStep } from '../../jobs/pipelines/step.ts';
import {
  flagArguments,
  type JobSpec,
  pickFlags,
  textsOf,
  type JobFlags,
} from '../../library/options/job-spec.ts';
import {
  JOB_FLAGS,
  LEAVE_IDLE_SECONDS_DEFAULT,
  type FlagName,
} from '../../library/options/flags.ts';
import { indexOfSourceMarker } from '../../base/records/items/combinations.ts';

/**
 * A host with unlimited resources. It stands in for the compute nodes, whose capacity is unknown on
 * the login node, so that the items' resource columns can still be validated.
 */
const UNLIMITED_HOST = { processors: Infinity, memory: Infinity, devices: Infinity, masters: 1 };

/** The caller of `submit`: the CLI, or a program that uses the library. */
export interface Submitter {
  /**
   * The working directory and environment at the time of the call, since a program may change them
   * afterwards. Default: the current ones.
   */
  readonly directory?: string;
  readonly variables?: NodeJS.ProcessEnv;
  /** Called with each message for the user. */
  readonly warn: (...lines: string[]) => void;
  /** Replaces the standard input of this process. */
  readonly standardInput?: Buffer;
}

export interface SubmitOrder extends Pick<Submitter, 'warn'> {
  readonly notices: NoticeFormatter;
  /** Like `warn`, but silent with `--quiet`. */
  readonly inform: Submitter['warn'];
  /** The working directory and environment, captured at the time of the call. */
  readonly directory: string;
  readonly environment: NodeJS.ProcessEnv;
  /** The settings that each master will have, apart from host-specific ones. */
  readonly settings: Settings;
  /** Null unless the job is a pipeline step. */
  readonly step: ResolvedStep | null;
  /** A random ID for the submission. A batch job that finds a different one stored does no work. */
  readonly identity: string;
  readonly nodes: number;
  readonly replacementsMax: number;
  readonly system: BatchSystem;
  readonly plan: AllocationPlan;
  /**
   * What the batch jobs have in common: a newly generated name, their owner and their batch
   * options.
   */
  readonly jobs: BatchJobSelector;
  /** The directory for the logs of the batch jobs. */
  readonly logs: string;
  /** The flags and command that each master receives. */
  readonly spec: JobSpec;
  /** The flags of `spec` that must stay off command lines and out of readable files. */
  readonly secrets: JobFlags;
  /** In-memory copies of the input lists and tables, which `settings` uses instead of the files. */
  readonly inputs: readonly CheckedInput[];
  /**
   * A digest of the command, inputs and job options, used to recognize a repeated `submit`. It
   * excludes the node count and batch options, which a repeat may change.
   */
  readonly work: string;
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

/** `submit` handles these job flags itself. All others are passed to the masters. */
const OWN_FLAGS: ReadonlySet<FlagName> = new Set(['dry-run', 'json', 'quiet']);

/**
 * The flags to pass to each master. Flags that came from environment variables are included,
 * because a site may not export the environment to batch jobs. Do not reorder the flags: the `work`
 * digest of stored submissions depends on their order.
 */
const masterFlagsOf = (given: JobFlags): JobFlags => {
  const listsOf = (name: FlagName): string[] =>
    textsOf(given, name).map((path) => (isStream(path) ? '-' : path));
  const flags: JobFlags = {
    'leave-idle': LEAVE_IDLE_SECONDS_DEFAULT,
    ...given,
    input: listsOf('input'),
    'each-line': listsOf('each-line'),
    table: listsOf('table'),
  };
  return pickFlags(flags, ['leave-idle', ...JOB_FLAGS.filter((name) => !OWN_FLAGS.has(name))]);
};

/**
 * Returns the command, followed by its `:::` and `::::` groups. The path of a pipe after `::::` is
 * replaced with '-', the name under which its copy is stored.
 */
const commandOf = (parsed: Parsed): string[] => {
  const { command, combinations } = sourcesOfItems(parsed);
  let areFiles = false;
  const sources = combinations.map((word) => {
    if (indexOfSourceMarker([word]) === 0) areFiles = word.startsWith('::::');
    return areFiles && isStream(word) ? '-' : word;
  });
  return [...command, ...sources];
};

export const masterSpecOf = (parsed: Parsed): JobSpec => ({
  flags: masterFlagsOf(parsed.flags),
  operands: commandOf(parsed),
});

type Work = Pick<SubmitOrder, 'directory' | 'spec' | 'replacementsMax'>;

/** The digest used to check whether a later `submit` describes the same work. */
export const digestOfWork = ({ directory, spec, replacementsMax }: Work, lists: string): string =>
  createHash('sha256')
    .update(JSON.stringify([directory, flagArguments(spec.flags), spec.operands, replacementsMax]))
    .update(lists)
    .digest('hex');

/** Throws E_USAGE if the options are invalid. */
export const prepareOrder = async (
  parsed: Parsed,
  { warn, standardInput, directory = workingDirectory(), variables }: Submitter,
): Promise<SubmitOrder> => {
  const { values } = parsed;
  if (values['fail-fast'] === true)
    refuseUsage(
      '--fail-fast cannot be used with submit, because its nodes start and stop independently',
    );
  // Called only to reject conflicting output flags now, instead of in each batch job.
  requestedOutput({ ...values, json: false }, false);
  const environment = { ...(variables ?? exactEnvironment()), PWD: directory };
  const nodeSettings = await settingsOfNode(parsed, directory);
  if (nodeSettings.exportTo !== null) checkExport(nodeSettings.exportTo, nodeSettings);
  const inform = nodeSettings.quiet ? () => undefined : warn;
  const memoryUnitNotice = noticeOfMemoryFlag(parsed);
  if (memoryUnitNotice !== null) inform(memoryUnitNotice);
  const needs = itemNeedsOf(values, UNLIMITED_HOST, { allProcessors: Infinity, siblings: 1 });
  const { settings: listed, inputs } = await readLists(
    { ...nodeSettings, master: { ...nodeSettings.master, ...(needs && { needs }) } },
    sourcesOfItems(parsed).inputs,
    standardInput,
  );
  const settings = await resolveOnlyScope(
    values['dry-run'] === true ? withEarlierPreviews(listed) : listed,
  );
  const { nodes = 1, 'max-replacements': replacementsMax = 0 } = values;
  const logs = join(settings.output, ALLOCATION_LOGS);
  const system = chosenSystem(values['batch-system']);
  const plan = await planAllocation(system, { settings, values, logs });
  if (plan.notice !== undefined) inform(plan.notice);
  const jobs = {
    name: generateBatchJobName(plan.name ?? basename(settings.output), settings.dir),
    user: process.getuid?.() ?? 0,
    options: [...plan.options],
    ...(plan.cluster === undefined ? {} : { cluster: plan.cluster }),
  };
  const work = { directory, spec: masterSpecOf(parsed), replacementsMax };
  return {
    warn,
    inform: inform,
    notices: new NoticeFormatter(parsed, settings),
    ...work,
    secrets: secretFlagsOf(parsed),
    environment,
    settings,
    step: await resolvePipelineStep(settings, settings.master),
    identity: randomBytes(16).toString('hex'),
    nodes,
    system,
    plan,
    jobs,
    logs,
    inputs,
    work: digestOfWork(work, inputs.map(({ sha256 }) => sha256).join()),
  };
};

export const publicSpecOf = ({ spec, secrets }: SubmitOrder): JobSpec => ({
  ...spec,
  flags: omitFlags(spec.flags, secrets),
});

export const renderBatchScript = (order: SubmitOrder, submission: number): string => {
  const submissionDirectory = join(order.settings.dir, layout.submission(submission));
  return batchScript({
    ...order,
    submitCommand: order.system.submitCommand(
      order.jobs,
      join(submissionDirectory, SUBMISSION_FILES.script),
      {
        ticket: 'TICKET',
      },
    ),
    program: selfWords(),
    exports: exportLines(order.secrets),
    options: flagArguments({
      ...publicSpecOf(order).flags,
      'stored-input': order.inputs.map((input) => referenceTo(submission, input)),
    }),
    command: order.spec.operands,
    logs: order.plan.scriptOpensLog ? order.logs : null,
  });
};
