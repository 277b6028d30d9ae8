/**
 * The child processes of `top`: one follows the job, and others fetch an item's output or steer the
 * job. A hanging file system blocks them, and never the terminal.
 */
import type { Child } from '../../../host/process/child.ts';
import { printable } from '../../../base/strings/words.ts';
import { isStatus, type Status } from '../../../base/records/generated/status.ts';
import { spawnSelf } from '../../../host/process/spawn-self.ts';

/** At most this much of the end of an output is kept. */
const CHARACTERS_MAX = 4 * 1024 * 1024;
const TAB = '    ';

/** The child's standard input stays open while this process lives; its end makes the child exit. */
const start = (words: readonly string[]): Child => spawnSelf(words, { stdio: 'pipe' });

export interface Following {
  readonly heard: (status: Status) => void;
  /** The child has exited; `words` is its standard error. */
  readonly failed: (exitCode: number, words: string) => void;
}

/** Returns a function that stops the child. */
export const followJob = (dir: string, { heard, failed }: Following): (() => void) => {
  const child = start(['status', '--follow', '--json', '--dir', dir]);
  let isWanted = true;
  let words = '';
  const take = (line: string): void => {
    const status: unknown = JSON.parse(line);
    if (isWanted && isStatus(status)) heard(status);
  };
  child.readLines(take);
  child.process.stderr?.setEncoding('utf8').on('data', (text: string) => (words += text));
  void child.ended.then(({ status, startError }) => {
    if (startError !== null) words += `flockstep: ${startError.message}\n`;
    if (isWanted) failed(status ?? 1, words);
  });
  return () => {
    isWanted = false;
    child.abandon();
  };
};

const linesIn = (text: string): string[] =>
  text
    .trimEnd()
    .split(/\r?\n/)
    .map((line) => printable(line.replaceAll('\t', TAB)));

/** Passes all that a command has printed to `done`. Returns a function that abandons the command. */
export const readCommand = (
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
  let isWanted = true;
  void child.ended.then(({ startError }) => {
    take(startError?.message ?? '');
    if (isWanted) done(linesIn(text.slice(-CHARACTERS_MAX)));
  });
  return () => {
    isWanted = false;
    child.abandon();
  };
};
