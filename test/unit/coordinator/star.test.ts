/**
 * Tests the star topology, in which root reads every master's register (state file) and the others
 * read only root's. Covers which registers are polled when, and the summary that root publishes.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Clock } from '../../../src/base/ports/clock.ts';
import type { SharedDirectory } from '../../../src/base/ports/directory.ts';
import {
  combineReports,
  withUnreadPending,
  hasReadOwnShards,
  type WorkReport,
} from '../../../src/runner/ledger/rules/shard-owners.ts';
import { REGISTER_PAGE_BYTES } from '../../../src/base/records/limits.ts';
import { PeerRegister, Peers } from '../../../src/coordinator/members/peers.ts';
import {
  nextPollMs,
  memberIntervalsFor,
} from '../../../src/coordinator/members/rules/intervals.ts';
import { encodeLine, newFrameState } from '../../../src/coordinator/members/rules/register.ts';

const SILENT_MS = 1_000;
const TTL_MS = 4 * SILENT_MS;

const incarnationOf = (rank: number): string => String(rank).padStart(32, '0');

/** Sets up the master `rank` with three peers. Each poll records whose registers it reads. */
const openPeers = (rank: number) => {
  const world = { now: 0, sequences: new Map([0, 1, 2, 3].map((each) => [each, 1])) };
  let read: number[] = [];
  const directory = {
    hostPath: (path: string) => path,
    readFresh: (path: string) => {
      const other = Number(/([0-9]{32})/.exec(path)?.[1]);
      read.push(other);
      const sequence = world.sequences.get(other) ?? 1;
      const state = newFrameState({ run: 'r', rank: other, incarnation: incarnationOf(other) });
      const body = { schema: 'flockstep-frame-v4' as const, ...state, view: 1, sequence };
      const line = encodeLine({ ...body, lifecycle: 'running' }, REGISTER_PAGE_BYTES);
      assert.ok(line !== null);
      const blank = Buffer.alloc(REGISTER_PAGE_BYTES, ' ');
      return Buffer.concat(sequence % 2 === 0 ? [line, blank] : [blank, line]);
    },
  } as unknown as SharedDirectory;
  const clock = { now: () => world.now } as unknown as Clock;
  const others = [0, 1, 2, 3].filter((each) => each !== rank);
  const peers = new Peers(
    new Map(
      others.map(
        (each) => [each, new PeerRegister(directory, clock, incarnationOf(each))] as const,
      ),
    ),
    1,
  );
  const look = (atMs: number, moving: readonly number[], all = false): number[] => {
    world.now = atMs;
    for (const each of moving) world.sequences.set(each, (world.sequences.get(each) ?? 0) + 1);
    read = [];
    peers.poll(atMs, { silentMs: SILENT_MS, all });
    return read.toSorted((a, b) => a - b);
  };
  return { peers, look };
};

test("the root master reads every register, while other masters read only the root master's", () => {
  assert.deepEqual(openPeers(0).look(100, []), [1, 2, 3]);
  assert.deepEqual(openPeers(2).look(100, []), [0]);
  assert.deepEqual(openPeers(2).look(100, [], true), [0, 1, 3], 'while a view is opened');
});

test('P-172: a master detects silence only in the registers that it reads', () => {
  const { peers, look } = openPeers(2);
  for (let atMs = 0; atMs <= 3 * TTL_MS; atMs += 500) look(atMs, [0]);
  assert.deepEqual(peers.watched, [0]);
  assert.equal(peers.lost(3 * TTL_MS, TTL_MS), null, 'nobody has looked at the others');
});

test('P-173: when the root master goes silent, a master polls all peers to find the live ones', () => {
  const { peers, look } = openPeers(2);
  look(0, []);
  assert.deepEqual(look(500, [1, 3]), [0]);
  assert.deepEqual(look(SILENT_MS, [1, 3]), [0, 1, 3]);
  // That poll was the first to read master 1. The write that it found could be arbitrarily old, so
  // it does not show that master 1 is still alive.
  assert.equal(peers.hasAdvanced(incarnationOf(1)), false);
  for (let atMs = 1_500; atMs <= TTL_MS + 1; atMs += 500) look(atMs, [1]);
  look(TTL_MS + 1, [1]);
  assert.equal(peers.lost(TTL_MS + 1, TTL_MS), 0);
  assert.equal(peers.hasAdvanced(incarnationOf(1)), true);
  assert.equal(peers.hasAdvanced(incarnationOf(3)), false);
  assert.deepEqual(look(TTL_MS + 500, [0]), [0], 'root is back');
});

