import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { scheduledDelaySeconds } from '../../../src/coordinator/proof/rules/digest.ts';
import {
  isDue,
  initialRenewalState,
  renewed,
} from '../../../src/coordinator/proof/rules/renewal.ts';

const EPOCH = 'ab'.repeat(32);

test('the renewal delay is determined by the epoch and generation, and the due time is exact', () => {
  const timing = { intervalSeconds: 60, timeoutSeconds: 2, jitterFraction: 0.1 };
  const first = { members: [], capability: null };
  let state = initialRenewalState({ epoch: EPOCH, view: 'cd'.repeat(32), timing, first }, 0);
  const seen = new Set<number>();
  for (let generation = 1n; generation <= 50n; generation++) {
    const delay = state.nextDelaySeconds;
    assert.equal(delay, scheduledDelaySeconds(EPOCH, generation, 60, 0.1));
    // Jitter can only lengthen the interval.
    assert.ok(delay >= 60 && delay < 66);
    assert.equal(isDue(state, delay, 0n), true);
    assert.equal(isDue(state, delay - 1e-9, 0n), false);
    seen.add(delay);
    state = renewed(state, 20, 0);
    assert.equal(state.lastDelaySeconds, delay);
  }
  assert.equal(seen.size, 50);
});

/**
 * Starts 1 024 jobs simultaneously, with an interval of 60 s and a jitter of 0.1, and counts their
 * renewals in buckets of 100 ms. Without jitter, all renewals of one round (generation) would fall
 * into one bucket. With it, the fullest bucket has 31 renewals, and 2 237 buckets are used. The
 * exact figures depend on the jobs' IDs (epochs), from which the jitter is derived: those published
 * for a different set of IDs are 26 and 2 232.
 */
test('jitter spreads out the renewals of 1,024 jobs over 12 generations', () => {
  const jobs = Array.from({ length: 1024 }, (_, index) => ({
    epoch: createHash('sha256').update(`job-${index}`).digest('hex'),
    atSeconds: 0,
  }));
  const all = new Map<number, number>();
  const peaks: number[] = [];
  for (let generation = 1n; generation <= 12n; generation++) {
    const buckets = new Map<number, number>();
    for (const job of jobs) {
      job.atSeconds += scheduledDelaySeconds(job.epoch, generation, 60, 0.1);
      const bucket = Math.floor(job.atSeconds * 10);
      buckets.set(bucket, (buckets.get(bucket) ?? 0) + 1);
      all.set(bucket, (all.get(bucket) ?? 0) + 1);
    }
    assert.ok(buckets.size > 55, `generation ${generation} uses ${buckets.size} buckets`);
    peaks.push(Math.max(...buckets.values()));
  }
  assert.ok(Math.max(...all.values()) < 40);
  assert.deepEqual(peaks, [31, 22, 22, 20, 16, 19, 18, 19, 13, 13, 13, 12]);
  assert.equal(Math.max(...all.values()), 31);
  assert.equal(all.size, 2237);
});
