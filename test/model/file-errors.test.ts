/**
 * Makes one host's file operations fail temporarily or permanently, for each kind of file, on root
 * and on a peer. The master must survive a temporary failure. After a permanent one, only that
 * master exits, reporting the errno, and the others complete the job.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate, type ErrorRule, type FileOperation } from '../../src/testing/sim/index.ts';
import { startMasters } from './cluster.ts';
import { putInputs, outcomesOf } from '../support/simulated.ts';
import { isLong } from '../support/long.ts';

const ITEMS = 60;
const MASTERS = 3;
const EPOCH = 'e'.repeat(64);
const TTL_MS = 4_000;
const FROM_MS = 1_500;
/** The duration of a temporary failure. Masters retry for longer than this. */
const PASSING_MS = 2_000;

const WRITES: readonly FileOperation[] = [
  'write',
  'sync',
  'link',
  'sync-name',
  'verify',
  'make-directory',
  'remove',
  'rename',
];
const READS: readonly FileOperation[] = ['read', 'list'];

interface Kind {
  readonly name: string;
  readonly path: string;
  readonly operations: readonly FileOperation[];
  /** True if a master can work without these files. */
  readonly isDispensable?: true;
  readonly isMomentary?: true;
  /** True if only root writes these files. */
  readonly isOfRoot?: true;
}

const KINDS: readonly Kind[] = [
  { name: 'its register', path: 'registers/', operations: ['register-write'] },
  { name: 'registers of others', path: 'registers/', operations: READS },
  { name: 'the ledger', path: `epochs/${EPOCH}/ledger/`, operations: WRITES },
  { name: 'reads of the ledger', path: `epochs/${EPOCH}/ledger/`, operations: READS },
  { name: 'results', path: 'results/', operations: [...WRITES, ...READS] },
  { name: 'contents', path: 'files/', operations: [...WRITES, ...READS] },
  { name: 'stages', path: '.flockstep-stage/', operations: [...WRITES, ...READS] },
  {
    name: 'evidence',
    path: `epochs/${EPOCH}/evidence`,
    operations: WRITES,
    isDispensable: true,
    isOfRoot: true,
  },
  { name: 'views', path: 'views', operations: [...WRITES, ...READS], isDispensable: true },
  // Tested only with temporary failures. A permanent one would stop all masters, because no view
  // with this master could pass its proof.
  {
    name: 'the lock file',
    path: `epochs/${EPOCH}/cluster`,
    operations: [...WRITES, ...READS],
    isMomentary: true,
    isOfRoot: true,
  },
  { name: 'everything', path: '', operations: [...WRITES, ...READS, 'register-write'] },
];

const ERRNOS = [
  'EIO',
  'ESTALE',
  'EROFS',
  'ENOTCONN',
  'EAGAIN',
  'EINTR',
  'ETIMEDOUT',
  'EACCES',
] as const;

const rulesOf = (
  { path, operations }: Kind,
  about: Pick<ErrorRule, 'errno' | 'client' | 'effect' | 'untilMs'>,
): ErrorRule[] =>
  operations.map((operation) => ({
    operation,
    path,
    fromMs: FROM_MS,
    probability: 1,
    budget: Infinity,
    ...about,
  }));

/** Runs three masters, one of which leaves partway through to cause a view change. */
const run = (errors: readonly ErrorRule[], seed: string) =>
  simulate({ seed, clients: MASTERS, faults: { errors } }, async (world) => {
    putInputs(world, ITEMS);
    const masters = startMasters(world, MASTERS, {
      command: (input) => ({
        durationMs: 250,
        stdout: `got ${Buffer.from(input).toString('utf8')}`,
        files: { left: `of ${Buffer.from(input).toString('utf8')}` },
      }),
      options: {
        epoch: EPOCH,
        memberTtlMs: TTL_MS,
        renewIntervalMs: 60_000,
        feedback: false,
        // Take frequent snapshots, so that ledger compaction also runs during the failure.
        snapshotEvery: 4,
      },
    });
    await world.sleep(FROM_MS + 200);
    masters[2]?.leave.abort();
    const outcomes = await outcomesOf(masters);
    const results = world.files.paths().filter((path) => path.startsWith('output/results/'));
    const texts = results
      .filter((path) => path.endsWith('.json'))
      .map((path) => Buffer.from(world.files.pristine(path) ?? '').toString('utf8'))
      .map((text) => (JSON.parse(text) as { stdout: { text: string } }).stdout.text);
    return { outcomes, texts, struck: world.faults.counts() };
  });

const assertPublished = (texts: readonly string[], about: string): void => {
  const expected = Array.from({ length: ITEMS }, (_, index) => `got item ${index}`);
  assert.deepEqual(texts.toSorted(), expected.toSorted(), about);
};

/**
 * Pairs of indexes into `ERRNOS`. Without FLOCKSTEP_TEST_LONG=1, each kind of file is tested with
 * only one pair, chosen in rotation. The index also determines the client and the `effect` in the
 * loop below, and each pair covers both values of each.
 */
const PAIRS_OF_TURNS = [
  [0, 3],
  [1, 2],
  [4, 7],
  [5, 6],
];

for (const [index, kind] of KINDS.entries())
  test(`no master exits when its file operations fail briefly, regardless of the errno (affected: ${kind.name})`, async () => {
    for (const [turn, errno] of ERRNOS.entries()) {
      if (!isLong && !PAIRS_OF_TURNS[index % PAIRS_OF_TURNS.length]?.includes(turn)) continue;
      const client = kind.isOfRoot === true ? 0 : (index + turn) % 2;
      // With `after`, the operation takes effect but reports failure.
      const effect = turn % 4 < 2 ? 'before' : 'after';
      const about = `${errno} ${effect} on client ${client}`;
      const untilMs = FROM_MS + PASSING_MS;
      const errors = rulesOf(kind, { errno, client, effect, untilMs });
      const { outcomes, texts, struck } = await run(errors, `${kind.name} ${errno}`);
      assert.ok((struck[errno] ?? 0) > 0, `${about}: nothing was struck`);
      for (const { exitCode, error } of outcomes.slice(0, 2))
        assert.equal(exitCode, 0, `${about}: ${error?.message}`);
      assertPublished(texts, about);
    }
  });

for (const [index, kind] of KINDS.filter(({ isMomentary }) => isMomentary !== true).entries())
  for (const client of isLong ? [0, 1] : [kind.isOfRoot === true ? 0 : index % 2])
    test(`the other masters complete the job when file operations fail permanently on ${client === 0 ? 'root' : 'a peer'} (affected: ${kind.name})`, async () => {
      const errors = rulesOf(kind, { errno: 'EIO', client, effect: 'before' });
      const { outcomes, texts } = await run(errors, `${kind.name} ${client}`);
      const [struck, other] = client === 0 ? outcomes : [outcomes[1], outcomes[0]];
      assert.equal(other?.exitCode, 0, other?.error?.message);
      assertPublished(texts, kind.name);
      if (kind.isDispensable === true && struck?.exitCode === 0) return;
      assert.deepEqual([struck?.exitCode, struck?.error?.code], [69, 'E_STORE']);
      assert.match(struck?.error?.message ?? '', /EIO.*; retried for [23](\.\d)? s/);
    });
