/**
 * The flag table: what each flag accepts, means and defaults to. A flag in one of JOB_FLAG_GROUPS
 * appears in help, the reference and completion. It is accepted by `run`, `master` and `agent`,
 * apart from the exceptions at the end of this file.
 */
import { MASTER_DEFAULTS, type MasterOptions } from '../../runner/master/options.ts';
import { CARRIER_OPTIONS } from '../../coordinator/members/rules/write-mode.ts';
import {
  ITEM_BYTES_MAX_DEFAULT,
  MASTERS_MAX,
  OUTPUT_FILES_MAX,
  OUTPUT_FILES_MAX_DEFAULT,
  SHARDS_MAX,
} from '../../base/records/limits.ts';
import {
  allocationTime,
  bytes,
  choice,
  epoch,
  exitList,
  fraction,
  fileExtension,
  integer,
  memoryLimitValue,
  failureLimit,
  path,
  PATH_NAME,
  runId,
  seconds,
  text,
  YEAR_SECONDS,
  type ValueKind,
} from './values.ts';
import {
  CLUSTER_TIMEOUT_MS,
  LOCK_TTL_MS,
  MEMBER_TTL_MS,
  OUTAGE_TIMEOUT_MS,
} from '../../base/records/timing.ts';
import { LOCK_VALUES } from './lock-values.ts';
import { causes, delays } from './value-lists.ts';
import { LOCK_OPTIONS } from '../../base/records/lock-kinds.ts';
import { ITEM_SECONDS_MAX, NEED_VALUES } from './column-needs.ts';
import { ANY_SUBMIT_PROGRAM, ENCLOSING_JOBS } from '../../jobs/batch/systems/enclosing.ts';

interface FlagOptions {
  /** The master option to which the flag's value is assigned unchanged. */
  readonly option?: keyof MasterOptions;
  /** The default, as a user would type it. Left out if there is none, or if `help` explains it. */
  readonly fallback?: string;
  /**
   * Omits the flag from help, because only flockstep itself passes it, to the processes that it
   * starts.
   */
  readonly hidden?: true;
  /** The flag may be repeated; its value is then a list. */
  readonly many?: true;
  /** The letter of the short form, such as `j` for `-j`. */
  readonly short?: string;
  /** An alternative long name, accepted only on the command line. */
  readonly alias?: string;
  /** The value is part of a command, so it need not be UTF-8. */
  readonly anyBytes?: true;
  /**
   * `run --masters N` does not pass the flag on as typed to the masters that it starts. Either
   * `run` acts on the flag itself, or it computes the value to pass.
   */
  readonly notForwarded?: true;
  /**
   * The flag cannot be set through its FLOCKSTEP_* environment variable. This does not apply to a
   * subcommand that redefines the flag in `CommandSpec.meanings`, as `results` does for --export.
   */
  readonly notFromEnvironment?: true;
  /** `agent` refuses the flag, because an agent runs no commands and prints no report. */
  readonly notForAgent?: true;
}

export interface FlagSpec<T = unknown> extends FlagOptions {
  /** The parser for the flag's value, or null for a switch, which takes no value. */
  readonly value: ValueKind<T> | null;
  readonly help: string;
}

/** The options of a master that accept a value of type T. */
type OptionFor<T> = {
  [Key in keyof MasterOptions]-?: [T] extends [MasterOptions[Key]] ? Key : never;
}[keyof MasterOptions];

type OptionsOfFlag<T> = Omit<FlagOptions, 'option'> & { readonly option?: OptionFor<T> };

const flag = <T, const O extends OptionsOfFlag<T> = object>(
  value: ValueKind<T>,
  help: string,
  options?: O,
): FlagSpec<T> & O => ({ value, help, ...(options as O) });

const toggle = (help: string, options?: OptionsOfFlag<boolean>): FlagSpec<boolean> => ({
  value: null,
  help,
  ...options,
});

const HEADER_LINE_MAX = 1_000_000;
const RENEWALS_MAX = 100_000;
export const WORKERS_MAX = 1024;
export const LEAVE_IDLE_SECONDS_DEFAULT = 30;

// These constants let the tables below use shorthand, as in `{ notForAgent }`.
const anyBytes = true;
const notForAgent = true;
const notForwarded = true;

