/**
 * The list of batch systems. Code outside this directory imports only this module and enclosing.ts.
 */
import type { BatchSystem, SystemName } from '../batch-system.ts';
import { ENCLOSING_JOBS } from './enclosing.ts';
import { gridEngine } from './grid-engine.ts';
import { lsf } from './lsf.ts';
import { pbs } from './pbs.ts';
import { slurm } from './slurm.ts';

const BY_NAME: { readonly [Name in SystemName]: BatchSystem<Name> } = {
  Slurm: slurm,
  'Grid Engine': gridEngine,
  PBS: pbs,
  LSF: lsf,
};

/** The batch systems, in the order in which detection tries them. */
export const SYSTEMS: readonly BatchSystem[] = ENCLOSING_JOBS.map(({ name }) => BY_NAME[name]);

export const systemNamed = (name: SystemName): BatchSystem => BY_NAME[name];

/**
 * Returns the system that `--batch-system` names, or else the first one installed. Falls back to
 * Slurm, so that `--dry-run` works anywhere.
 */
export const chosenSystem = (flag = 'auto'): BatchSystem =>
  SYSTEMS.find(({ flagValue }) => flagValue === flag) ??
  SYSTEMS.find((system) => system.isInstalled()) ??
  slurm;

/**
 * Returns the `submit` option that excludes a host in the named batch system. The name comes from a
 * status record, so this release may not recognize it.
 */
export const excludeHostAdviceOf = (name: string): string | undefined =>
  SYSTEMS.find((system) => system.name === name)?.excludeHostAdvice;
