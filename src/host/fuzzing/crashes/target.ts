/**
 * Runs one build of the target on one input at a time, to diagnose a crash. It uses a private
 * directory, which contains:
 *
 * - `start.sh`: starts the program, directly or under the debugger.
 * - `input/`: a copy of the input.
 * - `logs/`: sanitizer reports, separate from the program's own output.
 */
import { shellWord } from '../../../base/strings/words.ts';
import { closeSync, openSync, readdirSync, writeFileSync } from 'node:fs';
import { chmod, copyFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { workingDirectory } from '../../process/raw-bytes.ts';
import { removeGradually } from '../../fs/remove-gradually.ts';
import type { CoverageBuild } from '../../../runner/findings/options.ts';
import { isStartFailureStatus, LOADER_ERROR } from '../../../runner/findings/start-failure.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import {
  clearTargetDirectory,
  returnMovedFiles,
  targetDirectory,
} from '../../workers/target-directory.ts';
import { createCapturePipes, type CapturePipe } from '../../workers/command/capture-pipe.ts';
import { treeOf } from '../../process/process-tree.ts';
import { createPrivateDirectory } from '../../workers/host-resources.ts';
import { HEADING } from './cause.ts';
import { Debugger, type Backtrace, type CapturePoint } from './debugger.ts';
import { formatAssignments, commandLine, invocationOf } from './invocation.ts';
import type { Invocation } from './invocation.ts';
import { limitMemory, STACK_SIGNAL } from './out-of-memory.ts';
import { KILL_WAIT_MS, type Processes } from './processes.ts';
import { AFFECTS_CRASHES, sanitizerVariables } from './sanitizer-options.ts';
import { RAW_FORMAT } from './symbolizer.ts';
import { readHead } from '../../fs/tail.ts';
import { TIMER_MS_MAX } from '../../process/clock.ts';

/**
 * The time limit is multiplied by this factor, because a sanitizer or debugger slows the program
 * down. `START_MS` is added because, unlike under AFL++, startup counts as run time.
 */
const SLOWDOWN = 10;
const START_MS = 20_000;
/** Extra time for a sanitizer that must symbolize stacks itself in order to apply suppressions. */
const SYMBOLS_MS = 120_000;
/**
 * Only the start of a sanitizer log and the end of stderr are read, since that is where the error
 * appears.
 */
const LOG_BYTES_MAX = 256 * 1024;
const MESSAGES_BYTES_MAX = 64 * 1024;
const LINE_CHARACTERS_MAX = 2_000;

const SHELL_ERROR = /(?<=start\.sh: (?:line )?\d+: )[^]+/;
/**
 * Sanitizers print this line to stderr regardless of log_path. It is removed so that the program's
 * own last message remains the last line.
 */
