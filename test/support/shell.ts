/**
 * An interactive bash on a pseudo-terminal provided by `script`. Unlike tmux.ts, it needs no extra
 * package, and it separates the output of each command.
 */
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { stripVTControlCharacters } from 'node:util';
import { signalEach, withDescendants } from './processes.ts';
import { waitUntil } from './wait.ts';

export const CTRL_C = '\u0003';

const PROMPT = '<prompt>';
const START =
  `stty -echo cols 100 rows 50; ` +
  `exec env PS1='${PROMPT}' PS2= HISTFILE= bash --norc --noprofile --noediting -i`;

/** The output that was not consumed yet. */
export interface Screen {
  readonly lines: readonly string[];
  /** The line with the cursor, such as a progress line. */
  readonly unfinished: string;
  /** Whether the shell has printed its next prompt. */
  readonly hasEnded: boolean;
}

/** A progress line is erased by a carriage return and "erase to the end of the line". */
const visible = (line: string): string =>
  stripVTControlCharacters(line.split('\r\u001b[K').at(-1) ?? '').replaceAll('\r', '');

export class Shell {
  /** Resolves at the first prompt. */
  readonly ready: Promise<void>;
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #closed: Promise<unknown>;
  #output = '';

  /**
   * The shell inherits no environment variables, because flockstep reads options and detects
   * launchers from them.
   */
  constructor(directory: string, env: Readonly<Record<string, string>>) {
    this.#child = spawn('script', ['--quiet', '--command', START, '/dev/null'], {
      cwd: directory,
      env: { HOME: directory, TERM: 'xterm', LANG: 'C.UTF-8', SHELL: '/bin/sh', ...env },
    });
    this.#closed = once(this.#child, 'close');
    for (const stream of [this.#child.stdout, this.#child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => (this.#output += text));
    this.ready = waitUntil(() => this.screen().hasEnded, 'a prompt').then(() =>
      this.consume(Infinity),
    );
  }

  type(text: string): void {
    this.#child.stdin.write(text);
  }

  screen(): Screen {
    const [text = '', after] = this.#output.split(PROMPT);
    const lines = text.split('\n').map(visible);
    const unfinished = lines.pop() ?? '';
    if (after === undefined) return { lines, unfinished, hasEnded: false };
    return {
      lines: unfinished === '' ? lines : [...lines, unfinished],
      unfinished: '',
      hasEnded: true,
    };
  }

  /** Removes the first lines from the screen, and the prompt if the command has ended. */
  consume(lines: number): void {
    const prompt = this.#output.indexOf(PROMPT);
    this.#output =
      prompt === -1
        ? this.#output.split('\n').slice(lines).join('\n')
        : this.#output.slice(prompt + PROMPT.length);
  }

  async close(): Promise<void> {
    const { pid } = this.#child;
    // Let `script` reap bash and exit by itself, so that the test runner counts the commands' CPU
    // time.
    const descendants =
      pid === undefined ? [] : withDescendants(pid).filter((each) => each !== pid);
    if (descendants.length > 0) signalEach(descendants, 'SIGKILL');
    else this.#child.kill('SIGKILL');
    await this.#closed;
  }
}
