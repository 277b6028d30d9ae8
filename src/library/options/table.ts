/**
 * The command table. Parsing, help, docs/reference/cli.md, the manual page and shell completion are all
 * generated from it and from the flag table, so they cannot disagree.
 */
import { COLUMNS_HELP } from '../../display/text/result-columns.ts';
import { AGENT_FLAGS, JOB_FLAGS, type FlagName } from './flags.ts';
import { ANY_SUBMIT_PROGRAM, ANY_SYSTEM } from '../../jobs/batch/systems/enclosing.ts';

/**
 * A help section that several commands share. `--help` prints it for each command, and the
 * reference prints it once.
 */
export interface Topic {
  /** The name that selects this topic in `--help SUBJECT`. */
  readonly subject?: string;
  readonly title: string;
  readonly paragraphs: readonly string[];
  /**
   * A sentence that links to the manual page on this topic. If set, docs/reference/cli.md prints it
   * instead of `paragraphs`.
   */
  readonly reference?: string;
}

export interface CommandSpec {
  readonly name: string;
  /** The operands as the usage line shows them. */
  readonly operands: string;
  readonly minOperands: number;
  readonly maxOperands: number;
  /** Every argument from the first operand on belongs to the user's command. */
  readonly takesCommand?: true;
  /** Describes the expected operands, for the error message when their number is wrong. */
  readonly wants: string;
  readonly summary: string;
  /** One line below the usage line of short help, which explains the operands. */
  readonly legend?: string;
  readonly description: readonly string[];
  readonly topics?: readonly Topic[];
  readonly flags: readonly FlagName[];
  /**
   * The flags that short help shows, each with a brief description. If omitted, all flags are
   * shown.
   */
  readonly basics?: Partial<Readonly<Record<FlagName, string>>>;
  /**
   * Replacement help texts for flags that mean something different for this command. Help does not
   * show the usual default of these flags.
   */
  readonly meanings?: Partial<Readonly<Record<FlagName, string>>>;
  /** A flag to omit from this command's help, because only flockstep itself passes it. */
  readonly hides?: FlagName;
  /** The schema of what --json prints. */
  readonly schema?: string;
  /** Example command lines, each with a short caption (`what`). */
  readonly examples: readonly { readonly line: string; readonly what: string }[];
}

/** Splits a text at empty lines, and joins the lines of each paragraph. */
export const paragraphs = (text: string): string[] =>
  text.split('\n\n').map((paragraph) => paragraph.trim().replaceAll(/\s+/g, ' '));

const TERMS: Topic = {
  subject: 'terms',
  title: 'Terms',
  paragraphs: paragraphs(`
    An item is one input of the command: a file, a line, a table row or a combination of values.
    A job consists of the items and results in one output directory. A run works on a job until
    it is done or stopped, and a later run resumes it. A master is a flockstep process that takes
    items and runs the command on them. There is usually one master per host. Each of a master’s
    workers runs one command at a time.

    Masters share their state through the coordination directory, by default .flockstep in the output
    directory. Proving the lock means testing that a file lock held there by one host excludes
    the other hosts.`),
  reference: '[Terms](terms.md) defines words such as item, job and master.',
};

const PLACEHOLDERS: Topic = {
  subject: 'placeholders',
  title: 'Placeholders',
  paragraphs: paragraphs(`
    In CMD, {} stands for the input’s path. If CMD has no placeholder, the path is appended.
    Braces that are not a placeholder are left unchanged.

    For the input cases/a.txt, {/} is a.txt, {//} is cases, {.} is cases/a and {/.} is a. {rel}
    is the path relative to the --input directory, and {rel.} is the same without the extension.

    {#} is the item’s number, counting from 1. {id} is the input’s SHA-256.

    {out} is an empty directory for result files: whatever the command leaves there is stored.
    {scratch} is an empty directory on the local disk, which is removed afterwards.

    With --each-line, --table or :::, an item consists of values instead of a file. {} is then
    its value; if it has several, each is a separate argument. \`CMD ::: a b ::: 1 2\` runs all
    four combinations, as GNU parallel does, and {1} and {2} are the first and the second value.
    \`:::: FILE\` takes the values from the lines of a file. \`:::+\` pairs values instead of
    combining them: \`::: a b :::+ 1 2\` runs only \`a 1\` and \`b 2\`. If you use ::: together
    with --input, --table or --each-line, each of their items runs once for each combination of
    values. With --input, {} is still the file.

    With --from, {} is a directory with the stdout and the files of an item in the earlier job. The
    new item inherits that item’s name and values.

    If a table has a column called size, {size} is its value in the item’s row. The environment
    variable size has that value too, unless it was already set. The suffixes /, //, . and /. also
    apply to values: {1/} is the base name of the first value.

    In the script of \`sh -c\` (also bash, dash and zsh), flockstep quotes paths, so a name with
    spaces is safe. A value that names an existing file counts as a path. Other values are not
    quoted, so the shell interprets any spaces or special characters in them. flockstep does not
    replace shell expressions such as \${HOME}.

    If CMD needs a literal {}, choose another placeholder: with \`-I %\`, % stands for the input
    and all braces are left unchanged. In place of {out}, use the variable FLOCKSTEP_OUT, as in
    \`sh -c 'cp % "$FLOCKSTEP_OUT"'\`.`),
  reference:
    '[How commands run](running-commands.md#placeholders) lists the placeholders that CMD can contain.',
};

