/**
 * Types the commands in a page's `console` blocks into a shell, and compares what the terminal shows
 * with what the page shows. docs/internals/testing.md describes the notation.
 *
 * Not compared: colours, the width of table columns, and what `MASKS` replaces.
 */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import type { TestContext } from 'node:test';
import { temporaryDirectory } from './fs.ts';
import { CLI } from './processes.ts';
import { CTRL_C, Shell, type Screen } from './shell.ts';
import { waitUntil } from './wait.ts';

export interface Step {
  /** The line of the page at which the step begins. */
  readonly line: number;
  readonly terminal: string;
  /** The text to type, or '' if the step only shows more output from a running command. */
  typed: string;
  readonly shown: string[];
  keepsRunning: boolean;
}

/** Replaces text that varies between runs, in both the expected and the actual output. */
export type Mask = readonly [varying: RegExp, replacement: string];

export interface PageOptions {
  /**
   * The working directory, with any files that the page assumes to exist. Its `bin` subdirectory is
   * added to PATH.
   */
  readonly directory?: string;
  readonly masks?: readonly Mask[];
  /** A line that commands print only on a slow machine. It is not compared. */
  readonly optional?: RegExp;
  readonly env?: Readonly<Record<string, string>>;
}

/** The example host name and directory used in the manual. */
const HOST = 'node1';
const DIRECTORY = '/shared/job';

