/**
 * Runs a job with the single item `files-1` up to its commit, and then leaves its two output files
 * in states that earlier releases could produce. One exists only in the staging directory, and the
 * other has a name in `files/` but its data is not synced. Everything else is durable.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fsyncDirectory } from '../../../src/host/fs/durable.ts';
import { outputLayout } from '../../../src/base/records/output-layout.ts';
import { sha256 } from '../fs.ts';

const storedAt = (content: string): string => join('out', outputLayout.file(sha256(content)));

const syncNames = async (directory: string): Promise<void> => {
  await fsyncDirectory(directory);
  for (const entry of readdirSync(directory, { withFileTypes: true }))
    if (entry.isDirectory()) await syncNames(join(directory, entry.name));
};

mkdirSync('out');
writeFileSync('out/results', 'prevents the publication');
const { status, stderr } = spawnSync(process.execPath, process.argv.slice(2));
if (status !== 69) throw new Error(`the run ended with ${status}: ${String(stderr)}`);
rmSync('out/results');

const [staged, unsynced] = ['text-of-files-1\n', 'silent-of-files-1\n'];
for (const content of [staged, unsynced]) rmSync(storedAt(content));
writeFileSync(storedAt(unsynced), unsynced);
await syncNames('.');