const VARIABLES: Topic = {
  subject: 'environment',
  title: 'Environment of a command',
  paragraphs: paragraphs(`
    A command inherits the environment of its master, and also gets these variables:

    FLOCKSTEP_INPUT: the input’s path, or the item’s text.

    FLOCKSTEP_NAME: the item’s name.

    FLOCKSTEP_ITEM: the same value as {id}.

    FLOCKSTEP_ATTEMPT: the attempt number, counting from 1.

    FLOCKSTEP_WORKER: a number from 1 that is unique among the commands running on this host.

    FLOCKSTEP_TOKEN: a number that increases each time a master takes the item.

    FLOCKSTEP_HOST: a marker that flockstep uses to find the command’s processes. It is not a
    host name.

    FLOCKSTEP_OUT: the {out} directory. Set only if CMD contains {out}. With -I, CMD must
    mention FLOCKSTEP_OUT instead.

    FLOCKSTEP_SCRATCH: the {scratch} directory. Set only if CMD contains {scratch} or mentions
    FLOCKSTEP_SCRATCH.

    FLOCKSTEP_HOST_SCRATCH: the directory that the --setup command populated. Set only with
    --setup.`),
  reference: '[Environment](environment.md) lists the variables that each command gets.',
};

const JOB_DIRECTORY: Topic = {
  title: 'Naming a job',
  paragraphs: paragraphs(`
    DIR is the job’s output directory or its coordination directory, or a symbolic link to
    either. Instead of DIR, you can pass --output or --dir, or set FLOCKSTEP_OUTPUT or
    FLOCKSTEP_DIR. The order of precedence is --dir, then DIR, then the variables. By default,
    flockstep looks for a job in the current directory and then in flockstep-out.

    Exit status 69 means that DIR is unusable or holds no job, either because none was started
    or submitted there, or because \`gc --retire\` removed it.

    While the masters of a new job are starting, commands such as \`status\` may also exit with
    status 69, but \`why\` and \`verify\` already work.

    \`results\` and \`report\` still work after \`gc --retire\`, but cannot tell which result is
    the latest for an input that was edited and rerun.`),
};

/** The fields shared by the subcommands that run the user's command. */
const RUNS_COMMAND = {
  operands: '-- CMD [ARG …]',
  minOperands: 1,
  maxOperands: Infinity,
  takesCommand: true,
  wants: 'a command after --',
  legend: 'In CMD, {} is the input’s path, and {out} a directory for its result files.',
  topics: [TERMS, PLACEHOLDERS, VARIABLES],
  schema: 'flockstep-report-v1',
} as const;

const NO_OPERANDS = { operands: '', minOperands: 0, maxOperands: 0, wants: 'only options' };

const JOB_MEANINGS = {
  output: 'output directory of the job',
  dir: 'coordination directory of the job',
};

/**
 * Flag descriptions for the subcommands that steer a job, that is, store a request in it: `stop`,
 * `pause`, `resume`, `cancel` and `add`.
 */
export const STEERING_MEANINGS = {
  ...JOB_MEANINGS,
  'cluster-key': 'the key file that the masters were started with, if any',
};

/** The fields shared by the subcommands that take the directory of an existing job. */
const READS_JOB = {
  operands: '[DIR]',
  minOperands: 0,
  maxOperands: 1,
  wants: 'at most one job directory',
  topics: [JOB_DIRECTORY],
  meanings: JOB_MEANINGS,
};

/** The fields shared by the subcommands that store a request in a job. */
const STEERS_JOB = {
  ...READS_JOB,
  topics: [
    JOB_DIRECTORY,
    {
      title: 'Steering',
      paragraphs: paragraphs(`
        \`stop\`, \`pause\`, \`resume\`, \`cancel\` and \`add\` each store a request in the job,
        then wait for any running masters to confirm it. If the masters were started with
        --cluster-key, pass the same key.

        Exit status 0 means that the request took effect. Status 1 means that it was stored, but
        is unconfirmed or was only partly carried out. After status 2 (usage error), 69 (no
        usable job) or 75 (try again), nothing was stored. After status 76, the request may or
        may not have been stored.`),
      reference: '[Requests](requests.md) covers `stop`, `pause`, `resume`, `cancel` and `add`.',
    },
  ],
  flags: ['output', 'dir', 'cluster-key', 'answer-timeout', 'json'],
  meanings: STEERING_MEANINGS,
  schema: 'flockstep-steering-v1',
} as const;

