/**
 * Runs a random mpi4py program and a program that writes a shared file. Each of two clients has one
 * master with two ranks.
 */
import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { inDirectory, MPI, programNamed } from '../process/mpi-helpers.ts';
import { LONG_TIMEOUTS } from '../support/kmeans.ts';
import { waitFor, type Client, type Ended, type Rig, type RigSpec } from './rig.ts';

const TIMEOUT_MS = 600_000;
const PROGRAM = ['-n', '4', programNamed('random_program.py'), '1', '1'];
const WRITER = ['-n', '4', programNamed('files.py'), 'interleaved', 'shared_pointer', 'rotated'];

const endsOf = async (
  clients: readonly Client[],
  place: string,
  commandOf: (client: Client) => string[],
): Promise<Ended[]> => {
  const start = [...inDirectory(place), ...LONG_TIMEOUTS];
  const masters = await Promise.all(
    clients.map((client) => client.start([...start, ...commandOf(client)])),
  );
  await waitFor(() => masters.every(({ isOver }) => isOver()), 'the masters', TIMEOUT_MS);
  return Promise.all(masters.map(({ ended }) => ended));
};

const masterOn = (client: Client): string[] => [
  ...MPI,
  '--masters',
  '2',
  '--dir',
  join(client.directory, 'mpi'),
];

/** Each rank reads the whole file back, and fails if a byte is missing. */
const writeOneFile = async (rig: Rig, place: string): Promise<void> => {
  const ends = await endsOf(rig.clients, place, (client) => [
    'env',
    '-C',
    client.directory,
    ...masterOn(client),
    ...WRITER,
  ]);
  assert.deepEqual(
    ends.map(({ status }) => status),
    [0, 0],
    ends.map(({ stderr }) => stderr).join(''),
  );
  assert.match(ends.map(({ stdout }) => stdout).join(''), /^self: \d+ bytes$/m);
};

/** Runs both programs. `directory` must be visible to all clients. */
export const runMpi = async (rig: Rig, { expected }: RigSpec, directory: string): Promise<void> => {
  const place = join(directory, 'mpi');
  mkdirSync(place);
  const ends = await endsOf(rig.clients, place, (client) => [...masterOn(client), ...PROGRAM]);
  const statuses = ends.map(({ status }) => status);
  const stdout = ends.map((end) => end.stdout).join('');
  const stderr = ends.map((end) => end.stderr).join('');
  if (expected.kind === 'refused') {
    assert.deepEqual([statuses, stdout], [[expected.status, expected.status], ''], stderr);
    return assert.match(stderr, /lock/);
  }
  const [alone] = await endsOf([rig.clients[0]], place, () => [...MPI, ...PROGRAM]);
  assert.match(alone?.stdout ?? '', /^seed 1 rank 3: /m);
  assert.deepEqual([statuses, stdout, stderr], [[0, 0], alone?.stdout, '']);
  await writeOneFile(rig, place);
};
