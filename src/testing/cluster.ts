/**
 * Runs a whole cluster in one process. Its members have the same API as those of `join`. The
 * masters run either in memory and in virtual time (see src/testing/sim), or over a real directory.
 *
 * In memory, the clock jumps ahead whenever all masters are waiting, so a member TTL of 30 s
 * elapses instantly. A run is deterministic for a given seed, unless the test waits for real I/O,
 * during which virtual time keeps advancing. In a real directory, members cannot be killed or
 * paused, because they share this process.
 */
import { FlockstepError, refuseUsage } from '../base/errors/errors.ts';
import { simulate, type SimulatedMaster, type SimulatedWorld } from './sim/index.ts';
import {
  type ClusterOptions,
  type TestMember,
  type TestCluster,
  masterOptionsForRank,
  type MemberHost,
  enterCluster,
  addMember,
  type Deliver,
} from './members.ts';
import { deferred } from '../base/async/queues.ts';
import { handledElsewhere } from '../base/errors/expected-failures.ts';
import type { Procedures } from '../library/client/procedures.ts';
import { DeadlockWatch } from './deadlocks.ts';

/**
 * Wraps `deliver` so that the messages between a member and its agent stay in order. The
 * simulation's scheduler would otherwise shuffle them as simultaneous events.
 */
const inOrder = (deliver: Deliver): Deliver => {
  const actions: (() => void)[] = [];
  return (action) => {
    actions.push(action);
    deliver(() => actions.shift()?.());
  };
};

/**
 * Returns the clock, files and message delivery of a member that runs as the simulated process
 * `master`. `onKilled` is called if that process is killed.
 */
const simulatedHost = (
  world: SimulatedWorld,
  master: SimulatedMaster,
  onKilled: () => void,
): MemberHost => ({
  clock: master.ports.clock,
  files: {
    read: async (path) => {
      const bytes = master.files.read(path);
      if (bytes === null) throw new FlockstepError('E_STORE', `${path}: no such file`);
      return bytes;
    },
    write: async (path, bytes) => master.files.write(path, bytes),
  },
  writeFile: (path, bytes) => master.files.write(path, bytes),
  toAgent: inOrder((action) => master.soon('line of the client', action)),
  toMember: inOrder(
    (action) =>
      void world.scheduler.schedule(world.scheduler.driver, 0, 'line of an agent', action),
  ),
  ports: async (pool) => ({ ...master.ports, workers: () => pool }),
  run: async (program) => {
    const exit = await master.run(program);
    if (exit.kind === 'returned') return exit.value;
    if (exit.kind === 'threw') throw exit.error;
    // A killed master never returns. Its member is notified of the kill through the channel.
    onKilled();
    return new Promise(() => {});
  },
});

const startInMemory = async (options: ClusterOptions): Promise<TestCluster> => {
  const { masters, clients = 1, seed = 'testing', faults = {}, memberOf = () => ({}) } = options;
  const closeRequested = deferred();
  const started = deferred<TestCluster>();
  const running = simulate({ seed, clients, faults }, async (world) => {
    for (const [name, content] of Object.entries(options.inputs ?? {}))
      world.files.put(`input/${name}`, Buffer.from(content));
    const watch = new DeadlockWatch(world, masterOptionsForRank(options, 0));
    const channels: { end(why: string): void }[] = [];
    // A test may kill all members, and add new ones that resume their work.
    let mayRestart = false;
    const start = async (rank: number): Promise<TestMember> => {
      const kind = world.files.pristineNames('input')?.length === 0 ? 'none' : 'directory';
      const master = world.createMaster({ client: rank % clients, inputs: { kind } });
      const onKilled = (): void => {
        mayRestart = options.join === true;
        channel.end('killed');
      };
      const host = { ...simulatedHost(world, master, onKilled), watcher: watch.watch(rank) };
      const { channel, entered } = enterCluster(
        host,
        masterOptionsForRank(options, rank),
        memberOf(rank),
      );
      channels.push(channel);
      return Object.assign(await entered, {
        kill: () => {
          master.kill();
          onKilled();
        },
        pause: (durationMs: number) => master.pause(durationMs),
      });
    };
    const members = await Promise.all(Array.from({ length: masters }, (_, rank) => start(rank)));
    let isOver = false;
    const additions: Promise<unknown>[] = [];
    started.resolve({
      members,
      add: () => {
        const adding = addMember(options, members, start);
        additions.push(adding.catch(handledElsewhere));
        return adding;
      },
      world,
      get now() {
        return world.now;
      },
      sleep: (ms) => (isOver ? Promise.resolve() : world.sleep(ms)),
      close: async () => {
        closeRequested.resolve();
        await running;
      },
    });
    const endChannels = (why: string): void => channels.forEach((channel) => channel.end(why));
    // Close the channels explicitly, because the simulation ends before it delivers the last
    // agent's exit.
    const ended = allEnded(members, additions).then(() =>
      mayRestart
        ? closeRequested.promise
        : endChannels(
            'the test cluster shut down when its last member ended, and accepts no more calls',
          ),
    );
    const deadlock = await Promise.race([closeRequested.promise, ended, watch.found()]);
    isOver = true;
    if (deadlock !== undefined) endChannels(deadlock);
  });
  // If the simulation fails during startup, this promise rejects. If it fails later, `close` does.
  return Promise.race([started.promise, running.then(() => started.promise)]);
};

/**
 * Waits for all members to end, including those that are added meanwhile. Their errors are ignored
 * here, because each member reports its own.
 */
const allEnded = async (
  members: readonly TestMember[],
  additions: Promise<unknown>[],
): Promise<void> => {
  for (let count = 0; count < members.length; count += 1) {
    await members[count]?.ended.catch(handledElsewhere);
    // A member that is still joining is not in the list yet.
    while (count === members.length - 1 && additions.length > 0) await additions.shift();
  }
};

/**
 * Starts a cluster inside this process, and resolves once all its members have joined. They have
 * the interface of `join`. By default they use files in memory and virtual time, so a test can kill
 * or pause them and need not wait for a timeout. Always close the cluster.
 *
 * In memory, operations that can never complete reject with an error that says who waits for what.
 *
 * @example
 * ```ts
 * const cluster = await startCluster({ masters: 3 });
 * try {
 *   await Promise.all(cluster.members.map((member) => member.barrier()));
 * } finally {
 *   await cluster.close();
 * }
 * ```
 */
export const startCluster = async <P extends Procedures = Procedures>(
  options: ClusterOptions<P>,
): Promise<TestCluster<P>> => {
  if (!Number.isSafeInteger(options.masters) || options.masters < 1)
    refuseUsage('a cluster requires at least one master');
  if (options.directory === undefined) return startInMemory(options);
  const { startInDirectory } = await import('./directory.ts');
  return startInDirectory(options, options.directory);
};