const MASKS: readonly Mask[] = [
  [/\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d(\.\d+)?/g, 'DATE'],
  // The progress line has an estimate and a rate only after some time.
  [/(?<=^\[[#-]+\] .*), ([^,]* left|[\d.]+\/s)(?=,)/g, ''],
  [/\b(\d+ min )?\d+(\.\d+)? (ms|s|min)\b/g, 'TIME'],
  [/\bpid \d+/g, 'pid PID'],
  [/\blocal-[0-9a-f]{16}\b/g, 'RUN'],
  [/(?<=\S)( {2,}|\t)[ \t]*/g, '  '],
];

const BLOCK = /^```console(.*)\n([\s\S]*?)^```/gm;
const BLOCK_OPTION = /^(running|untested|terminal=\d)$/;

/**
 * Returns whether the shell needs another line to complete the command, after a backslash or inside
 * a here-document.
 */
const isIncomplete = (typed: string): boolean => {
  const end = /<<\s*'?([A-Z]+)/.exec(typed)?.[1];
  return end === undefined ? typed.endsWith('\\\n') : !typed.endsWith(`\n${end}\n`);
};

export const stepsOf = (page: string): Step[] =>
  [...page.matchAll(BLOCK)].flatMap(({ 1: info = '', 2: text = '', index }) => {
    const options = info.split(' ').filter((word) => word !== '');
    for (const option of options) assert.match(option, BLOCK_OPTION);
    if (options.includes('untested')) return [];
    const terminal = /terminal=(\d)/.exec(info)?.[1] ?? '1';
    const steps: Step[] = [];
    let line = page.slice(0, index).split('\n').length;
    const begin = (typed: string, ...shown: string[]): void =>
      void steps.push({ line, terminal, typed, shown, keepsRunning: false });
    for (const row of text.split('\n').slice(0, -1)) {
      line += 1;
      const last = steps.at(-1);
      if (last !== undefined && isIncomplete(last.typed)) last.typed += `${row}\n`;
      else if (row.startsWith('$ ')) begin(`${row.slice(2)}\n`);
      else if (row === '^C') begin(CTRL_C);
      else if (last === undefined) begin('', row);
      else last.shown.push(row);
    }
    for (const [at, step] of steps.entries()) {
      const next = steps[at + 1];
      step.keepsRunning = next === undefined ? options.includes('running') : next.typed === CTRL_C;
    }
    return steps;
  });

type Same = (shown: string, seen: string) => boolean;

/**
 * Compares the screen with the step's expected output. Returns the number of lines matched, 'open'
 * if more output is needed, or 'differs' if no further output can produce a match. A running
 * command's last line may be an unterminated progress line.
 */
const verdictOf = (step: Step, screen: Screen, same: Same): number | 'differs' | 'open' => {
  const { shown, keepsRunning } = step;
  const agrees = (lines: readonly string[]): boolean =>
    shown.every((line, at) => lines[at] !== undefined && same(line, lines[at]));
  if (screen.hasEnded)
    return !keepsRunning && screen.lines.length === shown.length && agrees(screen.lines)
      ? shown.length
      : 'differs';
  if (!keepsRunning) return 'open';
  // Compare an unterminated line only if it is a progress line. Any other line is still being
  // written.
  const progress = screen.unfinished.startsWith('[') ? [screen.unfinished] : [];
  if (agrees([...screen.lines, ...progress])) return Math.min(shown.length, screen.lines.length);
  return screen.lines.length < shown.length ? 'open' : 'differs';
};

/**
 * Removes optional lines once the command has ended. While it runs, lines are consumed by count, so
 * none may be removed.
 */
const without = (optional: RegExp | undefined, screen: Screen): Screen =>
  screen.hasEnded
    ? { ...screen, lines: screen.lines.filter((line) => optional?.test(line) !== true) }
    : screen;

/** Runs one step, and returns a description of any mismatch. */
const play = async (
  step: Step,
  shell: Shell,
  same: Same,
  optional?: RegExp,
): Promise<string | undefined> => {
  shell.type(step.typed);
  const verdict = (): ReturnType<typeof verdictOf> =>
    verdictOf(step, without(optional, shell.screen()), same);
  let last = verdict();
  // A timeout is reported below, together with the screen's contents.
  await waitUntil(() => (last = verdict()) !== 'open', 'the output').catch(() => {});
  if (typeof last === 'number') {
    shell.consume(shell.screen().hasEnded && !step.keepsRunning ? Infinity : last);
    return undefined;
  }
  const { lines, unfinished, hasEnded } = shell.screen();
  const state = hasEnded ? 'has ended' : 'is running';
  return [
    `line ${step.line}: ${step.typed === CTRL_C ? '^C' : step.typed.trimEnd()}`,
    '--- the page shows',
    ...step.shown,
    `--- the command ${state}, and the terminal shows`,
    ...lines,
    unfinished,
  ].join('\n');
};

/** The differences between the text of a page and the terminal. */
export const differencesOf = async (
  context: TestContext,
  text: string,
  { directory = temporaryDirectory(context), masks = [], env = {}, optional }: PageOptions = {},
): Promise<string[]> => {
  const bin = temporaryDirectory(context);
  const launcher = `#!/bin/sh\nexec '${process.execPath}' '${CLI}' "$@"\n`;
  writeFileSync(join(bin, 'flockstep'), launcher, { mode: 0o755 });
  const PATH = [join(directory, 'bin'), bin, process.env['PATH']].join(delimiter);
  const host = new RegExp(`(?<![\\w-])${hostname().replaceAll('.', '\\.')}(?![\\w-])`, 'g');
  const masked = (line: string): string =>
    [...masks, ...MASKS].reduce(
      (result, [varying, replacement]) => result.replace(varying, replacement),
      line.replaceAll(directory, DIRECTORY).replace(host, HOST).trimEnd(),
    );
  const same: Same = (shown, seen) => masked(shown) === masked(seen);

  const shells = new Map<string, Shell>();
  const differences: string[] = [];
  try {
    for (const step of stepsOf(text)) {
      const shell = shells.get(step.terminal) ?? new Shell(directory, { PATH, ...env });
      shells.set(step.terminal, shell);
      await shell.ready;
      const difference = await play(step, shell, same, optional);
      if (difference === undefined) continue;
      differences.push(difference);
      // The next command cannot be typed while this one runs.
      if (step.keepsRunning || !shell.screen().hasEnded) break;
      shell.consume(Infinity);
    }
  } finally {
    await Promise.all([...shells.values()].map((shell) => shell.close()));
  }
  return differences;
};

/**
 * Runs the page at the repository path `page`, and fails on any mismatch. Returns the working
 * directory.
 */
export const runConsolePage = async (
  context: TestContext,
  page: string,
  { directory = temporaryDirectory(context), ...options }: PageOptions = {},
): Promise<string> => {
  const text = readFileSync(resolve(import.meta.dirname, '../../..', page), 'utf8');
  assert.ok(stepsOf(text).length > 0, `${page} has no console block`);
  const differences = await differencesOf(context, text, { directory, ...options });
  if (differences.length > 0) assert.fail(differences.map((each) => `${page}, ${each}`).join('\n'));
  return directory;
};