const STEERING_COMMANDS: readonly CommandSpec[] = [
  {
    ...STEERS_JOB,
    name: 'stop',
    summary: 'stop a job once its running commands finish; it can be resumed',
    description: [
      'All masters exit with status 75 (resumable), and the batch jobs of `submit` end with them. ' +
        'To resume the job, repeat its command line. Stopping also clears a pause.',
    ],
    flags: ['now', ...STEERS_JOB.flags],
    examples: [{ line: 'flockstep stop --now --output /shared/out', what: 'from any host' }],
  },
  {
    ...STEERS_JOB,
    name: 'pause',
    summary: 'pause a job until `resume`; running commands still finish',
    description: ['The job stays paused for masters that join later, and in its next run.'],
    examples: [
      {
        line: 'flockstep pause',
        what: 'pause the job in the current directory or in flockstep-out',
      },
    ],
  },
  {
    ...STEERS_JOB,
    name: 'resume',
    summary: 'resume a paused job',
    description: [
      'This command does not start a master. To resume a job that has stopped, repeat its command line.',
    ],
    examples: [
      {
        line: 'flockstep resume',
        what: 'resume the job in the current directory or in flockstep-out',
      },
    ],
  },
  {
    ...STEERS_JOB,
    name: 'cancel',
    operands: '[DIR] ITEM…',
    minOperands: 1,
    maxOperands: Infinity,
    wants: 'at least one item',
    summary: 'mark running or waiting items as failed, and kill their commands',
    description: [
      'Specify each ITEM in the same way as for `logs`. ' +
        'To run a cancelled item later, pass --retry-failed to `run` or `add`.',
    ],
    examples: [{ line: 'flockstep cancel case-4.txt case-9.txt', what: 'cancel two items' }],
  },
  {
    ...STEERS_JOB,
    name: 'add',
    operands: '[DIR] [::: VALUE …]',
    maxOperands: Infinity,
    summary: 'add items to an existing job',
    description: [
      'A later run includes the added items if its input options are unchanged or omitted. ' +
        'A run with different input options sets the added items aside.',
    ],
    flags: [
      ...(['input', 'include', 'exclude', 'null', 'max-item-bytes', 'rehash'] as const),
      ...(['each-line', 'table', 'header', 'no-header', 'header-line', 'sheet'] as const),
      ...(['skip-hidden-rows', 'retry-failed'] as const),
      ...STEERS_JOB.flags,
    ],
    basics: {
      input: 'a directory, or a file that lists paths (- for stdin)',
      'each-line': 'each line of a file is an item',
      table: 'each row of a CSV file is an item',
      'retry-failed':
        'retry the specified inputs if they failed; without inputs, retry all failed items',
      output: JOB_MEANINGS.output,
    },
    examples: [
      { line: 'flockstep add --input more-cases', what: 'each file below more-cases' },
      { line: 'flockstep add ::: fast slow ::: 4 5', what: 'add all four combinations' },
      { line: 'flockstep add --retry-failed', what: 'retry all failed items' },
    ],
  },
];

