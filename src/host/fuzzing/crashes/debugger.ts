/**
 * Gets the stack trace of a crash from gdb, for a build without a sanitizer. One gdb session serves
 * many inputs. Only addresses are extracted, so that symbolizer.ts names the frames in the same way
 * as for sanitizer reports.
 */
import type { Child } from '../../process/child.ts';
import { treeOf } from '../../process/process-tree.ts';
import { STACK_OVERFLOW } from '../../../runner/findings/bugs.ts';
import { THROWN } from './cause.ts';
import { KILL_WAIT_MS, type Processes } from './processes.ts';
import { loadModule } from './symbolizer.ts';

/** The same frame limit as the sanitizers use. */
const STACK_FRAMES_MAX = 256;
const DONE = '@done';
/**
 * A fault this close to the stack pointer counts as a stack overflow. ASan uses the same bounds.
 */
const NEAR_STACK_BYTES = { below: 4096, above: 0xffff };

const SETTINGS = [
  'auto-load off',
  'debuginfod enabled off',
  'debug-file-directory',
  'confirm off',
  // The expressions in our gdb commands use C syntax, whatever the program's language.
  'language c',
  'width 0',
  'height 0',
  'prompt',
  'disable-randomization off',
  'backtrace past-main on',
  'breakpoint pending on',
];

const PRINT_FRAME = String.raw`printf "@frame 0x%lx 0x%lx\n", $pc, $sp`;
/**
 * Prints each frame in a loop, because gdb's `backtrace` omits some addresses. The loop ends with
 * an error at the outermost frame.
 */
const PRINT_STACK = [
  'set $count = 0',
  `while $count++ < ${STACK_FRAMES_MAX}`,
  PRINT_FRAME,
  'up-silently',
  'end',
];
const THROW = '@throw';
const OBJECT = /@object (thrown|rethrown) (\w+)$/;

/**
 * Sets a breakpoint that runs `actions` and continues. The actions must not fail, because gdb would
 * then skip `continue`.
 */
const breakpointCommands = (location: string, ...actions: string[]): string[] => [
  `break ${location}`,
  'commands',
  'silent',
  ...actions,
  'continue',
  'end',
];

/**
 * gdb commands that print the stack at each C++ throw, to find where the fatal exception
 * originated.
 *
 * A rethrow (`throw;`) does not call __cxa_throw. It is matched to the original throw by the
 * address of the exception object, which libstdc++'s SystemTap probes provide (eh_throw.cc). The
 * default terminate handler itself rethrows the uncaught exception (vterminate.cc), so the last
 * rethrow identifies the fatal one. If the probes are unavailable, the last throw is assumed to be
 * fatal.
 */
const PRINT_EACH_THROW = [
  ...['throw', 'rethrow'].flatMap((probe) =>
    breakpointCommands(
      `-probe-stap libstdcxx:${probe}`,
      String.raw`printf "@object ${probe}n %lx\n", $_probe_arg0`,
    ),
  ),
  ...breakpointCommands(
    '__cxa_throw',
    String.raw`echo ${THROW}\n`,
    `frame apply ${STACK_FRAMES_MAX} -q -s ${PRINT_FRAME}`,
  ),
];

/**
 * Where to capture the stack: at the fatal signal, or at the throw of the C++ exception that caused
 * it.
 */
export type CapturePoint = 'signal' | 'throw';

const MAPPING = /^ *(0x[\da-f]+) +(0x[\da-f]+) +0x[\da-f]+ +(0x[\da-f]+) +(?:[-rwxps]{4} +)?(.*)/gm;
const FRAME = /(?<=@frame )0x[\da-f]+ .*/g;

export interface Backtrace {
  /** The stack in the format of a sanitizer report, without symbols. */
  readonly report: string;
  /** The signal, or `stack-overflow`. */
  readonly ending: string;
}

