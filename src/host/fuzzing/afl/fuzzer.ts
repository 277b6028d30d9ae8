/** Keeps one `afl-fuzz` instance running: starts or resumes it, and restarts it with backoff. */
import { durationText } from '../../../base/strings/words.ts';
import { rm } from 'node:fs/promises';
import { stripVTControlCharacters } from 'node:util';
import { Child } from '../../process/child.ts';
import { exactEnvironment } from '../../process/raw-bytes.ts';
import { withoutLauncher } from '../../workers/launcher-variables.ts';
import type { HybridContext } from '../../../base/ports/hybrid.ts';
import type { CoverageBuild } from '../../../runner/findings/options.ts';
import { boundedText, FlockstepError, messageOf } from '../../../base/errors/errors.ts';
import { bareDriverArgv, harnessOf, impliedVariables, type Harness } from '../coverage/harness.ts';
import { returnMovedFiles, targetDirectory } from '../../workers/target-directory.ts';
import { TargetMemory } from '../coverage/target-memory.ts';
import { sanitizerVariables } from '../crashes/sanitizer-options.ts';
import { isEntry, namesIn } from './names.ts';
import { prepareInstance } from './resume.ts';
import { ForkServers } from '../fork-servers.ts';
import { KILL_MS, type Watchdog } from '../watchdog.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { doublingPauses } from '../../../base/async/waiting.ts';
import { makeDirectories } from '../../process/make-directories.ts';

export const FUZZER = 'afl-fuzz';

/**
 * The delay before a restart doubles from `least` up to `most`. It resets once an instance has run
 * for `most`.
 */
const BACKOFF_MS = { least: 1_000, most: 300_000 };
/**
 * If an instance fails this many times without ever starting to fuzz, the master exits with an
 * error.
 */
const FAILED_STARTS_MAX = 3;
const POLL_MS = 500;
/**
 * Warn if there is still no usable seed after this time. Normally the first seeds are ready within
 * seconds.
 */
const SEEDLESS_MS = 60_000;
/**
 * How long to wait for the output pipe to close after the fuzzer exits, since its fork server may
 * briefly keep it open.
 */
const PIPE_WAIT_MS = 500;
/**
 * A shell script that delays the fuzzer's start until its pid is registered with the watchdog,
 * which kills it if the master dies.
 */
const START_GATE_SCRIPT = 'read -r go && exec "$@" </dev/null 2>&1';

/** Startup errors of `afl-fuzz` that a restart cannot fix, each with its remedy. */
const REMEDIES: readonly (readonly [RegExp, string])[] = [
  [
    /core_pattern/,
    'this host pipes core dumps to a program, so AFL++ could miss crashes. ' +
      'Set AFL_I_DONT_CARE_ABOUT_MISSING_CRASHES=1 to accept that, or, as root, write "core" to ' +
      '/proc/sys/kernel/core_pattern',
  ],
  [/No instrumentation|shell script|not an ELF/, 'set --coverage to a binary built with afl-cc'],
  [
    /invalid option|requires an argument|Bad syntax|Multiple -/,
    'check the value of --fuzzer-options',
  ],
];
const ERROR_LINE =
  /^(?:\[-\] +(?:PROGRAM ABORT|SYSTEM ERROR) : |OS message : |afl-fuzz: |sh: )(.*)/;

export interface FuzzerSpec {
  /** The AFL++ sync directory (-o), which has a subdirectory for each instance. */
  readonly sync: string;
  /** The name of this instance and of its subdirectory. */
  readonly name: string;
  /** True for the main AFL++ instance (-M), and false for a secondary one (-S). */
  readonly isMain: boolean;
  /** The queue exported by the exploration, which seeds a new instance. */
  readonly seeds: string;
  readonly build: CoverageBuild;
  /** Extra arguments for `afl-fuzz`, from `--fuzzer-options`. */
  readonly options: readonly string[];
  /**
   * A directory on a local disk, for the input file that `afl-fuzz` rewrites for each execution.
   */
  readonly scratch: string;
  readonly watchdog: Watchdog;
}

