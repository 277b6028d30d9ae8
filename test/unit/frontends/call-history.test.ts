/**
 * Tests whether a Python call reuses its stored outcome or runs again, varying one factor at a
 * time.
 */
import assert from 'node:assert/strict';
import { appendFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import type { ExecutorCall } from '../../../src/frontends/executor/call.ts';
import { CallHistory } from '../../../src/frontends/executor/history.ts';
import { HOST_FAILED, Outcomes } from '../../../src/frontends/executor/outcomes.ts';
import type { FlagValues } from '../../../src/library/options/flags.ts';
import { namedFileOf } from '../../../src/host/inputs/named-files.ts';
import type { EndedItem } from '../../../src/runner/ledger/shard/follower.ts';
import {
  ARGUMENTS_PARAMETER,
  callKeyOf,
  FUNCTION_PARAMETER,
} from '../../../src/base/records/items/python-call.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { ResultRecords } from '../../../src/jobs/store/records.ts';
import { PythonFiles } from '../../../src/jobs/reader/states/python-files.ts';
import type { Result } from '../../../src/base/records/result.ts';

const CALL: ExecutorCall = {
  id: 1,
  name: 'f(input)',
  identity: 'a'.repeat(32),
  version: '1'.repeat(16),
  shared: '',
  argv: 'now',
  isVariant: false,
  function: '',
  arguments: '',
};
const OTHER_VERSION = '2'.repeat(16);
const FIRST = callKeyOf(CALL.identity, CALL.version, 0);
const SECOND = callKeyOf(CALL.identity, CALL.version, 1);
const TOKEN = 7;

interface Change {
  readonly flags?: FlagValues;
  readonly call?: Partial<ExecutorCall>;
  /** Fields of the stored outcome. */
  readonly fields?: object;
  readonly exitStatus?: number;
  readonly isCancelled?: true;
  readonly isInputEdited?: true;
  readonly isUnseen?: true;
  /** Why the stored outcome is stale. */
  readonly doubt?: string;
  readonly unfinished?: string;
}

/** Returns the decision for a call that refers to a file and has already finished once. */
const chooseAfter = async (context: TestContext, status: EndedItem['status'], change: Change) => {
  const output = temporaryDirectory(context);
  const input = join(output, 'input');
  writeFileSync(input, 'first');
  const { bytes, modifiedNs } = namedFileOf(input, statSync(input, { bigint: true }))!;
  const line = JSON.stringify({ files: [[input, `${bytes} ${modifiedNs}`]], ...change.fields });
  if (change.isInputEdited) appendFileSync(input, ' and more');
  const exitStatus = change.exitStatus ?? (status === 'done' ? 0 : 1);
  const record = {
    epoch: 'e'.repeat(64),
    item: FIRST,
    token: TOKEN,
    exitStatus,
    files: [],
    stdout: { text: line, base64: null },
    stderr: {},
    parameters: [
      { name: FUNCTION_PARAMETER, value: 'f'.repeat(32) },
      { name: ARGUMENTS_PARAMETER, value: '[]' },
    ],
  } as unknown as Result;
  const records = new ResultRecords(output);
  records.ofEnded = () => (change.isUnseen ? 'unseen' : record);
  records.ofFinished = () => (change.isUnseen ? null : record);
  const outcomes = new Outcomes(output, new PythonFiles(output, () => []), records);
  const ended = {
    kind: 'ended',
    epoch: record.epoch,
    item: FIRST,
    token: TOKEN,
    status,
    state: { phase: status, cancelled: change.isCancelled },
    ending: { result: { exitStatus } },
  } as EndedItem;
  const history = new CallHistory(change.flags ?? {}, {
    has: (item) => item === change.unfinished,
    done: () => ended,
    acceptedVersion: () => undefined,
    read: (...stored) => outcomes.ofStored(...stored),
  });
  history.note(ended);
  const call = { ...CALL, ...change.call };
  await outcomes.prefetchStored([history.predictReusedItem(call) ?? []].flat());
  const { kept, outcome, replaces, ...choice } = history.choose(call);
  if (replaces !== undefined)
    return { ...choice, doubt: replaces.outcome?.loss ? 'loss' : replaces.outcome?.doubt };
  if (kept === undefined) return choice;
  return { item: choice.item, kept: kept.item, ...(outcome?.doubt && { doubt: outcome.doubt }) };
};

const KEPT = { item: FIRST, kept: FIRST };

const CHANGES: Record<string, Change> = {
  'its input file was edited': { isInputEdited: true, doubt: 'file' },
  'a module was edited before it ran': { fields: { edited: true }, doubt: 'code' },
  'its arguments are equal but differ in which parts are the same object': {
    call: { shared: 'abc' },
    doubt: 'sharing',
  },
  'its result file is not visible on this host': { isUnseen: true, doubt: 'loss' },
  'its stored return value is lost': { fields: { pickle: `@${'0'.repeat(32)}` }, doubt: 'loss' },
  'it read command-line arguments that have since changed': {
    fields: { argv: 'then' },
    doubt: 'argv',
  },
};

const REASONS_TO_RETRY: Record<string, Change> = {
  ...CHANGES,
  'it was cancelled': { isCancelled: true },
  'its failure was caused by the host': { exitStatus: HOST_FAILED },
  '--retry-failed is given': { flags: { 'retry-failed': true } },
  '--rerun failed is given': { flags: { rerun: 'failed' } },
  '--rerun all is given': { flags: { rerun: 'all' } },
};

const REASONS_TO_RERUN: Record<string, Change> = {
  '--rerun all is given': { flags: { rerun: 'all' } },
  'its rerun was interrupted': { unfinished: SECOND },
};

test('an unchanged Python call reuses its stored result or failure', async (t) => {
  assert.deepEqual(await chooseAfter(t, 'failed', {}), { ...KEPT, doubt: 'failure' });
  for (const flags of [{}, { rerun: 'changed' }, { rerun: 'failed' }] as const)
    assert.deepEqual(await chooseAfter(t, 'done', { flags }), KEPT);
});

for (const [reason, change] of Object.entries(REASONS_TO_RETRY))
  test(`a failed call runs again if ${reason}`, async (t) => {
    assert.deepEqual(await chooseAfter(t, 'failed', change), { item: FIRST, failedToken: TOKEN });
  });

for (const [reason, change] of Object.entries(REASONS_TO_RERUN))
  test(`a successful call runs again if ${reason}`, async (t) => {
    assert.deepEqual(await chooseAfter(t, 'done', change), { item: SECOND });
  });

for (const [reason, change] of Object.entries(CHANGES))
  test(`a successful call runs again without being asked to if ${reason}`, async (t) => {
    for (const flags of [{}, { rerun: 'changed' }, { rerun: 'failed' }] as const)
      assert.deepEqual(await chooseAfter(t, 'done', { ...change, flags }), {
        item: SECOND,
        doubt: change.doubt,
      });
  });

test('editing a function reruns both its failed and its successful calls', async (t) => {
  const call = { version: OTHER_VERSION };
  assert.deepEqual(await chooseAfter(t, 'failed', { call }), {
    item: callKeyOf(CALL.identity, OTHER_VERSION, 0),
  });
  assert.deepEqual(await chooseAfter(t, 'done', { call }), {
    item: callKeyOf(CALL.identity, OTHER_VERSION, 1),
    doubt: 'code',
  });
});

test('a Python call never reuses the outcome of a different call', async (t) => {
  const identity = 'b'.repeat(32);
  assert.deepEqual(await chooseAfter(t, 'done', { call: { identity } }), {
    item: callKeyOf(identity, CALL.version, 0),
  });
});