export const COMMANDS: readonly CommandSpec[] = [
  {
    ...RUNS_COMMAND,
    name: 'run',
    summary: 'run a command on every input, and keep the results',
    description: paragraphs(`
      Starts a master on this host, or several with --masters. Before any command runs, flockstep
      tests that file locks work in the coordination directory. If a launcher such as srun or
      mpirun starts \`run\` as several tasks, each task is one master of the same job.

      CMD runs only on the items that this command line selects. If the job has other unfinished or
      failed items from earlier runs, they are set aside: they do not run until a later command line
      selects them again. Without an input option, the run continues with the items of the last run.

      After the first TERM or INT (Ctrl-C), no new command starts and the running ones finish. A
      second signal terminates them. The exit status is 75 (resumable), and the same command line resumes
      the job.`),
    flags: ['masters', 'touch', ...JOB_FLAGS],
    basics: {
      input: 'a directory, or a file that lists paths (- for stdin)',
      table: 'one item per CSV row; {NAME} is the value in column NAME',
      output: 'where results go (default: flockstep-out)',
      makes: 'a file that the command writes, such as out/{/.}.png',
      workdir: 'working directory of each command, such as runs/{#}',
      workers: 'commands to run at once (default: one per CPU)',
      timeout: 'time limit per command, such as 90, 10m or 2h',
      'accept-exit': 'nonzero exit statuses to accept, such as 10,20',
      'max-attempts': 'attempts before an item fails (default: 3)',
      rerun: 'rerun finished items: failed, changed or all',
      print: 'print the output of each command',
      'dry-run': 'show what would run',
    },
    examples: [
      { line: 'flockstep run --input cases -- ./solve {}', what: 'each file below cases' },
      { line: 'flockstep run -- ./simulate {1} {2} ::: fast slow ::: 1 2 3', what: 'all 6 pairs' },
      {
        line: 'flockstep run -j 4 --each-line commands.txt -- bash -o pipefail -c {}',
        what: 'each line is a command',
      },
      {
        line: 'find . -name "*.smt2" | flockstep run --input - --accept-exit 1 --json -- cvc5 {}',
        what: 'read paths from a pipe, and print a JSON report',
      },
    ],
  },
  {
    ...RUNS_COMMAND,
    name: 'explore',
    summary: 'explore a program by symbolic execution, guided by coverage',
    legend: 'In CMD, {} is the input’s path, and {out} a directory for the new inputs.',
    description: paragraphs(`
      Like \`run\`, but each execution of CMD produces new inputs, called children. flockstep
      measures the coverage of each child on the host that produced it, and runs those with new
      coverage next. --timeout is 90 s by default, and a timeout does not count as a failure.
      A SymCC target may exit with any status. In the output directory, corpus/ has the inputs that
      were kept, and crashes/ and hangs/ have the findings.

      \`run\` and \`master\` behave like \`explore\` if you pass any option listed under
      "Exploration".`),
    flags: ['masters', ...JOB_FLAGS],
    basics: {
      input: 'the seeds: a directory, or a file of paths',
      output: 'where results go (default: flockstep-out)',
      engine: 'how CMD makes inputs: "symcc" or "command" (via {out})',
      coverage: 'the target built with afl-cc, to measure coverage',
      stdin: 'the target reads standard input',
      keep: 'inputs to keep: "new" (new coverage; default) or "all"',
      fuzzers: 'also run N afl-fuzz instances on each host',
      timeout: 'time limit per execution (default: 90)',
      'max-time': 'stop after this time; the job can be resumed',
      plateau: 'stop after this long without new coverage',
      'stop-on-finding': 'stop at a new crash or hang, with status 77',
    },
    examples: [
      {
        line: 'flockstep explore --input seeds --coverage ./app-afl -- ./app-symcc {}',
        what: 'with SymCC',
      },
      {
        line: 'flockstep explore --input seeds -- ./executor {} {out}',
        what: 'with a custom executor',
      },
    ],
  },
  {
    ...RUNS_COMMAND,
    name: 'master',
    summary: 'run one master of a job; a launcher starts this on each host',
    description: paragraphs(`
      The size is the number of masters, and the rank is this master’s number among them, from 0.
      Both come from --size and --rank, or else from the launcher’s environment (srun, mpirun,
      mpiexec, mpirun_rsh, jsrun, flux, blaunch, HTCondor).

      On TERM or INT the master finishes its running commands and exits with status 75 (resumable),
      while the other masters continue. If a master is killed, the others notice after --member-ttl
      and run its unfinished items.

      Without --create, the output and coordination directories must exist. This protects you if
      the shared file system is not mounted on a host. The master would otherwise create the
      directories on its local disk, and never find the other masters.`),
    flags: [
      'size',
      'rank',
      'join',
      'create',
      'leave-idle',
      ...JOB_FLAGS,
      'parent',
      'allocation',
      'stored-input',
    ],
    basics: {
      size: 'total number of masters, unless a launcher sets it',
      rank: 'rank of this master (default: automatic)',
      join: 'join the running masters, or start alone if there are none',
      create: 'create the output and coordination directories if missing',
      input: 'the inputs (the other `run` options also apply)',
      output: 'where results go, the same on every host',
      dir: 'coordination directory (default: .flockstep in the output directory)',
      'run-id': 'name of the run, if no launcher sets one',
      'stopped-ok': 'exit with 0 instead of 75 when asked to stop',
    },
    examples: [
      {
        line: 'srun -N4 flockstep master --create --input in --output out -- ./solve {}',
        what: 'four hosts, ranks from Slurm',
      },
      {
        line: 'flockstep master --size 3 --run-id night --input in --output out -- ./solve {}',
        what: 'the same command on each of three hosts',
      },
      {
        line: 'flockstep master --join --create --input in --output out -- ./solve {}',
        what: 'run this in each batch job; masters join as they start',
      },
    ],
  },
  {
    ...RUNS_COMMAND,
    name: 'submit',
    summary: `run a job on ${ANY_SYSTEM}, until it is done`,
    description: paragraphs(`
      Checks the inputs and the command, submits one batch job per node, and returns. Each batch
      job runs one master, and writes its log to allocations/ in the output directory. If you run
      the same \`submit\` command again, flockstep submits only enough batch jobs to bring the
      number queued or running back up to --nodes.

      Each batch job gets at least what the largest item needs according to --cpus-per-item, --memory-per-item
      and --gpus-per-item. Options that request less are rejected.`),
    flags: [
      'nodes',
      'time',
      'partition',
      'account',
      'cpus',
      'gpus',
      'batch-system',
      'batch-option',
      'sbatch',
      'max-replacements',
      'leave-idle',
      ...JOB_FLAGS,
    ],
    meanings: {
      'dry-run':
        'print the batch script without submitting it (with --json, in the `script` field)',
      json: 'print the ids of the new batch jobs as one JSON object',
      quiet: 'print errors only',
      'max-time': 'stop the job this long after its first batch job has started',
    },
    schema: 'flockstep-submit-v1',
    basics: {
      nodes: 'number of single-node batch jobs (default: 1)',
      time: 'time limit of each batch job, such as 30m, 2h or 1-12:00:00',
      partition: 'partition or queue of the batch jobs',
      account: 'the account to charge',
      cpus: 'CPUs per batch job (default: the whole node)',
      gpus: 'GPUs per batch job',
      'batch-option': `extra options for ${ANY_SUBMIT_PROGRAM}, e.g. "--qos=long"`,
      'max-replacements': 'maximum resubmissions per batch job (default: 20)',
      input: 'the inputs (the other `run` options also apply)',
      'dry-run': 'print the batch script',
    },
    examples: [
      {
        line: 'flockstep submit --nodes 4 --time 2h --input cases -- ./solve {}',
        what: 'four whole nodes',
      },
    ],
  },
  {
    ...READS_JOB,
    name: 'wait',
    summary: 'wait for a job to finish, and exit with its status',
    description: paragraphs(`
      After \`submit\`, it also waits while the batch jobs are queued. Interrupting \`wait\` does
      not affect the job.

      Exit status: 0 all items are done; 1 some items failed; 75 items are left, but no master is
      running or queued. If an error ended the job, \`wait\` exits with the status of that error.`),
    flags: ['output', 'dir', 'progress', 'quiet', 'json'],
    schema: 'flockstep-status-v1',
    examples: [{ line: 'flockstep wait out', what: 'wait before starting the next step' }],
  },
  {
    ...NO_OPERANDS,
    name: 'agent',
    summary: 'run a master that hands items to its parent program, written in any language',
    description: paragraphs(`
      Reads requests from standard input and writes messages to standard output, one JSON object per
      line; docs/reference/agent.md describes them. If one master of a job is an agent, all must be
      agents with the same options.

      When standard input ends, the agent returns its unfinished items to the job and exits. Its
      exit statuses are the same as those of \`flockstep master\`.`),
    flags: ['size', 'rank', 'join', 'create', ...AGENT_FLAGS],
    meanings: {
      input: 'initial inputs: a directory or a list of paths (default: none)',
      workers:
        'maximum number of items that the parent program may hold or request at once (default: 64)',
      timeout: 'take back an item that is not completed in this time (default: never)',
      watch: 'keep scanning --input for new files; `agent` ignores the FLOCKSTEP_WATCH variable',
      json: 'add the report (flockstep-report-v1) to the last message, whose type is "ended"',
      quiet: 'print nothing on standard error',
    },
    basics: {
      size: 'total number of masters, unless a launcher sets it',
      join: 'join the running masters, or start alone if there are none',
      create: 'create the output and coordination directories if missing',
      dir: 'coordination directory (default: .flockstep in the output directory)',
      output: 'where results go, the same on every host',
      input: 'initial inputs (default: none)',
      workers: 'items that the program may hold at once (default: 64)',
      timeout: 'take back an item that is not completed in this time',
      'cluster-key': 'key file that authenticates messages between masters',
    },
    examples: [
      {
        line: 'flockstep agent --join --create --dir /shared/job --output /shared/out',
        what: 'start this from your program, with stdin and stdout piped',
      },
    ],
  },
  {
    ...NO_OPERANDS,
    name: 'qualify',
    wants: 'only options (pass the directory with --dir)',
    summary: 'test that a directory’s file locks work across hosts',
    description: paragraphs(`
      Start it on two or more hosts at once; size and rank are as for \`master\`. The masters test
      that a lock held by one of them excludes the others, and measure how soon each sees the
      others’ writes. A job in the directory is not touched. Under a launcher, only the master of
      rank 0 prints the report.

      Exit status: 0 the lock works between the hosts; 1 all masters use the same mount, so locking
      across hosts was not tested; 65 the lock could not be proved.`),
    flags: [
      'dir',
      'size',
      'rank',
      'run-id',
      'renew',
      'output',
      'create',
      'epoch',
      'member-ttl',
      'lock',
      'carrier',
      'join-timeout',
      'cluster-timeout',
      'json',
      'quiet',
      'progress',
    ],
    meanings: {
      dir: 'the directory to test',
      lock: 'type of file lock to test (default: flock); auto tries flock and then fcntl, as `run` does',
      output:
        'also test that this directory supports the file operations needed to store results ' +
        '(default: a temporary directory inside --dir)',
      create: 'create the directory if missing',
    },
    basics: {
      dir: 'the directory to test, on the shared file system',
      create: 'create the --dir directory if it does not exist',
      size: 'total number of masters, unless a launcher sets it',
      rank: 'rank of this master (default: automatic)',
      renew: 'repeat the lock test K times',
      json: 'print one JSON object on standard output',
    },
    schema: 'flockstep-qualification-v1',
    examples: [
      {
        line: 'srun -N2 -n2 flockstep qualify --create --dir /shared/check --json',
        what: 'two hosts, ranks from Slurm',
      },
      {
        line: 'flockstep qualify --create --dir /shared/check --size 2 --renew 100',
        what: 'the same command on each of two hosts',
      },
    ],
  },
  {
    name: 'lock',
    operands: 'PATH [-- CMD [ARG …]]',
    minOperands: 1,
    maxOperands: Infinity,
    wants: 'the path of a lock',
    summary: 'run a command under a lock that excludes other hosts',
    description: paragraphs(`
      Waits for the lock PATH, runs CMD, and releases the lock when CMD ends. PATH is a directory
      that flockstep creates on first use. CMD gets a fencing token in FLOCKSTEP_LOCK_TOKEN.
      Without CMD, prints who holds the lock.

      Exit status: that of CMD; 75 the deadline passed; 70 the lock was lost, which terminates CMD;
      69 PATH is unusable; 65 its mount is unsafe; 126 or 127 CMD cannot be started.`),
    flags: ['deadline', 'ttl', 'quiet', 'json'],
    meanings: {
      quiet: 'do not report a long wait, a missed deadline or a takeover',
      json: 'without CMD: print the holder as JSON',
    },
    schema: 'flockstep-lock-v1',
    examples: [
      { line: 'flockstep lock model.lock -- ./build-model', what: 'one build at a time' },
      { line: 'flockstep lock --deadline 0 sync.lock -- ./sync', what: 'skip if one is running' },
      { line: 'flockstep lock model.lock', what: 'show the holder' },
    ],
  },
  {
    name: 'doctor',
    operands: 'DIR',
    minOperands: 1,
    maxOperands: 1,
    wants: 'one directory',
    summary: 'check whether hosts can share a directory, and suggest fixes',
    description: paragraphs(`
      Checks the mount options and times each operation that masters need, in a temporary directory
      inside DIR. It cannot test locking between hosts: use \`qualify\` for that.

      Exit status: 0 suitable for several hosts; 1 suitable, with caveats; 65 not suitable for
      several hosts; 69 unusable.`),
    flags: ['peer-dir', 'probe-timeout', 'json'],
    schema: 'flockstep-doctor-v1',
    examples: [
      { line: 'flockstep doctor /shared/job', what: 'check a file system before first use' },
      {
        line: 'flockstep doctor /mnt/a --peer-dir /mnt/b --json',
        what: 'test two mounts; mount with -o nosharecache (NFS 3) or nosharesock (SMB)',
      },
    ],
  },
  {
    ...READS_JOB,
    name: 'logs',
    operands: '[DIR] ITEM',
    maxOperands: 2,
    wants: 'an item, optionally preceded by a job directory',
    summary: 'print the output of an item, or of the failed items',
    description: paragraphs(`
      Prints the output of every attempt at ITEM, oldest first. With --failed, \`logs\` shows up
      to 10 failed items instead, with only the last attempt of each.

      ITEM can be a name or base name ("case-4.txt"), a position among the inputs ("#7"), the
      path of an input, or at least 4 characters of an item id. For an item with parameters, you
      can also give the first few values ("1 fast"). If the first argument is the directory of a
      job, it is taken as DIR.

      With --follow, \`logs\` waits for the item to start, then streams the output. The exit
      status is then 0 if the item is done, 1 if it failed, was cancelled or is unknown, and 75
      if the job stopped before the item was done.`),
    flags: ['follow', 'failed', 'output', 'dir', 'epoch', 'json'],
    meanings: {
      ...JOB_MEANINGS,
      epoch: 'the id of the job to read (default: the directory’s job)',
    },
    schema: 'flockstep-logs-v1',
    examples: [
      { line: 'flockstep logs --failed', what: 'why items failed' },
      { line: 'flockstep logs out case-4.txt', what: 'one item of the job in ./out' },
      { line: 'flockstep logs --follow case-4.txt', what: 'stream the output of a running item' },
    ],
  },
  {
    ...READS_JOB,
    name: 'results',
    wants: 'at most one directory',
    summary: 'list the outcome of each input, or export the outputs',
    description: paragraphs(`
      Lists the finished items of the last run, in the order of the inputs. On a terminal, the
      output is a table. Otherwise, each item is one line of tab-separated columns (input, status,
      exit, duration, last), with no header. An empty value is printed as "-". --all adds running
      and waiting items and, unless --current is given too, the results of other inputs.

      \`results\` works while the job runs. It also works after .flockstep was removed, but then
      lists only the items that have a file in results/ or failures/.

      --columns accepts these built-in columns: ${COLUMNS_HELP}.

      Table, CSV and JSON Lines output also include the state and state-reason columns if any item
      is not up to date.

      Each parameter of the items is a column too: 1, 2 and so on for values, or the column names of
      --table. If the last line of a command’s standard output is a JSON object of up to 1 MiB, its
      fields are also columns. For example, {"loss":1,"stats":{"time":2}} adds loss and stats.time.

      If two columns have the same name, write \`{name}\` for the parameter, \`.name\` for the
      JSON field, or \`(name)\` for the built-in column.

      The following names are reserved for the built-in columns: input, #, status, exit, signal,
      duration, attempts, host, worker, start, last, reason, out, item and path. For any other
      name, your parameter or field takes precedence.

      In CSV and tab-separated output, text that begins with =, +, - or @ is prefixed with an
      apostrophe, because a spreadsheet would run it as a formula. In CSV, so is such text after a
      semicolon, tab or line break. Negative numbers are exempt. --raw turns this off.

      With --jsonl, --fields adds only the fields that each item has.

      If an input file was edited, the list shows
      the result for the most recently seen version of the file. If two input directories have
      files of the same name, the list shows each with its directory.

      Exit status: --csv, --jsonl, --print and --export write what there is, but exit with 1 if a
      result is outdated or the job is unfinished. --print and --export also do so if an item has
      failed. With --done or --failed, only that part of the job counts.`),
    flags: [
      'csv',
      'raw',
      'jsonl',
      'columns',
      'fields',
      'failed',
      'done',
      'current',
      'findings',
      'print',
      'tag',
      'export',
      'all',
      'output',
      'dir',
    ],
    meanings: {
      ...JOB_MEANINGS,
      current: 'only the last run’s items; --export removes the others',
      all: 'include unfinished items, and those not in the last run',
      print: 'print the stored output of each item, in input order',
      export: 'write each input’s stdout, stderr and {out} files to DIR/NAME',
    },
    examples: [
      { line: 'flockstep results out', what: 'all items' },
      { line: 'flockstep results out --csv', what: 'for a spreadsheet' },
      { line: 'flockstep results out --print', what: 'the output of all items' },
      { line: 'flockstep results out --failed --export failed', what: 'outputs of failed items' },
    ],
  },
  {
    ...READS_JOB,
    name: 'findings',
    operands: '[DIR] [ID]',
    maxOperands: 2,
    wants: 'at most a job directory and a bug id',
    summary: 'list the bugs of an exploration, or show how to reproduce one',
    description: paragraphs(`
      Lists the open bugs, then the hangs, the crashes that were not reproduced, and the fixed bugs.
      With ID, or a unique prefix of it, it prints the stored report of that bug and a command
      that reproduces it. It works while the job runs.

      --minimize searches for a smaller input that triggers the same bug, by running the target
      on this host. It saves that input as bugs/ID/minimized in the output directory. If
      --max-seconds expires or you press Ctrl-C, the smallest input so far is saved, and
      repeating the command continues from there.

      Exit status: 0 done, whether or not there are bugs; 1 a bug could not be minimized; 69 a
      target binary that --minimize needs is missing or unusable; 75 --minimize was interrupted.`),
    flags: ['minimize', 'max-seconds', 'output', 'dir', 'json'],
    meanings: {
      ...JOB_MEANINGS,
      'max-seconds': 'time limit of --minimize for each bug (default: 60)',
    },
    schema: 'flockstep-findings-v1',
    examples: [
      { line: 'flockstep findings out', what: 'all bugs' },
      {
        line: 'flockstep findings out 3fa9',
        what: 'the report of one bug, and how to reproduce it',
      },
      { line: 'flockstep findings out --minimize', what: 'shrink the input of each open bug' },
    ],
  },
  {
    ...READS_JOB,
    name: 'report',
    wants: 'at most one directory',
    summary: 'write an HTML report of a job: progress, failures, hosts, times, items',
    description: paragraphs(`
      The report contains each item’s name and last line of output, but no other output. If that
      line is a JSON object, the report also contains its first 24 fields. Items that were not
      inputs of the latest run are labelled "earlier" and left out of the totals.

      An existing report file is overwritten atomically. \`report\` works while the job runs,
      and also after .flockstep was removed.`),
    flags: ['report-file', 'yes', 'output', 'dir'],
    meanings: { ...JOB_MEANINGS, yes: 'replace FILE even if it is not a report' },
    examples: [{ line: 'flockstep report /shared/out -o night.html', what: 'write night.html' }],
  },
  {
    ...READS_JOB,
    name: 'verify',
    summary: 'check that the stored records of a job are intact and consistent',
    description: paragraphs(`
      Checks the job’s stored records: the lock test results (proofs), the lists of masters
      (views), the history of each item (the ledger) and an exploration’s coverage log. If you
      pass the output directory, it also checks every result. While a job runs, records that are
      still being written can fail a check, so verify again after it ends.

      By default, \`verify\` checks only the size of each stored file, and changes nothing. With
      --contents, it also checks digests and renames any damaged file. The affected results then
      count as lost, and \`flockstep run --rerun changed\` regenerates them.

      Exit status: 0 all checks pass; 1 a check fails.`),
    flags: ['output', 'dir', 'contents', 'json'],
    schema: 'flockstep-verification-v1',
    examples: [{ line: 'flockstep verify out', what: 'check a finished job and its results' }],
  },
  {
    name: 'inspect',
    operands: 'FILE…',
    minOperands: 1,
    maxOperands: Infinity,
    wants: 'at least one file, or - for standard input',
    summary: 'describe and validate record files that flockstep wrote',
    description: paragraphs(`
      Describes any record file that flockstep writes. It checks that the file is well formed and
      follows its schema, and that its checksums and file name match its contents. It checks each
      file in isolation; \`verify\` checks the records of a job against each other.

      Exit status: 0 all records are valid; 1 one is not; 69 a file is unreadable or is not a
      record.`),
    flags: ['cluster-key', 'json'],
    schema: 'flockstep-inspection-v1',
    examples: [
      {
        line: 'flockstep inspect out/.flockstep/registers/*.json',
        what: 'the last state of each master',
      },
    ],
  },
  {
    ...READS_JOB,
    name: 'status',
    summary: 'show a job’s progress and its masters',
    description: paragraphs(`
      Works on both running and stopped jobs, and needs only read access. A master counts as
      alive if it has just written its heartbeat, so one that was killed may seem alive for a few
      seconds.

      The output includes the job’s last command line and working directory. To resume the job,
      run that command line in that directory.

      Exit status: 0 the job is running, queued or complete; 1 work is left and no master is alive.`),
    flags: ['output', 'dir', 'json', 'follow'],
    hides: 'follow',
    schema: 'flockstep-status-v1',
    examples: [{ line: 'flockstep status /shared/out --json', what: 'as one JSON object' }],
  },
  {
    ...READS_JOB,
    name: 'top',
    summary: 'watch a job on the terminal: progress, hosts, the latest failures',
    description: paragraphs(`
      Enter shows the output of the selected item, \`c\` cancels it, \`p\` pauses or resumes the
      job, and \`?\` lists the keys. Quitting does not affect the job. If the job stops and is
      resumed, \`top\` shows the new run. It makes at most 5 requests a second to the file system.
      Without a terminal, or with TERM=dumb, it prints \`status\` once. NO_COLOR turns colours off.`),
    flags: ['output', 'dir', 'cluster-key'],
    meanings: STEERS_JOB.meanings,
    examples: [{ line: 'ssh -t beta flockstep top /shared/out', what: 'from another host' }],
  },
  {
    ...READS_JOB,
    name: 'why',
    summary: 'explain why a job is stalled or slow, and what to do',
    description: paragraphs(`
      Reports the main cause first, and needs only read access.

      It detects masters that are dead, stopped, hung or missing. It also detects long-running
      commands, missing inputs and hosts on which every command fails.

      In the file system, it detects a full disk, a lock that is never released, a slow or failed
      lock test, a server that does not respond within 15 s, and a host that is slow to see other
      hosts’ writes.

      It cannot tell whether a master on another host is dead or has only lost its connection to
      the file system.

      Exit status: 0 nothing needs attention; 1 something does.`),
    flags: ['output', 'dir', 'json', 'parent'],
    schema: 'flockstep-why-v1',
    examples: [
      {
        line: 'flockstep why',
        what: 'diagnose the job in the current directory or in flockstep-out',
      },
    ],
  },
  ...STEERING_COMMANDS,
  {
    ...READS_JOB,
    name: 'leases',
    operands: 'list|release [DIR] [ITEM]',
    minOperands: 1,
    maxOperands: 3,
    wants: '"list" or "release", optionally followed by a job directory and an item',
    summary: 'list the items that each master has claimed, or release them',
    description: paragraphs(`
      A lease is one master’s exclusive right to run an item. \`list\` shows each leased item with
      that master and the lease’s token, a number that increases each time the item is leased.

      \`release\` takes back the lease of one ITEM (named as for \`logs\`), the leases of one
      master (--master), or all leases (--all), so that the items can run again. The job may be
      running or stopped. An item whose result is already recorded cannot be released. A released
      attempt does not count towards --max-attempts. A running command is not terminated, so the
      item may run twice at once; only the later attempt’s result counts. Only the owner of the
      directory or the superuser may pass --yes; other users get exit status 69.

      Exit status: 0 done; 1 an item has no lease, or its lease could not be taken back; 2 there is
      no such item or master.`),
    flags: ['master', 'all', 'yes', 'output', 'dir', 'json'],
    meanings: {
      ...JOB_MEANINGS,
      all: 'select all leases',
      yes: 'actually release the leases (default: only show a preview)',
    },
    schema: 'flockstep-leases-v1',
    examples: [
      { line: 'flockstep leases list /shared/job', what: 'list the claimed items' },
      { line: 'flockstep leases release /shared/job 3fa9c1 --yes', what: 'run one item elsewhere' },
    ],
  },
  {
    ...READS_JOB,
    name: 'gc',
    summary: 'show a job’s disk usage, and reclaim space',
    description: paragraphs(`
      Prints a table of the bytes and inodes used by current results, replaced results, logs and
      bookkeeping. The table is omitted with --max-files or --max-seconds. Without --yes,
      nothing is removed.

      With --yes, \`gc\` removes the state files of former masters, old lock files, temporary
      files and anything left by an unfinished --retire. If you pass the output directory, it
      also removes the files of unfinished attempts, whose items will run again.

      \`gc\` never touches a running job. If a master did not exit cleanly, \`gc\` first waits to
      make sure that the master is dead. The wait lasts for --member-ttl, which defaults to the
      job’s own setting.

      Only --replaced and --files remove results. If a run starts while they are doing so,
      \`gc\` stops with status 69.

      --replaced removes earlier attempts and the results for old versions of an input. It also
      removes stored files and pickles that no result uses, and the saved \`iterate\` states of
      programs that ran in the directory before the current one.

      --files removes the {out} files, and any stdout or stderr above 64 KiB. The affected items
      still count as done, as do those of later pipeline steps. To regenerate the files, run the
      job with --rerun all.

      --retire removes the job’s ledger and logs, but keeps the result files. The next run then
      starts a new job, which runs all items again. An item that left neither output nor files
      has no result file and is forgotten, so save the output of \`results\` first. It is safe to
      start a run during --retire: the run either starts the new job, or continues the old one
      and makes \`gc\` exit with status 69.

      Only the owner of the directory or the superuser may pass --yes. Other users get exit status
      69, even with write access.

      Exit status: 69 the directory is in use; 66 a file could not be removed; 68 --max-files or
      --max-seconds was reached; 75 the disk is too full. After 66 or 68, or if \`gc\` was killed,
      the same command continues the work.`),
    flags: [
      'dir',
      'output',
      'yes',
      'replaced',
      'files',
      'retire',
      'unfinished',
      'max-files',
      'max-seconds',
      'member-ttl',
      'json',
    ],
    schema: 'flockstep-collection-v1',
    basics: {
      yes: 'actually remove the files (default: only show a preview)',
      replaced: 'also remove results that newer ones have replaced',
      files: 'also remove output files; items still count as done',
      retire:
        'also remove the ledger and logs; result files are kept, but the next run starts from ' +
        'scratch',
      unfinished: 'allow --retire even if the job is unfinished or outdated',
      'max-files': 'remove at most N files and directories',
      'max-seconds': 'stop removing after this time',
    },
    examples: [
      { line: 'flockstep gc out', what: 'show disk usage' },
      { line: 'flockstep gc out --yes --replaced', what: 'keep only the newest results' },
      {
        line: 'flockstep gc out --yes --retire --max-seconds 600',
        what: 'remove a finished job’s ledger and logs, stopping after 10 minutes',
      },
    ],
  },
  {
    name: 'explain',
    operands: '[CODE]',
    minOperands: 0,
    maxOperands: 1,
    wants: 'at most one error code or exit status',
    summary: 'explain an error code or exit status, and what to do',
    description: ['Without CODE, lists every code.'],
    flags: ['json'],
    schema: 'flockstep-explain-v1',
    examples: [{ line: 'flockstep explain E_NOT_QUALIFIED', what: 'cause and remedy' }],
  },
  {
    name: 'completion',
    operands: 'bash|zsh|fish',
    minOperands: 1,
    maxOperands: 1,
    wants: 'the name of a shell (bash, zsh or fish)',
    summary: 'print a completion script for a shell',
    description: paragraphs(`
      Source the output in your shell’s startup file, or save it as _flockstep in zsh’s $fpath or as
      ~/.config/fish/completions/flockstep.fish.`),
    flags: [],
    examples: [
      { line: 'source <(flockstep completion bash)', what: 'in ~/.bashrc; likewise in ~/.zshrc' },
      { line: 'flockstep completion fish | source', what: 'in ~/.config/fish/config.fish' },
    ],
  },
];
