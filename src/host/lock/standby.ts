/**
 * The shell script that stands in for a keeper: `sh -c STANDBY NAME SECONDS KEEPER…`. Most holders
 * never need a keeper, and a shell costs a fraction of an interpreter's time and memory.
 *
 * The holder writes a line after each of its own heartbeats. If none comes for SECONDS, or the pipe
 * closes, the shell becomes the keeper, with the last line as a further argument. So it does at once
 * on a host without timeout(1).
 */

/** The line with which a holder dismisses its keeper. */
export const DISMISSAL = 'done';

/** A batch system signals every process of a job, and the keeper must outlive the holder. */
export const IGNORED_SIGNALS = ['HUP', 'INT', 'QUIT', 'TERM', 'USR1', 'USR2', 'ALRM', 'XCPU'];

export const STANDBY = [
  `trap "" ${IGNORED_SIGNALS.join(' ')}; cd /; last=`,
  `while line=$(exec timeout -s KILL "$1" /bin/sh -c 'read -r line && echo "$line"')`,
  `do [ "$line" != ${DISMISSAL} ] || exit; last=$line; done`,
  'shift; exec "$@" "$last"',
].join('; ');
