/** Advice for users who pass an option from GNU parallel 20221122 or GNU xargs 4.9. */
import type { FlagName } from './flags.ts';

/**
 * Each entry lists option names and the advice for them. The advice is shown only if the current
 * subcommand supports every flag that it mentions.
 */
export const PARALLEL_OPTIONS: readonly (readonly [spellings: string, advice: string])[] = [
  // Inputs
  ['-a --arg-file --argfile', '--each-line FILE treats each line as an item'],
  [
    '-C --colsep --col-sep --csv',
    '--table FILE splits lines at commas, semicolons, tabs or vertical bars; ' +
      'with --no-header, the values are {1}, {2} and so on',
  ],
  ['--skip-first-line', '--table FILE takes the first line as the names of the columns'],
  [
    '-d --delimiter',
    '--each-line FILE splits at line ends, or with -0 at NUL; convert other delimiters with tr',
  ],
  ['--link --xapply', ':::+ pairs values, as in ::: a b :::+ 1 2'],
  [
    '-n -N -L -l -m -X -s -x --xargs --max-args --max-replace-args --max-lines --max-chars --exit',
    'flockstep runs one command per item, and cannot pass several items to one command',
  ],
  [
    '--pipe --spreadstdin --pipepart --pipe-part --block --block-size --block-timeout --recstart --recend ' +
      '--regexp --remove-rec-sep --rrs --round-robin --round --cat --fifo --tee --shard --bin',
    'flockstep does not split a stream; create files with split, and pass their directory as --input',
  ],
  [
    '-E -e --eof --filter --shuf --trim',
    'flockstep has no such option; prepare the list with another tool, and pipe it to --each-line -',
  ],
  [
    '-r --no-run-if-empty',
    'omit this option: flockstep never runs a command for an empty line or list',
  ],

  // The command
  ['-i --replace', '{} is replaced by default; to use a different placeholder, pass -I STRING'],
  [
    '--plus --rpl --parens --bnr --bner --dnr --er',
    `flockstep does not support additional placeholders; ` +
      `edit the value in a shell, as in sh -c 'echo "\${1%.fq.gz}"' sh {}`,
  ],
  ['-q --quote', 'omit this option: flockstep runs commands directly, without a shell'],
  ['--env --record-env --session', 'omit this option: commands inherit all exported variables'],
  ['--process-slot-var', 'use $FLOCKSTEP_WORKER for the slot number, which starts at 1'],
  ['--nice', 'put nice before the command, as in nice -n 10 CMD'],
  [
    '--tmpdir --tempdir',
    'output is stored below --output, and {scratch} is a temporary directory for the command',
  ],
  [
    '-p --interactive',
    'flockstep does not prompt before running a command; --dry-run shows the commands',
  ],
  ['--open-tty --tty --tmux --tmuxpane', 'flockstep does not give commands a terminal'],

  // Limits and failures
  ['-P --max-procs', '-j N sets the number of commands that run at once'],
  [
    '--load --noswap --limit',
    'flockstep does not throttle by system load; -j and --memory-per-item limit the commands that run at once',
  ],
  [
    '--halt --halt-on-error',
    '--max-failures 1 stops the run after a failed item; no option stops it after a success',
  ],
  [
    '--resume',
    'omit this option: repeating the command line resumes the job and runs only the unfinished items',
  ],
  ['--resume-failed', '--retry-failed runs the failed and the unfinished items'],
  ['--termseq --term-seq', '--shutdown-grace sets the time between TERM and KILL'],
  ['--wait', '`flockstep wait JOB` waits until a job has finished'],

  // Output
  ['--group', '--print prints the whole output of each command when it exits'],
  [
    '-u --ungroup --line-buffer --line-buffered --linebuffer --lb --latest-line --ll',
    '--print prints the output of a command when it exits, and `flockstep logs -f JOB ITEM` while it runs',
  ],
  [
    '--tagstring --tag-string --ctag --ctagstring',
    '--print --tag puts the name of the item before each line, and --name sets that name',
  ],
  [
    '--files --output-as-files --res --result',
    '--export DIR writes the output of each item to files',
  ],
  ['--jl', '--joblog FILE writes the job log'],
  [
    '-t -v --dryrun --dr --shellquote --shell-quote',
    '--dry-run prints the commands without running them',
  ],
  [
    '--bar --eta --total-jobs --total',
    'progress is shown by default, and --progress sets the format',
  ],
  [
    '--will-cite --no-notice --citation --gnu --plain --silent --no-keep-order',
    'omit this option: flockstep does not need it',
  ],

  // Other hosts
  [
    '-S -M --sshlogin --sshloginfile --slf --ssh --sshdelay --ssh-delay --controlmaster --filter-hosts ' +
      '--hostgroups --hgrp --onall --nonall --sqlmaster --sql-master ' +
      '--sqlworker --sql-worker --sqlandworker --sql-and-worker',
    'flockstep does not connect to hosts; ' +
      'start `flockstep master` on hosts that share a directory, or use `flockstep submit`',
  ],
  [
    '--transfer --transferfile --transfer-file --tf --return --trc --cleanup --basefile --bf --rsync-opts',
    'flockstep does not copy files between hosts; put the files in a directory that all hosts share',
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
  if (name === 'results') return '--export DIR writes the output of each item to files';
  if (name === 'workers' && /^\+|%$/.test(value)) return 'omit -j to run one command per CPU';
  return null;
};
