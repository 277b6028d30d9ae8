/**
 * Runs the shared contract tests for the I/O interfaces (ports) against their real implementations,
 * in a temporary directory.
 */
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RealDirectory } from '../../../src/host/fs/directory.ts';
import { LockProcess } from '../../../src/host/fs/locks/lock-process.ts';
import { FileLocks } from '../../../src/host/fs/locks/locks.ts';
import { RealClock } from '../../../src/host/process/clock.ts';
import { DirectoryWakeup } from '../../../src/host/fs/registers/wakeup.ts';
import type { LockPort } from '../../../src/base/ports/locks.ts';
import { portsContract, type ContractFactory } from '../ports-contract.ts';

const onTemporaryDirectory =
  (options: {
    syncRegisters: boolean;
    watched: boolean;
    locks?: (root: string) => LockPort;
  }): ContractFactory =>
  async (body) => {
    const root = mkdtempSync(join(realpathSync(tmpdir()), 'flockstep-contract-'));
    const wakeups: DirectoryWakeup[] = [];
    const lockPorts: LockPort[] = [];
    try {
      // In a real run, opening the coordination directory creates these two.
      for (const name of ['registers', 'tmp']) mkdirSync(join(root, name));
      const subject = () => {
        const clock = new RealClock();
        const watched = options.watched ? join(root, 'registers') : null;
        const wakeup = new DirectoryWakeup({ clock, watched });
        wakeups.push(wakeup);
        const { syncRegisters } = options;
        const directory = new RealDirectory(root, { syncRegisters });
        const locks = options.locks?.(root) ?? new FileLocks(root);
        lockPorts.push(locks);
        return { directory, locks, clock, wakeup };
      };
      const readHereAlone = !options.syncRegisters;
      await body({ first: subject(), second: subject(), readHereAlone });
    } finally {
      for (const wakeup of wakeups) wakeup.close();
      for (const locks of lockPorts) locks.close?.();
      rmSync(root, { recursive: true, force: true });
    }
  };

portsContract('real', onTemporaryDirectory({ syncRegisters: false, watched: true }));
portsContract('real, synced', onTemporaryDirectory({ syncRegisters: true, watched: false }));
portsContract(
  'real file system, with locks held by a helper process',
  onTemporaryDirectory({
    syncRegisters: false,
    watched: true,
    locks: (root) => new LockProcess({ root, callTimeoutMs: 60_000 }),
  }),
);
