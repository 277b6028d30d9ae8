/** Tests the library as users load it: imported by package name into their own process. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import type * as Library from '../../../src/index.ts';
import { makeFixture } from '../cli-helpers.ts';

test("runMaster runs in the caller's process, installs no signal handlers and returns its outcome", async (t) => {
  // Import by package name, to exercise the `exports` map in package.json.
  const name: string = 'flockstep';
  const { openHost, runMaster, silentLog } = (await import(name)) as typeof Library;
  const fixture = makeFixture(t, 4);
  const handlers = process.listenerCount('SIGTERM') + process.listenerCount('SIGINT');
  const options: Library.MasterOptions = {
    run: 'library',
    size: 1,
    rank: 0,
    epoch: null,
    workers: 1,
    command: [fixture.quick, '{}'],
    feedback: false,
    timeoutMs: 60_000,
    maxAttempts: 1,
    acceptExit: [],
    shards: 2,
    joinTimeoutMs: 60_000,
    memberTtlMs: 60_000,
    clusterTimeoutMs: 30_000,
    shutdownGraceMs: 30_000,
    renewIntervalMs: 60_000,
    renewJitter: 0.1,
  };
  const ports = await openHost(
    {
      dir: join(fixture.path, 'coordination'),
      output: fixture.output,
      input: fixture.input,
      create: true,
      maxItemBytes: 1024,
      probeTimeoutMs: 60_000,
      log: silentLog,
    },
    options,
  );
  const kinds: string[] = [];
  const never = new AbortController().signal;
  const outcome = await runMaster(options, ports, {
    drain: never,
    now: never,
    onEvent: ({ kind }) => kinds.push(kind),
  });
  assert.deepEqual([outcome.exitCode, outcome.error], [0, null]);
  assert.deepEqual([outcome.summary?.items, outcome.summary?.done], [4, 4]);
  assert.deepEqual(
    kinds.filter((kind) => kind !== 'progress' && kind !== 'waiting'),
    ['joined', 'qualified', 'imported', 'quiescent'],
  );
  assert.equal(process.listenerCount('SIGTERM') + process.listenerCount('SIGINT'), handlers);
});
