/**
 * Suggests the flockstep equivalent when a user passes an option from sbatch, GNU parallel, xargs
 * or make.
 */
import type { FlagName } from './flags.ts';
import { PARALLEL_OPTIONS } from './parallel-options.ts';
import type { CommandSpec } from './table.ts';

/**
 * Each entry lists another tool's option names, and the flockstep flags that the user may have
 * meant, with a description of what each sets.
 */
const MEANINGS: readonly (readonly [string, Partial<Record<FlagName, string>>])[] = [
  ['-o --out --outdir --output-dir', { output: 'the output directory' }],
  ['--chdir --wd --cwd --work-dir -C -D', { workdir: 'the working directory of each command' }],
  [
    '--mem --memory --mem-per-cpu --mem-per-gpu --memfree --memsuspend',
    {
      'memory-per-item': 'the memory that each command needs',
      'batch-option': 'batch system options such as --mem',
    },
  ],
  [
    '--cpus-per-task --cpus --threads -c',
    { 'cpus-per-item': 'the number of CPUs per command', cpus: 'the number of CPUs per batch job' },
  ],
  [
    '--gres --gpus --gpus-per-task --gpus-per-node -G',
    { 'gpus-per-item': 'the number of GPUs per command', gpus: 'the number of GPUs per batch job' },
  ],
  ['--retries', { 'max-attempts': 'the number of attempts per item' }],
  ['-p', { partition: 'the partition' }],
  ['-A', { account: 'the account' }],
  ['-t', { time: 'the time limit of each batch job' }],
  ['-N', { nodes: 'the number of batch jobs' }],
];

/**
 * Returns a hint for the unknown option `typed`, which may include a value, as in `--mem=4G` or
 * `-c4`. Returns null if there is no suggestion for this command.
 */
export const hintForOption = (
  typed: string,
  { name: commandName, flags, takesCommand }: CommandSpec,
): string | null => {
  const name = typed.startsWith('--') ? typed.replace(/=.*/s, '') : typed.slice(0, 2);
  if (name === '--touch' && takesCommand === true)
    return `\`${commandName}\` has no such option; use \`flockstep run --touch\` instead`;
  const [, meanings = {}] = MEANINGS.find(([names]) => names.split(' ').includes(name)) ?? [];
  const hints = Object.entries(meanings)
    .filter(([flag]) => flags.includes(flag as FlagName))
    .map(([flag, what]) => `--${flag} sets ${what}`);
  const flagHint = hints.length === 0 ? null : hints.join(', and ');
  const [, parallelAdvice] =
    PARALLEL_OPTIONS.find(([names]) => names.split(' ').includes(name)) ?? [];
  if (parallelAdvice === undefined || takesCommand !== true) return flagHint;
  const flagsInAdvice = Array.from(
    parallelAdvice.matchAll(/(?<!\S)--([a-z-]+)/g),
    ([, flag]) => flag as FlagName,
  );
  if (!flagsInAdvice.every((flag) => flags.includes(flag)))
    return flagHint ?? 'this flockstep command has no equivalent';
  const parallelHint = `If you meant GNU parallel’s ${name}, ${parallelAdvice}`;
  // For `submit`, a single letter is more likely an option of the batch system.
  if (flags.includes('batch-option') && name.length === 2)
    return (
      flagHint ??
      `to pass it to the batch system, write --batch-option='${name} …'. ${parallelHint}`
    );
  return flagHint === null
    ? parallelAdvice
    : `if you meant make’s ${name}, ${flagHint}. ${parallelHint}`;
};
