/**
 * The part of each batch system that every process needs: its names, and what it says about the
 * enclosing batch job. Only a command that submits or follows batch jobs loads the rest (known.ts).
 */
import type { EnclosingJob, SystemName } from '../batch-system.ts';
import { gridEngineJob } from './grid-engine-own-job.ts';
import { lsfJob } from './lsf-own-job.ts';
import { pbsJob } from './pbs-own-job.ts';
import { slurmJob } from './slurm-own-job.ts';

/** Slurm is first, because it may bring a `qsub` and a `bsub` of its own. */
const BY_NAME: { readonly [Name in SystemName]: EnclosingJob<Name> } = {
  Slurm: slurmJob,
  'Grid Engine': gridEngineJob,
  PBS: pbsJob,
  LSF: lsfJob,
};

/** In the order in which they are tried. */
export const ENCLOSING_JOBS: readonly EnclosingJob[] = Object.values(BY_NAME);

const anyOf = (words: readonly string[]): string =>
  [...new Set(words)].join(', ').replace(/, (?=[^,]*$)/, ' or ');

/** For help: "Slurm, Grid Engine, PBS or LSF", and "sbatch, qsub or bsub". */
export const ANY_SYSTEM = anyOf(ENCLOSING_JOBS.map(({ name }) => name));
export const ANY_SUBMIT_PROGRAM = anyOf(ENCLOSING_JOBS.map(({ submitProgram }) => submitProgram));
