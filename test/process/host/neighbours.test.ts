/**
 * Tests how masters on the same host share resources, both within this process and across processes
 * that get killed.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import {
  Neighbours,
  newScratchPath,
  processIdentity,
} from '../../../src/host/workers/neighbours.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { waitUntil } from '../../support/wait.ts';

const takeLowest = (neighbours: Neighbours): number | undefined =>
  neighbours.change((others, own) => {
    const taken = new Set(others.flatMap(({ numbers }) => numbers));
    let number = 1;
    while (taken.has(number)) number += 1;
    return { ...own, numbers: [number] };
  }).numbers[0];

const meet = (context: TestContext, place: string): Neighbours => {
  const neighbours = new Neighbours([place]);
  context.after(() => neighbours.close().catch(() => undefined));
  return neighbours;
};

test('masters on one host get distinct worker numbers, and released numbers are reused', async (context) => {
  const place = temporaryDirectory(context);
  const [first, second, third] = [meet(context, place), meet(context, place), meet(context, place)];
  assert.deepEqual([first, second].map(takeLowest), [1, 2]);
  await first.close();
  assert.equal(takeLowest(third), 1);
});

test("a killed master's worker numbers and scratch directories are freed once its commands exit", async (context) => {
  const place = temporaryDirectory(context);
  const left = newScratchPath(place);
  const foreign = join(place, 'foreign');
  mkdirSync(foreign);
  mkdirSync(join(left, 'inner'), { recursive: true });
  const host = spawn('sleep', ['60'], { stdio: 'ignore' });
  context.after(() => host.kill('SIGKILL'));
  const own = join(place, `flockstep-${process.getuid?.()}`);
  const survivor = meet(context, place);
  takeLowest(survivor);
  // Simulate the record of a master that died without cleaning up: the file exists, but no process
  // holds its lock.
  const holding = { numbers: [2], devices: [], directories: [left, foreign], setup: null };
  const mark = processIdentity(host.pid ?? 0);
  writeFileSync(join(own, 'dead.json'), JSON.stringify({ ...holding, host: mark }));
  assert.equal(takeLowest(meet(context, place)), 3, 'its commands still run');
  assert.ok(existsSync(left));
  host.kill('SIGKILL');
  await waitUntil(() => processIdentity(host.pid ?? 0) === null, 'the end of the host');
  assert.equal(takeLowest(meet(context, place)), 2);
  await waitUntil(() => !readdirSync(own).includes('dead.json'), 'the dead to be forgotten');
  assert.ok(!existsSync(left));
  assert.ok(existsSync(foreign), 'no scratch directory');
});

test('a shared scratch directory is removed when the last master using it exits', async (context) => {
  const place = temporaryDirectory(context);
  const shared = newScratchPath(place);
  mkdirSync(shared);
  const both = [meet(context, place), meet(context, place)];
  for (const one of both) one.change((_, own) => ({ ...own, directories: [shared] }));
  await both[0]?.close();
  assert.ok(existsSync(shared));
  await both[1]?.close();
  assert.ok(!existsSync(shared));
});

test('masters refuse to keep per-host state in a directory that is not private to the user', (context) => {
  const places = [temporaryDirectory(context), temporaryDirectory(context)];
  const open = join(places[0] ?? '', `flockstep-${process.getuid?.()}`);
  mkdirSync(open, { mode: 0o777 });
  writeFileSync(join(open, 'planted.json'), '{}');
  assert.throws(() => new Neighbours([places[0] ?? '']), /not a private directory that you own/);
  takeLowest(meet(context, places[1] ?? ''));
});
