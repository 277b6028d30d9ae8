import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { parseSealedRecord, sealRecord } from '../../../src/base/records/envelope.ts';
import type { Operation } from '../../../src/base/records/items/item.ts';
import { TRANSACTION } from '../../../src/base/records/record-kinds.ts';
import { segmentName, segmentStart } from '../../../src/base/records/segment.ts';
import { checkState } from '../../../src/runner/ledger/rules/invariants.ts';
import { DoneTable } from '../../../src/runner/ledger/rules/done-table.ts';
import { ItemTable, doneState } from '../../../src/runner/ledger/rules/item-table.ts';
import {
  applyTransaction,
  claimableIn,
  emptyShard,
  type ShardState,
} from '../../../src/runner/ledger/rules/ledger.ts';
import {
  prepareTransaction,
  type LedgerRequest,
} from '../../../src/runner/ledger/rules/requests.ts';
import {
  runToCompletion,
  decodeSnapshot,
  describeDifference,
  encodeSnapshot,
  captureShard,
  type Restored,
} from '../../../src/runner/ledger/rules/snapshot.ts';
import { golden } from '../../support/golden.ts';
import { incarnationOf, itemOf, newItem, someResult } from '../../support/ledger-world.ts';
import { SNAPSHOT } from '../../../src/base/records/generated/snapshot.ts';

const epoch = 'e'.repeat(64);
const nonce = 'a'.repeat(32);
const writer = { incarnation: incarnationOf(0), view: 1, members: [0, 1].map(incarnationOf) };
const record = 'd'.repeat(64);

const write = (state: ShardState, operations: readonly Operation[]): void => {
  const body = { epoch, shard: 0, number: state.number + 1, previous: state.last, view: 1 };
  const sealed = sealRecord({
    schema: TRANSACTION.schema,
    ...body,
    incarnation: writer.incarnation,
    nonce,
    operations,
  });
  const opened = parseSealedRecord(Buffer.from(sealed).toString().trimEnd(), TRANSACTION);
  assert.ok(opened.ok, opened.ok ? '' : opened.reason);
  assert.deepEqual(applyTransaction(state, opened.value), { ok: true });
};

const ask = (state: ShardState, ...requests: LedgerRequest[]): void => {
  const prepared = prepareTransaction(state, writer, requests);
  assert.ok(prepared.ok);
  for (const outcome of prepared.outcomes) assert.notEqual(outcome.kind, 'refused');
  write(state, prepared.operations);
};

const roll = (state: ShardState): void =>
  write(state, [{ kind: 'roll', segment: segmentName(state.number + 2, nonce) }]);

/** A shard with items in every phase, and with all their fields populated. */
const busyShard = (done = 3): ShardState => {
  const state = emptyShard(epoch, 0, 1);
  ask(state, {
    kind: 'add',
    items: Array.from({ length: 8 + done }, (_, index) => newItem(index)),
  });
  ask(state, {
    kind: 'add',
    items: [{ item: itemOf(99_999), name: null, bytes: 7, parent: itemOf(1), adopted: true }],
  });
  ask(state, { kind: 'claim', count: 6 + done });
  const held = { token: 1 };
  ask(state, { kind: 'fail', item: itemOf(0), ...held, reason: 'no luck é', limit: 1 });
  ask(state, { kind: 'fail', item: itemOf(1), ...held, reason: 'again', limit: 9 });
  ask(state, { kind: 'release', item: itemOf(2), ...held });
  ask(state, { kind: 'commit', item: itemOf(3), ...held, record });
  ask(state, { kind: 'commit', item: itemOf(4), ...held, record });
  ask(state, { kind: 'finish', item: itemOf(4), ...held });
  for (let index = 6; index < 6 + done; index++)
    ask(state, { kind: 'complete', item: itemOf(index), ...held, result: someResult });
  roll(state);
  return state;
};

const bytesOf = (state: ShardState): Buffer =>
  Buffer.from(runToCompletion(encodeSnapshot(captureShard(state), incarnationOf(0))));

const restored = (bytes: Uint8Array): Restored =>
  runToCompletion(decodeSnapshot(bytes, { epoch, shard: 0, shards: 1 }));

test('a shard restored from a snapshot has the same state and claim order', () => {
  const state = busyShard(2000);
  const back = restored(bytesOf(state));
  assert.ok(back.ok, back.ok ? '' : back.reason);
  assert.equal(describeDifference(state, back.state), null);
  assert.equal(checkState(back.state), null);
  const claim = (one: ShardState) => ({
    ...prepareTransaction(one, writer, [{ kind: 'claim', count: 99 }]),
    draft: null,
  });
  assert.deepEqual(claim(back.state), claim(state));
  ask(state, { kind: 'claim', count: 2 });
  ask(back.state, { kind: 'claim', count: 2 });
  assert.equal(describeDifference(state, back.state), null);
});

