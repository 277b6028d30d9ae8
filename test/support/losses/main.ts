/**
 * Simulates a crash of small jobs at each of their file system calls, both as a kill and with the
 * loss of unsynced data.
 *
 *   node dist/test/support/losses/main.js [--job NAME,…] [--sample N] [--seed 1] [--loss kill,power,some]
 *     [--fail-sync all|STEP,…] [--fault POINT] [--until-failure]
 *   node dist/test/support/losses/main.js --record FILE [--case CALLS:LOSS]
 *
 * Without --sample, every crash is tested.
 * - --fault enables a fault injection point in the recorded program.
 * - --fail-sync records each job once per step (see jobs.ts), making one fsync of that step fail.
 * - --record replays a saved recording. Each failure saves one, and prints the command to replay
 *   it.
 * - LOSS is `kill`, `power`, or a seed that determines what is lost.
 * - CALLS is the number of calls before the crash, or a key of `LANDMARKS`. A key also works
 *   without --record.
 *
 * Exits with status 1 if anything was lost.
 */
import { parseArgs } from 'node:util';
import type { FaultPoint } from '../../../src/base/errors/fault-points.ts';
import { injecting } from '../fault-points.ts';
import type { Loss } from './disk.ts';
import { FAILING_SYNCS, jobs, type Job } from './jobs.ts';
import { hasFailedSync, openRecording, recordJob, type Recording } from './record.ts';
import {
  LANDMARKS,
  LOSSES,
  caseAt,
  casesOf,
  firstCase,
  sampleOf,
  strike,
  type Case,
} from './sweep.ts';

const { values } = parseArgs({
  options: {
    job: { type: 'string', default: jobs.map(({ name }) => name).join(',') },
    sample: { type: 'string' },
    seed: { type: 'string', default: '1' },
    loss: { type: 'string', default: 'kill,power,some' },
    fault: { type: 'string' },
    'fail-sync': { type: 'string' },
    record: { type: 'string' },
    case: { type: 'string' },
    'until-failure': { type: 'boolean', default: false },
  },
});
const seed = Number(values.seed);
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));

/** NODE_OPTIONS also reaches the masters and workers that a run starts. */
const environment: Readonly<Record<string, string>> =
  values.fault === undefined ? {} : { NODE_OPTIONS: injecting([values.fault as FaultPoint]) };

const losses = LOSSES.filter((loss) => values.loss.split(',').includes(loss));

const wanted = (recording: Recording): Case[] => {
  const [calls, loss = ''] = values.case?.split(':') ?? [];
  if (calls === undefined) {
    const cases = casesOf(recording, losses, seed);
    return values.sample === undefined ? cases : sampleOf(cases, Number(values.sample), seed);
  }
  const known: Loss = loss === 'kill' || loss === 'power' ? loss : Number(loss);
  const landmark = LANDMARKS[calls];
  if (landmark !== undefined) return [firstCase(recording, landmark, known)];
  return [caseAt(recording, Number(calls), known)];
};

let failed = 0;
const sweep = async (recording: Recording): Promise<void> => {
  const cases = wanted(recording);
  const { job, acts } = recording;
  console.log(`job ${job.name}: ${acts.length} calls, ${cases.length} crashes to try`);
  let done = 0;
  const failures = await strike(recording, cases, {
    untilFailure: values['until-failure'],
    onEach: (failure) => {
      done += 1;
      if (failure !== null) console.log(failure.text);
      else if (done % 50 === 0) console.error(`${done} of ${cases.length}`);
    },
  });
  failed += failures.length;
  console.log(`job ${job.name}: ${failures.length} of ${done} lost something`);
};

const steps =
  values['fail-sync'] === 'all' ? Object.keys(FAILING_SYNCS) : values['fail-sync']?.split(',');

const sweepJob = async (job: Job): Promise<void> => {
  if (steps === undefined) return sweep(await recordJob(job, { environment }));
  for (const failingSync of steps) {
    const recording = await recordJob(job, { environment, failingSync });
    const isMet = hasFailedSync(recording);
    console.log(`failing sync ${failingSync}${isMet ? '' : `: job ${job.name} has no such step`}`);
    if (isMet) await sweep(recording);
  }
};

if (values.record === undefined)
  for (const job of jobs.filter(({ name }) => values.job.split(',').includes(name)))
    await sweepJob(job);
else await sweep(openRecording(values.record));
process.exitCode = failed === 0 ? 0 : 1;
