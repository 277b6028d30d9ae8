/** Keeps `--clean` away from the paths that the earlier steps of a job have declared. */
import type { Protected } from '../../host/inputs/paths/clean-paths.ts';
import { DeclaredOutputs } from './declared-outputs.ts';
import { jobsOf, type EarlierJob, type Step } from './step.ts';

export const earlierResultFinder = (step: Step): Protected['earlierResultAt'] => {
  const opened = new Map<EarlierJob, Promise<DeclaredOutputs | null>>();
  return async (path, looksAbove) => {
    for (const job of jobsOf(step)) {
      if (!opened.has(job)) opened.set(job, DeclaredOutputs.open(job));
      const result = (await (await opened.get(job))?.overlapping(path, looksAbove)) ?? null;
      if (result !== null) return `${result}, a result of ${job.name}`;
    }
    return null;
  };
};