const INPUTS = {
  input: flag(
    path('DIR|FILE|-'),
    'read inputs from a directory (every file below it), a file with one path per line, or - for such a list on ' +
      'standard input; may be repeated',
    { many: true, notForwarded },
  ),
  include: flag(
    text('PATTERN'),
    'in input directories, use only files whose name or path matches PATTERN, such as "*.cnf" or "hard/**"; ' +
      'may be repeated',
    { many: true },
  ),
  exclude: flag(
    text('PATTERN'),
    'skip files and directories whose name or path matches PATTERN; may be repeated',
    { many: true },
  ),
  null: toggle('paths and lines end with NUL, as `find -print0` writes them', { short: '0' }),
  feedback: toggle(
    'files left in {out} become new items; files with identical contents become a single item',
    {
      option: 'feedback',
    },
  ),
  watch: toggle(
    'keep scanning --input for new files, until the job is stopped or --watch-idle ends it; ' +
      'the input may be an AFL++ queue',
  ),
  'watch-idle': flag(
    seconds(1, ITEM_SECONDS_MAX),
    'with --watch: exit when all items are done and no input has arrived for this long',
    { option: 'watchIdleMs' },
  ),
  'once-per-content': toggle(
    'treat files with identical contents as one item (always on for --feedback and fuzzer ' +
      'queues); can be set only on a job’s first run',
    { option: 'oncePerContent' },
  ),
  'max-item-bytes': flag(
    bytes(),
    'maximum size of an input file; a larger input is rejected, and an item that writes a ' +
      'larger --feedback file fails (default: no limit for files that are read in place; ' +
      `${ITEM_BYTES_MAX_DEFAULT / 2 ** 20}M for files that are copied into the job, as with ` +
      '--watch or --feedback)',
  ),
  rehash: toggle('hash every input file again, even if its size and timestamps are unchanged'),
};

const PARAMETERS = {
  'each-line': flag(path('FILE|-'), 'each line is an item, and {} is its text'),
  table: flag(
    path('FILE|-'),
    'each row of a table (CSV, TSV, JSON Lines or .xlsx) is an item, and {column} is its value in that column',
  ),
  header: flag(
    {
      ...choice(':', [':']),
      accepts: 'a colon; write "--header :" with :::, or use --header-line with a table',
    },
    'the first value after each ::: is the name of its column, as in GNU parallel',
    { notFromEnvironment: true },
  ),
  'no-header': toggle('the table has no column names: its values are {1}, {2} and so on'),
  'header-line': flag(
    integer('N', 1, HEADER_LINE_MAX),
    'the line of the table that has the column names; the lines above it are skipped',
  ),
  sheet: flag(text('NAME|N'), 'the sheet of an .xlsx table, by name or by number from 1'),
  'skip-hidden-rows': toggle('skip the rows of an .xlsx table that are hidden or filtered out'),
  placeholder: flag(
    text('STRING'),
    'use STRING instead of {} as the placeholder in CMD, like xargs -I; braces are then left unchanged',
    { option: 'placeholder', short: 'I' },
  ),
  workdir: flag(
    path('DIR'),
    'start each command in DIR, which is created if missing and may contain placeholders ' +
      'such as {}, {out} or {scratch}. DIR does not affect how flockstep finds the program or ' +
      'the input files',
    { option: 'workdir', notFromEnvironment: true },
  ),
  makes: flag(
    path('PATH'),
    'declare a file or directory that the command writes, such as thumbs/{/.}.jpg; may be ' +
      'repeated. flockstep creates the parent directory, and fails any attempt that does ' +
      'not write PATH. If PATH is later removed or edited, --rerun changed remakes it',
    { many: true, notFromEnvironment: true },
  ),
  clean: toggle(
    "clear an item's --makes paths before each attempt; files that you wrote yourself are backed up",
    { notFromEnvironment: true },
  ),
  'dry-run': toggle(
    'preview the run without running anything: list the first few commands and why each ' +
      'would run, the paths checked for changes, and the finished items. Add --verbose for ' +
      'the full lists, or --json for a flockstep-dry-run-v1 object',
    { notForwarded },
  ),
};

const PIPELINES = {
  from: flag(
    path('JOB'),
    'use each successful item of JOB (an output directory) as an input; {} is a directory ' +
      'with that item’s stdout and files. If JOB is running or queued, its results are ' +
      'read as they arrive. If --from is given more than once, the jobs’ items are paired ' +
      'by name. With :::, --table or --each-line, each item is combined with every value, ' +
      'row or line',
    { many: true },
  ),
  with: flag(
    path('[NAME=]PATH', PATH_NAME),
    'declare a file, directory or earlier job that every item reads, available as {NAME}, which a job must have; ' +
      'when it changes, the items run again; may be repeated',
    { many: true, notFromEnvironment: true },
  ),
  name: flag(text('TEMPLATE'), 'name the items after their columns, as in {sample}-{lane}', {
    notFromEnvironment: true,
  }),
  gather: toggle(
    'with --from: combine all items into a single item when the earlier job is complete; ' +
      '{} is a directory with one subdirectory per earlier item',
  ),
  'group-by': flag(text('COLUMN'), 'like --gather, with one item for each value of this column'),
  'allow-failed': toggle(
    'with --gather or --group-by: omit items that failed in an earlier step; the exit status is still 1',
  ),
};

