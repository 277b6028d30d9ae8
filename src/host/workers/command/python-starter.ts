/**
 * Starts commands through a small Python process (starter.py). A start costs Node several
 * milliseconds of processor time, and a small process a fraction of that.
 *
 * Python is optional. The fallback starts a command if Python is missing, not yet ready or gone, or
 * has failed to start that command, so errors are the same in every case. No command runs twice,
 * because Python reports a failure only if the command has not begun.
 *
 * If Python ends before its commands, their exit status is lost. They are killed, including those
 * whose start it had not reported, and reported as ended by SIGKILL. A command that had just
 * succeeded may therefore be repeated, but a success is never invented.
 */
import { readFileSync } from 'node:fs';
import { delimiter, isAbsolute, join } from 'node:path';
import { below } from '../../../base/template/working-directory.ts';
import { Child } from '../../process/child.ts';
import type { Usage } from '../../../base/records/items/item.ts';
import type { CapturePipe } from './capture-pipe.ts';
import { locateProgram, ELF_MAGIC } from '../../process/locate-program.ts';
import { killMarked, signalGroup } from '../../process/process-group.ts';
import {
  endingOf,
  signalName,
  type Starter,
  type StartEvents,
  type StartRequest,
} from './starter.ts';
import { bytesOfText, hasRawBytes } from '../../../base/strings/bytes.ts';
import { packageFile } from '../../process/package-files.ts';
import { readHead } from '../../fs/tail.ts';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';
import { withinRealTime } from '../../process/clock.ts';
import { ThreadStarter } from './thread-starter.ts';

/**
 * A child is found by its environment, which it has only after exec. That takes at most this time.
 */
const EXEC_MS_MAX = 100;
const REAP_MS_MAX = 500;

interface Command {
  readonly request: StartRequest;
  readonly events: StartEvents;
  pid: number | null;
}

/** `pairs` are words of the form KEY=FIGURE. The master validates the keys with the result. */
const usageOf = (pairs: readonly string[]): Usage | undefined => {
  const figures: Partial<Record<keyof Usage, number>> = {};
  for (const pair of pairs) {
    const at = pair.indexOf('=');
    figures[pair.slice(0, at) as keyof Usage] = Number(pair.slice(at + 1));
  }
  return pairs.length === 0 ? undefined : (figures as Usage);
};

export class PythonStarter implements Starter {
  /** The shared environment as Python knows it. */
  private common: Readonly<Record<string, string>>;
  private readonly mark: string;
  private readonly fallback = new ThreadStarter();
  private child: Child | null = null;
  isReady = false;
  /**
   * Called when Python receives a stop signal or a warning, before the end of any command that the
   * signal causes.
   */
  onSignal: (signal: string) => void = () => {};
  private count = 0;
  private readonly commands = new Map<number, Command>();
  /** Caches the lookups in PATH. */
  private readonly files = new Map<string, string>();

  constructor(common: Readonly<Record<string, string>>, mark: string) {
    this.common = common;
    this.mark = mark;
  }

  /**
   * Call this once. Resolves when Python is ready or never will be. Python tests on `pipe` that it
   * can open pipes.
   */
  async launch(pipe: CapturePipe): Promise<void> {
    for (const interpreter of interpretersIn(this.common['PATH'] ?? '')) {
      await this.tryInterpreter(interpreter, pipe);
      // An unfit interpreter exits by itself. A killed one means that the host is ending.
      if (this.isReady || this.child?.process.signalCode === 'SIGKILL') return;
    }
  }

