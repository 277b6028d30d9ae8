/** Commands that need a fraction of a GPU. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NEED_VALUES } from '../../../src/library/options/column-needs.ts';
import { commandsOn, takeDevices } from '../../../src/runner/scheduler/rules/device-shares.ts';

test('a need is a whole number of devices or a fraction of one', () => {
  const { read, cell } = NEED_VALUES['gpus-per-item'];
  assert.deepEqual(['0.5', '.25', '1/4', '2', '1.0'].map(read), [0.5, 0.25, 0.25, 2, 1]);
  for (const wrong of ['1.5', '0', '0.0', '0.001', '3/2', '1/0', '0/0', '-0.5', '0,5'])
    assert.equal(read(wrong), undefined, wrong);
  assert.deepEqual([cell?.read('0.0'), cell?.read('0.5')], [0, 0.5]);
});

test('as many commands share a device as fit into it', () => {
  for (let parts = 2; parts <= 100; parts += 1) assert.equal(commandsOn(2, 1 / parts), 2 * parts);
  assert.deepEqual([commandsOn(2, 0.4), commandsOn(2, 0.6), commandsOn(5, 2)], [4, 2, 2]);
});

test('the devices fill evenly, and a whole device is one that nobody shares', () => {
  const loads = [0, 0];
  const taken = [0.5, 0.5, 1, 0.25, 0.5, 0.5, 0.25, 0].map((need) => takeDevices(loads, need));
  assert.deepEqual(taken, [[0], [1], null, [0], [1], null, [0], []]);
});
