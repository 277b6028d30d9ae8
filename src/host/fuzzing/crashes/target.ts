/**
 * Runs one build on one input, in a directory of its own:
 *
 *   start.sh    starts the program, also under the debugger
 *   input/      a copy of the input
 *   logs/       the reports of sanitizers, apart from what the program prints
 */
import { closeSync, openSync, readdirSync, writeFileSync } from 'node:fs';
import { chmod, copyFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { workingDirectory } from '../../process/raw-bytes.ts';
import { removeGradually } from '../../fs/remove-gradually.ts';
import type { CoverageBuild } from '../../../base/records/exploration/options.ts';
import { isStartStatus, LOADER_ERROR } from '../../../base/records/exploration/start-failure.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import {
  clearTargetDirectory,
  returnMovedFiles,
  targetDirectory,
} from '../../workers/target-directory.ts';
import { createCapturePipes, type CapturePipe } from '../../workers/command/capture-pipe.ts';
import { treeOf } from '../../process/process-tree.ts';
import { makePrivateDirectory } from '../../workers/host-resources.ts';
import { HEADING } from './cause.ts';
import { Debugger, type Backtrace, type Moment } from './debugger.ts';
import { assignments, commandLine, invocationOf, shellWord } from './invocation.ts';
import type { Invocation } from './invocation.ts';
import { limitMemory, STACK_SIGNAL } from './out-of-memory.ts';
import { KILL_WAIT_MS, type Processes } from './processes.ts';
import { AFFECTS_CRASHES, sanitizerVariables } from './sanitizer-options.ts';
import { RAW_FORMAT } from './symbolizer.ts';
import { readHead } from '../../fs/tail.ts';
import { TIMER_MS_MAX } from '../../process/clock.ts';

/** A sanitizer or a debugger slows the program down. Unlike in AFL++, its start counts as run time. */
const SLOWDOWN = 10;
const START_MS = 20_000;
/** For a sanitizer that must look up names itself, to apply suppressions. */
const SYMBOLS_MS = 120_000;
/** An error is at the start of a log, and at the end of standard error. */
const LOG_BYTES_MAX = 256 * 1024;
const MESSAGES_BYTES_MAX = 64 * 1024;
const LINE_CHARACTERS_MAX = 2_000;

