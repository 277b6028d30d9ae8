/**
 * Checks that each condition of the lock proof is necessary (P-41, P-47 and P-39). Each condition
 * has a scenario whose outcome depends on it, and a mutant (deliberate bug) that disables the
 * condition by wrapping the proof's I/O. The mutant must change the outcome.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DirectoryAnchor, LockDescriptor } from '../../src/base/ports/locks.ts';
import { layout } from '../../src/base/records/layout.ts';
import { NonceFiles } from '../../src/coordinator/proof/nonce-files.ts';
import type { ProofInput } from '../../src/coordinator/proof/prove.ts';
import { runGeneration, type Faults, type MasterPlan } from '../unit/support/proof-world.ts';
import { overriding } from '../support/overriding.ts';

type Mutant = (input: ProofInput) => ProofInput;

interface Case {
  readonly condition: string;
  readonly masters: readonly MasterPlan[];
  readonly generation?: bigint;
  /** The expected error on master 0, which is empty if the lock is verified. */
  readonly error: RegExp;
  readonly mutant: Mutant;
}

const CLIENTS = ['a', 'b', 'c'];

const all = (faults: Faults): MasterPlan[] => CLIENTS.map((client) => ({ client, faults }));

/**
 * Makes the client of this rank grant itself the lock on file 1, even if another client holds it.
 */
const grantingFile1 = (rank: number): MasterPlan[] =>
  CLIENTS.map((client, each) => ({
    client,
    faults: each === rank ? { grantsLocally: '.1.lock' } : {},
  }));

const withOpenLock =
  (open: (anchor: DirectoryAnchor, name: string) => Promise<LockDescriptor>): Mutant =>
  (input) => ({
    ...input,
    locks: {
      ...input.locks,
      anchor: async (path) => {
        const anchor = await input.locks.anchor(path);
        return { ...anchor, openLock: (name) => open(anchor, name) };
      },
    },
  });

/** Each holder locks the next file, which undoes one step of the rotation of holders. */
const holdingNextFile = withOpenLock((anchor, name) => {
  const files = CLIENTS.map((_, file) => layout.clusterLock(1, file));
  return anchor.openLock(files[(files.indexOf(name) + 1) % files.length] ?? name);
});

const CASES: readonly Case[] = [
  {
    condition: 'a client that holds one lock must be able to take another',
    masters: all({ oneLockEach: true }),
    error: /refuses a client that has/,
    mutant: (input) => ({
      ...input,
      locks: {
        ...input.locks,
        open: async (path, options) => ({
          ...(await input.locks.open(path, options)),
          tryExclusive: async () => ({ kind: 'acquired' }),
        }),
      },
    }),
  },
  {
    // Master 1 creates file 1.
    condition: 'no master is the holder of the lock file that it created',
    masters: grantingFile1(1),
    error: /^master 1 excluded failed: got the lock/,
    mutant: holdingNextFile,
  },
  {
    // Master 2 holds file 1 in generation 0, and master 0 holds it in generation 1.
    condition: 'each lock file has a different holder in the next generation',
    masters: grantingFile1(2),
    generation: 1n,
    error: /^master 2 excluded failed: got the lock/,
    mutant: holdingNextFile,
  },
  {
    condition: 'every file is read before any is locked',
    masters: all({ mandatory: true }),
    error: /^$/,
    mutant: withOpenLock(async (anchor, name) => {
      const lock = await anchor.openLock(name);
      return { ...lock, tryExclusive: () => lock.read().then(() => lock.tryExclusive()) };
    }),
  },
  {
    // The nonce is the random value that a holder writes for the next holder to read. These stale
    // caches expire during the lock attempts, so a nonce written too early would not reveal them.
    condition: 'the holder writes its random value just before unlocking',
    masters: all({ staleReopen: 1_500, staleListing: 1_500, lockTakesMs: 1_000 }),
    error: /data was not current/,
    mutant: (input) => {
      const files = new NonceFiles(input, input.epoch);
      let nonce = '';
      return {
        ...input,
        nonceFiles: overriding(files, { write: async () => nonce }),
        exchange: async (phase, payload) => {
          if (phase === 'held') nonce = await files.write();
          return input.exchange(phase, payload);
        },
      };
    },
  },
  {
    // Master 1 dies after it has reported its lock as held, before master 0 tries that lock.
    condition: 'a lock counts as granted twice only if its first holder is still alive',
    masters: [
      { client: 'a' },
      {
        client: 'b',
        faults: { losesLocks: true },
        overrides: (input) => ({
          ...input,
          exchange: async (phase, payload) => {
            if (phase !== 'attested') return input.exchange(phase, payload);
            await input.clock.sleep(60_000);
            return { ok: false, error: 'dead' };
          },
        }),
      },
    ],
    error: /^timed out waiting for masters \[1\]$/,
    mutant: (input) => ({
      ...input,
      exchange: async (phase, payload) =>
        phase === 'attested' ? { ok: false, error: 'skipped' } : input.exchange(phase, payload),
    }),
  },
];

for (const { condition, masters, generation = 0n, error, mutant } of CASES)
  test(`the lock proof misjudges a simulated file system if it omits this rule: ${condition}`, async () => {
    const errorWith = async (change: Mutant): Promise<string> => {
      const changed = masters.map((plan) => ({
        ...plan,
        overrides: (input: ProofInput) => change(plan.overrides?.(input) ?? input),
      }));
      const [result] = (await runGeneration({ masters: changed, generation })).results;
      assert(result !== undefined);
      return result.error;
    };
    assert.match(await errorWith((input) => input), error);
    assert.doesNotMatch(await errorWith(mutant), error);
  });
