/** The exit statuses of the command line, and their order of severity. */

export interface ExitStatus {
  readonly code: number;
  readonly meaning: string;
}

/**
 * Ordered from most to least severe. With several masters, `run` exits with the most severe of
 * their statuses.
 */
export const EXIT_STATUSES: readonly ExitStatus[] = [
  {
    code: 137,
    meaning:
      'killed by SIGKILL, either from outside (as when memory runs out) or by flockstep itself ' +
      'after a file system call hung; run the same command again to resume',
  },
  {
    code: 70,
    meaning:
      'the run could not continue safely: file locking failed, the masters disagreed about ' +
      "the job's state, or flockstep has a bug",
  },
  { code: 65, meaning: 'the shared file system failed the locking test at startup' },
  { code: 73, meaning: 'reserved, never returned' },
  { code: 72, meaning: 'reserved, never returned' },
  {
    code: 71,
    meaning:
      "one of flockstep's processes was still running when the time allowed for shutdown ran " +
      'out; stored results are safe',
  },
  {
    code: 69,
    meaning:
      'a directory, file, batch system or fuzzer is unusable, or the masters did not find each other',
  },
  {
    code: 68,
    meaning: 'an input is too large, or `gc` stopped early at --max-files or --max-seconds',
  },
  {
    code: 67,
    meaning:
      '`gc --retire` is blocked by files left over from an earlier removal; ' +
      '`flockstep gc --yes` clears them',
  },
  { code: 66, meaning: '`gc` could not remove a file or directory' },
  {
    code: 64,
    meaning:
      'the job ID given with --epoch is malformed, or is not that of the job in the directory',
  },
  { code: 78, meaning: 'the limit on open files or processes is too low' },
  { code: 2, meaning: 'usage: the command line or an option is invalid' },
  { code: 77, meaning: '--stop-on-finding stopped the job at a new crash or hang' },
  {
    code: 76,
    meaning:
      'a request such as `add` or `cancel` was not confirmed, but may still take effect; ' +
      'check `flockstep status`',
  },
  { code: 75, meaning: 'interrupted but resumable: run the same command again' },
  {
    code: 1,
    meaning:
      'the run ended with failed items or refused inputs, or a check such as `verify` found a problem',
  },
  { code: 0, meaning: 'done' },
];

/** The most severe of several exit statuses. An unknown status is the most severe. */
export const mostSevere = (codes: readonly number[]): number => {
  const order = EXIT_STATUSES.map((status) => status.code);
  const unknown = codes.find((code) => !order.includes(code));
  if (unknown !== undefined) return unknown;
  return order.find((code) => codes.includes(code)) ?? 0;
};
