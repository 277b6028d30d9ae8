/**
 * Runs the manual's k-means examples with three members on two file system clients, both
 * undisturbed and with members killed.
 */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  commandOf,
  expectedOutput,
  MEMBERS,
  withoutRepeats,
  type Language,
} from '../support/kmeans.ts';
import { inLongForm } from '../support/long.ts';
import { run } from './processes.ts';
import { waitFor, type Client, type Ended, type Rig } from './rig.ts';

const TIMEOUT_MS = 600_000;

const ALL = [0, 1, 2];

type Trial = readonly [language: Language, victims: readonly number[]];

const TRIALS: readonly Trial[] = [
  ['TypeScript', [0]],
  ['Python', ALL],
  ...inLongForm<Trial>(['Python', [1]], ['TypeScript', ALL]),
  ...inLongForm<Trial>(['TypeScript', []], ['Python', []], ['TypeScript', [1]], ['Python', [0]]),
];

/** Starts one member on each of the clients, as mpirun does on its hosts. */
const launch = async (clients: Client[], name: string, command: string[]): Promise<Ended[]> => {
  const { length } = clients;
  const members = await Promise.all(
    clients.map((client, rank) =>
      client.start([
        ...['sh', '-c', 'mkdir -p "$0" && cd "$0" && exec "$@"', join(client.directory, name)],
        ...['env', `OMPI_COMM_WORLD_RANK=${rank}`, `OMPI_COMM_WORLD_SIZE=${length}`],
        ...[`PMIX_NAMESPACE=${length}`, ...command],
      ]),
    ),
  );
  await waitFor(() => members.every(({ isOver }) => isOver()), name, TIMEOUT_MS);
  return Promise.all(members.map(({ ended }) => ended));
};

/**
 * Runs one trial. If only one member is killed, it is on client a, so that the two survivors are on
 * different clients.
 */
const runTrial = async (rig: Rig, project: string, [language, ranks]: Trial): Promise<string> => {
  const [a, b] = rig.clients;
  const name = `${language}-${ranks.join('') || 'undisturbed'}`;
  const gate = join(a.local, name);
  mkdirSync(gate);
  const death = ranks.length === 0 ? undefined : { ranks, gate, isNoticedFirst: true };
  const ends = await launch([a, a, b], name, commandOf(project, language, death));
  if (ranks === ALL) ends.push(...(await launch([b, a], name, commandOf(project, language))));
  const points = readFileSync(join(project, 'points.txt'), 'utf8');
  const resumed = 'flockstep: the computation resumes from the stored state of round 3\n';
  assert.deepEqual(
    {
      name,
      statuses: ends.map(({ status }) => status),
      stdout: withoutRepeats(ends.map(({ stdout }) => stdout).join('')),
      stderr: ends.map(({ stderr }) => stderr).join(''),
    },
    {
      name,
      statuses: ends.map((_, rank) => (ranks.includes(rank) ? null : 0)),
      stdout: expectedOutput(points, MEMBERS, ranks.length === 0 ? MEMBERS : 2),
      stderr: ranks === ALL ? resumed : '',
    },
  );
  return name;
};

/**
 * Runs all trials, and resolves to their names. `installed` is a directory with the examples and
 * the installed packages, as required by `commandOf` in support/kmeans.ts.
 */
export const runKmeans = async (rig: Rig, place: string, installed: string): Promise<string[]> => {
  // Bind-mount the project, because a client that runs in a guest kernel cannot see the host's
  // temporary directory.
  const project = join(place, 'project');
  mkdirSync(project);
  run('mount', '--bind', installed, project);
  if (!rig.isSlow) return Promise.all(TRIALS.map((trial) => runTrial(rig, project, trial)));
  const names: string[] = [];
  for (const trial of TRIALS) names.push(await runTrial(rig, project, trial));
  return names;
};
