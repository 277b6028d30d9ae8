/**
 * Implements BatchSystem for Grid Engine, using qsub, qstat, qdel, qalter and qconf.
 *
 * Options are passed on qsub's command line, where they override those of sge_request(5). With
 * `-r y`, Grid Engine itself restarts a batch job whose host has failed. A batch job requeues
 * itself by exiting with a special status, which works without contacting the qmaster, and on hosts
 * that may not submit jobs.
 */
import { dirname } from 'node:path';
import { workingDirectory } from '../../../host/process/raw-bytes.ts';
import { messageOf, type FlockstepError } from '../../../base/errors/errors.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';
import type {
  BatchJobSelector,
  BatchSystem,
  Requeue,
  BatchSubmitOptions,
} from '../batch-system.ts';
import { batchError, REQUEST_TIMEOUT_MS, runSubmit } from '../program.ts';
import { locateInOwnPath } from '../../../host/process/locate-program.ts';
import {
  runGridEngineCommand,
  jobIdIn,
  LIMIT_VARIABLE,
  stdoutLinesOf,
  requireUnfilteredQstat,
  parseGridEngineTime,
  gridEngineEnvironment,
} from './grid-engine-commands.ts';
import { listQconfNames, nodeRequest } from './grid-engine-node.ts';
import { groupOptions, lastOptionValues, type NativeOption } from '../native-options.ts';
import { hardOptions, resourcesIn, parseGridEngineOptions } from './grid-engine-options.ts';
import {
  isKillAnnounced,
  isGridEngineTimeUp,
  jobSetting,
  gridEngineJob,
} from './grid-engine-own-job.ts';
import {
  fitsNoQueue,
  listGridEngineJobs,
  nativeName,
  readGridEngineQueue,
  gridEngineStateOf,
  type QstatEntry,
} from './grid-engine-queue.ts';

/** sge_shepherd(8) puts a job that ends with this status back into the queue. */
const REQUEUE_STATUS = 99;

/**
 * Options for every batch job, unless the user overrides them. `-C ''` stops qsub from reading
 * directives in the script, and -V passes on the environment. Output goes to /dev/null and the
 * script opens its own log, because if Grid Engine fails to open a log, the job stays in the queue
 * forever in the error state Eqw.
 */
const DEFAULT_OPTIONS: readonly NativeOption[] = [
  ['-S', '/bin/bash'],
  ['-C', ''],
  ['-b', 'n'],
  ['-now', 'n'],
  ['-w', 'n'],
  ['-V'],
  ['-r', 'y'],
  ['-notify'],
  ['-j', 'y'],
  ['-o', '/dev/null'],
];

/**
 * Returns the qsub options that charge a batch job to `account`. -A only labels the accounting
 * record. Fair share and access depend on the project, so -P is passed too if a project of that
 * name exists.
 */
const accountOptions = async (account: string | undefined): Promise<NativeOption[]> => {
  if (account === undefined) return [];
  const isProject = (await listQconfNames('-sprjl')).includes(account);
  return (isProject ? ['-A', '-P'] : ['-A']).map((name) => [name, account]);
};

/**
 * Returns the options that request `timeMs` as the time limit, unless the user's mandatory requests
 * (`hard`) already set h_rt. Also passes the shortest limit to the batch job in LIMIT_VARIABLE.
 */
const timeOptions = (timeMs: number | undefined, hard: readonly NativeOption[]): NativeOption[] => {
  const userRequests = resourcesIn(hard);
  const seconds =
    timeMs === undefined || userRequests.has('h_rt') ? null : Math.ceil(timeMs / 1000);
  const limits = [
    seconds,
    parseGridEngineTime(userRequests.get('h_rt')),
    parseGridEngineTime(userRequests.get('s_rt')),
  ];
  const limit = Math.min(...limits.map((each) => each ?? Infinity));
  const options: NativeOption[] = seconds === null ? [] : [['-l', `h_rt=${seconds}`]];
  return limit === Infinity ? options : [...options, ['-v', `${LIMIT_VARIABLE}=${limit}`]];
};

