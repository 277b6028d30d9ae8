/**
 * A script that runs between two runs of a job. It corrupts a ledger transaction that a snapshot
 * already covers, and saves a copy of the original. The next run compacts the ledger, and must not
 * remove the corrupt transaction.
 */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { fsyncDirectory } from '../../../src/host/fs/durable.ts';
import { segmentStart, snapshotNumber } from '../../../src/base/records/segment.ts';

const COPY = 'out/copy-of-damaged';

interface Copy {
  readonly path: string;
  readonly text: string;
}

/** Restores the transaction from the copy, if there is one. Returns the problems found. */
export const repair = async (
  directory: string,
  verify: () => Promise<{ readonly stdout: string; readonly stderr: string }>,
): Promise<string[]> => {
  if (!existsSync(join(directory, COPY))) return [];
  const { path, text } = JSON.parse(readFileSync(join(directory, COPY), 'utf8')) as Copy;
  if (!existsSync(join(directory, path))) return ['a damaged transaction was retired'];
  const { stdout, stderr } = await verify();
  const isReported = `${stdout}${stderr}`.includes(path.split('/').slice(-2).join('/'));
  writeFileSync(join(directory, path), text);
  rmSync(join(directory, COPY));
  return isReported ? [] : ['verify does not report a damaged transaction'];
};

const damage = async (): Promise<void> => {
  const [epoch = ''] = readdirSync('out/.flockstep/epochs');
  const shard = `out/.flockstep/epochs/${epoch}/ledger/0`;
  const names = readdirSync(shard);
  const covered = Math.max(...names.map(snapshotNumber));
  const paths = names
    .filter((name) => segmentStart(name) > 0 && segmentStart(name) <= covered)
    .flatMap((name) => readdirSync(`${shard}/${name}`).map((leaf) => `${shard}/${name}/${leaf}`));
  const path = paths.at(-1);
  if (path === undefined) throw new Error(`no snapshot covers a transaction: ${names.join()}`);
  const copy: Copy = { path, text: readFileSync(path, 'utf8') };
  writeFileSync(COPY, JSON.stringify(copy), { flush: true });
  await fsyncDirectory('out');
  writeFileSync(path, 'garbled\n', { flush: true });
};

if (process.argv[1] === fileURLToPath(import.meta.url)) await damage();