interface RunEnd {
  readonly why: string;
  /** True if the process completed its startup and began to fuzz. */
  readonly hasFuzzed: boolean;
}

const argumentsOf = (spec: FuzzerSpec, resumes: boolean, harness: Harness): string[] => {
  const { sync, name, isMain, seeds, build, options } = spec;
  // Without -t, one slow seed makes afl-fuzz refuse to start.
  const timeoutOption = options.some((word) => word.startsWith('-t'))
    ? []
    : ['-t', `${build.hangMs}`];
  const directoryOptions = ['-i', resumes ? '-' : seeds, '-o', sync, isMain ? '-M' : '-S', name];
  const extension = build.extension === undefined ? [] : ['-e', build.extension];
  const target = bareDriverArgv(build, harness) ?? build.argv;
  return [...directoryOptions, ...timeoutOption, ...extension, ...options, '--', ...target];
};

/**
 * Returns the sanitizer options. Leak checks at exit are disabled in persistent mode, where one
 * process runs many inputs and the last input would be blamed for the leaks of all of them.
 */
const sanitizersFor = ({ isPersistent }: Harness): Record<string, string> => {
  const variables = sanitizerVariables(process.env, 'measure');
  if (isPersistent) variables['LSAN_OPTIONS'] += ':leak_check_at_exit=0';
  return variables;
};

const environmentOf = ({ isMain, scratch }: FuzzerSpec, harness: Harness): NodeJS.ProcessEnv => ({
  AFL_IMPORT_FIRST: '1',
  // How often, in minutes, the fuzzer imports inputs from other instances. The interval is short
  // for the main instance, because no other instance reads the exploration's queue. It is longer
  // for the secondary instances, because each of them scans the directories of all instances.
  AFL_SYNC_TIME: isMain ? '1' : '5',
  AFL_SKIP_CPUFREQ: '1',
  // Disable CPU binding: the batch system already binds processes to CPUs, so afl-fuzz would find
  // none free.
  ...(process.env['AFL_TRY_AFFINITY'] === undefined ? { AFL_NO_AFFINITY: '1' } : {}),
  ...withoutLauncher(exactEnvironment()),
  ...sanitizersFor(harness),
  ...impliedVariables(harness),
  AFL_NO_UI: '1',
  AFL_TMPDIR: scratch,
});

export class Fuzzer {
  readonly #spec: FuzzerSpec;
  readonly #context: HybridContext;
  readonly #stop = new AbortController();
  readonly #ended: Promise<void>;
  #child: Child | null = null;

  constructor(spec: FuzzerSpec, context: HybridContext) {
    this.#spec = spec;
    this.#context = context;
    this.#ended = this.#supervise().catch(context.fatal);
  }

