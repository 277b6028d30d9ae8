/** The batch systems that `submit` can use. */
import type { BatchSystem } from '../batch-system.ts';
import { gridEngine } from './grid-engine.ts';
import { pbs } from './pbs.ts';
import { slurm } from './slurm.ts';

/** The keys are the values of `--batch-system`. Slurm is first, because it may bring a `qsub` of its own. */
export const SYSTEMS: Readonly<Record<string, BatchSystem>> = {
  slurm,
  gridengine: gridEngine,
  pbs,
};

export const systemNamed = (name: BatchSystem['name']): BatchSystem | undefined =>
  Object.values(SYSTEMS).find((system) => system.name === name);

/** Slurm if none is installed, so that `--dry-run` works anywhere. */
export const chosenSystem = (flag = 'auto'): BatchSystem =>
  SYSTEMS[flag] ?? Object.values(SYSTEMS).find((system) => system.isInstalled()) ?? slurm;
