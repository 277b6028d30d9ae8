/** Provides `Shell`, a temporary directory in which a test runs flockstep command lines. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { command } from '../support/command.ts';
import { flockstep, makeFixture, waitUntil, type Ended, type Running } from './cli-helpers.ts';

const wordsOf = (line: string, script?: string, ...more: string[]): string[] => [
  ...line.split(' '),
  ...(script === undefined ? [] : ['--', 'sh', '-c', script, ...more]),
];

/** The arguments of the flockstep command that a message suggests after `label`. */
export const adviceIn = (message: string, label: string): string =>
  new RegExp(`^ +${label}: flockstep (.*)$`, 'm').exec(message)?.[1] ?? assert.fail(message);

export class Shell {
  readonly path: string;
  /** A shell command to run before each flockstep process starts. */
  before: string | undefined;
  private readonly context: TestContext;

  constructor(context: TestContext) {
    this.context = context;
    this.path = makeFixture(context, 0).path;
  }

  /**
   * Starts flockstep with the arguments in `line`, split at spaces. The job's command is `sh -c`
   * with `script`, followed by `more`.
   */
  start(line: string, script?: string, ...more: string[]): Running {
    return flockstep(this.context, wordsOf(line, script, ...more), {
      cwd: this.path,
      ...(this.before !== undefined && { before: this.before }),
    });
  }

  async expect(status: number, ...words: Parameters<Shell['start']>): Promise<Ended> {
    const ended = await (this.before === undefined
      ? command(wordsOf(...words), { cwd: this.path })
      : this.start(...words).ended);
    assert.equal(ended.status, status, `${words[0]}\n${ended.stdout}${ended.stderr}`);
    return ended;
  }

  write(name: string, text = ''): void {
    mkdirSync(dirname(join(this.path, name)), { recursive: true });
    writeFileSync(join(this.path, name), text);
  }

  remove(name: string): void {
    rmSync(join(this.path, name), { recursive: true, force: true });
  }

  /** Returns the file's lines, sorted, or an empty array if it does not exist. */
  lines(name: string): string[] {
    const path = join(this.path, name);
    return existsSync(path) ? readFileSync(path, 'utf8').split('\n').slice(0, -1).toSorted() : [];
  }

  untilLines(name: string, count: number): Promise<void> {
    return waitUntil(() => this.lines(name).length >= count, `${count} lines in ${name}`);
  }
}
