/** Builds the commands that messages suggest to the user, from the job's stored command line. */
import type { Loss } from '../../../base/ports/store.ts';
import type { CommandLine } from '../../../base/records/generated/command-line.ts';
import { printable, shellWords } from '../../../base/strings/words.ts';
import { workingDirectory } from '../../../host/process/raw-bytes.ts';
import type { Advice } from '../../../base/ports/advice.ts';
import { locateJob } from '../locate.ts';
import { JobReader } from '../open.ts';
import { readStoredLine, workingDirectoryOfJob } from '../stored-line.ts';
import { readLastRerun, type LastRerun } from './last-rerun.ts';
import { hasCalls } from './python-files.ts';

/**
 * The limit for a command in `remakeText`. A longer one would not fit in an item's failure reason.
 */
const REMAKE_CHARACTERS_MAX = 300;
/** A longer command could not be pasted into a terminal. */
export const COMMAND_CHARACTERS_MAX = 4000;

/** The substitute for a command that is too long to show, or that cannot be reconstructed. */
export const repeatText = ({ purpose, options }: Advice): string =>
  `repeat the ${purpose === 'keep' ? '`flockstep run`' : "job's"} command` +
  (options.length === 0 ? '' : ` with ${shellWords(options)}`);

/** The options that `submit` has and `run` lacks. Each takes a value. */
export const BATCH_OPTIONS: readonly string[] = [
  '--nodes',
  '--time',
  '--partition',
  '--account',
  '--cpus',
  '--gpus',
  '--batch-system',
  '--batch-option',
  '--sbatch',
  '--max-replacements',
  '--leave-idle',
];

