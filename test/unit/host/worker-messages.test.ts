/**
 * Tests the framing and validation of messages between a master and its worker host, the child
 * process that starts its commands.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { parseFromHost, parseToHost } from '../../../src/host/workers/messages.ts';

const HEX = 'd'.repeat(64);
const assign = {
  schema: 'flockstep-worker-assign-v1',
  worker: 1,
  item: HEX,
  token: 1,
  name: 'é',
  argv: ['true'],
  environment: { FLOCKSTEP_ITEM: HEX },
  timeoutMs: 0,
};
const ack = { schema: 'flockstep-worker-stop-ack-v1', worker: 2, token: HEX };

test('a message meant for a worker is rejected if it comes from one, and vice versa', () => {
  assert.ok(parseToHost(JSON.stringify(assign)).ok);
  assert.ok(parseFromHost(JSON.stringify(ack)).ok);
  assert.ok(!parseFromHost(JSON.stringify(assign)).ok);
  assert.ok(!parseToHost(JSON.stringify(ack)).ok);
});

test('a rejected worker message reports its schema and worker number when available', () => {
  const refusals: [string, string | null, number | null][] = [
    ['', null, null],
    ['null', null, null],
    ['[1]', null, null],
    [JSON.stringify({ ...ack, token: 'x' }), ack.schema, 2],
    [JSON.stringify({ ...ack, more: 1 }), ack.schema, 2],
    [JSON.stringify({ ...ack, worker: '2' }), ack.schema, null],
    [
      JSON.stringify({ ...ack, schema: 'flockstep-worker-stop-ack-v2' }),
      'flockstep-worker-stop-ack-v2',
      2,
    ],
    [JSON.stringify({ ...ack, schema: 'toString' }), 'toString', 2],
    [JSON.stringify(ack).replace('"worker":2', '"worker":1,"worker":2'), ack.schema, 2],
    [`${JSON.stringify(ack)} `, ack.schema, 2],
  ];
  for (const [line, schema, worker] of refusals) {
    const parsed = parseFromHost(line);
    assert.ok(!parsed.ok, line);
    assert.deepEqual([parsed.schema, parsed.worker], [schema, worker], line);
  }
  for (const change of [
    { argv: [] },
    { argv: ['a\0b'] },
    { environment: { 'A B': '/' } },
    { token: 0 },
    { timeoutMs: 2 ** 31 },
  ])
    assert.ok(!parseToHost(JSON.stringify({ ...assign, ...change })).ok, JSON.stringify(change));
});
