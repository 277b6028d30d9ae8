/**
 * Tests leased items whose input is not visible on this host yet. They wait for a limited time,
 * without occupying a worker.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CorpusPort } from '../../../src/base/ports/corpus.ts';
import type { OpenedContent } from '../../../src/base/ports/inputs.ts';
import type { WorkerPool } from '../../../src/base/ports/workers.ts';
import type { Lease } from '../../../src/base/records/items/item.ts';
import type { Claims } from '../../../src/runner/ledger/claims.ts';
import type { CommitBatch } from '../../../src/runner/ledger/commit-batch.ts';
import type { Ledger } from '../../../src/runner/ledger/ledger.ts';
import {
  PendingContents,
  contentTimeoutMs,
} from '../../../src/runner/scheduler/pending-contents.ts';
import { Scheduler } from '../../../src/runner/scheduler/work.ts';
import { plainWorkload } from '../../../src/runner/scheduler/workload.ts';
import { defaults } from '../../model/cluster.ts';

const leaseOf = (letter: string): Lease => ({
  item: letter.repeat(64),
  token: 1,
  name: letter,
  bytes: 1,
  adopted: true,
  attempts: 1,
});

/** A clock that advances only through `sleep`. */
const clockOf = () => {
  let nowMs = 0;
  return {
    now: () => nowMs,
    wall: () => 0,
    sleep: async (ms: number): Promise<void> => {
      nowMs += ms;
      await new Promise((wake) => setImmediate(wake));
    },
  };
};

const corpusOf = (open: (id: string) => OpenedContent): CorpusPort =>
  ({
    open: async ({ id }: { id: string }) => open(id),
    discard: async () => {},
  }) as Partial<CorpusPort> as CorpusPort;

test("a single worker runs another item while waiting for the first item's input to become visible", async () => {
  const [late, other] = [leaseOf('a'), leaseOf('b')];
  let looks = 0;
  const corpus = corpusOf((id) =>
    id === late.item && (looks += 1) <= 3 ? { unseen: 'content a' } : { path: `/${id[0]}` },
  );
  const assigned: string[] = [];
  const pending = [late, other];
  const ledger: Partial<Ledger> = {
    counts: () => ({
      items: 2,
      pending: pending.length,
      leased: 0,
      committing: 0,
      done: 0,
      failed: 0,
    }),
    claims: { has: () => pending.length > 0, trouble: null } as Partial<Claims> as Claims,
    claim: async () => pending.splice(0, 1),
    wasRevoked: () => false,
    batch: { flush: () => undefined } as CommitBatch,
  };
  const pool: Partial<WorkerPool> = {
    size: 1,
    takesNoneAhead: true,
    assign: (_, { item }) => {
      assigned.push(item[0] ?? '');
      setImmediate(() => work.workerReady(0));
    },
  };
  const errors: unknown[] = [];
  const work = new Scheduler({
    options: { ...defaults, feedback: false, command: ['program', '{}'] },
    workload: plainWorkload(false),
    epoch: 'e'.repeat(64),
    clock: clockOf(),
    corpus,
    pool: pool as WorkerPool,
    ledger: ledger as Ledger,
    emit: () => undefined,
    awaitValidProof: async () => undefined,
    nudge: () => undefined,
    hasValidProof: () => true,
    awaitMayStart: async () => undefined,
    stop: () => undefined,
    fatal: (error: unknown) => errors.push(error),
  });
  work.setHold('view', false);
  work.workerReady(0);
  for (let turn = 0; turn < 100; turn += 1) await new Promise((wake) => setImmediate(wake));
  assert.deepEqual(errors, []);
  assert.deepEqual(assigned, ['b', 'a']);
});

test('an input is declared lost if it is not visible within the member TTL (at least 15 s)', async () => {
  assert.deepEqual([contentTimeoutMs(2_000), contentTimeoutMs(30_000)], [15_000, 30_000]);
  const clock = clockOf();
  const corpus = corpusOf(() => ({ unseen: 'content a' }));
  const unseen = new PendingContents({ clock, corpus }, 15_000);
  const sight = await unseen.awaitVisible(leaseOf('a'), () => false);
  assert.ok(typeof sight === 'object' && sight.lost.startsWith('content a does not exist'));
  assert.ok(clock.now() >= 15_000 && clock.now() <= 16_000, `${clock.now()}`);
});

test('waits for inputs to become visible are limited in number and end when the lease is lost', async () => {
  let isOver = false;
  let seen: OpenedContent = { unseen: 'content a' };
  const unseen = new PendingContents({ clock: clockOf(), corpus: corpusOf(() => seen) }, 1e9);
  assert.ok(!unseen.isFull);
  const waiting = Array.from({ length: 256 }, () =>
    unseen.awaitVisible(leaseOf('a'), () => isOver),
  );
  assert.ok(unseen.isFull);
  isOver = true;
  assert.deepEqual(new Set(await Promise.all(waiting)), new Set(['over']));
  assert.ok(!unseen.isFull);
  seen = { path: '/a' };
  assert.equal(await unseen.awaitVisible(leaseOf('a'), () => false), 'seen');
});
