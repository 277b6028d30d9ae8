/**
 * Tests that masters ignore stale proof messages, whether from earlier in the run or from a
 * previous process. The tests write such messages into the registers, the files in which masters
 * publish their state.
 */
import assert from 'node:assert/strict';
import { closeSync, openSync, readdirSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import {
  isRenewalRequest,
  type RenewalRequest,
} from '../../../src/base/records/generated/renewal-request.ts';
import type { Frame } from '../../../src/base/records/record-kinds.ts';
import { capacityOf, encodeLine } from '../../../src/coordinator/members/rules/register.ts';
import { readRegister } from '../../support/read-register.ts';
import { Job } from '../../support/renewal-job.ts';
import { waitUntil } from '../../support/wait.ts';

const registersOf = (job: Job): string[] =>
  readdirSync(join(job.dir, 'registers'))
    .filter((name) => /^[0-9a-f]{32}\.json$/.test(name))
    .map((name) => join(job.dir, 'registers', name));

const frameIn = (path: string): Frame | null => {
  const reading = readRegister(readFileSync(path));
  return reading.kind === 'frame' ? reading.frame : null;
};

const registerOf = (job: Job, rank: number, besides: readonly string[] = []): string => {
  const found = registersOf(job).find(
    (path) => !besides.includes(path) && frameIn(path)?.rank === rank,
  );
  assert.ok(found !== undefined, `register of rank ${rank}`);
  return found;
};

/** Long enough for every master to read the others' registers, even on a busy machine. */
const READ_MS = 1_000;

/** Writes into a register in place, because its owner keeps the file open. */
const writeInto = (path: string, bytes: Uint8Array, at: number): void => {
  const descriptor = openSync(path, 'r+');
  writeSync(descriptor, bytes, 0, bytes.length, at);
  closeSync(descriptor);
};

/** Rewrites root's register as if root had just reissued an old renewal request. */
const replayRequest = (path: string, request: RenewalRequest): void => {
  const bytes = readFileSync(path);
  const reading = readRegister(bytes);
  if (reading.kind !== 'frame') return;
  const { digest: _digest, ...body } = reading.frame;
  const capacity = capacityOf(bytes.length);
  const sequence = body.sequence + 1;
  const line = encodeLine({ ...body, sequence, renewal: { ...request } }, capacity);
  assert.ok(line !== null);
  writeInto(path, line, (sequence % 2) * capacity);
};

const drain = async (job: Job): Promise<void> => {
  for (const { child } of job.masters) child.kill('SIGTERM');
  assert.deepEqual(await job.end(), Array(job.masters.length).fill(75), job.tell());
};

const assertSound = (job: Job, atLeast: number): void => {
  const all = job.masters.map(({ renewals }) => renewals.metrics);
  for (const { generation, attempts, successes, failures, earlier } of all) {
    assert.equal(generation, all[0]?.generation);
    assert.deepEqual([attempts, successes, failures], [Number(generation), Number(generation), 0]);
    // Include earlier views, because on a busy machine a late renewal starts a new view, which
    // resets the count.
    assert.ok(Number(generation) + earlier.attempts >= atLeast, `generation ${generation}`);
  }
};

test('replayed old renewal requests are quarantined, and later renewals still succeed', async (context) => {
  const settings = { renewIntervalMs: 300, memberTtlMs: 60_000 };
  const job = new Job(context, { masters: 3, settings });
  await job.reach(1);
  const path = registerOf(job, 0);
  // Wait, because root's register has no renewal request between two views.
  await waitUntil(() => isRenewalRequest(frameIn(path)?.renewal), 'root to ask');
  const request = frameIn(path)?.renewal;
  assert.ok(isRenewalRequest(request), 'root has asked');
  for (let generation = 2; generation <= 6; generation++) {
    await waitUntil(
      () => job.masters.every((each) => each.generation >= generation),
      'a generation',
    );
    // Suspend root, because its next write would replace the replayed request before the others
    // read it.
    const root = job.masters[0]?.child ?? assert.fail();
    root.kill('SIGSTOP');
    replayRequest(path, request);
    await delay(READ_MS);
    root.kill('SIGCONT');
  }
  const last = Math.max(...job.masters.map(({ generation }) => generation));
  await waitUntil(
    () => job.masters.every((each) => each.generation >= last + 2),
    'generations after it',
  );
  await drain(job);
  assertSound(job, last + 2);
  const quarantined = job.masters.map(({ renewals }) => renewals.quarantined);
  assert.equal(quarantined[0], 0);
  assert.ok(
    Math.max(...quarantined) >= 1 && Math.max(...quarantined) <= 5,
    `quarantined ${quarantined.join(' ')}`,
  );
  context.diagnostic(`quarantined by rank: ${quarantined.join(' ')} of 5 replays`);
});

test('registers, views and renewal requests left by a killed run do not affect the next run', async (context) => {
  const settings = { renewIntervalMs: 300, memberTtlMs: 15_000 };
  const earlier = new Job(context, { masters: 2, settings });
  await earlier.reach(3);
  for (const { child } of earlier.masters) child.kill('SIGKILL');
  await earlier.end();
  const old = registersOf(earlier);
  const remains = [0, 1].map((rank) => readFileSync(registerOf(earlier, rank)));

  const job = new Job(context, { masters: 2, settings, resumes: earlier });
  await job.reach(1);
  for (const master of job.masters) assert.ok(master.events('joined')[0]?.event.resumed);
  // Overwrite each register with the final contents from the same rank in the previous run, which
  // has the same epoch and generation numbers.
  for (let round = 0; round < 4; round++) {
    const seen = Math.max(...job.masters.map(({ generation }) => generation));
    for (const rank of [0, 1]) {
      const bytes = remains[rank] ?? assert.fail();
      writeInto(registerOf(job, rank, old), bytes.subarray(0, 2 * capacityOf(bytes.length)), 0);
    }
    await waitUntil(
      () => job.masters.every((each) => each.generation > seen),
      'another generation',
    );
  }
  await drain(job);
  assertSound(job, 5);
});
