/** Predicts what the upstream jobs of a step would compute, from their plans and their dry runs. */
import { onFailure } from '../../base/errors/expected-failures.ts';
import { plural } from '../../base/strings/words.ts';
import { countUnrepresented, planItem } from '../../runner/plan/plan.ts';
import { visitCurrent } from '../reader/states/current-items.ts';
import type { ComingItem } from './earlier-preview.ts';
import type { ScanContext } from './following.ts';
import { changesResults, currentPreviewOf, type Forecast } from './forecast.ts';
import { PLAN_OPTIONS_OF_RUN, PlanReader, type JobPlan } from './job-plan.ts';
import { jobsOf, type EarlierJob } from './step.ts';

/** The items that the job's command line would run with `--rerun changed`. */
const dueItemsIn = async ({ job, facts }: JobPlan): Promise<ComingItem[]> => {
  const items: ComingItem[] = [];
  await visitCurrent(
    job,
    ({ item, input, state }) => {
      const { remedies } = planItem(item, state, facts);
      const name = input.name ?? item;
      if (remedies.includes('run') || remedies.includes('rerun-changed'))
        items.push({ name, origin: input.origin ?? name, parameters: input.parameters ?? [] });
    },
    () => true,
  );
  return items;
};

/** Returns the forecasts of the upstream jobs that are new, would change or would stay unfinished. */
export const readForecasts = async ({
  step,
  scope,
  earlierShell,
}: Pick<ScanContext, 'step' | 'scope' | 'earlierShell'>): Promise<Map<EarlierJob, Forecast>> => {
  const reader = new PlanReader(PLAN_OPTIONS_OF_RUN);
  const forecasts = new Map<EarlierJob, Forecast>();
  for (const job of jobsOf(step)) {
    const preview = await currentPreviewOf(step, job.directory.root);
    // An unreadable job is reported when the step reads it.
    const plan = job.isNew
      ? null
      : await reader.readEarlier(job, earlierShell).catch(onFailure(null));
    const named = scope?.upstream?.get(job.directory.root);
    const due = (plan ? await dueItemsIn(plan) : []).filter(
      ({ name }) => named?.has(name) !== false,
    );
    const all = [...due, ...(preview?.items ?? [])];
    const leftOut =
      preview?.leftOut ??
      (plan && named ? countUnrepresented(plan.facts, ({ name }) => !named.has(name ?? '')) : 0);
    const own = `--only would leave ${plural(leftOut, 'item')} of ${job.name} without a result`;
    const forecast = {
      unfinished: [...(preview?.earlierUnfinished ?? []), ...(leftOut > 0 ? [own] : [])],
      items: [...new Map(all.map((item) => [item.origin, item])).values()],
      hasUnknownItems: preview?.hasUnknownItems ?? job.isNew === true,
      changesItems:
        preview?.changesItems ?? (scope === undefined && plan?.whyOtherItems !== undefined),
    };
    if (job.isNew || changesResults(forecast) || forecast.unfinished.length > 0)
      forecasts.set(job, forecast);
  }
  return forecasts;
};
