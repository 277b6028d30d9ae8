/**
 * Tests that a `--makes` file holds the output of one attempt after a takeover. The first master
 * is stopped while it is alone, so nothing suspends its command. The TTL is shortened to save time.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { describe, it, type TestContext } from 'node:test';
import { command } from '../../support/command.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import {
  capture,
  cleanEnvironment,
  CLI,
  signalEach,
  withDescendants,
  type Running,
} from '../../support/processes.ts';
import { waitUntil } from '../../support/wait.ts';

const WAIT_MS = 120_000;
const LINE =
  'master --join --create --member-ttl 8 --outage-timeout 1h --output out --makes {}.txt';

/** The first attempt runs `lateWrite` once the second has finished. */
const takeOver = async (context: TestContext, lateWrite: string) => {
  const started: Running[] = [];
  context.after(async () => {
    for (const { child } of started)
      if (child.pid !== undefined && child.exitCode === null && child.signalCode === null)
        signalEach(withDescendants(child.pid), 'SIGKILL');
    await Promise.all(started.map(({ ended }) => ended));
  });
  const cwd = temporaryDirectory(context);
  writeFileSync(
    `${cwd}/work.sh`,
    `if [ -e begun ]; then cat x.txt >>seen; echo whole >x.txt; exit; fi
     exec 3>x.txt; chmod 640 x.txt; echo checkpoint >&3; : >begun
     until [ -e go ]; do sleep 0.1; done
     ${lateWrite}; : >written`,
  );
  const start = (): Running => {
    const words = [CLI, ...LINE.split(' '), '--', 'sh', 'work.sh', '{}', ':::', 'x'];
    started.push(capture(spawn(process.execPath, words, { cwd, env: cleanEnvironment })));
    return started.at(-1) as Running;
  };
  const first = start();
  await waitUntil(() => existsSync(`${cwd}/begun`), 'the first attempt', WAIT_MS);
  first.child.kill('SIGSTOP');
  const second = start();
  assert.equal((await second.ended).status, 0, second.words());
  writeFileSync(`${cwd}/go`, '');
  await waitUntil(() => existsSync(`${cwd}/written`), 'the late write', WAIT_MS);
  const read = (name: string): string => readFileSync(`${cwd}/${name}`, 'utf8');
  return { cwd, first, second, read };
};

describe('a takeover', { concurrency: true, timeout: 300_000 }, () => {
  it("P-352: a dropped attempt's descriptor does not reach the file, whose content and mode are kept @mutants", async (context) => {
    const { cwd, read } = await takeOver(context, 'echo late >&3');
    assert.deepEqual([read('x.txt'), read('seen')], ['whole\n', 'checkpoint\n']);
    assert.equal(statSync(`${cwd}/x.txt`).mode & 0o777, 0o640);
  });

  it('P-334: a returning master repairs a file that its command reopened, although it was never suspended @mutants', async (context) => {
    const { cwd, first, read } = await takeOver(context, 'echo late >>x.txt');
    assert.equal(read('x.txt'), 'whole\nlate\n');
    const status = await command(['status', 'out'], { cwd });
    assert.match(
      status.stdout,
      /x\.txt was changed, perhaps by an attempt that had been taken over/,
    );
    first.child.kill('SIGCONT');
    assert.equal((await first.ended).status, 0, first.words());
    assert.equal(read('x.txt'), 'whole\n');
  });
});
