/**
 * Tests the duration and worker utilization of a simulated job on up to hundreds of hosts.
 * hundreds.ts defines the scenario.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isLong } from '../support/long.ts';
import { planFor, runHundreds } from './hundreds.ts';

const PLAN = isLong
  ? planFor(256)
  : { masters: 24, lost: 3, joining: 5, items: 380, itemMs: 4_000 };
/**
 * The time limit for the job. With 256 hosts, the commands would take about 200 s even if no worker
 * were ever idle.
 */
const LIFE_MS_MAX = isLong ? 240_000 : 200_000;
const BUSY_SHARE_MIN = 0.9;
const PAUSE_MS_MAX = 5_000;

test(`a job on ${PLAN.masters} hosts keeps its workers busy while ${PLAN.lost} masters die and ${PLAN.joining} join`, async (context) => {
  const { endedMs, pauseMs, busyShare } = await runHundreds(PLAN, (line) =>
    context.diagnostic(line),
  );
  assert.ok(endedMs < LIFE_MS_MAX, `ended after ${endedMs} ms`);
  assert.ok(busyShare >= BUSY_SHARE_MIN, `the workers were busy for ${busyShare} of the time`);
  assert.ok(pauseMs <= PAUSE_MS_MAX, `no command started for ${pauseMs} ms`);
});
