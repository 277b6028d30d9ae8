/** `gc`: lists what a coordination directory no longer needs, and removes it with --yes. */
import { join } from 'node:path';
import { closedSubmissions } from '../../allocations/submission.ts';
import { invariant } from '../../records/assert.ts';
import { FlockstepError } from '../../records/errors.ts';
import { underAdministrativeLock } from '../../fs/locks/administrative-lock.ts';
import { RealClock } from '../../fs/process/clock.ts';
import { CollectionBudget, collect, collectInside } from '../../fs/collect.ts';
import type { RealDirectory } from '../../fs/directory.ts';
import { openCoordinationForReading, openForReading } from '../../storage/open.ts';
import { plural, printable } from '../../records/text/words.ts';
import {
  isCollection,
  whyCollection,
  type Collection,
} from '../../records/generated/collection.ts';
import { layout } from '../../records/layout.ts';
import { shardOf, type ShardState } from '../../ledger/rules/ledger.ts';
import { countsOf } from '../../ledger/rules/summary.ts';
import { STAGE_DIRECTORY } from '../../records/output-layout.ts';
import {
  deadFiles,
  deadFolders,
  deadLocks,
  deadMailboxes,
  retireEpoch,
  retireOrphan,
  survey,
  type Survey,
} from '../../job/gc.ts';
import { placeOfJob } from '../../job/locate.ts';
import { namedPlace, type Parsed } from '../flags/parse.ts';
import { printRecord } from '../output.ts';

const ACTIONS_MAX = 100_000;
const ACTIONS_SHOWN = 50;

type Action = Collection['actions'][number] & { readonly perform: () => Promise<void> };

interface Target extends Survey {
  readonly directory: RealDirectory;
  readonly output: string | null;
}

/** Includes items that are set aside, because a later run may name them again. */
const openItems = (states: readonly ShardState[]): number => {
  const { pending, leased, committing } = countsOf(states);
  const setAside = states.flatMap(({ setAside: keys, items }) =>
    [...keys].filter((item) => items.get(item)?.phase === 'pending'),
  );
  return pending + leased + committing + setAside.length;
};

/** Staging directories of attempts whose result will never be published. */
const deadStages = (target: Target, budget: CollectionBudget): Action[] => {
  const { output, states, live } = target;
  if (output === null || states === null || live.length > 0) return [];
  const reader = openForReading(output);
  const actions: Action[] = [];
  for (const folder of reader.listFresh(STAGE_DIRECTORY) ?? [])
    for (const name of reader.listFresh(`${STAGE_DIRECTORY}/${folder}`) ?? []) {
      const named = /^([0-9a-f]{64})-([0-9]+)$/.exec(name);
      if (named === null) continue;
      const [, item = '', token = ''] = named;
      const state = states[shardOf(item, states.length)]?.items.get(item);
      // A committing item still needs the sealed result in its staging directory.
      if (state?.phase === 'committing' && String(state.grants) === token) continue;
      const path = join(output, STAGE_DIRECTORY, folder, name);
      actions.push({ kind: 'sweep', path, perform: () => collect(path, budget) });
    }
  return actions;
};

const planOf = (
  target: Target,
  budget: CollectionBudget,
  wants: { readonly retire: boolean; readonly unfinished: boolean },
): Action[] => {
  const { directory, states } = target;
  const retired = new Set(target.retired.map((name) => `${layout.retired}/${name}`));
  const actions: Action[] = deadStages(target, budget);
  const retire = (epoch: string, move: typeof retireEpoch): void => {
    const path = directory.hostPath(layout.state(epoch));
    actions.push({ kind: 'retire', path, perform: () => move(directory, epoch) });
    retired.add(layout.retiredEpoch(epoch));
  };
  const remove = (kind: Action['kind'], shared: string, how = collect): void => {
    const path = directory.hostPath(shared);
    actions.push({ kind, path, perform: () => how(path, budget) });
  };
  if (target.live.length === 0) for (const epoch of target.orphans) retire(epoch, retireOrphan);
  if (wants.retire) retire(epochToRetire(target, wants.unfinished), retireEpoch);
  const view = wants.retire ? null : target.view;
  const open = states === null ? 0 : openItems(states);
  const dead = [
    ...deadFiles(directory, { ...target, view: open > 0 ? target.view : view }),
    ...(wants.retire ? closedSubmissions(directory) : deadLocks(directory, target)),
    ...(wants.retire || open > 0 ? [] : deadMailboxes(directory, target)),
  ];
  for (const path of dead) remove('sweep', path);
  for (const path of deadFolders({ ...target, view }))
    if ((directory.listFresh(path) ?? []).length > 0) remove('sweep', path, collectInside);
  for (const path of retired) remove('collect', path);
  return actions;
};

