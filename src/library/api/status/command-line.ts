/**
 * Stores a job's command line, so that commands such as `status` can show it. A run stores it in
 * the directory named after the job's ID (epoch). A queued job has no such directory yet, so
 * `submit` stores it with the submission, the record of one `submit` command. The line is only
 * informational, so errors are ignored.
 */
import { hostname } from 'node:os';
import { join } from 'node:path';
import { existsNow } from '../../../host/fs/file-stamp.ts';
import { isLocalFileSystem, mountOf } from '../../../host/fs/mount/mount.ts';
import { lastSubmissionNumber } from '../../../jobs/batch/submission.ts';
import { RESIDENT_MARK } from '../../../runner/template/resident.ts';
import type { RealDirectory } from '../../../host/fs/directory.ts';
import { replaceSmallFile } from '../../../host/fs/small-files.ts';
import { openForReading } from '../../../host/fs/open.ts';
import { lastCommand } from '../../../runner/ledger/selection/revisions.ts';
import { flagNamesOf, pickFlags, textsOf } from '../../options/job-spec.ts';
import type { FlagName } from '../../options/flags.ts';
import { omitFlags, secretFlagsOf } from '../../options/secrets.ts';
import { COMMANDS } from '../../options/table.ts';
import {
  COMMAND_CHARACTERS_MAX,
  namesItems,
  repeatText,
} from '../../../jobs/reader/states/suggested-commands.ts';
import type { Advice } from '../../../base/ports/advice.ts';
import { readSpec, type Parsed } from '../../options/parse.ts';
import { fromArguments } from '../../options/arguments.ts';
import { splitWords, shellWords, printable } from '../../../base/strings/words.ts';
import { AGENT_COMMAND, type Settings } from '../../options/settings.ts';
import { RealClock } from '../../../host/process/clock.ts';
import { workingDirectory } from '../../../host/process/raw-bytes.ts';
import { sealRecord } from '../../../base/records/envelope.ts';
import { COMMAND_LINE, type CommandLine } from '../../../base/records/generated/command-line.ts';
import type { Status } from '../../../base/records/generated/status.ts';
import { layout } from '../../../base/records/layout.ts';
import { escapeRawBytes } from '../../../base/strings/bytes.ts';
import {
  onDefiniteFailure,
  unlessExpectedFailure,
} from '../../../base/errors/expected-failures.ts';
import { readStoredLine } from '../../../jobs/reader/stored-line.ts';
import { readLastRerun } from '../../../jobs/reader/states/last-rerun.ts';

type Line = CommandLine['line'];

/**
 * Matches input from standard input or a process substitution, which rerunning the command line
 * would not reproduce.
 */
const PIPE = / (?:- |-$|\/dev\/(?:stdin|fd\/)|\/proc\/self\/fd\/)/;

export const readsPipe = (line: string): boolean => PIPE.test(line);

/**
 * Removes `--only`, so that a user who repeats the stored command line runs the whole job.
 * `--rerun` and `--retry-failed` are removed with it, because they would otherwise apply to all
 * items.
 */
const forAllItems = (parsed: Parsed): Parsed => {
  if (parsed.flags.only === undefined) return parsed;
  return {
    ...parsed,
    flags: { ...parsed.flags, only: undefined, rerun: undefined, 'retry-failed': undefined },
  };
};

const formatCommandLine = (
  { command, flags, typed, operands }: Parsed,
  added: readonly string[] = [],
): string => {
  const options = flagNamesOf(omitFlags(flags, secretFlagsOf({ flags, typed }))).flatMap((name) =>
    flags[name] === true
      ? `--${name}`
      : textsOf(flags, name).flatMap((text) => [`--${name}`, text]),
  );
  return shellWords(['flockstep', command.name, ...added, ...options, '--', ...operands]);
};

/** The flags that advice replaces, and those that `run` and `submit` add for their masters. */
const NOT_IN_ADVICE: ReadonlySet<FlagName> = new Set([
  'only',
  'rerun',
  'retry-failed',
  'touch',
  'dry-run',
  'parent',
  'allocation',
  'stored-input',
]);

/** Returns the user's command line with the options of `advice`. */
export const commandForAdvice = (parsed: Parsed, advice: Advice): string => {
  const isChild = parsed.values.parent !== undefined;
  // One of a fixed number of masters cannot run on its own, and only `run` has --touch.
  const needsPeers = parsed.command.name === 'master' && parsed.values.join !== true;
  const name = isChild || needsPeers || advice.purpose === 'keep' ? 'run' : parsed.command.name;
  const command = COMMANDS.find((each) => each.name === name) ?? parsed.command;
  const given = {
    ...parsed.flags,
    ...(needsPeers && { 'run-id': undefined }),
    ...(isChild && { masters: parsed.flags.size, 'run-id': undefined, progress: undefined }),
  };
  const isKept = (flag: FlagName): boolean =>
    !NOT_IN_ADVICE.has(flag) || (flag === 'only' && advice.keepsOnly === true);
  const names = command.flags.filter(isKept);
  const flags = pickFlags(
    given,
    flagNamesOf(given).filter((flag) => names.includes(flag)),
  );
  const line = formatCommandLine({ ...parsed, command, flags }, advice.options);
  const canBePasted = line.length <= COMMAND_CHARACTERS_MAX && printable(line) === line;
  return canBePasted && !readsPipe(line) ? line : repeatText(advice);
};

