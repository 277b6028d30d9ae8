/**
 * A program that uses the library in one of three ways during a file server outage.
 *
 *   node program.js runMaster|iterate|group COMMAND
 *
 * It runs COMMAND for each item or round, with an argument that identifies that item or round.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { join, openHost, runMaster, type Cluster } from 'flockstep';

const ROUNDS = 4;
const [mode, command = ''] = process.argv.slice(2);

const runJob = async (): Promise<number> => {
  const options = { command: [command, '{}'], workers: 2 };
  const ports = await openHost({ input: 'inputs', output: 'out', create: true }, options);
  const { exitCode, error } = await runMaster(options, ports);
  if (error !== null) console.error(error.message);
  return exitCode;
};

const computeRound = async (cluster: Cluster, round: number): Promise<number> => {
  await promisify(execFile)(command, [`${round}-${cluster.rank}`]);
  assert.deepEqual(await cluster.exchange(round), [round, round]);
  return round + 1;
};

const runMember = async (): Promise<number> => {
  const cluster = await join({ dir: 'dir', output: 'out', create: true, size: 2 });
  if (mode === 'iterate')
    await cluster.iterate(0, (round) => computeRound(cluster, round), {
      until: (round) => round === ROUNDS,
    });
  // Nothing is caught here, so a single failed collective ends the program.
  else for (let round = 0; round < ROUNDS; round += 1) await computeRound(cluster, round);
  return (await cluster.leave()).exitCode;
};

process.exitCode = await (mode === 'runMaster' ? runJob() : runMember());
