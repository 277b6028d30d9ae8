/** Tests that slow-calls.ts detects each kind of delay that it is meant to report. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test, type TestContext } from 'node:test';
import { shimForSuite, shimMissing } from '../fault/shim.ts';

const BOUND_MS = 400;
const watcher = join(import.meta.dirname, 'slow-calls.js');

/**
 * Runs a script under slow-calls.ts and returns the logged lines. The script gets a temporary
 * directory as its first argument, and its clock advances only when it changes `nowMs`.
 */
const notesOf = (
  context: TestContext,
  script: string,
  environment: Readonly<Record<string, string>> = {},
): string[] => {
  const directory = mkdtempSync(join(tmpdir(), 'flockstep-slow-'));
  context.after(() => rmSync(directory, { recursive: true, force: true }));
  const head = `
    import fs, { openSync, readdirSync, writeFileSync, lstatSync, readSync } from 'node:fs';
    import { setTimeout as sleep } from 'node:timers/promises';
    let nowMs = 0;
    performance.now = () => nowMs;
    const place = process.argv[1];
    process.chdir(place);
    writeFileSync('file', 'x');
    const lookFor = async (name, times, lookMs) => {
      for (let look = 0; look < times; look += 1) {
        try { openSync(name, 'r'); } catch {}
        nowMs += lookMs;
      }
    };
  `;
  const words = ['--import', `file://${watcher}?${directory}&${BOUND_MS}`];
  const { status, stderr } = spawnSync(
    process.execPath,
    [...words, '--input-type=module', '-e', head + script, directory],
    { encoding: 'utf8', timeout: 60_000, env: { ...process.env, ...environment } },
  );
  assert.equal(status, 0, stderr);
  const path = join(directory, 'slow-calls');
  return existsSync(path) ? readFileSync(path, 'utf8').split('\n').slice(0, -1) : [];
};

test('the slow-call monitor reports a file that appears only after prolonged failed lookups', (context) => {
  const [note, ...more] = notesOf(
    context,
    `await lookFor('late', 12, 60); writeFileSync('late.new', ''); fs.renameSync('late.new', 'late'); openSync('late');`,
  );
  assert.match(note ?? '', /late was looked up 12 times within \d+ ms/);
  assert.deepEqual(more, []);
});

test('the slow-call monitor reports slow synchronous and thread pool calls', (context) => {
  // Node reads the `bigint` option during the call, so its getter can advance the clock.
  const notes = notesOf(
    context,
    `const descriptor = openSync('file', 'r');
     lstatSync('file', { get bigint() { nowMs += 1000; return false; } });
     await new Promise((settle) => {
       fs.read(descriptor, Buffer.alloc(1), 0, 1, null, settle);
       nowMs += 1000;
     });`,
  );
  assert.equal(notes.length, 2, notes.join('; '));
  assert.match(notes[0] ?? '', /lstatSync file took \d+ ms/);
  assert.match(notes[1] ?? '', /read \S+file took \d+ ms/);
});

test('the slow-call monitor reports slow fs.promises and FileHandle calls', (context) => {
  const notes = notesOf(
    context,
    `import { open } from 'node:fs/promises';
     const slowly = (call) => { nowMs += 1000; return call; };
     const handle = await slowly(open('file', 'r'));
     await slowly(handle.read(Buffer.alloc(1), 0, 1, null));
     await handle.close();`,
  );
  assert.equal(notes.length, 2, notes.join('; '));
  assert.match(notes[0] ?? '', /promises\.open file took \d+ ms/);
  assert.match(notes[1] ?? '', /handle\.read \S+file took \d+ ms/);
});

const module = (path: string): string =>
  JSON.stringify(new URL(`../../src/${path}`, import.meta.url).href);

describe("monitoring of a master's helper processes", { skip: shimMissing }, () => {
  const shim = shimForSuite();

  test('slow open and flock calls in the lock process are reported, but idle waits are not', (context) => {
    shim.set(['open delay 900 1 locks/one', 'flock delay 900 1 locks/one']);
    const notes = notesOf(
      context,
      `const { LockProcess } = await import(${module('host/fs/locks/lock-process.js')});
       fs.mkdirSync('locks');
       writeFileSync('locks/one', '');
       const locks = new LockProcess({ root: place, callTimeoutMs: 30_000 });
       const lock = await locks.open('locks/one', { create: false });
       await sleep(900);
       await lock.tryExclusive();
       await lock.close();`,
      shim.environment,
    );
    // The helper process that takes the locks uses the real clock, so other calls may also be
    // logged on a busy machine.
    const text = notes.join('\n');
    assert.match(text, /openSync \S+locks\/one took \d+ ms[^]*flock \S+locks\/one took \d+ ms/);
    assert.doesNotMatch(text, /pipe:|socket:/);
  });
});

test('the slow-call monitor ignores fast calls, files that never appear and infrequent lookups', (context) => {
  const notes = notesOf(
    context,
    `await lookFor('never', 12, 60); await lookFor('twice', 2, 300); writeFileSync('twice', '');
     openSync('twice'); readdirSync('.'); lstatSync('nothing', { throwIfNoEntry: false });`,
  );
  assert.deepEqual(notes, []);
});
