/** Checks that `--only` has something to restrict. */
import { refuseUsage } from '../../base/errors/errors.ts';
import type { Parsed } from './parse.ts';
import { isExploring } from './unused.ts';

/** Throws E_USAGE. */
export const checkOnly = (parsed: Parsed): void => {
  const { values, command } = parsed;
  if (values.only === undefined) return;
  if (values.rerun === undefined && values['retry-failed'] !== true && values.touch !== true)
    refuseUsage(
      command.flags.includes('touch')
        ? '--only requires --rerun, --retry-failed or --touch'
        : '--only requires --rerun or --retry-failed',
    );
  if (isExploring(parsed)) refuseUsage('--only cannot be used in an exploration');
  for (const name of ['watch', 'feedback'] as const)
    if (values[name] === true) refuseUsage(`--only cannot be used with --${name}`);
};