/** Returns the epoch to retire, or throws the reason why it may not be retired. */
const epochToRetire = (target: Target, unfinished: boolean): string => {
  const { states, directory } = target;
  if (target.view === null)
    throw new FlockstepError('E_DIRECTORY', `${directory.root} holds no job to retire`);
  if (target.live.length > 0)
    throw new FlockstepError(
      'E_IN_USE',
      `${directory.root} is in use by ${plural(target.live.length, 'live master')}: stop the run first`,
    );
  const open = states === null ? 0 : openItems(states);
  if (open > 0 && !unfinished)
    throw new FlockstepError(
      'E_IN_USE',
      `the job has ${plural(open, 'item')} left and can be resumed; give --unfinished to retire it all the same`,
    );
  const undone = states === null ? 0 : countsOf(states).committing;
  if (undone > 0)
    throw new FlockstepError(
      'E_IN_USE',
      `${plural(undone, 'result')} of the job can be found only in ${directory.root}: ` +
        `resume the job first, then stop it if you do not want it to finish`,
    );
  return target.view.epoch;
};

const textOf = (record: Collection): string => {
  const { actions, dryRun, live, removed, failures } = record;
  const verb = dryRun ? 'would ' : '';
  const head = dryRun
    ? actions.length === 0
      ? 'flockstep: nothing to remove'
      : `flockstep: ${plural(actions.length, 'thing')} to do; give --yes to do so`
    : `flockstep: removed ${plural(removed, 'name')}`;
  const more = actions.length - ACTIONS_SHOWN;
  return [
    `${head}${live > 0 ? ` (${plural(live, 'live master')}: nothing of theirs is touched)` : ''}`,
    ...actions.slice(0, ACTIONS_SHOWN).map(({ kind, path }) => `  ${verb}${kind} ${path}`),
    ...(more > 0 ? [`  and ${more} more`] : []),
    ...failures.map(({ path, text }) => `  cannot remove ${path}: ${text}`),
    ...(record.budgetEnded ? ['  the budget ended; run the same command again to go on'] : []),
    '',
  ].join('\n');
};

export const gc = async (parsed: Parsed): Promise<number> => {
  const { values, operands } = parsed;
  const place = placeOfJob(operands[0], namedPlace(parsed));
  const directory = openCoordinationForReading(place.dir);
  const clock = new RealClock();
  // Other jobs may publish in the output directory too, so it is swept only if the user named it.
  const output = place.isDirNamed ? null : place.output;
  const isDry = values.yes !== true;
  const collectOnce = async (): Promise<Collection> => {
    const found = await survey(directory, values['member-ttl'] ?? 0);
    const { states } = found;
    const bounds = {
      filesMax: values['max-files'] ?? Number.MAX_SAFE_INTEGER,
      secondsMax: (values['max-seconds'] ?? Number.MAX_SAFE_INTEGER / 2) / 1000,
    };
    const budget = new CollectionBudget(bounds, () => clock.now());
    const wants = { retire: values.retire ?? false, unfinished: values.unfinished ?? false };
    const actions = planOf({ ...found, directory, output }, budget, wants);
    if (!isDry) for (const action of actions) await action.perform();
    return {
      schema: 'flockstep-collection-v1',
      exitCode: isDry ? 0 : budget.exitCode,
      dryRun: isDry,
      live: found.live.length,
      epoch: found.view?.epoch ?? '',
      open: states === null ? null : openItems(states),
      actions: actions
        .slice(0, ACTIONS_MAX)
        .map(({ kind, path }) => ({ kind, path: printable(path) })),
      removed: budget.removed,
      budgetEnded: budget.ended,
      failures: budget.failures.map(({ path, text }) => ({
        path: printable(path),
        text: printable(text),
      })),
    };
  };
  const record = isDry
    ? await collectOnce()
    : await underAdministrativeLock(directory.root, collectOnce);
  invariant(isCollection(record), `the record fits its schema (${whyCollection()})`);
  return printRecord(record, values, textOf);
};