const plan: BatchSystem['plan'] = async (request) => {
  const userOptions = parseGridEngineOptions(request.more);
  const hard = hardOptions(userOptions);
  requireUnfilteredQstat();
  const node = await nodeRequest(request, hard);
  const has = (name: string): boolean => lastOptionValues(userOptions, name) !== undefined;
  const directory = workingDirectory();
  // Grid Engine expands variables in -wd, so use / if the path has special characters. The script
  // changes directory anyway.
  const directoryOption: NativeOption = ['-wd', /^[\w/.+@=-]+$/.test(directory) ? directory : '/'];
  const ownOptions: NativeOption[] = [
    ...DEFAULT_OPTIONS,
    ...(has('-cwd') ? [] : [directoryOption]),
    ...(await accountOptions(request.account)),
  ].filter(([name]) => !has(name));
  const optionsWith = (nodeOptions: readonly NativeOption[]): string[] =>
    [
      ...(has('-clear') ? [['-clear']] : []),
      // Make the following requests mandatory. A defaults file may end with -soft in effect, which
      // would turn them into mere preferences.
      ['-hard'],
      ...ownOptions,
      ...(request.partition === undefined ? [] : [['-q', request.partition]]),
      ...timeOptions(request.timeMs, hard),
      ...nodeOptions,
      ...userOptions.filter(([name]) => !/^-(N|clear|terse)$/.test(name)),
    ].flat();
  return {
    options: optionsWith(node.options),
    ...(node.fallback && { fallbacks: [optionsWith(node.fallback)] }),
    name: lastOptionValues(userOptions, '-N')?.[0] ?? null,
    scriptOpensLog: !has('-o'),
    notice: node.notice,
  };
};

/**
 * Returns the CPUs that these qsub options request. Memory and GPUs are omitted, because the
 * options do not show whether the site multiplies those amounts by the number of CPUs.
 */
const roomOf: BatchSystem['roomOf'] = (options) => {
  const [, slots = '1'] = lastOptionValues(groupOptions(options), '-pe') ?? [];
  const most = /(?:^|-)([0-9]+)$/.exec(slots)?.[1];
  return most === undefined ? {} : { cpus: Number(most) };
};

/** Options that delay the first start. They are omitted for replacement batch jobs. */
const FIRST_START_OPTION = /^-(a|h|hold_jid)$/;

const submitCommand = (
  { name, options }: BatchJobSelector,
  script: string,
  { ticket, isReplacement = false, after = [] }: BatchSubmitOptions,
): string[] => {
  const applicable = groupOptions(options).filter(
    ([each]) => !(isReplacement && FIRST_START_OPTION.test(each)),
  );
  const awaited = [
    ...applicable.flatMap(([each, list = '']) => (each === '-hold_jid' ? [list] : [])),
    ...after,
  ];
  return [
    'qsub',
    ...applicable.filter(([each]) => each !== '-hold_jid').flat(),
    ...(awaited.length === 0 ? [] : ['-hold_jid', awaited.join(',')]),
    ...['-terse', '-N', nativeName(name), script, ticket],
  ];
};

/** After these errors, the qmaster may still have queued the batch job. */
const UNANSWERED = /failed receiving|timeout|timed out|read error|unpack|no answer/i;
/**
 * The exit statuses of a rejected qsub. 25 means that a limit on the number of jobs was reached.
 */
const REFUSAL_STATUSES: readonly unknown[] = [1, 25];

const submit: BatchSystem['submit'] = (jobs, script, options) =>
  runSubmit(submitCommand(jobs, script, options), options.environment, {
    environmentFor: gridEngineEnvironment,
    isRefusal: ({ details: { status, stderr = '', isTimedOut = false } }) =>
      REFUSAL_STATUSES.includes(status) && !isTimedOut && !UNANSWERED.test(stderr),
    idIn: (lines) => {
      // Accept the verbose output too, because a site's qsub wrapper may drop -terse.
      const ids = lines.map((line) => /^(?:([0-9]+)\s*$|Your job ([0-9]+) )/.exec(line));
      const [, terse, verbose] = ids.findLast(Boolean) ?? [];
      return terse ?? verbose;
    },
  });

const refusalKind: BatchSystem['refusalKind'] = (message) => {
  if (/only \d+ jobs are allowed/i.test(message)) return 'job-limit';
  return /(no|neither|not a) submit/.test(message) ? 'host-denied' : null;
};

/** The messages with which qdel reports that a job is already gone or is being deleted. */
const CANCELLED_MESSAGE = /does not exist|has deleted job|for deletion|already in deletion/;

const cancel: BatchSystem['cancel'] = async (_jobs, ids) => {
  if (ids.length === 0) return;
  await runGridEngineCommand(['qdel', ...ids], REQUEST_TIMEOUT_MS).catch(
    (error: FlockstepError) => {
      const lines = stdoutLinesOf(error).filter((line) => line.trim() !== '');
      if (lines.length === 0) throw error;
      const failures = lines.filter((line) => !CANCELLED_MESSAGE.test(line));
      if (failures.length > 0) throw batchError(`qdel: ${failures.join('; ')}`);
    },
  );
};