test('nextLossMs returns the next peer TTL expiry, skipping those already past', () => {
  const { peers, look } = openPeers(0);
  look(0, []);
  look(700, [1, 3]);
  assert.equal(peers.nextLossMs(1_000, TTL_MS), TTL_MS);
  assert.equal(peers.nextLossMs(TTL_MS + 1, TTL_MS), TTL_MS + 700);
});

const word = (changes: Partial<WorkReport>): WorkReport => ({
  idle: false,
  positions: [],
  active: 0,
  unbegun: 0,
  published: 0,
  failed: 0,
  attempts: 0,
  imported: true,
  ...changes,
});

const homeOf = (pendingIn: number[], failedIn: number[]): Partial<WorkReport> => ({
  home: {
    items: 0,
    pending: 0,
    leased: 0,
    committing: 0,
    done: 0,
    failed: 0,
    pendingIn,
    failedIn,
  },
});

test("the root master combines the members' reports into one summary", () => {
  const none = { calling: [], mailed: false };
  const words = [
    word({ ...homeOf([4, 0], []), hungry: 1, taken: 5 }),
    word({ ...homeOf([1], [1]), hungry: 2, taken: 7, failing: true }),
    word({ taken: 2 }),
  ];
  assert.deepEqual(combineReports(words, { calling: [2], mailed: true }), {
    imported: true,
    hungry: 3,
    taken: 7,
    pendingIn: [4, 0, 1],
    failedIn: [1],
    failing: [1],
    calling: [2],
    mailed: true,
  });
  assert.equal(combineReports([...words, null], none).imported, false, 'one has said nothing yet');
  const many = Array.from({ length: 500 }, () => word({ failing: true }));
  assert.equal(
    combineReports(many, none).failing.length,
    64,
    'its register fits a page all the same',
  );
});

test('a member counts as caught up with the ledger once it has read its own shards, even if it is behind on the others', () => {
  const place = { rank: 1, size: 2 };
  assert.equal(hasReadOwnShards([0, 5, 0, 7], [9, 5, 9, 7], place), true);
  assert.equal(hasReadOwnShards([9, 4, 9, 7], [9, 5, 9, 7], place), false);
  assert.equal(hasReadOwnShards([], [9, 5, 9, 7], place), false);
});

test('on a remote file system, heartbeat and polling intervals scale with the member TTL', () => {
  assert.deepEqual(memberIntervalsFor(30_000, true), { beatMs: 250, pollMs: 250 });
  assert.deepEqual(memberIntervalsFor(30_000, false), { beatMs: 3_750, pollMs: 2_500 });
  assert.deepEqual(memberIntervalsFor(2_000, false), { beatMs: 250, pollMs: 250 });
  assert.deepEqual(memberIntervalsFor(3_600_000, false), {
    beatMs: 5_000,
    pollMs: (2 / 3) * 5_000,
  });
  const bounds = { leastMs: 25, mostMs: 2_000 };
  assert.deepEqual(
    [0, 800, 100_000].map((waitedMs) => nextPollMs(waitedMs, bounds)),
    [25, 100, 2_000],
  );
});

test("P-148: shards written since their owner's last report are assumed to have pending items", () => {
  const counts = { items: 0, pending: 0, leased: 0, committing: 0, done: 0, failed: 0 };
  const report: WorkReport = {
    idle: true,
    active: 0,
    unbegun: 0,
    imported: true,
    published: 0,
    failed: 0,
    attempts: 0,
    positions: [4, 4, 4, 4, 4, 4],
    home: { ...counts, pendingIn: [5], failedIn: [] },
  };
  const assumed = withUnreadPending(report, [9, 4, 9, 5, 4, 4], { rank: 1, size: 2 });
  assert.deepEqual(combineReports([assumed], { calling: [], mailed: false }).pendingIn, [5, 3]);
});
