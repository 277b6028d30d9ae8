/**
 * A program that joins a job and processes two items at a time, in the same way as the `command`
 * script in jobs.ts. It appends each item that flockstep confirms as done to the file `told`.
 */
import { spawnSync } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { join as joinPath } from 'node:path';
import { messageOf } from '../../../src/base/errors/errors.ts';
import { join } from 'flockstep';

const directory = process.env['FLOCKSTEP_TEST_LOSSES'] ?? '.';
const isResumed = process.argv.includes('--member-ttl');

const refused = (error: unknown): never => {
  console.error(messageOf(error));
  return process.exit(1);
};

const cluster = await join({
  dir: joinPath(directory, 'out/.flockstep'),
  output: 'out',
  input: 'in',
  create: true,
  size: 1,
  rank: 0,
  workers: 2,
  maxAttempts: 9,
  // A resumed run has other arguments.
  compareCode: false,
  renewIntervalMs: 0,
  memberTtlMs: isResumed ? 2_000 : 20_000,
}).catch(refused);

const work = async (): Promise<void> => {
  for await (const item of cluster) {
    const { stdout, status } = spawnSync('sh', ['command', item.path, item.out, 'one']);
    const outcome = status === 0 ? await item.complete({ stdout }) : await item.fail('it failed');
    if (outcome === 'published') appendFileSync(joinPath(directory, 'told'), `${item.name}\n`);
  }
};
await Promise.all([work(), work()]);
const { exitCode } = await cluster.ended;
console.log(JSON.stringify({ exitCode }));
process.exitCode = exitCode;
