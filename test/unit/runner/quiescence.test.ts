import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  INITIAL_PEER_STATE,
  stepPeer,
  stepRoot,
  type PeerBallotState,
  type PeerState,
  type Ballot,
  type RootBallotState,
  type OwnState,
  type Vote,
} from '../../../src/coordinator/lifecycle/rules/quiescence.ts';

const A = 'a'.repeat(64);
const B = 'b'.repeat(64);
const T = '1'.repeat(64);
const U = '2'.repeat(64);
const idle: OwnState = { idle: true, ledger: A };
const peer = (change: Partial<PeerState> = {}): PeerState => ({
  rank: 1,
  idle: true,
  ledger: A,
  vote: null,
  ...change,
});
const yes: Vote = { token: T, idle: true, ledger: A, committed: false };

test('P-60: the vote to finish a job starts only when all masters are idle and agree on the ledger', () => {
  const open: RootBallotState = { state: 'open' };
  assert.equal(stepRoot(open, idle, [peer()], T).gate.state, 'preparing');
  assert.equal(stepRoot(open, idle, [], T).gate.state, 'preparing');
  for (const [self, peers] of [
    [{ ...idle, idle: false }, [peer()]],
    [idle, [peer({ idle: false })]],
    [idle, [peer({ ledger: B })]],
    [{ ...idle, ledger: B }, [peer()]],
  ] as const)
    assert.deepEqual(stepRoot(open, self, peers, T), { gate: open });
});

test('P-61: a no vote, a ledger mismatch or new work aborts the vote to finish and unfreezes writes', () => {
  const preparing: RootBallotState = { state: 'preparing', token: T, ledger: A };
  for (const [self, vote] of [
    [idle, { ...yes, idle: false }],
    [idle, { ...yes, ledger: B }],
    [{ ...idle, idle: false }, yes],
    [{ ...idle, ledger: B }, yes],
  ] as const) {
    const step = stepRoot(preparing, self, [peer({ vote })], U);
    assert.equal(step.gate.state, 'open');
    assert.deepEqual(step.ballot, { token: T, verdict: 'abort' });
    assert.equal(step.freeze, false);
  }
});

test("P-62: finishing a job requires every master's vote on the current ballot", () => {
  const preparing: RootBallotState = { state: 'preparing', token: T, ledger: A };
  const old = peer({ vote: { ...yes, token: U } });
  assert.equal(stepRoot(preparing, idle, [peer({ vote: yes }), old], U).gate.state, 'preparing');
  const both = [peer({ vote: yes }), peer({ rank: 2, vote: yes })];
  const step = stepRoot(preparing, idle, both, U);
  assert.equal(step.gate.state, 'committing');
  assert.deepEqual(step.ballot, { token: T, verdict: 'commit' });
});

test('P-63: the root master exits only after all peers acknowledge the decision to finish the job, and a retracted vote is fatal', () => {
  const committing: RootBallotState = { state: 'committing', token: T, ledger: A };
  assert.equal(stepRoot(committing, idle, [peer({ vote: yes })], U).gate.state, 'committing');
  const done = stepRoot(committing, idle, [peer({ vote: { ...yes, committed: true } })], U);
  assert.equal(done.gate.state, 'done');
  const back = stepRoot(committing, idle, [peer({ vote: { ...yes, idle: false } })], U);
  assert.equal(back.gate.state, 'conflict');
});

test('P-64: a peer votes once per ballot to finish the job, stops writing after a yes vote and resumes if the ballot is aborted', () => {
  const prepare: Ballot = { token: T, verdict: 'prepare' };
  const busy = stepPeer(INITIAL_PEER_STATE, prepare, { ...idle, idle: false });
  assert.equal(busy.vote?.idle, false);
  assert.equal(busy.freeze, undefined);
  assert.deepEqual(stepPeer(busy.gate, prepare, idle), { gate: busy.gate });
  const ready = stepPeer(INITIAL_PEER_STATE, prepare, idle);
  assert.equal(ready.gate.state, 'prepared');
  assert.equal(ready.freeze, true);
  const aborted = stepPeer(ready.gate, { token: T, verdict: 'abort' }, idle);
  assert.deepEqual(aborted, { gate: { state: 'open', answered: T }, freeze: false });
});

