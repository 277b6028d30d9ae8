/** Validates `--only`, which requires `--rerun`, `--retry-failed` or `--touch`. */
import { refuseUsage } from '../../base/errors/errors.ts';
import type { Parsed } from './parse.ts';
import { isExploring } from './unused.ts';

/** Returns the values of `--only`. Throws E_USAGE if it cannot be used with the other flags. */
export const parseOnlyOption = (parsed: Parsed): { readonly only?: readonly string[] } => {
  const { values, command } = parsed;
  if (values.only === undefined) return {};
  if (values.rerun === undefined && values['retry-failed'] !== true && values.touch !== true)
    refuseUsage(
      command.flags.includes('touch')
        ? '--only requires --rerun, --retry-failed or --touch'
        : '--only requires --rerun or --retry-failed',
    );
  if (isExploring(parsed)) refuseUsage('--only cannot be used in an exploration');
  for (const name of ['watch', 'feedback'] as const)
    if (values[name] === true) refuseUsage(`--only cannot be used with --${name}`);
  return { only: [values.only].flat() };
};
