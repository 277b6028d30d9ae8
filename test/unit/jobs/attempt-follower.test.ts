/**
 * Tests following an item's output in real log files that lag, contain partial lines or stop. The
 * ledger and clock are simulated.
 */
import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import * as fc from 'fast-check';
import {
  AttemptFollower,
  type FollowedEntry,
  type ItemObservation,
} from '../../../src/jobs/reader/logs/attempt-follower.ts';
import type { Transaction } from '../../../src/base/records/record-kinds.ts';
import { sha256, temporaryDirectory } from '../../support/fs.ts';
import { amount } from '../../support/long.ts';

const ITEM = sha256('followed');
const HOUR_MS = 3_600_000;
const STREAM = { bytes: 0, sha256: sha256(''), truncated: false };

const line = (token: number, fields: object, item = ITEM): string =>
  `${JSON.stringify({ schema: 'flockstep-log-v1', item, token, worker: 1, ...fields })}\n`;
const start = (token: number): string => line(token, { kind: 'start', name: 'a', startedAt: 0 });
const output = (token: number, text: string, item = ITEM): string =>
  line(token, { kind: 'output', stream: 'stdout', at: 0, text }, item);
const end = (token: number): string =>
  line(token, {
    kind: 'end',
    at: 1,
    exitStatus: 0,
    signal: null,
    timedOut: false,
    startError: null,
    stdout: STREAM,
    stderr: STREAM,
  });

const shown = (entry: FollowedEntry): string => {
  if (entry.kind === 'execution') return `[${entry.token}${entry.isContinued ? ' again' : ''}]`;
  return entry.kind === 'output' ? entry.bytes.toString() : `[${entry.kind}]`;
};

const setUp = (context: TestContext) => {
  const logs = temporaryDirectory(context);
  const follower = new AttemptFollower(logs, ITEM);
  const path = (master: string): string => join(logs, `${master}.ndjson`);
  let moment: ItemObservation = {
    nowMs: 0,
    state: { phase: 'pending', grants: 0, owner: '' },
    alive: new Set(['a', 'b']),
    isStopped: false,
  };
  const note = (incarnation: string, operation: object): void =>
    follower.note({ incarnation, operations: [{ item: ITEM, ...operation }] } as Transaction);
  const change = (state: Partial<ItemObservation['state']>): void =>
    void (moment = { ...moment, state: { ...moment.state, ...state } });
  return {
    follower,
    path,
    change,
    write: (master: string, text: string | Buffer) => appendFileSync(path(master), text),
    claim: (owner: string, token: number): void => {
      note(owner, { kind: 'claim', token });
      change({ phase: 'leased', grants: token, owner });
    },
    finish: (phase: 'pending' | 'done'): void => {
      const kind = phase === 'done' ? 'complete' : 'fail';
      note(moment.state.owner, { kind, token: moment.state.grants, result: {} });
      change({ phase });
    },
    read: (afterMs = 0, rest: Partial<ItemObservation> = {}): string => {
      moment = { ...moment, ...rest, nowMs: moment.nowMs + afterMs };
      return [...follower.read(moment)].map(shown).join('');
    },
  };
};

test('following an item across two logs yields each byte once and in order, however the writes arrive', (t) => {
  const logs = {
    a: start(1) + output(1, 'é1') + output(1, ITEM, sha256('')) + end(1) + start(3) + end(3),
    b: start(2) + output(2, 'x') + output(2, '😀') + end(2),
  };
  const piece = fc.tuple(fc.constantFrom('a', 'b', 'ledger'), fc.integer({ min: 1, max: 400 }));
  const property = fc.property(fc.array(piece, { maxLength: 30, size: 'max' }), (pieces) => {
    const { follower, write, claim, finish, read } = setUp(t);
    const left = { a: Buffer.from(logs.a), b: Buffer.from(logs.b) };
    const steps = ['a', 'b', 'a'].flatMap((owner, at) => [
      () => claim(owner, at + 1),
      () => finish(at === 2 ? 'done' : 'pending'),
    ]);
    let text = read();
    for (const [where, bytes] of pieces) {
      if (where === 'ledger') steps.shift()?.();
      else {
        // A log may be ahead of the ledger, but not by a whole attempt on another host.
        const withheld = where === 'a' && steps.length > 3 ? (start(3) + end(3)).length : 0;
        const count = Math.min(bytes, left[where].length - withheld);
        write(where, left[where].subarray(0, count));
        left[where] = left[where].subarray(count);
      }
      text += read(50);
    }
    for (const step of steps) step();
    text += read();
    assert.equal(follower.isIdle, left.a.length + left.b.length === 0);
    for (const master of ['a', 'b'] as const) write(master, left[master]);
    assert.equal(text + read(), '[1]é1[end][2]x😀[end][3][end]');
    assert.ok(follower.isIdle);
  });
  fc.assert(property, { seed: amount('FLOCKSTEP_FIRST_SEED', 1, 1), numRuns: 100 });
});

test('a followed attempt on a silent host is marked unfinished, and continues if the host recovers', (t) => {
  const { follower, write, claim, finish, read } = setUp(t);
  claim('a', 1);
  write('a', start(1) + output(1, 'one'));
  assert.equal(read() + read(HOUR_MS), '[1]one');
  claim('b', 2);
  write('b', start(2) + output(2, 'two'));
  assert.equal(read(0, { alive: new Set(['b']) }), '');
  assert.equal(read(5000), '[unfinished][2]two');
  write('a', output(1, 'late') + end(1));
  write('b', end(2));
  finish('done');
  assert.equal(read(), '[1 again]late[end][2 again][end]');
  assert.ok(follower.isIdle);
});

test("a cancelled command's output is followed until its log goes silent", (t) => {
  const { follower, write, claim, change, read } = setUp(t);
  claim('a', 1);
  write('a', start(1));
  change({ phase: 'failed', grants: 2 });
  assert.equal(read(), '[1]');
  for (let round = 0; round < 5; round += 1) {
    write('a', output(1, 'x'));
    assert.equal(read(40_000), 'x');
  }
  assert.deepEqual([read(40_000), follower.isIdle], ['', false]);
  assert.deepEqual([read(HOUR_MS), follower.isIdle], ['[unfinished]', true]);
});

test('the log follower waits for a zero-filled page to become visible', (t) => {
  const { path, claim, read } = setUp(t);
  const second = output(1, 'two');
  const whole = start(1) + output(1, 'one') + second + output(1, 'three');
  claim('a', 1);
  writeFileSync(path('a'), whole.replace(second, '\0'.repeat(second.length)));
  assert.equal(read(), '[1]one');
  writeFileSync(path('a'), whole);
  assert.equal(read(), 'twothree');
});

test('past attempts by departed masters are shown immediately, even if the ledger no longer lists them', (t) => {
  const { follower, write, change, read } = setUp(t);
  write('z', `${start(1)}\0\0\n${output(1, 'one')}{"torn`);
  write('y', start(2) + end(2));
  change({ phase: 'done', grants: 2, owner: 'y' });
  assert.deepEqual([read(), follower.isIdle], ['[1]one[unfinished][2][end]', true]);
});

test('the log follower does not open the logs of masters that never ran the item', (t) => {
  const { path, write, claim, read } = setUp(t);
  mkdirSync(path('b'));
  assert.equal(read(), '');
  claim('a', 1);
  write('a', start(1));
  assert.equal(read(), '[1]');
});