const EXPLORATION = {
  engine: flag(
    choice('NAME', ['symcc', 'command']),
    'how CMD produces new inputs (children): "symcc" if it is built with SymCC, "command" if it writes ' +
      'them to {out} (default: "command" if CMD contains {out}, otherwise "symcc")',
  ),
  coverage: flag(
    path('BINARY'),
    'the AFL++ build of the target, used to measure the coverage of generated inputs. You ' +
      'can include arguments, as in "./app-afl -x {}". Otherwise, BINARY gets the arguments ' +
      'of CMD with --engine symcc, and only the input with --engine command',
  ),
  'sanitizer-build': flag(
    path('BINARY'),
    'a sanitizer build of the target. flockstep reruns kept and crashing inputs with this ' +
      'build to detect and report errors. Unless you include arguments, BINARY gets those of ' +
      'the --coverage build',
  ),
  stdin: toggle('CMD and the --coverage build read the input from standard input'),
  extension: flag(
    fileExtension,
    'use the extension .EXT for input files passed to CMD, the --coverage build and the fuzzers',
  ),
  keep: flag(
    choice('WHICH', ['new', 'all']),
    'which generated inputs (children) to keep and run: "new" for those with new coverage, or "all"',
    { fallback: 'new' },
  ),
  reserve: flag(
    integer('N', 0, 1_000_000),
    'when fewer than N items are waiting, keep workers busy by also keeping inputs that add ' +
      'no coverage but reach a new combination of edges (default: twice the number of ' +
      'workers, or 64 if that is more)',
  ),
  prune: toggle('make SymCC skip branches that the same worker has already tried'),
  'hang-timeout': flag(
    seconds(0.02, 3600),
    'time limit for the --coverage build on one child; a child that exceeds it counts as a hang',
    { fallback: '1' },
  ),
  'memory-limit': flag(
    memoryLimitValue(),
    'resident memory limit in an exploration: the executor or the --coverage build is ' +
      'killed if it exceeds SIZE; "none" means no limit (default: 2G for the --coverage ' +
      'build, none for the executor). For other jobs, use --memory-per-item',
  ),
  plateau: flag(
    seconds(1, YEAR_SECONDS),
    'stop with exit status 75 (resumable) after this long without new coverage',
  ),
  'stop-on-finding': toggle('stop with exit status 77 at a new crash or hang'),
  'afl-sync': flag(
    path('DIR'),
    'exchange inputs with the AFL++ instances in DIR. With --fuzzers, DIR defaults to afl/ ' +
      'in the output directory. With either option, the exploration keeps waiting for new ' +
      'inputs until it is stopped',
  ),
  fuzzers: flag(
    integer('N', 0, 1024),
    'run N afl-fuzz instances of the --coverage build on each host',
  ),
  'fuzzer-options': flag(text('OPTIONS'), 'extra options for afl-fuzz, such as "-x words.dict"'),
};

/** A job is an exploration if any of these flags is given. */
export const EXPLORATION_FLAGS = Object.keys(EXPLORATION) as FlagName[];

