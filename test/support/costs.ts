/** Builds the CPU time tables that the test runner prints at the end. */
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { amount } from './long.ts';

const FILES_SHOWN = amount('FLOCKSTEP_TEST_SLOWEST', 20, 20);
const TICKS_PER_SECOND = 100;

export interface Cost {
  readonly name: string;
  readonly processorS: number;
  readonly wallS: number;
}

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

const secondsIn = (line: string, fields: readonly number[]): number =>
  sum(fields.map((field) => Number(line.split(/\s+/)[field]))) / TICKS_PER_SECOND;

/**
 * Returns the CPU time of descendants that have exited and been reaped (proc(5): cutime, cstime).
 */
export const descendantSeconds = (): number =>
  secondsIn(readFileSync('/proc/self/stat', 'utf8').split(') ')[1] ?? '', [13, 14]);

/**
 * Returns the CPU time of the whole machine, which includes daemons and orphans (proc(5): user,
 * nice, system, irq, softirq).
 */
export const machineSeconds = (): number =>
  secondsIn(readFileSync('/proc/stat', 'utf8'), [1, 2, 3, 6, 7]);

const byFolder = (files: readonly Cost[]): Cost[] =>
  [...new Set(files.map(({ name }) => dirname(name)))].map((folder) => {
    const within = files.filter(({ name }) => dirname(name) === folder);
    return {
      name: folder,
      processorS: sum(within.map(({ processorS }) => processorS)),
      wallS: sum(within.map(({ wallS }) => wallS)),
    };
  });

const costliestFirst = (costs: readonly Cost[]): Cost[] =>
  costs.toSorted((a, b) => b.processorS - a.processorS);

const table = (title: string, costs: readonly Cost[]): string[] => {
  const cell = (seconds: number): string => seconds.toFixed(1).padStart(11);
  return [
    `processor s      wall s  ${title}`,
    ...costs.map(({ name, processorS, wallS }) => `${cell(processorS)} ${cell(wallS)}  ${name}`),
  ];
};

export const costTables = (files: readonly Cost[], totals: readonly Cost[]): string[] => [
  ...table('COSTLIEST FILES', costliestFirst(files).slice(0, FILES_SHOWN)),
  ...table('FOLDERS', costliestFirst(byFolder(files))),
  ...table('TOTALS', totals),
];
