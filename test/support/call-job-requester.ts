/**
 * The caller process for call-job.ts. It runs the production `Requester` with a real clock and an
 * outbox, which stores unanswered calls across restarts.
 *
 * It makes each call in call-job-work.ts once, and relies on the outbox to resend those issued
 * before a restart. Each call is logged to the file `issued` before it is sent, and its outcome is
 * logged to `outcomes`.
 */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { RealDirectory } from '../../src/host/fs/directory.ts';
import { DirectoryJournalFiles } from '../../src/host/fs/journal.ts';
import { RealClock } from '../../src/host/process/clock.ts';
import { realRandom } from '../../src/host/process/random.ts';
import { Journal } from '../../src/coordinator/rpc/journal.ts';
import { Requester, type RequesterOutbox } from '../../src/coordinator/rpc/requester.ts';
import {
  outstandingIn,
  type CallOutcome,
  type RequesterTiming,
} from '../../src/coordinator/rpc/rules/requester/state.ts';
import { ListingMail } from './listing-mail.ts';
import { serve } from '../calls/child-link.ts';
import {
  digestOf,
  groupsOf,
  OTHER,
  otherWorks,
  principalOf,
  REPLIER,
  REQUESTER,
  type Work,
} from './call-job-work.ts';

export interface RequesterJobPlan {
  readonly home: string;
  readonly epoch: string;
  readonly isLarge: boolean;
}

export interface OutcomeLine {
  readonly digest: string;
  readonly isResumed: boolean;
  readonly outcome: CallOutcome;
}

const { home, epoch, isLarge } = JSON.parse(process.argv[2] ?? '{}') as RequesterJobPlan;
const directory = new RealDirectory(`${home}/shared`);
const clock = new RealClock();

const TIMING: RequesterTiming = {
  retryMs: 100,
  retryMsMax: 400,
  trustMs: 60_000,
  drainMs: 500,
  attemptsMax: 1_000,
};

const requesterOf = (endpoint: string, outbox: RequesterOutbox | null): Requester =>
  new Requester({
    endpoint,
    peer: REPLIER,
    epoch,
    mail: new ListingMail({ epoch, endpoint, directory, clock, pollMs: 3 }),
    clock,
    random: realRandom,
    principal: principalOf(endpoint),
    limits: { slots: 4 },
    persistent: true,
    timing: TIMING,
    ...(outbox === null ? {} : { outbox }),
  });

const issuedFile = `${home}/issued`;
const issued = new Set(existsSync(issuedFile) ? readFileSync(issuedFile, 'utf8').split('\n') : []);
const note = (line: OutcomeLine): void =>
  appendFileSync(`${home}/outcomes`, `${JSON.stringify(line)}\n`);

const requester = requesterOf(REQUESTER, {
  journal: new Journal(new DirectoryJournalFiles(`${home}/outbox`)),
  incarnation: realRandom.hex(16),
  bytesMax: 6_000,
  onResumed: ({ steps }, outcome) => note({ digest: digestOf(steps), isResumed: true, outcome }),
});

const ask = async (by: Requester, id: string, { steps }: Work): Promise<void> => {
  const digest = digestOf(steps, id);
  if (issued.has(digest)) return;
  issued.add(digest);
  appendFileSync(issuedFile, `${digest}\n`);
  note({ digest, isResumed: false, outcome: await by.call(steps) });
};

const other = async (): Promise<void> => {
  const first = otherWorks('')[0] as Work;
  const requester = requesterOf(OTHER, null);
  await requester.call([{ step: 'slow.read', arguments: { gate: 'other' } }]);
  await ask(requester, OTHER, first);
  // The last call contains the session ID, which changes on every restart. Log a fixed marker, so
  // that it is still issued only once.
  if (!issued.has('other is done')) {
    issued.add('other is done');
    appendFileSync(issuedFile, 'other is done\n');
    await ask(requester, OTHER, otherWorks(requester.state.session?.id ?? '')[1] as Work);
  }
  await requester.close();
};

serve({
  start: () => ({}),
  /** Resolves once all calls have been issued and none is outstanding. */
  done: async () => {
    const others = other();
    // By the time this call returns, all calls in the outbox have been resent.
    await requester.call([{ step: 'slow.read', arguments: { gate: 'begin' } }]);
    for (const group of groupsOf(isLarge))
      await Promise.all(group.map((work) => ask(requester, REQUESTER, work)));
    await others;
    while (outstandingIn(requester.state).length > 0) await setTimeout(5);
    await requester.close();
    return { trouble: requester.lastError };
  },
});