const RESULTS = {
  output: flag(path('DIR'), 'output directory; if missing, it is created by `run` or --create', {
    fallback: 'flockstep-out',
    notForwarded,
  }),
  export: flag(
    path('DIR'),
    'when the job finishes, write the stdout, stderr and {out} files of each done item to DIR/NAME',
    { notForAgent, notForwarded, notFromEnvironment: true },
  ),
  current: toggle('with --export: remove the exported items that are no longer selected', {
    notForAgent,
    notForwarded,
    notFromEnvironment: true,
  }),
  all: toggle('with --export: also export and keep the items that are no longer selected', {
    notForAgent,
    notForwarded,
    notFromEnvironment: true,
  }),
  results: flag(
    choice('HOW', ['files', 'table']),
    'result format: "files" stores one JSON file per result; "table" stores all results in a few JSON Lines files',
    { fallback: 'files' },
  ),
  'max-output': flag(
    bytes(),
    'cut each of a command’s stdout and stderr after BYTES, keeping up to 64 KiB from the end and ' +
      'marking the gap. By default, stderr is cut after 64M, and an item fails if its stdout ' +
      'exceeds 1G. For {out}, see --max-out-bytes',
    { option: 'outputBytesMax', notForAgent },
  ),
  'max-out-bytes': flag(
    bytes(),
    'maximum total size of {out}; an item that exceeds it fails without a retry, but its files are kept; ' +
      'for stdout and stderr, see --max-output (default: no limit)',
  ),
  'max-out-files': flag(
    integer('N', 1, OUTPUT_FILES_MAX),
    'maximum number of files in {out}; an item that exceeds it fails without a retry, but its files are kept',
    { fallback: String(OUTPUT_FILES_MAX_DEFAULT) },
  ),
  joblog: flag(path('FILE'), 'append a line per finished item, in GNU parallel’s format', {
    notForAgent,
  }),
};

const FAILURES = {
  'max-attempts': flag(integer('N', 1, 1000), 'attempts before an item counts as failed', {
    option: 'maxAttempts',
    fallback: String(MASTER_DEFAULTS.maxAttempts),
  }),
  'retry-on': flag(
    causes(),
    'which failures to retry: a list of exit status numbers, "exit" (any status), "signal", "timeout" or ' +
      '"memory" (default: all)',
    { option: 'retryOn' },
  ),
  'retry-delay': flag(
    delays(seconds(0, ITEM_SECONDS_MAX)),
    'delay before a retry, during which the worker can run other items; a list such as 10s,5m sets successive ' +
      'delays (default: none)',
    { option: 'retryDelaysMs' },
  ),
  'accept-exit': flag(
    exitList(),
    'exit statuses that count as success, in addition to 0. LIST may also contain "timeout" ' +
      '(exceeding --timeout) and "memory" (exceeding --memory-per-item). "any" on its own ' +
      'accepts every exit status, but not death by a signal',
    { option: 'acceptExit', fallback: String(MASTER_DEFAULTS.acceptExit) },
  ),
  'max-failures': flag(
    failureLimit(),
    'stop with exit status 75 (resumable) once N items have failed in this run, or P% of the finished ' +
      'items; a percentage applies after 20 items have finished (default: never)',
    { option: 'maxFailures' },
  ),
  'retry-failed': toggle('rerun failed items, resetting their attempt counts'),
  rerun: flag(
    choice('WHICH', ['all', 'changed', 'failed']),
    'rerun finished items: "all", "changed" (those whose results are outdated or lost) or "failed"; ' +
      'the newest result is used',
  ),
  touch: toggle(
    'mark results as up to date without running anything; this accepts outdated results ' +
      'and edited output. An item that has never run is marked as done if its --makes paths ' +
      'exist',
    { notForAgent, notForwarded, notFromEnvironment: true },
  ),
  only: flag(
    text('ITEM'),
    'restrict --rerun, --retry-failed or --touch to this item, or to those that match a glob; ' +
      'in a pipeline, their dependents run too; may be repeated',
    { many: true, notForAgent, notFromEnvironment: true },
  ),
  epoch: flag(
    epoch(),
    'refuse to run if the directory holds a job with an id other than E; --verbose prints ' +
      'a job’s id (default: the id of the existing job, or a new id)',
    { option: 'epoch' },
  ),
  'fail-fast': toggle(
    'stop with exit status 75 (resumable) when a master is lost, instead of continuing without it',
    { option: 'failFast' },
  ),
  'stopped-ok': toggle(
    'exit with status 0 instead of 75 when asked to stop, so that Slurm jobs with an afterok ' +
      'dependency on this job can start',
    {
      notForAgent,
      notForwarded,
    },
  ),
};

