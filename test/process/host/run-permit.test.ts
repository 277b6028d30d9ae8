/**
 * Tests how the worker host, the child process that runs a master's commands, reacts when the
 * master's heartbeats stop.
 */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { processState } from '../../../src/host/process/process-table.ts';
import { withDescendants } from '../../support/processes.ts';
import { waitUntil } from '../../support/wait.ts';
import { shell, startPool } from '../workers-helpers.ts';

const HOUR_MS = 3_600_000;

const suspendedCommand = async (t: TestContext, trap = '') => {
  const bench = await startPool(t);
  const { pool, directory } = bench;
  const result = bench.run(
    shell(`cd ${directory}; ${trap}
      echo $$ >new; mv new pid
      until [ -e go ]; do sleep 0.1; done`),
  );
  await waitUntil(() => existsSync(`${directory}/pid`), 'the command runs');
  const pid = Number(readFileSync(`${directory}/pid`, 'utf8'));
  pool.permitRunning(100);
  await waitUntil(
    () => withDescendants(pid).some((each) => processState(each)?.isStopped),
    'the command is suspended',
  );
  return { pool, directory, result };
};

test("P-332: a command is suspended when its master's heartbeats stop, and resumes when they return", async (t) => {
  const { pool, directory, result } = await suspendedCommand(t);
  writeFileSync(`${directory}/go`, '');
  pool.permitRunning(HOUR_MS);
  assert.equal((await result).exitStatus, 0);
});

test('P-332: a suspended command can handle TERM, and is then reported as a possible writer @mutants', async (t) => {
  const { pool, directory, result } = await suspendedCommand(t, "trap ': >handled; exit 3' TERM");
  pool.killAll();
  const { exitStatus, mayWriteLate } = await result;
  assert.deepEqual([exitStatus, mayWriteLate], [3, true]);
  assert.ok(existsSync(`${directory}/handled`));
});

test('P-332: a suspended command without a handler for TERM never runs again', async (t) => {
  const { pool, directory, result } = await suspendedCommand(t, "trap ': >resumed' CONT");
  pool.killAll();
  assert.equal((await result).signal, 'SIGTERM');
  assert.equal(existsSync(`${directory}/resumed`), false);
});

test('P-332: a suspended command reports a child that ignored TERM', async (t) => {
  const child = "(trap '' TERM; : >ready; sleep 600) & until [ -e ready ]; do sleep 0.1; done";
  const { pool, result } = await suspendedCommand(t, child);
  pool.killAll();
  const { signal, mayWriteLate, leftoversKilled } = await result;
  assert.deepEqual([signal, mayWriteLate, leftoversKilled], ['SIGTERM', true, true]);
});

test("P-332: a command does not start while its master's heartbeat is overdue", async (t) => {
  const bench = await startPool(t);
  bench.pool.permitRunning(0);
  const result = bench.run(['touch', `${bench.directory}/started`]);
  await waitUntil(() => existsSync(bench.logPath), 'the host has the assignment');
  bench.pool.killAll();
  assert.notEqual((await result).startError, null);
  assert.equal(existsSync(`${bench.directory}/started`), false);
});
