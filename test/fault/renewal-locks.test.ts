/**
 * Tests real masters whose lock calls start to return false results, fail or hang during a job. All
 * masters must stop in the same way.
 */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { locateJob } from '../../src/jobs/reader/locate.ts';
import { gatherFacts } from '../../src/jobs/reader/why/facts.ts';
import { buildWhyRecord } from '../../src/display/text/why-record.ts';
import { GRANTED_TWICE, LOCK_HANGS, ONE_LOCK_PER_CLIENT } from '../support/lock-failures.ts';
import { breakJob, NO_TIMEOUTS } from '../support/renewal-failure.ts';
import type { Job } from '../support/renewal-job.ts';
import { shimForSuite, shimMissing } from './shim.ts';
import { inLongForm } from '../support/long.ts';

/** Matches the proof's lock files in any view. The ledger's short-lived locks keep working. */
const LOCK = '/cluster.';

const onAll = (job: Job, rule: string): void => {
  for (const master of job.masters) master.setRules([rule]);
};

interface Fault {
  readonly name: string;
  readonly masters: number;
  readonly rule: string;
  /** The affected ranks. Default: all. */
  readonly ranks?: readonly number[];
  readonly text: RegExp;
  /** True if the fault can be detected only by the proof's timeout. */
  readonly hangs?: boolean;
}

const FAULTS: readonly Fault[] = [
  {
    name: 'every lock attempt succeeds on one client @gate',
    masters: 2,
    rule: `flock grant - * ${LOCK}`,
    ranks: [1],
    text: GRANTED_TWICE,
  },
  ...inLongForm({
    name: 'each client can hold only one lock at a time',
    masters: 2,
    rule: `flock single - * ${LOCK}`,
    text: ONE_LOCK_PER_CLIENT,
  }),
  ...inLongForm({
    name: 'unlocking has no effect',
    masters: 2,
    rule: `close grant - * ${LOCK}\nunlock grant - * ${LOCK}`,
    ranks: [1],
    text: /(released|holder) lock state was contended/,
  }),
  {
    name: 'flock hangs on one master',
    masters: 3,
    rule: `flock hang - * ${LOCK}`,
    ranks: [2],
    text: LOCK_HANGS,
    hangs: true,
  },
];

describe('a lock that breaks during a run', { skip: shimMissing, concurrency: 2 }, () => {
  const shim = shimForSuite();

  for (const { name, masters, rule, ranks, text, hangs = false } of FAULTS)
    it(`all masters exit with 70 and report matching counts when the lock breaks: ${name}`, async (context) => {
      const { dir } = await breakJob(context, {
        name,
        job: { masters, settings: hangs ? {} : NO_TIMEOUTS, preload: shim.environment.LD_PRELOAD },
        strike: (job) => {
          if (ranks === undefined) onAll(job, rule);
          else for (const rank of ranks) job.masters[rank]?.setRules([rule]);
        },
        text,
      });
      const seen = await gatherFacts(locateJob(dir, {}), () => undefined);
      const [cause] = buildWhyRecord(seen, []).causes;
      assert.match(cause?.text ?? '', /exit status 70, because the proof of the lock failed/);
      assert.match(cause?.text ?? '', text);
    });
});
