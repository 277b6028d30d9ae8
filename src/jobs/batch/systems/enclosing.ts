/**
 * The lightweight part of each batch system's support, which every process loads: the system's
 * names, and queries about the batch job that the process runs in. Only commands that submit or
 * monitor batch jobs load the rest (known.ts).
 */
import type { EnclosingJob, SystemName } from '../batch-system.ts';
import { gridEngineJob } from './grid-engine-own-job.ts';
import { lsfJob } from './lsf-own-job.ts';
import { pbsJob } from './pbs-own-job.ts';
import { slurmJob } from './slurm-own-job.ts';

/** Slurm comes first, because it may install its own `qsub` and `bsub` wrappers. */
const BY_NAME: { readonly [Name in SystemName]: EnclosingJob<Name> } = {
  Slurm: slurmJob,
  'Grid Engine': gridEngineJob,
  PBS: pbsJob,
  LSF: lsfJob,
};

/** The batch systems, in the order in which detection tries them. */
export const ENCLOSING_JOBS: readonly EnclosingJob[] = Object.values(BY_NAME);

const joinWithOr = (words: readonly string[]): string =>
  [...new Set(words)].join(', ').replace(/, (?=[^,]*$)/, ' or ');

/** Lists for help text: "Slurm, Grid Engine, PBS or LSF", and "sbatch, qsub or bsub". */
export const ANY_SYSTEM = joinWithOr(ENCLOSING_JOBS.map(({ name }) => name));
export const ANY_SUBMIT_PROGRAM = joinWithOr(
  ENCLOSING_JOBS.map(({ submitProgram }) => submitProgram),
);
