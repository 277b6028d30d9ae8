/**
 * Calls over a file system whose replies get lost: a call of the system is done and reports failure, as
 * when a server's answer is lost and the repetition meets what the first one did.
 *
 * Whichever it is, nothing is executed twice, no slot stays taken and every call is answered. The short
 * form strikes every third call of each kind in one session, in three sessions, so that each call is
 * struck; with FLOCKSTEP_TEST_LONG=1 each call has a session of its own, with each way to report it.
 */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CallJob, type Role } from '../support/call-job.ts';
import { shimForSuite, shimMissing } from './shim.ts';
import { isLong } from '../support/long.ts';

const AT_ONCE = 3;
/** Of one test in its long form. */
const LONG_MS = 1_800_000;
const LIMIT = { timeout: LONG_MS };
const ANSWERS = 16;
/** Sessions of the short form for one place. */
const PERIOD = 3;
/** After so many that were not met in a row there are no more of them. */
const MISSES_MAX = 6;

/** The last ones are what a mount that gives up reports; a repetition reports the first one. */
const ERRNOS: Readonly<Record<string, readonly string[]>> = {
  link: ['EEXIST', 'EIO', 'ESTALE', 'ETIMEDOUT'],
  mkdir: ['EEXIST', 'EIO', 'ESTALE', 'ETIMEDOUT'],
  create: ['EEXIST'],
  unlink: ['ENOENT'],
  rename: ['ENOENT', 'EIO', 'ESTALE', 'ETIMEDOUT'],
};

/**
 * Where whose files are, and how many calls of each kind there are at least. Each call and each answer is
 * linked once; how many more links there are, and whose directories, depends on who comes first.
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

    /** Gives the kinds of the calls that were struck. */
    const strike = async (who: Role, rules: readonly string[]): Promise<string[]> => {
      const job = await CallJob.run(shim, { rules: (role) => (role === who ? rules : []) });
      assert.deepEqual([job.deaths.length, job.replied], [0, ANSWERS]);
      return job.lost.map((line) => line.split(' ')[0] ?? '');
    };

    const longForm = async (who: Role, rule: (time: number) => string): Promise<number> => {
      let struck = 0;
      // One that fails anyway (the name is there) has no reply to lose.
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