  get #isStopped(): boolean {
    return this.#stop.signal.aborted;
  }

  async #supervise(): Promise<void> {
    const { clock, warn } = this.#context;
    const { name } = this.#spec;
    let hasFuzzed = false;
    let nextPauseMs = doublingPauses(BACKOFF_MS.least, BACKOFF_MS.most);
    for (let starts = 1; !this.#isStopped; starts++) {
      const startedAtMs = clock.now();
      const end = await this.#run().catch((error: unknown) => {
        ignoreFailure(error);
        return { why: messageOf(error), hasFuzzed: false };
      });
      if (end === null || this.#isStopped) return;
      hasFuzzed ||= end.hasFuzzed;
      const remedy = REMEDIES.find(([pattern]) => pattern.test(end.why))?.[1];
      if (!hasFuzzed && (starts >= FAILED_STARTS_MAX || remedy !== undefined)) {
        const text = [`${FUZZER} cannot start: ${end.why}`, remedy ?? []].flat().join('; ');
        throw new FlockstepError('E_FUZZER', boundedText(text));
      }
      if (clock.now() - startedAtMs >= BACKOFF_MS.most)
        nextPauseMs = doublingPauses(BACKOFF_MS.least, BACKOFF_MS.most);
      const pauseMs = nextPauseMs();
      // Delay the warning, because the signal that killed the fuzzer may be about to stop the
      // master too.
      await clock.sleep(POLL_MS, this.#stop.signal);
      if (hasFuzzed && !this.#isStopped)
        warn(`fuzzer ${name} exited (${end.why}); restarting in ${durationText(pauseMs)}`);
      await clock.sleep(pauseMs - POLL_MS, this.#stop.signal);
    }
  }

  /**
   * Waits until the instance may start. Returns true to resume it, false to start it afresh, or
   * null if it was stopped.
   */
  async #prepare(): Promise<boolean | null> {
    const { clock, hasValidProof, warn } = this.#context;
    const { sync, name, seeds, scratch, isMain } = this.#spec;
    await rm(scratch, { recursive: true, force: true });
    await makeDirectories(scratch, 0o700);
    for (let polls = 0; !this.#isStopped; polls++) {
      // Without a valid lock proof, another master may have taken over the instance's directory.
      if (hasValidProof()) {
        const resumes = await prepareInstance(`${sync}/${name}`);
        const isReady = resumes || (await namesIn(seeds)).some(isEntry);
        if (isReady && hasValidProof() && !this.#isStopped) return resumes;
        if (isMain && polls === SEEDLESS_MS / POLL_MS)
          warn(
            'the fuzzers cannot start until there is a usable seed. Add one that is between ' +
              '1 byte and 1 MiB and does not crash or hang the coverage build',
          );
      }
      await clock.sleep(POLL_MS, this.#stop.signal);
    }
    return null;
  }

  async #run(): Promise<RunEnd | null> {
    const { build, options, scratch, watchdog } = this.#spec;
    const harness = await harnessOf(build);
    const resumes = await this.#prepare();
    if (resumes === null || this.#isStopped) return null;
    const words = argumentsOf(this.#spec, resumes, harness);
    const child = new Child('/bin/sh', ['-c', START_GATE_SCRIPT, 'sh', FUZZER, ...words], {
      // Use a separate process group, so that only the master receives the terminal's signals.
      detached: true,
      stdio: ['pipe', 'pipe', 'ignore'],
      cwd: targetDirectory(scratch),
      env: environmentOf(this.#spec, harness),
      pipeWaitMs: () => PIPE_WAIT_MS,
    });
    this.#child = child;
    const errors: string[] = [];
    let hasFuzzed = false;
    child.readLines((coloured) => {
      const line = stripVTControlCharacters(coloured)
        .replaceAll(/\p{Cc}/gu, '')
        .trim();
      hasFuzzed ||= line.includes('All set and ready to roll');
      const error = ERROR_LINE.exec(line)?.[1];
      if (error !== undefined && errors.length < 2) errors.push(error);
    });
    const { pid } = child.process;
    if (pid !== undefined) watchdog.add(pid);
    child.process.stdin?.end('\n');
    const forkServers = new ForkServers(pid, watchdog);
    const memory = options.some((word) => word.startsWith('-m'))
      ? null
      : new TargetMemory(pid, build);
    const { status, signal, startError } = await child.ended;
    memory?.stop();
    forkServers.end();
    returnMovedFiles(scratch);
    if (pid !== undefined) watchdog.remove(pid);
    child.process.stdout?.destroy();
    if (startError !== null) throw startError;
    return { why: errors.join(': ') || (signal ?? `status ${status}`), hasFuzzed };
  }

  /** Resolves when the process has ended. */
  stop(): Promise<void> {
    this.#stop.abort();
    this.#child?.signal('SIGTERM');
    this.#child?.setDeadline(KILL_MS, KILL_MS);
    return this.#ended;
  }
}
