/**
 * Measures inputs with `afl-showmap`, from AFL++ 4.00 on.
 *
 * Without `-r`, version 4.04c drops the edges whose count is not a power of two. It writes ordinary
 * maps also for crashes and hangs, so only its messages tell them apart.
 */
import { mkdirSync, readdirSync, readFileSync, statSync, unlinkSync, writeFileSync } from 'node:fs';
import { chmod, copyFile, rm } from 'node:fs/promises';
import { stripVTControlCharacters } from 'node:util';
import { yieldIfDue } from '../../fs/listing.ts';
import { Child, type ChildEnd } from '../../process/child.ts';
import { exactEnvironment } from '../../process/raw-bytes.ts';
import { withoutLauncher } from '../../workers/launcher-variables.ts';
import type { MeasuredFile, Unmeasured } from '../../../base/ports/children.ts';
import {
  parseMap,
  type Finding,
  type Measurement,
} from '../../../base/records/exploration/features.ts';
import { KILLED, OUT_OF_MEMORY } from '../../../base/records/exploration/memory.ts';
import type { CoverageBuild } from '../../../base/records/exploration/options.ts';
import { boundedText, messageOf } from '../../../base/errors/errors.ts';
import { createCapturePipes, type CapturePipe } from '../../workers/command/capture-pipe.ts';
import { markedEnvironment } from '../../process/process-group.ts';
import { signalName } from '../../workers/command/starter.ts';
import { sanitizerVariables } from '../crashes/sanitizer-options.ts';
import { bareDriverArgv, harnessOf, withExtension, AFL_INPUT } from './harness.ts';
import { returnMovedFiles, targetDirectory } from '../../workers/target-directory.ts';
import { GROWTH_MS_MAX, TargetMemory } from './target-memory.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { TIMER_MS_MAX } from '../../process/clock.ts';
import { withoutVariables } from '../../../base/records/environment.ts';

export const SHOWMAP = 'afl-showmap';

/** The time for a batch in addition to that of its inputs. */
const START_MS = 60_000;
/** The time between TERM and KILL. */
const STOP_MS = 2_000;
/** The time limit in `#endsByItself`. A slower program gets `#oneByOne`, with the same results. */
const TRIAL_MS = 1_000;
/** These variables change the messages or the maps. */
const WITHHELD = /^AFL_(?:QUIET|DEBUG|DEBUG_CHILD|CMIN_\w+)$/;

/** A batch skips an empty input, and reads only this much of a larger one. */
const BATCH_BYTES_MAX = 1024 * 1024;
/** The libraries of AFL_PRELOAD may need the program's symbols, so the shell must not load them. */
const EXEC = '[ -z "$TARGET_PRELOAD" ] || export LD_PRELOAD="$TARGET_PRELOAD"; exec "$@"';
/** Outside a batch, the program would inherit both streams of `afl-showmap`. */
const REDIRECTED = ['/bin/sh', '-c', `${EXEC} <"$0" >/dev/null`];
/** `afl-showmap` looks for the marks of persistent mode in the shell, and forks for each input. */
const FORKED = ['/bin/sh', '-c', EXEC, 'sh'];
/** Set by the shell, because `afl-showmap` pauses for 2 s if it gets this or AFL_DEFER_FORKSRV. */
const FORKED_LATE = ['/bin/sh', '-c', `export __AFL_DEFER_FORKSRV=1; ${EXEC}`, 'sh'];
/** Reads one path a line, and prints one status a line. The program may change its copy. */
const PRINT_STATUSES = `ulimit -c 0; while IFS= read -r file; do
rm -f "$0"; cat "$file" >"$0" || exit; "$@" </dev/null >/dev/null 2>&1; echo $?; done`;

export const fitsBatch = (bytes: number): boolean => bytes > 0 && bytes <= BATCH_BYTES_MAX;

const FATE = /^Processing .*\/(\d+)$|^\+\+\+ Program (?:killed by signal (\d+)|timed)/gm;
const ERROR = /(?:PROGRAM ABORT|SYSTEM ERROR) : .*|aborted by user/;
const UNNAMED = -1;

