/** Connects a master's exploration to its AFL++ side. */
import type { Explorer } from '../explore/explorer.ts';
import type { CorpusPort } from '../../base/ports/corpus.ts';
import type { HybridContext, HybridPort } from '../../base/ports/hybrid.ts';
import { handledElsewhere } from '../../base/errors/expected-failures.ts';
import { mayTakeWork, mayWrite } from '../scheduler/rules/gate.ts';
import type { Work } from '../scheduler/work.ts';
import type { Exploring } from './exploring.ts';
import type { Membership } from './membership.ts';

interface Parts extends Pick<HybridContext, 'hasValidProof' | 'fatal'> {
  readonly firstMembership: Membership;
  readonly exploring: Exploring;
  readonly explorer: Explorer;
  readonly corpus: CorpusPort;
  readonly work: () => Work | null;
}

/** Null unless the campaign is hybrid. */
export const hybridOf = (parts: Parts): HybridPort | null => {
  const { firstMembership, exploring, explorer, corpus, work, hasValidProof, fatal } = parts;
  const { ports, incarnation, own } = firstMembership;
  const { epoch } = firstMembership.view;
  if (ports.hybrid === undefined) return null;
  return ports.hybrid({
    epoch,
    incarnation,
    clock: ports.clock,
    hasValidProof,
    isSilent: () => own.isSilent,
    isPaused: () => work()?.isHeldBy('user') === true,
    entries: (first) => exploring.entriesOf(ports, epoch, { first, last: explorer.position }),
    pathOf: async ({ content: id, name }) => {
      const opened = await corpus.open({ id, name, adopted: true });
      return 'path' in opened ? opened.path : null;
    },
    offer: async (files, isLast) => {
      const offered = work()?.runIf(isLast ? mayWrite : mayTakeWork, () => explorer.offer(files));
      // The work loop reports the failure.
      return (await offered?.catch(handledElsewhere)) ?? false;
    },
    warn: (text) => ports.log.warn({}, text),
    fatal,
  });
};
