/** Advice for users who pass an option from GNU parallel 20221122 or GNU xargs 4.9. */
import type { FlagName } from './flags.ts';

/**
 * Each entry lists option names and the advice for them. The advice is shown only if the current
 * subcommand supports every flag that it mentions.
 */
export const PARALLEL_OPTIONS: readonly (readonly [spellings: string, advice: string])[] = [
  // Inputs
  ['-a --arg-file --argfile', 'use --each-line FILE to make each line of a file an item'],
  [
    '-C --colsep --col-sep --csv',
    'use --table FILE to split lines at commas, semicolons, tabs or vertical bars (with ' +
      '--no-header, the columns are {1}, {2} and so on)',
  ],
  ['--skip-first-line', 'use --table FILE, which reads the first line as column names'],
  [
    '-d --delimiter',
    'use --each-line FILE, which splits at newlines (or at NUL with -0). ' +
      'Convert other delimiters with `tr` first',
  ],
  ['--link --xapply', 'use :::+ to pair values, as in `::: a b :::+ 1 2`'],
  [
    '-n -N -L -l -m -X -s -x --xargs --max-args --max-replace-args --max-lines --max-chars --exit',
    'flockstep runs one command per item, and cannot pass several items to one command',
  ],
  [
    '--pipe --spreadstdin --pipepart --pipe-part --block --block-size --block-timeout --recstart --recend ' +
      '--regexp --remove-rec-sep --rrs --round-robin --round --cat --fifo --tee --shard --bin',
    'flockstep does not split a stream. ' +
      'Divide the data into files with `split`, and pass their directory to --input',
  ],
  [
    '-E -e --eof --filter --trim',
    'prepare the list of inputs with another tool, and pipe it to `--each-line -`',
  ],
  ['--shuf', 'flockstep does not shuffle inputs. Use `shuf FILE | flockstep run --each-line - …`'],
  [
    '-r --no-run-if-empty',
    'omit it, because flockstep never runs a command for an empty line or list',
  ],

  // The command
  ['-i --replace', 'use the default placeholder {}, or choose another with -I STRING'],
  [
    '--plus --rpl --parens --bnr --bner --dnr --er',
    'GNU parallel’s extended and custom placeholders are not supported. Use the shell instead; ' +
      `for example, to strip a suffix: sh -c 'echo "\${1%.fq.gz}"' sh {}`,
  ],
  [
    '-q --quote',
    'there is no need to quote the command, because flockstep runs it without a shell. To ' +
      'print less, use --quiet',
  ],
  ['--env --record-env --session', 'omit it, because commands inherit all exported variables'],
  ['--process-slot-var', 'read the slot number from $FLOCKSTEP_WORKER, which counts from 1'],
  ['--nice', 'put `nice` before your command, as in `nice -n 10 CMD`'],
  [
    '--tmpdir --tempdir',
    'use {scratch} to give the command a temporary directory, ' +
      'or --output to choose where its output is stored',
  ],
  [
    '-p --interactive',
    'flockstep does not prompt before running a command. Use --dry-run to preview the commands',
  ],
  ['--open-tty --tty --tmux --tmuxpane', 'flockstep does not give commands a terminal'],

  // Limits and failures
  ['-P --max-procs', 'use -j N to set the number of commands that run at once'],
  [
    '--load --noswap --limit',
    'flockstep does not throttle by system load. ' +
      'Use -j or --memory-per-item to limit how many commands run at once',
  ],
  [
    '--halt --halt-on-error',
    'use --max-failures 1 to stop at the first failed item. ' +
      'There is no option to stop at the first success',
  ],
  [
    '--resume',
    'omit it. Repeating the command line resumes the job and runs only the unfinished items',
  ],
  ['--resume-failed', 'use --retry-failed to run both failed and unfinished items'],
  ['--termseq --term-seq', 'use --shutdown-grace to set the time between SIGTERM and SIGKILL'],
  ['--wait', 'use `flockstep wait DIR` to wait for a job to finish'],

  // Output
  ['--group', 'use --print to show each command’s output in one piece when it exits'],
  [
    '-u --ungroup --line-buffer --line-buffered --linebuffer --lb --latest-line --ll',
    'use --print to show a command’s output when it exits, ' +
      'or `flockstep logs -f DIR ITEM` to follow it while the command runs',
  ],
  [
    '--tagstring --tag-string --ctag --ctagstring',
    'use --print --tag to prefix each line with the item’s name, and --name to set that name',
  ],
  [
    '--files --output-as-files --res --result',
    'use --export DIR to write each item’s output to files',
  ],
  ['--jl', 'use --joblog FILE to write a job log'],
  [
    '-t -v --dryrun --dr --shellquote --shell-quote',
    'use --dry-run to print the commands without running them',
  ],
  [
    '--bar --eta --total-jobs --total',
    'omit it, because progress is shown by default. Use --progress to choose the format',
  ],
  [
    '--will-cite --no-notice --citation --gnu --plain --silent --no-keep-order',
    'omit it, because flockstep does not need it',
  ],

  // Other hosts
  [
    '-S -M --sshlogin --sshloginfile --slf --ssh --sshdelay --ssh-delay --controlmaster --filter-hosts ' +
      '--hostgroups --hgrp --onall --nonall --sqlmaster --sql-master ' +
      '--sqlworker --sql-worker --sqlandworker --sql-and-worker',
    'flockstep does not connect to other hosts. ' +
      'Start `flockstep master` on hosts that share a directory, or use `flockstep submit`',
  ],
  [
    '--transfer --transferfile --transfer-file --tf --return --trc --cleanup --basefile --bf --rsync-opts',
    'flockstep does not copy files between hosts. Put them in a directory that all hosts share',
  ],

  [
    '-J --profile --semaphore --id --fg --bg --shebang --compress --color --color-failed --template --tmpl ' +
      '--arg-sep --arg-file-sep --show-limits --number-of-cores --number-of-cpus --number-of-threads',
    'flockstep has no equivalent option',
  ],
];

/**
 * Returns a hint for an invalid value that GNU parallel would accept for its flag of the same name.
 */
export const hintForValue = (name: FlagName, value: string): string | null => {
  if (name === 'results')
    return 'for the equivalent of GNU parallel’s --results DIR, use --export DIR';
  if (name === 'workers' && /^\+|%$/.test(value)) return 'omit -j to run one command per CPU';
  return null;
};
