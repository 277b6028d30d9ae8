/**
 * Ends the fuzzers and examined programs of a master that has died or is frozen, before another
 * master takes their directories.
 *
 *   node watchdog-child.js TIMEOUT_MS KILL_MS
 *
 * Each line of standard input lists all pids; a negative one is a process group. They get TERM if the
 * input ends or no line comes for TIMEOUT_MS, which may be Infinity, and KILL after KILL_MS more.
 */
import { createInterface } from 'node:readline';
import { signalEach } from '../process/process-tree.ts';

const [timeoutMs = 0, killMs = 0] = process.argv.slice(2).map(Number);
let pids: number[] = [];

const endAll = (): void => {
  const chosen = pids;
  pids = [];
  if (chosen.length === 0) return;
  signalEach(chosen, 'SIGTERM');
  setTimeout(() => signalEach(chosen, 'SIGKILL'), killMs);
};

// A batch system signals every process of the job, and this one must outlive the master.
for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP', 'SIGUSR1', 'SIGUSR2', 'SIGXCPU', 'SIGALRM'])
  process.on(signal, () => undefined);

const timer = timeoutMs === Infinity ? undefined : setTimeout(endAll, timeoutMs);
createInterface({ input: process.stdin })
  .on('line', (line) => {
    pids = (line.match(/-?\d+/g) ?? []).map(Number);
    timer?.refresh();
  })
  .on('close', () => {
    clearTimeout(timer);
    endAll();
  });
