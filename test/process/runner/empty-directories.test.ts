/** Tests jobs that have lost their empty directories, as in a Git clone or after `rsync -m`. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { command } from '../../support/command.ts';
import { makeFixture } from '../cli-helpers.ts';

/** The directories that may be empty, because they only hold files and are created on demand. */
const CONTAINERS = ['aborts', 'inputs', 'litmus', 'locks', 'logs', 'payloads', 'tmp', 'roster'];

class Project {
  readonly path: string;

  constructor(t: TestContext) {
    this.path = makeFixture(t, 0).path;
  }

  write(name: string, text: string): void {
    writeFileSync(join(this.path, name), text);
  }

  read(name: string): string {
    return readFileSync(join(this.path, name), 'utf8');
  }

  /** Runs a command line, split at spaces, checks its exit status, and returns all its output. */
  async run(line: string, expectedStatus = 0): Promise<string> {
    const { status, stdout, stderr } = await command(line.split(' '), { cwd: this.path });
    assert.equal(status, expectedStatus, stderr);
    return stdout + stderr;
  }

  find(expression: string): string[] {
    const words = ['.', '-mindepth', '1', ...expression.split(' ')];
    return execFileSync('find', words, { cwd: this.path, encoding: 'utf8' })
      .split('\n')
      .slice(0, -1);
  }

  /** Leaves the marks empty, as releases up to 0.6.0 did. */
  emptyMarks(): void {
    for (const name of ['.keep', 'marks-kept', 'no-versions']) this.find(`-name ${name} -delete`);
  }

  dropEmptyDirectories(): void {
    this.find('-type d -empty -delete');
  }

  /** The empty directories in the coordination directories, except for containers. */
  emptyMarkNames(): string[] {
    return this.find('-path */.flockstep/* -type d -empty').filter(
      (path) => !CONTAINERS.includes(basename(path)) && !path.includes('/roster/'),
    );
  }
}

const CAT = '--output job -- cat {} ::: x.dat';

const ORIGINS: Readonly<Record<string, (project: Project) => void>> = {
  'a job': () => undefined,
  'a job with the empty marks of 0.6.0': (project) => project.emptyMarks(),
};

for (const [origin, prepare] of Object.entries(ORIGINS)) {
  const copy = (project: Project): void => {
    prepare(project);
    project.dropEmptyDirectories();
  };

  test(`a copy of ${origin} notices an edited data file @gate`, async (t) => {
    const project = new Project(t);
    project.write('x.dat', 'old\n');
    await project.run(`run ${CAT}`);
    copy(project);
    project.write('x.dat', 'corrected\n');
    assert.match(await project.run('status job', 1), /x\.dat has changed/);
    await project.run(`run --rerun changed ${CAT}`);
    assert.equal(await project.run('results job --print'), 'corrected\n');
  });

  test(`a copy of ${origin} does not take a finished rerun for an interrupted one`, async (t) => {
    const project = new Project(t);
    project.write('count.sh', 'echo "$1" >>ran');
    const line = 'run --rerun all --output job -- sh count.sh {} ::: a';
    await project.run(line);
    await project.run(line);
    copy(project);
    await project.run(line);
    assert.equal(project.read('ran'), 'a\na\na\n');
  });

  test(`a copy of ${origin} notices that an exit status is no longer accepted`, async (t) => {
    const project = new Project(t);
    const job = '--output job -- false {} ::: a';
    await project.run(`run --accept-exit 1 ${job}`);
    copy(project);
    assert.match(
      await project.run(`run --rerun changed --max-attempts 1 ${job}`, 1),
      /no longer includes/,
    );
  });

  test(`a copy of ${origin} notices that an earlier step has run again`, async (t) => {
    const project = new Project(t);
    project.write('x.dat', 'old\n');
    await project.run(`run ${CAT}`);
    await project.run('run --from job --output second -- ls {}');
    copy(project);
    project.write('x.dat', 'corrected\n');
    await project.run(`run --rerun changed ${CAT}`);
    assert.match(await project.run('status second', 1), /outdated/);
  });
}

test('a run leaves no mark empty, including those of an earlier release @gate', async (t) => {
  const project = new Project(t);
  project.write('x.dat', 'old\n');
  await project.run(`run --timeout 100 ${CAT}`);
  await project.run(`run --rerun all --only x.dat ${CAT}`);
  assert.deepEqual(project.emptyMarkNames(), []);
  project.emptyMarks();
  assert.notDeepEqual(project.emptyMarkNames(), []);
  await project.run(`run ${CAT}`);
  assert.deepEqual(project.emptyMarkNames(), []);
});

test('a run that only continues a job also makes older releases refuse it', async (t) => {
  const project = new Project(t);
  const mark = join(project.path, 'job/.flockstep/requires.compared-helpers');
  await project.run('run --output job -- echo {} ::: a');
  rmSync(mark, { recursive: true });
  await project.run('run --output job -- echo {} ::: a b');
  assert.ok(existsSync(mark));
});

test('a run restores the mark for dependencies, and states if a job has none', async (t) => {
  const project = new Project(t);
  project.write('x.dat', 'old\n');
  const lines = [`run ${CAT}`, 'run --output plain -- echo {} ::: a'];
  for (const line of lines) await project.run(line);
  project.emptyMarks();
  project.dropEmptyDirectories();
  for (const line of lines) await project.run(line);
  const marks = project
    .find('-name *versions')
    .map((path) => path.replace(/\/\.flockstep.*\//, ' '));
  assert.deepEqual(marks.toSorted(), ['./job versions', './plain no-versions']);
});

test('a job that has lost its marks needs its input options, because its list may be incomplete', async (t) => {
  const project = new Project(t);
  await project.run('run --output job -- echo {} ::: a');
  project.emptyMarks();
  project.dropEmptyDirectories();
  assert.match(await project.run('run --output job -- echo {}', 2), /input options are required/);
});