/** The key is the number of the input. The messages about a single input name none. */
const findingsIn = (messages: string): Map<number, Finding | null> => {
  const findings = new Map<number, Finding | null>();
  let number = UNNAMED;
  for (const match of messages.matchAll(FATE)) {
    if (match[1] !== undefined) {
      number = Number(match[1]);
      findings.set(number, null);
    } else if (match[2] === undefined) findings.set(number, { kind: 'hang' });
    else findings.set(number, { kind: 'crash', signal: signalName(Number(match[2])) });
  }
  return findings;
};

const takeMap = (path: string, finding: Finding | null): Measurement => {
  // Node reads UTF-8 in one native call.
  const features = parseMap(readFileSync(path, 'utf8'));
  unlinkSync(path);
  return finding === null ? { features } : { features, finding };
};

/** Why the call has failed, or ''. */
const faultOf = ({ status, signal, startError }: ChildEnd, messages: string): string => {
  if (startError !== null) return messageOf(startError);
  const [error] = ERROR.exec(messages) ?? [];
  if (error !== undefined) return error.replace(/^.* : /, '').trim();
  // A status up to 3 may only say that the last input has crashed or hung.
  return status === null || status > 3 ? `it ended with ${signal ?? `status ${status}`}` : '';
};

const NOT_MEASURED = `${SHOWMAP} could not measure with --coverage: `;

/** Throws a programming error again. */
const failure = (error: unknown): Unmeasured => {
  ignoreFailure(error);
  return { failed: boundedText(NOT_MEASURED + messageOf(error)) };
};

/** The cause alone, for a failure that `Showmap` has returned. */
export const causeOfFailure = ({ failed }: Unmeasured): string => failed.slice(NOT_MEASURED.length);

const environmentWith = (mark: string): NodeJS.ProcessEnv => {
  const inherited = withoutVariables(withoutLauncher(exactEnvironment()), WITHHELD);
  const added = {
    ...sanitizerVariables(process.env, 'measure'),
    AFL_PRINT_FILENAMES: '1',
    // Otherwise each call pauses for 2 s if the user has a variable of another version.
    AFL_IGNORE_UNKNOWN_ENVS: '1',
  };
  return markedEnvironment({ ...inherited, ...added }, mark);
};

const behindShell = ({ AFL_PRELOAD = '', ...others }: NodeJS.ProcessEnv): NodeJS.ProcessEnv => ({
  ...others,
  TARGET_PRELOAD: AFL_PRELOAD,
});

/** The words after `--`, and what they need. */
interface Launch {
  readonly argv: readonly string[];
  readonly environment: NodeJS.ProcessEnv;
  /** The file that the program gets. */
  readonly current: string;
  /** Replaces the build's. */
  readonly hangMs?: number;
  /** An input that is still growing at the time limit may continue up to the memory limit. */
  readonly mayGrow?: boolean;
}

type Measured = Map<number, Measurement> | Unmeasured;

/** Calls of one instance must not overlap. */
export class Showmap {
  readonly #build: CoverageBuild;
  readonly #directory: string;
  readonly #environment: NodeJS.ProcessEnv;
  /** Takes the messages, because Node's own pipe would wake this process for each line. */
  #pipe: CapturePipe | null = null;
  #child: Child | null = null;
  #isClosed = false;
  /** The memory watch of the latest call. */
  #memory: TargetMemory | null = null;
  /** A call since the last `checkMemory` has seen a program grow towards the limit. */
  #hasGrown = false;
  /** Whether the persistent program ends after one input if it is forked. Null until it is tried. */
  #canFork: boolean | null = null;

  /**
   * Uses the names `map`, `maps`, `trial`, `current…` and that of `targetDirectory` in `directory`,
   * which is an absolute path. With `mark`, `killMarked` finds the processes that inputs leave running.
   */
  constructor(build: CoverageBuild, directory: string, mark: string) {
    this.#build = build;
    this.#environment = environmentWith(mark);
    // `afl-showmap` takes a map below /dev/, as in /dev/shm, for a device that exists already.
    this.#directory = `/.${directory}`;
  }

