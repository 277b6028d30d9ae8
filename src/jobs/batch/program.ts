/** Runs the commands of a batch system. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { Child } from '../../host/process/child.ts';
import {
  boundedText,
  errnoOf,
  FlockstepError,
  messageOf,
  type DeclaredDetails,
} from '../../base/errors/errors.ts';
import { printable } from '../../base/strings/words.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';

const STDERR_CHARACTERS_MAX = 2_000;

export interface ProgramOptions {
  readonly environment: NodeJS.ProcessEnv;
  /** The working directory. Left out: that of this process. */
  readonly directory?: string | undefined;
  readonly timeoutMs: number;
  /** Kills the program. */
  readonly stop?: AbortSignal;
}

const causeIn = (stderr: string, program: string): string =>
  stderr
    .split('\n')
    .map((line) => line.replace(new RegExp(`^(${program}: )?((error|fatal): )?`), '').trim())
    .filter((line) => line !== '' && !/^Try .*--help/.test(line))
    .join('; ');

/**
 * Node reports only some failures to start through `ended`. It throws the others, such as ENOMEM, E2BIG
 * and ENOTDIR, and callers must get E_BATCH with details for those too.
 */
const start = (
  program: string,
  words: readonly string[],
  { environment, directory }: Pick<ProgramOptions, 'environment' | 'directory'>,
): Child => {
  try {
    return new Child(program, words, {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: environment,
      cwd: directory,
      stderrCharactersMax: STDERR_CHARACTERS_MAX,
    });
  } catch (error) {
    ignoreFailure(error);
    throw batchError(`${program}: ${messageOf(error)}`, { status: null, isRefusal: true });
  }
};

/** Resolves to the lines of the output. Throws E_BATCH, whose details say how the program has ended. */
export const runProgram = async (
  [program = '', ...words]: readonly string[],
  { environment, directory, timeoutMs, stop }: ProgramOptions,
): Promise<string[]> => {
  const child = start(program, words, { environment, directory });
  const lines: string[] = [];
  child.readLines((line) => lines.push(line));
  child.setDeadline(timeoutMs);
  const abandon = (): void => child.abandon();
  if (stop?.aborted === true) abandon();
  stop?.addEventListener('abort', abandon);
  const { status, signal, startError, timedOut } = await child.ended;
  stop?.removeEventListener('abort', abandon);
  if (status === 0) return lines;
  const lacksDirectory = startError !== null && directory !== undefined && !existsSync(directory);
  const isNotInPath = !lacksDirectory && errnoOf(startError) === 'ENOENT';
  const failure = (cause: string): FlockstepError =>
    batchError(`${program}: ${cause}`, {
      lines,
      stderr: child.stderrTail,
      status,
      signal: timedOut ? null : signal,
      isRefusal: startError !== null,
      isTimedOut: timedOut,
      isNotInPath,
    });
  if (lacksDirectory) throw failure(`its working directory ${directory} does not exist`);
  if (startError !== null) throw failure(isNotInPath ? 'not found in PATH' : messageOf(startError));
  const said = causeIn(child.stderrTail, program);
  if (timedOut)
    throw failure(`no answer in ${timeoutMs / 1000} s${said === '' ? '' : `; ${said}`}`);
  throw failure(said === '' ? `ended with ${signal ?? `status ${status}`}` : said);
};

/**
 * Returns the lines that the program prints, however it ends. It blocks, because a master must know
 * its time limit before it starts a command or reacts to a signal.
 */
export const askBlocking = (
  [program = '', ...words]: readonly string[],
  { environment, timeoutMs }: ProgramOptions,
): string[] => {
  const options = { env: environment, timeout: timeoutMs, killSignal: 'SIGKILL' } as const;
  return spawnSync(program, words, options).stdout?.toString().split('\n') ?? [];
};

/** The same error of a submission, marked as one after which nothing is queued. */
export const asRefusal = (error: FlockstepError): FlockstepError => {
  ignoreFailure(error);
  const details = { ...error.details, isRefusal: true } satisfies DeclaredDetails;
  return new FlockstepError('E_BATCH', error.message, { details });
};

export const batchError = (text: string, details: DeclaredDetails = {}): FlockstepError =>
  new FlockstepError('E_BATCH', boundedText(printable(text)), { details: { ...details } });