/**
 * Stores the command line `typed` in `folder`, a path in the coordination directory. `epoch` is
 * null if the job has not started. Call this after the command line has been validated against the
 * job. Throws E_STORE or E_NO_SPACE.
 */
export const storeCommandLine = (
  typed: Parsed,
  { dir, master }: Settings,
  { epoch, folder }: { readonly epoch: string | null; readonly folder: string },
): void => {
  const parsed = forAllItems(typed);
  // Skip the command lines that the Python executor generates. Such a job can be resumed only by
  // rerunning its script.
  if (parsed.operands.includes(RESIDENT_MARK)) return;
  const directory = openForReading(dir);
  const submission = lastSubmissionNumber(directory);
  // A run without input options continues with the previous selection. Remember the command line
  // that specified those inputs, because this one does not show them.
  const previousLine =
    master.continuesSelection === true
      ? (readStoredLine(directory, epoch, submission)?.line ?? null)
      : null;
  const line: Line = {
    // Only the same names resume a rerun that `--only` restricts.
    text: formatCommandLine(typed.flags.rerun === undefined ? parsed : typed),
    directory: escapeRawBytes(workingDirectory()),
    job: directory.root,
    ...(previousLine && { inputsFrom: previousLine.inputsFrom ?? previousLine.text }),
  };
  // If the line is enough to run the job again, also store it in a form that can be repeated.
  // That form omits --rerun, which would run finished items again.
  const isRepeatable =
    ['run', 'submit'].includes(parsed.command.name) &&
    master.continuesSelection !== true &&
    !readsPipe(line.text);
  const repeatable = formatCommandLine({
    ...parsed,
    flags: { ...parsed.flags, rerun: undefined },
  });
  const record = sealRecord({
    schema: COMMAND_LINE.schema,
    line,
    submission,
    ...(isRepeatable && { repeatable }),
  });
  replaceSmallFile(directory.hostPath(layout.commandLine(folder)), Buffer.from(record).toString());
};

/** Reads the job's last command line that can be repeated. Null if there is none. */
export const readRepeatableLine = (
  directory: RealDirectory,
  epoch: string | null,
): Parsed | null => {
  const [, name, ...words] = splitWords(readStoredLine(directory, epoch)?.repeatable ?? '') ?? [];
  return name === undefined
    ? null
    : unlessExpectedFailure(() => readSpec(name, fromArguments(name, words), {}));
};

/**
 * Whether a job that was started at the path `recorded` has since moved. On a shared file system,
 * a path outside this mount may just be the same directory under another host's mount point. It
 * shows a move only if the job ran on this host, and the path is gone.
 */
const hasMoved = (
  { root }: RealDirectory,
  recorded: string,
  { state, masters }: Status,
): boolean => {
  if (recorded === root || state === 'running') return false;
  if (isLocalFileSystem(root) || recorded.startsWith(join(mountOf(root).mountPoint, '/')))
    return true;
  return masters.some(({ host }) => host === hostname()) && !existsNow(recorded);
};

/** The line to show. Once a restricted rerun has ended, that is the line for all items. */
const lineToShow = (
  directory: RealDirectory,
  epoch: string | null,
  { line, repeatable }: CommandLine,
): Line => {
  if (epoch === null || repeatable === undefined || !namesItems(line.text)) return line;
  return readLastRerun(directory, epoch)?.hasEnded === true ? { ...line, text: repeatable } : line;
};

/**
 * Reads the command fields of a job's status. `submission` is the number of the latest submission,
 * or 0 if there is none.
 */
export const readJobCommand = async (
  directory: RealDirectory,
  status: Status,
  submission: number,
): Promise<Pick<Status, 'commandLine' | 'command' | 'moved'>> => {
  const { epoch } = status;
  const stored = readStoredLine(directory, epoch, submission);
  const commandLine = stored && lineToShow(directory, epoch, stored);
  if (commandLine !== null)
    return { commandLine, ...(hasMoved(directory, commandLine.job, status) && { moved: true }) };
  if (epoch === null) return {};
  const command = await lastCommand({ directory, clock: new RealClock() }, epoch).catch(
    onDefiniteFailure(null),
  );
  if (command === null || command === '') return {};
  const isInternal = command.includes(RESIDENT_MARK) || command === AGENT_COMMAND.join(' ');
  return isInternal ? {} : { command };
};
