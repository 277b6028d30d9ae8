/**
 * A child process that runs the real requester (the caller of remote calls) on a real directory,
 * optionally with an outbox (its durable log of sent calls). The parent
 * (requester-world-processes.ts) acts as the callee and advances the child's clock. The only
 * argument is a `RequesterPlan` in JSON.
 */
import { RealDirectory } from '../../src/host/fs/directory.ts';
import { DirectoryJournalFiles } from '../../src/host/fs/journal.ts';
import { realRandom } from '../../src/host/process/random.ts';
import { Journal } from '../../src/coordinator/rpc/journal.ts';
import { Requester } from '../../src/coordinator/rpc/requester.ts';
import type { CallStep } from '../../src/coordinator/rpc/rules/envelope.ts';
import type {
  CallOutcome,
  RequesterCounters,
  RequesterTiming,
} from '../../src/coordinator/rpc/rules/requester/state.ts';
import { ChildClock, rest } from './child-clock.ts';
import { serve } from './child-link.ts';
import { PRINCIPAL, type CallWish } from './requester-world.ts';
import { RecordingMail, type MailAct } from './recording-mail.ts';

export interface RequesterPlan {
  readonly root: string;
  readonly epoch: string;
  readonly startMs: number;
  readonly timing: RequesterTiming;
  /** The path of the outbox's directory, or null to run without an outbox. */
  readonly outbox: string | null;
}

export interface Rested {
  readonly nowMs: number;
  /** The time of the next timer, or null if there is none. */
  readonly nextMs: number | null;
  readonly acts: readonly MailAct[];
  readonly outcomes: readonly { readonly id: number; readonly outcome: CallOutcome }[];
  readonly resumed: readonly CallOutcome[];
  readonly counters: RequesterCounters;
}

const plan = JSON.parse(process.argv[2] ?? '{}') as RequesterPlan;
const clock = new ChildClock(plan.startMs);
let outcomes: { id: number; outcome: CallOutcome }[] = [];
let resumed: CallOutcome[] = [];

const { root, epoch, timing, outbox } = plan;
const mail = new RecordingMail({
  epoch,
  endpoint: 'rank-1',
  directory: new RealDirectory(root),
  clock,
});
const requester = new Requester({
  endpoint: 'rank-1',
  peer: 'rank-0',
  epoch,
  mail,
  clock,
  random: realRandom,
  principal: PRINCIPAL,
  persistent: true,
  timing,
  ...(outbox === null
    ? {}
    : {
        outbox: {
          journal: new Journal(new DirectoryJournalFiles(outbox)),
          incarnation: realRandom.hex(16),
          bytesMax: 20_000,
          onResumed: (_call: unknown, outcome: CallOutcome) => void resumed.push(outcome),
        },
      }),
});

const controllers = new Map<number, AbortController>();

const tell = (): Rested => {
  const { nextMs } = clock;
  const answer: Rested = {
    nowMs: clock.now(),
    nextMs: nextMs === Infinity ? null : nextMs,
    acts: mail.takeActs(),
    outcomes,
    resumed,
    counters: requester.state.counters,
  };
  [outcomes, resumed] = [[], []];
  return answer;
};

serve({
  call: (id: number, steps: readonly CallStep[], wish: CallWish) => {
    const controller = new AbortController();
    controllers.set(id, controller);
    void requester
      .call(steps, { signal: controller.signal, ...wish })
      .then((outcome) => outcomes.push({ id, outcome }));
  },
  cancel: (id: number) => controllers.get(id)?.abort(),
  peerGone: (text: string) => requester.peerGone(text),
  /** Makes the requester check for answers, and waits until it is idle. */
  settle: async () => {
    mail.wake();
    await rest();
    return tell();
  },
  advance: async (ms: number) => {
    await clock.advance(ms);
    return tell();
  },
  close: async () => {
    const closed = requester.close();
    await rest();
    mail.wake();
    await closed;
    await rest();
    return tell();
  },
});
