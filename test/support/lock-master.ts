/**
 * A process that starts its own lock process (the child that makes lock calls), so that a test can
 * kill it or watch it exit.
 *
 *   node lock-master.js ROOT MODE
 *
 * The test makes attempts to lock b.lock hang. The modes are:
 * - hold: acquires a.lock and waits forever
 * - stuck: acquires a.lock, then tries b.lock and waits
 * - exit: tries b.lock, then calls process.exit
 * - close: tries b.lock, then closes its `LockProcess` and lets the event loop drain
 * - idle: opens and closes a.lock, and lets the event loop drain
 *
 * Prints `ready PID`, with the PID of the lock process, once the setup is complete.
 */
import { LockProcess } from '../../src/host/fs/locks/lock-process.ts';

const [root = '', mode = ''] = process.argv.slice(2);
const locks = new LockProcess({ root, callTimeoutMs: 600_000 });
const a = await locks.open('a.lock', { create: true });
if (mode !== 'idle') {
  const b = await locks.open('b.lock', { create: true });
  if (mode === 'hold' || mode === 'stuck') {
    const outcome = await a.tryExclusive();
    if (outcome.kind !== 'acquired') throw new Error(`a.lock is ${outcome.kind}`);
  }
  if (mode !== 'hold') {
    void b.tryExclusive().catch(() => {});
    await new Promise((wake) => setTimeout(wake, 200));
  }
}
process.stdout.write(`ready ${locks.pids.join(' ')}\n`);
if (mode === 'hold') setInterval(() => {}, 1000);
if (mode === 'exit') process.exit(7);
if (mode === 'close') locks.close();
if (mode === 'idle') await a.close();
