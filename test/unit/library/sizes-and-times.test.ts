/** Sizes and times as people write them for sbatch, in flags and in columns. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  allocationTime,
  bareMemoryNotice,
  bytes,
  seconds,
} from '../../../src/library/options/values.ts';
import { needsOfColumns } from '../../../src/library/options/column-needs.ts';

const GIB = 2 ** 30;
const time = seconds(0, 7 * 86_400);

test('sizes accept fractions and case-insensitive units, with or without B or iB', () => {
  for (const text of ['4G', '4g', '4GB', '4gb', '4Gi', '4GiB', '4gib', '4 GB', '4096M', '4.0G'])
    assert.equal(bytes().read(text), 4 * GIB, text);
  assert.deepEqual(['1.5G', '0.5g', '1T', '1kB', '0.1k', '4000', '4000B'].map(bytes().read), [
    1.5 * GIB,
    GIB / 2,
    1024 * GIB,
    1024,
    103,
    4000,
    4000,
  ]);
  for (const text of [
    '',
    'G',
    '0',
    '0G',
    '0.0G',
    '1.5',
    '1.5B',
    '1,5G',
    '4iB',
    '1.1T',
    '-4G',
    '4GG',
  ])
    assert.equal(bytes().read(text), undefined, text);
});

test('durations with colons or dashes are parsed as in sbatch', () => {
  const forms = {
    '10:30': 630,
    '90:00': 5400,
    '01:30:00': 5400,
    '1:5:0': 3900,
    '100:00:00': 360_000,
    '2-12': 216_000,
    '2-12:30': 217_800,
    '2-00:00:01': 172_801,
  };
  for (const [text, expected] of Object.entries(forms))
    for (const kind of [time, allocationTime()])
      assert.equal(kind.read(text), expected * 1000, text);
  assert.deepEqual(['90', '1.5h', '0:00'].map(time.read), [90_000, 5_400_000, 0]);
  for (const text of ['', ':30', '1:', '1:60', '1:60:00', '1:2:3:4', '2-', '-2', '8-00', '1:30m'])
    assert.equal(time.read(text), undefined, text);
});

test('a memory size without a unit gets a notice if megabytes were probably intended', () => {
  for (const text of ['4000', '1', '1048576', '1G,4000'])
    assert.match(bareMemoryNotice('it', text) ?? '', /means bytes; for megabytes, write \d+M$/);
  for (const text of ['4000M', '4000B', '4k', '4294967296', '{4000}', ''])
    assert.equal(bareMemoryNotice('it', text), null, text);
});

test('resource columns accept the same formats as options, and only unitless memory gets a notice', () => {
  const { of, noticeOf } = needsOfColumns([
    { flag: 'timeout', column: 'time' },
    { flag: 'memory-per-item', column: 'memory' },
  ]);
  const row = (limit: string, memory: string) => [
    { name: 'time', value: limit },
    { name: 'memory', value: memory },
  ];
  assert.deepEqual(of(row('01:30:00', ' 1.5gb')), {
    cpus: 0,
    gpus: 0,
    timeoutMs: 5_400_000,
    memoryBytes: 1.5 * GIB,
  });
  assert.equal(noticeOf?.(row('4000', '4G')), null);
  assert.match(noticeOf?.(row('1h', '4000')) ?? '', /^--memory-per-item \{memory\}: 4000 has no/);
});
