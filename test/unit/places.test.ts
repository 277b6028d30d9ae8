/** Workers and their places: who may be given work, and when. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Places } from '../../src/workers/places.ts';

const busy = (): { places: Places; first: number } => {
  const places = new Places(2);
  const first = places.offer(1) ?? 0;
  places.take(first);
  return { places, first };
};

test('a worker has one place, and more while commands are quick', () => {
  const { places, first } = busy();
  assert.equal(first, 1);
  assert.equal(places.offer(1), null, 'nothing is known of the commands');
  places.leave(1, 1);
  for (let turn = 0; turn < 40; turn++) {
    assert.equal(places.offer(1), 1);
    places.take(1);
    places.leave(1, 1);
  }
  assert.equal(places.offer(1), 1);
  assert.equal(places.offer(1), 3);
  assert.equal(places.workerOf(3), 1);
  // Commands count as 5 ms by now: five fill the time for which some are kept waiting.
  assert.deepEqual(
    [1, 2, 3, 4].map(() => places.offer(1)),
    [5, 7, 9, null],
  );
  assert.equal(places.offer(2), 2);
});

test('what is given back, and long commands, leave one place', () => {
  for (const durationMs of [null, 10_000]) {
    const { places } = busy();
    places.leave(1, 1);
    for (let turn = 0; turn < 40; turn++) {
      places.take(places.offer(1) ?? 0);
      places.leave(1, 1);
    }
    assert.equal(places.offer(1), 1);
    places.take(1);
    places.leave(1, durationMs);
    assert.equal(places.offer(1), 1);
    assert.equal(places.offer(1), null);
  }
});