const RESOURCES = {
  workers: flag(
    integer('N', 1, WORKERS_MAX),
    'number of commands that each master runs at once (default: the CPUs that the host and the batch system ' +
      'allow, divided by the number of masters on the host)',
    { short: 'j', alias: 'jobs', notForwarded },
  ),
  timeout: flag(
    NEED_VALUES.timeout,
    'time limit per attempt; 0 = none; with a list such as 1h,4h, an item that runs out of time ' +
      'is retried with the next limit in the list',
    { fallback: '0' },
  ),
  'max-time': flag(
    seconds(1, YEAR_SECONDS),
    'stop within this time, and start no item that cannot finish by then (default: the end of the ' +
      'batch job, if known)',
    { notForAgent },
  ),
  'max-interruptions': flag(
    integer('N', 0, 1_000_000),
    'fail an item once it has run N times for an entire batch job (or --max-time period) ' +
      `without finishing; 0 = never (default: ${MASTER_DEFAULTS.maxInterruptions})`,
    { option: 'maxInterruptions', notForAgent },
  ),
  'cpus-per-item': flag(
    NEED_VALUES['cpus-per-item'],
    'CPUs reserved for each command; this limits how many commands run at once, and OMP_NUM_THREADS and similar ' +
      'variables are set unless you have set them',
    { notForAgent },
  ),
  pin: toggle('bind each command to its own CPUs: one, or as many as --cpus-per-item', {
    notForAgent,
  }),
  'memory-per-item': flag(
    NEED_VALUES['memory-per-item'],
    'memory that one command needs; limits concurrent commands to what fits in the host’s or batch job’s memory; ' +
      'with a list such as 4G,16G, an item that runs out of memory is retried with the next size; ' +
      'in an exploration, see also --memory-limit',
    { notForAgent },
  ),
  'enforce-memory': toggle(
    'kill a command that exceeds its --memory-per-item, instead of warning',
    { option: 'enforceMemory', notForAgent },
  ),
  'gpus-per-item': flag(
    NEED_VALUES['gpus-per-item'],
    'GPUs reserved for each command, listed in CUDA_VISIBLE_DEVICES and its equivalents; with ' +
      'a fraction such as 0.5, commands share a GPU, but flockstep does not limit their GPU memory',
    { notForAgent },
  ),
  delay: flag(
    seconds(0, ITEM_SECONDS_MAX),
    'minimum delay between command starts on a host (default: none)',
    { notForAgent, notFromEnvironment: true },
  ),
  setup: flag(
    text('CMD'),
    'bash command that runs once on each host before its first item; ' +
      'variables that it exports are passed to every item’s command',
    {
      notForAgent,
      anyBytes,
    },
  ),
  'shutdown-grace': flag(
    seconds(0, 3600),
    'time that commands get to exit between SIGTERM and SIGKILL (2 s unless you set this ' +
      'option). If you set it, a master also forwards SIGTERM to its commands immediately. ' +
      'Separately, S limits how long the master’s own shutdown may take',
    {
      option: 'shutdownGraceMs',
      fallback: String(MASTER_DEFAULTS.shutdownGraceMs / 1000),
    },
  ),
};

const MASTERS = {
  'run-id': flag(
    runId(),
    'name by which the masters of one run find each other (default: the launcher’s job and step, ' +
      'else "default")',
    { notForwarded },
  ),
  'join-timeout': flag(seconds(0.1, 86_400), 'how long a master waits for the others to start', {
    option: 'joinTimeoutMs',
    fallback: String(MASTER_DEFAULTS.joinTimeoutMs / 1000),
  }),
  'member-ttl': flag(
    seconds(MEMBER_TTL_MS.least / 1000, MEMBER_TTL_MS.most / 1000),
    'a master that writes no heartbeat for this long counts as lost, and the others run its items',
    { option: 'memberTtlMs', fallback: String(MASTER_DEFAULTS.memberTtlMs / 1000) },
  ),
};

