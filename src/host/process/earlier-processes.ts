/**
 * Finds the processes that a script has started before this one, and the jobs that they are about
 * to run. Their paths are compared but never accessed, because they may be on a hung server.
 */
import { readlinkSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import {
  processState,
  PROC_TICK_MS,
  readProcessTable,
  stateNow,
  type ProcessState,
} from './process-table.ts';
import { readProcFile, treeOf } from './process-tree.ts';

/** A process that is a run, or a wrapper such as `timeout` that will start one. */
export interface AnnouncedRun extends Pick<ProcessState, 'pid' | 'startTicks'> {
  /** The coordination directory of its job. */
  readonly dir: string;
}

/** What can be seen of an earlier process at one moment. */
export interface Sighting {
  readonly ageMs: number;
  /** The runs that its command line and those of its descendants name. */
  readonly runs: readonly AnnouncedRun[];
  /** Whether its command line hides what it will start, as that of a shell script does. */
  readonly isOpaque: boolean;
}

/** Whether this subcommand can run a step of a pipeline. */
export const canRunStep = (command: string): boolean =>
  ['run', 'master', 'submit'].includes(command);

const cwdOf = (pid: number): string | null => unlessFailing(() => readlinkSync(`/proc/${pid}/cwd`));

const sharesCwd = (pid: number): boolean => cwdOf(pid) === cwdOf(process.pid);

/** The process, followed by its ancestors. */
const lineageOf = (pid: number): ProcessState[] => {
  const state = processState(pid);
  return state === null ? [] : [state, ...lineageOf(state.parent)];
};

/**
 * Selects the processes that come before this one, and so never wait for it. Within one script, what
 * counts is when the script started each command, not when a wrapper started its run.
 */
export const earlierAmong = <T extends ProcessState>(processes: readonly T[]): T[] => {
  const own = lineageOf(process.pid);
  const isScript = ({ pid, session }: ProcessState): boolean =>
    pid === process.ppid || session === own[0]?.session || sharesCwd(pid);
  return processes.filter(({ pid }) => {
    const other = lineageOf(pid);
    const common = other.find((each) => own.some((ancestor) => ancestor.pid === each.pid));
    if (common?.pid === pid || common?.pid === process.pid) return false;
    const script = common !== undefined && isScript(common) ? common.pid : null;
    const [a, b] = [other, own].map((all) => all.find(({ parent }) => parent === script) ?? all[0]);
    return a !== undefined && b !== undefined && (a.startTicks - b.startTicks || a.pid - b.pid) < 0;
  });
};

/** The earlier processes that have the same parent or working directory as this one. */
export const earlierNeighbours = (): ProcessState[] =>
  earlierAmong(
    readProcessTable().filter(({ pid, parent }) => parent === process.ppid || sharesCwd(pid)),
  );

/**
 * The coordination directory that the arguments of the process `pid` specify, even if they are
 * invalid. Null for a dry run.
 */
export const jobNamedBy = (words: readonly string[], pid: number): string | null => {
  const options = words.includes('--') ? words.slice(0, words.indexOf('--')) : words;
  if (options.includes('--dry-run')) return null;
  const variables = readProcFile(pid, 'environ').split('\0');
  const valueIn = (texts: readonly string[], name: string): string | undefined =>
    texts.findLast((text) => text.startsWith(`${name}=`))?.slice(name.length + 1) || undefined;
  const assignments = options.map((word, at) =>
    word.includes('=') ? word : `${word}=${options[at + 1] ?? ''}`,
  );
  const [dir, output = 'flockstep-out'] = ['dir', 'output'].map(
    (name) =>
      valueIn(assignments, `--${name}`) ?? valueIn(variables, `FLOCKSTEP_${name.toUpperCase()}`),
  );
  return resolve(cwdOf(pid) ?? '/', dir ?? join(output, '.flockstep'));
};

const announcedBy = (pid: number): AnnouncedRun[] => {
  const words = readProcFile(pid, 'cmdline').split('\0');
  const programs = ['flockstep', basename(process.argv[1] ?? 'flockstep')];
  const at = words.findIndex(
    (word, index) => programs.includes(basename(word)) && canRunStep(words[index + 1] ?? ''),
  );
  const dir = at < 0 ? null : jobNamedBy(words.slice(at), pid);
  const state = dir === null ? null : processState(pid);
  return dir === null || state === null ? [] : [{ ...state, dir }];
};

/** Null once the process has exited. */
export const sightingOf = (other: ProcessState): Sighting | null => {
  if (stateNow(other) === null) return null;
  const runs = treeOf(other.pid).flatMap(announcedBy);
  const olderByTicks = (processState(process.pid)?.startTicks ?? 0) - other.startTicks;
  return {
    ageMs: olderByTicks * PROC_TICK_MS + performance.now(),
    runs,
    isOpaque: runs.every(({ pid }) => pid !== other.pid),
  };
};