const parseBacktrace = async (output: string, signal: string): Promise<Backtrace | null> => {
  if (!output.includes(`received signal ${signal},`)) return null;
  const mappings = Array.from(output.matchAll(MAPPING), ([, start, end, offset, path = '']) => ({
    start: Number(start),
    end: Number(end),
    offset: Number(offset),
    path: path.trimEnd(),
  }));
  const frames: string[] = [];
  // The set removes inlined frames, which have the same address and stack pointer as their caller.
  for (const frame of new Set(output.match(FRAME))) {
    const [text] = frame.split(' ');
    // Subtract 1 from a return address, which may belong to the next line or function.
    const address = Number(text) - (frames.length > 0 ? 1 : 0);
    const { path = '' } =
      mappings.find(({ start, end }) => start <= address && address < end) ?? {};
    const start = mappings.find((each) => each.path === path && each.offset === 0)?.start ?? 0;
    const module = path.startsWith('/') ? await loadModule(path) : null;
    const offset = module === null ? 0 : address - start + (module.symbols?.base ?? 0);
    const location = module === null && path !== '[vdso]' ? '' : `${path}+0x${offset.toString(16)}`;
    frames.push(`    #${frames.length} ${text} (${location || '<unknown module>'})\n`);
  }
  if (output.startsWith(THROW)) return { report: `${THROWN}\n${frames.join('')}`, ending: signal };
  const [, fault, stackPointer] = /@fault (0x[\da-f]+) (0x[\da-f]+)/m.exec(output) ?? [];
  const distance = Number(fault) - Number(stackPointer);
  const isStackOverflow =
    signal === 'SIGSEGV' &&
    distance > -NEAR_STACK_BYTES.below &&
    distance < NEAR_STACK_BYTES.above &&
    // A fault inside the mapped stack or just above it is not a stack overflow. It indicates a jump
    // into the stack, or a write past the outermost frame.
    !mappings.some(
      ({ start, end, path }) =>
        path === '[stack]' && Number(fault) >= start && Number(fault) <= end + 4096,
    );
  const addressText = fault !== undefined && /SEGV|BUS/.test(signal) ? ` at address ${fault}` : '';
  const heading = `gdb: ${signal}${addressText}${isStackOverflow ? ` (${STACK_OVERFLOW})` : ''}\n`;
  return { report: heading + frames.join(''), ending: isStackOverflow ? STACK_OVERFLOW : signal };
};

export class Debugger {
  readonly #child: Child;
  #output = '';
  /** The stack printed at each throw, keyed by the address of the exception object. */
  readonly #throws = new Map<string, string>();
  #onDone = (): void => undefined;

  /** `script` is a file for /bin/sh that executes `program`. */
  constructor(processes: Processes, program: string, script: string) {
    const settings = [...SETTINGS, 'exec-wrapper /bin/sh "$START_SCRIPT"'];
    const words = settings.flatMap((setting) => ['-iex', `set ${setting}`]);
    this.#child = processes.start(
      ['gdb', '-nx', '-q', ...words, program],
      ['pipe', 'pipe', 'ignore'],
      { SHELL: '/bin/sh', START_SCRIPT: script, LANGUAGE: 'C' },
    );
    this.#child.readLines((line) => {
      const [, event, object = ''] = OBJECT.exec(line) ?? [];
      if (line.endsWith(DONE)) this.#onDone();
      else if (event === 'thrown') this.#throws.set(object, this.#output);
      else if (event === 'rethrown') this.#output = this.#throws.get(object) ?? '';
      else if (line.endsWith(THROW)) this.#output = `${THROW}\n`;
      else if (/@f|^ *0x|received signal|^\[Inferior .* exited/.test(line))
        this.#output += `${line}\n`;
    });
  }

  get isRunning(): boolean {
    return this.#child.isRunning;
  }

  /** The program that is being debugged, with its descendants. */
  get processes(): number[] {
    const { pid } = this.#child.process;
    return pid === undefined || !this.isRunning ? [] : treeOf(pid).slice(1);
  }

  /**
   * Runs the script once under gdb. Returns the stack if the program receives `signal`, 'exited' if
   * it exits, and otherwise null, as after a timeout.
   */
  async backtrace(
    signal: string,
    limitMs: number,
    capturePoint: CapturePoint,
  ): Promise<Backtrace | 'exited' | null> {
    const commands = [
      'handle all nostop noprint pass',
      ...(signal === 'SIGTRAP' ? [] : [`handle ${signal} stop print`]),
      'delete',
      ...(capturePoint === 'throw' ? PRINT_EACH_THROW : []),
      'run',
      'info proc mappings',
      String.raw`printf "@fault 0x%lx 0x%lx\n", $_siginfo._sifields._sigfault.si_addr, $sp`,
      ...(capturePoint === 'signal' ? PRINT_STACK : []),
      'kill',
      String.raw`echo ${DONE}\n`,
    ];
    this.#output = '';
    this.#throws.clear();
    const done = new Promise<void>((resolve) => (this.#onDone = resolve));
    const timer = setTimeout(() => this.#child.setDeadline(0, KILL_WAIT_MS), limitMs);
    this.#child.process.stdin?.write(`${commands.join('\n')}\n`);
    await Promise.race([done, this.#child.exited, this.#child.ended]);
    clearTimeout(timer);
    return this.#output.includes('[Inferior ') ? 'exited' : parseBacktrace(this.#output, signal);
  }

  /** Lets gdb exit normally, so that it reaps the program first. */
  async close(): Promise<void> {
    this.#child.process.stdin?.end();
    this.#child.setDeadline(KILL_WAIT_MS);
    await this.#child.ended;
  }
}
