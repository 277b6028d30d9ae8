/**
 * Tests the output of `--metrics` with a strict parser, and the aggregation of several masters'
 * figures.
 */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  MetricsFile,
  mergeFigures,
  type FinalCounts,
} from '../../../src/display/monitoring/metrics-file.ts';
import { FiguresPublisher } from '../../../src/frontends/run/figures.ts';
import { formatMetrics, type Figures } from '../../../src/display/text/metrics.ts';
import { parsePrometheus, valueOf } from '../../support/prometheus.ts';
import { temporaryDirectory } from '../../support/fs.ts';

const FIGURES: Figures = {
  rank: 0,
  masters: 2,
  pending: 5,
  running: 2,
  done: 3,
  failed: 1,
  workers: 4,
  busy: 2,
  failures: 3,
  commandMs: 1_500,
  provedAt: 0,
};

const ITEMS = { items: 11, pending: 5, leased: 2, committing: 0, done: 3, failed: 1 };
const JOB = { figures: FIGURES, items: ITEMS, recent: { ended: 1, ms: 4_000 } };

test('metrics parse correctly when labels contain quotes, newlines or backslashes', () => {
  for (const output of ['/out', 'a "b" \\n c', 'line\nbreak', '\\', 'ümlaut']) {
    const text = formatMetrics({
      ...JOB,
      labels: { output, master: '0' },
      proofAgeSeconds: 12.5,
      exitStatus: 75,
    });
    const samples = parsePrometheus(text);
    assert.equal(valueOf(samples, 'flockstep_items', { state: 'pending', output }), 5);
    assert.equal(valueOf(samples, 'flockstep_command_seconds_total', { output }), 1.5);
    assert.equal(valueOf(samples, 'flockstep_proof_age_seconds'), 12.5);
    assert.equal(valueOf(samples, 'flockstep_items_ended_per_second'), 0.25);
    assert.equal(valueOf(samples, 'flockstep_exit_status'), 75);
  }
});

test('metrics with unknown values are omitted', () => {
  const known = { ...JOB, labels: { output: 'o' } };
  const samples = parsePrometheus(
    formatMetrics({ ...known, proofAgeSeconds: null, exitStatus: null }),
  );
  assert.equal(valueOf(samples, 'flockstep_ended'), 0);
  for (const name of ['flockstep_exit_status', 'flockstep_proof_age_seconds'])
    assert.equal(valueOf(samples, name), undefined);
});

test("merged metrics take job counts from the most up-to-date master and sum the masters' work", () => {
  const behind = { ...FIGURES, rank: 1, done: 1, pending: 7, busy: 1, provedAt: 7 };
  const both = mergeFigures([behind, FIGURES]);
  assert.deepEqual(both, {
    ...FIGURES,
    workers: 8,
    busy: 3,
    failures: 6,
    commandMs: 3_000,
    provedAt: 7,
  });
});

test('item metrics are omitted if the master exited before seeing any item', () => {
  const items = { ...ITEMS, items: 0, pending: 0, leased: 0, done: 0, failed: 0 };
  const facts = { ...JOB, labels: {}, items, recent: null, proofAgeSeconds: null };
  const stateOf = (exitStatus: number): number | undefined =>
    valueOf(parsePrometheus(formatMetrics({ ...facts, exitStatus })), 'flockstep_items', {
      state: 'pending',
    });
  assert.equal(stateOf(75), undefined);
  assert.equal(stateOf(0), 0, 'a job without items');
});

test("the final metrics file matches the report's counts and shows no running items", async (t) => {
  const path = join(temporaryDirectory(t), 'job.prom');
  const file = new MetricsFile(path, { output: 'o', localMasters: 1 }, assert.ifError);
  file.update(0, FIGURES);
  const after = async (counts: FinalCounts): Promise<unknown[]> => {
    assert.equal(await file.end(70, counts), null);
    const samples = parsePrometheus(readFileSync(path, 'utf8'));
    const states = ['pending', 'running', 'done', 'failed'];
    return states.map((state) => valueOf(samples, 'flockstep_items', { state }));
  };
  assert.deepEqual(await after({ items: 50, done: 30, failed: 2 }), [18, 0, 30, 2]);
  assert.deepEqual(await after({ items: 0, done: 0, failed: 0 }), [7, 0, 3, 1]);
});

