/** `completion SHELL`: prints the generated completion script. */
import { refuseUsage } from '../../../base/errors/errors.ts';
import { COMPLETIONS } from '../help/completion-scripts.ts';
import { printData } from '../../terminal/output.ts';
import type { Parsed } from '../../../library/options/parse.ts';

export const completion = async ({ operands: [shell = ''] }: Parsed): Promise<number> => {
  const script = Object.hasOwn(COMPLETIONS, shell) ? COMPLETIONS[shell] : undefined;
  if (script === undefined)
    refuseUsage(
      `no completion for ${JSON.stringify(shell)}; supported shells: ${Object.keys(COMPLETIONS).join(', ')}`,
    );
  await printData(script());
  return 0;
};