const FILE_SYSTEM = {
  dir: flag(
    path('DIR'),
    'coordination directory shared by all masters (default: .flockstep in the output directory)',
    { notForwarded },
  ),
  lock: flag(
    choice('KIND', LOCK_OPTIONS),
    'kind of lock: "auto" tries flock, then fcntl; "names" needs no file locks, and is for mounts whose ' +
      'locks do not reach other hosts',
    { option: 'lock', fallback: MASTER_DEFAULTS.lock },
  ),
  'cluster-timeout': flag(
    seconds(CLUSTER_TIMEOUT_MS.least / 1000, CLUSTER_TIMEOUT_MS.most / 1000),
    'time limit for each cross-host lock test (proof)',
    { option: 'clusterTimeoutMs', fallback: String(MASTER_DEFAULTS.clusterTimeoutMs / 1000) },
  ),
  'outage-timeout': flag(
    seconds(OUTAGE_TIMEOUT_MS.least / 1000, OUTAGE_TIMEOUT_MS.most / 1000),
    'how long to wait for a file server that does not respond (default: 30m). With ' +
      '--fail-fast, or if --member-ttl or --cluster-timeout is below its default, the wait ' +
      'defaults to roughly --member-ttl',
    { option: 'outageTimeoutMs' },
  ),
  'renew-interval': flag(
    seconds(0, 86_400),
    'interval between cross-host lock tests (proofs); 0 = test only once',
    {
      option: 'renewIntervalMs',
      fallback: String(MASTER_DEFAULTS.renewIntervalMs / 1000),
    },
  ),
  'renew-jitter': flag(
    fraction(0, 0.5),
    'delay each periodic lock test by a random time, up to this fraction of --renew-interval',
    {
      option: 'renewJitter',
      fallback: String(MASTER_DEFAULTS.renewJitter),
    },
  ),
  'renew-whole': toggle(
    'test the lock from every host in each repeated proof; by default, if there are more than 64 ' +
      'hosts, they take turns',
    { option: 'renewWhole' },
  ),
  carrier: flag(
    choice('HOW', CARRIER_OPTIONS),
    'how masters write the status files that other hosts read; "in-place" rewrites one ' +
      'file, "fresh-name" creates a new file each time (for file systems that cache ' +
      'rewritten files), "both" does both, and "auto" chooses by measuring',
    { option: 'carrier', fallback: MASTER_DEFAULTS.carrier },
  ),
  shards: flag(
    integer('N', 1, SHARDS_MAX),
    'number of ledger shards; more shards let more masters write concurrently. It can be ' +
      'set only on a job’s first run (default: two to four per master, or 64 with --join)',
    { option: 'shards' },
  ),
  'snapshot-every': flag(
    integer('N', 2, 1_000_000),
    'write a snapshot of each ledger shard after at least N writes to it, so that the job loads faster',
    { option: 'snapshotEvery', fallback: String(MASTER_DEFAULTS.snapshotEvery) },
  ),
  'cluster-key': flag(
    path('FILE'),
    'file with a secret key that authenticates remote calls and replies; the file must ' +
      'hold 32 to 4096 bytes, have mode 0600, and be identical for all masters',
  ),
  'call-journal': flag(
    path('state|DIR'),
    'where a master records the remote calls that it has answered, so that they do not run ' +
      'twice; "state" means the coordination directory. A local DIR is faster, but a master ' +
      'that restarts on another host cannot read its records',
    { fallback: 'state' },
  ),
};

const OUTPUT = {
  print: toggle('print the whole output of each command when it exits', { notForAgent }),
  'keep-order': toggle('print the outputs in the order of the inputs; implies --print', {
    short: 'k',
    notForAgent,
  }),
  tag: toggle('with --print: prefix each line with the input’s name', {
    notForAgent,
    notForwarded,
  }),
  metrics: flag(
    path('FILE'),
    'keep the job’s metrics in FILE, for the textfile collector of Prometheus’ node_exporter',
  ),
  notify: flag(
    text('CMD'),
    'shell command that runs when the job ends or needs attention; it receives the message on standard input',
    { notForAgent, anyBytes },
  ),
  'notify-bugs': toggle('also run the --notify command for each new bug of an exploration', {
    notForAgent,
  }),
  verbose: toggle('also report the job’s id, the kind of lock in use and what each master did', {
    notForAgent,
  }),
  quiet: toggle(
    'print only errors and important warnings, such as rejected inputs, outdated results, ' +
      'failed items and the reason that a run ended early',
    {
      notForwarded,
    },
  ),
  progress: flag(
    choice('HOW', ['auto', 'live', 'lines', 'none']),
    'how progress is shown: "live" rewrites one line, "lines" prints a line periodically, and "auto" selects ' +
      '"live" on a terminal',
    { fallback: 'auto', notForAgent, notForwarded },
  ),
  json: toggle('print one JSON object on standard output instead of text', { notForwarded }),
};

/**
 * Flags that control how masters are started. `run` takes only the first; `master` and `agent` take
 * the rest.
 */
const PLACEMENT = {
  masters: flag(integer('N', 1, MASTERS_MAX), 'number of masters to start on this host', {
    fallback: '1',
    notForwarded,
  }),
  size: flag(integer('N', 1, MASTERS_MAX), 'total number of masters (default: from the launcher)'),
  rank: flag(
    integer('R', 0, MASTERS_MAX - 1),
    'number of this master, from 0; master 0 coordinates the others (default: from the launcher, ' +
      'else the masters number themselves)',
  ),
  join: toggle(
    'join the masters that are running in the directory, or start alone if there are none; with ' +
      '--run-id, join only that run',
  ),
  create: toggle('create the output and coordination directories if missing (`run` always does)'),
  'leave-idle': flag(
    seconds(0, ITEM_SECONDS_MAX),
    'exit with status 0 after this long without work, while the other masters continue; 0 = never ' +
      `(default: ${LEAVE_IDLE_SECONDS_DEFAULT} for \`submit\`, else never)`,
  ),
};

