/**
 * Tests a master (the sleeper) that stalls for longer than its TTL. By the time it wakes up, its
 * items have been leased to the other masters or, with --fail-fast, to a second run. It must not
 * start any command under its old leases. Instead it rejoins, or exits if --fail-fast is set.
 *
 * The sleeper is either suspended by a signal, or hangs in a file operation between claiming an
 * item and starting the command, as on a disconnected hard mount. FLOCKSTEP_TEST_LONG=1 tests both
 * cases with and without --fail-fast.
 */
import assert from 'node:assert/strict';
import { describe, test, type TestContext } from 'node:test';
import { shimForSuite, shimMissing } from '../../fault/shim.ts';
import { isLong } from '../../support/long.ts';
import { publishedResults } from '../targets/support.ts';
import { allExitWith, WitnessedJob } from '../witnessed-job.ts';
import { waitUntil } from '../../support/wait.ts';
import { untilListed } from '../../support/listed.ts';

const SLEEPER = 1;
const NAME = `first/${SLEEPER}`;
const HANG_MS = 15_000;

interface Sleep {
  readonly environment: Readonly<Record<string, string>>;
  /** Advances the sleeper from its first commands to the point where it will stall. */
  approach(job: WitnessedJob): Promise<void>;
}

async function sleepThrough(context: TestContext, sleep: Sleep, failFast: boolean): Promise<void> {
  const job = new WitnessedJob(context, 16);
  const flags = failFast ? ['--fail-fast'] : [];
  const first = job.startRun(2, { flags, environments: { [SLEEPER]: sleep.environment } });
  const sleeper = first[SLEEPER]!;
  await Promise.all([job.untilBusy('first/0'), job.untilBusy(NAME)]);
  await untilListed(job.output, job.directory);
  await sleep.approach(job);
  // Suspend the master even if it is hanging, so that it cannot wake up before the others have
  // taken over its leases.
  process.kill(sleeper.pid, 'SIGSTOP');
  const survivors = first.toSpliced(SLEEPER, 1);
  if (failFast) await allExitWith(75, survivors);
  const finishers = failFast ? job.startRun(1, { run: 'second', flags }) : survivors;
  // Hold back one item to keep the job running.
  job.releaseAll({ except: job.starts('first/0')[0]!.item });
  await waitUntil(
    () => job.starts().some(({ master, token }) => master !== NAME && token > 1),
    'an item of the sleeper to be granted again',
  );
  const before = job.starts(NAME);
  process.kill(sleeper.pid, 'SIGCONT');
  await (failFast ? sleeper.ended : job.untilProved(3));
  job.releaseAll();
  const woken = await sleeper.ended;
  await allExitWith(0, finishers);
  const after = job.starts(NAME).slice(before.length);
  assert.equal(woken.status, failFast ? 75 : 0, woken.stderr);
  if (failFast) {
    assert.deepEqual(after, [], 'it started nothing after it woke');
    assert.match(woken.stderr, /E_EVICTED/);
  }
  for (const { item, token } of after) {
    const isLater = job.starts().some((other) => other.item === item && other.token > token);
    assert.ok(!isLater, `it started ${item} under a lease that it had lost`);
  }
  const results = publishedResults(job.output);
  assert.equal(results.length, job.items);
  for (const { item, record } of results) {
    const tokens = job.starts().flatMap((start) => (start.item === item ? start.token : []));
    assert.equal(record.token, Math.max(...tokens), `${item} has the result of its latest lease`);
  }
}

describe('a suspended master', { concurrency: 2 }, () => {
  for (const failFast of isLong ? [false, true] : [false])
    test(`row 29: a suspended master does not use leases that were reassigned ${failFast ? 'to a second run' : 'to other masters'}`, (context) =>
      sleepThrough(
        context,
        {
          environment: {},
          approach: (job) => {
            job.release(NAME);
            return job.untilBusy(NAME, 4);
          },
        },
        failFast,
      ));

  describe('blocked in a file system call', { skip: shimMissing, concurrency: 1 }, () => {
    const shim = shimForSuite();

    for (const failFast of isLong ? [false, true] : [true])
      test(`a master that hung just before starting a command does not start it on waking${failFast ? ', with --fail-fast' : ''}`, (context) =>
        sleepThrough(
          context,
          {
            environment: shim.environment,
            approach: (job) => {
              shim.set([`open delay ${HANG_MS} 1 ${job.input}/ main.js`]);
              job.release(NAME);
              return waitUntil(
                () => shim.struck().some((line) => line.includes(job.input)),
                'the call to hang',
              );
            },
          },
          failFast,
        ));
  });
});
