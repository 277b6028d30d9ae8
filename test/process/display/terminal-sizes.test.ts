/** Tests that commands with terminal output work when the terminal is tiny or reports no size. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { test, type TestContext } from 'node:test';
import { temporaryDirectory } from '../../support/fs.ts';
import { capture, CLI, type Ended } from '../../support/processes.ts';
import { waitUntil } from '../cli-helpers.ts';
import { missingPrograms } from '../targets/support.ts';
import { command } from '../../support/command.ts';

const skip = missingPrograms({ script: 'bsdutils' });
const RUN = 'run --max-attempts 1 -- false ::: an-item-with-a-long-name';

const onTerminal = (t: TestContext, cwd: string, size: number, line: string) => {
  const script = `stty cols ${size} rows ${size}; exec "${process.execPath}" "${CLI}" ${line}`;
  const env = { ...process.env, TERM: 'xterm', SHELL: '/bin/sh' };
  const child = spawn('script', ['-qec', script, '/dev/null'], { cwd, env });
  t.after(() => child.kill());
  return child;
};

/** Runs a command and merges its standard error into `stdout`, as a terminal would. */
const shown = async (cwd: string, columns: number, line: string): Promise<Ended> => {
  const ended = await command(line.split(' '), { cwd, columns, environment: { TERM: 'xterm' } });
  return { ...ended, stdout: ended.stdout + ended.stderr };
};

const failedJob = async (t: TestContext): Promise<string> => {
  const cwd = temporaryDirectory(t);
  assert.equal((await command(RUN.split(' '), { cwd })).status, 1);
  return cwd;
};

const STATUSES = { status: 0, results: 0, why: 0, wait: 1, 'run --help': 0, 'status absent': 69 };

test('a terminal that reports no size is treated as a wide terminal', async (t) => {
  const cwd = await failedJob(t);
  for (const [line, status] of Object.entries({ ...STATUSES, [RUN]: 1 })) {
    const ended = await shown(cwd, 0, line);
    assert.equal(ended.status, status, ended.stdout);
    const words = ended.stdout.split(/\s+/).length;
    assert.ok(words > 3 * ended.stdout.split('\n').length, `one word a line:\n${ended.stdout}`);
    if (line === 'results') assert.match(ended.stdout, /an-item-with-a-long-name/);
  }
});

test('no command fails on a tiny terminal', async (t) => {
  const cwd = await failedJob(t);
  for (const size of [1, 2])
    for (const [line, status] of Object.entries({ ...STATUSES, [RUN]: 1 })) {
      const ended = await shown(cwd, size, line);
      assert.equal(ended.status, status, `${line} at ${size}: ${ended.stdout}`);
    }
});

test(
  'top displays a job and handles key presses on tiny or zero-size terminals @gate',
  { skip },
  async (t) => {
    const cwd = await failedJob(t);
    for (const size of [0, 1, 2]) {
      const child = onTerminal(t, cwd, size, 'top');
      const { ended } = capture(child);
      let drawn = '';
      child.stdout.on('data', (chunk: unknown) => (drawn += String(chunk)));
      // The last line is coloured only once `top` is displaying the job.
      await waitUntil(() => drawn.includes('\u001b[33m') || child.exitCode !== null, 'the job');
      child.stdin.write('j\r q?xq');
      const { status, stdout } = await ended;
      assert.equal(status, 0, `at ${size}: ${stdout}`);
    }
  },
);
