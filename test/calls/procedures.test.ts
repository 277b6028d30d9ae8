/**
 * Tests user-defined remote procedures: their schemas are compiled at run time, and invalid
 * definitions are rejected immediately.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { defineProcedure } from '../../src/library/api/master.ts';
import {
  buildProcedureRegistry,
  type ProcedureSpec,
} from '../../src/coordinator/rpc/procedures.ts';
import { goldenError } from '../support/golden.ts';

const TEXT = {
  type: 'object',
  additionalProperties: false,
  required: ['text'],
  properties: { text: { type: 'string' } },
};

const echo: ProcedureSpec = {
  name: 'echo',
  effect: 'none',
  arguments: TEXT,
  result: TEXT,
  run: async (args) => ({ ok: true, result: args }),
};

const counter: ProcedureSpec = {
  name: 'counter',
  effect: 'journal',
  arguments: TEXT,
  result: TEXT,
  initialState: { count: 0 },
  decide: () => ({ outcome: { ok: true, result: {} }, effect: {} }),
  reduce: (state) => state,
};

const refused = (context: TestContext, spec: unknown): Promise<void> =>
  assert.rejects(defineProcedure(spec as ProcedureSpec), goldenError(context, 'E_USAGE'));

test("a procedure's arguments and results are validated against its schemas without being modified", async () => {
  const procedure = await defineProcedure(echo);
  assert.equal(procedure.checkArguments({ text: 'x' }), '');
  assert.match(procedure.checkArguments({ text: 1 }), /^\/text must be string$/);
  assert.match(procedure.checkArguments({}), /required property 'text'/);
  assert.match(procedure.checkArguments(Object.create({ text: 'inherited' })), /required/);
  assert.notEqual(procedure.checkArguments({ text: 'x', more: 1 }), '');
  for (const value of [null, 7, 'x', [], undefined])
    assert.notEqual(procedure.checkResult(value), '');
  const args = { text: '1' };
  procedure.checkArguments(args);
  assert.deepEqual(args, { text: '1' });
  assert.equal('arguments' in procedure, false);
});

test('an invalid schema produces a one-line error that names the procedure and the schema', async (t) => {
  const withArguments = (schema: unknown) => ({ ...echo, arguments: schema });
  await refused(t, withArguments({ type: 'objekt' }));
  await refused(t, { ...echo, result: { colour: 1 } });
  for (const schema of [
    undefined,
    null,
    true,
    'x',
    [],
    { $ref: 'https://example.invalid/other.json' },
    { $ref: '#/$defs/absent' },
    { type: 'object', required: ['absent'] },
    { properties: { a: {} } },
    { type: 'string', pattern: '(' },
    { type: 'string', format: 'no-such-format' },
    { $async: true, type: 'object' },
  ])
    await refused(t, withArguments(schema));
});

test('two procedures may use schemas with the same $id', async () => {
  const schema = { ...TEXT, $id: 'https://example.invalid/text.json' };
  await defineProcedure({ ...echo, arguments: schema });
  const second = await defineProcedure({ ...echo, name: 'second', arguments: { ...schema } });
  assert.equal(second.checkArguments({ text: 'x' }), '');
});

test('reserved and malformed procedure names are rejected', async (t) => {
  for (const name of ['', 'Echo', '1', 'a b', 'x'.repeat(65), 'a/b', 7, undefined])
    await refused(t, { ...echo, name });
  for (const name of [
    'exchange-id',
    'create-session',
    'destroy-session',
    'destroy-client',
    'sequence',
  ])
    await refused(t, { ...echo, name });
  await refused(t, { ...echo, name: 'flockstep.stop' });
  assert.equal((await defineProcedure({ ...echo, name: 'x'.repeat(64) })).name.length, 64);
});

test('a procedure must define the functions that its effect type requires', async (t) => {
  await refused(t, { ...echo, effect: 'sometimes' });
  await refused(t, { ...echo, effect: 'toString' });
  await refused(t, { ...echo, run: undefined });
  await refused(t, { ...echo, effect: 'outside', run: 7 });
  await refused(t, { ...echo, effect: 'marked' });
  await refused(t, { ...counter, reduce: undefined });
  for (const initialState of [undefined, () => 0, 1n])
    await refused(t, { ...counter, initialState });
  await defineProcedure(counter);
});

test('duplicate procedure names are rejected', async (t) => {
  const made = [await defineProcedure(echo), await defineProcedure(counter)];
  assert.deepEqual([...buildProcedureRegistry(made).keys()], ['echo', 'counter']);
  assert.throws(() => buildProcedureRegistry([...made, ...made]), goldenError(t, 'E_USAGE'));
});
