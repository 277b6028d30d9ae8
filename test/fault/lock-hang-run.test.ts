/**
 * Tests a run whose lock calls start to hang partway through. Both masters must continue their
 * heartbeats, then exit with the lock error and leave no processes behind.
 */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { cliArgv, start } from '../process/targets/support.ts';
import { shimForSuite, shimMissing } from './shim.ts';
import { temporaryDirectory } from '../support/fs.ts';
import { waitUntil } from '../support/wait.ts';
import { childrenOf, isRunning } from '../support/processes.ts';

const MASTERS = 2;
const ITEMS = 400;
const LOCK_BOUND_MS = 6_000;

/**
 * Returns an empty string on error, because a master may have removed an old file since the
 * listing.
 */
const textAt = (path: string): string => {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return '';
  }
};

/**
 * Returns the highest heartbeat number in each master's register (state file), keyed by the
 * master's ID.
 */
const heartbeats = (directory: string): Map<string, number> => {
  const found = new Map<string, number>();
  const registers = join(directory, 'registers');
  // On a busy machine, a master may switch to writing each update to a new file, in a directory
  // next to its register.
  for (const name of readdirSync(registers, { recursive: true, encoding: 'utf8' })) {
    const incarnation = /^([0-9a-f]{32}).*\.json$/.exec(name)?.[1];
    if (incarnation === undefined) continue;
    const beats = [...textAt(join(registers, name)).matchAll(/"heartbeat":(\d+)/g)];
    const numbers = beats.map(([, digits]) => Number(digits));
    found.set(incarnation, Math.max(found.get(incarnation) ?? 0, ...numbers));
  }
  return found;
};

describe('a run whose lock calls start to hang', { skip: shimMissing }, () => {
  const shim = shimForSuite();

  it('when lock calls hang, every master keeps its heartbeat, exits with E_LOCK and leaves no processes', async (test) => {
    const scratch = temporaryDirectory(test);
    const [directory, input, output, witness] = ['dir', 'in', 'out', 'witness'].map((name) =>
      join(scratch, name),
    ) as [string, string, string, string];
    for (const path of [directory, input, output]) mkdirSync(path);
    for (let item = 0; item < ITEMS; item++) writeFileSync(join(input, `${item}`), `${item}\n`);
    const masters = Array.from({ length: MASTERS }, (_, rank) =>
      start(
        test,
        cliArgv([
          ...['master', '--size', `${MASTERS}`, '--rank', `${rank}`, '--run-id', 'hang'],
          ...['--dir', directory, '--input', input, '--output', output, '--workers', '1'],
          // Where reads are slow, a master writes only eight heartbeats per TTL. This TTL is short
          // enough that several heartbeats still occur during the hang.
          ...['--member-ttl', '12'],
          ...['--cluster-timeout', `${LOCK_BOUND_MS / 1000}`, '--json', '--'],
          ...['sh', '-c', 'echo $$ >> "$1"; sleep 0.1; cat "$2"', 'sh', witness, '{}'],
        ]),
        { ...shim.environment },
      ),
    );
    const executions = (): number =>
      existsSync(witness) ? readFileSync(witness, 'utf8').split('\n').length - 1 : 0;
    await waitUntil(() => executions() >= 10, 'some items to be started');
    // The masters' children are the helper processes that take locks (lock processes) and that run
    // commands (worker hosts). The commands record their own pids.
    const family = masters.flatMap(({ pid }) => childrenOf(pid));
    const helpers = family.filter((pid) =>
      readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('lock-process-child'),
    );
    // A master can have more than one lock process if high load made a call appear to hang.
    assert.ok(helpers.length >= MASTERS, 'a lock process for each master');

    const hungMs = performance.now();
    shim.set(['flock hang - * /locks/ lock-process-child']);
    // After this delay, both masters have usually tried to take a lock.
    await new Promise((wake) => setTimeout(wake, LOCK_BOUND_MS / 6));
    const before = heartbeats(directory);
    assert.equal(before.size, MASTERS);
    // Wait for two heartbeats, because a master writes its register once more when it exits.
    const haveBeaten = (): boolean =>
      [...before].every(([name, beat]) => (heartbeats(directory).get(name) ?? 0) >= beat + 2);
    await waitUntil(haveBeaten, 'heartbeats while the locks hang');

    const ends = await Promise.all(masters.map(({ ended }) => ended));
    const elapsedMs = performance.now() - hungMs;
    for (const { status, stdout, stderr } of ends) {
      assert.equal(status, 70, stderr);
      // Root prints the error in its report, and the other masters print a one-line message.
      assert.match(stdout + stderr, /E_LOCK/);
      assert.match(stdout + stderr, /flock did not return within 6000 ms/);
    }
    assert.ok(elapsedMs >= LOCK_BOUND_MS, `the masters gave up after ${elapsedMs} ms`);
    const commands = readFileSync(witness, 'utf8').trim().split('\n').map(Number);
    const left = (): boolean => [...family, ...commands].some(isRunning);
    await waitUntil(() => !left(), 'every process of the masters to end');
    assert.ok(executions() < ITEMS, 'the hang came in the middle');
  });
});
