/**
 * Keeps `gc --retire` from passing outdated or incomplete results off as final. Without the ledger,
 * no command can tell any more what is wrong with them.
 */
import { onDefiniteFailure } from '../../base/errors/expected-failures.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { endedJobIn } from '../pipelines/earlier-states.ts';
import { PlanReader } from '../pipelines/job-plan.ts';
import { upstreamProblemsOf, verdictOfJob } from '../pipelines/verdict.ts';
import { notRetiredError } from './retirement.ts';

const findProblem = async (directory: RealDirectory): Promise<string | undefined> => {
  const job = await endedJobIn(directory);
  if (job === null) return undefined;
  // The stored results are left out, because their losses still show after the retirement.
  const plan = await new PlanReader().read(job, null);
  return (await verdictOfJob(plan)).error?.message ?? (await upstreamProblemsOf(plan))[0];
};

/** Throws E_IN_USE if the results are outdated or incomplete. A damaged job may still be retired. */
export const checkResultsAreFinal = async (directory: RealDirectory): Promise<void> => {
  const problem = await findProblem(directory).catch(onDefiniteFailure(undefined));
  if (problem !== undefined) throw notRetiredError(problem);
};