test('P-64: a peer that voted to finish the job resumes ledger writes even if the next ballot overwrote the abort notice', () => {
  const prepared: PeerBallotState = { state: 'prepared', token: T, ledger: A };
  const next = stepPeer(prepared, { token: U, verdict: 'abort' }, idle);
  assert.equal(next.freeze, false);
  const busy = stepPeer(prepared, { token: U, verdict: 'prepare' }, { ...idle, idle: false });
  assert.equal(busy.freeze, false);
  assert.equal(busy.vote?.idle, false);
  const again = stepPeer(prepared, { token: U, verdict: 'prepare' }, idle);
  assert.equal(again.freeze, true);
  assert.equal(again.gate.state, 'prepared');
});

test('P-65: a peer acknowledges the decision to finish the job only if it voted yes on the same ballot', () => {
  const commit: Ballot = { token: T, verdict: 'commit' };
  assert.deepEqual(stepPeer(INITIAL_PEER_STATE, commit, idle), { gate: INITIAL_PEER_STATE });
  const other: PeerBallotState = { state: 'prepared', token: U, ledger: A };
  assert.equal(stepPeer(other, commit, idle).gate.state, 'open');
  const step = stepPeer({ state: 'prepared', token: T, ledger: A }, commit, idle);
  assert.equal(step.gate.state, 'committed');
  assert.deepEqual(step.vote, { ...yes, committed: true });
  assert.throws(
    () => stepPeer({ state: 'prepared', token: T, ledger: B }, commit, idle),
    /must not write to the ledger/,
  );
});

test('no interleaving of two masters finishes the job while work or an unread transaction remains', () => {
  // A breadth-first search of all reachable states, with root and one peer. The peer may get work
  // (a transaction) whenever it is not frozen for a vote. Each master reads the other's state with
  // an arbitrary delay.
  interface World {
    root: RootBallotState;
    peer: PeerBallotState;
    peerFrozen: boolean;
    ledger: number;
    rootSees: number;
    peerBusy: boolean;
    ballot: Ballot | null;
    seenBallot: Ballot | null;
    vote: Vote | null;
    seen: { idle: boolean; ledger: number; vote: Vote | null };
    ballots: number;
  }
  const start: World = {
    root: { state: 'open' },
    peer: INITIAL_PEER_STATE,
    peerFrozen: false,
    ledger: 0,
    rootSees: 0,
    peerBusy: false,
    ballot: null,
    seenBallot: null,
    vote: null,
    seen: { idle: false, ledger: 0, vote: null },
    ballots: 0,
  };
  const digest = (n: number): string => String(n).repeat(64);
  const moves = (w: World): World[] => {
    const next: World[] = [];
    if (!w.peerFrozen && w.ledger < 2) next.push({ ...w, ledger: w.ledger + 1, peerBusy: true });
    if (w.peerBusy && !w.peerFrozen) next.push({ ...w, peerBusy: false });
    next.push({ ...w, rootSees: w.ledger });
    next.push({ ...w, seenBallot: w.ballot });
    next.push({ ...w, seen: { idle: !w.peerBusy, ledger: w.ledger, vote: w.vote } });
    if (w.ballots < 3) {
      const token = String(w.ballots).repeat(64);
      const step = stepRoot(
        w.root,
        { idle: true, ledger: digest(w.rootSees) },
        [{ rank: 1, idle: w.seen.idle, ledger: digest(w.seen.ledger), vote: w.seen.vote }],
        token,
      );
      const opened = w.root.state === 'open' && step.gate.state === 'preparing';
      next.push({
        ...w,
        root: step.gate,
        ballot: step.ballot ?? w.ballot,
        ballots: w.ballots + (opened ? 1 : 0),
      });
    }
    const step = stepPeer(w.peer, w.seenBallot, { idle: !w.peerBusy, ledger: digest(w.ledger) });
    next.push({
      ...w,
      peer: step.gate,
      vote: step.vote ?? w.vote,
      peerFrozen: step.freeze ?? w.peerFrozen,
    });
    return next;
  };
  const seen = new Set<string>();
  const queue = [start];
  let committed = 0;
  for (let world = queue.pop(); world !== undefined; world = queue.pop()) {
    const key = JSON.stringify(world);
    if (seen.has(key)) continue;
    seen.add(key);
    if (world.root.state === 'committing' || world.root.state === 'done') {
      committed++;
      assert.equal(world.peerBusy, false, key);
      assert.equal(world.ledger, world.rootSees, key);
      assert.equal(world.peerFrozen, true, key);
    }
    queue.push(...moves(world));
  }
  assert.ok(committed > 0, 'some interleaving commits');
  assert.ok(seen.size > 500, `${seen.size} states`);
});
