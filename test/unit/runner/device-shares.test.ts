/** Commands that need a fraction of a GPU. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NEED_VALUES } from '../../../src/library/options/column-needs.ts';
import { commandsOn, takeDevices } from '../../../src/runner/scheduler/rules/device-shares.ts';

test('--gpus-per-item accepts a whole number or a fraction below 1', () => {
  const { read, cell } = NEED_VALUES['gpus-per-item'];
  assert.deepEqual(['0.5', '.25', '1/4', '2', '1.0'].map(read), [0.5, 0.25, 0.25, 2, 1]);
  for (const wrong of ['1.5', '0', '0.0', '0.001', '3/2', '1/0', '0/0', '-0.5', '0,5'])
    assert.equal(read(wrong), undefined, wrong);
  assert.deepEqual([cell?.read('0.0'), cell?.read('0.5')], [0, 0.5]);
});

test('a GPU is shared by as many fractional requests as fit', () => {
  for (let parts = 2; parts <= 100; parts += 1) assert.equal(commandsOn(2, 1 / parts), 2 * parts);
  assert.deepEqual([commandsOn(2, 0.4), commandsOn(2, 0.6), commandsOn(5, 2)], [4, 2, 2]);
});

test('fractional requests are spread evenly, and a whole-GPU request needs an unused GPU', () => {
  const loads = [0, 0];
  const taken = [0.5, 0.5, 1, 0.25, 0.5, 0.5, 0.25, 0].map((need) => takeDevices(loads, need));
  assert.deepEqual(taken, [[0], [1], null, [0], [1], null, [0], []]);
});
