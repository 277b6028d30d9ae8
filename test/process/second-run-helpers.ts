/** A working directory in which a user runs one job several times. */
import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { command as inProcess } from '../support/command.ts';
import { flockstep, makeFixture, waitUntil, type Ended, type Running } from './cli-helpers.ts';
import { linesIn } from '../support/fs.ts';

/**
 * This script logs its argument, prints the file's content, and fails if the content includes
 * "bad".
 */
const WORK = `#!/bin/sh
echo "\${1#"$PWD"/}" >>ran
[ -z "$HOLD" ] || until [ -e go ]; do sleep 0.2; done
[ -f "$1" ] || exit 0
cat "$1"
! grep -q bad "$1"
`;

export const COMMAND = ['--', './work.sh', '{}'];

export interface Run extends Ended {
  /** First arguments of the commands that ran, sorted. */
  readonly ran: string[];
}

export class Project {
  readonly path: string;
  private readonly context: TestContext;

  constructor(context: TestContext, files: Readonly<Record<string, string>> = {}) {
    this.context = context;
    this.path = makeFixture(context, 0).path;
    writeFileSync(this.at('work.sh'), WORK, { mode: 0o755 });
    this.write(files);
  }

  at(name: string): string {
    return join(this.path, name);
  }

  write(files: Readonly<Record<string, string>>): void {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(this.at(name)), { recursive: true });
      writeFileSync(this.at(name), text);
    }
  }

  start(words: readonly string[], environment: Record<string, string> = {}): Running {
    return flockstep(this.context, words, { cwd: this.path, environment });
  }

  ask(words: readonly string[], environment: Record<string, string> = {}): Promise<Ended> {
    return inProcess(words, { cwd: this.path, environment });
  }

  ran(): string[] {
    return linesIn(this.at('ran')).toSorted();
  }

  /** Runs the job to completion. `options` is split at spaces. */
  async run(options: string, command: readonly string[] = COMMAND): Promise<Run> {
    const ended = await this.ask(this.prepareRun(options, command));
    return { ...ended, ran: this.ran() };
  }

  /**
   * Starts a run with one worker and stops it during its first command. Returns that command's
   * argument.
   */
  async stop(options: string, command: readonly string[] = COMMAND): Promise<string> {
    const run = this.start(this.prepareRun(`--workers 1 --verbose ${options}`, command), {
      HOLD: '1',
    });
    await waitUntil(() => this.ran().length === 1, 'the first command');
    await waitUntil(() => /found/.test(run.words()), 'the end of the listing');
    run.child.kill('SIGTERM');
    await waitUntil(() => /stopping: finishing/.test(run.words()), 'the stop');
    this.write({ go: '' });
    const { status, stderr } = await run.ended;
    assert.equal(status, 75, stderr);
    rmSync(this.at('go'));
    return this.ran().join();
  }

  /** Returns the sorted rows of `results`, with columns separated by spaces. */
  async results(columns = 'input,status,current', ...more: string[]): Promise<string[]> {
    const { status, stdout, stderr } = await this.ask(['results', '--columns', columns, ...more]);
    assert.equal(status, 0, stderr);
    return stdout.replaceAll('\t', ' ').split('\n').slice(0, -1).toSorted();
  }

  /** Clears the log of executed commands, and returns the arguments for a run. */
  private prepareRun(options: string, command: readonly string[]): string[] {
    rmSync(this.at('ran'), { force: true });
    const words = options.split(' ').filter((word) => word !== '');
    return ['run', '--max-attempts', '1', ...words, ...command];
  }
}

export const outcomeOf = ({ status, ran }: Run): [number | null, ...string[]] => [status, ...ran];
