/** Puts flockstep's locks and other tools through the same situations, for bench/locks.ts. */
import { output, sleep, type Rig } from '../rig.ts';
import { Contender, type Action, type Contest, type Tool } from './contenders.ts';

const TOOLS: readonly Tool[] = [
  ...(['Lock', 'withLock', 'flockstep-lock', 'flock'] as const),
  ...(['proper-lockfile', 'FileLock', 'SoftFileLock', 'SoftReadWriteLock'] as const),
];
const EXCLUSION_MS = 5_000;
const TAKEOVER_MS = 120_000;

type Start = (client: 0 | 1, action: Action) => Promise<Contender>;
type Situation = (start: Start, rig: Pick<Rig, 'clients'>, tool: Tool) => Promise<string>;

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

const killedHolder: Situation = async (start, { clients }) => {
  const holder = await start(0, 'hold');
  await holder.reach('acquired');
  const waiter = await start(1, 'hold');
  if ((await secondsToAcquire(waiter, (ms) => ms > EXCLUSION_MS)) !== null)
    return 'two holders before the kill';
  await output(clients[0], ['bash', '-c', `kill -9 ${holder.read('acquired')}`]);
  const seconds = await secondsToAcquire(waiter, (ms) => ms > TAKEOVER_MS);
  if (seconds === null) return `still locked after ${TAKEOVER_MS / 1000} s`;
  await waiter.stop();
  return `taken over after ${seconds} s`;
};

const busyHolder: Situation = async (start) => {
  const holder = await start(0, 'compute');
  await holder.reach('acquired');
  const waiter = await start(1, 'hold');
  const seconds = await secondsToAcquire(waiter, () => holder.read('computed') !== null);
  if (seconds === null) await waiter.reach('acquired');
  await waiter.stop();
  if (seconds !== null) return `two holders after ${seconds} s`;
  await holder.stop();
  return 'held throughout';
};

const acquisitionTime: Situation = async (start, _, tool) => {
  if (tool === 'flock' || tool === 'flockstep-lock') return 'one acquisition per run';
  const timed = await start(1, 'time');
  await timed.stop();
  return `${timed.read('lock-ms')?.toPrecision(3)} ms`;
};

/** Counts the requests of a run that creates the lock, and of one after a run on the other client. */
const nfsRequests: Situation = async (start, { clients: [client] }) => {
  const sent = async (): Promise<number> =>
    Number(await output(client, ['awk', '/^rpc/ { print $2 }', '/proc/net/rpc/nfs']));
  const count = async (): Promise<number> => {
    const before = await sent();
    await (await start(0, 'once')).stop();
    return (await sent()) - before;
  };
  await (await start(0, 'idle')).stop();
  const first = await count();
  await (await start(1, 'once')).stop();
  return `${await count()}, or ${first} in the first run`;
};

const SITUATIONS = { nfsRequests, killedHolder, busyHolder, acquisitionTime };

/** The trials that take long and mostly wait run at the same time. */
const mostlyWaits = (situation: string, tool: Tool): boolean =>
  situation === 'busyHolder' || (situation === 'killedHolder' && /^(Soft|proper)/.test(tool));

/** Prints a line for each situation and tool. `only` selects situations and tools by name. */
export const compareLocks = async (
  rig: Pick<Rig, 'clients'>,
  lock: Contest['lock'],
  only: readonly string[] = [],
): Promise<void> => {
  const select = <T extends string>(all: readonly T[], fallback = all): readonly T[] =>
    all.some((name) => only.includes(name)) ? all.filter((name) => only.includes(name)) : fallback;
  const tools = select<Tool>([...TOOLS, 'flockstep'], TOOLS);
  for (const situation of select(Object.keys(SITUATIONS) as (keyof typeof SITUATIONS)[])) {
    const observe = async (tool: Tool): Promise<void> => {
      const contest = { name: `${situation}-${tool}`, lock };
      const started: Contender[] = [];
      const start: Start = async (client, action) => {
        const contender = await Contender.start(contest, rig.clients[client], tool, action);
        started.push(contender);
        return contender;
      };
      try {
        console.log(`${situation}, ${tool}: ${await SITUATIONS[situation](start, rig, tool)}`);
      } finally {
        for (const { running } of started) if (!running.isOver()) await running.kill();
      }
    };
    for (const tool of tools) if (!mostlyWaits(situation, tool)) await observe(tool);
    await Promise.all(tools.filter((tool) => mostlyWaits(situation, tool)).map(observe));
  }
};