  /**
   * Measures the `count` files in this folder of the directory, which are named by numbers. The
   * result is valid for those that `fitsBatch` accepts. Each runs in a process of its own, so that
   * none sees what another has left, and LSan looks for its leaks.
   */
  async measure(folder: string, count: number, extension?: string): Promise<Measured> {
    const harness = await harnessOf(this.#build);
    const { argv } = this.#build;
    const direct = { argv, environment: this.#environment, current: this.#current(extension) };
    const [driver] = bareDriverArgv(this.#build, harness) ?? [];
    if (driver !== undefined)
      return this.#batch(folder, count, { ...direct, argv: [driver, '-1'] });
    if (!harness.isPersistent) return this.#batch(folder, count, direct);
    const starter = harness.isDeferred ? FORKED_LATE : FORKED;
    const environment = behindShell(this.#environment);
    const forked = { ...direct, argv: [...starter, ...argv], environment };
    this.#canFork ??= await this.#endsByItself(forked);
    return this.#canFork ? this.#batch(folder, count, forked) : this.#oneByOne(folder, direct);
  }

  #current(extension = this.#build.extension): string {
    return `${this.#directory}/${withExtension('current', extension)}`;
  }

  /** In later versions of AFL++, `__AFL_LOOP` waits for the next input under any fork server. */
  async #endsByItself(launch: Launch): Promise<boolean> {
    mkdirSync(`${this.#directory}/trial`, { recursive: true });
    writeFileSync(`${this.#directory}/trial/0`, '\n');
    const measured = await this.#batch('trial', 1, { ...launch, hangMs: TRIAL_MS });
    return !('failed' in measured) && measured.get(0)?.finding?.kind !== 'hang';
  }

  /** Without the fork server the start counts as run time, so a hang must also happen with it. */
  async #oneByOne(folder: string, persistent: Launch): Promise<Measured> {
    const measurements = new Map<number, Measurement>();
    const hangs: number[] = [];
    for (const name of readdirSync(`${this.#directory}/${folder}`)) {
      const path = `${this.#directory}/${folder}/${name}`;
      if (!fitsBatch(statSync(path).size)) continue;
      const measured = await this.measureAlone(path, { current: persistent.current });
      if ('failed' in measured) return measured;
      measurements.set(Number(name), measured);
      if (measured.finding?.kind === 'hang') hangs.push(Number(name));
    }
    if (hangs.length === 0) return measurements;
    const served = await this.#batch(folder, measurements.size, persistent);
    if ('failed' in served) return served;
    for (const number of hangs) measurements.set(number, served.get(number) ?? { features: null });
    return measurements;
  }

  async #batch(folder: string, count: number, launch: Launch): Promise<Measured> {
    const maps = `${this.#directory}/maps`;
    const options = ['-i', `${this.#directory}/${folder}`, '-o', maps];
    try {
      const measurements = new Map<number, Measurement>();
      for (const [number, finding] of findingsIn(await this.#run(options, launch, count))) {
        await yieldIfDue();
        measurements.set(number, takeMap(`${maps}/${number}`, finding));
      }
      return measurements;
    } catch (error) {
      return failure(error);
    }
  }

  /** Measures a file of any size. It costs as much as dozens in a batch. */
  async measureAlone(
    path: string,
    { current = this.#current(), mayGrow = false } = {},
  ): Promise<Measurement | Unmeasured> {
    const map = `${this.#directory}/map`;
    const argv = [...REDIRECTED, current, ...this.#build.argv];
    const launch = { argv, environment: behindShell(this.#environment), current, mayGrow };
    try {
      // The program may change the file that it gets.
      await copyFile(path, current);
      await chmod(current, 0o600);
      const messages = await this.#run(['-o', map], launch, 1);
      await rm(current, { force: true });
      return takeMap(map, findingsIn(messages).get(UNNAMED) ?? null);
    } catch (error) {
      return failure(error);
    }
  }

  /**
   * Adds a finding to each of these files on which the program exits with the status of a crash. They run
   * without `afl-showmap`, which never shows a status, although it reads AFL_CRASH_EXITCODE.
   */
  async checkStatuses(files: readonly MeasuredFile[]): Promise<Unmeasured | null> {
    const { crashStatuses } = await harnessOf(this.#build);
    const sound = files.filter(({ finding }) => finding === undefined);
    if (crashStatuses.length === 0 || sound.length === 0) return null;
    if (this.#isClosed) return failure('it was stopped');
    const current = this.#current();
    const { argv, hangMs } = this.#build;
    const words = [
      ...REDIRECTED,
      current,
      ...argv.map((word) => word.replace(AFL_INPUT, () => current)),
    ];
    // Without a fork server, the program needs time to start.
    const limit = ['timeout', '-s', 'KILL', `${Math.ceil(hangMs / 1000) + 1}`];
    const child = new Child('/bin/sh', ['-c', PRINT_STATUSES, current, ...limit, ...words], {
      detached: true,
      signalsGroup: true,
      stdio: ['pipe', 'pipe', 'ignore'],
      cwd: targetDirectory(this.#directory),
      env: behindShell(this.#environment),
    });
    this.#child = child;
    const found: number[] = [];
    child.readLines((line) => found.push(Number(line)));
    child.process.stdin?.end(sound.map(({ path }) => `${path}\n`).join(''));
    await child.ended;
    this.#child = null;
    for (const [at, status] of found.entries())
      if (crashStatuses.includes(status))
        Object.assign(sound[at] as MeasuredFile, { finding: { kind: 'crash' } });
    return found.length === sound.length ? null : failure('not all exit statuses were read');
  }

  /**
   * Finds the measured files that are out of memory, and corrects their measurements. Each candidate
   * runs alone, because the memory of a persistent loop is also that of the inputs before it, and
   * because the time limit may come before the memory limit.
   */
  async checkMemory(files: MeasuredFile[]): Promise<Unmeasured | null> {
    const hasGrown = this.#hasGrown;
    for (const [number, { finding, ...file }] of files.entries()) {
      const isKilled = finding?.signal === KILLED.signal && this.#build.memoryBytes !== undefined;
      if (!isKilled && !(finding?.kind === 'hang' && hasGrown)) continue;
      const alone = await this.measureAlone(file.path, { mayGrow: true });
      if ('failed' in alone) return alone;
      if (this.#memory?.hasExceeded === true)
        files[number] = { ...file, ...alone, finding: KILLED, examination: OUT_OF_MEMORY };
      else if (isKilled && this.#memory?.hasStalled === true)
        files[number] = { ...file, ...alone, finding: { kind: 'hang' } };
      else if (isKilled) files[number] = { ...file, ...alone };
    }
    this.#hasGrown = false;
    return null;
  }

  /** Returns the messages, and throws if the call fails. */
  async #run(words: readonly string[], launch: Launch, count: number): Promise<string> {
    const { mayGrow } = launch;
    if (this.#isClosed) throw new Error('it was stopped');
    const hangMs = Math.max(launch.hangMs ?? this.#build.hangMs, mayGrow ? GROWTH_MS_MAX : 0);
    const pipe = (this.#pipe ??= createCapturePipes(1)[0] as CapturePipe);
    const chunks: Buffer[] = [];
    pipe.onData = (chunk) => {
      chunks.push(chunk);
      return null;
    };
    const common = ['-r', '-t', `${hangMs}`, '-H', launch.current];
    const child = new Child(SHOWMAP, [...common, ...words, '--', ...launch.argv], {
      // Its own process group, so that the terminal's INT lets it finish like a command.
      detached: true,
      stdio: ['ignore', pipe.hold(), 'ignore'],
      cwd: targetDirectory(this.#directory),
      env: launch.environment,
    });
    this.#child = child;
    pipe.listen();
    child.setDeadline(Math.min(TIMER_MS_MAX, START_MS + 2 * count * hangMs), STOP_MS);
    const memory = (this.#memory = new TargetMemory(child.process.pid, this.#build, mayGrow));
    const end = await child.ended;
    memory.stop();
    // After `kill -9`, a batch system may empty the scratch directory before another master looks.
    returnMovedFiles(this.#directory);
    this.#hasGrown ||= memory.hasGrown;
    this.#child = null;
    if (pipe.finish() === 'held') this.#closePipe();
    const messages = stripVTControlCharacters(Buffer.concat(chunks).toString());
    const fault = faultOf(end, messages);
    if (fault !== '') throw new Error(fault);
    return messages;
  }

  #closePipe(): void {
    this.#pipe?.close();
    this.#pipe = null;
  }

  /** Ends a running measurement, and fails all later ones. */
  async close(): Promise<void> {
    this.#isClosed = true;
    // On TERM it kills the input that is running, which KILL would leave behind.
    this.#child?.signal('SIGTERM');
    this.#child?.setDeadline(STOP_MS);
    await this.#child?.ended;
    this.#closePipe();
    returnMovedFiles(this.#directory);
  }
}
