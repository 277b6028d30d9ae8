/** Reads the log in which the scripts of a project (project.ts) record each execution. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import type { Step } from './project.ts';

export interface Execution {
  readonly step: Step;
  readonly name: string;
  /** The item's row, the content of its input file, or what it has read from the earlier step. */
  readonly input: string;
  readonly hasSucceeded: boolean;
}

/** Returns the executions since the last call. */
export const takeExecutions = (log: string): Execution[] => {
  if (!existsSync(log)) return [];
  const lines = readFileSync(log, 'utf8').split('\n').slice(0, -1);
  rmSync(log);
  return lines.map((line) => {
    const [step, name = '', input = '', status] = line.split('|');
    return { step: step as Step, name, input, hasSucceeded: status === 'done' };
  });
};