test('difference() names any shard or item field that differs', () => {
  const state = busyShard();
  const changes: [string, (one: ShardState) => void][] = [
    ['number', (one) => void (one.number += 1)],
    ['last', (one) => void (one.last = '')],
    ['segment', (one) => void (one.segment = '')],
    ['rolled', (one) => void (one.rolled = 0)],
    ['view', (one) => void (one.view = 3)],
    ['members', (one) => void (one.members = new Set())],
  ];
  for (const key of Object.keys(doneState(1, '')))
    for (const item of [0, 1, 3, 5])
      changes.push([
        key,
        (one) => {
          const entry = one.items.get(itemOf(item));
          assert.ok(entry);
          if (key === 'phase') return one.items.set(itemOf(item), { ...entry, phase: 'done' });
          one.items.set(itemOf(item), { ...entry, [key]: 'other' });
        },
      ]);
  for (const [name, change] of changes) {
    const other = busyShard();
    change(other);
    assert.match(describeDifference(state, other) ?? '', new RegExp(name), name);
  }
});

test('an invalid snapshot is rejected with the reason', (t) => {
  const whole = bytesOf(busyShard());
  const end = whole.indexOf(10);
  const body = whole.subarray(end + 1);
  /**
   * Builds a modified snapshot with a matching header and checksum, so that only its content is
   * invalid.
   */
  const resealed = (changed: Buffer, header: Record<string, unknown> = {}): Buffer => {
    const { digest: _, ...old } = JSON.parse(whole.toString('utf8', 0, end)) as { digest: string };
    const sha256 = createHash('sha256').update(changed).digest('hex');
    return Buffer.concat([
      sealRecord({ ...old, bytes: changed.length, sha256, ...header }),
      changed,
    ]);
  };
  const lines = body.toString().trimEnd().split('\n');
  const flipped = Buffer.from(whole);
  flipped[whole.length - 9] = (flipped[whole.length - 9] as number) ^ 1;
  const twice = [lines[0], ...lines].map((line) => `${line}\n`).join('');
  const done = lines.at(-1) ?? '';
  const table: [string, Uint8Array][] = [
    ['empty', new Uint8Array()],
    ['torn in its header', whole.subarray(0, 50)],
    ['torn in its lines', whole.subarray(0, -20)],
    ['a flipped bit', flipped],
    ['another epoch', resealed(body, { epoch: 'f'.repeat(64) })],
    ['another shard', resealed(body, { shard: 5, shards: 9 })],
    ['a strange segment', resealed(body, { segment: segmentName(4, nonce) })],
    ['an unknown version', sealRecord({ schema: 'flockstep-snapshot-v99' })],
    ['an item twice', resealed(Buffer.from(twice))],
    ['a done item twice', resealed(Buffer.from(`${body.toString()}${done}\n`))],
    ['a missing item', resealed(Buffer.from(`${lines.slice(1).join('\n')}\n`))],
    ['half a row', resealed(Buffer.from(`${body.toString()}dAAAA\n`))],
    ['odd text', resealed(Buffer.from(`${body.toString()}{"item"\n`))],
    ['an odd item', resealed(Buffer.from(`${body.toString()}{"item":1}\n`))],
    ['no last newline', resealed(Buffer.from(`${body.toString()}{}`))],
  ];
  for (const [name, bytes] of table) {
    const refused = restored(bytes);
    assert.ok(!refused.ok, name);
    golden(t, `${name}: ${refused.reason}`);
  }
  assert.ok(restored(resealed(body)).ok, 'the forger’s own tool works');
  assert.equal(SNAPSHOT.schema, 'flockstep-snapshot-v7');
});

test('a segment rollover must be the last operation, appear once and name the next segment', (t) => {
  const state = busyShard();
  const attempt = (operations: Operation[]): string => {
    const sealed = sealRecord({
      schema: TRANSACTION.schema,
      epoch,
      shard: 0,
      number: state.number + 1,
      previous: state.last,
      view: 1,
      incarnation: writer.incarnation,
      nonce,
      operations,
    });
    const opened = parseSealedRecord(Buffer.from(sealed).toString().trimEnd(), TRANSACTION);
    assert.ok(opened.ok);
    const applied = applyTransaction(state, opened.value);
    return applied.ok ? '' : applied.invalid;
  };
  const next: Operation = { kind: 'roll', segment: segmentName(state.number + 2, nonce) };
  const claim: Operation = { kind: 'claim', item: itemOf(1), token: 2 };
  golden(t, attempt([next, claim]));
  golden(t, attempt([next, next]));
  golden(t, attempt([{ kind: 'roll', segment: segmentName(state.number + 1, nonce) }]));
  assert.equal(attempt([claim, next]), '');
  assert.deepEqual([state.segment, state.rolled], [next.segment, state.number]);
  for (const name of ['7', '0-' + nonce, '07-' + nonce, 'retired-7-' + nonce, `7-${nonce}0`])
    assert.equal(segmentStart(name), 0, name);
});

