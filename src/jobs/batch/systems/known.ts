/** The list of batch systems. Code outside this folder imports no other module of it. */
import type { BatchSystem, SystemName } from '../batch-system.ts';
import { gridEngine } from './grid-engine.ts';
import { pbs } from './pbs.ts';
import { slurm } from './slurm.ts';

/** Slurm is first, because it may bring a `qsub` of its own. */
const BY_NAME: { readonly [Name in SystemName]: BatchSystem<Name> } = {
  Slurm: slurm,
  'Grid Engine': gridEngine,
  PBS: pbs,
};

/** In the order in which they are tried. */
export const SYSTEMS: readonly BatchSystem[] = Object.values(BY_NAME);

export const systemNamed = (name: SystemName): BatchSystem => BY_NAME[name];

/** Slurm if none is installed, so that `--dry-run` works anywhere. */
export const chosenSystem = (flag = 'auto'): BatchSystem =>
  SYSTEMS.find(({ flagValue }) => flagValue === flag) ??
  SYSTEMS.find((system) => system.isInstalled()) ??
  slurm;

/** For the name in a status record, which may be any text. */
export const excludeHostAdviceOf = (name: string): string | undefined =>
  SYSTEMS.find((system) => system.name === name)?.excludeHostAdvice;

const anyOf = (words: readonly string[]): string =>
  [...new Set(words)].join(', ').replace(/, (?=[^,]*$)/, ' or ');

/** For help: "Slurm, Grid Engine or PBS", and "sbatch or qsub". */
export const ANY_SYSTEM = anyOf(SYSTEMS.map(({ name }) => name));
export const ANY_SUBMIT_PROGRAM = anyOf(SYSTEMS.map(({ submitProgram }) => submitProgram));
