/** The k-means examples with three members on two clients, undisturbed and with a member killed. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { commandOf, expectedOutput, LANGUAGES, MEMBERS, type Language } from '../support/kmeans.ts';
import { inLongForm } from '../support/long.ts';
import { run } from './processes.ts';
import { waitFor, type Rig } from './rig.ts';

const PATIENCE_MS = 600_000;

type Trial = readonly [language: Language, victim?: number];

const TRIALS: readonly Trial[] = [
  ...LANGUAGES.map((language): Trial => [language]),
  ['TypeScript', 0],
  ['Python', 1],
  ...inLongForm<Trial>(['TypeScript', 1], ['Python', 0]),
];

/** Each victim is on client a, so that the survivors are on different clients. */
const runTrial = async (rig: Rig, project: string, [language, victim]: Trial): Promise<string> => {
  const [a, b] = rig.clients;
  const name = `${language}-${victim ?? 'undisturbed'}`;
  const gate = join(a.local, name);
  mkdirSync(gate);
  const death = victim === undefined ? undefined : { rank: victim, gate, isNoticedFirst: true };
  const members = await Promise.all(
    [a, a, b].map((client, rank) =>
      client.start([
        ...['sh', '-c', 'mkdir -p "$0" && cd "$0" && exec "$@"', join(client.directory, name)],
        // As mpirun does on each host.
        ...['env', `OMPI_COMM_WORLD_RANK=${rank}`, `OMPI_COMM_WORLD_SIZE=${MEMBERS}`],
        ...['PMIX_NAMESPACE=7', ...commandOf(project, language, death)],
      ]),
    ),
  );
  await waitFor(() => members.every(({ isOver }) => isOver()), name, PATIENCE_MS);
  const ends = await Promise.all(members.map(({ ended }) => ended));
  assert.deepEqual(
    {
      name,
      statuses: ends.map(({ status }) => status),
      stdout: ends.map(({ stdout }) => stdout).join(''),
      stderr: ends.map(({ stderr }) => stderr).join(''),
    },
    {
      name,
      statuses: ends.map((_, rank) => (rank === victim ? null : 0)),
      stdout: expectedOutput(
        readFileSync(join(project, 'points.txt'), 'utf8'),
        MEMBERS,
        death && { rank: death.rank, host: a.name },
      ),
      stderr: '',
    },
  );
  return name;
};

/** `installed` is the project that `commandOf` describes. Resolves to the names of the trials. */
export const runKmeans = async (rig: Rig, place: string, installed: string): Promise<string[]> => {
  // A guest kernel does not see the host's temporary directory.
  const project = join(place, 'project');
  mkdirSync(project);
  run('mount', '--bind', installed, project);
  if (!rig.isSlow) return Promise.all(TRIALS.map((trial) => runTrial(rig, project, trial)));
  const names: string[] = [];
  for (const trial of TRIALS) names.push(await runTrial(rig, project, trial));
  return names;
};
