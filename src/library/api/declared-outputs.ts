/**
 * Configures `--makes` and `--clean`, including the paths that `--clean` must never remove, such as
 * inputs and the job's own directories.
 */
import { outputLayout } from '../../base/records/output-layout.ts';
import type { ProtectedPath, Protected } from '../../host/inputs/paths/clean-paths.ts';
import { DeclaredOutputs } from '../../host/inputs/paths/declared-outputs.ts';
import { filesOf } from '../../host/inputs/values/load.ts';
import type { MasterOptions } from '../../runner/master/options.ts';
import type { StepHostOptions } from '../options/host-options.ts';
import type { OwnDirectories } from '../../jobs/pipelines/step.ts';
import { inputFilterOf } from '../../host/inputs/files/filters.ts';

/**
 * Lists the paths that `--clean` must not remove. `what` describes a path in the error message, and
 * `isWhole` also protects everything inside it.
 */
const protectedPathsOf = (
  { input, values, step }: StepHostOptions,
  { shared = {} }: MasterOptions,
  { directory, output }: OwnDirectories,
): ProtectedPath[] => {
  const inputs = [...[input ?? []].flat(), ...(values ? filesOf(values) : [])];
  const stores = [
    directory,
    `${output}/${outputLayout.results}`,
    `${output}/${outputLayout.files}`,
  ];
  return [
    { path: '.', what: 'which is the current directory' },
    ...inputs.map((path) => ({ path, what: 'which is an input' })),
    ...Object.values(shared).map((path) => ({
      path,
      what: 'which is passed to --with',
      isWhole: true,
    })),
    ...[output, ...(step?.from ?? [])].map((path) => ({
      path,
      what: 'which is the output directory of a job',
    })),
    ...stores.map((path) => ({ path, what: 'where the job keeps its own files', isWhole: true })),
  ];
};

/**
 * Creates the handler for the output paths declared with `--makes`. Returns undefined if the option
 * was not given.
 */
export const createDeclaredOutputs = (
  host: StepHostOptions,
  options: MasterOptions,
  directories: OwnDirectories,
  earlierResultAt?: Protected['earlierResultAt'],
): DeclaredOutputs | undefined => {
  if (options.makes === undefined) return undefined;
  if (options.clean !== true) return new DeclaredOutputs(options, null);
  return new DeclaredOutputs(options, {
    paths: protectedPathsOf(host, options, directories),
    inputs: { roots: [host.input ?? []].flat(), ...inputFilterOf(host) },
    earlierResultAt,
  });
};
