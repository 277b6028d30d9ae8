/** Runs `gc` as a process of a simulated world, where it can be paused and killed at any file call. */
import { basename } from 'node:path';
import type { CollectionBudget } from '../../src/host/fs/collect.ts';
import { collectGarbage, type CollectionOptions } from '../../src/jobs/gc/collection.ts';
import type { CollectionPorts } from '../../src/jobs/gc/plan.ts';
import { readJobLedger } from '../../src/jobs/reader/open.ts';
import { shardOf } from '../../src/runner/ledger/rules/ledger.ts';
import { isFlockstepError } from '../../src/base/errors/errors.ts';
import type { Collection } from '../../src/base/records/generated/collection.ts';
import { layout } from '../../src/base/records/layout.ts';
import { parseStageName } from '../../src/base/records/output-layout.ts';
import {
  OUTPUT_ROOT,
  SHARED_ROOT,
  type MasterExit,
  type SimulatedDirectory,
  type SimulatedMaster,
  type SimulatedWorld,
} from '../../src/testing/sim/index.ts';

export interface StartedGc {
  readonly process: SimulatedMaster;
  /** If `gc` refuses to run, it throws a FlockstepError that carries the exit status. */
  readonly exit: Promise<MasterExit<Collection>>;
  /**
   * The staging directories that `gc` started to remove while their attempt could still commit.
   * Must stay empty.
   */
  readonly unfenced: readonly string[];
}

/**
 * Whether `path` is the staging directory of an attempt that can still commit, according to the
 * files now on the server.
 */
const mayCommit = async (
  { files }: SimulatedWorld,
  ports: CollectionPorts,
  path: string,
): Promise<boolean> => {
  const stage = parseStageName(basename(path));
  if (stage === null) return false;
  const directory = {
    readFresh: (name: string) => files.pristine(`${SHARED_ROOT}/${name}`),
    listFresh: (name: string) => files.pristineNames(`${SHARED_ROOT}/${name}`),
    hostPath: (name: string) => name,
  } as unknown as CollectionPorts['directory'];
  const epoch = directory.listFresh('epochs')?.find((name) => name.startsWith(stage.owner));
  if (epoch === undefined || directory.readFresh(layout.job(epoch), Infinity) === null)
    return false;
  const clock = { ...ports.clock, now: () => 0 };
  const { states } = await readJobLedger({ ...ports, directory, clock }, epoch);
  const state = states[shardOf(stage.item, states.length)]?.items.get(stage.item);
  if (state === undefined || stage.token > state.grants) return true;
  return stage.token === state.grants && /^(leased|committing)$/.test(state.phase);
};

/** Removes one name per call, as the real removal does. */
const removeTree = async (
  files: SimulatedDirectory,
  path: string,
  budget: CollectionBudget,
): Promise<void> => {
  try {
    if (!budget.take()) return;
    const names = files.listFresh(path);
    for (const name of names ?? []) await removeTree(files, `${path}/${name}`, budget);
    if (!budget.take()) return;
    if (names === null) await files.remove(path);
    else if (!(await files.removeDirectory(path)))
      return void budget.failures.push({ path, text: 'ENOTEMPTY' });
    budget.removed += 1;
  } catch (error) {
    if (!isFlockstepError(error)) throw error;
    budget.failures.push({ path, text: error.message });
  }
};

/** Starts `gc --yes` with an explicit output directory. `wishes` overrides these options. */
export const startGc = (
  world: SimulatedWorld,
  plan: {
    readonly client: number;
    /** The process name, which a fault plan's kill rule can match with `process`. */
    readonly name?: string;
    readonly wishes?: Partial<CollectionOptions>;
    /** Wraps or replaces the I/O interfaces (ports) that `gc` receives. */
    readonly around?: (ports: CollectionPorts) => CollectionPorts;
  },
): StartedGc => {
  const { client, name = `gc-${world.masters.length}` } = plan;
  const process = world.createMaster({ client, name });
  const files = process.directoryAt('');
  const root = files.hostPath('');
  const unfenced: string[] = [];
  const ports: CollectionPorts = {
    ...process.ports,
    isMissing: () => false,
    isStopped: () => false,
    clockLeadMs: () => null,
    output: process.directoryAt(OUTPUT_ROOT),
    removeTree: async (path, budget) => {
      if (await mayCommit(world, ports, path)) unfenced.push(path);
      await removeTree(files, path.slice(root.length), budget);
    },
  };
  const wishes = { isDry: false, retire: false, unfinished: false, ...plan.wishes };
  const exit = process.run(() => collectGarbage(plan.around?.(ports) ?? ports, wishes));
  return { process, exit, unfenced };
};