test('the metrics file is not written until every local master has reported or exited', async (t) => {
  const directory = temporaryDirectory(t);
  const path = join(directory, 'job.prom');
  const written = async (
    localMasters: number,
    tell: (file: MetricsFile) => void,
    timeoutMs = 60_000,
  ) => {
    const file = new MetricsFile(path, { output: 'o', localMasters }, assert.ifError);
    tell(file);
    for (let ms = 0; ms < timeoutMs && !existsSync(path); ms += 20) await sleep(20);
    const isThere = existsSync(path);
    rmSync(path, { force: true });
    return isThere;
  };
  assert.equal(await written(2, (file) => file.update(1, { ...FIGURES, rank: 1 }), 200), false);
  const both = (file: MetricsFile): void => [1, 0].forEach((rank) => file.update(rank, FIGURES));
  assert.equal(await written(2, both), true);
  const alone = (file: MetricsFile): void => {
    file.hasEnded(0);
    file.update(1, FIGURES);
  };
  assert.equal(await written(2, alone), true);
});

const RENEWALS = {
  generation: 2,
  attempts: 5,
  successes: 4,
  failures: 1,
  lastSeconds: 0.25,
  totalSeconds: 3,
  lastFailure: 'got the "lock"',
};
const CALLS = { resent: 7, replayed: 6, cachedBytes: 100, cachedBytesMax: 1_000 };

test("a host's metrics count each proof renewal once, but add up the remote call counters of its masters", () => {
  const behind = { ...RENEWALS, attempts: 4, failures: 0, lastFailure: '' };
  const figures = mergeFigures(
    [behind, RENEWALS].map((renewals) => ({ ...FIGURES, renewals, calls: CALLS })),
  );
  const samples = parsePrometheus(
    formatMetrics({ ...JOB, figures, labels: { master: '0' }, proofAgeSeconds: 1, exitStatus: 70 }),
  );
  const expected = {
    proof_generation: 2,
    renewal_attempts_total: 5,
    renewal_successes_total: 4,
    renewal_failures_total: 1,
    renewal_seconds_total: 3,
    renewal_last_duration_seconds: 0.25,
    calls_resent_total: 14,
    replies_from_cache_total: 12,
    reply_cache_bytes: 200,
    reply_cache_max_bytes: 2_000,
  };
  for (const [name, value] of Object.entries(expected))
    assert.equal(valueOf(samples, `flockstep_${name}`), value, name);
  const cause = RENEWALS.lastFailure;
  assert.equal(valueOf(samples, 'flockstep_renewal_last_failure_info', { cause }), 1);
});

test('the total renewal time metric does not decrease when a different local master reports first', () => {
  const secondsOf = (...all: (typeof RENEWALS)[]): number | undefined =>
    mergeFigures(all.map((renewals) => ({ ...FIGURES, renewals }))).renewals?.totalSeconds;
  assert.equal(secondsOf(RENEWALS, { ...RENEWALS, totalSeconds: 2 }), 3);
  assert.equal(secondsOf(RENEWALS, { ...RENEWALS, attempts: 6, totalSeconds: 2.25 }), 3);
});

test("a master's metric counters do not decrease when it rejoins", () => {
  const published: unknown[] = [];
  const publisher = new FiguresPublisher(1, (reported) => {
    if (reported.kind === 'figures') published.push(reported.renewals, reported.calls);
  });
  publisher.onEvent({ kind: 'joined', rank: 0, size: 2, view: 1, epoch: '', resumed: false });
  publisher.callbacks.onCounters(() => ({ renewals: RENEWALS, calls: CALLS }));
  const again = { ...RENEWALS, generation: 1, attempts: 1, successes: 1, failures: 0 };
  publisher.callbacks.onCounters(() => ({ renewals: { ...again, lastFailure: '' }, calls: CALLS }));
  publisher.end();
  assert.deepEqual(published, [
    { ...RENEWALS, generation: 1, attempts: 6, successes: 5, totalSeconds: 6 },
    { ...CALLS, resent: 14, replayed: 12 },
  ]);
});

test('a master that has rejoined publishes its metrics once per interval, and stops when it exits', (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  let published = 0;
  const publisher = new FiguresPublisher(1, () => void (published += 1));
  for (const view of [1, 3])
    publisher.onEvent({ kind: 'joined', rank: 0, size: 2, view, epoch: '', resumed: false });
  t.mock.timers.tick(5_000);
  assert.equal(published, 1);
  publisher.end();
  t.mock.timers.tick(5_000);
  assert.equal(published, 2);
});
