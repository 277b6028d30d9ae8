/** Locates the build of flockstep that the benchmarks run. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export interface Build {
  readonly command: readonly string[];
  /** The directory of the Python package. */
  readonly python: string;
  readonly checkout: string;
}

/** The build in a checkout of the project. */
export const buildIn = (checkout: string): Build => ({
  // Execute the file directly, because it starts as a shell script that sizes a master's thread
  // pool.
  command: [join(checkout, 'dist/src/cli/main.js')],
  python: join(checkout, 'src/python'),
  checkout,
});

export const THIS_BUILD = buildIn(fileURLToPath(new URL('../..', import.meta.url)));
export const FLOCKSTEP = THIS_BUILD.command;

const LAUNCHERS = /^(FLOCKSTEP|SLURM|PMI|PMIX|PBS|LSB|LSF|OMPI|FLUX|JSM)_/;

/** The environment, without variables inherited from a launcher that started the benchmark. */
export const environment = (): NodeJS.ProcessEnv =>
  Object.fromEntries(Object.entries(process.env).filter(([name]) => !LAUNCHERS.test(name)));
