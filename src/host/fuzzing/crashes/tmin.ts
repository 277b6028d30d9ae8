/**
 * Runs `afl-tmin` on the coverage build. The tool accepts any smaller input that crashes, or in
 * exact mode any that crashes with the same edges. If the original input does not crash the
 * coverage build, the tool looks for a smaller input with the same edges instead. The result is
 * therefore only a proposal, which may trigger a different bug or none.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { CoverageBuild } from '../../../runner/findings/options.ts';
import { bareDriverArgv, harnessOf, type Harness } from '../coverage/harness.ts';
import { returnMovedFiles, targetDirectory } from '../../workers/target-directory.ts';
import { TargetMemory } from '../coverage/target-memory.ts';
import { createPrivateDirectory } from '../../workers/host-resources.ts';
import { invocationOf } from './invocation.ts';
import { KILL_WAIT_MS, Processes } from './processes.ts';
import { sanitizerVariables } from './sanitizer-options.ts';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';

export const TMIN = 'afl-tmin';

/** The lowest timeout (-t) that afl-tmin accepts. */
const HANG_MS_MIN = 10;
const SAW_CRASH = 'Program exits with a signal';
/**
 * The shell script that starts afl-tmin. It first changes to a private directory, because the
 * target may write to its working directory, and so does afl-tmin if -f is not given.
 */
const START = 'ulimit -c 0; unset AFL_TMIN_EXACT; cd "$0" && exec env "$@"';

export interface TminOptions {
  readonly build: CoverageBuild;
  /** An absolute path on this host. */
  readonly directory: string;
  /** If true, a smaller input must crash with the same edges as the original. */
  readonly isExact: boolean;
  /** When this aborts, afl-tmin exits with its best result so far. */
  readonly stop: AbortSignal;
}

export interface Proposal {
  readonly bytes: Uint8Array;
  /** True if the original input crashed the coverage build. */
  readonly sawCrash: boolean;
  /** True if afl-tmin ran to completion, as opposed to being stopped. */
  readonly isFinished: boolean;
}

const wordsOf = ({ build, directory, isExact }: TminOptions, harness: Harness): string[] => {
  const { program, words, readsFile, inputName } = invocationOf(build, false);
  const stored = (build.variables ?? []).map((text) => text.split(/=(.*)/s));
  const userVariables = Object.fromEntries(stored) as NodeJS.ProcessEnv;
  const options = Object.entries(sanitizerVariables(userVariables, 'measure'));
  const file = readsFile ? ['-f', `${directory}/current/${inputName}`] : [];
  // A libFuzzer harness runs under AFL++'s driver, which normally runs many inputs per process. The
  // argument `-1` limits it to one, so that no crash depends on an earlier input.
  const target =
    bareDriverArgv(build, harness) === null
      ? [...file, '--', program, ...words]
      : ['--', program, '-1'];
  return [
    ...(build.variables ?? []),
    ...options.map(([name, value]) => `${name}=${value}`),
    ...(isExact ? ['AFL_TMIN_EXACT=1'] : []),
    ...[TMIN, '-i', `${directory}/before`, '-o', `${directory}/after`],
    ...['-t', `${Math.max(HANG_MS_MIN, Math.ceil(build.hangMs))}`, ...target],
  ];
};

/** Returns null if afl-tmin gives no result, as for an input that is empty or too large for it. */
export const runTmin = async (
  input: Uint8Array,
  options: TminOptions,
): Promise<Proposal | null> => {
  const { directory, stop } = options;
  const harness = await harnessOf(options.build);
  if (stop.aborted) return null;
  rmSync(directory, { recursive: true, force: true });
  createPrivateDirectory(`${directory}/current`);
  writeFileSync(`${directory}/before`, input);
  const cwd = targetDirectory(directory, options.build.directory);
  const processes = new Processes();
  const child = processes.start(
    ['/bin/sh', '-c', START, cwd, ...wordsOf(options, harness)],
    ['ignore', 'pipe', 'ignore'],
  );
  let messages = '';
  child.process.stdout?.setEncoding('utf8').on('data', (text: string) => (messages += text));
  void child.exited.then(() => processes.killAll());
  // Use TERM, on which afl-tmin writes its result and frees its shared memory. KILL would leak the
  // memory.
  const end = (): void => {
    child.signal('SIGTERM');
    child.setDeadline(KILL_WAIT_MS, KILL_WAIT_MS);
  };
  stop.addEventListener('abort', end);
  const memory = new TargetMemory(child.process.pid, options.build);
  const { status } = await child.ended;
  memory.stop();
  returnMovedFiles(directory, options.build.directory);
  stop.removeEventListener('abort', end);
  const bytes = unlessFailing(() => readFileSync(`${directory}/after`));
  return bytes && { bytes, sawCrash: messages.includes(SAW_CRASH), isFinished: status === 0 };
};
