/** Prints what a master asks of its workers, under the topic `commands`. */
import type { WorkerPool } from '../../../src/base/ports/workers.ts';
import { overriding } from '../overriding.ts';
import type { Session } from './session.ts';

export const watchWorkers = (
  session: Session,
  host: string,
  pool: WorkerPool,
  nameOf: (item: string) => string,
): WorkerPool => {
  const note = (text: string): void => session.note('commands', host, text);
  let permittedUntilMs = Number.POSITIVE_INFINITY;
  let hasExpired = false;
  let isClosed = false;
  // Real workers enforce a permit in a process of their own, which the simulation does not have.
  session.stepListeners.push(() => {
    if (hasExpired || isClosed || session.world.now <= permittedUntilMs) return;
    hasExpired = true;
    note('permit expires: no command of this host may run');
  });
  return overriding(pool, {
    assign: (worker, assignment) => {
      note(`starts the command for ${nameOf(assignment.item)}, token ${assignment.token}`);
      pool.assign(worker, assignment);
    },
    kill: (lease) => {
      note(`terminates the command for ${nameOf(lease.item)}, token ${lease.token}`);
      pool.kill?.(lease);
    },
    killAll: () => {
      note('terminates its commands');
      pool.killAll();
    },
    shutdown: (options) => {
      isClosed = true;
      return pool.shutdown(options);
    },
    permitRunning: (forMs) => {
      permittedUntilMs = session.world.now + forMs;
      if (forMs <= 0 || !hasExpired) return;
      hasExpired = false;
      note('gives a new permit: commands may run again');
    },
  });
};
