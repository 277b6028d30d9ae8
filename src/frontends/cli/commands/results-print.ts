/** `results --print`: prints the stored output of items as `run --print --keep-order` does. */
import { refuseUsage } from '../../../base/errors/errors.ts';
import type { ItemResult } from '../../../jobs/reader/results/item-result.ts';
import type { FlagValues } from '../../../library/options/flags.ts';
import type { Parsed } from '../../../library/options/parse.ts';
import { printStream } from '../../terminal/item-output.ts';
import { DATA } from '../../terminal/output.ts';
import { inInputOrder, StoredOutputs, type OutputSource } from '../../terminal/stored-outputs.ts';

const CONFLICTING_FLAGS = [
  'csv',
  'raw',
  'jsonl',
  'columns',
  'fields',
  'findings',
  'export',
] as const;

/**
 * Whether --print was given on the command line. FLOCKSTEP_PRINT is ignored, because it is intended
 * for runs and must not change the listing that a script parses. Throws E_USAGE for conflicting
 * options.
 */
export const wantsPrint = ({ values, typed }: Parsed): boolean => {
  if (values.print !== true || !typed.has('print')) {
    if (typed.has('tag')) refuseUsage('--tag requires --print');
    return false;
  }
  const other = CONFLICTING_FLAGS.find((name) => typed.has(name));
  if (other !== undefined) refuseUsage(`--print and --${other} are mutually exclusive`);
  return true;
};

/** Resolves to false if some stored output could not be printed. */
export const printOutputs = async (
  rows: Iterable<ItemResult>,
  source: OutputSource,
  { tag = false }: FlagValues,
): Promise<boolean> => {
  const outputs = new StoredOutputs(source);
  for await (const { output } of outputs.of(await inInputOrder(rows, source.job))) {
    for (const stream of ['stdout', 'stderr'] as const) await printStream(output, stream, tag);
    if (DATA.stdout.isClosed) break;
  }
  return outputs.conclude();
};
