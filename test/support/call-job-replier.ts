/**
 * The callee process for call-job.ts. It runs the production `Replier` with a real clock until it
 * is stopped or killed. Procedures with external effects (the effect classes `outside` and `marked`
 * in docs/reference/calls.md) record those effects in files under the test's `home` directory.
 */
import { appendFileSync, existsSync, linkSync, unlinkSync, writeFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { RealDirectory } from '../../src/host/fs/directory.ts';
import { DirectoryJournalFiles } from '../../src/host/fs/journal.ts';
import { RealClock } from '../../src/host/process/clock.ts';
import { realRandom } from '../../src/host/process/random.ts';
import type { JournalPort } from '../../src/base/ports/journal.ts';
import { silentLog } from '../../src/base/ports/log.ts';
import type { MailKind } from '../../src/base/ports/mail.ts';
import { Journal } from '../../src/coordinator/rpc/journal.ts';
import { Replier } from '../../src/coordinator/rpc/replier.ts';
import type { Procedure } from '../../src/coordinator/rpc/rules/procedure.ts';
import { layout } from '../../src/base/records/layout.ts';
import { ListingMail } from './listing-mail.ts';
import { serve } from '../calls/child-link.ts';
import { testProcedures } from '../calls/procedures.ts';
import { REPLIER } from './call-job-work.ts';

export interface ReplierJobPlan {
  readonly home: string;
  readonly epoch: string;
  readonly mutant: 'told-early' | 'no-intent' | null;
}

export interface ReplierStarted {
  readonly life: number;
  /** The number of call slots in the `running` state after recovery from the journal. */
  readonly running: number;
  readonly pending: number;
}

const { home, epoch, mutant } = JSON.parse(process.argv[2] ?? '{}') as ReplierJobPlan;
const directory = new RealDirectory(`${home}/shared`);
const clock = new RealClock();

/**
 * Logs each reply before posting it, so that the log includes every reply that a caller could have
 * seen.
 */
class ToldMail extends ListingMail {
  override post(to: string, kind: MailKind, name: string, text: string) {
    // A kill can truncate a long write. To detect this, each record starts on a new line and ends
    // with a tab, which cannot occur unescaped in the JSON.
    appendFileSync(`${home}/published`, `\n${JSON.stringify({ to, kind, name, text })}\t\n`);
    return super.post(to, kind, name, text);
  }
}

let hidden = 0;
const putMark = (mark: string): void => {
  hidden += 1;
  const temporary = `${home}/marks/.${process.pid}.${hidden}`;
  writeFileSync(temporary, 'applied\n');
  linkSync(temporary, `${home}/marks/${mark}`);
  unlinkSync(temporary);
};

const changed = (procedure: Procedure): Procedure =>
  // Deliberate bug: perform an external effect without first recording the intent durably.
  mutant === 'no-intent' && procedure.effect === 'outside'
    ? { ...procedure, effect: 'none' }
    : procedure;

const procedures = testProcedures({
  gate: () => Promise.resolve(),
  act: (mark) => appendFileSync(`${home}/acts`, `${mark}\n`),
  marks: { has: (mark) => existsSync(`${home}/marks/${mark}`), add: putMark },
});

const shrink: Procedure = {
  name: 'test.shrink',
  effect: 'none',
  checkArguments: () => '',
  checkResult: () => '',
  run: async (args) => {
    for (const session of replier.current?.state.table.sessions.keys() ?? [])
      replier.setTarget(session, (args as { target: number }).target);
    await Promise.resolve();
    return { ok: true, result: {} };
  },
};

const path = directory.hostPath(layout.callJournal(epoch, REPLIER));
const journal: JournalPort = new Journal(new DirectoryJournalFiles(path));
if (mutant === 'told-early') {
  const append = journal.append.bind(journal);
  journal.append = async (lines) => {
    // Deliberate bug: reply before the journal entry is durable.
    void setTimeout(60).then(() => append(lines));
    await Promise.resolve();
  };
}

const replier = new Replier({
  epoch,
  endpoint: REPLIER,
  incarnation: realRandom.hex(16),
  mail: new ToldMail({ epoch, endpoint: REPLIER, directory, clock, pollMs: 3 }),
  journal,
  clock,
  random: realRandom,
  log: silentLog,
  key: null,
  procedures: [...procedures.map(changed), shrink],
});
const stopping = new AbortController();

serve({
  start: async (): Promise<ReplierStarted> => {
    await replier.start();
    const table = replier.current?.state.table;
    const slots = [...(table?.sessions.values() ?? [])].flatMap((session) => [...session.slots]);
    void replier.run(stopping.signal).then(
      () => process.exit(0),
      (error: unknown) => {
        console.error(error);
        process.exit(3);
      },
    );
    return {
      life: table?.life ?? 0,
      running: slots.filter(({ state }) => state === 'running').length,
      pending: table?.pending.size ?? 0,
    };
  },
  stop: () => stopping.abort(),
});
