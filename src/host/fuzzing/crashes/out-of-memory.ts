/**
 * Enforces the memory limit when a crash is rerun for diagnosis, and in the shell command that
 * users get for reproducing it.
 */
import type { CoverageBuild } from '../../../runner/findings/options.ts';
import { sizeText } from '../../../base/strings/words.ts';
import { watchMemory } from '../../workers/command/memory-watch.ts';
import { signalEach } from '../../process/process-tree.ts';

/**
 * The signal that is sent to make a sanitizer or the debugger print the program's current stack.
 */
export const STACK_SIGNAL = 'SIGABRT';
/**
 * If a program's memory grows by this fraction of the limit after `STACK_SIGNAL` was sent, it is
 * assumed to have blocked or handled the signal, and is killed.
 */
const GROWTH_AFTER_SIGNAL = 1 / 4;

/**
 * Terminates the program if it exceeds the build's memory limit: with STACK_SIGNAL if `wantsStack`
 * is set and it is a single process, and otherwise with SIGKILL. Returns a function that stops
 * monitoring and returns whether the limit was exceeded.
 */
export const limitMemory = (
  { memoryBytes: limitBytes }: CoverageBuild,
  processes: () => readonly number[],
  wantsStack: boolean,
): (() => boolean) => {
  if (limitBytes === undefined) return () => false;
  let hasExceeded = false;
  // The baseline for measuring growth: the first memory sample after the signal was sent. The
  // sample before it may be too low, because this process can be descheduled between sampling and
  // signalling, while the program keeps growing.
  let baselineBytes: number | null = null;
  const stop = watchMemory({
    limitBytes,
    sets: () => [processes()],
    onAbove: (pids, bytes) => {
      const isGrowing = bytes > (baselineBytes ?? bytes) + GROWTH_AFTER_SIGNAL * limitBytes;
      if (!wantsStack || pids.length > 1 || isGrowing) signalEach(pids, 'SIGKILL');
      else if (!hasExceeded) signalEach(pids, STACK_SIGNAL);
      if (hasExceeded) baselineBytes ??= bytes;
      hasExceeded = true;
    },
  });
  return () => {
    stop();
    return hasExceeded;
  };
};

const headingOf = ({ memoryBytes = 0 }: CoverageBuild): string =>
  `out of memory: the program took more than ${sizeText(memoryBytes)} (--memory-limit)`;

/**
 * Builds an out-of-memory report. Only the stack is taken from `report`, since the rest describes
 * STACK_SIGNAL, which we sent ourselves.
 */
export const memoryReport = (build: CoverageBuild, report: string): string =>
  `${headingOf(build)}\n${/(?:^ *#\d+ .*\n)+/m.exec(report)?.[0] ?? ''}`;

/**
 * Returns a shell prefix that runs the following command under the memory limit. `ulimit` is
 * unsuitable: a sanitizer would fail to start, and any other program would merely see an allocation
 * fail.
 */
export const memoryLimitPrefix = (build: CoverageBuild, hasSanitizer: boolean): string => {
  const kibibytes = Math.floor((build.memoryBytes ?? 0) / 1024);
  const steps = [
    't() { echo $1; for p in $(cat /proc/$1/task/*/children); do t $p; done; };',
    '(while [ -e /proc/$$/exe ]; do sleep 0.01; for p in $(t $$); do cat /proc/$p/status; done |',
    String.raw`awk "/^Rss(Anon|Shmem)/ { n += \$2 } END { exit (n > ${kibibytes}) }" && continue;`,
    `echo "${headingOf(build)}" >&3; kill -${hasSanitizer ? 'ABRT' : 'KILL'} $(t $$); break;`,
    'done 3>&2 2>/dev/null &); exec "$@"',
  ];
  return `sh -c '${steps.join(' ')}' sh`;
};
