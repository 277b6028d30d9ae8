/**
 * Makes many remote calls through one 16-slot session on real files, and checks that memory, file
 * count, descriptors and the call journal stay bounded. The default is 20 000 calls. With
 * FLOCKSTEP_TEST_LONG=1, it makes a million volatile calls and 100 000 persistent ones.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { resolve } from 'node:path';
import { test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { COMPACTION_BYTES_MIN } from '../../../src/coordinator/rpc/rules/replier/journal.ts';
import type { MillionPlan, MillionReport } from '../call-million-child.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { isLong } from '../../support/long.ts';

const child = resolve(import.meta.dirname, '../call-million-child.js');
const SLOTS = 16;
/** The tolerated difference in heap size between garbage collections. */
const HEAP_NOISE_BYTES = 1024 * 1024;
/**
 * An allowance for one group commit of 16 lines, and for a snapshot that coexists with the lines
 * that it replaces.
 */
const JOURNAL_NOISE_BYTES = 128 * 1024;

const run = async (
  context: TestContext,
  { count, persistent }: Omit<MillionPlan, 'root'>,
): Promise<MillionReport> => {
  const root = temporaryDirectory(context);
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ['--expose-gc', child, JSON.stringify({ root, count, persistent })],
    { timeout: isLong ? 3_000_000 : 250_000 },
  );
  const reported = JSON.parse(stdout) as MillionReport;
  context.diagnostic(`${count} calls: ${JSON.stringify(reported)}`);
  return reported;
};

const judge = ({ early, late }: MillionReport): void => {
  assert.ok(late.heapBytes <= early.heapBytes + HEAP_NOISE_BYTES, 'memory');
  assert.equal(late.descriptors, early.descriptors, 'descriptors');
  assert.equal(late.files, early.files, 'files');
  assert.deepEqual([early.sessions, late.sessions], [1, 1], 'one session');
  assert.ok(late.keptBytes <= early.keptBytes + SLOTS * 16, 'kept replies: longer numbers at most');
  assert.ok(late.pieces <= 2 * SLOTS, 'answers');
};

test('many calls on a volatile RPC session leak no resources and add nothing to the journal', async (context) => {
  const reported = await run(context, { count: isLong ? 1_000_000 : 10_000, persistent: false });
  judge(reported);
  assert.equal(reported.late.journalBytes, reported.early.journalBytes, 'no line of a journal');
});

test('the journal stays within its size limit after many calls on a persistent RPC session', async (context) => {
  const reported = await run(context, { count: isLong ? 100_000 : 4_000, persistent: true });
  judge(reported);
  assert.ok(reported.late.journalBytes > COMPACTION_BYTES_MIN / 2, 'it was written');
  assert.ok(reported.late.journalBytes <= COMPACTION_BYTES_MIN + JOURNAL_NOISE_BYTES);
});