/** Flags for the batch jobs that `submit` requests. */
const ALLOCATIONS = {
  nodes: flag(integer('N', 1, MASTERS_MAX), 'number of single-node batch jobs', { fallback: '1' }),
  time: flag(allocationTime(), 'time limit of each batch job, such as 30m, 2h or 1-12:00:00'),
  partition: flag(text('NAME'), 'the partition or queue of the batch jobs'),
  account: flag(text('NAME'), 'the account to charge for the batch jobs'),
  cpus: flag(
    integer('N', 1, 4096),
    'CPUs per batch job; must be at least --cpus-per-item. By default, a batch job gets a ' +
      'whole node. With --gpus, it gets one CPU per GPU instead, or more if its commands ' +
      'need them',
  ),
  gpus: flag(integer('N', 1, 64), 'GPUs per batch job'),
  'batch-system': flag(
    choice('NAME', ['auto', ...ENCLOSING_JOBS.map(({ flagValue }) => flagValue)]),
    'the batch system; auto selects the one whose commands are installed',
    { fallback: 'auto' },
  ),
  'batch-option': flag(
    text('OPTIONS'),
    `extra options for ${ANY_SUBMIT_PROGRAM}, e.g. "--qos=long" or "-l arch=lx-amd64"; may be repeated`,
    { many: true },
  ),
  sbatch: flag(text('OPTIONS'), 'like --batch-option, for Slurm only', { many: true }),
  'max-replacements': flag(
    integer('N', 0, 10_000),
    'how many times a batch job is replaced if it ends while items are left',
    { fallback: '20' },
  ),
  allocation: flag(
    text('ID'),
    'identifies the batch job that this master runs in; set by `submit`',
    {
      hidden: true,
    },
  ),
  'stored-input': flag(text('COPY=NAME'), 'a copy of an input list or table, stored by `submit`', {
    hidden: true,
    many: true,
  }),
};

/** Flags for the commands that do not run a job. */
const OTHERS = {
  csv: toggle('print CSV, for spreadsheets and programs'),
  raw: toggle('do not escape spreadsheet formulas'),
  jsonl: toggle('print JSON Lines, one object per item'),
  columns: flag(text('LIST'), 'print these columns, separated by commas'),
  fields: toggle('add a column for each JSON field in the last output line'),
  failed: toggle('only failed items'),
  done: toggle('only items that are done'),
  findings: toggle('list an exploration’s crashes and hangs'),
  minimize: toggle(
    'shrink the input that reproduces the specified bug; if no bug is specified, do so for ' +
      'every open bug',
  ),
  'report-file': flag(path('FILE'), 'write the report to FILE; - is standard output', {
    fallback: 'report.html',
    short: 'o',
  }),
  renew: flag(integer('K', 0, RENEWALS_MAX), 'repeat the lock test K more times', {
    fallback: '0',
  }),
  'peer-dir': flag(
    path('DIR2'),
    'path to the same directory on a second mount, to test locking and file visibility between mounts',
  ),
  deadline: flag(
    LOCK_VALUES.deadline,
    'give up if the lock is not acquired within this time; 0 tries once (default: no limit)',
  ),
  ttl: flag(LOCK_VALUES.ttl, 'let others take the lock if this host is silent for this long', {
    fallback: String(LOCK_TTL_MS.fallback / 1000),
  }),
  'probe-timeout': flag(seconds(1, 600), 'time limit per probe', { fallback: '20' }),
  now: toggle('also terminate the running commands, and wait for the masters to exit'),
  'answer-timeout': flag(seconds(0.1, 86_400), 'how long to wait for the masters to respond', {
    fallback: '120',
  }),
  yes: toggle('make the changes; without this option, only print them'),
  master: flag(integer('R', 0, MASTERS_MAX - 1), 'only leases held by the master with rank R'),
  retire: toggle(
    'also remove the job’s ledger, logs and other bookkeeping; your input files and the ' +
      'result files are kept, but the next run starts from scratch',
  ),
  replaced: toggle('also remove the results that newer ones have replaced', {
    notFromEnvironment: true,
  }),
  files: toggle('also remove the output files of finished items; the items still count as done', {
    notFromEnvironment: true,
  }),
  contents: toggle('also read every stored file; results with a damaged file then count as lost', {
    notFromEnvironment: true,
  }),
  unfinished: toggle('retire the job even if items are left, after which it cannot be resumed'),
  'max-files': flag(integer('N', 1, 1_000_000_000), 'remove at most N files and directories'),
  'max-seconds': flag(seconds(1, YEAR_SECONDS), 'stop removing after this time'),
  parent: flag(
    integer('PID', 1, 2 ** 31 - 1),
    'PID of the parent process; the master reports only to that process, and stops gracefully when it exits',
    { hidden: true },
  ),
  follow: toggle('print the output as it is written, until the item finishes', { short: 'f' }),
  version: toggle('print the version', { short: 'V' }),
  help: toggle(
    'print help; add --all for every option, or a topic for its options, as in `run ' +
      '--help inputs`',
    {
      short: 'h',
    },
  ),
};

