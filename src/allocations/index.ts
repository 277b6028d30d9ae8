/**
 * The batch jobs of `submit`. `batch-system.ts` is what a batch system must offer, and `slurm.ts` is
 * the only file that knows Slurm. `submission.ts` has the files in which the login node and the
 * allocations tell each other what has happened, and `rules/` decides what is replaced.
 *
 * May import: records, ports, fs, storage, members, job.
 */
export { endingOf, historyOf, whyNoStart } from './rules/replacement.ts';
export { batchScript } from './script.ts';
export { isSlurmWarning, slurm } from './slurm.ts';
