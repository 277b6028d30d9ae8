/**
 * Starts the child processes of `top`. One polls the job's status, and others fetch an item's
 * output or send requests such as `pause`. If the file system hangs, only these children block, and
 * the terminal stays responsive.
 */
import type { Child } from '../../../host/process/child.ts';
import { printable } from '../../../base/strings/words.ts';
import { isStatus, type Status } from '../../../base/records/generated/status.ts';
import { spawnSelf } from '../../../host/process/spawn-self.ts';

/** The maximum length of captured output. If there is more, the beginning is discarded. */
const CHARACTERS_MAX = 4 * 1024 * 1024;
const TAB = '    ';

/**
 * Starts a flockstep subcommand. Its standard input is a pipe that closes when this process exits,
 * which makes `status --follow` exit too.
 */
const start = (words: readonly string[]): Child => spawnSelf(words, { stdio: 'pipe' });

export interface StatusListener {
  readonly onStatus: (status: Status) => void;
  /** Called when the child exits unexpectedly. `stderr` is its standard error. */
  readonly failed: (exitCode: number, stderr: string) => void;
}

/** Starts a child process that polls the job's status. Returns a function that stops the child. */
export const followJob = (dir: string, { onStatus, failed }: StatusListener): (() => void) => {
  const child = start(['status', '--follow', '--json', '--dir', dir]);
  let isActive = true;
  let stderr = '';
  const take = (line: string): void => {
    const status: unknown = JSON.parse(line);
    if (isActive && isStatus(status)) onStatus(status);
  };
  child.readLines(take);
  child.process.stderr?.setEncoding('utf8').on('data', (text: string) => (stderr += text));
  void child.ended.then(({ status, startError }) => {
    if (startError !== null) stderr += `flockstep: ${startError.message}\n`;
    if (isActive) failed(status ?? 1, stderr);
  });
  return () => {
    isActive = false;
    child.abandon();
  };
};

const linesIn = (text: string): string[] =>
  text
    .trimEnd()
    .split(/\r?\n/)
    .map((line) => printable(line.replaceAll('\t', TAB)));

/**
 * Runs a flockstep command and passes its output to `done`. Returns a function that cancels the
 * command.
 */
export const captureSubcommand = (
  words: readonly string[],
  done: (lines: readonly string[]) => void,
): (() => void) => {
  const child = start(words);
  let text = '';
  const take = (part: string): void => {
    text += part;
    if (text.length > 2 * CHARACTERS_MAX) text = text.slice(-CHARACTERS_MAX);
  };
  child.process.stdout?.setEncoding('utf8').on('data', take);
  child.process.stderr?.setEncoding('utf8').on('data', take);
  let isActive = true;
  void child.ended.then(({ startError }) => {
    take(startError?.message ?? '');
    if (isActive) done(linesIn(text.slice(-CHARACTERS_MAX)));
  });
  return () => {
    isActive = false;
    child.abandon();
  };
};
