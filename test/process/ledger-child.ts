/**
 * Runs one master's ledger in a separate process, so that tests can kill it.
 *
 *   node ledger-child.js '{"directory","view","members","index","shards","batch","lie","log"}'
 *
 * Each lease and completion that the ledger confirms is appended to the file `log` before the
 * process continues, as "grant ITEM TOKEN" or "done ITEM TOKEN". Exits with status 0 once fresh
 * directory listings show no pending items.
 */
import { appendFileSync } from 'node:fs';
import { RealDirectory } from '../../src/host/fs/directory.ts';
import { FileLocks } from '../../src/host/fs/locks/locks.ts';
import { RealClock } from '../../src/host/process/clock.ts';
import { realRandom } from '../../src/host/process/random.ts';
import type { LockPort } from '../../src/base/ports/locks.ts';
import { silentLog } from '../../src/base/ports/log.ts';
import { Ledger } from '../../src/runner/ledger/ledger.ts';
import { claimSome, someResult } from '../support/ledger-world.ts';

export interface ChildOptions {
  readonly directory: string;
  readonly epoch: string;
  readonly view: number;
  readonly members: readonly string[];
  readonly index: number;
  readonly shards: number;
  readonly batch: number;
  /** If true, use broken locks that are granted to every caller. */
  readonly lie: boolean;
  readonly log: string;
}

/** Locks that always succeed, without touching the file system. */
const lyingLocks: LockPort = {
  open: async () => ({
    identity: { device: '0', inode: '0' },
    tryExclusive: async () => ({ kind: 'acquired' }),
    read: async () => new Uint8Array(),
    close: async () => undefined,
  }),
  anchor: () => Promise.reject(new Error('the ledger does not use this')),
};

export const realLedger = (options: Omit<ChildOptions, 'log' | 'batch'>): Ledger => {
  const { epoch, view, members, index, shards } = options;
  const directory = new RealDirectory(options.directory);
  return new Ledger(
    {
      epoch,
      origin: '0'.repeat(32),
      view,
      members,
      shards,
      incarnation: members[index] ?? '',
      maxAttempts: 1_000_000,
    },
    {
      directory,
      locks: options.lie ? lyingLocks : new FileLocks(options.directory),
      clock: new RealClock(),
      random: realRandom,
      log: silentLog,
    },
  );
};

const live = async (options: ChildOptions): Promise<void> => {
  const ledger = realLedger(options);
  const tell = (kind: string, leases: readonly { item: string; token: number }[]): void =>
    appendFileSync(
      options.log,
      leases.map(({ item, token }) => `${kind} ${item} ${token}\n`).join(''),
    );
  await ledger.recover();
  for (;;) {
    const leases = await claimSome(ledger, options.batch);
    if (leases.length === 0) {
      await ledger.refresh();
      if (ledger.counts().pending === 0) break;
      continue;
    }
    tell('grant', leases);
    await Promise.all(
      leases.map(async (lease) => {
        const moved = await ledger.complete(lease, someResult);
        if (moved.ok) tell('done', [lease]);
      }),
    );
  }
  await ledger.stop();
};

const [argument] = process.argv.slice(2);
if (process.argv[1]?.endsWith('ledger-child.js') === true && argument !== undefined)
  await live(JSON.parse(argument) as ChildOptions);
