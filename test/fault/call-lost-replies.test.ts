/**
 * Tests remote calls on a file system that loses server replies: a system call takes effect but
 * reports failure, as when a retransmitted request finds the result of the original.
 *
 * Whichever system call is affected, no procedure may run twice, no slot may stay occupied, and
 * every remote call must be answered.
 *
 * A session is one complete run of a caller and a callee. By default there are three sessions, each
 * of which fails a different third of the system calls of each kind, so that together they cover
 * them all. With FLOCKSTEP_TEST_LONG=1, each combination of system call and errno gets its own
 * session.
 */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CallJob, type Role } from '../support/call-job.ts';
import { shimForSuite, shimMissing } from './shim.ts';
import { isLong } from '../support/long.ts';

const AT_ONCE = 3;
/** The timeout of one test with FLOCKSTEP_TEST_LONG=1. */
const LONG_MS = 1_800_000;
const LIMIT = { timeout: LONG_MS };
const ANSWERS = 16;
/** The default number of sessions for each entry of `PLACES`. */
const PERIOD = 3;
/**
 * After this many consecutive sessions without an injected fault, assume that all system calls have
 * been covered.
 */
const MISSES_MAX = 6;

/**
 * In each list, the first errno results from a retransmission. The others come from a mount that
 * gives up.
 */
const ERRNOS: Readonly<Record<string, readonly string[]>> = {
  link: ['EEXIST', 'EIO', 'ESTALE', 'ETIMEDOUT'],
  mkdir: ['EEXIST', 'EIO', 'ESTALE', 'ETIMEDOUT'],
  create: ['EEXIST'],
  unlink: ['ENOENT'],
  rename: ['ENOENT', 'EIO', 'ESTALE', 'ETIMEDOUT'],
};

/**
 * Where to inject faults. Each entry has a process role, the path of its files, and the minimum
 * number of system calls of each kind that it makes there. Publishing a remote call or an answer
 * takes exactly one `link`. The number of other links, and which process creates the directories,
 * depend on timing.
 */
const PLACES: readonly (readonly [Role, string, Readonly<Record<string, number>>])[] = [
  ['replier', '/shared/', { link: ANSWERS, mkdir: 3, create: 20, unlink: 20, rename: 1 }],
  ['requester', '/shared/', { link: ANSWERS, mkdir: 2, create: 20, unlink: 20 }],
  ['requester', '/outbox', { link: 1, mkdir: 1, create: 2, unlink: 1, rename: 1 }],
];

describe(
  'RPC calls when file system replies are lost',
  { skip: shimMissing, concurrency: AT_ONCE },
  () => {
    const shim = shimForSuite();

    /**
     * Runs a session under these fault rules, and returns the name of each system call that was
     * affected.
     */
    const strike = async (who: Role, rules: readonly string[]): Promise<string[]> => {
      const job = await CallJob.run(shim, { rules: (role) => (role === who ? rules : []) });
      assert.deepEqual([job.deaths.length, job.replied], [0, ANSWERS]);
      return job.lost.map((line) => line.split(' ')[0] ?? '');
    };

    const longForm = async (who: Role, rule: (time: number) => string): Promise<number> => {
      let struck = 0;
      // Tolerate a few misses: the fault is not injected into a call that fails anyway, for example
      // because the name exists.
      for (let time = 1, missed = 0; missed < MISSES_MAX; time += 1) {
        const { length: count } = await strike(who, [rule(time)]);
        struck += count;
        missed = count === 0 ? missed + 1 : 0;
      }
      return struck;
    };

    const assertStruck = (count: number, atLeast: number, call: string): void =>
      assert(count >= atLeast, `${call}: ${count} calls were struck`);

    for (const [who, path, counts] of PLACES) {
      const kinds = Object.entries(counts);
      if (!isLong)
        it(`${who}: RPC calls complete when ${Object.keys(counts).join(', ')} under ${path} succeed but report failure`, async () => {
          const struck: string[] = [];
          for (let first = 1; first <= PERIOD; first += 1) {
            const rules = kinds.map(
              ([call]) => `${call} lost ${ERRNOS[call]?.[0]} ${first}+${PERIOD} ${path}`,
            );
            struck.push(...(await strike(who, rules)));
          }
          for (const [call, atLeast] of kinds)
            assertStruck(struck.filter((each) => each === call).length, atLeast, call);
        });
      else
        for (const [call, atLeast] of kinds)
          for (const errno of ERRNOS[call] ?? [])
            it(
              `${who}: RPC calls complete when ${call} under ${path} succeeds but reports ${errno}`,
              LIMIT,
              async () => {
                const rule = (time: number): string => `${call} lost ${errno} ${time} ${path}`;
                assertStruck(await longForm(who, rule), atLeast, call);
              },
            );
    }

    for (const who of ['replier', 'requester'] as const)
      it(`${who}: RPC calls complete when every link, unlink and mkdir succeeds but reports failure`, async () => {
        const rules = ['link lost EEXIST * /shared/', 'unlink lost ENOENT * /shared/'];
        const struck = await strike(who, [...rules, 'mkdir lost EEXIST * /shared/']);
        assert(struck.length > 40);
      });
  },
);
