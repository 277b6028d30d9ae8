/**
 * Runs the slot-table conformance tests (the rows described in slot-conformance.md) against child
 * processes, on a real directory.
 */
import { describe, it } from 'node:test';
import { shimForSuite, shimMissing } from '../fault/shim.ts';
import { ProcessWorld } from './process-world.ts';
import { ProcessRequesterWorld } from './requester-world-processes.ts';
import { rows as requesterRows } from './rows/requester.ts';
import { replierRows } from './rows/index.ts';
import { skipUnlessLong } from '../support/long.ts';

/** Rows run concurrently, because they mostly wait for disk syncs and process startup. */
const AT_ONCE = 3;

/** Rows that make the callee's file operations fail. */
const OVER_BROKEN_FILES: ReadonlySet<string> = new Set(['FIL-NOSPACE']);

/**
 * The rows that run without FLOCKSTEP_TEST_LONG=1: those that depend on real files, a real kill or
 * the wall clock, and one ordinary row from each other group. folder.test.ts runs all rows over a
 * simulated directory.
 */
const SHORT: ReadonlySet<string> = new Set([
  'ENV-AUTH',
  'EID-RESTART',
  'CSS-ATOMIC',
  'SEQ-NEXT',
  'WRP-SLOT',
  'RTY-OK',
  'INP-SAME',
  'FLS-WRONG-FILE',
  'LIM-REQ',
  'RSZ-ACK',
  'LSE-CLOCK',
  'DST-SESSION',
  'RST-RETRY',
  'RST-DEAD',
  'RST-CORRUPT',
  'FIL-TORN',
  'FIL-NAMES',
  'FIL-RETURN',
  'FIL-LISTING',
  'FIL-REPLY-LOST',
  'FIL-REPLY-NAME',
  'FIL-NOSPACE',
  'CLI-TIMEOUT',
  'CLI-RESTART',
]);
const skipUnlessTried = (name: string): string | false => !SHORT.has(name) && skipUnlessLong;

describe('RPC server conformance cases', { concurrency: AT_ONCE }, () => {
  const shim = shimMissing === false ? shimForSuite() : null;
  for (const row of replierRows) {
    const isOverBrokenFiles = OVER_BROKEN_FILES.has(row.name);
    const skip =
      skipUnlessTried(row.name) || (row.notAt?.processes ?? (isOverBrokenFiles && shimMissing));
    it(`${row.name} (processes)`, { skip }, async () => {
      const world = await ProcessWorld.make(row.options, isOverBrokenFiles ? shim : null);
      try {
        await row.run(world);
      } finally {
        await world.close();
      }
    });
  }
});

describe('RPC client conformance cases', { concurrency: AT_ONCE }, () => {
  const counts = new Map<string, number>();
  for (const row of requesterRows) {
    const count = (counts.get(row.name) ?? 0) + 1;
    counts.set(row.name, count);
    it(
      `${row.name} (processes)${count === 1 ? '' : ` ${count}`}`,
      { skip: skipUnlessTried(row.name) },
      async () => {
        const world = await ProcessRequesterWorld.make(row.wish);
        try {
          await row.run(world);
          await world.close();
        } finally {
          await world.end();
        }
      },
    );
  }
});
