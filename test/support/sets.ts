/**
 * Which run takes which test file. test/times.json has the measured seconds of each file below its set;
 * a file that it does not name yet goes by its folder, so that no test is lost.
 *
 * Seconds are processor time, of the file and the processes that it starts: how long a file takes depends
 * on what else the machine does.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Each file is in one set: `npm test` runs quick, and .ci/run runs both. */
export const SETS = ['quick', 'ci'] as const;
export type TestSet = (typeof SETS)[number];

/** Seconds by file, by set; files are named from the folder test. */
export type Times = Readonly<Record<TestSet, Readonly<Record<string, number>>>>;

const QUICK_FOLDERS = /^(unit|tidy)\//;

/** This file runs as dist/test/support/sets.js. */
const folder = fileURLToPath(new URL('../../../test', import.meta.url));
const table = join(folder, 'times.json');

export const testFiles = (): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.test.ts'))
    .toSorted();

export const readTimes = (): Times => JSON.parse(readFileSync(table, 'utf8')) as Times;

export const setOf = (file: string, times: Times): TestSet =>
  SETS.find((set) => times[set][file] !== undefined) ?? (QUICK_FOLDERS.test(file) ? 'quick' : 'ci');

/** These run in virtual time or in memory, so they have no deadline that a busy processor could break. */
const WITHOUT_DEADLINES = /^(model\/|unit\/|calls\/(?!processes\.))/;
/** These wait for time limits or watch a job for most of their time. */
const MOSTLY_WAITING =
  /^process\/(slurm|scenarios-|top-requests\.|long-items\.|doctor\.|renewal-long\.)/;

/** These count requests or time a failure. Both grow while other tests keep masters from the processors. */
const DISTURBED_BY_LOAD = /^(process\/explore-requests|fault\/renewal-(files|locks))\./;

export type Lane = 'alone' | 'main' | 'waiting' | 'spare';

/**
 * Tests with real processes leave the processors idle for a third of their time. The runner fills it
 * with one file that mostly waits, and with files at the lowest priority that only compute.
 */
export const laneOf = (file: string): Lane => {
  if (DISTURBED_BY_LOAD.test(file)) return 'alone';
  return WITHOUT_DEADLINES.test(file) ? 'spare' : MOSTLY_WAITING.test(file) ? 'waiting' : 'main';
};

/** Each measured file stays in its set. */
export const withMeasured = (times: Times, measured: ReadonlyMap<string, number>): Times => {
  const result: Record<TestSet, Record<string, number>> = { quick: {}, ci: {} };
  for (const file of testFiles()) {
    const set = setOf(file, times);
    const seconds = measured.get(file) ?? times[set][file];
    if (seconds !== undefined) result[set][file] = seconds;
  }
  return result;
};

export const writeTimes = (times: Times): void =>
  writeFileSync(table, `${JSON.stringify(times, null, 2)}\n`);

/** Less than both may come from the machine. */
const SLOWER = 2;
const SLOWER_BY_S = 3;

/** What a developer should know of a file of the quick set that has just run; nothing of most. */
export const noticeOf = (file: string, seconds: number, times: Times): string | undefined => {
  if (setOf(file, times) !== 'quick') return undefined;
  const budget = times.quick[file];
  if (budget === undefined)
    return `test/${file} has no measured time: node test/run.mjs --measure ${file}`;
  return seconds > Math.max(SLOWER * budget, budget + SLOWER_BY_S)
    ? `test/${file} takes ${seconds} s of processor time instead of ${budget} s: mend it, or move it in test/times.json`
    : undefined;
};
