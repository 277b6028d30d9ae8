/** Tests jobs whose whole mount fails or is mounted again. The commands wait on the local disk. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it, type TestContext } from 'node:test';
import { buildLyingFileSystem, type LyingFileSystem } from '../../src/testing/faults/index.ts';
import { flockstep, waitUntil, type Running } from '../process/cli-helpers.ts';
import { killAllWith } from '../process/workers-helpers.ts';
import { linesIn } from '../support/fs.ts';
import { lyingMissing, type LyingSettings } from '../support/lying-mounts.ts';
import { capture, cleanEnvironment, CLI } from '../support/processes.ts';
import { removeTree } from '../support/remove-tree.ts';
import { projectRoot } from '../tidy/files.ts';

const WAIT = 'echo "$1" >>"$LOCAL/starts"; until [ -e "$LOCAL/go" ]; do sleep 0.2; done';

const SECOND_VIEW = 'project/job/.flockstep/views/2.json';
const PYTHON_PATH = join(projectRoot, 'src/python');
const EXECUTOR_SCRIPT = `import subprocess, flockstep
def wait():
    subprocess.run(["sh", "-c", ${JSON.stringify(WAIT)}, "sh", "a"])
    return "done"
def read(_):
    return open("reference").read()
with flockstep.Executor(1) as executor:
    first, second = executor.submit(wait), executor.submit(read, 1)
    print(first.result(), second.result(), executor.submit(lambda: read(2)).result())
`;

describe('a mount that is lost', { skip: lyingMissing, concurrency: 3 }, () => {
  const directory = mkdtempSync(join(tmpdir(), 'flockstep-lost-'));
  let lying: LyingFileSystem;
  before(() => (lying = buildLyingFileSystem(directory)));
  after(() => rmSync(directory, { recursive: true, force: true }));

  const setUp = async (t: TestContext) => {
    const local = mkdtempSync(join(directory, 'site-'));
    const [backing, point] = [join(local, 'backing'), join(local, 'shared')];
    for (const path of [backing, point, join(backing, 'project')]) mkdirSync(path);
    const starts = () => linesIn(join(local, 'starts')).toSorted();
    const site = {
      local,
      backing,
      project: join(point, 'project'),
      mount: await lying.mount({ backing, point }),
      environment: { LOCAL: local } as Record<string, string>,
      starts,
      atWork: (count: number) => waitUntil(() => starts().length === count, 'the commands run'),
      release: () => writeFileSync(join(local, 'go'), ''),
      run: (options: string[], script: string, items = ['a', 'b']) =>
        flockstep(
          t,
          ['run', ...options, '--', '/bin/sh', '-c', script, 'sh', '{}', ':::', ...items],
          {
            cwd: site.project,
            environment: site.environment,
          },
        ),
    };
    t.after(() => {
      // A process that has lost the mount would wait for it.
      killAllWith(local);
      return site.mount.unmount();
    });
    return site;
  };
  type Site = Awaited<ReturnType<typeof setUp>>;

  for (const errors of ['ENODEV', 'ENOENT'] as const)
    it(`P-336: a job keeps its commands while every call fails with ${errors}`, async (t) => {
      const site = await setUp(t);
      const run = site.run(['-j', '2'], `${WAIT}; seq 100000`);
      await site.atWork(2);
      site.mount.set({ errors });
      site.release();
      await waitUntil(() => /file system failing.*ENODEV/.test(run.words()), 'the warning');
      site.mount.set({});
      const { status, stderr } = await run.ended;
      assert.deepEqual([status, site.starts()], [0, ['a', 'b']], stderr);
    });

  /** Ends an outage as its warning advises, once that has been printed. */
  const remountAfterWarning = async (site: Site, run: { words(): string }) => {
    site.mount.set({ errors: 'ESTALE' });
    await waitUntil(() => /file system failing/.test(run.words()), 'the warning');
    await site.mount.unmount();
    site.mount = await lying.mount({ backing: site.backing, point: site.mount.point });
    site.release();
  };

  for (const starter of ['Python', 'Node'])
    it(`P-336: after a remount, commands from ${starter} start in the new mount`, async (t) => {
      const site = await setUp(t);
      writeFileSync(join(site.backing, 'project/reference'), 'text');
      const script = `PATH=/usr/bin:/bin; ${WAIT}; [ "$1" != a ] || cd "$PWD"; cat reference >"$1.txt"`;
      const options = ['-j', '1', '--max-attempts', '1', '--makes', '{}.txt'];
      if (starter === 'Node') {
        symlinkSync('/usr/bin/mkfifo', join(site.local, 'mkfifo'));
        site.environment['PATH'] = site.local;
      }
      const run = site.run([...options, '--notify', '/bin/cp reference notified'], script);
      await site.atWork(1);
      await remountAfterWarning(site, run);
      const { status, stderr } = await run.ended;
      assert.deepEqual([status, site.starts()], [0, ['a', 'b']], stderr);
      for (const name of ['a.txt', 'b.txt', 'notified'])
        assert.deepEqual(readFileSync(join(site.project, name), 'utf8'), 'text');
    });

  it('P-99: the masters of two clients prove the lock again after one is mounted again', async (t) => {
    const site = await setUp(t);
    const point = join(site.local, 'other');
    mkdirSync(point);
    const other = await lying.mount({ backing: site.backing, point });
    t.after(() => other.unmount());
    const options = [
      '--create',
      '--size',
      '2',
      '--run-id',
      'one',
      '--renew-interval',
      '15',
      '-j',
      '1',
    ];
    const words = ['master', ...options, '--output', 'job', '--', 'sh', '-c', WAIT, 'sh', '{}'];
    const [first, second] = [site.project, join(point, 'project')].map((cwd) =>
      flockstep(t, [...words, ':::', 'a', 'b'], { cwd, environment: site.environment }),
    ) as [Running, Running];
    await site.atWork(2);
    await site.mount.unmount();
    site.mount = await lying.mount({ backing: site.backing, point: site.mount.point });
    const isOver = () => first.child.exitCode !== null;
    await waitUntil(() => isOver() || existsSync(join(site.backing, SECOND_VIEW)), 'a new view');
    site.release();
    for (const { status, stderr } of await Promise.all([first.ended, second.ended]))
      assert.deepEqual([status, site.starts()], [0, ['a', 'b']], stderr);
  });

  it('P-336: after a remount, the workers and the script of an executor use the new mount', async (t) => {
    const site = await setUp(t);
    writeFileSync(join(site.backing, 'project/reference'), 'text');
    writeFileSync(join(site.backing, 'project/script.py'), EXECUTOR_SCRIPT);
    const env = { ...cleanEnvironment, LOCAL: site.local, FLOCKSTEP: CLI, PYTHONPATH: PYTHON_PATH };
    const child = spawn('/usr/bin/python3', ['script.py'], { cwd: site.project, env });
    t.after(() => child.kill('SIGKILL'));
    const run = capture(child);
    await site.atWork(1);
    await remountAfterWarning(site, run);
    const { stdout, stderr } = await run.ended;
    assert.deepEqual([stdout, site.starts()], ['done text text\n', ['a']], stderr);
  });

  /** Runs a job on the local disk, and makes the mount with its inputs or its output fail. */
  const failUserFiles = async (
    site: Site,
    t: TestContext,
    options: string[],
    fault: LyingSettings,
  ) => {
    for (const name of 'abcdef') writeFileSync(join(site.project, name), name);
    const script = `echo >"${site.project}/$1.txt"; ${WAIT}`;
    const job = ['run', '-j', '1', '--max-attempts', '1', ...options, '--', 'sh', '-c'];
    const words = options.includes('--input')
      ? [...job, WAIT, 'sh', '{}']
      : [...job, script, 'sh', '{}', ':::', 'a', 'b', 'c'];
    const where = { cwd: site.local, environment: site.environment };
    const run = flockstep(t, words, where);
    await site.atWork(1);
    site.mount.set(fault);
    site.release();
    const resume = async () => {
      site.mount.set({});
      const { status, stderr } = await flockstep(t, words, where).ended;
      assert.equal(status, 0, stderr);
    };
    return { run, resume, stopNow: () => flockstep(t, ['stop', '--now'], where).ended };
  };
  const userFileOptions = (site: Site, files: 'inputs' | 'declared paths'): string[] =>
    files === 'inputs' ? ['--input', site.project] : ['--makes', `${site.project}/{}.txt`];

  for (const [files, request] of [
    ['inputs', 'stop --now'],
    ['inputs', 'SIGTERM'],
    ['declared paths', 'SIGINT'],
  ] as const)
    it(`P-338: ${request} ends a wait for the ${files}, and fails no item`, async (t) => {
      const site = await setUp(t);
      const options = userFileOptions(site, files);
      const { run, resume, stopNow } = await failUserFiles(site, t, options, { errors: 'EIO' });
      await waitUntil(() => /file system failing/.test(run.words()), 'the warning');
      if (request === 'stop --now') assert.equal((await stopNow()).status, 0);
      else run.child.kill(request);
      const { status, stderr } = await run.ended;
      assert.equal(status, 75, stderr);
      assert.doesNotMatch(stderr, /during shutdown/i);
      await resume();
    });

  it('P-338: stop --now ends a master whose inputs hang', async (t) => {
    const site = await setUp(t);
    const options = userFileOptions(site, 'inputs');
    const { run, resume, stopNow } = await failUserFiles(site, t, options, { frozen: 1 });
    const stopped = stopNow();
    await waitUntil(() => /stopped on request/.test(run.words()), 'the last message');
    // The kernel keeps a killed process until its FUSE call returns.
    site.mount.set({});
    await Promise.all([run.ended, stopped]);
    await resume();
  });

  for (const files of ['inputs', 'declared paths'] as const)
    it(`P-336: no item fails if its ${files} are denied until the outage timeout`, async (t) => {
      const site = await setUp(t);
      const options = [...userFileOptions(site, files), '--outage-timeout', '20'];
      const { run, resume } = await failUserFiles(site, t, options, { errors: 'EACCES' });
      const { status, stderr } = await run.ended;
      assert.equal(status, 69, stderr);
      await resume();
    });

  it('a job directory that was deleted from a working mount is no outage', async (t) => {
    const site = await setUp(t);
    const run = site.run(['-j', '2'], WAIT);
    await site.atWork(2);
    removeTree(join(site.backing, 'project'));
    site.release();
    const { status, stderr } = await run.ended;
    assert.notEqual(status, 0);
    assert.doesNotMatch(stderr, /file system failing/);
  });
});
