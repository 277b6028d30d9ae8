/**
 * Measures Python function calls per second, compared with Dask and Parsl, using the `python3` in
 * PATH.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { shellWords } from '../src/base/strings/words.ts';
import { ISOLATED_PYTHON } from './items.ts';
import { environment, THIS_BUILD, type Build } from './product.ts';

const pathOf = (name: string): string => fileURLToPath(new URL(`../../${name}`, import.meta.url));

const TOOLS = [
  { name: 'flockstep', needs: 'cloudpickle' },
  { name: 'Dask', needs: 'distributed' },
  { name: 'Parsl', needs: 'parsl' },
];
const WORKERS = 2;
const SLOW_SECONDS = 0.1;

interface Timing {
  readonly version: string;
  readonly startSeconds: number;
  readonly perSecond: number;
}

export interface PythonPart {
  readonly emptyCalls: number;
  readonly slowCalls: number;
  readonly rows: readonly {
    readonly runBy: string;
    readonly emptyPerSecond: number;
    readonly slowPerSecond: number;
    readonly startSeconds: number;
  }[];
  readonly skipped: readonly string[];
}

/** The variables with which Python finds the package, and the package finds the built command. */
export const packageVariables = (
  cwd: string,
  build: Build = THIS_BUILD,
): Record<string, string> => {
  const command = join(cwd, 'command');
  writeFileSync(command, `#!/bin/sh\nexec ${shellWords(build.command)} "$@"\n`, { mode: 0o755 });
  return { FLOCKSTEP: command, PYTHONPATH: `${build.python}:${pathOf('bench')}` };
};

const time = (tool: string, calls: number, seconds: number): Timing => {
  const cwd = mkdtempSync(join(tmpdir(), 'flockstep-bench-'));
  try {
    const env = { ...environment(), ...packageVariables(cwd) };
    const words = [pathOf('bench/python_calls.py'), tool.toLowerCase(), WORKERS, calls, seconds];
    const printed = execFileSync('unshare', [...ISOLATED_PYTHON, ...words.map(String)], {
      cwd,
      env,
      stdio: 'pipe',
    });
    return JSON.parse(printed.toString()) as Timing;
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
};

const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1] ?? NaN;

export const benchPython = ({ short }: { readonly short: boolean }): PythonPart => {
  const [rounds, emptyCalls, slowCalls] = short ? [1, 200, 10] : [3, 10_000, 1_000];
  const tools = TOOLS.filter(
    ({ needs }) => spawnSync('unshare', [...ISOLATED_PYTHON, '-c', `import ${needs}`]).status === 0,
  );
  const runs = tools.map(({ name }) => ({ name, empty: [] as Timing[] }));
  // Alternate between the tools, so that changes in the machine's load affect them equally.
  for (let round = 0; round < rounds; round++)
    for (const { name, empty } of runs) empty.push(time(name, emptyCalls, 0));
  const rows = runs.map(({ name, empty }) => ({
    runBy: `${name} ${empty[0]?.version}`.trim(),
    emptyPerSecond: median(empty.map(({ perSecond }) => perSecond)),
    slowPerSecond: time(name, slowCalls, SLOW_SECONDS).perSecond,
    startSeconds: median(empty.map(({ startSeconds }) => startSeconds)),
  }));
  const skipped = TOOLS.filter((tool) => !tools.includes(tool)).map(
    ({ name, needs }) => `${name}, because python3 cannot import ${needs} in a network namespace`,
  );
  return { emptyCalls, slowCalls, rows, skipped };
};
