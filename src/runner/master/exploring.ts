/**
 * Sets up a master's part in an exploration, including the exchange of inputs with AFL++ if that is
 * enabled.
 */
import { refuseUsage } from '../../base/errors/errors.ts';
import { handledElsewhere } from '../../base/errors/expected-failures.ts';
import { Explorer } from '../explore/explorer.ts';
import { entriesOf, type OnEntry } from '../explore/log.ts';
import { Exploration } from '../scheduler/exploration.ts';
import { mayTakeWork, mayWrite } from '../scheduler/rules/gate.ts';
import { measuringMsOf } from './deadline.ts';
import type { CommandCode } from './job-work.ts';
import { campaignOf } from '../findings/entry.ts';
import type { Membership } from './membership.ts';

/**
 * Returns a listener for the coverage log, the shared log in which masters record an exploration's
 * progress. It emits an event for each entry that has new bugs, unless an earlier run wrote that
 * entry.
 */
const createNewBugListener =
  ({ view, incarnation, control, ports }: Membership): OnEntry =>
  ({ incarnation: writer, totals, bugs: changed = [] }, before, predatesOpening) => {
    // Count the bugs that now have a kept crashing input and had none before. A fixed bug that
    // reappears therefore also counts as new.
    const { length: count } = changed.filter(
      ({ bug, kind, kept }) =>
        kind === 'crash' && kept > 0 && (before.bugs.get(bug)?.kept ?? 0) === 0,
    );
    if (count === 0 || totals.newestBug === undefined) return;
    const bugs = { count, ...totals.newestBug };
    // Existing entries are skipped unless a master of this run wrote them, which can happen before
    // this master opens the log.
    if (predatesOpening && !view.members.some((member) => member.incarnation === writer)) return;
    const campaign = campaignOf(totals, ports.clock.wall());
    control.onEvent({ kind: 'new-bugs', bugs, isOwn: writer === incarnation, campaign });
  };

export const openMasterExploration: CommandCode['openExploration'] = (membership, job, parts) => {
  const { options, ports, incarnation, view, own } = membership;
  if (ports.children === undefined)
    refuseUsage(
      'cannot explore: this master was created without `ports.children`, which reads generated inputs',
    );
  const warn = (text: string): void => ports.log.warn({}, text);
  const common = { ...job.hooks, epoch: view.epoch, incarnation, clock: ports.clock, warn };
  const context = { ...common, ...parts, children: ports.children() };
  const explorer = new Explorer({
    ...context,
    workers: options.workers,
    directory: ports.directory,
    onEntry: createNewBugListener(membership),
    onAdopted: (count) => {
      job.parts.work.counters.adopted += count;
    },
  });
  const hybrid =
    ports.hybrid?.({
      ...common,
      isSilent: () => own.isSilent,
      isPaused: () => job.opened?.work.isHeldBy('user') === true,
      entries: (first) => entriesOf(ports, view.epoch, { first, last: explorer.position }),
      pathOf: async ({ content: id, name }) => {
        const opened = await parts.corpus.open({ id, name, adopted: true });
        return 'path' in opened ? opened.path : null;
      },
      offer: async (files, isLast) => {
        const mayOffer = isLast ? mayWrite : mayTakeWork;
        const offered = job.opened?.work.runIf(mayOffer, () => explorer.importFiles(files));
        // Ignore a rejection here, because the scheduler reports it.
        return (await offered?.catch(handledElsewhere)) ?? false;
      },
    }) ?? null;
  const measuringMs = () => measuringMsOf(membership);
  const workload = new Exploration({ ...context, options, explorer, hybrid, measuringMs });
  return { workload, explorer, hybrid };
};
