/**
 * Tests that five planted bugs, each reachable through many paths, are reported as exactly five
 * bugs. Uses real AFL++, clang and ASan.
 */
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { test } from 'node:test';
import { isLong } from '../../support/long.ts';
import { masterOf, waitUntil } from '../cli-helpers.ts';
import { EXECUTE, lineOf, makeCampaign, skip, SOURCE } from '../findings-helpers.ts';
import type { Campaign, ListedBug } from '../findings-helpers.ts';

const PATHS = isLong ? 50 : 5;
const SEEDS = 5;
const ASAN = 'afl-clang-fast -fsanitize=address';
/**
 * Maps the input letter that triggers each bug to its crash type, its function and ASan's name for
 * the error.
 */
const PLANTED = {
  H: ['heap-buffer-overflow', 'overflow', 'heap-buffer-overflow'],
  U: ['heap-use-after-free', 'use_after_free', 'heap-use-after-free'],
  N: ['SIGSEGV', 'null_dereference', 'SEGV'],
  A: ['SIGABRT', 'check', 'ABRT'],
  B: ['SIGABRT', 'check', 'ABRT'],
} as const;
type Letter = keyof typeof PLANTED;
const LETTERS = Object.keys(PLANTED) as Letter[];

const explore = (output: string, masters: number): string =>
  `explore --input in --output ${output} --coverage ./target --masters ${masters} --workers 1 --hang-timeout 60`;

/** Every seed leads to all bugs, so each master finds each of them. */
const plant = (job: Campaign): void => {
  const paths = Array.from({ length: PATHS }, (_, at) => at.toString(2).padStart(6, '0'));
  for (let seed = 0; seed < SEEDS; seed++) {
    const own = paths.filter((_, at) => at % SEEDS === seed);
    job.seed(
      `${seed}`,
      LETTERS.flatMap((letter) => own.map((path) => `before-!${letter}${path}-after`)),
    );
  }
};

const letterOf = ({ input }: ListedBug): Letter =>
  /!(.)/.exec(readFileSync(input, 'latin1'))?.[1] as Letter;

/** Sorted by letter, so that the lists of two campaigns can be compared. */
const sorted = (bugs: readonly ListedBug[]): ListedBug[] =>
  bugs.toSorted((a, b) => LETTERS.indexOf(letterOf(a)) - LETTERS.indexOf(letterOf(b)));

const assertPlaces = (bugs: readonly ListedBug[], letters: Letter[], source = SOURCE): void =>
  assert.deepEqual(
    bugs.map(({ state, type, frames: [top] }) => {
      return [state, type, top?.function, basename(top?.file ?? ''), top?.line];
    }),
    letters.map((letter) => {
      const [type, name] = PLANTED[letter];
      return ['open', type, name, 'five-bugs.c', lineOf(letter, source)];
    }),
  );

/** Asserts that the campaign found exactly the five planted bugs, and returns their IDs. */
const assertFive = async (job: Campaign, output: string): Promise<string[]> => {
  const bugs = sorted((await job.findings(output)).bugs);
  assertPlaces(bugs, LETTERS);
  assert.deepEqual(
    bugs.map(({ kept }) => kept),
    LETTERS.map(() => PATHS),
  );
  return bugs.map(({ id }) => id);
};

/**
 * Asserts that the command reproduces the bug. The line number comes from ASan's own report, so the
 * check is independent of flockstep's symbolizer.
 */
const assertReproduced = (job: Campaign, command: string | null, letter: Letter): void => {
  const { status, stderr } = job.reproduce(command);
  assert.notEqual(status, 0, stderr);
  assert.match(stderr, new RegExp(`ERROR: AddressSanitizer: ${PLANTED[letter][2]} `));
  const first = /^ +#\d+ .* in (\w+) \S*five-bugs\.c:(\d+)/m.exec(stderr);
  assert.deepEqual(first?.slice(1), [PLANTED[letter][1], `${lineOf(letter)}`], stderr);
};

test(
  'explore groups the crashes from five planted bugs into exactly five bugs',
  { skip },
  async (t) => {
    const job = makeCampaign(t);
    job.compile('target', ASAN);
    plant(job);
    await job.call(0, explore('one', 1), EXECUTE);
    const ids = await assertFive(job, 'one');

    await t.test(
      'three masters find all five planted bugs even if the root master is killed',
      async () => {
        writeFileSync(job.path('marks'), '');
        writeFileSync(job.path('hold'), '');
        const run = job.start(explore('killed', 3), ['--member-ttl', '10', ...EXECUTE]);
        await waitUntil(() => job.executions().length >= 3, 'an execution that waits');
        process.kill(masterOf(run.child, 0) ?? NaN, 'SIGKILL');
        rmSync(job.path('hold'));
        assert.match((await run.ended).stderr, /master 0.*SIGKILL/);
        assert.deepEqual(await assertFive(job, 'killed'), ids);
        await job.call(0, 'verify killed');
        // A master killed while creating a pipe leaves the pipe's directory behind.
        const left = readdirSync(job.path('tmp')).find((name) =>
          name.startsWith('flockstep-pipes-'),
        );
        if (left !== undefined) rmSync(job.path(`tmp/${left}`), { recursive: true });
      },
    );

    await t.test('each command printed by findings reproduces its bug', async () => {
      for (const [at, letter] of LETTERS.entries()) {
        const { stdout } = await job.call(0, `findings one ${ids[at]?.slice(0, 8)}`);
        assert.match(stdout, new RegExp(`ERROR: AddressSanitizer: ${PLANTED[letter][2]} `));
        assertReproduced(job, /^reproduce: +(.*)/m.exec(stdout)?.[1] ?? null, letter);
      }
    });

    await t.test(
      'minimizing an input preserves its bug, even if a shorter input triggers a different one',
      async () => {
        // B is the hardest case: a shorter input triggers bug A, which differs from it only by line
        // number.
        for (const letter of isLong ? LETTERS : (['B'] as const)) {
          const at = LETTERS.indexOf(letter);
          const [bug] = (await job.findings(`killed ${ids[at]} --minimize --max-seconds 600`)).bugs;
          assert.equal(bug?.input, job.path(`killed/bugs/${ids[at]}/minimized`));
          assert.equal(bug.bytes, letter === 'A' ? 1 : 8);
          assertReproduced(job, bug.command, letter);
        }
        assert.deepEqual(readdirSync(job.path('tmp')), []);
        await job.call(0, 'verify killed');
      },
    );

    await t.test(
      'after a rebuild that fixes one bug and shifts line numbers, only that bug is marked as fixed',
      async () => {
        rmSync(job.path('in'), { recursive: true });
        mkdirSync(job.path('in'));
        job.seed(
          'few',
          LETTERS.flatMap((letter) => [`!${letter}000000`, `!${letter}000001`]),
        );
        await job.call(0, explore('few', 1), EXECUTE);
        const mended = `\n\n${SOURCE.replace('block[4 + ', 'block[3 + ')}`;
        job.compile('target', ASAN, mended);
        await job.call(1, explore('few', 1), EXECUTE);
        const { bugs } = await job.findings('few');
        assert.deepEqual([bugs.length, bugs.at(-1)?.id, bugs.at(-1)?.state], [5, ids[0], 'fixed']);
        const open = sorted(bugs.slice(0, -1));
        assertPlaces(open, LETTERS.slice(1), mended);
        assert.deepEqual(
          open.map(({ id }) => id),
          ids.slice(1),
        );
      },
    );
  },
);