  /** A Python before 3.8 is unfit, and so is one built without setsid in posix_spawn, as conda's. */
  private async tryInterpreter(interpreter: string, pipe: CapturePipe): Promise<void> {
    const words = ['-I', '-S', '-c', readFileSync(packageFile('pythonStarter'), 'utf8')];
    const child = new Child(interpreter, words, {
      env: this.common,
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    this.child = child;
    const ready = new Promise<void>((resolve) =>
      child.readLines((line) => {
        if (line !== 'ready') return this.receive(line);
        this.isReady = true;
        resolve();
      }),
    );
    this.send([pipe.path, ...variables(this.common)]);
    await Promise.race([ready, child.ended.then(() => this.abandonCommands())]);
  }

  /**
   * Waits for the killed process, because `time` and batch systems count its commands' CPU time
   * only if it is reaped.
   */
  async reaped(): Promise<void> {
    await withinRealTime(REAP_MS_MAX, this.child?.ended);
  }

  private share(environment: Readonly<Record<string, string>>): void {
    this.common = environment;
    this.files.clear();
    this.send(['share', ...variables(environment)]);
  }

  start(request: StartRequest, events: StartEvents): void {
    if (request.common !== this.common) this.share(request.common);
    const file = this.isReady ? this.locate(request.argv[0] as string) : null;
    if (file === null) return this.fallback.start(request, events);
    const number = ++this.count;
    this.commands.set(number, { request, events, pid: null });
    const { argv, directory, environment, stdout, stderr } = request;
    const place = directory === undefined ? ['', file] : [directory, below(process.cwd(), file)];
    const fields = [String(number), stdout.path, stderr.path, String(argv.length), ...place];
    this.send([...fields, ...argv, ...variables(environment)]);
  }

  private send(fields: readonly string[]): void {
    this.child?.process.stdin?.write(withLength(fields.join('\0')));
  }

  private locate(program: string): string | null {
    if (program.includes('/')) return program;
    const known = this.files.get(program);
    if (known !== undefined) return known;
    const { file } = locateProgram(program, this.common['PATH']);
    if (file !== null) this.files.set(program, file);
    return file;
  }

  private receive(line: string): void {
    const words = line.split(' ');
    const kind = words[0];
    const number = Number(words[1]);
    const value = Number(words[2]);
    if (kind === 'signal') return this.onSignal(signalName(number));
    const command = this.commands.get(number);
    if (command === undefined) return;
    if (kind === 'started') {
      command.pid = value;
      return command.events.started(value);
    }
    this.commands.delete(number);
    if (kind === 'ended')
      return command.events.ended(...endingOf(value), words[3] !== '0', usageOf(words.slice(4)));
    this.files.delete(command.request.argv[0] as string);
    this.fallback.start(command.request, command.events);
  }

  private abandonCommands(): void {
    this.isReady = false;
    const lost = [...this.commands.values()];
    this.commands.clear();
    for (const { pid, events, request } of lost) {
      if (pid !== null) {
        signalGroup(pid, 'SIGKILL');
        killMarked(this.mark, request.environment);
        events.ended(null, 'SIGKILL', true);
        continue;
      }
      killMarked(this.mark, request.environment);
      setTimeout(() => {
        killMarked(this.mark, request.environment);
        events.ended(null, 'SIGKILL', false);
      }, EXEC_MS_MAX);
    }
  }
}

/** A request as starter.py reads it. Text is written as it is, which saves three copies. */
const withLength = (text: string): string | Buffer => {
  if (!hasRawBytes(text)) return `${Buffer.byteLength(text)}\0${text}`;
  const bytes = bytesOfText(text);
  return Buffer.concat([Buffer.from(`${bytes.length}\0`), bytes]);
};

const variables = (environment: Readonly<Record<string, string>>): string[] =>
  Object.keys(environment).map((name) => `${name}=${environment[name]}`);

/**
 * Yields each `python3` in PATH that is a binary. A script of that name selects a version on each
 * start, which costs more time than the starter saves.
 */
function* interpretersIn(path: string): Generator<string> {
  for (const directory of new Set(path.split(delimiter))) {
    const file = join(directory, 'python3');
    if (isAbsolute(file) && isBinary(file)) yield file;
  }
}

const isBinary = (file: string): boolean =>
  unlessFailing(() => readHead(file, ELF_MAGIC.length))?.toString('latin1') === ELF_MAGIC;
