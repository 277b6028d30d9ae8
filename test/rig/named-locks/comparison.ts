/** Puts flockstep, proper-lockfile and filelock through the same situations, for bench/locks.ts. */
import { sleep, type Rig } from '../rig.ts';
import { Contender, type Action, type Contest, type Tool } from './contenders.ts';

const TOOLS: readonly Tool[] = ['flockstep', 'proper-lockfile', 'FileLock', 'SoftFileLock'];
const EXCLUSION_MS = 5_000;
const TAKEOVER_MS = 60_000;

type Start = (client: 0 | 1, action: Action) => Promise<Contender>;

/** The seconds until the waiter has the lock, or null if `isOver` comes first. */
const secondsToAcquire = async (
  waiter: Contender,
  isOver: (elapsedMs: number) => boolean,
): Promise<string | null> => {
  const startMs = performance.now();
  for (;;) {
    if (waiter.running.isOver()) throw new Error((await waiter.running.ended).stderr);
    const hasAcquired = waiter.read('acquired') !== null;
    const elapsedMs = performance.now() - startMs;
    if (isOver(elapsedMs)) return null;
    if (hasAcquired) return (elapsedMs / 1000).toFixed(1);
    await sleep(20);
  }
};

const killedHolder = async (start: Start): Promise<string> => {
  const holder = await start(0, 'hold');
  await holder.reach('acquired');
  const waiter = await start(1, 'hold');
  if ((await secondsToAcquire(waiter, (ms) => ms > EXCLUSION_MS)) !== null)
    return 'two holders before the kill';
  await holder.running.kill();
  const seconds = await secondsToAcquire(waiter, (ms) => ms > TAKEOVER_MS);
  return seconds === null ? 'still locked after a minute' : `taken over after ${seconds} s`;
};

const computingHolder = async (start: Start): Promise<string> => {
  const holder = await start(0, 'compute');
  await holder.reach('acquired');
  const waiter = await start(1, 'hold');
  const seconds = await secondsToAcquire(waiter, () => holder.read('computed') !== null);
  if (seconds !== null) return `two holders after ${seconds} s`;
  await waiter.reach('acquired');
  await holder.stop();
  return 'held throughout';
};

/**
 * Measures the time to acquire a free lock. With flockstep, the idle program is the root master, so
 * every request travels to the other client.
 */
const acquisitionTime = async (start: Start): Promise<string> => {
  await start(0, 'idle');
  const timed = await start(1, 'time');
  await timed.stop();
  const journalMs = timed.read('journal-ms');
  const journal = journalMs === null ? '' : ` (a journal call: ${journalMs.toPrecision(3)} ms)`;
  return `${timed.read('lock-ms')?.toPrecision(3)} ms${journal}`;
};

const SITUATIONS = { acquisitionTime, killedHolder, computingHolder };

/** Prints a line for each situation and tool. */
export const compareLocks = async (
  clients: Rig['clients'],
  lock: Contest['lock'],
): Promise<void> => {
  for (const [situation, observe] of Object.entries(SITUATIONS))
    for (const tool of TOOLS) {
      const contest = { name: `${situation}-${tool}`, lock };
      const started: Contender[] = [];
      const start: Start = async (client, action) => {
        const contender = await Contender.start(contest, clients[client], tool, action);
        started.push(contender);
        return contender;
      };
      try {
        console.log(`${situation}, ${tool}: ${await observe(start)}`);
      } finally {
        for (const { running } of started) if (!running.isOver()) await running.kill();
      }
    }
};