/** One word of a stored command line. Lines from 0.6.0 or earlier may use `$'…'`. */
const QUOTED_WORD = /(?:"\$\(printf '[^']*'\)"|\$'(?:\\.|[^'\\])*'|'[^']*'|\\.|[^\s'\\])+/g;

/** Whether a stored command line has the option `--only`. */
export const namesItems = (line: string): boolean =>
  line.match(QUOTED_WORD)?.find((word) => word === '--only' || word === '--') === '--only';

/**
 * The stored command line of a moved or copied job can be repeated only if the working directory
 * has moved with it. It must not name the old place either, or it would run the original.
 */
const directoryToRepeatIn = (
  job: JobReader,
  line: CommandLine['line'],
  repeatable: string,
): string | null => {
  if (line.job === job.directory.root) return line.directory;
  const directory = workingDirectoryOfJob(job);
  const namesJobAbsolutely = / --(?:output|dir) \W*\//.test(repeatable);
  return directory === line.directory || namesJobAbsolutely ? null : directory;
};

export class SuggestedCommands {
  private readonly name: string | null;
  private readonly isPythonJob: boolean;
  private readonly isExploration: boolean;
  /** The flockstep subcommand that started the job, such as `run` or `submit`. */
  private readonly command: string;
  /** The quoted arguments before `--`. `operands` holds the rest. */
  private readonly options: readonly string[];
  private readonly operands: readonly string[];
  /**
   * The directory in which to run the command. Null unless the stored command line can be repeated
   * verbatim.
   */
  private readonly directory: string | null;
  /** The last command line, with all its options. */
  private readonly typedLine: string | undefined;
  /** The last run's `--rerun`, unless it has ended. */
  readonly unfinishedRerun: LastRerun | null;

  /** `name` is the job's name in messages, or null if it is the job that the user asked about. */
  constructor(job: JobReader, name: string | null) {
    const { directory, view } = job;
    const { line, repeatable } = readStoredLine(directory, view.epoch) ?? {};
    const { output } = locateJob(directory.root);
    const [, command = 'run', ...words] = (repeatable ?? line?.text)?.match(QUOTED_WORD) ?? [];
    const end = words.indexOf('--');
    this.name = name;
    this.isPythonJob = output !== null && hasCalls(output);
    this.isExploration = job.isExploration();
    this.command = command;
    this.options = words.slice(0, end).filter((word) => word !== '--retry-failed');
    this.operands = words.slice(end);
    this.directory = line && repeatable ? directoryToRepeatIn(job, line, repeatable) : null;
    this.typedLine = line?.text;
    const rerun = readLastRerun(directory, view.epoch);
    this.unfinishedRerun = rerun?.hasEnded === false ? rerun : null;
  }

  /** Whether the job supports `--only` and `--touch`. */
  get supportsItemOptions(): boolean {
    const isOpenEnded = this.options.some((word) => word === '--watch' || word === '--feedback');
    return !this.isPythonJob && !this.isExploration && !isOpenEnded;
  }

  /** Returns a shell command or, if none can be given, a description of what to run. */
  commandFor(advice: Advice): string {
    if (this.isPythonJob)
      return this.scriptText(advice.options.includes('--retry-failed') ? 'failed' : 'changed');
    return this.buildShellCommand(advice, COMMAND_CHARACTERS_MAX) ?? repeatText(advice);
  }

  /**
   * Like `commandFor`, for the command that continues the last run. It repeats an interrupted
   * `--rerun`, without which the items that the rerun has not reached would keep their old results.
   */
  resumeCommand(): string {
    const { unfinishedRerun: rerun, typedLine = '' } = this;
    if (rerun === null) return this.commandFor({ purpose: 'rerun', options: [] });
    if (!rerun.isRestricted)
      return this.commandFor({ purpose: 'rerun', options: ['--rerun', rerun.mode] });
    // Releases up to 0.6.0 stored the line without these options.
    return (
      (namesItems(typedLine) ? this.inDirectory(typedLine, COMMAND_CHARACTERS_MAX) : null) ??
      `repeat the job's command with --rerun ${rerun.mode} and the same --only options`
    );
  }

  /** Returns the text that follows "to remake it, " in a message. */
  remakeText(rerun: 'all' | 'changed'): string {
    if (this.isPythonJob) return this.scriptText(rerun);
    const line = this.buildShellCommand(
      { purpose: 'rerun', options: ['--rerun', rerun] },
      REMAKE_CHARACTERS_MAX,
    );
    return line === null
      ? `repeat the line that ran ${this.name} with --rerun ${rerun}`
      : `run: ${line}`;
  }

  private scriptText(rerun: string): string {
    return `run the Python script of ${this.name ?? 'the job'} with rerun="${rerun}"`;
  }

  private buildShellCommand({ purpose, options }: Advice, charactersMax: number): string | null {
    // Advice to keep existing results needs no batch job, so suggest `run`, without the options
    // that only `submit` has.
    const command = purpose === 'keep' ? 'run' : this.command;
    const stored: string[] = [];
    for (let at = 0; at < this.options.length; at++) {
      const word = this.options[at] as string;
      if (command !== this.command && BATCH_OPTIONS.includes(word)) at += 1;
      else stored.push(word);
    }
    const line = [shellWords(['flockstep', command, ...options]), ...stored, ...this.operands].join(
      ' ',
    );
    return this.inDirectory(line, charactersMax);
  }

  /** Makes `line` run in the job's working directory. Null if the result cannot be pasted. */
  private inDirectory(line: string, charactersMax: number): string | null {
    const { directory } = this;
    if (directory === null) return null;
    const text =
      directory === workingDirectory() ? line : `(${shellWords(['cd', directory])} && ${line})`;
    return text.length <= charactersMax && printable(text) === text ? text : null;
  }
}

/**
 * Returns the text that follows "to remake it, " in a message. `name` is the job's name as the user
 * gave it.
 */
export const remakeAdvice = (job: JobReader | null, name: string, state: Loss['state']): string =>
  job === null
    ? `rerun ${name} from scratch`
    : new SuggestedCommands(job, name).remakeText(state === 'freed' ? 'all' : 'changed');
