/**
 * Tests `logs --follow` on a running job. Each command waits for a file, so nothing depends on
 * timing.
 */
import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../support/fs.ts';
import { flockstep, waitUntil, type Running } from '../cli-helpers.ts';

type Watched = Running & { readonly text: () => string };

const SCRIPT = `
  exec 2>/dev/null
  trap 'echo ended; exit 3' TERM
  await() { until [ -e "$1" ]; do sleep 0.1; done; }
  echo "begin $1"; touch "up-$1"
  [ "$1" = retried ] && mkdir once 2>/dev/null && { printf open; exit 1; }
  await "go-$1"; echo "end $1"
  [ "$1" != first ] || await last`;

/** Strips the parts of the output that vary between runs. */
const plain = (text: string): string =>
  text.replaceAll(/^--- \S+ \(.*UTC$/gm, '---').replaceAll(/ after .*/g, '');

test("logs warns that a killed command's output may be missing because of buffering", async (t) => {
  const cwd = temporaryDirectory(t);
  const ask = async (...words: string[]): Promise<string> =>
    (await flockstep(t, words, { cwd }).ended).stdout;
  const script = 'head -c $1 /dev/zero; [ $2 = exits ] && exit 1; kill $$';
  const values = [':::', '0', '9', '8192', ':::', 'exits', 'killed'];
  await ask('run', '--max-attempts', '1', '--', 'sh', '-c', script, 'sh', '{1}', '{2}', ...values);
  const notes = (await ask('logs', '--failed')).match(/^--- stdout .*?:(?= .*python3 -u)/gm);
  assert.deepEqual(notes?.toSorted(), ['--- stdout is empty:', '--- stdout may be incomplete:']);
});

test('logs --follow waits for an item to start and follows it until it ends for any reason @gate', async (t) => {
  const cwd = temporaryDirectory(t);
  const start = (...words: string[]): Watched => {
    const running = flockstep(t, words, { cwd });
    let text = '';
    running.child.stdout?.on('data', (chunk: Buffer) => (text += chunk.toString()));
    return { ...running, text: () => text + running.words() };
  };
  const run = async (...names: string[]): Promise<Running> => {
    const command = ['sh', '-c', SCRIPT, 'sh', '{}', ':::', ...names];
    const job = start('run', '--workers', '1', '--shutdown-grace', '60', '--', ...command);
    await waitUntil(() => existsSync(join(cwd, `up-${names[0]}`)), 'the first command');
    return job;
  };
  const allow = (name: string): void => writeFileSync(join(cwd, name), '');
  const said = (running: Watched, text: string): Promise<void> =>
    waitUntil(() => running.text().includes(text), text);
  const outcome = async ({ ended }: Running): Promise<[number | null, string]> => {
    const { status, stdout } = await ended;
    return [status, plain(stdout)];
  };
  const job = await run('first', 'retried', 'cancelled');
  const retried = start('logs', '--follow', 'retried');
  const cancelled = start('logs', '-f', 'cancelled');
  const piped = start('logs', '-f', 'first');

  await said(retried, 'waiting for the item to start');
  await said(piped, 'begin first');
  piped.child.stdout?.destroy();
  allow('go-first');
  assert.equal((await piped.ended).status, 0);
  assert.deepEqual(await outcome(start('logs', '-f', 'unknown')), [1, '']);

  allow('last');
  allow('go-retried');
  await said(cancelled, 'begin cancelled');
  await start('cancel', 'cancelled').ended;
  assert.deepEqual(await outcome(cancelled), [1, '---\nbegin cancelled\nended\n--- exit 3\n']);
  assert.deepEqual(await outcome(retried), [
    0,
    '---\nbegin retried\nopen\n--- exit 1\n---\nbegin retried\nend retried\n--- exit 0\n',
  ]);
  await job.ended;
  assert.equal((await start('logs', 'retried').ended).stdout, (await retried.ended).stdout);

  const next = await run('stopped');
  next.child.kill('SIGSTOP');
  const stopped = start('logs', '-f', 'stopped');
  await said(stopped, 'may have been suspended');
  next.child.kill('SIGCONT');
  await said(stopped, 'begin stopped');
  await start('stop', '--now').ended;
  await next.ended;
  assert.deepEqual(await outcome(stopped), [75, '---\nbegin stopped\nended\n--- exit 3\n']);
  assert.equal((await start('logs', '-f', '--failed').ended).status, 2);
});