export const FLAGS = {
  ...INPUTS,
  ...PARAMETERS,
  ...PIPELINES,
  ...EXPLORATION,
  ...RESULTS,
  ...FAILURES,
  ...RESOURCES,
  ...MASTERS,
  ...FILE_SYSTEM,
  ...OUTPUT,
  ...PLACEMENT,
  ...ALLOCATIONS,
  ...OTHERS,
};

export type FlagName = keyof typeof FLAGS;

/** The type of one parsed value of the flag `F`. */
type Single<F> = F extends FlagSpec<infer T> ? T : never;
type Parsed<F> = F extends { many: true } ? Single<F> | readonly Single<F>[] : Single<F>;
/** The result of parsing. Switches are always present; other flags only if given or defaulted. */
export type FlagValues = {
  readonly [K in FlagName]?: Parsed<(typeof FLAGS)[K]> | undefined;
};

/**
 * Copies each flag's value to the master option that its `option` field names. Skips flags that
 * have no such field or no value.
 */
export const optionsOfFlags = (values: FlagValues): Partial<MasterOptions> =>
  Object.fromEntries(
    Object.entries<FlagSpec>(FLAGS).flatMap(([name, { option }]) => {
      if (option === undefined) return [];
      const value = values[name as FlagName];
      return value === undefined ? [] : [[option, value]];
    }),
  );

export interface FlagGroup {
  /** The name that selects this group in `--help SUBJECT`. */
  readonly subject: string;
  readonly title: string;
  readonly flags: readonly FlagName[];
}

const group = (subject: string, title: string, flags: object): FlagGroup => ({
  subject,
  title,
  flags: Object.keys(flags) as FlagName[],
});

/** Ordered from most to least commonly used. */
const JOB_FLAG_GROUPS: readonly FlagGroup[] = [
  group('inputs', 'Inputs', INPUTS),
  group('parameters', 'Parameters', PARAMETERS),
  group('results', 'Results', RESULTS),
  group('pipelines', 'Pipelines', PIPELINES),
  group('failures', 'Failures and running again', FAILURES),
  group('resources', 'Time and resources', RESOURCES),
  group('exploration', 'Exploration', EXPLORATION),
  group('masters', 'Masters', MASTERS),
  group('lock', 'Lock and file system', FILE_SYSTEM),
  group('output', 'Output', OUTPUT),
];

/** The flags shared by the commands that run a job. Excludes --touch, which only `run` accepts. */
export const JOB_FLAGS: readonly FlagName[] = JOB_FLAG_GROUPS.flatMap(({ flags }) => flags).filter(
  (name) => name !== 'touch',
);

/** The flag groups that `agent` does not accept, because an agent runs no commands. */
const COMMAND_ONLY_FLAGS = { ...PARAMETERS, ...PIPELINES, ...EXPLORATION };

export const AGENT_FLAGS = JOB_FLAGS.filter(
  (name) => !(name in COMMAND_ONLY_FLAGS) && FLAGS[name].notForAgent !== true,
);

/** Sorts flags into their groups for help, without hidden flags and empty groups. */
export const groupFlags = (names: readonly FlagName[]): readonly FlagGroup[] =>
  [
    ...JOB_FLAG_GROUPS,
    group('masters', 'Starting masters', PLACEMENT),
    group('allocations', 'Allocations', ALLOCATIONS),
    group('more', 'More', OTHERS),
  ]
    .map(({ flags, ...heading }) => ({
      ...heading,
      flags: flags.filter((name) => names.includes(name) && FLAGS[name].hidden !== true),
    }))
    .filter(({ flags }) => flags.length > 0);

export const environmentName = (flagName: string): string =>
  `FLOCKSTEP_${flagName.toUpperCase().replaceAll('-', '_')}`;
