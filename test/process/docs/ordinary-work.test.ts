/**
 * Takes the manual's projects through a week of ordinary changes. Users skip warnings if most are
 * false, so every message beyond a run's routine report must be expected here by name.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { temporaryDirectory } from '../../support/fs.ts';
import { capture, cleanEnvironment, CLI, type Running } from '../../support/processes.ts';
import { waitUntil } from '../../support/wait.ts';
import { PROJECTS, type Project } from './ordinary-projects.ts';

const WAIT_MS = 120_000;

/** Whether a run reports its progress depends on the speed of the machine. */
const PROGRESS = /^flockstep: (\[[#-]+\] )?\d+\/\d+ /;
const ROUTINE = [
  /^flockstep: \d+ inputs? found, [1-9]\d* new$/,
  /^flockstep: columns of samples.csv: /,
  /^flockstep: rerunning because /,
  /^flockstep: \d+ results? written to final$/,
  /^flockstep: (all )?\d+ items? done.* exit 0\)$/,
  /^(results|export files): +flockstep results /,
];
const ROUTINE_OF_PREVIEW = [
  ...ROUTINE,
  /^flockstep: (these paths are compared .*|output|done|would run|would delete|kept): /,
  /^flockstep: the earlier step '\w+' is outdated; /,
  /^flockstep: \d+ items?: \d+ done, \d+ would run; nothing was run$/,
];

const MESSAGES = {
  outdated: /^flockstep: not up to date: |\[E_OUTDATED\]$|^ {2}to (rerun|keep) (it|them): /,
  stopped:
    /^flockstep: (stopping|stopped|a second Ctrl-C)\b|\[E_INTERRUPTED\]$|^ {2}Run the same command again/,
};
type Message = keyof typeof MESSAGES;

class Week {
  private readonly root: string;
  private readonly project: Project;
  private readonly running = new Set<Running>();
  private directory = 'project';

  constructor(context: TestContext, project: Project) {
    context.after(() => {
      this.signal('SIGKILL');
      return Promise.all(Array.from(this.running, ({ ended }) => ended));
    });
    this.root = temporaryDirectory(context);
    this.project = project;
    for (const name of ['bin', this.directory]) mkdirSync(`${this.root}/${name}`);
    symlinkSync(CLI, `${this.root}/bin/flockstep`);
    const pause = 'while [ -e "$HOME/hold" ]; do : >"$HOME/held"; sleep 0.1; done';
    writeFileSync(`${this.root}/bin/pause`, `#!/bin/sh\n${pause}\n`, { mode: 0o755 });
  }

  async change(script: string): Promise<void> {
    const { status, stderr } = await this.start(`${this.project.functions}\n${script}`).ended;
    assert.deepEqual([status, stderr], [0, '']);
  }

  /** Runs all steps, and resolves to the lines that they print. */
  async run(options = '', expected: readonly Message[] = []): Promise<string[]> {
    const { status, stderr } = await this.start(`sh steps.sh run ${options}`).ended;
    assert.equal(status, expected.includes('outdated') ? 1 : 0, stderr);
    const routine = options.includes('--dry-run') ? ROUTINE_OF_PREVIEW : ROUTINE;
    return checkMessages(stderr, routine, expected);
  }

  /** Runs the steps after a change that outdates a result, and follows the advice if there is any. */
  async update(): Promise<void> {
    if (this.project.rerunsChanged) {
      await this.run();
      return;
    }
    const advice = (await this.run('', ['outdated'])).find((line) => line.includes('to rerun'));
    const { status, stderr } = await this.start(advice?.replace(/.*?: /, '') ?? 'false').ended;
    assert.equal(status, 0, stderr);
    checkMessages(stderr, ROUTINE, []);
  }

  async runWithNothingToDo(): Promise<void> {
    const lines = await this.run();
    assert.equal(lines.length, this.project.steps, lines.join('\n'));
    for (const line of lines) assert.match(line, /items? done already/);
  }

  async interrupt(): Promise<void> {
    writeFileSync(`${this.root}/hold`, '');
    const { ended, words } = this.start('exec sh steps.sh run');
    await waitUntil(() => existsSync(`${this.root}/held`), 'a running command', WAIT_MS);
    this.signal('SIGINT');
    await waitUntil(() => words().includes('stopping'), 'the first Ctrl-C', WAIT_MS);
    this.signal('SIGINT');
    checkMessages((await ended).stderr, ROUTINE, ['stopped']);
    rmSync(`${this.root}/hold`);
  }

  async continueInCopy(): Promise<void> {
    await this.change('cp -a . ../copy');
    this.directory = 'copy';
  }

  private start(script: string): Running {
    const PATH = `${this.root}/bin:${process.env['PATH']}`;
    const env = { ...cleanEnvironment, PATH, HOME: this.root };
    const cwd = `${this.root}/${this.directory}`;
    const running = capture(spawn('sh', ['-ec', script], { cwd, env, detached: true }));
    this.running.add(running);
    void running.ended.finally(() => this.running.delete(running));
    return running;
  }

  private signal(signal: NodeJS.Signals): void {
    for (const { child } of this.running)
      if (child.pid !== undefined) process.kill(-child.pid, signal);
  }
}

const checkMessages = (
  stderr: string,
  routine: readonly RegExp[],
  expected: readonly Message[],
): string[] => {
  const lines = stderr
    .split('\n')
    .slice(0, -1)
    .filter((line) => !PROGRESS.test(line));
  const nameOf = (line: string): string =>
    Object.entries(MESSAGES).find(([, pattern]) => pattern.test(line))?.[0] ?? line;
  const others = lines.filter((line) => !routine.some((pattern) => pattern.test(line)));
  assert.deepEqual([...new Set(others.map(nameOf))], expected, stderr);
  return lines;
};

for (const project of PROJECTS)
  test(`${project.name} is quiet through a week of changes`, { skip: project.skip }, async (t) => {
    const week = new Week(t, project);
    await week.change(`${project.create}\nsed -i 's/ --quiet//' steps.sh; add ann 1; add bob 2`);
    await week.run();
    await week.runWithNothingToDo();

    await week.change('add cy 3');
    await week.run('--dry-run');
    await week.run();

    await week.change('fix ann 4');
    await (project.fixOutdates ? week.update() : week.run());

    await week.change(project.editScript);
    await week.update();

    await week.change('echo remember the deadline >notes.txt; echo pass >scratch.py');
    await week.runWithNothingToDo();

    await week.change('add dee 5');
    await week.interrupt();
    await week.run();

    await week.change('remove bob');
    await week.run();

    await week.continueInCopy();
    await week.runWithNothingToDo();
  });