const SHELL_ERROR = /(?<=start\.sh: (?:line )?\d+: )[^]+/;
/** This line ignores log_path, and would follow the program's last words. */
const SIGNAL_NOTICE = /^\w+Sanitizer:DEADLYSIGNAL\n/gm;
const SANITIZER_FAILED = [
  /^==\d+==.*(?:Shadow memory range|ReserveShadowMemoryRange|runtime does not come first).*/m,
  /^==\d+==.*Sanitizer has encountered a fatal error.*/m,
  /^FATAL: \w+Sanitizer(?:: unexpected memory mapping| can not mmap the shadow).*/m,
];
/** Where a frame names a library that was found by a relative path. */
const RELATIVE_MODULE = /(?<=^ +#\d+ 0x[\da-f]+ \()(?![/<(]|linux-)/gm;

export interface Run {
  /** The signal, or a text such as `exit-101`. Null if the program did not end in time. */
  readonly ending: string | null;
  /** A sanitizer's report, without symbols. Empty if there is none. */
  readonly report: string;
  readonly messages: string;
  /** Why the sanitizer cannot work on this host, or ''. */
  readonly fault: string;
  /** It was ended above the memory limit. A report then shows only where it was. */
  readonly exceededMemory: boolean;
}

const shortLines = (bytes: Buffer): string =>
  bytes
    .toString()
    .split('\n')
    .map((line) => line.slice(0, LINE_CHARACTERS_MAX))
    .join('\n');

/** libFuzzer ignores log_path, and so does UBSan of gcc beside another sanitizer. */
const takeReport = (log: string, messages: string): Pick<Run, 'report' | 'messages'> => {
  const start = [...messages.matchAll(new RegExp(HEADING, 'gm'))].at(-1)?.index;
  return start === undefined || HEADING.test(log)
    ? { report: log, messages }
    : { report: messages.slice(start) + log, messages: messages.slice(0, start) };
};

const faultIn = (text: string): string | undefined =>
  SANITIZER_FAILED.map((pattern) => pattern.exec(text)?.[0]).find(Boolean);

export class Target {
  readonly invocation: Invocation;
  readonly #build: CoverageBuild;
  readonly #directory: string;
  /** The user's working directory. */
  readonly #source: string;
  readonly #processes: Processes;
  readonly #limitMs: number;
  /** A descriptor of the directory, if a sanitizer cannot be given its path. */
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
    this.#source = build.directory ?? workingDirectory();
    this.#processes = processes;
    const options = Object.entries(sanitizerVariables(this.invocation.variables, 'report'));
    const needsNames = options.some(([, text]) => /(?:^|[\s,:])suppressions=/.test(text));
    const limitMs = START_MS + SLOWDOWN * build.hangMs + (needsNames ? SYMBOLS_MS : 0);
    this.#limitMs = Math.min(TIMER_MS_MAX, limitMs);
    makePrivateDirectory(directory);
    // The options of a sanitizer have two kinds of quotes, and no way to escape one.
    if (directory.includes('"') && directory.includes("'"))
      this.#descriptor = openSync(directory, 'r');
    const named =
      this.#descriptor === null ? directory : `/proc/${process.pid}/fd/${this.#descriptor}`;
    const quote = named.includes('"') ? "'" : '"';
    const ours = [
      `symbolize=${Number(needsNames)}`,
      `stack_trace_format="${RAW_FORMAT}"`,
      `log_path=${quote}${named}/logs/log${quote}`,
    ].join(':');
    const variables = {
      RUST_BACKTRACE: '1',
      ...this.invocation.variables,
      ...Object.fromEntries(options.map(([name, text]) => [name, `${text}:${ours}`])),
    };
    const input = shellWord(`${directory}/input/${this.invocation.inputName}`);
    const script = [
      'ulimit -c 0',
      // This ends an endless loop even if the master has been killed.
      `ulimit -t ${Math.ceil((2 * limitMs * availableParallelism()) / 1000)} 2>/dev/null`,
      `cd ${shellWord(targetDirectory(directory, this.#source))} || exit 127`,
      // The crash may have been found without a variable that this process has.
      `unset ${[...AFFECTS_CRASHES].filter((name) => name !== 'LD_LIBRARY_PATH').join(' ')}`,
      `export ${assignments(variables).join(' ')}`,
      `exec </dev/null >/dev/null ${commandLine(this.invocation, input)}`,
    ];
    writeFileSync(`${directory}/start.sh`, bytesOfText(`${script.join('\n')}\n`));
  }

  /** The program may have changed its input, or written files beside it. */
  async #prepare(inputPath: string): Promise<void> {
    for (const folder of [`${this.#directory}/input`, `${this.#directory}/logs`]) {
      await removeGradually(folder);
      makePrivateDirectory(folder);
    }
    await clearTargetDirectory(this.#directory, this.#source);
    const copy = `${this.#directory}/input/${this.invocation.inputName}`;
    await copyFile(inputPath, copy);
    await chmod(copy, 0o600);
  }

  /** Throws if the program cannot be started. */
  async run(inputPath: string): Promise<Run> {
    await this.#prepare(inputPath);
    const pipe = (this.#pipe ??= createCapturePipes(1)[0] as CapturePipe);
    let tail = Buffer.alloc(0);
    pipe.onData = (chunk) => {
      tail = Buffer.concat([tail, chunk]);
      // A panic may print the whole input in one line, which must not displace the place before it.
      if (tail.length > MESSAGES_BYTES_MAX)
        tail = Buffer.from(shortLines(tail)).subarray(-MESSAGES_BYTES_MAX);
      return null;
    };
    const words = ['/bin/sh', `${this.#directory}/start.sh`];
    const child = this.#processes.start(words, ['ignore', 'ignore', pipe.hold()]);
    pipe.listen();
    child.setDeadline(this.#limitMs, KILL_WAIT_MS);
    const hasRuntime = this.invocation.sanitizers.length > 0;
    const processes = (): number[] => (child.isRunning ? treeOf(child.process.pid as number) : []);
    const endWatch = limitMemory(this.#build, processes, hasRuntime);
    const { status, signal, startError, timedOut } = await child.ended;
    const exceededMemory = endWatch();
    if (pipe.finish() === 'held') this.#closePipe();
    this.#processes.throwIfStopped();
    if (startError !== null) throw startError;
    const messages = shortLines(tail).replaceAll(SIGNAL_NOTICE, '');
    const [refusal] =
      (isStartStatus(status) && SHELL_ERROR.exec(messages)) ||
      ((isStartStatus(status) || status === 1) && LOADER_ERROR.exec(messages)) ||
      [];
    if (refusal !== undefined) throw new Error(refusal.trim());
    const logs = `${this.#directory}/logs`;
    const texts = readdirSync(logs).map((name) =>
      shortLines(readHead(`${logs}/${name}`, LOG_BYTES_MAX)),
    );
    const log = texts.find((text) => HEADING.test(text)) ?? texts[0] ?? '';
    // A report on standard error counts only if the program has a sanitizer and has failed. Otherwise
    // the program may merely have echoed its input.
    const isTrusted = hasRuntime && status !== 0 && !timedOut;
    const found = takeReport(log, isTrusted ? messages : '');
    const hasReport = HEADING.test(found.report);
    return {
      ending: timedOut ? null : (signal ?? `exit-${status}`),
      report: hasReport ? found.report.replaceAll(RELATIVE_MODULE, () => `${this.#source}/`) : '',
      messages: isTrusted ? found.messages : messages,
      fault: (isTrusted && !hasReport && faultIn(log + messages)) || '',
      exceededMemory,
    };
  }

  /**
   * Returns null if gdb does not work, or sees neither this signal nor an exit. Without a signal, it
   * returns where the program exceeds the memory limit.
   */
  async backtrace(
    inputPath: string,
    signal?: string,
    moment: Moment = 'signal',
  ): Promise<Backtrace | 'exited' | null> {
    await this.#prepare(inputPath);
    if (this.#debugger?.isRunning !== true) {
      const script = `${this.#directory}/start.sh`;
      this.#debugger = new Debugger(this.#processes, this.invocation.program, script);
    }
    const session = this.#debugger;
    const endWatch = limitMemory(this.#build, () => session.processes, signal === undefined);
    const backtrace = await session
      .backtrace(signal ?? STACK_SIGNAL, this.#limitMs, moment)
      .finally(endWatch);
    this.#processes.throwIfStopped();
    return signal === undefined && !endWatch() ? null : backtrace;
  }

  #closePipe(): void {
    this.#pipe?.close();
    this.#pipe = null;
  }

  async close(): Promise<void> {
    this.#closePipe();
    await this.#debugger?.close();
    returnMovedFiles(this.#directory, this.#source);
    if (this.#descriptor !== null) closeSync(this.#descriptor);
    this.#descriptor = null;
  }
}
