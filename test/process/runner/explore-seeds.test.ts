/**
 * Tests seed handling with the real `afl-showmap` and `afl-fuzz`. model/explore-seeds.test.ts
 * covers multiple masters.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { amount } from '../../support/long.ts';
import { processesWith, signalEach } from '../../support/processes.ts';
import { flockstep, makeFixture, waitUntil, type Running } from '../cli-helpers.ts';
import { missingPrograms } from '../targets/support.ts';

const skip = missingPrograms({ 'afl-fuzz': 'afl++', 'afl-clang-fast': 'afl++', clang: 'clang' });

const SEEDS = amount('FLOCKSTEP_EXPLORE_SEEDS', 400, 20_000);

/** The target compares a hash of these 16 bytes, so that the fuzzer cannot find them by itself. */
const CRASH = 'a crash, at last';
const HANG = 'this input hangs';
const NEW = ['the first branch', 'one other branch'] as const;
const hashOf = (text: string): bigint =>
  Buffer.from(text).reduce((sum, byte) => BigInt.asUintN(64, sum * 1_000_003n + BigInt(byte)), 0n);
const TARGET = `#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#define MIX(at) sum = sum * 1000003 + bytes[at];
#define MIX4(at) MIX(at) MIX(at + 1) MIX(at + 2) MIX(at + 3)
int main(int count, char **words) {
  unsigned char bytes[16] = {0};
  unsigned long long sum = 0;
  fread(bytes, 1, sizeof bytes, fopen(words[1], "rb"));
  MIX4(0) MIX4(4) MIX4(8) MIX4(12)
  if (sum == ${hashOf(CRASH)}ull) abort();
  while (sum == ${hashOf(HANG)}ull) fopen(getenv("HANGING"), "w"), sleep(1);
  if (sum == ${hashOf(NEW[0])}ull) puts("one");
  if (sum == ${hashOf(NEW[1])}ull) return puts("two") < 0;
  return 0;
}`;

const until = (what: string, isSo: () => boolean): Promise<void> => waitUntil(isSo, what, 500_000);

const prepare = (t: TestContext, executor: string, seeds: Record<string, string>) => {
  const masters: Running[] = [];
  // Register this hook first, so that it runs before the directory is removed.
  t.after(async () => {
    for (const { child } of masters) child.kill('SIGKILL');
    signalEach(processesWith(path('target')), 'SIGKILL');
    await until('the fuzzer to end', () => processesWith(path('target')).length === 0);
  });
  const fixture = makeFixture(t, 0);
  const path = (name: string): string => join(fixture.path, name);
  fs.mkdirSync(path('tmp'));
  fs.writeFileSync(path('executor'), `#!/bin/sh\n${executor}\n`, { mode: 0o755 });
  for (const [name, text] of Object.entries(seeds)) fs.writeFileSync(path(`in/${name}`), text);
  fs.writeFileSync(path('target.c'), TARGET);
  const env = { ...process.env, AFL_QUIET: '1' };
  execFileSync('afl-clang-fast', ['-O0', '-o', path('target'), path('target.c')], { env });
  const environment = {
    TMPDIR: path('tmp'),
    HANGING: path('hanging'),
    AFL_I_DONT_CARE_ABOUT_MISSING_CRASHES: '1',
  };
  const start = (line: string): Running => {
    masters.push(flockstep(t, line.split(' '), { cwd: fixture.path, environment }));
    return masters.at(-1) as Running;
  };
  const list = (folder: string): string[] =>
    fs.existsSync(path(folder)) ? fs.readdirSync(path(folder)).toSorted() : [];
  const contents = (folder: string): string[] =>
    list(folder).map((name) => fs.readFileSync(path(`${folder}/${name}`), 'latin1'));
  const instance = (kind: string): string =>
    `out/afl/${list('out/afl').find((name) => name.startsWith(kind))}`;
  const job = `explore --input in --output out --workers 1 --coverage ${path('target')}`;
  return {
    path,
    start,
    list,
    contents,
    instance,
    executions: fixture.executions,
    explore: (options: string): Running => start(`${job} ${options} -- ./executor {} {out}`),
    exported: (): string[] => contents(`${instance('flockstep-')}/queue`),
  };
};

