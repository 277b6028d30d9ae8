/** The part of `--dry-run` that reports on earlier steps that would have to run first. */
import { existsSync } from 'node:fs';
import type { DryRun } from '../../base/records/generated/dry-run.ts';
import { plural } from '../../base/strings/words.ts';
import type { RunPreview } from '../../library/api/preview.ts';

export const earlierStepLines = ({ earlierSteps = [] }: RunPreview): string[] =>
  earlierSteps.flatMap(
    ({ name, isNew, hasUnknownItems, changesItems, dependents: { count, first } }) => {
      if (count === 0 && !hasUnknownItems && !changesItems && !isNew) return [];
      const more = count > first.length ? ` and ${count - first.length} more` : '';
      const verb = count === 1 ? 'depends' : 'depend';
      const condition = isNew ? '' : ', and would run if its output changes';
      const state = existsSync(name) ? 'has not run yet' : 'does not exist yet';
      return [
        `the earlier step '${name}' ${isNew ? state : 'is outdated'}`,
        ...(count === 0
          ? []
          : [`${plural(count, 'item')} ${verb} on it${condition}: ${first.join(', ')}${more}`]),
        ...(hasUnknownItems
          ? [`its results will add ${count === 0 ? '' : 'more '}items that are not known yet`]
          : []),
        ...(changesItems ? ['it would remove or restore items, which this preview ignores'] : []),
      ].join('; ');
    },
  );

export const earlierStepFields = ({ earlierSteps }: RunPreview): Pick<DryRun, 'earlierSteps'> =>
  earlierSteps === undefined
    ? {}
    : {
        earlierSteps: earlierSteps.map(({ name, isNew, hasUnknownItems, dependents }) => ({
          name,
          state: isNew ? 'new' : 'outdated',
          dependents: dependents.count,
          names: dependents.first,
          hasUnknownItems,
        })),
      };
