/** Applies the memory limit to the second run of a crash, and to the command that repeats it. */
import type { CoverageBuild } from '../../../base/records/exploration/options.ts';
import { sizeText } from '../../../base/strings/words.ts';
import { watchMemory } from '../../workers/command/memory-watch.ts';
import { signalEach } from '../../process/process-tree.ts';

/** With this signal, a sanitizer or the debugger reports where the program is. */
export const STACK_SIGNAL = 'SIGABRT';
/** A program that still grows by this part of the limit has blocked or handled the signal. */
const GROWTH_AFTER_SIGNAL = 1 / 4;

/**
 * Ends the program above the build's limit: by STACK_SIGNAL if `wantsStack` and it is one process.
 * Returns a function that ends the watch, and says whether the program was above the limit.
 */
export const limitMemory = (
  { memoryBytes: limitBytes }: CoverageBuild,
  processes: () => readonly number[],
  wantsStack: boolean,
): (() => boolean) => {
  if (limitBytes === undefined) return () => false;
  let isAbove = false;
  // Sampled after the signal, because the program grows on while this process waits for a processor.
  let firstBytes: number | null = null;
  const stop = watchMemory({
    limitBytes,
    sets: () => [processes()],
    onAbove: (pids, bytes) => {
      const isGrowing = bytes > (firstBytes ?? bytes) + GROWTH_AFTER_SIGNAL * limitBytes;
      if (!wantsStack || pids.length > 1 || isGrowing) signalEach(pids, 'SIGKILL');
      else if (!isAbove) signalEach(pids, STACK_SIGNAL);
      if (isAbove) firstBytes ??= bytes;
      isAbove = true;
    },
  });
  return () => {
    stop();
    return isAbove;
  };
};

const headingOf = ({ memoryBytes = 0 }: CoverageBuild): string =>
  `out of memory: the program took more than ${sizeText(memoryBytes)} (--memory-limit)`;

/** Keeps only the stack of the report about STACK_SIGNAL, which is no fault of the program. */
export const memoryReport = (build: CoverageBuild, report: string): string =>
  `${headingOf(build)}\n${/(?:^ *#\d+ .*\n)+/m.exec(report)?.[0] ?? ''}`;

/**
 * Words for a shell that run the command after them under the limit. With `ulimit`, a sanitizer
 * would not start, and another program would show only what it does after a refused allocation.
 */
export const limitingWords = (build: CoverageBuild, hasSanitizer: boolean): string => {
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
