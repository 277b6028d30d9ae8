/**
 * Measures the cost of a Python script on its first run, and on a rerun in which all its calls are
 * already done.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { IdlePart } from './idle.ts';
import { measureProgram, TIME } from './large.ts';
import type { Build } from './product.ts';
import { packageVariables } from './python.ts';
import { inScratch } from './scratch.ts';

const scriptOf = (calls: number): string => `
import flockstep

def double(number):
    return 2 * number

with flockstep.Executor("out", workers=2) as pool:
    total = sum(pool.map(double, range(${calls})))
with open("totals", "a") as totals:
    print(total, file=totals)
`;

export const benchResume = async (
  { short }: { readonly short: boolean },
  build?: Build,
): Promise<IdlePart> => {
  if (!existsSync(TIME) || spawnSync('python3', ['-c', 'import cloudpickle']).status !== 0)
    return { rows: [], skipped: [`resuming, which needs ${TIME} and cloudpickle`] };
  const calls = short ? 100 : 100_000;
  return inScratch(async (cwd) => {
    writeFileSync(join(cwd, 'sweep.py'), scriptOf(calls));
    const variables = Object.entries(packageVariables(cwd, build)).map((pair) => pair.join('='));
    const rows: IdlePart['rows'][number][] = [];
    for (const name of [`first run of ${calls} calls`, 'second run']) {
      const cost = await measureProgram(cwd, name, ['env', ...variables, 'python3', 'sweep.py']);
      rows.push(
        { name, value: cost.processorSeconds, unit: 'CPU s' },
        { name: 'peak memory', value: cost.megabytes, unit: 'MB' },
      );
    }
    assert.equal(readFileSync(join(cwd, 'totals'), 'utf8'), `${calls * (calls - 1)}\n`.repeat(2));
    return { rows, skipped: [] };
  });
};
