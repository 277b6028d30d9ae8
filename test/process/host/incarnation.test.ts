/** Tests when a master's pid is taken as evidence of its death. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { hostname } from 'node:os';
import { test } from 'node:test';
import { isIncarnation } from '../../../src/base/records/ids.ts';
import { isKnownDead, newIncarnation } from '../../../src/host/process/incarnation.ts';

const MODULE = new URL('../../../src/host/process/incarnation.js', import.meta.url).href;
const PRINT_MEMBER = `const { newIncarnation } = await import(${JSON.stringify(MODULE)});
  console.log(JSON.stringify({ incarnation: newIncarnation(), pid: process.pid }));`;
const CONTAINER = ['unshare', '--user', '--map-root-user', '--pid', '--fork', '--mount-proc'];

/** Runs a process to its end, and returns what a job's records would say about it. */
const endedMember = (...prefix: string[]) => {
  const [program, ...rest] = [...prefix, process.execPath, '--input-type=module', '-e'];
  const line = execFileSync(program ?? '', [...rest, PRINT_MEMBER], { encoding: 'utf8' });
  return { ...(JSON.parse(line) as { incarnation: string; pid: number }), host: hostname() };
};

test('P-172: a master is known to be dead only if it ran here and its pid is unused', () => {
  const member = endedMember();
  assert.ok(isIncarnation(member.incarnation));
  assert.equal(isKnownDead(member), true);
  assert.equal(isKnownDead({ ...member, pid: process.pid }), false);
  assert.equal(isKnownDead({ ...member, host: 'another' }), false);
  assert.equal(isKnownDead({ ...member, incarnation: 'a'.repeat(32) }), false);
  assert.notEqual(newIncarnation(), newIncarnation());
});

test(
  'P-172: a pid from a container with the same host name proves nothing',
  {
    skip:
      spawnSync('unshare', [...CONTAINER.slice(1), 'true']).status !== 0 && 'needs user namespaces',
  },
  () => {
    const unusedPid = endedMember().pid;
    assert.equal(isKnownDead({ ...endedMember(...CONTAINER), pid: unusedPid }), false);
  },
);
