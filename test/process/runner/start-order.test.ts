/** The order in which one master starts its commands. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { flockstep, makeFixture, waitUntil } from '../cli-helpers.ts';

const numbers = (count: number): string[] => Array.from({ length: count }, (_, at) => `${at}`);

test('a single worker starts items in list order, even when resumed with a reordered list', async (t) => {
  const { path: cwd, allow } = makeFixture(t, 0);
  // Mix fast and slow commands. The master claims items in advance while its commands are fast, and
  // stops doing so when one is slow.
  const script =
    'echo $1 >>began; case $1 in *7) sleep 0.08 ;; 60) touch stop; until [ -e go ]; do sleep 0.02; done ;; esac';
  const run = (lines: readonly string[]) => {
    writeFileSync(join(cwd, 'list'), lines.join('\n'));
    const words = ['run', '--workers', '1', '--each-line', 'list'];
    return flockstep(t, [...words, '--', 'sh', '-c', script, 'sh', '{}'], { cwd });
  };
  const began = (): string[] => {
    const lines = readFileSync(join(cwd, 'began'), 'utf8').split('\n').slice(0, -1);
    rmSync(join(cwd, 'began'));
    return lines;
  };
  const list = numbers(400);
  const first = run(list);
  await waitUntil(() => existsSync(join(cwd, 'stop')), 'item 60');
  first.child.kill('SIGTERM');
  await waitUntil(() => first.words().includes('stopping'), 'the request');
  allow();
  assert.equal((await first.ended).status, 75);
  const done = began();
  assert.deepEqual(done, list.slice(0, done.length));
  const left = list.slice(done.length, done.length + 20).toReversed();
  const reordered = [...left.slice(0, 5), 'new', ...done, ...left.slice(5)];
  assert.equal((await run(reordered).ended).status, 0);
  assert.deepEqual(began(), [...left.slice(0, 5), 'new', ...left.slice(5)]);
});

test('a single worker starts files in list order, including files with identical content', async (t) => {
  const { path: cwd } = makeFixture(t, 0);
  const names = numbers(40).toReversed();
  for (const name of names) writeFileSync(join(cwd, name), `${Number(name) % 30}`);
  const words = ['run', '--workers', '1', '--input', '-', '--', 'sh', '-c', 'echo {/} >>began'];
  const { status, stderr } = await flockstep(t, words, { cwd, stdin: names.join('\n') }).ended;
  assert.equal(status, 0, stderr);
  assert.deepEqual(readFileSync(join(cwd, 'began'), 'utf8').split('\n').slice(0, -1), names);
});
