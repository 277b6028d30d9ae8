/**
 * The shell command that stands in for a keeper: `sh -c STANDBY NAME KEEPER…`. Most holders never
 * need a keeper, and a shell costs a fraction of an interpreter's time and memory.
 *
 * Descriptor 3 is the table of held locks (table.ts). Descriptor 4 is the lifeline, to which the
 * holder writes a line after it has added a lock, and which closes when the holder is gone. The
 * shell sleeps on the lifeline while the table is empty. It becomes the keeper if the oldest report
 * stays the same for one wait, or if the lifeline closes while a lock is held. So it does at once on
 * a host without timeout(1).
 */
import { LOCK_STANDBY_WAIT_MS } from '../../base/records/timing.ts';

/** A batch system signals every process of a job, and the keeper must outlive the holder. */
export const IGNORED_SIGNALS = ['HUP', 'INT', 'QUIT', 'TERM', 'USR1', 'USR2', 'ALRM', 'XCPU'];

export const STANDBY = [
  `trap "" ${IGNORED_SIGNALS.join(' ')}; cd /; PATH=/usr/bin:/bin:$PATH table=/proc/self/fd/3`,
  'stand_by() { while read -r line; do seen=',
  'while read -r oldest <$table; do [ "$oldest" != "$seen" ] || return 0; seen=$oldest',
  // With KILL, timeout would kill itself too, and leave its child as a zombie.
  `timeout -s VTALRM ${LOCK_STANDBY_WAIT_MS / 1000} cat && break; done; done; [ -s $table ]; }`,
  'if [ ! -r $table ] || stand_by <&4; then exec "$@"; fi',
].join('; ');
