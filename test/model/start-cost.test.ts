/**
 * Counts the file server operations caused by many masters starting at once. This covers row 37 of
 * test/fault/field-reports.md: job arrays that start simultaneously can overload a shared file
 * system.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MasterPorts } from '../../src/base/ports/master.ts';
import { runMaster } from '../../src/runner/master/master.ts';
import { simulate } from '../../src/testing/sim/index.ts';
import { defaults, outcomeOf } from './cluster.ts';
import { counting, noCounts, type Counts } from './counting.ts';
import { isLong } from '../support/long.ts';

const HOSTS = 4;
/**
 * Use fewer masters by default, because 64 take half a minute of CPU time and give the same result.
 */
const [FEW, MANY] = isLong ? [16, 64] : [8, 24];

interface Start {
  /** Each master's operation counts, up to the end of its first lock proof. */
  readonly counts: readonly Counts[];
  readonly elapsedMs: number;
}

const startTogether = (size: number): Promise<Start> =>
  simulate({ seed: 37, clients: HOSTS }, async (world) => {
    world.files.put('input/only', Buffer.from('the only item'));
    let elapsedMs = 0;
    const all = Array.from({ length: size }, noCounts);
    await Promise.all(
      all.map(async (counts, rank) => {
        let isOn = true;
        const command = (): { durationMs: number } => ({ durationMs: 5 });
        const master = world.createMaster({ client: rank % HOSTS, workers: 1, command });
        const exit = await master.run((ports: MasterPorts) =>
          runMaster(
            { ...defaults, size, rank, workers: 1, feedback: false, joinTimeoutMs: 60_000 },
            { ...ports, directory: counting(ports.directory, counts, () => isOn) },
            {
              drain: new AbortController().signal,
              now: new AbortController().signal,
              onEvent: ({ kind }) => {
                if (kind !== 'qualified') return;
                isOn = false;
                elapsedMs = Math.max(elapsedMs, ports.clock.now());
              },
            },
          ),
        );
        assert.equal(outcomeOf(exit).exitCode, 0);
      }),
    );
    return { counts: all, elapsedMs };
  });

const most = (counts: readonly Counts[], kind: keyof Counts): number =>
  Math.max(...counts.map((each) => each[kind]));

test('row 37: file operations per master grow at most linearly with the number of masters starting at once', async (context) => {
  const [few, many] = [await startTogether(FEW), await startTogether(MANY)];
  for (const { counts, elapsedMs } of [few, many]) {
    const figures = ['changes', 'registerWrites', 'registerReads', 'looks'] as const;
    const text = figures.map((kind) => `${kind} ${most(counts, kind)}`).join(', ');
    context.diagnostic(`${counts.length} masters in ${elapsedMs} ms, at most: ${text}`);
  }
  // The number of files that a master creates, links, locks and writes must not depend on the
  // number of masters.
  assert.ok(most(many.counts, 'changes') <= most(few.counts, 'changes') + 2);
  assert.ok(most(many.counts, 'registerWrites') <= most(few.counts, 'registerWrites') + 8);
  // Root reads every master's register (state file) on each poll. If the peers did too, the load on
  // the server would be quadratic.
  for (const kind of ['registerReads', 'looks'] as const) {
    const [before, after] = [most(few.counts, kind), most(many.counts, kind)];
    const about = `${kind} grew from ${before} to ${after} for ${MANY / FEW} times the masters`;
    assert.ok(after <= 1.3 * (MANY / FEW) * before, about);
  }
});
