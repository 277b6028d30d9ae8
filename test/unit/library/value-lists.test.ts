/**
 * Tests the lists of values that the retry options accept, and the settings that masters must agree
 * on.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { masterOptionsOf, type GivenMasterOptions } from '../../../src/library/api/defaults.ts';
import { FLAGS } from '../../../src/library/options/flags.ts';
import { parse } from '../../../src/library/options/parse.ts';
import { settingsOf } from '../../../src/library/options/settings.ts';
import { differingOptions } from '../../../src/coordinator/members/rules/configuration.ts';
import { configurationDigest } from '../../../src/runner/master/configuration.ts';
import { MemoryWarnings } from '../../../src/host/workers/command/memory-warnings.ts';

const G = 2 ** 30;
const HOUR = 3_600_000;

test('a list of limits must be increasing, and a decimal comma is not mistaken for a list', () => {
  const [memory, time] = [FLAGS['memory-per-item'].value, FLAGS.timeout.value];
  assert.deepEqual(memory?.read('1.5G, 4GB,16g'), [1.5 * G, 4 * G, 16 * G]);
  assert.deepEqual(time?.read('1h,04:00:00,0'), [HOUR, 4 * HOUR, 0]);
  assert.deepEqual(time?.read('60,600'), [60_000, 600_000]);
  assert.deepEqual(time?.cell?.read('1h,2h'), [HOUR, 2 * HOUR]);
  for (const text of ['4G,2G', '4G,4G', '4G,', ',4G', '1,5G', '4,500', '4G,x'])
    assert.equal(memory?.read(text), undefined, text);
  for (const text of ['4h,1h', '0,1h', '0,5', '1,5h', '1h,8d', '1h,0,0'])
    assert.equal(time?.read(text), undefined, text);
  assert.equal(time?.cell?.read('1,5'), undefined);
});

test('--retry-on accepts exit statuses and causes, and --retry-delay accepts durations in any order', () => {
  const [on, delay] = [FLAGS['retry-on'].value, FLAGS['retry-delay'].value];
  assert.deepEqual(on?.read('75,signal,timeout,memory,exit'), [
    75,
    'signal',
    'timeout',
    'memory',
    'exit',
  ]);
  for (const text of ['', '0', '256', '75,', 'oom']) assert.equal(on?.read(text), undefined, text);
  assert.deepEqual(delay?.read('6'), [6000]);
  assert.deepEqual(delay?.read('0'), [0]);
  assert.deepEqual(delay?.read('1h,0s,10s'), [HOUR, 0, 10_000]);
  for (const text of ['', '-1', '1,5m', '8d']) assert.equal(delay?.read(text), undefined, text);
});

test('time and memory limits that would have no effect are rejected', () => {
  const refusals = {
    'run --enforce-memory': /needs --memory-per-item/,
    'run --feedback --timeout 1h,2h': /--timeout accepts only one value/,
    'explore --timeout 1h,2h': /--timeout accepts only one value/,
    'explore --memory-per-item 1G --enforce-memory': /--memory-limit/,
    'explore --memory-per-item 1G,2G': /--memory-limit/,
  };
  for (const [line, message] of Object.entries(refusals)) {
    const result = parse([...line.split(' '), '--input', 'in', '--', 'cat', '{}'], {});
    assert.ok(result.kind === 'command');
    const host = { directory: '/', processors: 1, randomRun: 'x' };
    assert.throws(() => settingsOf(result.parsed, { kind: 'none', run: null }, host), {
      code: 'E_USAGE',
      message,
    });
  }
});

type Given = Omit<GivenMasterOptions, 'command'>;

const optionsWith = (given: Given) => masterOptionsOf({ command: ['cat'], ...given });

test('masters must agree on retry options and limit lists, but may differ in a single memory limit', () => {
  const agreement = (given: Given) => ({
    configuration: configurationDigest(optionsWith(given)),
    timing: '',
  });
  const differing = (given: Given): string | null =>
    differingOptions(agreement({}), agreement(given));
  assert.equal(differing({ memoryPerItemBytes: [G] }), null);
  assert.equal(differing({ laterTimeoutsMs: [HOUR] }), '--timeout');
  const others: Given[] = [
    { retryOn: [75] },
    { retryDelaysMs: [1] },
    { enforceMemory: true },
    { memoryPerItemBytes: [G, 2 * G] },
  ];
  for (const given of others)
    assert.equal(
      differing(given),
      'at least one of --retry-on, --retry-delay, --enforce-memory or --memory-per-item',
    );
});

test("with a list of memory limits, the library defaults its memory capacity to the host's", () => {
  const capacityOf = (given: Given) => optionsWith(given).memoryCapacityBytes;
  assert.ok(Number.isFinite(capacityOf({ memoryPerItemBytes: [G, 2 * G] })));
  assert.equal(capacityOf({ memoryPerItemBytes: [G, 2 * G], memoryCapacityBytes: G }), G);
  assert.equal(capacityOf({ memoryPerItemBytes: [G] }), undefined);
});

test('memory warnings and monitoring stop after ten items have exceeded their limit', () => {
  const said: string[] = [];
  const warnings = new MemoryWarnings((text) => said.push(text));
  const watches = Array.from({ length: 12 }, (_, at) =>
    warnings.watchOptionsFor({ item: `${at}`, reservedBytes: G }),
  );
  for (const { reserved } of watches) reserved?.onAbove(2 * G);
  assert.equal(said.length, 10);
  assert.match(said.at(-1) ?? '', /^9 used .* warnings from this master are suppressed$/);
  assert.deepEqual(warnings.watchOptionsFor({ item: 'next', reservedBytes: G }), {});
});
