/**
 * Tests the handling of crashes saved by a fuzzer. The test writes the fuzzer's files itself, but
 * uses a real coverage build.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { bugsOf } from '../../../src/jobs/reader/exploration/bugs.ts';
import { openJob } from '../../../src/jobs/reader/open.ts';
import { waitUntil } from '../../support/wait.ts';
import { command } from '../../support/command.ts';
import { flockstep, makeFixture } from '../cli-helpers.ts';
import { missingPrograms } from '../targets/support.ts';

const skip = missingPrograms({ 'afl-clang-fast': 'afl++', clang: 'clang', gdb: 'gdb' });

const TARGET = `#include <stdio.h>
#include <stdlib.h>
int main(int count, char **words) {
  int first = fgetc(fopen(words[1], "rb"));
  if (first == 'A' && !IS_FIXED) abort();
  return first == 'E' ? 101 : 0;
}`;
const EXPLORE =
  'explore --input in --output out --workers 1 --afl-sync sync --coverage ./app --hang-timeout 60';

test(
  'every crash saved by a fuzzer is listed, and a fixed crash is not reopened',
  { skip },
  async (t) => {
    const { path: cwd } = makeFixture(t, 0);
    const path = (name: string): string => join(cwd, name);
    const save = (name: string, text: string): void =>
      writeFileSync(path(`sync/one/crashes/id:00000${name}`), text);
    const explore = async (isFixed: number, crashes: number): Promise<string[]> => {
      const options = ['-g', '-O0', `-DIS_FIXED=${isFixed}`, '-o', 'app', 'app.c'];
      execFileSync('afl-clang-fast', options, { cwd, env: { ...process.env, AFL_QUIET: '1' } });
      const words = [...EXPLORE.split(' '), '--', 'true', '{}', '{out}'];
      const run = flockstep(t, words, { cwd, environment: { AFL_CRASH_EXITCODE: '101' } });
      const areKept = (): boolean => readdirSync(path('out/crashes')).length >= crashes;
      await waitUntil(areKept, 'the saved crashes', 120_000);
      run.child.kill('SIGTERM');
      const { status, stderr } = await run.ended;
      assert.equal(status, 75, stderr);
      const { bugs } = await bugsOf(await openJob(path('out/.flockstep'), 'findings'));
      return bugs.map(({ kind, type, fixedAt, inputs }) => {
        const texts = inputs.map((input) => readFileSync(path(`out/${input.path}`), 'utf8'));
        return `${fixedAt === null ? kind : 'fixed'} ${type}: ${texts.join()}`;
      });
    };
    mkdirSync(path('sync/one/crashes'), { recursive: true });
    mkdirSync(path('out/crashes'), { recursive: true });
    writeFileSync(path('app.c'), TARGET);
    writeFileSync(path('in/seed'), 'seed');
    save('0,sig:06', 'A');
    save('1,sig:06', 'A on the same path');
    save('2,sig:00', 'E');
    save('3,sig:11', 'seed');
    const others = ['crash exit-101: E', 'unreproduced SIGSEGV: seed'];
    assert.deepEqual(await explore(0, 3), ['crash SIGABRT: A', ...others]);
    save('4,sig:07', 'later');
    assert.deepEqual(await explore(1, 4), [
      'fixed SIGABRT: A',
      ...others,
      'unreproduced SIGBUS: later',
    ]);
    const verified = await command(['verify', 'out'], { cwd });
    assert.equal(verified.status, 0, verified.stdout);
  },
);
