/** Applies the flags of a hybrid campaign: `--afl-sync`, `--fuzzers` and `--fuzzer-options`. */
import { join, resolve } from 'node:path';
import type { ExploreOptions } from '../../base/records/exploration/options.ts';
import { refuseUsage } from '../../base/errors/errors.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import { FUZZER } from '../../host/fuzzing/afl/fuzzer.ts';
import { locateHere } from '../../host/process/locate-program.ts';
import { splitWords } from '../../base/strings/words.ts';
import type { FlagValues } from '../../library/options/flags.ts';
import { placementOf, type Launched } from '../../jobs/site/launcher.ts';
import { tasksHere } from '../../jobs/site/processors.ts';
import type { Settings } from '../../library/options/settings.ts';

/**
 * flockstep sets the paths and instance names itself. -N would trim the explorer's queue through its
 * links.
 */
const RESERVED = /^-(?:[iofMSN]|-$)/;

/** Throws E_USAGE. */
export const hybridOf = (
  values: FlagValues,
  settings: Settings,
): Pick<ExploreOptions, 'hybrid'> => {
  const { fuzzers, 'afl-sync': sync, 'fuzzer-options': typed } = values;
  if (typed !== undefined && fuzzers === undefined) refuseUsage('--fuzzer-options needs --fuzzers');
  if (fuzzers === undefined && sync === undefined) return {};
  const fuzzerOptions =
    splitWords(typed ?? '') ?? refuseUsage(`--fuzzer-options: unterminated quote in ${typed}`);
  const reserved = fuzzerOptions.find((word) => RESERVED.test(word));
  if (reserved !== undefined) refuseUsage(`--fuzzer-options cannot include ${reserved}`);
  if (values.extension !== undefined && fuzzerOptions.some((word) => word.startsWith('-e')))
    refuseUsage('--extension and -e in --fuzzer-options are mutually exclusive');
  if ((fuzzers ?? 0) > 0) {
    if (values.coverage === undefined)
      refuseUsage('--fuzzers needs --coverage, the build that they run');
    const missing = locateHere(FUZZER).refusal;
    if (missing !== null) refuseUsage(`--fuzzers: ${missing}; it comes with AFL++`);
  }
  const hybrid = {
    sync: resolve(sync ?? join(settings.output, outputLayout.afl)),
    fuzzers: fuzzers ?? 0,
    sharesHost: settings.parent !== null || tasksHere(process.env, placementOf(process.env)) > 1,
    fuzzerOptions,
  };
  return { hybrid };
};

/** Each fuzzer takes a processor. A task of a Slurm step has counted only its own part of the host. */
export const processorsBesideFuzzers = (
  processors: number,
  fuzzers: number,
  launched: Launched,
): number => {
  const isOfHost = launched.kind === 'task' && launched.placement.localSize !== null;
  const tasks = isOfHost ? 1 : tasksHere(process.env, launched);
  return Math.max(1, processors - Math.ceil(fuzzers / tasks));
};