const ownId = (): string | undefined => jobIdIn(process.env);

const ownEntry = async (jobs: BatchJobSelector): Promise<QstatEntry | undefined> =>
  (await listGridEngineJobs(jobs)).find(({ id }) => id === ownId());

/**
 * Whether the user has cancelled this batch job with qdel. The hard time limit (h_rt) sends the
 * same signals, but only qdel gives the job the state `d` in qstat.
 */
const isCancelled = async (jobs: BatchJobSelector): Promise<boolean> => {
  try {
    return (await ownEntry(jobs))?.letters.includes('d') === true;
  } catch (error) {
    if (!/(no|neither) submit/.test(messageOf(error))) throw error;
    // This host may not run qstat, so attribute a KILL announced before the time limit to qdel.
    return isKillAnnounced(process.env) && !isGridEngineTimeUp(process.env);
  }
};

const isRequeueForbidden = async (): Promise<boolean> => {
  const setting = jobSetting(process.env, 'forbid_reschedule');
  if (setting !== undefined) return setting !== '0';
  // A host that is not allowed to run qconf cannot submit a new batch job either. Requeueing is
  // then the only option, so assume that it is allowed.
  const lines = await runGridEngineCommand(['qconf', '-sconf']).catch(onFailure([]));
  return lines.some((line) => /FORBID_RESCHEDULE(?!=(false|0))/i.test(line));
};

/**
 * Resolves to the exit status that makes Grid Engine requeue this batch job, to 'requeued' if it is
 * already back in the queue, or to 'forbidden' if a new batch job must be submitted instead.
 */
const requeue = async (jobs: BatchJobSelector): Promise<Requeue> => {
  if (!isKillAnnounced(process.env))
    return (await isRequeueForbidden()) ? 'forbidden' : REQUEUE_STATUS;
  // Grid Engine is already killing the job, so exiting with REQUEUE_STATUS would have no effect.
  // Check why: after `qmod -rj`, the job is already back in the queue, whereas after the hard time
  // limit, a new batch job must be submitted.
  const own = await ownEntry(jobs);
  return own !== undefined && gridEngineStateOf(own) === 'waiting' ? 'requeued' : 'forbidden';
};

/**
 * Returns shell code that requeues the batch job at most `max` times. Grid Engine's RESTARTED
 * variable is not a counter, so each restart appends a line to the job's log, and those lines are
 * counted. If the log cannot be read, the job is not requeued.
 */
const requeueLine = (max: number): string =>
  [
    `log=/proc/$$/fd/1 killed="flockstep: the master of batch job $JOB_ID was killed; ` +
      'requeuing the batch job if --max-replacements allows"',
    `echo && echo "$killed" && [ -f "$log" ] && count=$(grep -acxF "$killed" "$log") &&`,
    `  [ "$count" -le ${max} ] && status=${REQUEUE_STATUS} &&`,
    `  grep -qsx forbid_reschedule=1 "$SGE_JOB_SPOOL_DIR/config" && qmod -rj "$JOB_ID"`,
  ].join('\n  ');

/**
 * PBS also has a program called qsub, so check that the one found in PATH is Grid Engine's. It is
 * taken to be PBS's if it is in the same directory as pbsnodes, and Grid Engine's qconf is not.
 */
const isInstalled = (): boolean => {
  const [qsub, qconf, pbsnodes] = ['qsub', 'qconf', 'pbsnodes'].map((name) => {
    const path = locateInOwnPath(name).file;
    return path === null ? null : dirname(path);
  });
  return qsub !== null && qconf !== null && (qsub === qconf || qsub !== pbsnodes);
};

export const gridEngine: BatchSystem<'Grid Engine'> = {
  ...gridEngineJob,
  script: { idVariable: 'JOB_ID', ticket: '$1', requeueLine },
  excludeHostAdvice: `--batch-option='-l h=!HOST'`,
  keepsLostJobs: true,
  isInstalled,
  plan,
  roomOf,
  submitCommand,
  submit,
  refusalKind,
  exceedsMemoryLimit: fitsNoQueue,
  queue: readGridEngineQueue,
  queueOfUser: async (jobs) =>
    (await listGridEngineJobs(jobs))
      .filter((job) => gridEngineStateOf(job) !== 'ending')
      .map(({ id, name }) => ({ id, name })),
  cancel,
  ownId,
  isCancelled,
  requeue,
};