const bufferBytesOf = (value: unknown): number => {
  if (ArrayBuffer.isView(value)) return value.byteLength;
  if (typeof value !== 'object' || value === null) return 0;
  return Object.values(value).reduce((sum: number, each) => sum + bufferBytesOf(each), 0);
};

test("a shard's in-memory table of done items finds every item added to it and no other", () => {
  const table = new DoneTable();
  const unnamed = { revision: 0, name: Buffer.alloc(16) };
  const idOf = (index: number): Buffer => Buffer.from(itemOf(index), 'hex');
  const count = 20_000;
  for (let index = 0; index < count; index++) {
    const result = index % 3 === 0 ? idOf(index + 1) : null;
    assert.ok(table.add({ id: idOf(index), token: index + 1, record: result, ...unnamed }));
  }
  assert.ok(!table.add({ id: idOf(7), token: 8, record: null, ...unnamed }));
  assert.equal(table.count, count);
  for (let index = 0; index < count; index++) {
    const { token, record: kept } = table.completionAt(table.find(itemOf(index)));
    assert.equal(token, index + 1);
    assert.equal(kept, index % 3 ? '' : itemOf(index + 1));
  }
  assert.equal(table.find(itemOf(count)), -1);
  const bytes = bufferBytesOf(table) / count;
  assert.ok(bytes > 60 && bytes < 120, `${bytes} bytes for each`);
});

test('ItemTable keeps only the token and record of a done item', () => {
  const items = new ItemTable();
  const open = { ...doneState(3, record), phase: 'committing' as const, name: 'x', owner: nonce };
  items.set(itemOf(1), open);
  assert.deepEqual(items.get(itemOf(1)), open);
  items.set(itemOf(1), { ...open, phase: 'done' });
  assert.deepEqual(items.get(itemOf(1)), doneState(3, record));
  assert.deepEqual([...items], [[itemOf(1), doneState(3, record)]]);
  assert.deepEqual([items.size, items.has(itemOf(1)), items.has(itemOf(2))], [1, true, false]);
});

test('packed items evicted from the decode cache are read back intact in any order', () => {
  const items = new ItemTable(64);
  const stateOf = (index: number) =>
    ({ ...doneState(0, ''), phase: 'pending', name: `é "${index}"\n` }) as const;
  for (let index = 0; index < 2000; index++) items.set(itemOf(index), stateOf(index));
  const first = items.get(itemOf(0));
  for (let step = 0; step < 2000; step++) {
    const index = (step * 769) % 2000;
    assert.deepEqual(items.get(itemOf(index)), stateOf(index));
  }
  assert.notEqual(items.get(itemOf(0)), first, 'the table has not kept the object');
});

test('items skipped by every claim are not decoded repeatedly', () => {
  const state = emptyShard(epoch, 0, 64);
  for (let index = 0; index < 2000; index++)
    state.items.set(itemOf(index), { ...doneState(0, ''), phase: 'pending' });
  const objects = new Set<object>();
  const isWanted = (_: string, item: object): boolean => objects.add(item).size === 0;
  for (let claim = 0; claim < 3; claim++) claimableIn(state, nonce, { count: 1, isWanted });
  assert.ok(objects.size >= 2000 && objects.size < 3000, `${objects.size} states were decoded`);
});

test('a packed snapshot is unaffected by changes made between capture and encoding', () => {
  const state = busyShard();
  const captured = captureShard(state, true);
  ask(state, { kind: 'claim', count: 3 }, { kind: 'add', items: [newItem(500)] });
  const back = restored(runToCompletion(encodeSnapshot(captured, incarnationOf(0))));
  assert.ok(back.ok);
  assert.equal(describeDifference(busyShard(), back.state), null);
});

test('a snapshot with duplicated or truncated packed items is rejected', () => {
  const captured = captureShard(busyShard(), true);
  const cut = captured.packs.map((encode) => () => encode().subarray(0, 70));
  for (const [packs, reason] of [
    [
      [...captured.packs, ...captured.packs],
      'this ledger snapshot is corrupt (it lists an item twice), so runs ignore it and rely on older records',
    ],
    [
      cut,
      'this ledger snapshot is corrupt (its list of items cannot be decompressed), so runs ignore it and rely on older records',
    ],
  ] as const) {
    const bytes = runToCompletion(encodeSnapshot({ ...captured, packs }, incarnationOf(0)));
    assert.deepEqual(restored(bytes), { ok: false, reason });
  }
});

test('items with very long values are split across packs to stay within the string length limit', () => {
  const { packed } = new ItemTable();
  const parameters = Array.from({ length: 250 }, (_, at) => ({
    name: `${at}`,
    value: 'x'.repeat(4096),
  }));
  for (let index = 0; index < 10; index++)
    packed.add(itemOf(index), { ...doneState(0, ''), phase: 'pending', parameters });
  assert.equal(packed.capture(0).length, 2);
  assert.deepEqual(packed.state(packed.find(itemOf(9))).parameters, parameters);
});