const SIGNAL_NOTICE = /^\w+Sanitizer:DEADLYSIGNAL\n/gm;
const SANITIZER_FAILED = [
  /^==\d+==.*(?:Shadow memory range|ReserveShadowMemoryRange|runtime does not come first).*/m,
  /^==\d+==.*Sanitizer has encountered a fatal error.*/m,
  /^FATAL: \w+Sanitizer(?:: unexpected memory mapping| can not mmap the shadow).*/m,
];
/** Matches the start of a relative library path in a stack frame. */
const RELATIVE_MODULE = /(?<=^ +#\d+ 0x[\da-f]+ \()(?![/<(]|linux-)/gm;

export interface TargetRun {
  /** How the program ended: a signal name, or a string such as `exit-101`. Null if it timed out. */
  readonly ending: string | null;
  /** A sanitizer's report, without symbols. Empty if there is none. */
  readonly report: string;
  /** The end of the program's standard error. */
  readonly messages: string;
  /** The reason why the sanitizer cannot work on this host, or null if it can. */
  readonly fault: string | null;
  /**
   * True if the program was killed for exceeding the memory limit. Any report then shows only its
   * stack at that moment.
   */
  readonly exceededMemory: boolean;
}

const truncateLines = (bytes: Buffer): string =>
  bytes
    .toString()
    .split('\n')
    .map((line) => line.slice(0, LINE_CHARACTERS_MAX))
    .join('\n');

/**
 * Extracts the report from stderr if the log has none. libFuzzer ignores log_path, as does gcc's
 * UBSan when combined with another sanitizer.
 */
const takeReport = (log: string, messages: string): Pick<TargetRun, 'report' | 'messages'> => {
  const start = [...messages.matchAll(new RegExp(HEADING, 'gm'))].at(-1)?.index;
  return start === undefined || HEADING.test(log)
    ? { report: log, messages }
    : { report: messages.slice(start) + log, messages: messages.slice(0, start) };
};

const findSanitizerFailure = (text: string): string | undefined =>
  SANITIZER_FAILED.map((pattern) => pattern.exec(text)?.[0]).find(Boolean);

export class TargetRunner {
  readonly invocation: Invocation;
  readonly #build: CoverageBuild;
  readonly #directory: string;
  /** The user's working directory. */
  readonly #userDirectory: string;
  readonly #processes: Processes;
  readonly #limitMs: number;
  /**
   * An open descriptor of the directory, used through /proc if its path cannot be quoted in
   * sanitizer options.
   */
  #descriptor: number | null = null;
  #pipe: CapturePipe | null = null;
  #debugger: Debugger | null = null;

  /** `directory` is an absolute path. Call `close` at the end. */
  constructor(
    build: CoverageBuild,
    isOfSanitizerBuild: boolean,
    directory: string,
    processes: Processes,
  ) {
    this.invocation = invocationOf(build, isOfSanitizerBuild);
    this.#build = build;
    this.#directory = directory;
    this.#userDirectory = build.directory ?? workingDirectory();
    this.#processes = processes;
    const options = Object.entries(sanitizerVariables(this.invocation.variables, 'report'));
    const needsSymbols = options.some(([, text]) => /(?:^|[\s,:])suppressions=/.test(text));
    const limitMs = START_MS + SLOWDOWN * build.hangMs + (needsSymbols ? SYMBOLS_MS : 0);
    this.#limitMs = Math.min(TIMER_MS_MAX, limitMs);
    createPrivateDirectory(directory);
    // Sanitizer options allow single or double quotes but no escapes, so a path that contains both
    // cannot be quoted.
    if (directory.includes('"') && directory.includes("'"))
      this.#descriptor = openSync(directory, 'r');
    const quotablePath =
      this.#descriptor === null ? directory : `/proc/${process.pid}/fd/${this.#descriptor}`;
    const quote = quotablePath.includes('"') ? "'" : '"';
    const ours = [
      `symbolize=${Number(needsSymbols)}`,
      `stack_trace_format="${RAW_FORMAT}"`,
      `log_path=${quote}${quotablePath}/logs/log${quote}`,
    ].join(':');
    const variables = {
      RUST_BACKTRACE: '1',
      ...this.invocation.variables,
      ...Object.fromEntries(options.map(([name, text]) => [name, `${text}:${ours}`])),
    };
    const input = shellWord(`${directory}/input/${this.invocation.inputName}`);
    const script = [
      'ulimit -c 0',
      // The CPU limit ends an infinite loop even if the master has been killed.
      `ulimit -t ${Math.ceil((2 * limitMs * availableParallelism()) / 1000)} 2>/dev/null`,
      `cd ${shellWord(targetDirectory(directory, this.#userDirectory))} || exit 127`,
      // Unset the inherited variables that affect crashes, so that only the values recorded for
      // this build or crash apply.
      `unset ${[...AFFECTS_CRASHES].filter((name) => name !== 'LD_LIBRARY_PATH').join(' ')}`,
      `export ${formatAssignments(variables).join(' ')}`,
      `exec </dev/null >/dev/null ${commandLine(this.invocation, input)}`,
    ];
    writeFileSync(`${directory}/start.sh`, bytesOfText(`${script.join('\n')}\n`));
  }

  /**
   * Resets the directory, because the previous run may have modified its input or written files
   * next to it.
   */
  async #prepare(inputPath: string): Promise<void> {
    for (const subdirectory of [`${this.#directory}/input`, `${this.#directory}/logs`]) {
      await removeGradually(subdirectory);
      createPrivateDirectory(subdirectory);
    }
    await clearTargetDirectory(this.#directory, this.#userDirectory);
    const copy = `${this.#directory}/input/${this.invocation.inputName}`;
    await copyFile(inputPath, copy);
    await chmod(copy, 0o600);
  }

  /** Throws if the program cannot be started. */
  async run(inputPath: string): Promise<TargetRun> {
    await this.#prepare(inputPath);
    const pipe = (this.#pipe ??= createCapturePipes(1)[0] as CapturePipe);
    let tail = Buffer.alloc(0);
    pipe.onData = (chunk) => {
      tail = Buffer.concat([tail, chunk]);
      // Truncate long lines first. A panic may print the whole input on one line, which must not
      // push the preceding location out of the buffer.
      if (tail.length > MESSAGES_BYTES_MAX)
        tail = Buffer.from(truncateLines(tail)).subarray(-MESSAGES_BYTES_MAX);
      return null;
    };
    const words = ['/bin/sh', `${this.#directory}/start.sh`];
    const child = this.#processes.start(words, ['ignore', 'ignore', pipe.hold()]);
    pipe.listen();
    child.setDeadline(this.#limitMs, KILL_WAIT_MS);
    const hasSanitizer = this.invocation.sanitizers.length > 0;
    const processes = (): number[] => (child.isRunning ? treeOf(child.process.pid as number) : []);
    const stopMemoryWatch = limitMemory(this.#build, processes, hasSanitizer);
    const { status, signal, startError, timedOut } = await child.ended;
    const exceededMemory = stopMemoryWatch();
    if (pipe.finish() === 'held') this.#closePipe();
    this.#processes.throwIfStopped();
    if (startError !== null) throw startError;
    const messages = truncateLines(tail).replaceAll(SIGNAL_NOTICE, '');
    const [refusal] =
      (isStartFailureStatus(status) && SHELL_ERROR.exec(messages)) ||
      ((isStartFailureStatus(status) || status === 1) && LOADER_ERROR.exec(messages)) ||
      [];
    if (refusal !== undefined) throw new Error(refusal.trim());
    const logs = `${this.#directory}/logs`;
    const texts = readdirSync(logs).map((name) =>
      truncateLines(readHead(`${logs}/${name}`, LOG_BYTES_MAX)),
    );
    const log = texts.find((text) => HEADING.test(text)) ?? texts[0] ?? '';
    // A report on standard error counts only if the program has a sanitizer and has failed.
    // Otherwise the program may merely have echoed its input.
    const stderrMayHoldReport = hasSanitizer && status !== 0 && !timedOut;
    const found = takeReport(log, stderrMayHoldReport ? messages : '');
    const hasReport = HEADING.test(found.report);
    return {
      ending: timedOut ? null : (signal ?? `exit-${status}`),
      report: hasReport
        ? found.report.replaceAll(RELATIVE_MODULE, () => `${this.#userDirectory}/`)
        : '',
      messages: stderrMayHoldReport ? found.messages : messages,
      fault: (stderrMayHoldReport && !hasReport && findSanitizerFailure(log + messages)) || null,
      exceededMemory,
    };
  }

  /**
   * Runs the program under gdb and returns its stack at `signal`, or, if that is omitted, at the
   * point where it exceeds the memory limit. Returns null if gdb fails, or if the program neither
   * receives the signal nor exits.
   */
  async backtrace(
    inputPath: string,
    signal?: string,
    capturePoint: CapturePoint = 'signal',
  ): Promise<Backtrace | 'exited' | null> {
    await this.#prepare(inputPath);
    if (this.#debugger?.isRunning !== true) {
      const script = `${this.#directory}/start.sh`;
      this.#debugger = new Debugger(this.#processes, this.invocation.program, script);
    }
    const session = this.#debugger;
    const stopMemoryWatch = limitMemory(this.#build, () => session.processes, signal === undefined);
    const backtrace = await session
      .backtrace(signal ?? STACK_SIGNAL, this.#limitMs, capturePoint)
      .finally(stopMemoryWatch);
    this.#processes.throwIfStopped();
    return signal === undefined && !stopMemoryWatch() ? null : backtrace;
  }

  #closePipe(): void {
    this.#pipe?.close();
    this.#pipe = null;
  }

  async close(): Promise<void> {
    this.#closePipe();
    await this.#debugger?.close();
    returnMovedFiles(this.#directory, this.#userDirectory);
    if (this.#descriptor !== null) closeSync(this.#descriptor);
    this.#descriptor = null;
  }
}
