/**
 * Converts the escalating limits of `--timeout` and `--memory-per-item`, such as 1h,4h, into master
 * options.
 */
import type { MasterOptions } from '../../runner/master/options.ts';
import { refuseUsage } from '../../base/errors/errors.ts';
import type { Parsed } from './parse.ts';
import { isExploring } from './unused.ts';
import { plainValues } from './values.ts';

/**
 * Returns the timeouts after the first one, and all memory limits. Throws E_USAGE for an
 * unsupported combination, such as --enforce-memory without --memory-per-item.
 */
export const limitOptionsOf = (
  parsed: Parsed,
): Pick<MasterOptions, 'laterTimeoutsMs' | 'memoryPerItemBytes'> => {
  const { values, typed } = parsed;
  const laterTimeoutsMs = plainValues(values.timeout).slice(1);
  const memoryPerItemBytes = plainValues(values['memory-per-item']);
  const enforcesMemory = typed.has('enforce-memory') && values['enforce-memory'] === true;
  if (isExploring(parsed) && (enforcesMemory || memoryPerItemBytes.length > 1))
    refuseUsage(
      'an exploration does not support --enforce-memory or multiple --memory-per-item values; ' +
        'use --memory-limit to limit memory instead',
    );
  if (enforcesMemory && values['memory-per-item'] === undefined)
    refuseUsage('--enforce-memory needs --memory-per-item, which sets the limit');
  const generatesItems =
    isExploring(parsed) || (values.feedback && parsed.command.name !== 'agent');
  if (laterTimeoutsMs.length > 0 && generatesItems === true)
    refuseUsage(
      '--timeout accepts only one value in an exploration or with --feedback, because items ' +
        'that time out there are never retried with a longer limit',
    );
  return {
    ...(laterTimeoutsMs.length > 0 && { laterTimeoutsMs }),
    ...(memoryPerItemBytes.length > 0 && { memoryPerItemBytes }),
  };
};
