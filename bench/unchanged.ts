/** Measures the cost of rerunning a large job that has nothing to do, or only one new item. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { LARGE_JOB_LINE, makeLargeJob } from './large-job.ts';
import { measureProgram, TIME } from './large.ts';
import { environment, THIS_BUILD, type Build } from './product.ts';
import { inScratch } from './scratch.ts';

export interface UnchangedPart {
  readonly items: number;
  readonly rows: readonly {
    readonly name: string;
    readonly processorSeconds: number;
    readonly megabytes: number;
    /**
     * The total size of the files that the run created or changed, and that still exist afterwards.
     */
    readonly writtenKilobytes: number;
  }[];
  readonly skipped: readonly string[];
}

const RUNS = [
  { name: 'first unchanged run', adds: '' },
  { name: 'second unchanged run', adds: '' },
  { name: 'run with one new item', adds: 'a\n' },
  { name: 'immediate rerun with another new item', adds: 'b\n' },
];

const bytesSince = (directory: string, sinceMs: number): number =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((path) => statSync(join(directory, path)))
    .filter((status) => status.isFile() && status.mtimeMs >= sinceMs)
    .reduce((sum, { size }) => sum + size, 0);

export const benchUnchanged = async (
  { short }: { readonly short: boolean },
  build: Build = THIS_BUILD,
): Promise<UnchangedPart> => {
  const items = short ? 300 : 100_000;
  if (!existsSync(TIME))
    return { items, rows: [], skipped: [`unchanged runs, because ${TIME} is missing`] };
  return inScratch(async (cwd) => {
    const output = await makeLargeJob(cwd, { items, build });
    const rows: UnchangedPart['rows'][number][] = [];
    for (const { name, adds } of RUNS) {
      appendFileSync(join(cwd, 'list'), adds);
      const beganMs = Date.now();
      const cost = await measureProgram(cwd, name, [...build.command, ...LARGE_JOB_LINE]);
      rows.push({ ...cost, writtenKilobytes: bytesSince(output, beganMs) / 1000 });
    }
    const [program, ...words] = [...build.command, 'status', output, '--json'];
    const status = execFileSync(program, words, { env: environment(), encoding: 'utf8' });
    assert.match(status, new RegExp(`"done":${items + 2}\\b`));
    return { items, rows, skipped: [] };
  });
};