test(
  'seeds that add coverage or crash take priority over many near-duplicate seeds',
  { skip },
  async (t) => {
    const dull = Array.from({ length: SEEDS }, (_, n) => [
      `dull-${100_000 + n}`,
      `x${100_000 + n}`,
    ]);
    // The crashing seed is measured last, because its name sorts last and no seed is larger.
    const seeds = { ...Object.fromEntries(dull), y1: NEW[0], y2: NEW[1], z: CRASH };
    const job = prepare(t, 'echo "${1##*/} $(ls out/crashes | wc -l)" >>marks', seeds);
    // Count only seeds, because inputs found by the fuzzer also become items.
    const ofSeeds = (): string[] =>
      job.executions().filter((line) => /^(?:dull-\d+|y\d|z) /.test(line));
    const beganMs = performance.now();
    const master = job.explore('--fuzzers 1 --fuzzer-options=-s1 --hang-timeout 60');
    const noteWhen = async (what: string, isSo: () => boolean): Promise<void> => {
      await until(what, isSo);
      const seconds = (performance.now() - beganMs) / 1000;
      t.diagnostic(`${SEEDS} seeds: ${what} after ${seconds.toFixed(1)} s`);
    };
    await Promise.all([
      noteWhen('afl-fuzz', () => job.list(job.instance('fuzzer-')).includes('fuzzer_stats')),
      noteWhen('the first execution', () => job.executions().length > 0),
      until('four seeds to run', () => ofSeeds().length >= 4),
    ]);
    await until('the export', () => job.exported().length >= 3);
    master.child.kill('SIGTERM');
    assert.equal((await master.ended).status, 75);

    assert.deepEqual(ofSeeds().slice(0, 4), ['dull-100000 1', 'y1 1', 'y2 1', 'dull-100001 1']);
    assert.deepEqual(job.exported().toSorted(), ['x100000', ...NEW].toSorted());
  },
);

test(
  'the coverage of seeds added mid-run is measured even while all workers are busy',
  { skip },
  async (t) => {
    const job = prepare(t, 'echo >>marks; exec sleep 600', { empty: '', first: 'x' });
    const master = job.explore('--afl-sync out/afl --watch --hang-timeout 600 --timeout 600');
    await until('the execution', () => job.executions().length > 0);
    await until('a seed beside the empty one', () => job.exported().includes('x'));
    fs.writeFileSync(job.path('in/redundant'), 'y');
    fs.writeFileSync(job.path('in/watched'), NEW[0]);
    await until('the watched seed', () => job.exported().includes(NEW[0]));
    fs.mkdirSync(job.path('more'));
    fs.writeFileSync(job.path('more/added'), CRASH);
    const added = await job.start('add out --input more').ended;
    assert.equal(added.status, 0, added.stderr);
    await until('the added seed', () => job.contents('out/crashes').includes(CRASH));
    assert.deepEqual([job.exported(), job.executions().length], [['x', NEW[0]], 1]);
    master.child.kill('SIGKILL');
  },
);

test('Ctrl-C does not wait for a seed that hangs', { skip }, async (t) => {
  const job = prepare(t, 'echo >>marks', { hang: HANG });
  const master = job.explore('--hang-timeout 600');
  await until('the hang', () => job.list('.').includes('hanging'));
  master.child.kill('SIGINT');
  const { status, stderr } = await master.ended;
  assert.equal(status, 75, stderr);
  assert.doesNotMatch(stderr, /afl-showmap/);
  assert.deepEqual([job.list('tmp'), job.list('out/hangs')], [[], []]);
});
