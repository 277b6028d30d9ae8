/** Tests the CPU time and peak memory that results report for each command. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { readResults, type ItemResult } from 'flockstep';
import { command as inProcess } from '../../support/command.ts';
import { makeFixture } from '../cli-helpers.ts';
import { missingPrograms } from '../targets/support.ts';

const MIB = 2 ** 20;
const WORK = `case $1 in
  small) sleep 0.3 ;;
  large) python3 -c 'import time; kept = b"x" * (100 << 20)
while time.process_time() < 0.3: pass'; echo '{"cpu-time":"own"}' ;;
  left) sleep 600 >/dev/null 2>&1 & ;;
  killed) sleep 60; : ;;
  killed-alone) exec sleep 60 ;;
esac`;

test(
  'results shows CPU time and peak memory, and leaves them empty when they would be inaccurate',
  { skip: missingPrograms({ python3: 'python3' }) },
  async (t) => {
    const { path: cwd } = makeFixture(t, 0);
    const items = ['small', 'large', 'left', 'killed', 'killed-alone'];
    const limits = ['60', '60', '60', '5', '1'];
    const options = [
      '--output',
      'out',
      '--max-attempts',
      '1',
      '--workers',
      '5',
      '--timeout',
      '{2}',
    ];
    const command = ['sh', '-c', WORK, 'sh', '{1}', ':::', ...items, ':::+', ...limits];
    await inProcess(['run', ...options, '--', ...command], { cwd });
    const results: ItemResult[] = [];
    for await (const result of readResults({ output: join(cwd, 'out') })) results.push(result);
    const [small, large, left, killed, alone] = results;
    assert.ok(small && large && left && killed && alone);
    assert.ok(
      small.cpuMs !== null && small.cpuMs < (small.durationMs ?? 0) - 100,
      'waiting takes no processor time',
    );
    assert.equal(small.peakMemoryBytes, null, 'the peak of its starter is not reported');
    assert.ok((large.cpuMs ?? 0) >= 290, 'a child counts');
    assert.ok(Math.abs((large.peakMemoryBytes ?? 0) - 115 * MIB) < 15 * MIB);
    assert.deepEqual([left.cpuMs, killed.cpuMs], [null, null]);
    assert.ok(alone.timedOut && alone.cpuMs !== null);
    assert.match(killed.reason, /exceeded its time of 5 ?s/);

    const csv = await inProcess(['results', 'out', '--csv', '--fields'], { cwd });
    const [heading = '', , row = ''] = csv.stdout.split('\r\n');
    assert.ok(heading.includes(',reason,current,cpu-time,(cpu-time),peak-memory,'), heading);
    assert.ok(row.endsWith(`,own,${(large.cpuMs ?? 0) / 1000},${large.peakMemoryBytes},,,60`), row);
  },
);

test('results warns about items whose last line looks like JSON but cannot be parsed', async (t) => {
  const { path: cwd } = makeFixture(t, 0);
  const script = `case $1 in
    nan) echo '{"n":1,"loss":-nan}' ;; text) echo fine ;; dict) echo "{'n': 1}" ;;
    long) printf '{"n":1,"s":"%1100000s"}\\n' x ;; esac`;
  const items = [':::', 'nan', 'text', 'dict', 'long'];
  const run = ['run', '--output', 'out', '--', 'sh', '-c', script, 'sh', '{}', ...items];
  assert.equal((await inProcess(run, { cwd })).status, 0);
  const listed = (columns: string) =>
    inProcess(['results', 'out', '--csv', '--columns', columns], { cwd });
  const { stdout, stderr } = await listed('1,n,loss');
  assert.match(stdout, /^nan,1,-nan\r?$/m);
  assert.match(
    stderr,
    /cannot read JSON fields for 2 items, such as dict: the last line of its output is too long or is not valid JSON/,
  );
  assert.equal((await listed('1,status')).stderr, '');
});
