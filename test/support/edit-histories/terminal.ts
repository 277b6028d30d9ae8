/** The user's shell. It runs command lines in the project, and keeps a transcript of them. */
import { execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { command } from '../command.ts';
import { capture, cleanEnvironment, CLI, type Ended } from '../processes.ts';
import { waitUntil } from '../wait.ts';
import { takeExecutions, type Execution } from './log.ts';

export interface Outcome extends Ended {
  readonly executions: readonly Execution[];
  readonly wasInterrupted: boolean;
}

/** The arguments of one call of flockstep. */
export interface Call {
  readonly words: readonly string[];
  /** Defaults to the project's directory. */
  readonly cwd?: string;
}

const quote = (word: string): string =>
  /^[\w./:-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;

const PRINT_CALL = `flockstep() { printf '%s\\0' "$PWD" "$@"; echo; }`;

export class Terminal {
  readonly transcript: string[] = [];
  directory: string;
  /** The exported value of $RATE. */
  rate: number | null = null;
  private readonly log: string;

  constructor(base: string) {
    this.directory = join(base, 'project');
    this.log = join(base, 'log');
  }

  note(text: string): void {
    this.transcript.push(`# ${text}`);
  }

  /** Runs a shell command that does not involve flockstep. */
  shell(line: string): string {
    this.transcript.push(`$ ${line}`);
    return this.evaluate(line);
  }

  /** The calls that a real shell would make if the line were pasted into it. */
  callsIn(line: string): Call[] {
    const calls = this.evaluate(`${PRINT_CALL}\n${line}`).split('\0\n').slice(0, -1);
    return calls.map((call) => call.split('\0')).map(([cwd = '', ...words]) => ({ cwd, words }));
  }

  /** Runs flockstep in this process. */
  async flockstep({ words, cwd = this.directory }: Call): Promise<Outcome> {
    const ended = await command(words, { cwd, environment: this.environment() });
    return this.record(words, ended, false);
  }

  /** Runs flockstep, and stops it in the middle of its first command, if it starts any. */
  async interrupt({ words, cwd = this.directory }: Call): Promise<Outcome> {
    const [trap, trapped] = [`${this.log}.trap`, `${this.log}.trapped`];
    mkdirSync(trap);
    const env = { ...cleanEnvironment, ...this.environment() };
    const { child, ended } = capture(
      spawn(process.execPath, [CLI, ...words], { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] }),
    );
    try {
      await waitUntil(() => child.exitCode !== null || existsSync(trapped), 'a command or the end');
    } finally {
      // It takes two requests to terminate commands, and two equal signals could merge into one.
      child.kill('SIGINT');
      child.kill('SIGTERM');
    }
    const outcome = this.record(words, await ended, existsSync(trapped));
    for (const path of [trap, trapped]) rmSync(path, { recursive: true, force: true });
    return outcome;
  }

  private evaluate(script: string): string {
    return execFileSync('sh', ['-ec', script], {
      cwd: this.directory,
      env: { PATH: process.env['PATH'], ...this.environment() },
      encoding: 'utf8',
      stdio: 'pipe',
    });
  }

  private environment(): NodeJS.ProcessEnv {
    return { LC_ALL: 'C', LOG: this.log, RATE: this.rate?.toString() };
  }

  private record(words: readonly string[], ended: Ended, wasInterrupted: boolean): Outcome {
    const executions = takeExecutions(this.log);
    const ran = executions.map(({ name }) => name).join(', ') || 'nothing';
    const ending = `[${wasInterrupted ? 'interrupted, ' : ''}exit ${ended.status}, ran ${ran}]`;
    this.transcript.push(
      `$ flockstep ${words.map(quote).join(' ')}`,
      `${ended.stderr}${ending}`.replaceAll(/^/gm, '    '),
    );
    return { ...ended, executions, wasInterrupted };
  }
}
