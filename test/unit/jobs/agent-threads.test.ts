/** The size of an agent's thread pool, and the limits that it respects. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { isOnLocalMount, staysOnLocalMounts } from '../../../src/host/fs/mount/mount.ts';
import { groupTaskLimits } from '../../../src/host/process/control-group.ts';
import { PRINT_GROUP_LIMITS } from '../../../src/host/process/thread-pool.ts';
import {
  agentThreads,
  requireRoomForAgent,
  type AgentSite,
} from '../../../src/jobs/site/agent-threads.ts';
import { temporaryDirectory } from '../../support/fs.ts';

const ON_SERVER: AgentSite = { isLocal: false, localSize: null, size: 1, limit: null };
const limitOf = (max: number, free = max) => ({ name: 'ulimit -u', max, free });

test("an agent gets a large thread pool only on a remote file system, divided among the host's members", () => {
  const threads = (place: Partial<AgentSite>): number => agentThreads({ ...ON_SERVER, ...place });
  assert.equal(threads({ isLocal: true }), 16);
  assert.equal(threads({ size: 256 }), 64);
  assert.equal(threads({ size: 256, localSize: 2, limit: limitOf(4096) }), 64);
  assert.equal(threads({ limit: limitOf(4096) }), 16, 'others may be joining at this moment');
  assert.equal(threads({ size: 256, localSize: 8 }), 32);
  assert.equal(threads({ size: 256, localSize: 64 }), 16);
});

test("a host's agents stay within a typical process limit, whether started together or one by one", () => {
  /** The number of threads that one member uses if its program is written in TypeScript. */
  const tasksOf = (place: AgentSite): number => 25 + Math.max(4, agentThreads(place));
  for (const [size, max] of [
    [16, 1024],
    [64, 4096],
    // An agent that is not given the group's size assumes fewer than 112 members. The agents that
    // join last therefore find few threads left, and must use smaller pools.
    [112, 4096],
  ] as const) {
    assert.ok(size * tasksOf({ ...ON_SERVER, size, limit: limitOf(max) }) <= max, 'together');
    let free: number = max;
    for (let joined = 0; joined < size; joined += 1)
      free -= tasksOf({ ...ON_SERVER, limit: limitOf(max, free) });
    assert.ok(free >= 0, 'in turn, without a size');
  }
});

test('a process limit too low for an agent raises E_LIMIT and names the limit', () => {
  requireRoomForAgent(null);
  requireRoomForAgent(limitOf(100, 17));
  assert.throws(() => requireRoomForAgent(limitOf(100, 16)), {
    code: 'E_LIMIT',
    message: /only 16 of 100 .*\(ulimit -u\)/,
  });
});

for (const [version, line, root] of [
  [1, '8:pids:/user.slice/session.scope\n4:memory:/other', '/sys/fs/cgroup/pids'],
  [2, '0::/user.slice/session.scope', '/sys/fs/cgroup'],
] as const)
  test(`pids.max is read from ancestor cgroups in cgroup version ${version}`, (context) => {
    const files: Readonly<Record<string, string>> = {
      '/proc/self/cgroup': `${line}\n`,
      [`${root}/user.slice/pids.max`]: '512\n',
      [`${root}/user.slice/pids.current`]: '500\n',
      [`${root}/user.slice/session.scope/pids.max`]: 'max\n',
      [`${root}/other/pids.max`]: '1\n',
    };
    const [limit, ...others] = groupTaskLimits((path) => files[path] ?? '');
    assert.deepEqual([limit?.max, limit?.free, others], [512, 12, []]);
    assert.ok(limit?.name.startsWith(`${root}/user.slice/pids.max`));

    const cwd = temporaryDirectory(context);
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(cwd, path)), { recursive: true });
      writeFileSync(join(cwd, path), text);
    }
    const script = `${PRINT_GROUP_LIMITS.replaceAll(/\/(sys|proc)\//g, '.$&')}; :`;
    assert.equal(execFileSync('sh', ['-c', script], { cwd, encoding: 'utf8' }), 'max\n512\n');
  });

test('a path is not considered local if a symlink leads to a non-local file system', (context) => {
  const folder = temporaryDirectory(context);
  if (!['/', folder].every(isOnLocalMount)) return context.skip('needs a local disk');
  symlinkSync('.', join(folder, 'near'));
  symlinkSync('/proc', join(folder, 'far'));
  symlinkSync('circle', join(folder, 'circle'));
  const isLocal = (path: string): boolean => staysOnLocalMounts(join(folder, path));
  assert.deepEqual(['near/new/job', 'near/far/job', 'circle'].map(isLocal), [true, false, false]);
});
