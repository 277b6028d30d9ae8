/**
 * A watchdog process that kills a master's fuzzers and crash reruns if the master dies or freezes,
 * before another master takes over their directories. Usage: `node watchdog-child.js TIMEOUT_MS
 * KILL_MS`.
 *
 * Each line of standard input lists all the pids to watch; a negative pid is a process group. They
 * get TERM if the input ends or no line arrives for TIMEOUT_MS, which may be Infinity, and KILL
 * after a further KILL_MS.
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

// Ignore these signals: a batch system sends them to every process of the job, and the watchdog
// must outlive the master.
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
